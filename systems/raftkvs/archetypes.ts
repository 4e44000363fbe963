/**
 * `mpcal-ts/raftkvs/archetypes`: the protocol that the server and the client run, for programs that bind it themselves.
 * Of the spec's operators, only those that PGo's raftkvs has are public.
 */
import { interval, makeFunction, makeRecordFromObject, newImmutableResource } from 'mpcal-ts/runtime';
import type {
  MPCalArchetype,
  MPCalContext,
  MPCalContextConfig,
  Plain,
  Resource,
  Value,
} from 'mpcal-ts/runtime';
import { newBoundContext } from 'mpcal-ts/runtime/generated';
import type { MPCalModule } from 'mpcal-ts/runtime/generated';
import * as spec from '../../generated/raftkvs/raftkvs.ts';
import { NodeIds } from './config/node-ids.ts';
import { mostServers } from './config/schema.ts';
import { keyAt, rank } from './protocol/key-order.ts';

export {
  clusterConstants,
  LeaderTimeoutConstantDefs,
  PersistentLogConstantDefs,
} from './protocol/constants.ts';
export {
  AServerRequestVote, AServerAppendEntries, AServerTakeSnapshot,
  AServerCrasher, AClient, newAServerRequestVote, newAServerAppendEntries,
  newAServerTakeSnapshot, newAServerCrasher, newAClient,
} from '../../generated/raftkvs/raftkvs.ts'; // prettier-ignore
export type {
  AServerRequestVoteBindings, AServerAppendEntriesBindings,
  AServerTakeSnapshotBindings, AServerCrasherBindings, AClientBindings,
} from '../../generated/raftkvs/raftkvs.ts'; // prettier-ignore
export {
  appendEntriesRequest, appendEntriesResponse, applyLog, applyLogEntry, candidate, clientGetRequest,
  clientGetResponse, clientPutRequest, clientPutResponse, clientSet, findMaxAgreeIndex, findMaxAgreeIndexRec,
  follower, get_, isQuorum, key1, key2, keySet, lastTerm, leader, max, maxAcc, min, minAcc, nil, nodeSet, put,
  requestVoteRequest, requestVoteResponse, serverAdvanceCommitIndexSet, serverAppendEntriesSet,
  serverBecomeLeaderSet, serverCrasherSet, serverRequestVoteSet, serverSet, value1,
} from '../../generated/raftkvs/raftkvs.ts'; // prettier-ignore

// Released programs do not define Rank and KeyAt, so the archetypes that use them get defaults.

export const mpcalModule: MPCalModule = {
  ...spec.mpcalModule,
  defaultOperators: { Rank: rank, KeyAt: keyAt },
};

type Defaulted<All> = Omit<All, 'Rank' | 'KeyAt'> & Partial<All>;
type Bindings<Of extends { readonly constants: object }> = Omit<Of, 'constants'> & {
  readonly constants: Defaulted<Of['constants']>;
};

export type Constants<Data = Value> = Defaulted<spec.Constants<Data>>;
export type AServerBindings<Data = Value> = Bindings<spec.AServerBindings<Data>>;
export type AServerAdvanceCommitIndexBindings<Data = Value> = Bindings<
  spec.AServerAdvanceCommitIndexBindings<Data>
>;
export type AServerExpireLeasesBindings<Data = Value> = Bindings<spec.AServerExpireLeasesBindings<Data>>;

export const AServer: MPCalArchetype = { ...spec.AServer, module: mpcalModule };
export const AServerAdvanceCommitIndex: MPCalArchetype = {
  ...spec.AServerAdvanceCommitIndex,
  module: mpcalModule,
};
export const AServerExpireLeases: MPCalArchetype = { ...spec.AServerExpireLeases, module: mpcalModule };

const serverIds = interval(1, new NodeIds(mostServers).lastServer);

// Released programs do not bind `remembered`. Their servers remember nothing, which matters only from level 7 on.

function nothingRemembered(): Resource {
  const notes = makeRecordFromObject({ revision: 0, isShort: false });
  return newImmutableResource(makeFunction(serverIds, () => notes));
}

type Joining<Data> = Bindings<spec.AServerJoinBindings<Data>>;
export type AServerJoinBindings<Data = Value> = Omit<Joining<Data>, 'params'> & {
  readonly params: Omit<Joining<Data>['params'], 'remembered'>;
};

export const AServerJoin: MPCalArchetype = {
  ...spec.AServerJoin,
  module: mpcalModule,
  requiredRefParams: spec.AServerJoin.requiredRefParams.filter((name) => !name.endsWith('.remembered')),
  newFrame: () => Object.assign(spec.AServerJoin.newFrame(), { remembered: nothingRemembered() }),
};

// Released programs do not bind `versions` and `timeOfDay` here. At level 5, a leader skips no revisions, and reads no time.

const recoveryConstants = ['LogConcat', 'WithoutKey', 'Rank', 'KeyAt'] as const;

type Leading<Data> = spec.AServerBecomeLeaderBindings<Data>;
export type AServerBecomeLeaderBindings<Data = Value> = Pick<Leading<Data>, 'self'> & {
  readonly constants: Omit<Leading<Data>['constants'], (typeof recoveryConstants)[number]> &
    Partial<Constants<Data>>;
  readonly params: Omit<Leading<Data>['params'], 'versions' | 'timeOfDay' | 'remembered'>;
};

export const AServerBecomeLeader: MPCalArchetype = {
  ...spec.AServerBecomeLeader,
  requiredRefParams: spec.AServerBecomeLeader.requiredRefParams.filter(
    (name) => !/\.(versions|timeOfDay|remembered)$/u.test(name),
  ),
  optionalConstantNames: [...(spec.AServerBecomeLeader.optionalConstantNames ?? []), ...recoveryConstants],
  newFrame: () => {
    const levels = makeFunction(serverIds, () => 5);
    const versions = newImmutableResource(makeRecordFromObject({ levels }));
    return Object.assign(spec.AServerBecomeLeader.newFrame(), { versions });
  },
};

// Their new clusters have no predecessor, so this one reads no time either.

type Reconfiguring<Data> = spec.AServerReconfigureBindings<Data>;
export type AServerReconfigureBindings<Data = Value> = Omit<Reconfiguring<Data>, 'params'> & {
  readonly params: Omit<Reconfiguring<Data>['params'], 'hadCluster' | 'timeOfDay' | 'remembered'>;
};

export const AServerReconfigure: MPCalArchetype = {
  ...spec.AServerReconfigure,
  requiredRefParams: spec.AServerReconfigure.requiredRefParams.filter(
    (name) => !/\.(hadCluster|timeOfDay|remembered)$/u.test(name),
  ),
  newFrame: () =>
    Object.assign(spec.AServerReconfigure.newFrame(), {
      hadCluster: newImmutableResource(makeFunction(serverIds, () => false)),
    }),
};

function factoryOf<Given extends { readonly self: Plain }>(archetype: MPCalArchetype) {
  return (bindings: Given, ...configs: MPCalContextConfig[]): MPCalContext =>
    newBoundContext(archetype, bindings, configs);
}

export const newAServer = factoryOf<AServerBindings<Plain>>(AServer);
export const newAServerAdvanceCommitIndex =
  factoryOf<AServerAdvanceCommitIndexBindings<Plain>>(AServerAdvanceCommitIndex);
export const newAServerBecomeLeader = factoryOf<AServerBecomeLeaderBindings<Plain>>(AServerBecomeLeader);
export const newAServerReconfigure = factoryOf<AServerReconfigureBindings<Plain>>(AServerReconfigure);
export const newAServerJoin = factoryOf<AServerJoinBindings<Plain>>(AServerJoin);
export const newAServerExpireLeases = factoryOf<AServerExpireLeasesBindings<Plain>>(AServerExpireLeases);
