import { onAbort } from '../../abort.ts';
import { defaultEndpointCapacity } from '../../load-limits.ts';
import { Deque } from '../../deque.ts';
import type { Environment } from '../../kernel/environment.ts';
import { reasonOf } from '../../kernel/errors.ts';
import { nodeEnvironment } from '../../kernel/node-environment.ts';
import { Resource } from '../../kernel/resource.ts';
import type { CommitScope } from '../../kernel/resource.ts';
import type { Policy, Rules, Warner } from '../../option-faults.ts';
import { rule } from '../../option-faults.ts';
import { anyValue } from '../../schema/index.ts';
import type { Schema } from '../../schema/index.ts';
import { abbreviate } from '../../tla/errors.ts';
import { isRecord, recordMaker } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { comparesWithAll } from '../../tla/stand-ins.ts';
import { requireNumber, ResourceError } from '../errors.ts';
import { checkResourceOptions } from '../options.ts';

const callRules: Rules<CallOptions> = { signal: rule.signal };
const callPolicy: Policy = {
  nearMisses: 'warn',
  strays: { timeout: 'Pass { signal: AbortSignal.timeout(milliseconds) }.' },
};

/** Spares the usual call the general check, which takes almost as long as queueing it. */
function hasOnlySignal(options: CallOptions): boolean {
  for (const name in options) if (name !== 'signal') return false;
  return options?.signal instanceof AbortSignal;
}

/** The options of a call that may wait. */
export function checkCallOptions(owner: string, options: CallOptions | undefined, warner: Warner): void {
  if (options === undefined || hasOnlySignal(options)) return;
  checkResourceOptions(owner, options, callRules, callPolicy, warner);
}

/** The options of `newEndpoint` and `node.endpoint`. */
export interface EndpointOptions {
  /** The most calls that may await their answer. A further one is rejected with RESOURCE_FULL. Default: 16,384. */
  readonly capacity?: number;
  /** Supplies the random start of the ids. Default: Node's. */
  readonly environment?: Environment;
}

/** The options of a call that may wait for long, such as `endpoint.call`. */
export interface CallOptions {
  /** Rejects the call with the signal's reason. A request that the spec has already read still takes effect. */
  readonly signal?: AbortSignal | undefined;
}

interface Call<Reply> {
  /** Its id, counted from the endpoint's first one. */
  readonly number: number;
  readonly message: Value;
  readonly resolve: (reply: Reply) => void;
  readonly reject: (reason: unknown) => void;
  stopListening: (() => void) | undefined;
  isAnswered: boolean;
  isSettled: boolean;
}

interface Answer<Reply> {
  readonly call: Call<Reply>;
  readonly reply: Reply;
}

const callRecord = recordMaker(['id', 'request']);

/**
 * Lets the host call the spec. A read gives `[id |-> n, request |-> r]`, and a write of `[id |-> n, reply |-> x]` answers
 * that call once the step's changes are on disk.
 * @example
 * ```ts
 * import { openNode } from 'mpcal-ts/runtime';
 * import { Amount, newACounter } from './demo.js';
 *
 * const node = await openNode({ self: 4 });
 * const api = node.endpoint(Amount, Amount);
 * const running = node.run(newACounter, { params: { api } });
 * console.log(await api.call(2, { signal: AbortSignal.timeout(60_000) })); // => 2
 * await node.close();
 * await running;
 * ```
 */
export class Endpoint<Request = Plain, Reply = Plain> extends Resource {
  declare readonly '~read'?: () => { id: number; request: Request };
  declare readonly '~write'?: (answer: { readonly id: number; readonly reply: Reply }) => void;
  declare readonly '~index'?: ['an endpoint has no index: wrap it in newHashMap'];
  override readonly readsFromHost = true;
  readonly capacity: number;
  readonly requests: Schema<Request>;
  readonly replies: Schema<Reply>;
  /** Ids start at random, because a spec may keep one across a restart, and must not answer a new caller with it. */
  private readonly idOffset: number;
  private lastNumber = 0;
  private unsettled = 0;
  /** Their numbers are consecutive. */
  private readonly unread = new Deque<Call<Reply>>();
  /** The calls that an earlier section has read. Most are answered in the section that reads them, and never get here. */
  private readonly unanswered = new Map<number, Call<Reply>>();
  private taken = 0;
  private answers: Answer<Reply>[] = [];
  /** Gives the error of a closed endpoint. It is made on demand, since each instance that leaves memory closes one. */
  private closure: (() => ResourceError) | undefined = undefined;
  private suspension: ResourceError | undefined = undefined;
  private readonly warner: Warner;
  /** Node only: called when `isAwaited` may have become true. */
  onAwaited: ((resource: Resource) => void) | undefined = undefined;

  constructor(requests: Schema<Request>, replies: Schema<Reply>, options: EndpointOptions) {
    super();
    checkResourceOptions('an endpoint', options, { capacity: true, environment: true });
    this.warner = options.environment ?? nodeEnvironment();
    this.capacity = options.capacity ?? defaultEndpointCapacity;
    requireNumber('the capacity of an endpoint', this.capacity, 1, true);
    this.requests = requests;
    this.replies = replies;
    this.idOffset = Math.floor((options.environment ?? nodeEnvironment()).random() * 2 ** 52);
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['Endpoint'];
  }

  /** The number of calls that await their answer. */
  get pending(): number {
    return this.unsettled;
  }

  /** Node only. */
  get isAwaited(): boolean {
    return this.unsettled > 0;
  }

  /**
   * Resolves to the spec's answer. Rejects with a TlaValueError if the request has the wrong type, and with RESOURCE_FULL
   * if too many calls wait. The spec then never sees the request. After any other rejection it may have taken effect.
   */
  call(request: Request, options?: CallOptions): Promise<Reply> {
    return new Promise((resolve, reject) => {
      checkCallOptions('call', options, this.warner);
      const signal = options?.signal;
      signal?.throwIfAborted();
      const refusal = this.closure?.() ?? this.suspension;
      if (refusal !== undefined) throw refusal;
      const value = this.requests.toValue(request, 'the request');
      if (this.unsettled >= this.capacity || this.unread.length >= 2 * this.capacity) {
        const message = `${this.capacity} calls are waiting for the spec. Try again later, or raise the capacity.`;
        throw new ResourceError('RESOURCE_FULL', message);
      }
      const number = (this.lastNumber += 1);
      const message = callRecord([this.idOffset + number, value]);
      const call: Call<Reply> = {
        number,
        message,
        resolve,
        reject,
        stopListening: undefined,
        isAnswered: false,
        isSettled: false,
      };
      this.unsettled += 1;
      this.unread.push(call);
      if (this.unsettled === 1) this.onAwaited?.(this);
      if (signal !== undefined) call.stopListening = onAbort(signal, () => this.giveUp(call, signal.reason));
      this.wake();
    });
  }

  override commit(scope: CommitScope): void {
    const { answers } = this;
    for (const { call } of answers) {
      call.isAnswered = true;
      if (this.unanswered.size > 0) this.unanswered.delete(call.number);
    }
    for (; this.taken > 0; this.taken -= 1) {
      const call = this.unread.shift() as Call<Reply>;
      if (!call.isAnswered && !call.isSettled) this.unanswered.set(call.number, call);
    }
    if (answers.length === 0) return;
    this.answers = [];
    scope.release(
      () => {
        for (const { call, reply } of answers) if (this.settle(call)) call.resolve(reply);
      },
      (cause) => {
        for (const { call } of answers) if (this.settle(call)) call.reject(cause);
      },
    );
  }

  override abort(): void {
    this.taken = 0;
    if (this.answers.length > 0) this.answers = [];
  }

  /** Rejects the calls without an answer, and names `cause` as the reason. Answers that wait for the disk still arrive. */
  override close(cause?: unknown): Promise<void> {
    const message = `the endpoint has closed${cause === undefined ? '' : `, because ${reasonOf(cause)}`}`;
    this.closure ??= () => new ResourceError('RESOURCE_CLOSED', message, { cause });
    if (this.unsettled > 0) this.rejectCalls(this.closure());
    this.wake();
    return Promise.resolve();
  }

  /** Node only: rejects all calls until `resume`, because no archetype would answer them. */
  suspend(cause: unknown): void {
    const message = `no archetype answers the endpoint, because ${reasonOf(cause)}`;
    this.rejectCalls((this.suspension = new ResourceError('RESOURCE_CLOSED', message, { cause })));
  }

  /** Node only. */
  resume(): void {
    this.suspension = undefined;
  }

  /** Node only: rejects the calls without an answer. Those that no section has read get `unread`. */
  rejectCalls(error: Error, unread = error): void {
    for (const call of this.unanswered.values()) if (this.settle(call)) call.reject(error);
    this.unanswered.clear();
    for (let position = 0; position < this.unread.length; position += 1) {
      const call = this.unread.at(position) as Call<Reply>;
      if (this.settle(call)) call.reject(unread);
    }
    this.skipSettled();
  }

  /** Launcher only: true if the current attempt has read a call. */
  get hasTaken(): boolean {
    return this.takenCalls().some(({ isSettled }) => !isSettled);
  }

  /** Launcher only: rejects the calls that the current attempt has read. That attempt must then abort. */
  rejectTaken(error: Error): void {
    for (const taken of this.takenCalls()) if (this.settle(taken)) taken.reject(error);
  }

  private takenCalls(): Call<Reply>[] {
    const calls: Call<Reply>[] = [];
    for (let position = 0; position < this.taken; position += 1)
      calls.push(this.unread.at(position) as Call<Reply>);
    return calls;
  }

  protected override readValue(): Value | undefined {
    if (this.closure !== undefined) throw this.closure();
    for (let call = this.unread.at(this.taken); call !== undefined; call = this.unread.at(this.taken)) {
      this.taken += 1;
      if (!call.isSettled) return call.message;
    }
    return undefined;
  }

  protected override writeValue(answer: Value): boolean {
    if (this.closure !== undefined) throw this.closure();
    const id = isRecord(answer) ? answer.get('id') : undefined;
    const value = isRecord(answer) ? answer.get('reply') : undefined;
    // The model drops an answer to a marker such as Nil, as it does one to an unknown number.
    const isId = id !== undefined && (typeof id === 'number' || comparesWithAll(id));
    if (!isId || value === undefined) {
      const message = `an endpoint takes [id |-> n, reply |-> x], but the spec wrote ${abbreviate(answer)}`;
      throw new ResourceError('RESOURCE_BAD_VALUE', message);
    }
    let reply: Reply;
    try {
      reply = this.replies.fromValue(value, 'the reply');
    } catch (cause) {
      throw new ResourceError('RESOURCE_BAD_VALUE', reasonOf(cause), { cause });
    }
    if (typeof id !== 'number') return true;
    const number = id - this.idOffset;
    const position = number - (this.unread.at(0)?.number ?? Infinity);
    const call =
      position >= 0 && position < this.taken ? this.unread.at(position) : this.unanswered.get(number);
    if (call !== undefined) this.answers.push({ call, reply });
    return true;
  }

  /** Returns false if the call has been settled before. */
  private settle(call: Call<Reply>): boolean {
    if (call.isSettled) return false;
    call.isSettled = true;
    this.unsettled -= 1;
    call.stopListening?.();
    return true;
  }

  private giveUp(call: Call<Reply>, reason: unknown): void {
    const wasRead = this.unanswered.delete(call.number) || call.isAnswered;
    this.settle(call);
    call.reject(reason);
    if (!wasRead) this.skipSettled();
  }

  /** A section that has refused a call may accept the one behind it. */
  private skipSettled(): void {
    // The positions in the queue must stay while a section holds it.
    while (this.taken === 0 && this.unread.at(0)?.isSettled === true) this.unread.shift();
    this.wake();
  }
}

/** Creates an endpoint. The schemas come from the compiled spec. Without them it takes any plain data. */
export function newEndpoint<Request = Plain, Reply = Plain>(
  requests = anyValue as Schema<Request>,
  replies = anyValue as Schema<Reply>,
  options: EndpointOptions = {},
): Endpoint<Request, Reply> {
  return new Endpoint(requests, replies, options);
}
