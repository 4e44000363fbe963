/** The instances that are in memory: how they come, and how they leave. */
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
import { Suspects } from './crashes/suspects.ts';
import type { Probation } from './crashes/suspects.ts';
import type { Program } from './program.ts';
import { hasEnded, InstanceRecord, running, unfit } from './record.ts';
import type { RecordHome, Standing } from './record.ts';
import { inDoubt, Moved, titleOf } from './requests.ts';
import { storableError } from './rows.ts';
import type { InstanceId } from './rows.ts';
import { Stay } from './stay.ts';
import type { StayHome, WhenRoom } from './stay.ts';
import { InstanceFault } from './table.ts';
import type { InstanceRow, InstanceTable } from './table.ts';
import { versionOf } from './versions.ts';

export interface ResidentsOptions {
  readonly name: string;
  /** The id of the node whose own storage has the instances. Undefined if nodes share that. */
  readonly owner?: string | undefined;
  readonly program: Program;
  readonly table: InstanceTable;
  readonly scheduler: Scheduler;
  readonly clock: ClockResource;
  readonly keep: (resource: Resource) => void;
  /** See `RecordHome.ended`. */
  readonly ended: (row: InstanceRow) => void;
  /** An instance was parked. */
  readonly failed: (self: InstanceId, error: Error) => void;
  /** Throws `Moved` if no stay of the instance may begin. */
  readonly requireOwn: (id: string) => void;
  /** Resumes a postponed instance. See `TaskQueue.whenRoom`. */
  readonly bringBack: (id: string) => Promise<void>;
  /** An instance has left memory. Its standing is undefined if the stay's store has failed. */
  readonly left: (id: string, standing: Standing | undefined, error: Error | undefined) => void;
}

/** An idle instance stays this long, and only this many stay, in case another call follows. */
const idleMilliseconds = 1000;
const mostIdle = 256;

export const stopped: Standing = { ...running, status: 'stopped', time: undefined };

type Problem = 'newer' | 'other program' | 'unfit spec';

export class Residents implements RecordHome, StayHome {
  readonly stays = new Map<string, Stay>();
  readonly name: string;
  readonly owner?: string | undefined;
  readonly program: Program;
  readonly table: InstanceTable;
  readonly scheduler: Scheduler;
  readonly keep: ResidentsOptions['keep'];
  /** Set during the grace period of the node, in which no stay may start a task. */
  isHeld = false;
  /** The time at which the share last grew. Another process may have ended over an earlier deadline. */
  gainedAt = 0;
  /** The running instances that wait on disk for room in a queue of calls. */
  readonly postponed = new Set<string>();
  readonly suspects: Suspects | undefined;
  private readonly options: ResidentsOptions;
  /** The time since which each has rested, the longest first. */
  private readonly resting = new Map<Stay, number>();
  private readonly alarm: Alarm;
  /** The problems that were reported. Thousands of instances may share one. */
  private readonly reported = new Set<Problem>();

  constructor(options: ResidentsOptions) {
    this.options = options;
    this.name = options.name;
    this.owner = options.owner;
    ({ program: this.program, table: this.table, scheduler: this.scheduler, keep: this.keep } = options);
    this.alarm = new Alarm(this.scheduler.environment.clock, () => this.evict());
    this.suspects = this.table.blackBox && new Suspects(this, this.table.blackBox.bind(this.table));
  }

  now(): number {
    return this.options.clock.now();
  }

  ended(row: InstanceRow): void {
    // The last task of a finished instance may keep it in memory.
    const stay = this.stays.get(row.id);
    if (stay?.hasCalls === true) stay.rejectCalls(this.endError(row.id, row));
    this.options.ended(row);
  }

  rested(stay: Stay): void {
    if (!stay.isIdle) return;
    this.resting.delete(stay);
    this.resting.set(stay, this.scheduler.environment.clock.nowMilliseconds());
    this.evict();
  }

  postpone(stay: Stay, whenRoom: WhenRoom): void {
    const { id } = stay.record;
    stay.record.update(running);
    this.postponed.add(id);
    // A closure would keep the stay in memory.
    whenRoom(this.options.bringBack.bind(undefined, id));
    void this.leave(stay);
  }

  endError(id: string, { status, error }: Standing): ResourceError {
    const what = status === 'stopped' ? 'was stopped' : `has ${status}`;
    const message = `${this.titleOf(id)} ${what}${error === undefined ? '' : `: ${error}`}`;
    return new ResourceError('INSTANCE_ENDED', message);
  }

  doubt(id: string, why: string, cause?: unknown): ResourceError {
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
    const run = this.run(stay);
    // A resource may take its time to vote on the reads of the initial values.
    if (record.standing === undefined && stay.context.currentLabel !== undefined)
      await new Promise<void>((resolve) => stay.context.afterSection(resolve));
    if (record.standing === undefined) await run.finally(() => stay.leaving);
  }

  /** Set for an instance that a newer program has stored. This one leaves it as it is. */
  refusalOf(record: InstanceRecord): ResourceError | undefined {
    const stored = versionOf(record.value);
    const own = this.program.version;
    if (stored <= own) return undefined;
    const message = `${this.titleOf(record.id)} has version ${stored}, but the program has version ${own}. Such instances wait for their program. Run the newer program, or give this one a version above ${stored} and migrate.`;
    const refusal = new ResourceError('INSTANCE_VERSION', message);
    this.warnOnce('newer', refusal);
    return refusal;
  }

  /** Resumes a stored instance, or returns the reason why it cannot. It is then parked, or waits for its own program. */
  async resume(record: InstanceRecord): Promise<Error | undefined> {
    const refusal = this.refusalOf(record);
    if (refusal !== undefined) return this.setAside(record, refusal);
    const self = fieldOf(record.value, 'self') as InstanceId;
    const wasCut = this.mayHaveBeenCut(record);
    let probation: Probation | undefined;
    if (this.suspects !== undefined && (wasCut || record.suspicion !== undefined)) {
      const terms = await this.suspects.examine(record, wasCut);
      if (terms instanceof InstanceFault) return this.park(record, self, terms, undefined).then(() => terms);
      try {
        this.options.requireOwn(record.id);
      } catch (moved) {
        terms.end();
        throw moved;
      }
      probation = terms;
    }
    try {
      const enter = (): Stay => new Stay(self, {}, record, this);
      const stay = probation?.run(enter) ?? enter();
      if (probation !== undefined) stay.putOn(probation);
      this.compareDigestOfRow(record);
      if (record.standing?.status !== 'waiting') record.update(running);
      void this.run(stay);
      return undefined;
    } catch (thrown) {
      probation?.end();
      record.suspicion = undefined;
      if (thrown instanceof StoredStateError && (await this.mayItsSpecReturn(record)))
        return this.setAside(record, this.refusalOfSpec(record, thrown));
      await this.park(record, self, errorOf(thrown), unfit);
      this.table.noteUnfit?.(record.id, this.obstacleOf(record.id, thrown));
      return errorOf(thrown);
    }
  }

  /** Prepares the very stay that `resume` would, and closes it before it has run. */
  async obstacleTo(row: InstanceRow): Promise<Error | undefined> {
    // A trial may outlast the old owners. `params` must not run for an instance that lives here by now.
    if (this.table.owns(row.id)) return undefined;
    const record = new InstanceRecord(row.id, this, this.table.storeFor(row.id), row);
    try {
      const stay = new Stay(fieldOf(record.value, 'self') as InstanceId, {}, record, this, unrecorded);
      // A real stay warns of a resource that fails to close, and its instance goes on.
      await stay.close().catch(() => undefined);
      return undefined;
    } catch (cause) {
      // No program can run a damaged row, and its owner reports it.
      return hasCode(cause, 'STORAGE_CORRUPT') ? undefined : this.obstacleOf(row.id, cause);
    }
  }

  /**
   * Ends a stay between two sections, and resolves once its changes are on disk or lost.
   * @param why The standing that it gets, the error that has ended it, or undefined if it only leaves memory.
   * @param closed The error for its calls if the node is closing.
   */
  leave(stay: Stay, why?: Standing | Error, closed?: Error): Promise<void> {
    this.resting.delete(stay);
    if (this.resting.size === 0) this.alarm.disarm();
    return (stay.leaving ??= this.end(stay, why, closed));
  }

  private obstacleOf(id: string, cause: unknown): ResourceError {
    const message = `it cannot run ${this.titleOf(id)}: ${reasonOf(cause)}`;
    return new ResourceError('INSTANCE_VERSION', message, { cause });
  }

  private warnOnce(problem: Problem, warning: Error): void {
    if (!this.reported.has(problem)) this.scheduler.environment.warn?.(warning);
    this.reported.add(problem);
  }

  /** A state of an earlier release does not name its spec. If it waits, its row has a digest that includes constants. */
  private compareDigestOfRow({ value, standing }: InstanceRecord): void {
    const { program } = this;
    if (specOf(value) !== undefined || versionOf(value) !== program.version) return;
    if (!program.differsFrom(standing?.program)) return;
    const author = 'another spec, or harmlessly by this one with other constants';
    this.warnOnce('other program', otherSpecWarning(`instances of ${this.name}`, program.version, author));
  }

  /** An instance that waits for another program keeps its state, its status and its deadline. Its error says why. */
  private async setAside(record: InstanceRecord, refusal: Error): Promise<Error> {
    const standing = record.standing as Standing;
    const { status, time } = standing;
    if (!hasEnded(standing))
      record.update({ status, time, error: storableError(refusal.message), program: unfit });
    await record.synced();
    if (record.standing?.program === unfit) this.table.noteUnfit?.(record.id, refusal);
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

  /** True if an earlier process had to do what comes next: go on, meet a deadline, or migrate. */
  private mayHaveBeenCut(record: InstanceRecord): boolean {
    const { status, time = Infinity } = record.standing as Standing;
    const { version = 1, migrate } = this.program.options;
    if (status === 'running') return !this.postponed.has(record.id);
    return time < this.gainedAt || (migrate !== undefined && versionOf(record.value) < version);
  }

  private run(stay: Stay): Promise<void> {
    this.postponed.delete(stay.record.id);
    this.stays.set(stay.record.id, stay);
    if (this.isHeld) void drain([stay.context], this.scheduler.environment.clock, 0);
    const run = stay.context.run();
    void run.then(
      () => this.leave(stay),
      (error: unknown) => this.leave(stay, errorOf(error)),
    );
    return run;
  }

  private evict(): void {
    const now = this.scheduler.environment.clock.nowMilliseconds();
    for (const [stay, since] of this.resting) {
      if (this.resting.size <= mostIdle && now < since + idleMilliseconds) {
        this.alarm.arm(since + idleMilliseconds);
        return;
      }
      if (stay.isIdle) void this.leave(stay);
      else this.resting.delete(stay);
    }
  }

  private async end(stay: Stay, why: Standing | Error | undefined, closed: Error | undefined): Promise<void> {
    const { record, context, self } = stay;
    const { id, store } = record;
    let error = why instanceof Error ? why : undefined;
    let standing: Standing | undefined;
    await context.stop();
    try {
      // The process has nothing left to do, which is no fault of this instance.
      const hasFailed = error !== undefined && !(error instanceof DeadlockError) && !store.failure;
      if (hasFailed) await this.park(record, self, error as Error, undefined);
      else if (why !== undefined && !(why instanceof Error) && record.standing?.status !== 'finished')
        record.update(why);
      await record.synced();
      standing = record.standing;
    } catch (lost) {
      error = errorOf(lost);
      if (error.cause instanceof InstanceFault) standing = await this.parkStored(id, self, error.cause);
    }
    if (stay.hasCalls) stay.rejectCalls(...this.errorsOfCalls(id, standing, error, closed));
    await stay.close().catch((problem: unknown) => this.scheduler.environment.warn?.(errorOf(problem)));
    this.stays.delete(id);
    if (standing?.status !== 'running') this.postponed.delete(id);
    this.options.left(id, standing, error);
  }

  /** The error for a call that the spec has read, and for one that it has not. */
  private errorsOfCalls(
    id: string,
    standing: Standing | undefined,
    error: Error | undefined,
    closed: Error | undefined,
  ): [read: Error, unread?: Error] {
    if (standing !== undefined && hasEnded(standing)) return [this.endError(id, standing)];
    if (error instanceof DeadlockError) return [error];
    const reason = error === undefined ? 'it has moved to another process' : reasonOf(error.cause ?? error);
    return [this.doubt(id, closed === undefined ? reason : reasonOf(closed), error), new Moved()];
  }

  /** A finished instance stays finished, and one that was never stored stays so too. */
  private async park(
    record: InstanceRecord,
    self: InstanceId,
    cause: Error,
    program: string | undefined,
  ): Promise<void> {
    const before = record.standing;
    const error = storableError(cause.message);
    if (before === undefined) return;
    if (before.status !== 'finished') record.update({ status: 'failed', time: undefined, error, program });
    await record.synced();
    if (before.error !== error) this.options.failed(self, cause);
  }

  /** The stay's own store is gone, and its last commits with it. */
  private async parkStored(id: string, self: InstanceId, fault: Error): Promise<Standing | undefined> {
    try {
      const record = await this.read(id);
      if (!this.table.owns(id)) return undefined;
      await this.park(record, self, fault, undefined);
      return record.standing;
    } catch {
      // Its next stay meets the same fault.
      return undefined;
    }
  }
}
