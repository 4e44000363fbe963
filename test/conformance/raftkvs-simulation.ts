import type { Log } from '../../checker/index.ts';
import { ArchetypeError } from '../../runtime/kernel/index.ts';
import { toTlaString } from '../../runtime/tla/index.ts';
import type { RaftkvsModule } from '../specs/raftkvs/cluster.ts';
import { SafetyViolation } from '../specs/raftkvs/safety.ts';
import { Simulation } from '../specs/raftkvs/simulation.ts';
import type { SimulationOptions } from '../specs/raftkvs/simulation.ts';
import { trials } from '../specs/raftkvs/trials.ts';
import type { TrialName } from '../specs/raftkvs/trials.ts';
import { raftkvsAssumptions, recordedSpec } from './raftkvs-spec.ts';
import type { Recording } from './recording.ts';
import { recorded, validated } from './recording.ts';

/** test/specs/raftkvs/small-portions.ts in TLA+. */
const smallPortions = `
TwoEntries(entries) == Lesser(2, Len(entries))
OneElement(xsm, after) ==
    LET sent == IF after = <<>> THEN 0 ELSE after[1]
        Size(f) == Cardinality(DOMAIN f)
        Nth(f, n) == IF n \\in 1..Size(f) THEN [k \\in {FirstOf(DOMAIN f, n)[n]} |-> f[k]] ELSE <<>>
    IN [data |-> Nth(xsm.data, sent + 1), sessions |-> Nth(xsm.sessions, sent + 1 - Size(xsm.data)),
        last |-> <<sent + 1>>, isLast |-> sent + 1 >= Size(xsm.data) + Size(xsm.sessions)]`;

/** Records a seeded simulation of the compiled archetypes. */
export async function recordSimulation(
  module: RaftkvsModule,
  trial: TrialName,
  seed: number,
  steps: number,
): Promise<Recording> {
  const options: SimulationOptions = {
    seed,
    steps,
    numClients: 3,
    maxAppendEntries: 3,
    maxApply: 2,
    ...trials[trial],
  };
  const logs = await recorded(async () => {
    try {
      await new Simulation(module, options).run();
    } catch (error) {
      // A mutant may end early. Only validation judges its logs.
      if (!(error instanceof SafetyViolation || error instanceof ArchetypeError)) throw error;
    }
  });
  const constants = [
    ...processSets(logs),
    `Founders = {${Array.from({ length: options.numServers }, (_, index) => index + 1).join(', ')}}`,
    ...(options.upgradeStep === undefined ? [] : ['EmptiedServers = {}']),
    'Fitting <- TwoEntries',
    'SnapshotPart <- OneElement',
  ];
  const { inputs = [], restarts } = raftkvsAssumptions;
  const withLosses = {
    ...raftkvsAssumptions,
    inputs: [...inputs, 'isLearner'],
    restarts: { ...restarts, rollback: true },
  };
  return (text) =>
    validated(
      recordedSpec(text, constants, smallPortions),
      logs,
      options.events.dataLoss > 0 ? withLosses : raftkvsAssumptions,
    );
}

/** The spec runs `AName` for the ids in `NameSet`. Spare servers and guests add ids. */
function processSets(logs: readonly Log[]): readonly string[] {
  const ids = new Map<string, Set<string>>();
  for (const { context } of logs.flatMap(({ starts }) => starts))
    ids.set(
      context.archetype,
      (ids.get(context.archetype) ?? new Set<string>()).add(toTlaString(context.self)),
    );
  return [...ids].map(([archetype, selves]) => `${archetype.slice(1)}Set = {${[...selves].join(', ')}}`);
}
