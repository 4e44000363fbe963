/**
 * The winner of a recovery needs the votes of all servers that may have data, as far as its own membership shows. That
 * membership may be outdated: a server that it calls removed may have been added again, and have later writes.
 *
 * Such a server stands for election itself, and its requests show its log. From then on, this server takes no votes of
 * learners, so that it cannot win the recovery. That only drops messages, which Raft tolerates.
 */
import type { TlaFunctionLike } from 'mpcal-ts/runtime';
import type { Logger } from '../../shared/log.ts';
import { serversOf } from '../protocol/members.ts';
import { lastIndexOf, lastTermOf } from '../protocol/server-variables.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';
import { isForeign } from './ignored-messages.ts';
import type { ServerStorage } from './storage.ts';

interface LogEnd {
  readonly term: number;
  readonly index: number;
}

/** The order of section 5.4.1 of the Raft paper. */
function isLater(one: LogEnd, other: LogEnd): boolean {
  return one.term > other.term || (one.term === other.term && one.index > other.index);
}

type Variables = Pick<ServerVariables, 'members' | 'log'>;

/** Keeps a server from winning a recovery while a server outside its membership has a later log. */
export class LaterSurvivorGuard {
  private readonly variables: Variables;
  private readonly storage: ServerStorage;
  private readonly logger: Logger;
  /** The candidate with the latest log among those that were no members. */
  private rival: (LogEnd & { readonly id: number }) | undefined = undefined;
  private isReported = false;

  constructor(variables: Variables, storage: ServerStorage, logger: Logger) {
    this.variables = variables;
    this.storage = storage;
    this.logger = logger;
  }

  /** False if a message must not reach the archetypes. */
  admits(message: TlaFunctionLike): boolean {
    if (message.get('mlastLogIndex') !== undefined) this.noteCandidate(message);
    const { rival } = this;
    if (rival === undefined || !isLater(rival, this.ownEnd)) return true;
    if (message.get('mvoteGranted') !== true || (message.get('mlearner') ?? '') === '') return true;
    if (!this.isReported)
      this.logger.warn(
        { event: 'laterSurvivor', server: rival.id },
        `leaves a recovery to server ${rival.id}, which has later entries, but is no member as far as this server knows. ` +
          `To go on without those entries, stop server ${rival.id}, and restart this one`,
      );
    this.isReported = true;
    return false;
  }

  private get ownEnd(): LogEnd {
    const log = this.variables.log.value;
    return { term: lastTermOf(log), index: lastIndexOf(log) };
  }

  /** A server with an empty log knows no membership, so its configuration file says whom it waits for. */
  private noteCandidate(request: TlaFunctionLike): void {
    const id = request.get('msource') as number;
    if (this.ownEnd.index === 0 || isForeign(request, this.storage)) return;
    if (serversOf(this.variables.members.value).has(id)) return;
    const end = {
      term: request.get('mlastLogTerm') as number,
      index: request.get('mlastLogIndex') as number,
    };
    if (!isLater(end, this.rival ?? this.ownEnd)) return;
    this.rival = { ...end, id };
    this.isReported = false;
  }
}
