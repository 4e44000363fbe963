import { RaftkvsError } from '../errors.ts';
import type { RaftkvsErrorCode } from '../errors.ts';
import type { Operation } from '../protocol/operations.ts';
import { isRead, needsRevisions } from '../protocol/requests.ts';
import type { Answer, Failure, Request } from '../protocol/requests.ts';

type Refusal = readonly [code: RaftkvsErrorCode, cause: string, remedy: string];

const refusals: Partial<Record<Failure['failure'], Refusal>> = {
  full: ['RAFTKVS_FULL', 'the store is full', 'delete keys, or raise the quota of the servers'],
  reused: [
    'RAFTKVS_KEY_REUSED',
    'the idempotency key was used for another request',
    'give each new write a new one',
  ],
};

const operationNames: Readonly<Record<Operation['op'], string>> = {
  get: 'a read with revisions',
  range: 'a read with revisions',
  history: 'a read of the revision',
  put: 'a put with revisions',
  delete: 'a delete with revisions',
  txn: 'a transaction',
  compact: 'a compaction',
  grant: 'granting a lease',
  renew: 'renewing a lease',
  revoke: 'revoking a lease',
  lease: 'reading a lease',
  leases: 'listing the leases',
};

function outdated(request: Request, server: number | undefined): Refusal {
  const [first] = 'ops' in request ? request.ops : [];
  const plain = request.type === 'watch' ? 'a watch' : 'a write with an idempotency key';
  const [member, doubt] =
    server === undefined ? ['a member', ', or has not shown its version'] : [`server ${server}`, ''];
  const feature = needsRevisions(request) ? 'revisions' : 'idempotency keys';
  return [
    'RAFTKVS_NOT_UPGRADED',
    `${first === undefined ? plain : operationNames[first.op]} is refused, because ${member} runs a version without ${feature}${doubt}`,
    'upgrade all members, and let them run together once',
  ];
}

function errorOf(request: Request, { failure, isInDoubt, denial, outdatedServer }: Failure): RaftkvsError {
  if (denial !== undefined && isInDoubt)
    return new RaftkvsError('RAFTKVS_NO_ANSWER', `${denial.message}. A change may have taken effect before`);
  if (denial !== undefined) return denial;
  const refusal = failure === 'outdated' ? outdated(request, outdatedServer) : refusals[failure];
  const [code, cause, remedy] = refusal ?? [
    'RAFTKVS_NO_ANSWER',
    'the session of this client has expired',
    'try again',
  ];
  // The state machine finds a reused key, so its verdict covers every transmission.
  return isInDoubt && failure !== 'reused'
    ? new RaftkvsError('RAFTKVS_NO_ANSWER', `${cause}, but the change may have taken effect before`)
    : new RaftkvsError(code, `${cause}: ${remedy}`);
}

/** Throws the RaftkvsError of a failure. */
export function requireAnswer(request: Request, answer: Answer | Failure): Answer {
  if ('failure' in answer)
    throw errorOf(request, { ...answer, isInDoubt: answer.isInDoubt && !isRead(request) });
  return answer;
}
