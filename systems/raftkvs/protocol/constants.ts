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

/** Command tags of the persistent log. */
export const logConcat = 'log_concat';
export const logPop = 'log_pop';
export const logDrop = 'log_drop';
export const logReset = 'log_reset';

/** The value that an archetype writes to reset a timer. */
export const LeaderTimeoutConstantDefs: MPCalContextConfig = ensureMPCalContextConfigs(
  defineConstantValue('LeaderTimeoutReset', true),
);

/** The commands of the persistent log resource. */
export const PersistentLogConstantDefs: MPCalContextConfig = ensureMPCalContextConfigs(
  defineConstantValue('LogConcat', logConcat),
  defineConstantValue('LogPop', logPop),
);

/** The maximum number of log entries per message. */
export const maxAppendEntries = 1024;
/** The first version needs a lower limit, because it does not bound messages by size. */
const firstMaxAppendEntries = 128;

/** The maximum number of entries applied in one step. The server handles messages between steps. */
const maxApply = 256;

/** The number of client sessions kept in a snapshot. Sessions used since the previous snapshot are always kept. */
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

/** The constants for the first-version archetypes that `mpcal-ts/raftkvs` exports. */
export function raftkvsConstants(config: RaftkvsConfig): MPCalContextConfig {
  return ensureMPCalContextConfigs(
    commonConstants(config),
    defineConstantValue('MaxAppendEntries', firstMaxAppendEntries),
  );
}

/** The spec's constants for a process that knows the servers with the ids `contacts`. */
export function clusterConstants(config: RaftkvsConfig, contacts: readonly number[]): MPCalContextConfig {
  return ensureMPCalContextConfigs(
    commonConstants(config),
    defineConstantValue('MaxAppendEntries', maxAppendEntries),
    defineConstantValue('MaxSessions', maxSessions),
    defineConstantValue('AddedServers', makeSet(contacts.filter((id) => id > config.numServers))),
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
