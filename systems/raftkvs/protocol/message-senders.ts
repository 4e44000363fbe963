/** Tells the role of a message's sender by its tag. A module cannot change these tags. */
import type { TlaFunctionLike } from 'mpcal-ts/runtime';

/** `LeaderRequests` of the specification. */
const leaderRequests: readonly unknown[] = ['apq', 'riq', 'isq', 'tnq'];
const voteRequests: readonly unknown[] = ['rvq', 'pvq'];

export function isFromLeader(message: TlaFunctionLike): boolean {
  return leaderRequests.includes(message.get('mtype'));
}

export function isFromCandidate(message: TlaFunctionLike): boolean {
  return voteRequests.includes(message.get('mtype'));
}
