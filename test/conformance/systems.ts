import type * as locksvc from '../../generated/locksvc/locksvc.ts';
import * as raftkvs from '../../generated/raftkvs/raftkvs.ts';
import { loadCompiled } from '../specs/compiled-spec.ts';
import { raftkvsMutants } from '../specs/mutants/raftkvs.ts';
import type { RaftkvsModule } from '../specs/raftkvs/cluster.ts';
import { mutants } from '../specs/raftkvs/mutants.ts';
import type { Mutant } from '../specs/raftkvs/mutants.ts';
import { recordCluster } from './raftkvs-cluster.ts';
import { recordSimulation } from './raftkvs-simulation.ts';
import type { Recording } from './recording.ts';
import { recordDqueue, recordLocksvc } from './tcp-systems.ts';

/** The runs that `make conformance` makes of one system. */
export interface System {
  readonly name: string;
  /** Correct runs, by description. */
  readonly runs: Readonly<Record<string, () => Promise<Recording>>>;
  /** Runs with a planted defect. `text` is the mutant's spec. */
  defectiveRuns?(mutant: string, text: string): AsyncIterable<Recording>;
  /** The mutants whose runs validation does not reject, each with the reason. */
  readonly undetected?: Readonly<Record<string, string>>;
}

const simulatedSteps = 12_000;
const mostSeeds = 100;

function simulatedMutant(name: string): Mutant | undefined {
  return mutants.find((mutant) => mutant.name.replaceAll('-', '_') === name);
}

export const systems: readonly System[] = [
  {
    name: 'locksvc',
    runs: { '5 clients over TCP': () => recordLocksvc(1000) },
    async *defectiveRuns(_mutant, text) {
      yield await recordLocksvc(100, (await loadCompiled('locksvc', text)) as typeof locksvc);
    },
    undetected: { lazy_server: 'It only drops fairness, and a finite run cannot violate fairness.' },
  },
  { name: 'dqueue', runs: { '2 producers and 2 consumers over TCP': () => recordDqueue(1000) } },
  {
    name: 'raftkvs',
    runs: {
      '1 server, killed and restarted twice': () => recordCluster({ servers: 1, requests: 60, crashes: 2 }),
      '3 servers': () => recordCluster({ servers: 3, requests: 1500, crashes: 0 }),
      '3 servers, slow disks, leader killed and restarted twice': () =>
        recordCluster({ servers: 3, requests: 60, crashes: 2, hasSlowDisks: true }),
      '5 servers, leader killed and restarted twice': () =>
        recordCluster({ servers: 5, requests: 60, crashes: 2 }),
      'simulated: partitions and crashes': () => recordSimulation(raftkvs, 'partitions', 1, simulatedSteps),
      'simulated: membership changes and lost disks': () =>
        recordSimulation(raftkvs, 'everything', 1, simulatedSteps),
    },
    undetected: Object.fromEntries(
      raftkvsMutants.flatMap(({ name, model }) =>
        simulatedMutant(name) === undefined
          ? [[name, `No recorded run reaches it. ${model} catches it.`]]
          : [],
      ),
    ),
    async *defectiveRuns(mutant, text) {
      const simulated = simulatedMutant(mutant);
      if (simulated === undefined) return;
      const module = (await loadCompiled('raftkvs', text)) as RaftkvsModule;
      // Recording does not change a simulation, so the seeds of the mutant's own test show its defect.
      const { under = 'partitions', from = 1 } = simulated;
      for (let seed = from; seed < from + mostSeeds; seed += 1)
        yield await recordSimulation(module, under, seed, simulatedSteps);
    },
  },
];
