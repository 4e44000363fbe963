import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { simulate } from 'mpcal-ts/testing';
import type { SimulationOptions } from 'mpcal-ts/testing';
import type { TraceSpec, ValidationOptions } from '../../../checker/index.ts';
import { continueAlone, loseData, loseMajority, trustLearner } from './incidents.ts';
import { raftkvsAssumptions, recordedSpec } from './recorded-spec.ts';
import { faults } from './simulated-site.ts';
import { withSmallLimits } from './small-build.ts';
import { idsFrom, runTurmoil } from './turmoil.ts';
import type { Turmoil } from './turmoil.ts';

const lossesOfData = new Set([loseData, loseMajority, trustLearner, continueAlone]);

const losesData = (incidents: Turmoil['incidents']): boolean =>
  incidents.some((one) => lossesOfData.has(one));

function invariantsOf({ incidents, upgradeMilliseconds = 0 }: Turmoil): readonly string[] {
  return [
    'LogMatching',
    'LeaderCompleteness',
    'StateMachineSafety',
    'ApplyLogOK',
    'SnapshotsOK',
    'plogOK',
    'MembersOK',
    'OneChangeAtATime',
    // A server that has lost its disk breaks these until it has caught up.
    ...(losesData(incidents) ? [] : ['CommittedOnQuorum', 'LeaderStateOK', 'NewVotersCount']),
    // The first version commits entries in a cluster that has no name.
    ...(upgradeMilliseconds > 0 ? [] : ['OneCluster']),
  ];
}

const serverSets = ['', 'RequestVote', 'AppendEntries', 'AdvanceCommitIndex', 'BecomeLeader']
  .concat('Reconfigure', 'TakeSnapshot', 'Join', 'ExpireLeases')
  .map((name) => `Server${name}Set`);

export const turmoilOptions = {
  faults,
  maxFaults: 4,
  faultMilliseconds: 2_000,
  progressMilliseconds: 20_000,
  // Correct runs are far shorter. A busy loop would otherwise record gigabytes.
  maxSteps: 80_000,
};

/** The spec for the logs of a turmoil. `text` has all modules of raftkvs. */
export function specOf(text: string, turmoil: Turmoil, invariants: readonly string[]): TraceSpec {
  const { founders, upgradeMilliseconds = 0 } = turmoil;
  // A log does not say which declaration of AClient a process belongs to, so guests count as clients.
  const withoutGuests = withSmallLimits(text).replace(/fair process \(guest [^;]*;/u, '');
  const constants = [`Founders = {${idsFrom(1, founders).join(', ')}}`];
  if (upgradeMilliseconds > 0) constants.push('EmptiedServers = {}');
  return recordedSpec(withoutGuests, constants, invariants);
}

export function assumptionsOf({ spares = 0, hasGuests = false, incidents }: Turmoil): ValidationOptions {
  const { inputs = [], restarts } = raftkvsAssumptions;
  return {
    ...raftkvsAssumptions,
    ...(losesData(incidents) && {
      inputs: [...inputs, 'isLearner'],
      restarts: { ...restarts, rollback: true },
    }),
    ids: [...(spares > 0 ? serverSets : []), ...(hasGuests ? ['ClientSet'] : [])],
  };
}

/** Validates each run against `text`, by default with Raft's invariants. The small build of that text must be installed. */
export async function simulateTurmoil(
  text: string,
  turmoil: Turmoil,
  options: Partial<SimulationOptions>,
  invariants = invariantsOf(turmoil),
): ReturnType<typeof simulate> {
  const { ids, ...assumptions } = assumptionsOf(turmoil);
  const { source, config, constants = [] } = specOf(text, turmoil, invariants);
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-turmoil-'));
  const file = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  try {
    const validation = {
      spec: file('recorded.tla', source.text),
      config: file('recorded.cfg', config?.text ?? ''),
      assumptions: file('recorded.json', JSON.stringify(assumptions)),
    };
    return await simulate({ ...turmoilOptions, ...validation, constants, ids, ...options }, (world) =>
      runTurmoil(world, turmoil),
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
}
