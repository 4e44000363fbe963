/** What a server's log says about it as a candidate in a recovery. It judges itself by this, and tells the others. */
import { fieldOf } from 'mpcal-ts/runtime';
import { endOfLog } from '../protocol/log-ends.ts';
import type { LogEnd } from '../protocol/log-ends.ts';
import { everybody, removedIn } from '../protocol/members.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';
import type { ServerStorage } from './storage.ts';

/** These are fields of a server's `Description` too. */
export interface Candidacy {
  readonly id: number;
  /** Empty until the cluster has committed its name. */
  readonly cluster: string;
  readonly logEnd: LogEnd;
  /** The servers whose votes it needs. */
  readonly electorate: number[];
  /** The log index of its membership. */
  readonly index: number;
  /** The ids that this membership has removed. */
  readonly removed: number[];
}

export interface CandidacyParts {
  readonly id: number;
  /** The spec's `Contacts`. */
  readonly contacts: readonly number[];
  readonly variables: Pick<ServerVariables, 'members' | 'log'>;
  readonly storage: Pick<ServerStorage, 'cluster'>;
}

export function candidacyOf({ id, contacts, variables, storage }: CandidacyParts): Candidacy {
  const members = variables.members.value;
  return {
    id,
    cluster: storage.cluster.value as string,
    logEnd: endOfLog(variables.log.value),
    electorate: everybody(members, contacts),
    index: fieldOf(members, 'index') as number,
    removed: removedIn(members),
  };
}
