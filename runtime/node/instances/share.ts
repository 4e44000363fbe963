/**
 * The *share* is the set of instances that this process owns. Nearly all of them are only on disk, and memory has no
 * list of them. An instance needs attention for two reasons, and this file handles both:
 *
 * - A request arrives for it. `perform` reads its row if it is not in memory, and starts, calls, stops or deletes it.
 * - It becomes due. Four sweeps follow the table's indexes: for instances that were running, for deadlines, for waits
 *   that another program has computed, and for finished instances past their retention.
 *
 * Both go through `withRecord`, which lets one action at a time work on an id. The share can shrink during any await.
 * An action that finds its id gone before it has had an effect throws `Moved`, and instances.ts routes the request
 * again.
 *
 * The table decides which ids are in the share, and stay-manager.ts looks after the instances in memory.
 */
import { errorOf, reasonOf } from '../../kernel/errors.ts';
import { DeadlockError, DurabilityError } from '../../kernel/index.ts';
import type { MPCalContext } from '../../kernel/index.ts';
import { recordDeletion } from '../../kernel/setup/new-context.ts';
import { hasCode, ResourceError } from '../../resources/errors.ts';
import { drain } from '../grace.ts';
import { KeyedMutex } from './keyed-mutex.ts';
import { hasEnded, unfit } from './record.ts';
import type { InstanceRecord, Lifecycle } from './record.ts';
import { Moved } from './requests.ts';
import type { Request } from './requests.ts';
import { StayManager, stopped } from './stay-manager.ts';
import type { StayManagerOptions } from './stay-manager.ts';
import { Sweep } from './sweep.ts';
import type { SweepOptions } from './sweep.ts';
import { InstanceFault } from './table.ts';
import type { InstanceRow, InstanceStatus, InstanceTable } from './table.ts';
import { unlessAborted, Waiters } from './waiters.ts';

export interface ShareOptions extends Omit<
  StayManagerOptions,
  'onEnded' | 'onLeft' | 'requireOwn' | 'resumePostponed'
> {
  readonly retentionMilliseconds: number;
}

/** The time that running tasks get before their instances move to another process. */
const handOverMilliseconds = 2000;
/**
 * With more instances in memory than this, a sweep pauses for up to `crowdedMilliseconds` after each page. It does not
 * wait until there is room, because the instances in memory may never leave.
 */
const crowdedStayCount = 10_000;
const crowdedMilliseconds = 1000;
const crowdedSteps = 50;

export class Share {
  private readonly options: ShareOptions;
  private readonly table: InstanceTable;
  private readonly stayManager: StayManager;
  private readonly mutex = new KeyedMutex();
  /** The callers of `wait`. */
  private readonly waiters = new Waiters<InstanceRow>();
  private readonly sweeps: Partial<Record<InstanceStatus | 'outdated', Sweep>>;
  /** Set once the node closes. It is the reason that open calls are given. */
  private closure: Error | undefined = undefined;
  /**
   * True if running instances have left memory with a DeadlockError, because the process had nothing left to do. The
   * process may go on all the same, so the next request resumes them.
   */
  private isStalled = false;

  constructor(options: ShareOptions) {
    const { table, program, retentionMilliseconds } = options;
    this.options = options;
    this.table = table;
    this.stayManager = new StayManager({
      ...options,
      onEnded: (row) => this.waiters.resolve(row.id, row),
      requireOwn: (id) => this.requireOwn(id),
      resumePostponed: (id) => this.resumePostponed(id),
      onLeft: (id, lifecycle, error) => this.onLeft(id, lifecycle, error),
    });
    const timed = (status: InstanceStatus): SweepOptions['read'] => table.timed.bind(table, status);
    const outdated: SweepOptions['read'] = async (after, limit) =>
      (await table.outdated(program.digest, after?.id, limit)).map((id) => ({ id, time: 0 }));
    this.sweeps = {
      running: this.sweep(timed('running'), 0, (record) => this.wake(record)),
      waiting: this.sweep(timed('waiting'), 0, (record) => this.wake(record)),
      outdated: this.sweep(outdated, 0, (record) => this.renew(record)),
    };
    if (retentionMilliseconds < Infinity)
      this.sweeps.finished = this.sweep(timed('finished'), retentionMilliseconds, (one) => this.expire(one));
  }

  get contexts(): MPCalContext[] {
    return [...this.stayManager.stays.values()].map(({ context }) => context);
  }

  /**
   * Carries out a request for an id of this share. Rejects with `Moved` if it had no effect and must be routed again.
   */
  async perform(id: string, request: Request, signal: AbortSignal | undefined): Promise<unknown> {
    if (this.isStalled) this.restartSweeps();
    try {
      // The id is locked until the request has been passed on, and not until it is answered.
      const begun = this.withRecord(id, (record) => {
        signal?.throwIfAborted();
        return this.begin(record, request, signal);
      });
      if (signal === undefined || (request.op !== 'call' && request.op !== 'wait')) {
        const { reply } = await begun;
        return await reply;
      }
      return await unlessAborted(
        begun.then(({ reply }) => reply),
        signal,
      );
    } catch (error) {
      if (!(error instanceof DurabilityError)) throw error;
      // A write has failed. Only an InstanceFault proves that nothing was stored, so anything else leaves the request
      // in doubt.
      await this.stayManager.stays.get(id)?.leaving;
      if (!(error.cause instanceof InstanceFault))
        throw this.stayManager.inDoubtError(id, reasonOf(error.cause), error);
      const { message } = error.cause;
      if (request.op !== 'start') {
        // The instance should be parked by now, but the storage may have refused that write too.
        const row = await this.table.get(id).catch(() => undefined);
        throw row?.status === 'failed'
          ? this.stayManager.endError(id, row)
          : this.stayManager.inDoubtError(id, message, error);
      }
      // The first sections share a transaction with the start, so there is no earlier commit at which to park the
      // instance.
      if ((await this.table.get(id)) !== undefined) return false;
      throw new InstanceFault(`${this.stayManager.titleOf(id)} was not started, because ${message}`, {
        cause: error.cause,
      });
    }
  }

  /** See `InstanceHost.obstacleTo`. */
  obstacleTo(row: InstanceRow): Promise<Error | undefined> {
    return this.options.program.inHostContext(() => this.stayManager.obstacleTo(row));
  }

  /** The share has grown, so the sweeps begin again at the start of their indexes. */
  gained(): void {
    this.stayManager.gainedAt = this.options.clock.now();
    this.restartSweeps();
  }

  private restartSweeps(): void {
    this.isStalled = false;
    for (const sweep of Object.values(this.sweeps)) sweep.note();
  }

  /** The share has shrunk. See `InstanceHost.release`. */
  async release(isLost: boolean): Promise<void> {
    const isGone = (id: string): boolean => !this.table.owns(id);
    for (const id of this.waiters.ids.filter(isGone)) this.waiters.reject(id, () => new Moved());
    await this.endStays(isGone, isLost ? 0 : handOverMilliseconds);
    this.stayManager.warnOfLateOutputs(isGone);
    this.stayManager.forgetAll(isGone);
  }

  /** See `StayManager.whenOutputsAreConsumed`. */
  whenOutputsAreConsumed(): Promise<void> {
    return this.stayManager.whenOutputsAreConsumed(() => true);
  }

  /** Instances that enter memory from now on start no task. */
  hold(): void {
    this.stayManager.isDraining = true;
  }

  async close(closure: Error): Promise<void> {
    this.closure = closure;
    this.stayManager.crashDetector?.noteClosing();
    const sweeps = Object.values(this.sweeps).map((sweep) => sweep.close());
    await this.endStays(() => true, 0);
    for (const id of this.waiters.ids) this.waiters.reject(id, () => new Moved());
    await Promise.all(sweeps);
    await this.stayManager.crashDetector?.close();
  }

  /**
   * Ends the stays of the ids that are gone, after a grace period for their tasks and outputs, and waits for the actions on those
   * ids.
   */
  private async endStays(isGone: (id: string) => boolean, graceMilliseconds: number): Promise<void> {
    const { stayManager, mutex, options } = this;
    const stays = [...stayManager.stays].flatMap(([id, stay]) => (isGone(id) ? [stay] : []));
    const contexts = stays.map(({ context }) => context);
    const outputs = (): Promise<void> => stayManager.whenOutputsAreConsumed(isGone);
    if (graceMilliseconds > 0)
      await drain(contexts, options.scheduler.environment.clock, graceMilliseconds, outputs);
    await Promise.all(stays.map((stay) => stayManager.leave(stay, undefined, this.closure)));
    await mutex.drained(isGone);
    for (const id of stayManager.postponed) if (isGone(id)) stayManager.postponed.delete(id);
  }

  /**
   * Locks an id and gives `action` its record: that of its stay, or else a new one from the table. Only `action` may
   * change the row meanwhile. If it awaits anything, it must call `requireOwn` again before it begins a stay. Otherwise
   * `endStays` could miss that stay.
   */
  private withRecord<Result>(
    id: string,
    action: (record: InstanceRecord) => Promise<Result>,
  ): Promise<Result> {
    const { stayManager } = this;
    const locked = async (): Promise<Result> => {
      const stay = stayManager.stays.get(id);
      if (stay?.record.store.failure !== undefined) void stayManager.leave(stay, stay.record.store.failure);
      if (stay?.leaving !== undefined) await stay.leaving;
      this.requireOwn(id);
      const record = stayManager.stays.get(id)?.record ?? (await stayManager.read(id));
      this.requireOwn(id);
      return action(record);
    };
    return this.mutex.run(id, () => this.options.program.inHostContext(locked));
  }

  private requireOwn(id: string): void {
    if (this.closure !== undefined || !this.table.owns(id)) throw new Moved();
  }

  /**
   * The part of a request that needs the lock. The reply is wrapped in an object, so that a promise of it is awaited
   * only after the lock is released.
   */
  private async begin(
    record: InstanceRecord,
    request: Request,
    signal: AbortSignal | undefined,
  ): Promise<{ readonly reply: unknown }> {
    const { stayManager } = this;
    const { id, lifecycle } = record;
    const stay = stayManager.stays.get(id);
    if (stay?.leaving !== undefined || record.store.failure !== undefined) throw new Moved();
    if (request.op === 'start') {
      if (lifecycle === undefined) await stayManager.start(record, request.self, request.input);
      // A closing or a hand-over has stopped the instance while its initial values waited for a resource.
      if (record.lifecycle === undefined) throw new Moved();
      return { reply: record.synced().then(() => lifecycle === undefined) };
    }
    if (request.op === 'delete') return { reply: await this.delete(record) };
    if (lifecycle === undefined) throw this.unknown(id);
    record.decode();
    if (request.op === 'stop') return { reply: await this.stop(record) };
    if (request.op === 'retry') return { reply: await this.retry(record) };
    // A call needs the instance in memory. An unfit instance gets another try at a `wait` too, since this program may
    // be able to run it.
    const mustResume = lifecycle.program === unfit || (request.op === 'call' && !hasEnded(lifecycle));
    const refusal = stay === undefined && mustResume ? await stayManager.resume(record) : undefined;
    if (request.op === 'call' && hasCode(refusal, 'INSTANCE_VERSION')) throw refusal as Error;
    if (hasEnded(record.lifecycle as Lifecycle)) {
      await record.synced();
      if (request.op === 'wait') return { reply: record.row };
      throw stayManager.endError(id, record.lifecycle as Lifecycle);
    }
    this.requireOwn(id);
    if (request.op !== 'call') return { reply: this.waiters.add(id, signal) };
    const present = stayManager.stays.get(id);
    if (present === undefined || present.leaving !== undefined) throw new Moved();
    return { reply: present.call(request.endpoint, request.value, signal) };
  }

  private async stop(record: InstanceRecord): Promise<boolean> {
    const { status, program } = record.lifecycle as Lifecycle;
    const stay = this.stayManager.stays.get(record.id);
    const goesOn = status === 'running' || status === 'waiting' || program === unfit;
    if (goesOn && stay !== undefined) await this.stayManager.leave(stay, stopped);
    else if (goesOn) record.update(stopped);
    await record.synced();
    return goesOn && record.lifecycle?.status === 'stopped';
  }

  private async retry(record: InstanceRecord): Promise<boolean> {
    const { status } = record.lifecycle as Lifecycle;
    const isParked = status === 'failed' || status === 'stopped';
    const refusal = isParked ? await this.stayManager.resume(record) : undefined;
    if (refusal !== undefined) throw refusal;
    await record.synced();
    return isParked;
  }

  private async delete(record: InstanceRecord): Promise<boolean> {
    if (record.lifecycle === undefined) return false;
    const stay = this.stayManager.stays.get(record.id);
    this.waiters.reject(record.id, () => new Moved());
    if (stay !== undefined) await this.stayManager.leave(stay, stopped);
    // The log of a deletion says that the instance's last step was on disk. After a failed write, it may not be.
    if (record.store.failure !== undefined) throw record.store.failure;
    try {
      recordDeletion(this.options, this.options.program.archetype.name, record, this.options.scheduler);
    } catch (error) {
      // A damaged state does not say which event has stored it.
      if (!hasCode(error, 'STORAGE_CORRUPT')) throw error;
    }
    this.stayManager.forget(record.id);
    record.update(undefined);
    await record.synced();
    return true;
  }

  private unknown(id: string): ResourceError {
    const message = `${this.stayManager.titleOf(id)} does not exist: it was never started, or has been deleted`;
    return new ResourceError('INSTANCE_UNKNOWN', message);
  }

  /** An instance has left memory. Tells the sweep that must bring it back, or the waiters if no sweep will. */
  private onLeft(id: string, lifecycle: Lifecycle | undefined, error: Error | undefined): void {
    if (this.stayManager.postponed.has(id)) return;
    if (error instanceof DeadlockError) {
      this.isStalled = true;
      this.waiters.reject(id, () => error);
    } else if (lifecycle?.time !== undefined) this.sweeps[lifecycle.status]?.note(lifecycle.time);
    else if (lifecycle === undefined) {
      // Its store has failed, so we cannot tell which commits were stored. The waiters ask again, and read the row.
      this.waiters.reject(id, () => new Moved());
      if (error instanceof DurabilityError) this.restartSweeps();
    }
  }

  // --- instances that are due ---

  /** A sweep that applies `action` to each due instance that is not in memory. */
  private sweep(
    read: SweepOptions['read'],
    delayMilliseconds: number,
    action: (record: InstanceRecord) => Promise<unknown>,
  ): Sweep {
    const { name, clock, scheduler } = this.options;
    const warn = (cause: unknown): void => {
      // A DurabilityError advises a restart, which does not apply to the store of one stay. So we report its cause.
      const reason = reasonOf(cause instanceof DurabilityError ? (cause.cause ?? cause) : cause);
      const message = `instances of ${name} cannot be resumed for now: ${reason}`;
      scheduler.environment.warn?.(new ResourceError('STORAGE_UNUSABLE', message, { cause }));
    };
    const visitOne = async (id: string): Promise<void> => {
      if (this.stayManager.postponed.has(id)) return;
      try {
        await this.withRecord(id, async (record) => {
          record.decode();
          if (!this.stayManager.stays.has(id)) await action(record);
        });
      } catch (error) {
        // One damaged row must not hold up the others.
        if (hasCode(error, 'STORAGE_CORRUPT')) scheduler.environment.warn?.(errorOf(error));
        else if (!(error instanceof Moved)) throw error;
      }
    };
    const visit = async (ids: readonly string[]): Promise<void> => {
      await Promise.all(ids.map(visitOne));
      for (let step = 0; step < crowdedSteps && this.isCrowded(); step += 1)
        await new Promise<void>((go) =>
          scheduler.environment.clock.setTimer(crowdedMilliseconds / crowdedSteps, go),
        );
    };
    return new Sweep({ clock, delayMilliseconds, read, visit, warn });
  }

  /** Resumes an instance that has waited on disk for room in a queue of calls. Never rejects. */
  private async resumePostponed(id: string): Promise<void> {
    const { stayManager } = this;
    if (!stayManager.postponed.has(id) || stayManager.isDraining) return;
    try {
      await this.withRecord(id, async (record) => {
        if (!stayManager.postponed.has(id) || stayManager.stays.has(id)) return;
        await this.wake(record);
        stayManager.postponed.delete(id);
        await stayManager.stays.get(id)?.admit();
      });
    } catch {
      // The sweep tries again, and reports what is wrong.
      stayManager.postponed.delete(id);
      this.sweeps.running?.note();
    }
  }

  private isCrowded(): boolean {
    return this.stayManager.stays.size > crowdedStayCount && this.closure === undefined;
  }

  /** Resumes an instance if it is still due. Its row may have changed since the sweep read the index. */
  private async wake(record: InstanceRecord): Promise<void> {
    const { lifecycle } = record;
    const isDue = (lifecycle?.time ?? Infinity) <= this.options.clock.now();
    if (lifecycle !== undefined && !hasEnded(lifecycle) && isDue) await this.stayManager.resume(record);
  }

  /**
   * Resumes an instance whose wait another program has computed. Another spec, version, constant or setting may give it
   * another deadline.
   */
  private async renew(record: InstanceRecord): Promise<void> {
    const { digest } = this.options.program;
    if ((record.lifecycle?.program ?? digest) === digest) return;
    await this.stayManager.resume(record);
  }

  /** Deletes a finished instance after its retention, unless a newer program has stored it. */
  private async expire(record: InstanceRecord): Promise<void> {
    const { clock, retentionMilliseconds } = this.options;
    const { status, time = Infinity } = record.lifecycle ?? {};
    if (status === 'finished' && this.stayManager.refusalOf(record) !== undefined) return;
    if (status === 'finished' && time + retentionMilliseconds <= clock.now()) await this.delete(record);
  }
}
