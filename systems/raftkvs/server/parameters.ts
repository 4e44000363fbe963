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
import { spareMilliseconds } from './bulk-timer.ts';
import { foundingMilliseconds } from './founding.ts';
import type { Circumstances } from './founding.ts';

/** A server's resources that depend on the outside world. */
export interface ServerResources {
  readonly net: Resource;
  readonly netLen: Resource;
  /** The failure detector, indexed by server id. */
  readonly fd: Resource;
  readonly versions: Resource;
  readonly bulkTimeout: Resource;
  readonly compaction: Resource;
  readonly isFull: Resource;
  readonly isHandingOver: Resource;
  readonly storage: Readonly<
    Record<'currentTerm' | 'votedFor' | 'log' | 'snapshot' | 'cluster' | 'isLearner', Resource>
  > & { readonly incarnation: string };
  readonly circumstances: Circumstances;
}

/** The capacity of the channels between a server's archetypes. In practice they hold only a few signals. */
const signalCapacity = 65_536;

/** The minimum interval between a leader's quorum checks. It exceeds the usual pauses on a busy machine. */
const shortestQuorumMilliseconds = 1_000;

/**
 * Maps each reference parameter of the server's archetypes to its resource. `Archetype.name` overrides `name`. The
 * spec's `x[srvId]` is this server's `x`.
 */
export function serverParameters(
  timing: Pick<RaftkvsConfig, 'leaderElection' | 'appendEntriesSendInterval'>,
  server: number,
  variables: ServerVariables,
  { storage, compaction, isFull, isHandingOver, circumstances, ...others }: ServerResources,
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
    isVouchedFor: newImmutableResource(circumstances.isVouchedFor),
    isFull,
    isHandingOver,
    compaction,
    appendEntriesCh: signals,
    'AServerAppendEntries.appendEntriesCh': newCustomInChan(signals, heartbeat, {
      environment,
      // A busy leader signals constantly, but only a heartbeat repairs a follower that lost a message.
      signalsRestartInterval: false,
    }),
    becomeLeaderCh: newChannel(signalCapacity),
    changesCh: newChannel(signalCapacity),
  };
  const unindexed: Readonly<Record<string, Resource>> = {
    ...others,
    leaderTimeout: newTimerResource(timeout, timeoutOffset, environment),
    // Longer than the gap between heartbeats, and over before the first follower stands for election.
    leaseTimeout: timer(timeout - (timeout - heartbeat) / 4),
    quorumTimeout: timer(Math.max(shortestQuorumMilliseconds, 2 * timeout)),
    askTimeout: timer(spareMilliseconds),
    joinTimeout: timer(heartbeat),
    foundingTimeout: timer(foundingMilliseconds(timing.leaderElection, circumstances)),
  };
  return new Map([
    ...Object.entries(own).map(([name, resource]) => [name, newHashMap([[server, resource]])] as const),
    ...Object.entries(unindexed),
  ]);
}
