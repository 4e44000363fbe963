/** Keys, values and pairs as users of the library see them, and their conversion from and to the store's forms. */
import { RaftkvsError } from '../errors.ts';
import type { RaftkvsErrorCode } from '../errors.ts';
import { bytesOf, storedForm, textOf } from '../protocol/bytes.ts';
import { noLease } from '../protocol/operations.ts';
import type { KeyRange, Result, ResultOf, StoredPair } from '../protocol/operations.ts';

/** A key or a value. Text stands for its UTF-8 bytes. */
export type Bytes = string | Uint8Array;

/** One key, the keys with a prefix, or those from `from` on that sort before `before`. A bound may be omitted. */
export type Keys =
  | Bytes
  | { readonly prefix: Bytes }
  | { readonly from: Bytes; readonly before?: Bytes }
  | { readonly before: Bytes };

/** A key with its value and its revisions. */
export interface Pair {
  /** Reading it throws RAFTKVS_NOT_TEXT if the key is not UTF-8. */
  readonly key: string;
  /** Reading it throws RAFTKVS_NOT_TEXT if the value is not UTF-8. */
  readonly value: string;
  readonly keyBytes: Uint8Array;
  readonly valueBytes: Uint8Array;
  /** The revision that created the key. */
  readonly created: number;
  /** The revision of the last write. */
  readonly modified: number;
  /** The number of writes since the key was created. */
  readonly version: number;
  /** The id of the key's lease. */
  readonly lease: string | undefined;
}

/** The bytes are computed on demand, so a pair of text prints and compares like a plain object. */
class LazyPair implements Pair {
  declare readonly key: string;
  declare readonly value: string;
  declare readonly created: number;
  declare readonly modified: number;
  declare readonly version: number;
  declare readonly lease: string | undefined;
  readonly #stored: StoredPair;

  constructor(stored: StoredPair) {
    this.#stored = stored;
    for (const name of ['key', 'value'] as const) {
      if (stored[name].isWellFormed()) this[name] = stored[name];
      else
        Object.defineProperty(this, name, {
          enumerable: true,
          get: () => textOf(stored, name, `read ${name}Bytes`),
        });
    }
    this.created = stored.created;
    this.modified = stored.modified;
    this.version = stored.version;
    this.lease = stored.lease === noLease ? undefined : stored.lease;
  }

  get keyBytes(): Uint8Array {
    return bytesOf(this.#stored.key);
  }

  get valueBytes(): Uint8Array {
    return bytesOf(this.#stored.value);
  }
}

export function pairOf(stored: StoredPair): Pair {
  return new LazyPair(stored);
}

export function badRequest(message: string): RaftkvsError {
  return new RaftkvsError('RAFTKVS_BAD_REQUEST', message);
}

/** The stored form of a user's key or value, which messages call `what`. Throws RAFTKVS_BAD_REQUEST for anything else. */
export function storedOf(what: string, given: Bytes): string {
  if (given instanceof Uint8Array) return storedForm(given);
  if (typeof given !== 'string')
    throw badRequest(`the ${what} must be a string or a Uint8Array, but got ${typeof given}`);
  if (given.isWellFormed()) return given;
  throw badRequest(`the ${what} is not valid Unicode: it contains an unpaired surrogate`);
}

/** Throws RAFTKVS_BAD_REQUEST unless `keys` is well-formed. A misspelt or undefined bound must never widen a delete. */
export function rangeOf(keys: Keys): KeyRange {
  if (typeof keys !== 'object' || (keys as unknown) === null || keys instanceof Uint8Array)
    return { key: storedOf('key', keys as Bytes), end: [] };
  const names = Object.keys(keys).sort().join();
  if (names === 'prefix' && 'prefix' in keys) return prefixRange(storedOf('prefix', keys.prefix));
  if (!['from', 'before', 'before,from'].includes(names))
    throw badRequest(
      `expected a key, { prefix } or { from, before }, but got { ${Object.keys(keys).join(', ')} }`,
    );
  const key = 'from' in keys ? storedOf('bound `from`', keys.from) : '';
  if (!('before' in keys)) return { key, end: [''] };
  const end = storedOf('bound `before`', keys.before as Bytes);
  // No key sorts before the empty one, but the store takes an empty end for no bound.
  return end === '' ? { key: '\0', end: ['\0'] } : { key, end: [end] };
}

/** The keys whose bytes begin with those of a stored prefix. */
export function prefixRange(prefix: string): KeyRange {
  const bytes = bytesOf(prefix);
  const last = bytes.findLastIndex((byte) => byte < 0xff);
  if (last < 0) return { key: prefix, end: [''] };
  bytes[last] = (bytes[last] as number) + 1;
  return { key: prefix, end: [storedForm(bytes.subarray(0, last + 1))] };
}

const refusals: Record<ResultOf<'error'>['error'], readonly [RaftkvsErrorCode, string]> = {
  'no key': ['RAFTKVS_BAD_REQUEST', 'the key does not exist, so it has no value or lease to keep'],
  'no lease': ['RAFTKVS_LEASE_ENDED', 'the lease has expired, was revoked, or never existed: take a new one'],
  'lease exists': ['RAFTKVS_BAD_REQUEST', 'a lease with this id exists already'],
  compacted: ['RAFTKVS_COMPACTED', 'the history no longer has this revision: read the present state instead'],
  future: ['RAFTKVS_BAD_REQUEST', 'the store has not reached this revision'],
  'too large': [
    'RAFTKVS_BAD_REQUEST',
    'the request visits or returns too many pairs: use smaller ranges, or a limit',
  ],
  reused: [
    'RAFTKVS_KEY_REUSED',
    'the idempotency key was used for another request: give each new write a new one',
  ],
};

/** The error for an operation that the store has refused. It had no effect. */
export function refusalOf({ error, revision }: ResultOf<'error'>): RaftkvsError {
  const [code, message] = refusals[error];
  return new RaftkvsError(code, error === 'future' ? `${message}: it is at ${revision}` : message);
}

/** Returns a result that has one of the expected kinds. Throws the error of a refusal. */
export function requireResult<Kind extends Result['kind']>(result: Result, ...kinds: Kind[]): ResultOf<Kind> {
  if ((kinds as string[]).includes(result.kind)) return result as ResultOf<Kind>;
  if (result.kind === 'error') throw refusalOf(result);
  throw new RaftkvsError(
    'RAFTKVS_FAILED',
    `expected a result of the kind ${kinds.join(' or ')}, but got ${result.kind}`,
  );
}
