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
  /** The archetype that sends a leader's new entries and heartbeats. */
  AServerAppendEntries,
  newAServerAppendEntries,
  /** The archetype that replaces old entries with a snapshot. */
  AServerTakeSnapshot,
  newAServerTakeSnapshot,
  /** The archetype that stops a server, in models with `ExploreFail`. */
  AServerCrasher,
  newAServerCrasher,
  /** The archetype that sends its user's requests, and retries until a leader replies. */
  AClient,
  newAClient,
} from '../../generated/raftkvs/raftkvs.ts';
export type {
  /** The id, the constants and the parameters that `newAServerAppendEntries` takes. */
  AServerAppendEntriesBindings,
  /** The id, the constants and the parameters that `newAServerTakeSnapshot` takes. */
  AServerTakeSnapshotBindings,
  /** The id, the constants and the parameters that `newAServerCrasher` takes. */
  AServerCrasherBindings,
  /** The id, the constants and the parameters that `newAClient` takes. */
  AClientBindings,
} from '../../generated/raftkvs/raftkvs.ts';
export {
  appendEntriesRequest, appendEntriesResponse, applyLog, applyLogEntry, candidate, clientGetRequest,
  clientGetResponse, clientPutRequest, clientPutResponse, clientSet, findMaxAgreeIndex, findMaxAgreeIndexRec,
  follower, get_, isQuorum, key1, key2, keySet, lastTerm, leader, max, maxAcc, min, minAcc, nil, nodeSet, put,
  requestVoteRequest, requestVoteResponse, serverAdvanceCommitIndexSet, serverAppendEntriesSet,
  serverBecomeLeaderSet, serverCrasherSet, serverRequestVoteSet, serverSet, value1,
} from '../../generated/raftkvs/raftkvs.ts'; // prettier-ignore

// Released programs do not define Rank and KeyAt, so the archetypes that use them get defaults.

/** The compiled spec. Pass it to `newMPCalContextWithoutArchetype` to call its operators. */
export const mpcalModule: MPCalModule = {
  ...spec.mpcalModule,
  defaultOperators: { Rank: rank, KeyAt: keyAt },
};

type Defaulted<All> = Omit<All, 'Rank' | 'KeyAt'> & Partial<All>;
type Bindings<Of extends { readonly constants: object }> = Omit<Of, 'constants'> & {
  readonly constants: Defaulted<Of['constants']>;
};

/** The constants of the spec. `Rank` and `KeyAt` have defaults. */
export type Constants<Data = Value> = Defaulted<spec.Constants<Data>>;
/** The id, the constants and the parameters that `newAServer` takes. */
export type AServerBindings<Data = Value> = Bindings<spec.AServerBindings<Data>>;
/** The id, the constants and the parameters that `newAServerAdvanceCommitIndex` takes. */
export type AServerAdvanceCommitIndexBindings<Data = Value> = Bindings<
  spec.AServerAdvanceCommitIndexBindings<Data>
>;
/** The id, the constants and the parameters that `newAServerExpireLeases` takes. */
export type AServerExpireLeasesBindings<Data = Value> = Bindings<spec.AServerExpireLeasesBindings<Data>>;

/** The archetype that handles the messages that reach a server. */
export const AServer: MPCalArchetype = { ...spec.AServer, module: mpcalModule };
/** The archetype that commits and applies entries on a leader, and answers clients. */
export const AServerAdvanceCommitIndex: MPCalArchetype = {
  ...spec.AServerAdvanceCommitIndex,
  module: mpcalModule,
};
/** The archetype that ends the leases that were not renewed in time. */
export const AServerExpireLeases: MPCalArchetype = { ...spec.AServerExpireLeases, module: mpcalModule };

const serverIds = interval(1, new NodeIds(mostServers).lastServer);

/** The `ref` parameters that a program must bind, apart from those that no release had. */
function requiredWithout(
  { name, requiredRefParams }: MPCalArchetype,
  ...unbound: string[]
): readonly string[] {
  return requiredRefParams.filter(
    (required) => !unbound.some((parameter) => required === `${name}.${parameter}`),
  );
}

// Released programs do not bind `remembered`. Their servers remember nothing, which matters only from level 7 on.

function nothingRemembered(): Resource {
  const notes = makeRecordFromObject({ revision: 0, isShort: false });
  return newImmutableResource(makeFunction(serverIds, () => notes));
}

type Joining<Data> = Bindings<spec.AServerJoinBindings<Data>>;
/** The id, the constants and the parameters that `newAServerJoin` takes. */
export type AServerJoinBindings<Data = Value> = Omit<Joining<Data>, 'params'> & {
  readonly params: Omit<Joining<Data>['params'], 'remembered'>;
};

/** The archetype that founds a cluster, and decides when a server stops being a learner. */
export const AServerJoin: MPCalArchetype = {
  ...spec.AServerJoin,
  module: mpcalModule,
  requiredRefParams: requiredWithout(spec.AServerJoin, 'remembered'),
  newFrame: () => Object.assign(spec.AServerJoin.newFrame(), { remembered: nothingRemembered() }),
};

// Released programs do not bind `timeOfDay` here. At the time 0, a recovery skips no terms.

type Standing<Data> = spec.AServerRequestVoteBindings<Data>;
/** The id, the constants and the parameters that `newAServerRequestVote` takes. */
export type AServerRequestVoteBindings<Data = Value> = Omit<Standing<Data>, 'params'> & {
  readonly params: Omit<Standing<Data>['params'], 'timeOfDay'>;
};

/** The archetype that starts an election when the election timer expires. */
export const AServerRequestVote: MPCalArchetype = {
  ...spec.AServerRequestVote,
  requiredRefParams: requiredWithout(spec.AServerRequestVote, 'timeOfDay'),
  newFrame: () => Object.assign(spec.AServerRequestVote.newFrame(), { timeOfDay: newImmutableResource(0) }),
};

// Released programs do not bind `versions` and `timeOfDay` here. At level 5, a leader skips no revisions, and reads no time.

const recoveryConstants = ['LogConcat', 'WithoutKey', 'Rank', 'KeyAt'] as const;

type Leading<Data> = spec.AServerBecomeLeaderBindings<Data>;
/** The id, the constants and the parameters that `newAServerBecomeLeader` takes. */
export type AServerBecomeLeaderBindings<Data = Value> = Pick<Leading<Data>, 'self'> & {
  readonly constants: Omit<Leading<Data>['constants'], (typeof recoveryConstants)[number]> &
    Partial<Constants<Data>>;
  readonly params: Omit<Leading<Data>['params'], 'versions' | 'timeOfDay' | 'remembered'>;
};

/** The archetype that promotes a candidate that has a quorum of votes. */
export const AServerBecomeLeader: MPCalArchetype = {
  ...spec.AServerBecomeLeader,
  requiredRefParams: requiredWithout(spec.AServerBecomeLeader, 'versions', 'timeOfDay', 'remembered'),
  optionalConstantNames: [...(spec.AServerBecomeLeader.optionalConstantNames ?? []), ...recoveryConstants],
  newFrame: () => {
    const levels = makeFunction(serverIds, () => 5);
    const versions = newImmutableResource(makeRecordFromObject({ levels }));
    return Object.assign(spec.AServerBecomeLeader.newFrame(), { versions });
  },
};

// Their new clusters have no predecessor, so this one reads no time either.

type Reconfiguring<Data> = spec.AServerReconfigureBindings<Data>;
/** The id, the constants and the parameters that `newAServerReconfigure` takes. */
export type AServerReconfigureBindings<Data = Value> = Omit<Reconfiguring<Data>, 'params'> & {
  readonly params: Omit<Reconfiguring<Data>['params'], 'hadCluster' | 'timeOfDay' | 'remembered'>;
};

/** The archetype that adds and removes servers on a leader. */
export const AServerReconfigure: MPCalArchetype = {
  ...spec.AServerReconfigure,
  requiredRefParams: requiredWithout(spec.AServerReconfigure, 'hadCluster', 'timeOfDay', 'remembered'),
  newFrame: () =>
    Object.assign(spec.AServerReconfigure.newFrame(), {
      hadCluster: newImmutableResource(makeFunction(serverIds, () => false)),
    }),
};

function factoryOf<Given extends { readonly self: Plain }>(archetype: MPCalArchetype) {
  return (bindings: Given, ...configs: MPCalContextConfig[]): MPCalContext =>
    newBoundContext(archetype, bindings, configs);
}

/** Creates a context that runs AServer. */
export const newAServer = factoryOf<AServerBindings<Plain>>(AServer);
/** Creates a context that runs AServerRequestVote. */
export const newAServerRequestVote = factoryOf<AServerRequestVoteBindings<Plain>>(AServerRequestVote);
/** Creates a context that runs AServerAdvanceCommitIndex. */
export const newAServerAdvanceCommitIndex =
  factoryOf<AServerAdvanceCommitIndexBindings<Plain>>(AServerAdvanceCommitIndex);
/** Creates a context that runs AServerBecomeLeader. */
export const newAServerBecomeLeader = factoryOf<AServerBecomeLeaderBindings<Plain>>(AServerBecomeLeader);
/** Creates a context that runs AServerReconfigure. */
export const newAServerReconfigure = factoryOf<AServerReconfigureBindings<Plain>>(AServerReconfigure);
/** Creates a context that runs AServerJoin. */
export const newAServerJoin = factoryOf<AServerJoinBindings<Plain>>(AServerJoin);
/** Creates a context that runs AServerExpireLeases. */
export const newAServerExpireLeases = factoryOf<AServerExpireLeasesBindings<Plain>>(AServerExpireLeases);
