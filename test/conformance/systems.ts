import { raftkvsMutants, usualTurmoil } from '../specs/mutants/raftkvs.ts';
import { idsFrom } from '../systems/raftkvs/turmoil.ts';
import { recordCluster } from './raftkvs-cluster.ts';
import { recordSimulation, simulatedRuns } from './raftkvs-simulation.ts';
import type { Recording } from './recording.ts';
import { recordScenario } from './scenario-runs.ts';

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

/** Seed 0 has no random faults. It costs nothing, because the plans of the others need its run. */
const seeds = idsFrom(0, 27);

const simulatedControls = [
  'isolated leaders',
  'hand-overs',
  'changing members',
  'lost disks of three servers',
  'a majority that loses its disks',
  'a majority of level 6 that loses its disks',
  'a trusted learner',
  'a server that continues alone',
  'a server that announces no level',
  'transactions on servers of level 4',
] as const;

export const systems: readonly System[] = [
  {
    name: 'locksvc',
    runs: { 'simulated: 4 clients': () => recordScenario('locksvc', 1) },
    async *defectiveRuns(_mutant, text) {
      for (const seed of seeds) yield await recordScenario('locksvc', seed, text);
    },
    undetected: { lazy_server: 'It only drops fairness, and a finite run cannot violate fairness.' },
  },
  { name: 'dqueue', runs: { 'simulated: 2 producers and 2 consumers': () => recordScenario('dqueue', 1) } },
  {
    name: 'raftkvs',
    runs: {
      '1 server, killed and restarted twice': () => recordCluster({ servers: 1, requests: 60, crashes: 2 }),
      '3 servers': () => recordCluster({ servers: 3, requests: 1500, crashes: 0 }),
      '3 servers, slow disks, leader killed and restarted twice': () =>
        recordCluster({ servers: 3, requests: 60, crashes: 2, hasSlowDisks: true }),
      '5 servers, leader killed and restarted twice': () =>
        recordCluster({ servers: 5, requests: 60, crashes: 2 }),
      ...Object.fromEntries(
        simulatedControls.map((name) => [`simulated: ${name}`, () => recordSimulation(name)]),
      ),
    },
    defectiveRuns: (mutant, text) =>
      simulatedRuns(text, raftkvsMutants.find(({ name }) => name === mutant)?.under ?? usualTurmoil, seeds),
    undetected: {
      leaving_leader_appends:
        'The spec explains its steps, and the validator takes `isHandingOver` to be FALSE.',
    },
  },
];
