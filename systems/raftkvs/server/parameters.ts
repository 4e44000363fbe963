import {
  newChannel,
  newCustomInChan,
  newHashMap,
  newImmutableResource,
  newTimerResource,
} from 'mpcal-ts/runtime';
import type { Environment, Resource } from 'mpcal-ts/runtime';
import type { RaftkvsConfig } from '../config/config.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';

/** The resources of one server that reach beyond its memory. */
export interface ServerResources {
  readonly net: Resource;
  readonly netLen: Resource;
  /** By server id: suspected to have failed? */
  readonly fd: Resource;
  readonly versions: Resource;
  readonly compaction: Resource;
  readonly storage: Readonly<
    Record<'currentTerm' | 'votedFor' | 'log' | 'snapshot' | 'cluster' | 'isLearner', Resource>
  > & {
    readonly incarnation: string;
    readonly exchanges?: number | undefined;
  };
  /** An operator has said that the data directory is to count as it is. */
  readonly isVouchedFor: boolean;
}

/** Signals that may wait in a channel between two archetypes of a server; there are never more than a few. */
const signalCapacity = 65_536;

/** A majority of new servers waits so many election time-outs for the others before it founds a cluster. */
const foundingTimeouts = 10;

/** A follower that the last commit did not need gets its entries at most so much later. */
const bulkMilliseconds = 10;

/** A leader counts the followers it has heard at most this often: a busy machine pauses a process for less. */
const shortestQuorumMilliseconds = 1_000;

/**
 * The resource of each reference parameter of a server's archetypes, by name; `Archetype.name` overrides `name`. `x[srvId]` of the specification is
 * the server's own `x`.
 */
export function serverParameters(
  timing: Pick<RaftkvsConfig, 'leaderElection' | 'appendEntriesSendInterval'>,
  server: number,
  variables: ServerVariables,
  { storage, compaction, isVouchedFor, ...network }: ServerResources,
  environment: Environment,
): ReadonlyMap<string, Resource> {
  const { timeout, timeoutOffset } = timing.leaderElection;
  const heartbeat = timing.appendEntriesSendInterval;
  const timer = (milliseconds: number): Resource => newTimerResource(milliseconds, 0, environment);
  const signals = newChannel(signalCapacity);
  const own: Readonly<Record<string, Resource>> = {
    ...variables,
    netEnabled: newImmutableResource(true),
    currentTerm: storage.currentTerm,
    votedFor: storage.votedFor,
    plog: storage.log,
    snapshot: storage.snapshot,
    cluster: storage.cluster,
    isLearner: storage.isLearner,
    incarnation: newImmutableResource(storage.incarnation),
    isVouchedFor: newImmutableResource(isVouchedFor),
    compaction,
    appendEntriesCh: signals,
    'AServerAppendEntries.appendEntriesCh': newCustomInChan(signals, heartbeat, {
      environment,
      // A busy leader signals all the time, but for a follower that lost a message only a heartbeat sets things right.
      signalsRestartInterval: false,
    }),
    becomeLeaderCh: newChannel(signalCapacity),
    changesCh: newChannel(signalCapacity),
  };
  const unindexed: Readonly<Record<string, Resource>> = {
    ...network,
    leaderTimeout: newTimerResource(timeout, timeoutOffset, environment),
    // Longer than the gap between heartbeats, and over before the first follower stands for election.
    leaseTimeout: timer(timeout - (timeout - heartbeat) / 4),
    quorumTimeout: timer(Math.max(shortestQuorumMilliseconds, 2 * timeout)),
    bulkTimeout: timer(bulkMilliseconds),
    joinTimeout: timer(heartbeat),
    // A server that had a directory before knows that there was a cluster.
    foundingTimeout: timer((storage.exchanges ?? 0) > 0 ? Infinity : foundingTimeouts * timeout),
  };
  return new Map([
    ...Object.entries(own).map(([name, resource]) => [name, newHashMap([[server, resource]])] as const),
    ...Object.entries(unindexed),
  ]);
}
