/** The last entry of a log, by which Raft decides which of two logs is later. */
import type { TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import { lastIndexOf, lastTermOf } from './server-variables.ts';

export interface LogEnd {
  readonly term: number;
  readonly index: number;
}

export function endOfLog(log: Value): LogEnd {
  return { term: lastTermOf(log), index: lastIndexOf(log) };
}

/** The end of the sender's log, if the message asks for a vote or a PreVote. */
export function endOfCandidate(message: TlaFunctionLike): LogEnd | undefined {
  const index = message.get('mlastLogIndex') as number | undefined;
  return index === undefined ? undefined : { term: message.get('mlastLogTerm') as number, index };
}

/** The order of section 5.4.1 of the Raft paper. */
export function isLater(one: LogEnd, other: LogEnd): boolean {
  return one.term > other.term || (one.term === other.term && one.index > other.index);
}
