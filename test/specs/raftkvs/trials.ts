import type { RaftkvsModule } from './cluster.ts';
import {
  calm,
  dataLosses,
  elections,
  everything,
  failures,
  growth,
  isolation,
  partitions,
  serverChanges,
  snapshots,
  turmoil,
} from './profiles.ts';
import { SafetyViolation } from './safety.ts';
import { Simulation } from './simulation.ts';

/** Without PreVote there are many more elections, and so more chances for a defect to show. */
const withoutPreVote = { upgradeStep: Infinity };

/** The simulations that mutants are run under. */
export const trials = {
  partitions: { numServers: 3, events: partitions, ...withoutPreVote },
  evenPartitions: { numServers: 4, events: partitions, ...withoutPreVote },
  elections: { numServers: 5, events: elections, ...withoutPreVote },
  turmoil: { numServers: 3, events: turmoil, ...withoutPreVote },
  isolation: { numServers: 3, events: isolation, ...withoutPreVote },
  snapshots: { numServers: 3, events: snapshots },
  deafLeader: { numServers: 3, events: calm, leavesLeaderDeaf: true },
  dataLosses: { numServers: 3, events: dataLosses },
  lossesOfTwo: { numServers: 2, events: dataLosses },
  serverChanges: { numServers: 3, numSpares: 2, events: serverChanges },
  failures: { numServers: 3, events: failures },
  growth: { numServers: 1, numSpares: 2, events: growth },
  everything: { numServers: 3, numSpares: 2, events: everything },
};

export type TrialName = keyof typeof trials;

/** The property that one run violates; undefined if there is none. */
export async function violatedIn(
  module: RaftkvsModule,
  trial: TrialName,
  seed: number,
): Promise<string | undefined> {
  const size = { steps: 12_000, numClients: 3, maxAppendEntries: 3, maxApply: 2 };
  try {
    await new Simulation(module, { seed, ...size, ...trials[trial] }).run();
    return undefined;
  } catch (error) {
    if (error instanceof SafetyViolation) return error.property;
    throw error;
  }
}
