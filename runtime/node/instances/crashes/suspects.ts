/**
 * Finds the instances that end their process again and again. One that a process has left with work to do gets a note in
 * its row before it resumes. From the second time on it is watched, and charges against it add up until it is parked.
 * Getting past that work removes the note.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { reasonOf } from '../../../kernel/errors.ts';
import type { Scheduler } from '../../../kernel/index.ts';
import { ResourceError } from '../../../resources/errors.ts';
import { asTuple, fieldOf, fromValue, makeRecordFromObject } from '../../../tla/index.ts';
import type { InstanceRecord } from '../record.ts';
import { InstanceFault } from '../table.ts';
import type { BlackBox } from '../table.ts';
import { ChargeThread } from './thread.ts';
import type { Cause } from './thread.ts';
import { chargeWithUncaught, Watch } from './watch.ts';

interface Suspicion {
  /** The times that it was left with work to do, up to `watchedCuts`. */
  cuts: number;
  points: number;
  /** The last charge that was counted. */
  charge: string;
  /** The label at which a task was cut off, if any. A retry may pause, so a rest proves nothing before a call ends there. */
  label: string;
  /** That call is no longer expected after this Unix time. */
  until: number;
}

const watchedCuts = 2;
const parkingPoints = 6;
/** A leak needs three charges, since its true source may run unwatched twice. */
const causes: Readonly<Record<Cause, { readonly points: number; readonly text: string }>> = {
  exit: { points: 3, text: 'calling process.exit' },
  uncaught: { points: 3, text: 'an uncaught error' },
  heap: { points: 3, text: 'exhausting the memory' },
  leak: { points: 2, text: 'exhausting the memory' },
  crowd: { points: 0, text: 'exhausting the memory' },
};
const retryMilliseconds = 2 * 86_400_000;
/** An instance that never rests is cleared after this time. */
const probationMilliseconds = 600_000;
/** An unused thread stays this long, and a failed one is not replaced sooner. */
const lingerMilliseconds = 5000;
/** A possible leak keeps the others waiting for as long as it grows by these bytes in each such time. */
const aloneBytes = 1e6;
const aloneMilliseconds = 3000;

let lastAlone: Promise<void> = Promise.resolve();

export interface SuspectsHome {
  readonly name: string;
  readonly scheduler: Scheduler;
  now(): number;
}

export class Suspects {
  private readonly home: SuspectsHome;
  private readonly blackBox: () => Promise<BlackBox>;
  private thread: Promise<ChargeThread | undefined> | undefined = undefined;
  private users = 0;
  private timer: NodeJS.Timeout | undefined = undefined;
  private hasWarned = false;

  constructor(home: SuspectsHome, blackBox: () => Promise<BlackBox>) {
    this.home = home;
    this.blackBox = blackBox;
  }

  /**
   * Returns the terms on which an instance resumes, or the reason to park it.
   * @param wasCut The last process may have ended in the work that it is about to do.
   */
  async examine(record: InstanceRecord, wasCut: boolean): Promise<Probation | InstanceFault> {
    const { id, suspicion } = record;
    const stored = suspicion === undefined ? {} : (fromValue(suspicion) as object);
    const before: Suspicion = { cuts: 0, points: 0, charge: '', label: '', until: 0, ...stored };
    const note = { ...before, cuts: Math.min(watchedCuts, before.cuts + Number(wasCut)) };
    if (asTuple(fieldOf(record.value, 'tasks')).length > 0) {
      note.label = record.row?.label ?? '';
      note.until = this.home.now() + retryMilliseconds;
    }
    this.use(1);
    try {
      const thread = note.cuts < watchedCuts ? undefined : await (this.thread ??= this.open());
      // The thread's failure is reported where it was opened.
      const charge = (await thread?.charges().catch(() => undefined))?.get(id);
      const isNew = charge !== undefined && charge !== before.charge && before.cuts === watchedCuts;
      const cause = isNew
        ? (causes[charge.split(' ')[0] as Cause] as (typeof causes)[Cause] | undefined)
        : undefined;
      if (isNew) {
        note.charge = charge;
        note.points += cause?.points ?? 0;
      }
      if (cause !== undefined && note.points >= parkingPoints) {
        // These share a batch with the failure. After a `retry`, the next charge parks it again.
        record.suspicion = makeRecordFromObject({ ...note, points: parkingPoints - 1 });
        record.store.release(() => thread?.remove(id));
        return new InstanceFault(
          `it has ended its process again and again, by ${cause.text}. Mend its data, its task or the spec, and call retry.`,
        );
      }
      if (wasCut || isNew) record.suspicion = makeRecordFromObject(note);
      await record.synced();
      if (charge !== undefined) thread?.remove(id);
      this.use(1);
      return new Probation(record, note, thread && new Watch(id, thread), this.home, () => this.use(-1));
    } finally {
      this.use(-1);
    }
  }

  /** The node begins to close, perhaps because of a suspect. */
  noteClosing(): void {
    chargeWithUncaught();
  }

  async close(): Promise<void> {
    const { thread } = this;
    this.thread = undefined;
    clearTimeout(this.timer);
    await (await thread)?.close();
  }

  private use(change: number): void {
    this.users += change;
    clearTimeout(this.timer);
    if (this.users === 0 && this.thread !== undefined)
      this.timer = setTimeout(() => void this.close(), lingerMilliseconds).unref();
  }

  private open(): Promise<ChargeThread | undefined> {
    const { name, scheduler } = this.home;
    const starting = this.blackBox().then((box) => new ChargeThread(box));
    const opened = starting.catch(() => undefined);
    starting
      .then(({ ended }) => ended)
      .catch((cause: unknown) => {
        const message = `an instance of ${name} that ends this process may go unnoticed, because the thread that records it has failed: ${reasonOf(cause)}`;
        if (!this.hasWarned)
          scheduler.environment.warn?.(new ResourceError('STORAGE_UNUSABLE', message, { cause }));
        this.hasWarned = true;
        setTimeout(() => this.thread === opened && void this.close(), lingerMilliseconds).unref();
      });
    return opened;
  }
}

/** One stay of an instance with a note. */
export class Probation {
  private readonly record: InstanceRecord;
  private readonly note: Suspicion;
  private readonly watch: Watch | undefined;
  private readonly home: SuspectsHome;
  private readonly timer: NodeJS.Timeout | undefined;
  private onEnd: (() => void) | undefined;
  private turn: Promise<void> | undefined = undefined;
  private endTurn: (() => void) | undefined = undefined;

  constructor(
    record: InstanceRecord,
    note: Suspicion,
    watch: Watch | undefined,
    home: SuspectsHome,
    onEnd: () => void,
  ) {
    this.record = record;
    this.note = note;
    this.watch = watch;
    this.home = home;
    this.onEnd = onEnd;
    this.timer = watch && setInterval(() => this.rested(), probationMilliseconds).unref();
  }

  run<Result>(work: () => Result): Result {
    return this.watch === undefined ? work() : this.watch.run(work);
  }

  /** Calls the function of a task. */
  async perform<Result>(work: () => Result, signal: AbortSignal): Promise<Awaited<Result>> {
    const { watch, note, record } = this;
    if (this.onEnd !== undefined && /^(crowd|leak)/.test(note.charge)) {
      await (this.turn ??= this.takeTurn());
      signal.throwIfAborted();
    }
    try {
      return await (watch === undefined ? work() : watch.follow(work));
    } finally {
      if (record.row?.label === note.label) note.until = 0;
    }
  }

  /** It has nothing to do for now. */
  rested(): void {
    if (this.onEnd === undefined || this.home.now() < this.note.until) return;
    this.record.suspicion = undefined;
    this.record.store.release(() => this.end());
  }

  end(): void {
    clearInterval(this.timer);
    this.watch?.end();
    this.endTurn?.();
    this.onEnd?.();
    this.onEnd = undefined;
  }

  /** Possible leaks run one after the other, so that the next charge names one. */
  private async takeTurn(): Promise<void> {
    const ended = new Promise<void>((end) => (this.endTurn = end));
    // The one that was named goes first. The others change their order, since an earlier call may go on allocating.
    if (this.note.charge.startsWith('crowd'))
      await sleep(200 + 800 * this.home.scheduler.environment.random());
    const turn = lastAlone;
    lastAlone = turn.then(() => {
      let most = 0;
      const timer = setInterval(() => {
        const bytes = this.watch?.allocatedBytes ?? 0;
        if (bytes < most + aloneBytes) this.endTurn?.();
        most = bytes;
      }, aloneMilliseconds);
      return ended.then(() => clearInterval(timer));
    });
    return turn;
  }
}
