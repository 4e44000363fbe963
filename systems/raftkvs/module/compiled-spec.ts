import {
  AServer, AServerAdvanceCommitIndex, AServerAppendEntries, AServerBecomeLeader, AServerExpireLeases, AServerJoin,
  AServerReconfigure, AServerRequestVote, AServerTakeSnapshot, AClient, ARestore,
  newAServer, newAServerAdvanceCommitIndex, newAServerAppendEntries, newAServerBecomeLeader, newAServerExpireLeases,
  newAServerJoin, newAServerReconfigure, newAServerRequestVote, newAServerTakeSnapshot, newAClient, newARestore,
  model, mpcalModule,
} from '../../../generated/raftkvs/raftkvs.ts'; // prettier-ignore
import type { Constants } from '../../../generated/raftkvs/raftkvs.ts';

/** What the server and the client use of a compiled raftkvs.tla. */
export const shippedSpec = {
  AServer, AServerAdvanceCommitIndex, AServerAppendEntries, AServerBecomeLeader, AServerExpireLeases, AServerJoin,
  AServerReconfigure, AServerRequestVote, AServerTakeSnapshot, AClient, ARestore,
  newAServer, newAServerAdvanceCommitIndex, newAServerAppendEntries, newAServerBecomeLeader, newAServerExpireLeases,
  newAServerJoin, newAServerReconfigure, newAServerRequestVote, newAServerTakeSnapshot, newAClient, newARestore,
  model, mpcalModule,
}; // prettier-ignore

export type CompiledSpec = Readonly<typeof shippedSpec> & {
  /** The digest of the rules that apply log entries, if they are not the package's own. See rules-digest.ts. */
  readonly editedRules?: string;
};

/** The name of the package's own module and of its rules, in every release. */
export const shippedName = 'shipped';

/** The name of the rules by which a module applies log entries. */
export function rulesOf(spec: CompiledSpec): string {
  return spec.editedRules ?? shippedName;
}

export function isRulesName(text: unknown): text is string {
  return text === shippedName || (typeof text === 'string' && /^[0-9a-f]{12}$/u.test(text));
}

/** What a process gives to the spec. */
export interface Host {
  readonly role: 'server' | 'client';
  readonly constants: Partial<Constants>;
}
