import type { Takes } from '../../kernel/contract/directions.ts';
import { Resource } from '../../kernel/resource.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import type { Schema } from '../../schema/index.ts';
import type { Value } from '../../tla/index.ts';
import type { QueueLog, Witness } from '../../tracing/recorder.ts';
import { checkResourceOptions } from '../options.ts';
import { ConsumerFeed } from './consumer-feed.ts';
import type { Consumer } from './consumer-feed.ts';
import { outputForm } from './output-form.ts';
import { closedError, requireNumber, ResourceError } from '../errors.ts';
import { Deque } from '../../deque.ts';

interface Receiver<T> {
  readonly resolve: (value: T) => void;
  readonly reject: (error: Error) => void;
}

/** The options of `newOutputChannel`. */
export interface OutputChannelOptions<T = Value> {
  /** The type of the values. With it, the host receives plain data instead of a `Value`. */
  readonly schema?: Schema<T>;
  /** The maximum number of unconsumed values. Further writes block. Default: 1,024. */
  readonly capacity?: number;
  /**
   * Called with each value in order. If it returns a promise, the next value waits for it. Without a consumer, the host
   * calls `receive`.
   *
   * A writing context's `run()` waits for the consumer. So the consumer may stop or close that context, but must not
   * await its `run()`. If the consumer fails, those contexts and later writes fail with RESOURCE_CONSUMER_FAILED.
   */
  readonly consumer?: Consumer<T>;
}

/**
 * Carries values from an archetype to the host program. They arrive in order, once their steps' durable changes are
 * synced.
 */
export class OutputChannel<T = Value> extends Resource {
  declare readonly '~read'?: ['the spec reads this parameter, but an output channel cannot be read'];
  declare readonly '~write'?: Takes<T>;
  declare readonly '~index'?: ['an output channel has no index: wrap it in newHashMap'];
  readonly capacity: number;
  private readonly schema: Schema<T> | undefined;
  private readonly feed: ConsumerFeed<T> | undefined;
  private written: T[] = [];
  /** The number of committed values that are waiting for a sync, queued, or being consumed. */
  private outstanding = 0;
  private readonly arrived = new Deque<T>();
  private readonly receivers = new Deque<Receiver<T>>();
  private arrivedCount = 0;
  private takenCount = 0;
  /** A host that never takes values loses none, and its run is judged on all of them. */
  private hasTaker = false;
  /** The queued values of recording contexts, by their `arrivedCount`. */
  private readonly logged = new Deque<{ readonly count: number; readonly onTaken: () => void }>();
  /** The failure that lost committed values, if any. */
  private lossCause: Error | undefined = undefined;
  private closed = false;
  private isSuspended = false;
  /** Node only: called whenever the last committed value has been consumed. */
  onDrained: (() => void) | undefined = undefined;
  /** Node only: called when `isAwaited` may have become true. */
  onAwaited: ((resource: Resource) => void) | undefined = undefined;

  constructor(options: OutputChannelOptions<T> = {}) {
    super();
    checkResourceOptions('an output channel', options, { schema: true, capacity: true, consumer: true });
    this.schema = options.schema;
    this.capacity = options.capacity ?? 1024;
    requireNumber('the capacity of an output channel', this.capacity, 1, true);
    const { consumer } = options;
    if (consumer === undefined) return;
    this.hasTaker = true;
    this.feed = new ConsumerFeed(
      (value) => consumer(this.taken(value)),
      () => this.consumed(),
    );
    // Otherwise sections blocked on a full channel would wait forever.
    this.feed.onFailure(() => this.wake());
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['OutputChannel', 'SingleOutputChannel'];
  }

  /**
   * Waits for the next value. After `close`, returns the remaining values and then rejects with RESOURCE_CLOSED. If a
   * committed value is lost, rejects with the cause, such as a DurabilityError. Not available if the channel has a
   * consumer.
   */
  receive(): Promise<T> {
    if (this.feed !== undefined) {
      const message = 'an output channel with a consumer cannot be received from';
      return Promise.reject(new ResourceError('RESOURCE_BAD_OPTION', message));
    }
    this.hasTaker = true;
    const value = this.arrived.shift();
    if (value !== undefined) {
      this.consumed();
      return Promise.resolve(this.taken(value));
    }
    if (this.lossCause !== undefined) return Promise.reject(this.lossCause);
    if ((this.closed || this.isSuspended) && this.outstanding === 0)
      return Promise.reject(closedError('output channel'));
    return new Promise((resolve, reject) => {
      this.receivers.push({ resolve, reject });
      this.onAwaited?.(this);
    });
  }

  override commit(scope: CommitScope & Witness): void {
    if (this.written.length === 0) return;
    const values = this.written;
    this.written = [];
    this.outstanding += values.length;
    if (this.feed !== undefined) scope.follow?.(this.feed);
    const log = scope.queueLogOf?.(this);
    scope.release(
      () => this.arrive(values, log),
      (cause) => this.lose(values.length, cause),
    );
  }

  override abort(): void {
    if (this.written.length > 0) this.written = [];
  }

  /** Later writes fail with RESOURCE_CLOSED, but committed values are still delivered. */
  override close(): Promise<void> {
    if (!this.closed) {
      this.closed = true;
      this.refuseReceivers();
      this.wake();
    }
    return Promise.resolve();
  }

  /** Node only. */
  get hasConsumer(): boolean {
    return this.feed !== undefined;
  }

  /** Node only: keeps the consumer waiting until that of an earlier channel has finished. Call it before the first step. */
  startAfter(earlier: Promise<void>): void {
    this.feed?.startAfter(earlier);
  }

  /** Node only: resolves once the consumer has finished the values that have arrived so far. Rejects if it fails. */
  whenConsumed(): Promise<void> {
    return this.feed?.whenIdle() ?? Promise.resolve();
  }

  /** Node only. */
  get isDrained(): boolean {
    return this.outstanding === 0;
  }

  /** Node only. */
  get isAwaited(): boolean {
    return this.receivers.length > 0;
  }

  /** Node only: until `resume`, `receive` behaves as after `close`, because no archetype would write. */
  suspend(): void {
    this.isSuspended = true;
    this.refuseReceivers();
  }

  /** Node only. */
  resume(): void {
    this.isSuspended = false;
  }

  protected override writeValue(value: Value, _attempt: Attempt): boolean {
    if (this.feed?.failure !== undefined) throw this.feed.failure;
    if (this.closed) throw closedError('output channel');
    if (this.written.length >= this.capacity) {
      throw new ResourceError(
        'RESOURCE_CAPACITY_EXCEEDED',
        `one section writes more than the ${this.capacity} values its output channel can hold`,
      );
    }
    if (this.outstanding + this.written.length >= this.capacity) return false;
    this.written.push(outputForm(value, this.schema));
    return true;
  }

  private arrive(values: readonly T[], log: QueueLog | undefined): void {
    const before = this.arrivedCount;
    for (const value of values) {
      this.arrivedCount += 1;
      const receiver = this.receivers.shift();
      if (this.feed !== undefined) this.feed.push(value);
      else if (receiver === undefined) this.arrived.push(value);
      else {
        receiver.resolve(this.taken(value));
        this.consumed();
      }
    }
    if (log !== undefined && this.hasTaker) this.logQueued(before, log);
  }

  /** @param before The number of values that arrived before those of the section. */
  private logQueued(before: number, log: QueueLog): void {
    for (let at = Math.max(before, this.takenCount); at < this.arrivedCount; at += 1) {
      log('queued', at - before);
      this.logged.push({ count: at + 1, onTaken: () => log('taken', at - before) });
    }
  }

  private taken(value: T): T {
    this.takenCount += 1;
    if (this.logged.at(0)?.count === this.takenCount) this.logged.shift()?.onTaken();
    return value;
  }

  private consumed(): void {
    this.outstanding -= 1;
    if (this.closed || this.isSuspended) this.refuseReceivers();
    this.wake();
    if (this.isDrained) this.onDrained?.();
  }

  /** Rejects the waiting receivers, which would otherwise silently miss values. */
  private lose(count: number, cause: Error): void {
    this.outstanding -= count;
    this.lossCause ??= cause;
    this.rejectReceivers(cause);
  }

  private refuseReceivers(): void {
    if (this.outstanding === 0) this.rejectReceivers(closedError('output channel'));
  }

  private rejectReceivers(cause: Error): void {
    for (let receiver = this.receivers.shift(); receiver !== undefined; receiver = this.receivers.shift()) {
      receiver.reject(cause);
    }
  }
}

/**
 * Creates a channel that carries values from an archetype to the host. The host gets plain data of the schema's type.
 * @example
 * ```ts
 * import { newOutputChannel, openNode } from 'mpcal-ts/runtime';
 * import { Amount, newADouble } from './demo.js';
 *
 * const node = await openNode({ self: 3 });
 * const out = newOutputChannel({ schema: Amount });
 * const running = node.run(newADouble, { params: { in: [21], out } });
 * console.log(await out.receive()); // => 42
 * await running;
 * await node.close();
 * ```
 */
export function newOutputChannel<T>(
  options: OutputChannelOptions<T> & { readonly schema: Schema<T> },
): OutputChannel<T>;
/** Without a schema, the host gets each `Value` as it is. */
export function newOutputChannel(options?: OutputChannelOptions): OutputChannel;
export function newOutputChannel<T>(options: OutputChannelOptions<T> = {}): OutputChannel<T> {
  return new OutputChannel(options);
}
