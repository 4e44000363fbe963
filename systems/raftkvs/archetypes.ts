/**
 * `mpcal-ts/raftkvs/archetypes`: the protocol that the server and the client run, for programs that bind it themselves.
 * Of the spec's operators, only those that PGo's raftkvs has are public.
 */
export {
  clusterConstants,
  LeaderTimeoutConstantDefs,
  PersistentLogConstantDefs,
} from './protocol/constants.ts';
export {
  AServer, AServerRequestVote, AServerAppendEntries, AServerAdvanceCommitIndex, AServerBecomeLeader,
  AServerReconfigure, AServerJoin, AServerTakeSnapshot, AServerCrasher, AClient, newAServer,
  newAServerRequestVote, newAServerAppendEntries, newAServerAdvanceCommitIndex, newAServerBecomeLeader,
  newAServerReconfigure, newAServerJoin, newAServerTakeSnapshot, newAServerCrasher, newAClient, mpcalModule,
} from '../../generated/raftkvs/raftkvs.ts'; // prettier-ignore
export type {
  AServerBindings, AServerRequestVoteBindings, AServerAppendEntriesBindings,
  AServerAdvanceCommitIndexBindings, AServerBecomeLeaderBindings, AServerReconfigureBindings,
  AServerJoinBindings, AServerTakeSnapshotBindings, AServerCrasherBindings, AClientBindings, Constants,
} from '../../generated/raftkvs/raftkvs.ts'; // prettier-ignore
export {
  appendEntriesRequest, appendEntriesResponse, applyLog, applyLogEntry, candidate, clientGetRequest,
  clientGetResponse, clientPutRequest, clientPutResponse, clientSet, findMaxAgreeIndex, findMaxAgreeIndexRec,
  follower, get_, isQuorum, key1, key2, keySet, lastTerm, leader, max, maxAcc, min, minAcc, nil, nodeSet, put,
  requestVoteRequest, requestVoteResponse, serverAdvanceCommitIndexSet, serverAppendEntriesSet,
  serverBecomeLeaderSet, serverCrasherSet, serverRequestVoteSet, serverSet, value1,
} from '../../generated/raftkvs/raftkvs.ts'; // prettier-ignore
