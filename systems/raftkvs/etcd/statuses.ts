import { problemOf } from '../gateway/problems.ts';
import { faultOf } from '../protocol/operation-checks.ts';
import type { OperationFault } from '../protocol/operation-checks.ts';
import type { Operation } from '../protocol/operations.ts';
import { headerLimitBytes } from './exchange.ts';

/** gRPC's status codes. */
export const codes = {
  OK: 0,
  CANCELLED: 1,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  OUT_OF_RANGE: 11,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  UNAUTHENTICATED: 16,
} as const;

export type Code = keyof typeof codes;

/** The end of a call that has failed. */
export class Status extends Error {
  readonly code: Code;

  constructor(code: Code, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'Status';
    this.code = code;
  }
}

/** Clients recognize etcd's errors by their exact text. */
const etcdErrors = {
  emptyKey: ['INVALID_ARGUMENT', 'key is not provided'],
  keyNotFound: ['INVALID_ARGUMENT', 'key not found'],
  valueProvided: ['INVALID_ARGUMENT', 'value is provided'],
  leaseProvided: ['INVALID_ARGUMENT', 'lease is provided'],
  tooManyOperations: ['INVALID_ARGUMENT', 'too many operations in txn request'],
  duplicateKey: ['INVALID_ARGUMENT', 'duplicate key given in txn request'],
  invalidSort: ['INVALID_ARGUMENT', 'invalid sort option'],
  requestTooLarge: ['INVALID_ARGUMENT', 'request is too large'],
  compacted: ['OUT_OF_RANGE', 'mvcc: required revision has been compacted'],
  futureRevision: ['OUT_OF_RANGE', 'mvcc: required revision is a future revision'],
  noSpace: ['RESOURCE_EXHAUSTED', 'mvcc: database space exceeded'],
  tooManyRequests: ['RESOURCE_EXHAUSTED', 'too many requests'],
  leaseNotFound: ['NOT_FOUND', 'requested lease not found'],
  leaseExists: ['FAILED_PRECONDITION', 'lease already exists'],
  authNotEnabled: ['FAILED_PRECONDITION', 'authentication is not enabled'],
  ttlTooLarge: ['OUT_OF_RANGE', 'too large lease TTL'],
  permissionDenied: ['PERMISSION_DENIED', 'permission denied'],
  noLeader: ['UNAVAILABLE', 'no leader'],
  stopped: ['UNAVAILABLE', 'server stopped'],
  timeout: ['UNAVAILABLE', 'request timed out'],
} as const satisfies Record<string, readonly [Code, string]>;

export type EtcdErrorName = keyof typeof etcdErrors;

export function etcdError(name: EtcdErrorName): Status {
  const [code, text] = etcdErrors[name];
  return new Status(code, `etcdserver: ${text}`);
}

/** An error that etcd does not have. */
export function ownError(code: Code, text: string, options?: ErrorOptions): Status {
  return new Status(code, `raftkvs: ${text}`, options);
}

export function headersTooLarge(): Status {
  return ownError(
    'RESOURCE_EXHAUSTED',
    `the headers and metadata of a request may have ${headerLimitBytes} bytes`,
  );
}

/** Throws etcd's error for an operation that the store would refuse. */
export function checked<T extends Operation>(operation: T): T {
  const fault = faultOf(operation);
  if (fault !== undefined) throw statusOfFault(fault);
  return operation;
}

function statusOfFault({ cause, message }: OperationFault): Status {
  if (cause === 'too many operations' || cause === 'too deep') return etcdError('tooManyOperations');
  if (cause === 'too large') return etcdError('requestTooLarge');
  return cause === 'duplicate key' ? etcdError('duplicateKey') : ownError('INVALID_ARGUMENT', message);
}

/** Translates any error. The status has a `cause` only for a bug, whose details stay in the server's log. */
export function statusOf(error: unknown): Status {
  if (error instanceof Status) return error;
  const { code, message } = problemOf(error);
  switch (code) {
    case 'RAFTKVS_NO_ANSWER':
      return etcdError('timeout');
    case 'RAFTKVS_FULL':
      return etcdError('noSpace');
    case 'RAFTKVS_BUSY':
      return etcdError('tooManyRequests');
    case 'RAFTKVS_FORBIDDEN':
      return etcdError('permissionDenied');
    case 'RAFTKVS_UNAUTHENTICATED':
      return ownError('UNAUTHENTICATED', message);
    case 'RAFTKVS_NOT_UPGRADED':
      return ownError('FAILED_PRECONDITION', `${code}: ${message}`);
    case 'RAFTKVS_FAILED':
      return ownError('INTERNAL', message, { cause: error });
    default:
      return ownError('INVALID_ARGUMENT', message);
  }
}
