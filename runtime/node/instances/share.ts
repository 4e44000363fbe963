/** The instances that this process owns: it serves their requests, and resumes them when they are due. */
import { errorOf, reasonOf } from '../../kernel/errors.ts';
import { DeadlockError, DurabilityError } from '../../kernel/index.ts';
import type { MPCalContext } from '../../kernel/index.ts';
import { recordDeletion } from '../../kernel/new-context.ts';
import { hasCode, ResourceError } from '../../resources/errors.ts';
import { drain } from '../grace.ts';
import { hasEnded, unfit } from './record.ts';
import type { InstanceRecord, Standing } from './record.ts';
import { Moved } from './requests.ts';
import type { Request } from './requests.ts';
import { Residents, stopped } from './residents.ts';
import type { ResidentsOptions } from './residents.ts';
import { Sweep } from './sweep.ts';
import type { SweepOptions } from './sweep.ts';
import { InstanceFault } from './table.ts';
import type { InstanceRow, InstanceStatus, InstanceTable } from './table.ts';
import { Turns, unlessAborted, Waiters } from './turns.ts';

export interface ShareOptions extends Omit<ResidentsOptions, 'ended' | 'left' | 'requireOwn' | 'bringBack'> {
  readonly retentionMilliseconds: number;
}

/** The time that running tasks get before their instances move to another process. */
const handOverMilliseconds = 2000;
/** With more instances in memory, due ones are resumed at a page a second. They cannot wait for ever, as the others may. */
const crowd = 10_000;
const crowdedMilliseconds = 1000;
const crowdedSteps = 50;

export class Share {
  private readonly options: ShareOptions;
  private readonly table: InstanceTable;
  private readonly residents: Residents;
  private readonly turns = new Turns();
  private readonly waiters = new Waiters<InstanceRow>();
  private readonly sweeps: Partial<Record<InstanceStatus | 'outdated', Sweep>>;
  private closure: Error | undefined = undefined;
  /** Running instances have left memory because the process had nothing to do. It may go on all the same. */
  private isStalled = false;

  constructor(options: ShareOptions) {
    const { table, program, retentionMilliseconds } = options;
    this.options = options;
    this.table = table;
    this.residents = new Residents({
      ...options,
      ended: (row) => this.waiters.resolve(row.id, row),
      requireOwn: (id) => this.requireOwn(id),
      bringBack: (id) => this.bringBack(id),
      left: (id, standing, error) => this.onLeft(id, standing, error),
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
    return [...this.residents.stays.values()].map(({ context }) => context);
  }

  /** Rejects with `Moved` if the request had no effect and must be routed again. */
  async perform(id: string, request: Request, signal: AbortSignal | undefined): Promise<unknown> {
    if (this.isStalled) this.lookAgain();
    try {
      // The turn ends when the request has been passed on, and not when it is answered.
      const turn = this.inTurn(id, (record) => {
        signal?.throwIfAborted();
        return this.begin(record, request, signal);
      });
      if (signal === undefined || (request.op !== 'call' && request.op !== 'wait'))
        return await (
          await turn
        ).outcome;
      return await unlessAborted(
        turn.then(({ outcome }) => outcome),
        signal,
      );
    } catch (error) {
      if (!(error instanceof DurabilityError)) throw error;
      await this.residents.stays.get(id)?.leaving;
      if (!(error.cause instanceof InstanceFault))
        throw this.residents.doubt(id, reasonOf(error.cause), error);
      const { message } = error.cause;
      if (request.op !== 'start') {
        // The storage may have refused to park it, too.
        const row = await this.table.get(id).catch(() => undefined);
        throw row?.status === 'failed'
          ? this.residents.endError(id, row)
          : this.residents.doubt(id, message, error);
      }
      // The first sections share a transaction with the start, so there is no commit to park it at.
      if ((await this.table.get(id)) !== undefined) return false;
      throw new InstanceFault(`${this.residents.titleOf(id)} was not started, because ${message}`, {
        cause: error.cause,
      });
    }
  }

  /** See `InstanceHost.obstacleTo`. */
  obstacleTo(row: InstanceRow): Promise<Error | undefined> {
    return this.options.program.inHostContext(() => this.residents.obstacleTo(row));
  }

  /** Looks through the whole share again. */
  gained(): void {
    this.residents.gainedAt = this.options.clock.now();
    this.lookAgain();
  }

  private lookAgain(): void {
    this.isStalled = false;
    for (const sweep of Object.values(this.sweeps)) sweep.note();
  }

  async release(isLost: boolean): Promise<void> {
    const isGone = (id: string): boolean => !this.table.owns(id);
    for (const id of this.waiters.ids.filter(isGone)) this.waiters.reject(id, () => new Moved());
    await this.clear(isGone, isLost ? 0 : handOverMilliseconds);
  }

  /** Instances that enter memory from now on start no task. */
  hold(): void {
    this.residents.isHeld = true;
  }

  async close(closure: Error): Promise<void> {
    this.closure = closure;
    this.residents.suspects?.noteClosing();
    const sweeps = Object.values(this.sweeps).map((sweep) => sweep.close());
    await this.clear(() => true, 0);
    for (const id of this.waiters.ids) this.waiters.reject(id, () => new Moved());
    await Promise.all(sweeps);
    await this.residents.suspects?.close();
  }

  private async clear(isGone: (id: string) => boolean, graceMilliseconds: number): Promise<void> {
    const { residents, turns, options } = this;
    const stays = [...residents.stays].flatMap(([id, stay]) => (isGone(id) ? [stay] : []));
    const contexts = stays.map(({ context }) => context);
    if (graceMilliseconds > 0) await drain(contexts, options.scheduler.environment.clock, graceMilliseconds);
    await Promise.all(stays.map((stay) => residents.leave(stay, undefined, this.closure)));
    await turns.taken(isGone);
    for (const id of residents.postponed) if (isGone(id)) residents.postponed.delete(id);
  }

  /** Gives `action` the row, which it alone may change. After an await, it needs `requireOwn` to begin a stay, or `clear` could miss that. */
  private inTurn<Result>(id: string, action: (record: InstanceRecord) => Promise<Result>): Promise<Result> {
    const { residents } = this;
    const turn = async (): Promise<Result> => {
      const stay = residents.stays.get(id);
      if (stay?.record.store.failure !== undefined) void residents.leave(stay, stay.record.store.failure);
      if (stay?.leaving !== undefined) await stay.leaving;
      this.requireOwn(id);
      const record = residents.stays.get(id)?.record ?? (await residents.read(id));
      this.requireOwn(id);
      return action(record);
    };
    return this.turns.take(id, () => this.options.program.inHostContext(turn));
  }

  private requireOwn(id: string): void {
    if (this.closure !== undefined || !this.table.owns(id)) throw new Moved();
  }

  private async begin(
    record: InstanceRecord,
    request: Request,
    signal: AbortSignal | undefined,
  ): Promise<{ readonly outcome: unknown }> {
    const { residents } = this;
    const { id, standing } = record;
    const stay = residents.stays.get(id);
    if (stay?.leaving !== undefined || record.store.failure !== undefined) throw new Moved();
    if (request.op === 'start') {
      if (standing === undefined) await residents.start(record, request.self, request.input);
      // A closing or a hand-over has stopped the instance while its initial values waited for a resource.
      if (record.standing === undefined) throw new Moved();
      return { outcome: record.synced().then(() => standing === undefined) };
    }
    if (request.op === 'delete') return { outcome: await this.delete(record) };
    if (standing === undefined) throw this.unknown(id);
    record.decode();
    if (request.op === 'stop') return { outcome: await this.stop(record) };
    if (request.op === 'retry') return { outcome: await this.retry(record) };
    const mustResume = standing.program === unfit || (request.op === 'call' && !hasEnded(standing));
    const refusal = stay === undefined && mustResume ? await residents.resume(record) : undefined;
    if (request.op === 'call' && hasCode(refusal, 'INSTANCE_VERSION')) throw refusal as Error;
    if (hasEnded(record.standing as Standing)) {
      await record.synced();
      if (request.op === 'wait') return { outcome: record.row };
      throw residents.endError(id, record.standing as Standing);
    }
    this.requireOwn(id);
    if (request.op !== 'call') return { outcome: this.waiters.add(id, signal) };
    const present = residents.stays.get(id);
    if (present === undefined || present.leaving !== undefined) throw new Moved();
    return { outcome: present.call(request.endpoint, request.value, signal) };
  }

  private async stop(record: InstanceRecord): Promise<boolean> {
    const { status, program } = record.standing as Standing;
    const stay = this.residents.stays.get(record.id);
    const goesOn = status === 'running' || status === 'waiting' || program === unfit;
    if (goesOn && stay !== undefined) await this.residents.leave(stay, stopped);
    else if (goesOn) record.update(stopped);
    await record.synced();
    return goesOn && record.standing?.status === 'stopped';
  }

  private async retry(record: InstanceRecord): Promise<boolean> {
    const { status } = record.standing as Standing;
    const isParked = status === 'failed' || status === 'stopped';
    const refusal = isParked ? await this.residents.resume(record) : undefined;
    if (refusal !== undefined) throw refusal;
    await record.synced();
    return isParked;
  }

  private async delete(record: InstanceRecord): Promise<boolean> {
    if (record.standing === undefined) return false;
    const stay = this.residents.stays.get(record.id);
    this.waiters.reject(record.id, () => new Moved());
    if (stay !== undefined) await this.residents.leave(stay, stopped);
    try {
      recordDeletion(this.options, this.options.program.archetype.name, record, this.options.scheduler);
    } catch (error) {
      // A damaged state does not say which event has stored it.
      if (!hasCode(error, 'STORAGE_CORRUPT')) throw error;
    }
    record.update(undefined);
    await record.synced();
    return true;
  }

  private unknown(id: string): ResourceError {
    const message = `${this.residents.titleOf(id)} does not exist: it was never started, or has been deleted`;
    return new ResourceError('INSTANCE_UNKNOWN', message);
  }

  private onLeft(id: string, standing: Standing | undefined, error: Error | undefined): void {
    if (this.residents.postponed.has(id)) return;
    if (error instanceof DeadlockError) {
      this.isStalled = true;
      this.waiters.reject(id, () => error);
    } else if (standing?.time !== undefined) this.sweeps[standing.status]?.note(standing.time);
    else if (standing === undefined) {
      // Nobody knows which of its commits are stored.
      this.waiters.reject(id, () => new Moved());
      if (error instanceof DurabilityError) this.lookAgain();
    }
  }

  // --- instances that are due ---

  private sweep(
    read: SweepOptions['read'],
    delayMilliseconds: number,
    action: (record: InstanceRecord) => Promise<unknown>,
  ): Sweep {
    const { name, clock, scheduler } = this.options;
    const warn = (cause: unknown): void => {
      // Its advice to restart does not apply to the store of one stay.
      const reason = reasonOf(cause instanceof DurabilityError ? (cause.cause ?? cause) : cause);
      const message = `instances of ${name} cannot be resumed for now: ${reason}`;
      scheduler.environment.warn?.(new ResourceError('STORAGE_UNUSABLE', message, { cause }));
    };
    const visitOne = async (id: string): Promise<void> => {
      if (this.residents.postponed.has(id)) return;
      try {
        await this.inTurn(id, async (record) => {
          record.decode();
          if (!this.residents.stays.has(id)) await action(record);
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

  private async bringBack(id: string): Promise<void> {
    const { residents } = this;
    if (!residents.postponed.has(id) || residents.isHeld) return;
    try {
      await this.inTurn(id, async (record) => {
        if (!residents.postponed.has(id) || residents.stays.has(id)) return;
        await this.wake(record);
        residents.postponed.delete(id);
        await residents.stays.get(id)?.admit();
      });
    } catch {
      // The sweep tries again, and reports what is wrong.
      residents.postponed.delete(id);
      this.sweeps.running?.note();
    }
  }

  private isCrowded(): boolean {
    return this.residents.stays.size > crowd && this.closure === undefined;
  }

  private async wake(record: InstanceRecord): Promise<void> {
    const { standing } = record;
    const isDue = (standing?.time ?? Infinity) <= this.options.clock.now();
    if (standing !== undefined && !hasEnded(standing) && isDue) await this.residents.resume(record);
  }

  /** Another spec, version, constant or setting may give a waiting instance another deadline. */
  private async renew(record: InstanceRecord): Promise<void> {
    const { digest } = this.options.program;
    if ((record.standing?.program ?? digest) === digest) return;
    await this.residents.resume(record);
  }

  private async expire(record: InstanceRecord): Promise<void> {
    const { clock, retentionMilliseconds } = this.options;
    const { status, time = Infinity } = record.standing ?? {};
    if (status === 'finished' && this.residents.refusalOf(record) !== undefined) return;
    if (status === 'finished' && time + retentionMilliseconds <= clock.now()) await this.delete(record);
  }
}
