import {
  AServer, AServerAdvanceCommitIndex, AServerAppendEntries, AServerBecomeLeader, AServerExpireLeases, AServerJoin,
  AServerReconfigure, AServerRequestVote, AServerTakeSnapshot, AClient, ARestore,
  newAServer, newAServerAdvanceCommitIndex, newAServerAppendEntries, newAServerBecomeLeader, newAServerExpireLeases,
  newAServerJoin, newAServerReconfigure, newAServerRequestVote, newAServerTakeSnapshot, newAClient, newARestore,
  model, mpcalModule,
  affordable, applyLog, executedAll, indexed, noPast, termAt, unindexed, withPast, withRevisions,
} from '../../../generated/raftkvs/raftkvs.ts'; // prettier-ignore
import type { Constants } from '../../../generated/raftkvs/raftkvs.ts';

/** A server reads its own state with these. */
export const readingOperators = {
  affordable, applyLog, executedAll, indexed, noPast, termAt, unindexed, withPast, withRevisions,
}; // prettier-ignore

/** What the server and the client use of a compiled raftkvs.tla. */
export const shippedSpec = {
  AServer, AServerAdvanceCommitIndex, AServerAppendEntries, AServerBecomeLeader, AServerExpireLeases, AServerJoin,
  AServerReconfigure, AServerRequestVote, AServerTakeSnapshot, AClient, ARestore,
  newAServer, newAServerAdvanceCommitIndex, newAServerAppendEntries, newAServerBecomeLeader, newAServerExpireLeases,
  newAServerJoin, newAServerReconfigure, newAServerRequestVote, newAServerTakeSnapshot, newAClient, newARestore,
  model, mpcalModule, ...readingOperators,
}; // prettier-ignore

export type CompiledSpec = Readonly<typeof shippedSpec> & {
  /** The digest of the rules that apply log entries, if they are not the package's own. See rules-digest.ts. */
  readonly editedRules?: string;
};

/** What a process gives to the spec. */
export interface Host {
  readonly role: 'server' | 'client';
  readonly constants: Partial<Constants>;
}
