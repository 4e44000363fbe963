import {
  asFunction,
  defineConstantOperator,
  defineConstantValue,
  ensureMPCalContextConfigs,
  makeSet,
  withoutKey,
} from 'mpcal-ts/runtime';
import type { MPCalContextConfig, Value } from 'mpcal-ts/runtime';
import type { RaftkvsConfig } from '../config/config.ts';
import { fittingEntries, listing, snapshotPart } from './portions.ts';

/** The commands a persistent log is written with. */
export const logConcat = 'log_concat';
export const logPop = 'log_pop';
export const logDrop = 'log_drop';
export const logReset = 'log_reset';

/** What an archetype writes to the timer resource to reset it. */
export const LeaderTimeoutConstantDefs: MPCalContextConfig = ensureMPCalContextConfigs(
  defineConstantValue('LeaderTimeoutReset', true),
);

/** The commands of the persistent log resource. */
export const PersistentLogConstantDefs: MPCalContextConfig = ensureMPCalContextConfigs(
  defineConstantValue('LogConcat', logConcat),
  defineConstantValue('LogPop', logPop),
);

/** Log entries in one message, at most. */
const maxAppendEntries = 1024;
/** The same for the first version of the specification, which does not bound messages by bytes. */
const firstMaxAppendEntries = 128;

/** Log entries a server applies in one step, at most: between two steps it handles messages. */
const maxApply = 256;

/** Sessions of clients that are kept when a snapshot is taken, unless they were used since the last one. */
const maxSessions = 10_000;

/** The constants of both versions of the specification. Those that only models read need no value. */
function commonConstants(config: RaftkvsConfig): MPCalContextConfig {
  return ensureMPCalContextConfigs(
    defineConstantValue('NumServers', config.numServers),
    defineConstantValue('NumClients', config.numClients),
    defineConstantValue('MaxApply', maxApply),
    defineConstantValue('Debug', false),
    // Crashes are real here.
    defineConstantValue('ExploreFail', false),
    LeaderTimeoutConstantDefs,
    PersistentLogConstantDefs,
  );
}

/** The constants for the archetypes that `mpcal-ts/raftkvs` exports, which are those of the first version. */
export function raftkvsConstants(config: RaftkvsConfig): MPCalContextConfig {
  return ensureMPCalContextConfigs(
    commonConstants(config),
    defineConstantValue('MaxAppendEntries', firstMaxAppendEntries),
  );
}

/** The constants of the specification, for a process that knows these servers beside the founders. */
export function clusterConstants(config: RaftkvsConfig, addedServers: readonly number[]): MPCalContextConfig {
  return ensureMPCalContextConfigs(
    commonConstants(config),
    defineConstantValue('MaxAppendEntries', maxAppendEntries),
    defineConstantValue('MaxSessions', maxSessions),
    defineConstantValue('AddedServers', makeSet([...addedServers])),
    defineConstantValue('SendPulses', true),
    defineConstantValue('Thrifty', true),
    defineConstantValue('LogDrop', logDrop),
    defineConstantValue('LogReset', logReset),
    defineConstantOperator('Fitting', fittingEntries),
    defineConstantOperator('SnapshotPart', snapshotPart),
    defineConstantOperator('Listing', listing),
    defineConstantOperator('WithoutKey', (data: Value, key: Value) => withoutKey(asFunction(data), key)),
  );
}
