/**
 * Brings instances into memory, and takes them out again. Either step can go wrong, and one instance's problem must
 * neither stop the others nor damage its row.
 *
 * | event | result |
 * | --- | --- |
 * | `start` or `resume` succeeds | a `Stay` runs |
 * | the row belongs to a newer version, or to another spec that may return | *set aside*: it keeps its status and state |
 * | the state does not fit, `params` throws, or it keeps crashing the process | *parked*: its status is `failed` |
 * | a section fails, or the storage refuses its commit | parked at its last stored commit |
 * | it has been idle for a second, or too many are idle | it leaves memory as `waiting` |
 * | it needs a task whose queue is full | *postponed*: it leaves memory as `running` |
 *
 * Every stay ends in `end`, which waits for the disk before it rejects the open calls. This class takes no locks and
 * sets no alarms for deadlines. share.ts does both.
 */
import { unrecorded } from '../../kernel/config.ts';
import { isOfOtherSpec, otherSpecWarning } from '../../kernel/durable-state/other-spec.ts';
import { specOf } from '../../kernel/durable-state/stored-state.ts';
import { errorOf, reasonOf } from '../../kernel/errors.ts';
import { DeadlockError, StoredStateError } from '../../kernel/index.ts';
import type { Resource, Scheduler } from '../../kernel/index.ts';
import { Alarm } from '../../resources/channels/alarm.ts';
import { hasCode, ResourceError } from '../../resources/errors.ts';
import type { ClockResource } from '../../resources/index.ts';
import { fieldOf } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { drain } from '../grace.ts';
import { Backlogs, whenConsumed } from './backlogs.ts';
import { CrashLoopDetector } from './crashes/detector.ts';
import type { SuspectTracker } from './crashes/tracker.ts';
import { LastingWaits } from './lasting-waits.ts';
import { OvertakenCalls } from './overtaken-calls.ts';
import type { Program } from './program.ts';
import { hasEnded, InstanceRecord, running, unfit } from './record.ts';
import type { RecordServices, Lifecycle } from './record.ts';
import { inDoubt, Moved, titleOf } from './requests.ts';
import { storableError } from './rows.ts';
import type { InstanceId } from './rows.ts';
import { Stay } from './stay.ts';
import type { StayServices, WhenRoom } from './stay.ts';
import { InstanceFault } from './table.ts';
import type { InstanceRow, InstanceTable } from './table.ts';
import { versionOf } from './versions.ts';

export interface StayManagerOptions {
  readonly name: string;
  /** The id of the node, if the instances are in its own storage. Undefined if several nodes share them. */
  readonly owner?: string | undefined;
  readonly program: Program;
  readonly table: InstanceTable;
  readonly scheduler: Scheduler;
  readonly clock: ClockResource;
  readonly keep: (resource: Resource) => void;
  /** See `RecordServices.onEnded`. */
  readonly onEnded: (row: InstanceRow) => void;
  /** An instance was parked. */
  readonly onFailed: (self: InstanceId, error: Error) => void;
  /** Throws `Moved` if no stay of the instance may begin. */
  readonly requireOwn: (id: string) => void;
  /** Resumes a postponed instance. See `TaskQueue.whenRoom`. */
  readonly resumePostponed: (id: string) => Promise<void>;
  /** An instance has left memory. Its lifecycle is undefined if the stay's store has failed. */
  readonly onLeft: (id: string, lifecycle: Lifecycle | undefined, error: Error | undefined) => void;
}

/** An idle instance stays this long, and only this many stay, in case another call follows. */
const idleMilliseconds = 1000;
const mostIdle = 256;

export const stopped: Lifecycle = { ...running, status: 'stopped', time: undefined };

type Problem = 'newer' | 'other program' | 'unfit spec' | 'late outputs';

export class StayManager implements RecordServices, StayServices {
  /** By id. A stay is listed until its changes are settled and its resources closed, so also while it is `leaving`. */
  readonly stays = new Map<string, Stay>();
  readonly name: string;
  readonly owner?: string | undefined;
  readonly program: Program;
  readonly table: InstanceTable;
  readonly scheduler: Scheduler;
  readonly keep: StayManagerOptions['keep'];
  readonly lastingWaits = new LastingWaits();
  readonly overtakenCalls = new OvertakenCalls();
  /** Set during the grace period of the node, in which no stay may start a task. */
  isDraining = false;
  /** The time at which the share last grew. An earlier deadline may be the one at which the previous owner crashed. */
  gainedAt = 0;
  /** The running instances that wait on disk for room in a queue of calls. */
  readonly postponed = new Set<string>();
  /** Undefined if the table has no crash log. */
  readonly crashDetector: CrashLoopDetector | undefined;
  private readonly options: StayManagerOptions;
  /** The idle stays, with the time at which each became idle, oldest first. One may have become busy again since. */
  private readonly idleSince = new Map<Stay, number>();
  private readonly alarm: Alarm;
  private readonly backlogs = new Backlogs();
  /** The problems that were reported. Thousands of instances may share one. */
  private readonly reported = new Set<Problem>();

  constructor(options: StayManagerOptions) {
    this.options = options;
    this.name = options.name;
    this.owner = options.owner;
    this.program = options.program;
    this.table = options.table;
    this.scheduler = options.scheduler;
    this.keep = options.keep;
    this.alarm = new Alarm(this.scheduler.environment.clock, () => this.evict());
    this.crashDetector =
      this.table.crashLog && new CrashLoopDetector(this, this.table.crashLog.bind(this.table));
  }

  now(): number {
    return this.options.clock.now();
  }

  onEnded(row: InstanceRow): void {
    // A finished instance stays in memory until its last task ends, but its callers need not wait for that.
    const stay = this.stays.get(row.id);
    if (stay?.hasCalls === true) stay.rejectCalls(this.endError(row.id, row));
    this.forget(row.id);
    this.options.onEnded(row);
  }

  noteIdle(stay: Stay): void {
    if (!stay.isIdle) return;
    this.idleSince.delete(stay);
    this.idleSince.set(stay, this.scheduler.environment.clock.nowMilliseconds());
    this.evict();
  }

  /** Drops what the node remembers from the stays of an instance that has ended. */
  forget(id: string): void {
    this.lastingWaits.forget(id);
    this.overtakenCalls.forget(id);
  }

  /** Like `forget`, for the instances that have moved. */
  forgetAll(isGone: (id: string) => boolean): void {
    this.lastingWaits.forgetAll(isGone);
    this.overtakenCalls.forgetAll(isGone);
  }

  postpone(stay: Stay, whenRoom: WhenRoom): void {
    const { id } = stay.record;
    stay.record.update(running);
    this.postponed.add(id);
    // `bind` captures only the id. A closure would keep the whole stay in memory.
    whenRoom(this.options.resumePostponed.bind(undefined, id));
    void this.leave(stay);
  }

  /** The error for a call to an instance that has finished, has failed or was stopped. */
  endError(id: string, { status, error }: Lifecycle): ResourceError {
    const what = status === 'stopped' ? 'was stopped' : `has ${status}`;
    const message = `${this.titleOf(id)} ${what}${error === undefined ? '' : `: ${error}`}`;
    return new ResourceError('INSTANCE_ENDED', message);
  }

  inDoubtError(id: string, why: string, cause?: unknown): ResourceError {
    return inDoubt(this.options.name, id, why, { cause });
  }

  titleOf(id: string): string {
    return titleOf(this.options.name, id);
  }

  /** Reads the row of an instance that is not in memory. */
  async read(id: string): Promise<InstanceRecord> {
    const store = this.table.storeFor(id);
    return new InstanceRecord(id, this, store, await this.table.get(id));
  }

  /** Starts a new instance. Rejects, and stores nothing, if its bindings or its initial values fail. */
  async start(record: InstanceRecord, self: InstanceId, input: Record<string, Value>): Promise<void> {
    const stay = new Stay(self, input, record, this);
    this.backlogs.noteNewInstance(record.id);
    const run = this.run(stay);
    // A resource may take its time to vote on the reads of the initial values.
    if (record.lifecycle === undefined && stay.context.currentLabel !== undefined)
      await new Promise<void>((resolve) => stay.context.afterSection(resolve));
    if (record.lifecycle === undefined) await run.finally(() => stay.leaving);
  }

  /**
   * Returns an error, and warns once, if a newer version has stored the instance. This program must leave its state
   * alone.
   */
  refusalOf(record: InstanceRecord): ResourceError | undefined {
    const stored = versionOf(record.value);
    const own = this.program.version;
    if (stored <= own) return undefined;
    const message = `${this.titleOf(record.id)} has version ${stored}, but the program has version ${own}. Such instances wait for their program. Run the newer program, or give this one a version above ${stored} and migrate.`;
    const refusal = new ResourceError('INSTANCE_VERSION', message);
    this.warnOnce('newer', refusal);
    return refusal;
  }

  /** Resumes a stored instance, or returns the reason why it cannot. The instance is then parked or set aside. */
  async resume(record: InstanceRecord): Promise<Error | undefined> {
    const refusal = this.refusalOf(record);
    if (refusal !== undefined) return this.setAside(record, refusal);
    const self = fieldOf(record.value, 'self') as InstanceId;
    const wasInterrupted = this.mayHaveBeenInterrupted(record);
    let tracker: SuspectTracker | undefined;
    if (this.crashDetector !== undefined && (wasInterrupted || record.suspicion !== undefined)) {
      const verdict = await this.crashDetector.examine(record, wasInterrupted);
      if (verdict instanceof InstanceFault)
        return this.park(record, self, verdict, undefined).then(() => verdict);
      try {
        this.options.requireOwn(record.id);
      } catch (moved) {
        verdict.end();
        throw moved;
      }
      tracker = verdict;
    }
    try {
      const enter = (): Stay => new Stay(self, {}, record, this);
      const stay = tracker?.run(enter) ?? enter();
      if (tracker !== undefined) stay.trackWith(tracker);
      this.compareDigestOfRow(record);
      if (record.lifecycle?.status !== 'waiting') record.update(running);
      void this.run(stay);
      return undefined;
    } catch (thrown) {
      tracker?.end();
      record.suspicion = undefined;
      if (thrown instanceof StoredStateError && (await this.mayItsSpecReturn(record)))
        return this.setAside(record, this.refusalOfSpec(record, thrown));
      await this.park(record, self, errorOf(thrown), unfit);
      this.table.noteUnfit?.(record.id, this.obstacleOf(record.id, thrown));
      return errorOf(thrown);
    }
  }

  /**
   * A dry run of `resume`: it prepares the same stay, and closes it before any section runs. See
   * `InstanceHost.obstacleTo`.
   */
  async obstacleTo(row: InstanceRow): Promise<Error | undefined> {
    // The old owners may leave during a dry run. `params` must not run a second time for an instance that lives here by
    // now.
    if (this.table.owns(row.id)) return undefined;
    const record = new InstanceRecord(row.id, this, this.table.storeFor(row.id), row);
    try {
      const stay = new Stay(fieldOf(record.value, 'self') as InstanceId, {}, record, this, unrecorded);
      // A resource that fails to close is no obstacle. In a real stay, that only causes a warning.
      await stay.close().catch(() => undefined);
      return undefined;
    } catch (cause) {
      // No program can run a damaged row, and its owner reports it.
      return hasCode(cause, 'STORAGE_CORRUPT') ? undefined : this.obstacleOf(row.id, cause);
    }
  }

  /**
   * Ends a stay between two sections, and resolves once its changes are on disk or lost. Only the first call's
   * arguments count.
   * @param why The lifecycle that the row gets, the error that has ended the stay, or undefined if it only leaves
   *   memory.
   * @param closed The error for its calls if the node is closing.
   */
  leave(stay: Stay, why?: Lifecycle | Error, closed?: Error): Promise<void> {
    this.idleSince.delete(stay);
    if (this.idleSince.size === 0) this.alarm.disarm();
    stay.leaving ??= this.end(stay, why, closed);
    return stay.leaving;
  }

  /** Resolves once the consumers have finished all that these instances have output so far. Never rejects. */
  async whenOutputsAreConsumed(isMeant: (id: string) => boolean): Promise<void> {
    const ofStays = [...this.stays]
      .filter(([id]) => isMeant(id))
      .map(([, stay]) =>
        stay.record.synced().then(() => whenConsumed([...stay.ownOutputs().values()].flat())),
      );
    const earlier = this.backlogs.ids.filter(isMeant).map((id) => this.backlogs.whenOver(id));
    await Promise.allSettled([...ofStays, ...earlier]);
  }

  /** Another process cannot wait for the outputs that are left here. Dropping them would lose what a host has relied on. */
  warnOfLateOutputs(hasMoved: (id: string) => boolean): void {
    const id = this.backlogs.ids.find(hasMoved);
    if (id === undefined) return;
    const message = `${this.titleOf(id)} has moved to another process, while a consumer here still has outputs to take. Its later outputs may overtake those. If their order matters, number them, or use a task or statements.`;
    this.warnOnce('late outputs', new ResourceError('INSTANCE_OUTPUTS_LATE', message));
  }

  private obstacleOf(id: string, cause: unknown): ResourceError {
    const message = `it cannot run ${this.titleOf(id)}: ${reasonOf(cause)}`;
    return new ResourceError('INSTANCE_VERSION', message, { cause });
  }

  private warnOnce(problem: Problem, warning: Error): void {
    if (!this.reported.has(problem)) this.scheduler.environment.warn?.(warning);
    this.reported.add(problem);
  }

  /**
   * Warns if the spec may have changed without a new `version`. The kernel does that for states that name their spec,
   * but those of earlier releases do not. A waiting row still has its program's digest, although that also covers the
   * constants.
   */
  private compareDigestOfRow({ value, lifecycle }: InstanceRecord): void {
    const { program } = this;
    if (specOf(value) !== undefined || versionOf(value) !== program.version) return;
    if (!program.differsFrom(lifecycle?.program)) return;
    const author = 'another spec, or harmlessly by this one with other constants';
    this.warnOnce('other program', otherSpecWarning(`instances of ${this.name}`, program.version, author));
  }

  /**
   * Leaves an instance for another program. It keeps its state, its status and its deadline, and its error says why it
   * waits.
   */
  private async setAside(record: InstanceRecord, refusal: Error): Promise<Error> {
    const lifecycle = record.lifecycle as Lifecycle;
    const { status, time } = lifecycle;
    if (!hasEnded(lifecycle))
      record.update({ status, time, error: storableError(refusal.message), program: unfit });
    await record.synced();
    if (record.lifecycle?.program === unfit) this.table.noteUnfit?.(record.id, refusal);
    return refusal;
  }

  /** True if another spec has stored the instance under our version, and ours is not known to have replaced that. */
  private async mayItsSpecReturn({ value }: InstanceRecord): Promise<boolean> {
    const { version, archetype } = this.program;
    if (!isOfOtherSpec(value, version, archetype.module)) return false;
    return (await this.table.mayReturn?.(specOf(value) as string)) === true;
  }

  private refusalOfSpec({ id }: InstanceRecord, cause: StoredStateError): ResourceError {
    const message = `${this.titleOf(id)} was stored by another spec under the same version ${this.program.version}, and ${cause.differences.join('; ')}. Such instances wait for their program. Run it in place of this one, or give this one a higher version and migrate.`;
    const refusal = new ResourceError('INSTANCE_VERSION', message, { cause });
    this.warnOnce('unfit spec', refusal);
    return refusal;
  }

  /**
   * True if an earlier process should have done the instance's next work: running on, meeting a deadline, or migrating.
   * That work may be what crashed it.
   */
  private mayHaveBeenInterrupted(record: InstanceRecord): boolean {
    const { status, time = Infinity } = record.lifecycle as Lifecycle;
    const { version = 1, migrate } = this.program.options;
    if (status === 'running') return !this.postponed.has(record.id);
    return time < this.gainedAt || (migrate !== undefined && versionOf(record.value) < version);
  }

  private run(stay: Stay): Promise<void> {
    this.postponed.delete(stay.record.id);
    this.stays.set(stay.record.id, stay);
    if (this.isDraining) void drain([stay.context], this.scheduler.environment.clock, 0);
    this.backlogs.noteStart(stay);
    const run = stay.context.run();
    void run.then(
      () => this.leave(stay),
      (error: unknown) => this.leaveAfterFailure(stay, errorOf(error)),
    );
    return run;
  }

  /** A consumer can fail after its instance has left. That loses outputs, so the host must still hear of it. */
  private leaveAfterFailure(stay: Stay, error: Error): Promise<void> {
    if (stay.leaving !== undefined && hasCode(error.cause, 'RESOURCE_CONSUMER_FAILED'))
      this.scheduler.environment.warn?.(error);
    return this.leave(stay, error);
  }

  /** Ends the stays that have been idle for too long or are too many, and sets the alarm for the next. */
  private evict(): void {
    const now = this.scheduler.environment.clock.nowMilliseconds();
    for (const [stay, since] of this.idleSince) {
      if (this.idleSince.size <= mostIdle && now < since + idleMilliseconds) {
        this.alarm.arm(since + idleMilliseconds);
        return;
      }
      if (stay.isIdle) void this.leave(stay);
      else this.idleSince.delete(stay);
    }
  }

  /** Stops the context, stores the final lifecycle, rejects the open calls, and closes the resources. Never rejects. */
  private async end(
    stay: Stay,
    why: Lifecycle | Error | undefined,
    closed: Error | undefined,
  ): Promise<void> {
    const { record, context, self } = stay;
    const { id, store } = record;
    let error = why instanceof Error ? why : undefined;
    let lifecycle: Lifecycle | undefined;
    await context.stop();
    try {
      // A DeadlockError means that the whole process has nothing left to do, which is no fault of this instance.
      const hasFailed = error !== undefined && !(error instanceof DeadlockError) && !store.failure;
      if (hasFailed) await this.park(record, self, error as Error, undefined);
      else if (why !== undefined && !(why instanceof Error) && record.lifecycle?.status !== 'finished')
        record.update(why);
      if (this.table.owns(id)) record.storeTurns();
      await record.synced();
      lifecycle = record.lifecycle;
    } catch (lost) {
      error = errorOf(lost);
      if (error.cause instanceof InstanceFault) lifecycle = await this.parkStored(id, self, error.cause);
    }
    if (stay.hasCalls) stay.rejectCalls(...this.errorsOfCalls(id, lifecycle, error, closed));
    this.backlogs.noteEnd(stay);
    await stay.close().catch((problem: unknown) => this.scheduler.environment.warn?.(errorOf(problem)));
    this.stays.delete(id);
    if (lifecycle?.status !== 'running') this.postponed.delete(id);
    const mayReturn = lifecycle !== undefined && !hasEnded(lifecycle);
    if (mayReturn && stay.waits !== undefined) this.lastingWaits.keep(id, stay.waits);
    this.options.onLeft(id, lifecycle, error);
  }

  /**
   * The errors for the open calls of a stay that ends. A call that the spec has read may have had an effect. One that
   * it has not read gets `Moved`, so it is routed again.
   */
  private errorsOfCalls(
    id: string,
    lifecycle: Lifecycle | undefined,
    error: Error | undefined,
    closed: Error | undefined,
  ): [read: Error, unread?: Error] {
    if (lifecycle !== undefined && hasEnded(lifecycle)) return [this.endError(id, lifecycle)];
    if (error instanceof DeadlockError) return [error];
    const reason = error === undefined ? 'it has moved to another process' : reasonOf(error.cause ?? error);
    return [this.inDoubtError(id, closed === undefined ? reason : reasonOf(closed), error), new Moved()];
  }

  /**
   * Stores the status `failed`, and tells the host unless the row had this error already. A finished instance stays
   * finished, and one that was never stored gets no row.
   */
  private async park(
    record: InstanceRecord,
    self: InstanceId,
    cause: Error,
    program: string | undefined,
  ): Promise<void> {
    const before = record.lifecycle;
    const error = storableError(cause.message);
    if (before === undefined) return;
    if (before.status !== 'finished') record.update({ status: 'failed', time: undefined, error, program });
    await record.synced();
    if (before.error !== error) this.options.onFailed(self, cause);
  }

  /**
   * Parks an instance at its stored row, through a new store. The stay's own store has failed, and its last commits are
   * lost.
   */
  private async parkStored(id: string, self: InstanceId, fault: Error): Promise<Lifecycle | undefined> {
    try {
      const record = await this.read(id);
      if (!this.table.owns(id)) return undefined;
      await this.park(record, self, fault, undefined);
      return record.lifecycle;
    } catch {
      // It stays as it is stored. Its next stay will meet the same fault, and try to park it again.
      return undefined;
    }
  }
}
