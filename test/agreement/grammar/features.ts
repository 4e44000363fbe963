/**
 * Swarm testing: each system turns on a few features, and uses them wherever it can. An even mix of all would seldom
 * repeat or combine any of them.
 */
import type { Draw } from '../../checker/model/rows/random-algorithms.ts';

/** The share of the systems that have each feature, in percent. */
const percentages = {
  /** A client sends to a server. */
  conversations: 17,
  /** A third process passes the requests on. */
  relays: 10,
  /** Processes send to each other without waiting for answers. */
  streams: 16,
  /** All processes read and write one replicated variable or CRDT. */
  replicas: 12,
  /** A process waits until it suspects another. */
  watches: 7,
  /** A process starts a task, and takes its result. */
  errands: 8,
  /** A wait for an answer may time out. */
  timeouts: 12,
  /** Processes take turns through a shared variable. */
  locks: 6,
  /** A process ends in a loop that reads a resource. */
  services: 12,
  /** Processes start over at their end. */
  cycles: 10,
  loops: 20,
  choices: 20,
  guards: 25,
  fairChoices: 50,
  assertions: 8,
  procedures: 12,
  valueParameters: 20,
  /** The initial value of a local reads a resource. */
  initialReads: 8,
  twins: 8,
  /** The settings put processes on one node. */
  neighbours: 15,
  durability: 40,
  restarts: 40,
  /** One process is unfair, so it may die for good. */
  deaths: 12,
  strongFairness: 6,
  tinyBuffers: 25,
  /** The program has far more rounds than the model. */
  load: 5,
} as const;

/** These have random numbers of their own. So a further entry at the end changes only the systems that get it. */
const rarePercentages = {
  /** A process counts the mailbox of another. */
  foreignCounts: 5,
  /** A process takes the path of a file from a call or an input. */
  givenPaths: 3,
  /** The listed results of a task are also a type, or the domain of a table. */
  listedResults: 3,
  /** A branch of a loop tests a phase that other branches change, and changes nothing if it comes at the wrong moment. */
  polls: 3,
  /** The initial value of a procedure's local reads a resource, as a part of the calling step. */
  procedureReads: 4,
} as const;

export type Feature = keyof typeof percentages | keyof typeof rarePercentages;

/** A feature that does nothing by itself brings along one feature of each of its lists. */
const needs: readonly (readonly [Feature, ...(readonly Feature[])[]])[] = [
  ['relays', ['conversations']],
  ['timeouts', ['conversations', 'errands']],
  ['load', ['conversations', 'conversations', 'loops']],
  ['strongFairness', ['cycles'], ['locks', 'locks', 'guards']],
  // Half of these get twins.
  ['foreignCounts', ['streams'], ['twins', 'streams']],
  ['listedResults', ['errands']],
  ['procedureReads', ['procedures']],
];

function someOf(shares: Readonly<Partial<Record<Feature, number>>>, draw: Draw): readonly Feature[] {
  return Object.entries(shares).flatMap(([name, percent]) => (draw(100) < percent ? (name as Feature) : []));
}

export function randomFeatures(draw: Draw, drawRare: Draw): ReadonlySet<Feature> {
  const features = new Set([...someOf(percentages, draw), ...someOf(rarePercentages, drawRare)]);
  for (const [feature, ...lists] of needs)
    if (features.has(feature)) for (const list of lists) features.add(list[draw(list.length)] as Feature);
  return features;
}
