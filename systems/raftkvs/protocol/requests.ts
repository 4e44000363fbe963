import { asTuple, fieldOf, isRecord, makeTuple, recordMaker } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import { RaftkvsError } from '../errors.ts';
import type { Start } from './sessions.ts';

/** What a client asks of the cluster. */
export type Request =
  | { readonly type: 'get'; readonly key: string }
  | { readonly type: 'put'; readonly key: string; readonly value: string }
  | { readonly type: 'delete'; readonly key: string }
  /** Puts `value` if the key has the value `expected`, or if it has none and `expected` is undefined. */
  | {
      readonly type: 'cas';
      readonly key: string;
      readonly expected: string | undefined;
      readonly value: string;
    }
  /** The first keys that begin with `key`, from `from` on, at most `limit`. */
  | { readonly type: 'list'; readonly key: string; readonly from: string; readonly limit: number }
  /** Adds server `server` at `value`, or removes it if `value` is `removedServer`. */
  | { readonly type: 'server'; readonly key: ''; readonly server: number; readonly value: string };

/** Stands for the address of a server that is to leave the cluster. */
export const removedServer = 'removed';

/** A key with its value. */
export type KeyValue = readonly [key: string, value: string];

/** What the cluster answers. */
export interface Answer {
  /** Whether there was such a key; for `cas`, whether the value was put. */
  readonly ok: boolean;
  /** The value of the key; empty if it has none. */
  readonly value: string;
  /** What a `list` found, in the order of the keys. */
  readonly found: readonly KeyValue[];
  /** The cluster had ended the session of the client: the request may have taken effect, or not. */
  readonly isEnded: boolean;
}

/** The largest key and value of one request, together, in bytes of UTF-8. */
export const requestLimitBytes = 1_572_864;

/** The largest message, in bytes: servers of the first version send 128 of the largest requests at once. The same in all processes. */
export const frameLimitBytes = 256 * 1024 * 1024;

const loneSurrogate = /\p{Surrogate}/u;

/** Throws RAFTKVS_BAD_REQUEST for what cannot be stored, or is no request. */
export function checkRequest(request: Request): void {
  checkText('key', request.key);
  if ('value' in request) checkText('value', request.value);
  if (request.type === 'cas' && request.expected !== undefined) {
    checkText('expected value', request.expected);
    checkSize(request.key, request.expected);
  }
  if (request.type === 'list') checkText('first key', request.from);
  if (request.type === 'server' && !(Number.isSafeInteger(request.server) && request.server > 0)) {
    const message = `a server's id is a whole number from 1, not ${String(request.server)}`;
    throw new RaftkvsError('RAFTKVS_BAD_REQUEST', message);
  }
  checkSize(request.key, 'value' in request ? request.value : '');
}

function checkSize(key: string, value: string): void {
  if (isStorable(key, value)) return;
  const bytes = Buffer.byteLength(key) + Buffer.byteLength(value);
  throw new RaftkvsError(
    'RAFTKVS_BAD_REQUEST',
    `key and value have ${bytes} bytes; at most ${requestLimitBytes} can be stored`,
  );
}

/** Whether a key and a value are small enough to be stored. */
export function isStorable(key: string, value: string): boolean {
  // A code unit has at most three bytes.
  if ((key.length + value.length) * 3 <= requestLimitBytes) return true;
  return Buffer.byteLength(key) + Buffer.byteLength(value) <= requestLimitBytes;
}

function checkText(what: string, text: unknown): void {
  if (typeof text !== 'string') {
    throw new RaftkvsError('RAFTKVS_BAD_REQUEST', `the ${what} is no string, but ${typeof text}`);
  }
  if (loneSurrogate.test(text)) {
    throw new RaftkvsError(
      'RAFTKVS_BAD_REQUEST',
      `the ${what} has half of a surrogate pair: it is no Unicode text`,
    );
  }
}

const common = ['session', 'nonce', 'type', 'key', 'value'];
const plainRequest = recordMaker(common);
const swapRequest = recordMaker([...common, 'expected']);
const listRequest = recordMaker([...common, 'from', 'limit']);
const serverRequest = recordMaker([...common, 'server']);

/** A request as `AClient` reads it. */
export function encodeRequest({ session, nonce }: Start, request: Request): Value {
  const { type, key } = request;
  switch (type) {
    case 'get':
    case 'delete':
      return plainRequest([session, nonce, type, key, '']);
    case 'put':
      return plainRequest([session, nonce, type, key, request.value]);
    case 'cas': {
      const { expected, value } = request;
      return swapRequest([
        session,
        nonce,
        type,
        key,
        value,
        expected === undefined ? makeTuple() : makeTuple(expected),
      ]);
    }
    case 'list':
      return listRequest([session, nonce, type, key, '', request.from, request.limit]);
    case 'server':
      return serverRequest([session, nonce, type, key, request.value, request.server]);
  }
}

/** Reads what `AClient` writes to its response channel. */
export function decodeAnswer(answer: Value): Answer {
  const found = isRecord(answer) ? answer.get('found') : undefined;
  return {
    ok: fieldOf(answer, 'ok') === true,
    value: fieldOf(answer, 'value') as string,
    found: found === undefined ? noPairs : [...asTuple(found)].map(pairOf),
    isEnded: isRecord(answer) && answer.get('ended') !== undefined,
  };
}

const noPairs: readonly KeyValue[] = [];

function pairOf(pair: Value): KeyValue {
  const [key, value] = [...asTuple(pair)];
  return [key as string, value as string];
}
