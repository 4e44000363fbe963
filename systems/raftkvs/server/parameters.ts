import {
  fieldOf,
  mailboxLength,
  newChannel,
  newClock,
  newCustomInChan,
  newHashMap,
  newImmutableResource,
  withDurability,
} from 'mpcal-ts/runtime';
import type {
  Environment,
  HashMap,
  MPCalArchetype,
  MPCalContext,
  MPCalContextConfig,
  Resource,
  SystemNode,
} from 'mpcal-ts/runtime';
import type { Constants } from '../../../generated/raftkvs/raftkvs.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { NodeIds } from '../config/node-ids.ts';
import type { CompiledSpec } from '../module/compiled-spec.ts';
import { interposed } from '../protocol/interpose.ts';
import type { Interpose } from '../protocol/interpose.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';
import { spareMilliseconds } from './bulk-timer.ts';
import { newLeaderTimeout } from './election-timer.ts';
import type { ElectionHold } from './election-timer.ts';
import type { Circumstances } from './founding.ts';
import type { ServerNetwork } from './network.ts';
import type { ServerStorage } from './storage.ts';

interface Parts extends Record<
  'bulkTimeout' | 'compaction' | 'foundingTimeout' | 'hadCluster' | 'isFull' | 'isHandingOver',
  Resource
> {
  readonly spec: CompiledSpec;
  readonly constants: Constants;
  readonly quotaBytes: number;
  readonly variables: ServerVariables;
  readonly network: ServerNetwork;
  readonly storage: ServerStorage;
  readonly circumstances: Circumstances;
  readonly electionHold: ElectionHold;
  readonly interpose: Interpose | undefined;
}

/** The capacity of the channels between a server's archetypes. In practice they hold only a few signals. */
const signalCapacity = 65_536;

/** The minimum interval between a leader's quorum checks. It exceeds the usual pauses on a busy machine. */
const shortestQuorumMilliseconds = 1_000;

/** Runs the archetypes of a server until its node closes. Rejects if one fails. */
export async function runArchetypes(
  node: SystemNode<number>,
  config: RaftkvsConfig,
  parts: Parts,
): Promise<void> {
  const { spec, constants, variables, network, storage, circumstances, interpose } = parts;
  const { self: srvId, environment } = node;
  const { timeout } = config.leaderElection;
  const hasPreVote = fieldOf(variables.members.value, 'index') !== 0;
  const creditMilliseconds = hasPreVote ? storage.loadingMilliseconds : 0;
  const heartbeat = config.appendEntriesSendInterval;
  const signals = newChannel(signalCapacity);
  const resources = {
    ...indexedBy(srvId, {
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
      hadCluster: parts.hadCluster,
      remembered: newImmutableResource(storage.remembered.value),
      isFull: parts.isFull,
      isHandingOver: parts.isHandingOver,
      compaction: parts.compaction,
      appendEntriesCh: signals,
      becomeLeaderCh: newChannel(signalCapacity),
      changesCh: newChannel(signalCapacity),
    }),
    net: network.net,
    netLen: mailboxLength(network.net),
    fd: network.fd,
    versions: network.versions,
    bulkTimeout: parts.bulkTimeout,
    leaderTimeout: newLeaderTimeout(config, creditMilliseconds, environment, parts.electionHold),
    // Longer than the gap between heartbeats, and over before the first follower stands for election.
    leaseTimeout: node.timer(timeout - (timeout - heartbeat) / 4),
    quorumTimeout: node.timer(Math.max(shortestQuorumMilliseconds, 2 * timeout)),
    askTimeout: node.timer(spareMilliseconds),
    joinTimeout: node.timer(heartbeat),
    foundingTimeout: parts.foundingTimeout,
    clock: newClock({ environment: withoutTimeOfDay(environment) }),
    timeOfDay: newClock({ environment }),
    quota: newImmutableResource(Math.floor(parts.quotaBytes)),
  };
  // A busy leader signals constantly, but only a heartbeat repairs a follower that lost a message.
  const appendEntriesCh = newCustomInChan(signals, heartbeat, { environment, signalsRestartInterval: false });
  const all = { srvId, ...interposed(resources, interpose) };
  const withHeartbeats = { ...all, ...interposed(indexedBy(srvId, { appendEntriesCh }), interpose) };
  // An archetype takes only some of the resources, and refuses the others.
  const run = <Params extends { readonly srvId: unknown }>(
    self: number,
    { name, requiredRefParams }: MPCalArchetype,
    factory: (
      bindings: { self: number; constants: Constants; params: Params },
      ...configs: MPCalContextConfig[]
    ) => MPCalContext,
    offered: NoInfer<Params>,
  ): Promise<void> => {
    const taken = Object.entries(offered).filter(([key]) => requiredRefParams.includes(`${name}.${key}`));
    const params = { srvId, ...Object.fromEntries(taken) } as Params;
    return node.run(factory, { self, constants, params }, withDurability(storage.store));
  };
  const ids = new NodeIds(config.numServers);
  await Promise.all([
    run(srvId, spec.AServer, spec.newAServer, all),
    run(ids.requestVote(srvId), spec.AServerRequestVote, spec.newAServerRequestVote, all),
    run(ids.appendEntries(srvId), spec.AServerAppendEntries, spec.newAServerAppendEntries, withHeartbeats),
    run(
      ids.advanceCommitIndex(srvId),
      spec.AServerAdvanceCommitIndex,
      spec.newAServerAdvanceCommitIndex,
      all,
    ),
    run(ids.becomeLeader(srvId), spec.AServerBecomeLeader, spec.newAServerBecomeLeader, all),
    run(ids.reconfigure(srvId), spec.AServerReconfigure, spec.newAServerReconfigure, all),
    run(ids.takeSnapshot(srvId), spec.AServerTakeSnapshot, spec.newAServerTakeSnapshot, all),
    run(ids.join(srvId), spec.AServerJoin, spec.newAServerJoin, all),
    run(ids.expireLeases(srvId), spec.AServerExpireLeases, spec.newAServerExpireLeases, all),
  ]);
}

/** A lease must not end because somebody has set the system's time. */
function withoutTimeOfDay(environment: Environment): Environment {
  const { clock } = environment;
  return {
    ...environment,
    clock: {
      nowMilliseconds: () => clock.nowMilliseconds(),
      setTimer: (...alarm) => clock.setTimer(...alarm),
    },
  };
}

/** The spec's `x[srvId]` is this server's `x`. */
function indexedBy<Own extends Record<string, Resource>>(srvId: number, own: Own) {
  const entries = Object.entries(own).map(([name, resource]) => [name, newHashMap([[srvId, resource]])]);
  return Object.fromEntries(entries) as { [Name in keyof Own]: HashMap<Own[Name]> };
}
