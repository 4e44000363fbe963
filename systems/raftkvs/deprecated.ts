// Released exports of `mpcal-ts/raftkvs` that programs should no longer use. See tools/bundling/deprecations.ts.

/**
 * @deprecated This belongs to the first version of the protocol. `mpcal-ts/raftkvs/archetypes` has the current one,
 * in which it may take other arguments.
 */
export {
  newAServer, newAServerRequestVote, newAServerAppendEntries, newAServerAdvanceCommitIndex,
  newAServerBecomeLeader, newAServerCrasher, newAClient, AServer, AServerRequestVote, AServerAppendEntries,
  AServerAdvanceCommitIndex, AServerBecomeLeader, AServerCrasher, AClient, mpcalModule, appendEntriesRequest,
  appendEntriesResponse, applyLog, applyLogEntry, candidate, clientGetRequest, clientGetResponse,
  clientPutRequest, clientPutResponse, clientSet, findMaxAgreeIndex, findMaxAgreeIndexRec, follower, get_,
  isQuorum, key1, key2, keySet, lastTerm, leader, max, maxAcc, min, minAcc, nil, nodeSet, put,
  requestVoteRequest, requestVoteResponse, serverAdvanceCommitIndexSet, serverAppendEntriesSet,
  serverBecomeLeaderSet, serverCrasherSet, serverRequestVoteSet, serverSet, value1,
} from '../../generated/raftkvs/v1/raftkvs1.ts'; // prettier-ignore
/** @deprecated These are for the first version. Use `clusterConstants` of `mpcal-ts/raftkvs/archetypes`. */
export { raftkvsConstants } from './protocol/constants.ts';
/** @deprecated Import it from `mpcal-ts/raftkvs/archetypes`. */
export { LeaderTimeoutConstantDefs, PersistentLogConstantDefs } from './protocol/constants.ts';
/** @deprecated First version. Use `mpcal-ts/raftkvs/archetypes`. */
export type {
  Constants, AServerBindings, AServerRequestVoteBindings, AServerAppendEntriesBindings,
  AServerAdvanceCommitIndexBindings, AServerBecomeLeaderBindings, AServerCrasherBindings, AClientBindings,
} from '../../generated/raftkvs/v1/raftkvs1.ts'; // prettier-ignore
/** @deprecated Import it from `mpcal-ts/runtime`. */
export {
  CustomInChan, ImmutableResource, newCustomInChan, newElectionTimer, newPersistentLog, newTimerResource,
  PersistentLog, TimerResource,
} from 'mpcal-ts/runtime'; // prettier-ignore
/** @deprecated Internal to the first version of the protocol, with no replacement. */
export {
  agreementHint, appendEntries, appendEntriesAnswer, clientRequest, clientResponse, divergedLogs,
  divergedTerm, emptyStateMachine, entriesAfter, greater, initialLogs, initialTerm, isNewRequest, jumpTable,
  lastAgreed, lastOfOtherTerm, lesser, noValue, procTable, readIndex, readIndexAnswer, readIndexRequest,
  readIndexResponse, requestVote, termAt, valueOf, vote,
} from '../../generated/raftkvs/v1/raftkvs1.ts'; // prettier-ignore
