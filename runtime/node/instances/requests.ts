/**
 * The process that gets a request from its host may not own the instance. This file defines the requests, and their
 * form as bytes on the way to the owner and back. Each message is a line of JSON, followed by an encoded value if it
 * has one:
 *
 *     {"op":"call","self":"o-1","endpoint":"api"}\n<the request>
 *
 * Processes of different releases exchange these messages, so their fields must not change. The table carries the
 * bytes.
 */
import { reasonOf } from '../../kernel/errors.ts';
import { ResourceError } from '../../resources/errors.ts';
import { decodeValue, encodeValue, fieldOf, makeRecordFromObject } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { decodeError, encodeError } from './remote-errors.ts';
import type { EncodedError } from './remote-errors.ts';
import type { Program } from './program.ts';
import { decodeRow, encodeRow, splitHeader, withHeader } from './rows.ts';
import type { InstanceId } from './rows.ts';
import type { InstanceRow } from './table.ts';

export type Request = { readonly self: InstanceId } & (
  | { readonly op: 'start'; readonly input: Record<string, Value> }
  | { readonly op: 'call'; readonly endpoint: string; readonly value: Value }
  | { readonly op: 'wait' | 'stop' | 'retry' | 'delete' }
);

/** True if the request runs the spec, so that no process of an older version may serve it. */
export function runsSpec({ op }: Request): boolean {
  return op === 'start' || op === 'call' || op === 'retry';
}

/** Thrown if a request has had no effect, and must be routed to the owner again. It never reaches the host. */
export class Moved extends Error {}

/** Names an instance in a message. */
export function titleOf(name: string, id: InstanceId): string {
  return `the instance ${JSON.stringify(id)} of ${name}`;
}

/** The error for a request that may or may not have taken effect. `why` completes "gave no answer, because ...". */
export function inDoubt(name: string, id: string, why: string, options?: ErrorOptions): ResourceError {
  const message = `${titleOf(name, id)} gave no answer, because ${why}. The request may have taken effect.`;
  return new ResourceError('INSTANCE_IN_DOUBT', message, options);
}

export function encodeRequest(request: Request): Uint8Array {
  if (request.op === 'call') return withHeader({ ...request, value: undefined }, encodeValue(request.value));
  if (request.op !== 'start') return withHeader(request);
  const { input } = request;
  return withHeader({ ...request, input: Object.keys(input) }, encodeValue(makeRecordFromObject(input)));
}

export function decodeRequest(bytes: Uint8Array): Request {
  const [header, body] = splitHeader(bytes);
  const request = header as Request;
  if (request.op === 'call') return { ...request, value: decodeValue(body) };
  if (request.op !== 'start') return request;
  const names = request.input as unknown as string[];
  const values = decodeValue(body);
  return { ...request, input: Object.fromEntries(names.map((name) => [name, fieldOf(values, name)])) };
}

/** The row of an instance that has ended, on its way to a `wait`. */
export interface WaitResult extends InstanceRow {
  /** True if the owner's `convert` covers the caller's version, so the caller may accept a newer state. */
  readonly isConverted?: boolean | undefined;
}

interface ReplyHeader extends Pick<WaitResult, 'isConverted'> {
  readonly result?: boolean;
  readonly error?: EncodedError;
}

/** @param reply A `WaitResult` for a wait, a value for a call, and otherwise a boolean. */
export function encodeReply(request: Request, reply: unknown): Uint8Array {
  if (request.op === 'wait')
    return withHeader({ isConverted: (reply as WaitResult).isConverted }, encodeRow(reply as WaitResult));
  if (request.op !== 'call') return withHeader({ result: reply });
  return withHeader({}, encodeValue(reply as Value));
}

export function encodeFailure(error: unknown): Uint8Array {
  return withHeader({ error: encodeError(error) });
}

/** Returns the result of a forwarded request, or throws the error that its owner has sent. */
export function decodeReply(request: Request, bytes: Uint8Array, name: string, program: Program): unknown {
  const [header, body] = splitHeader(bytes);
  const { result, error, isConverted } = header as ReplyHeader;
  if (error !== undefined) throw decodeError(error);
  if (request.op === 'wait') return { ...decodeRow(body), isConverted } satisfies WaitResult;
  if (request.op !== 'call') return result;
  const { replies } = program.typesOf(request.endpoint, request.self);
  try {
    return replies.fromValue(decodeValue(body), 'the reply');
  } catch (cause) {
    // The owner may have another version or other constants. A TlaValueError would say that the call has had no effect.
    const why = `its reply does not fit the type in this process (${reasonOf(cause)})`;
    throw inDoubt(name, String(request.self), why, { cause });
  }
}
