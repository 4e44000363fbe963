import type { Supplies, Takes } from '../../kernel/directions.ts';
import type { Environment, Timer } from '../../kernel/environment.ts';
import type { Inspection } from '../../kernel/inspection.ts';
import { nodeEnvironment } from '../../kernel/node-environment.ts';
import { Resource } from '../../kernel/resource.ts';
import type { CommitScope, Verdict } from '../../kernel/resource.ts';
import type { Scheduler } from '../../kernel/scheduler.ts';
import type { Schema } from '../../schema/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { ResourceError } from '../errors.ts';
import { InnerArchetypes } from './inner-archetypes.ts';
import type { NestedFactory } from './inner-archetypes.ts';
import { readRequest, writeRequest } from './protocol.ts';
import { Transaction } from './transaction.ts';
import type { Access, Remembered } from './transaction.ts';

export interface NestedArchetypeOptions<Read, Written> {
  /** The type of the values that the archetypes answer. Any other fails the section that reads it. */
  readonly reads?: Schema<Read>;
  /** The type of the values that sections write. The archetypes never see any other. */
  readonly writes?: Schema<Written>;
  /** Runs the contexts that the factory gives no scheduler, and supplies the clock. Default: that of the process. */
  readonly scheduler?: Scheduler;
}

/** A transaction stays open this long for a section that was woken, but may have taken another branch. */
const patienceMilliseconds = 100;
const immediateRetries = 3;
const longestRetryMilliseconds = 1_000;

/**
 * A resource that archetypes implement. Sections are synchronous, so a read blocks until its answer is there, and the
 * next attempt replays the answers so far. A write is sent with the next read or with the commit. Before a section
 * commits, all its accesses have been answered in one transaction, exactly as it saw them.
 */
export class NestedArchetype<Read = Plain, Written = Plain> extends Resource {
  declare readonly '~read'?: Supplies<Read>;
  declare readonly '~write'?: Takes<Written>;
  declare readonly '~index'?: ['a nested archetype has no index: wrap it in newHashMap'];
  private readonly options: NestedArchetypeOptions<unknown, unknown>;
  private readonly environment: Environment;
  private readonly inner: InnerArchetypes;
  private readonly transaction: Transaction;
  /** The accesses of the running attempt, and the answer to the last one. */
  private accesses: Access[] = [];
  private position: Remembered | undefined = undefined;
  /** The exchanges with the archetypes, one after the other. */
  private work: Promise<unknown> = Promise.resolve();
  private isReading = false;
  /** Set from the vote until the section has committed or aborted. Vetoes at once. */
  private giveUp: (() => void) | undefined = undefined;
  /** The remembered answers may be outdated. */
  private isStale = false;
  private retries = 0;
  private timer: Timer | undefined = undefined;
  private closing: Promise<void> | undefined = undefined;

  constructor(factory: NestedFactory, options: NestedArchetypeOptions<Read, Written>) {
    super();
    this.options = options;
    this.environment = options.scheduler?.environment ?? nodeEnvironment();
    this.inner = new InnerArchetypes(factory, options.scheduler, () => this.onChange());
    this.transaction = new Transaction(this.inner);
    this.dependsOnStores = this.inner.stores;
    this.inner.ending.onFailure(() => {
      this.timer?.cancel();
      this.wake();
    });
  }

  override get mayVeto(): boolean {
    return true;
  }

  /** Says where each nested archetype stands, and what it waits for. */
  inspect(): Inspection[] {
    return this.inner.contexts.map((context) => context.inspect());
  }

  override preCommit(): Verdict {
    const { accesses, transaction } = this;
    if (accesses.length === 0) return true;
    const vote = async (): Promise<boolean> => (await this.send(accesses)) && transaction.vote();
    return new Promise((resolve, reject) => {
      this.giveUp = () => resolve(false);
      this.inTurn(vote).then(resolve, reject);
    });
  }

  override onStopping(): void {
    this.giveUp?.();
  }

  override commit(scope: CommitScope): Promise<void> | undefined {
    if (this.accesses.length === 0) return undefined;
    this.accesses = [];
    this.inner.dependOn(scope.dependsOnStores);
    return this.inTurn(async () => {
      await this.transaction.commit();
      this.giveUp = undefined;
      this.isStale = false;
      this.retries = 0;
    });
  }

  override abort(): void {
    this.accesses = [];
    this.giveUp = undefined;
    // Another attempt of the same section may still continue the transaction.
    if (this.transaction.isOpen) this.environment.defer(() => this.settle());
  }

  /** Stops the archetypes and closes their resources. Rejects if one has failed, and no section has noticed. */
  override close(): Promise<void> {
    return (this.closing ??= this.inner.close());
  }

  protected override readValue(): Value | undefined {
    const known = this.lookUp(readRequest);
    if (known === undefined) this.fetch([...this.accesses, { request: readRequest, answer: undefined }]);
    if (known?.answer === undefined) return undefined;
    requireType(this.options.reads, known.answer, 'the answer of a nested archetype');
    this.accesses.push({ request: readRequest, answer: known.answer });
    this.position = known;
    return known.answer;
  }

  protected override writeValue(value: Value): boolean {
    requireType(this.options.writes, value, 'a write to a nested archetype');
    const request = writeRequest(value);
    const known = this.lookUp(request);
    // Otherwise a section that only writes could overtake a reader for ever.
    if (this.isReading || (known !== undefined && known.answer === undefined)) return false;
    this.accesses.push({ request, answer: true });
    this.position = known;
    return true;
  }

  private lookUp(request: Value): Remembered | undefined {
    this.inner.requireRunning();
    return (this.accesses.length === 0 ? this.transaction.remembered : this.position)?.next.get(request);
  }

  private fetch(accesses: readonly Access[]): void {
    if (this.isReading) return;
    this.isReading = true;
    this.inBackground(async () => {
      await this.send(accesses);
      this.isReading = false;
      this.after(patienceMilliseconds, () => this.settle());
      this.wake();
    });
  }

  private async send(accesses: readonly Access[]): Promise<boolean> {
    this.timer?.cancel();
    const outcome = await this.transaction.send(accesses);
    // Only another try can show how long a refusal lasts.
    if (outcome === 'refused') this.isStale = true;
    return outcome === 'as assumed';
  }

  /** Aborts the transaction unless a section needs it. Then retries the blocked sections, if something has changed. */
  private settle(): void {
    const isInUse = (): boolean => this.isReading || this.giveUp !== undefined;
    if (isInUse()) return;
    this.inBackground(async () => {
      if (isInUse() || !this.transaction.isOpen) return;
      this.timer?.cancel();
      await this.transaction.abort();
      if (!this.isStale || isInUse()) return;
      // The requests may themselves have caused the change, so these retries slow down.
      const slowRetries = (this.retries += 1) - immediateRetries;
      if (slowRetries <= 0) this.refresh();
      else this.after(Math.min(2 ** slowRetries, longestRetryMilliseconds), () => this.refresh());
    });
  }

  private onChange(): void {
    this.isStale = true;
    if (this.refresh()) this.retries = 0;
  }

  /** Forgets the answers and wakes the sections that saw them, unless a transaction depends on them. */
  private refresh(): boolean {
    if (this.transaction.isOpen || this.isReading || this.giveUp !== undefined) return false;
    this.timer?.cancel();
    this.isStale = false;
    this.transaction.forget();
    this.wake();
    return true;
  }

  private after(delayMilliseconds: number, action: () => void): void {
    this.timer?.cancel();
    if (this.inner.ending.failure === undefined)
      this.timer = this.environment.clock.setTimer(delayMilliseconds, action);
  }

  /** The next access reports a failure of the archetypes. */
  private inBackground(exchange: () => Promise<void>): void {
    this.work = this.work.then(exchange).catch(() => undefined);
  }

  private inTurn<Result>(exchange: () => Promise<Result>): Promise<Result> {
    const result = this.work.then(exchange).catch((error: unknown) => {
      this.inner.requireRunning();
      throw error;
    });
    this.work = result.catch(() => undefined);
    return result;
  }
}

function requireType(schema: Schema<unknown> | undefined, value: Value, place: string): void {
  const problem = schema?.problemWith(value, place);
  if (problem !== undefined)
    throw new ResourceError('RESOURCE_BAD_VALUE', problem.message, { cause: problem });
}

/**
 * Creates a resource from archetypes that speak PGo's protocol, and starts them. `factory` gets the channel from which
 * they read requests, and the one to which they write answers. If one of them ends or fails, every access fails.
 */
export function newNestedArchetype<Read = Plain, Written = Plain>(
  factory: NestedFactory,
  options: NestedArchetypeOptions<Read, Written> = {},
): NestedArchetype<Read, Written> {
  return new NestedArchetype(factory, options);
}
