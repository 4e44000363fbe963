/** What a host asks of an instance, and the form in which that travels to the process that owns it. */
import { ResourceError } from '../../resources/errors.ts';
import { decodeValue, encodeValue, fieldOf, makeRecordFromObject } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { errorFrom, failureOf } from './failures.ts';
import type { Failure } from './failures.ts';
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

/** The request has had no effect, and the owner of the instance must get it again. It never reaches the host. */
export class Moved extends Error {}

/** Names an instance in a message. */
export function titleOf(name: string, id: InstanceId): string {
  return `the instance ${JSON.stringify(id)} of ${name}`;
}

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
export interface Result extends InstanceRow {
  /** The owner's `convert` lets the caller have it, whatever its version is. */
  readonly isConverted?: boolean | undefined;
}

interface ReplyHeader extends Pick<Result, 'isConverted'> {
  readonly result?: boolean;
  readonly error?: Failure;
}

/** @param reply A `Result` for a wait, a value for a call, and otherwise a boolean. */
export function encodeReply(request: Request, reply: unknown): Uint8Array {
  if (request.op === 'wait')
    return withHeader({ isConverted: (reply as Result).isConverted }, encodeRow(reply as Result));
  if (request.op !== 'call') return withHeader({ result: reply });
  return withHeader({}, encodeValue(reply as Value));
}

export function encodeFailure(error: unknown): Uint8Array {
  return withHeader({ error: failureOf(error) });
}

/** Throws the owner's error. */
export function decodeReply(request: Request, bytes: Uint8Array, program: Program): unknown {
  const [header, body] = splitHeader(bytes);
  const { result, error, isConverted } = header as ReplyHeader;
  if (error !== undefined) throw errorFrom(error);
  if (request.op === 'wait') return { ...decodeRow(body), isConverted } satisfies Result;
  if (request.op !== 'call') return result;
  return program.typesOf(request.endpoint, request.self).replies.fromValue(decodeValue(body), 'the reply');
}
