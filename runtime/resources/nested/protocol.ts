/** The messages between a nested resource and its archetypes, which are PGo's, and the two channels that carry them. */
import { defineConstantValue, ensureMPCalContextConfigs } from '../../kernel/config.ts';
import type { MPCalContextConfig } from '../../kernel/config.ts';
import { Resource } from '../../kernel/resource.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import { abbreviate } from '../../tla/errors.ts';
import { fieldOf, isRecord, recordMaker } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { ResourceError } from '../errors.ts';

const tags = {
  READ_REQ: 'read_req',
  WRITE_REQ: 'write_req',
  PRECOMMIT_REQ: 'precommit_req',
  COMMIT_REQ: 'commit_req',
  ABORT_REQ: 'abort_req',
  READ_ACK: 'read_ack',
  WRITE_ACK: 'write_ack',
  PRECOMMIT_ACK: 'precommit_ack',
  COMMIT_ACK: 'commit_ack',
  ABORT_ACK: 'abort_ack',
  ABORTED: 'aborted',
} as const;

/** The constants of the protocol. Pass it to a context as a configuration, or spread it into a factory's `constants`. */
export const NestedArchetypeConstantDefs: MPCalContextConfig & typeof tags = Object.assign(
  ensureMPCalContextConfigs(...Object.entries(tags).map(([name, tag]) => defineConstantValue(name, tag))),
  tags,
);

const tagged = recordMaker(['tpe']);
const taggedValue = recordMaker(['tpe', 'value']);

export const readRequest = tagged([tags.READ_REQ]);
export const preCommitRequest = tagged([tags.PRECOMMIT_REQ]);
export const commitRequest = tagged([tags.COMMIT_REQ]);
export const abortRequest = tagged([tags.ABORT_REQ]);

export function writeRequest(value: Value): Value {
  return taggedValue([tags.WRITE_REQ, value]);
}

/** The value of a READ_ACK, TRUE for another acknowledgement, or undefined for ABORTED. */
export type Answer = Value | undefined;

/** Throws RESOURCE_BAD_VALUE if the protocol does not allow this message after the request. */
function answerIn(message: Value, request: Value): Answer {
  const asked = fieldOf(request, 'tpe') as string;
  const allowed = [asked.replace('_req', '_ack')];
  if (request !== commitRequest && request !== abortRequest) allowed.push(tags.ABORTED);
  const fields = isRecord(message) ? message : undefined;
  const tag = fields?.get('tpe');
  if (typeof tag !== 'string' || !allowed.includes(tag))
    throw badAnswer(message, `answer "${asked}" with a record whose tpe is "${allowed.join('" or "')}"`);
  if (tag !== tags.READ_ACK) return tag === tags.ABORTED ? undefined : true;
  const value = fields?.get('value');
  if (value === undefined) throw badAnswer(message, 'add the field value');
  return value;
}

function badAnswer(message: Value, remedy: string): ResourceError {
  return new ResourceError('RESOURCE_BAD_VALUE', `the answer ${abbreviate(message)} is wrong: ${remedy}`);
}

interface OpenRequest {
  readonly message: Value;
  readonly answered: (answer: Answer) => void;
  isTaken: boolean;
  /** The last context that has read it. */
  reader?: Attempt;
}

/** Supplies one request at a time. Every index gives the same channel, so it also fits a parameter such as `in[_]`. */
export class RequestChannel extends Resource {
  declare readonly '~write'?: ['requests cannot be written: write to the second channel'];
  /** The request that awaits its answer. */
  open: OpenRequest | undefined = undefined;
  /** The running section has read it. */
  isTaking = false;

  offer(message: Value, answered: (answer: Answer) => void): void {
    this.open = { message, answered, isTaken: false };
    this.wake();
  }

  override index(): this {
    return this;
  }

  override commit(): void {
    if (this.isTaking && this.open !== undefined) this.open.isTaken = true;
    this.isTaking = false;
  }

  override abort(): void {
    this.isTaking = false;
  }

  protected override readValue(attempt: Attempt): Value | undefined {
    if (this.isTaking || this.open?.isTaken !== false) return undefined;
    this.isTaking = true;
    this.open.reader = attempt;
    return this.open.message;
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['Nested', 'InputChannel'];
  }
}

/** Takes the answer to the open request. A wrong answer fails the section that writes it. */
export class AnswerChannel extends Resource {
  declare readonly '~read'?: ['answers cannot be read: read from the first channel'];
  private readonly requests: RequestChannel;
  private written: { readonly request: OpenRequest; readonly answer: Answer } | undefined = undefined;

  constructor(requests: RequestChannel) {
    super();
    this.requests = requests;
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['Nested', 'OutputChannel'];
  }

  override index(): this {
    return this;
  }

  override commit(scope: CommitScope): void {
    if (this.written === undefined) return;
    const { request, answer } = this.written;
    this.written = undefined;
    this.requests.open = undefined;
    scope.release(() => request.answered(answer));
  }

  override abort(): void {
    this.written = undefined;
  }

  protected override writeValue(message: Value): boolean {
    const { open, isTaking } = this.requests;
    if (open === undefined || !(open.isTaken || isTaking) || this.written !== undefined)
      throw badAnswer(message, 'no request awaits one. Read a request first, and answer it once');
    this.written = { request: open, answer: answerIn(message, open.message) };
    return true;
  }
}
