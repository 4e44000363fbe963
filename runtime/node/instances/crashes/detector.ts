/**
 * One instance can crash its whole process: its task calls `process.exit`, or its data exhaust the heap. After a
 * restart it resumes and does the same again, and no other instance gets anywhere. This file finds such an instance and
 * parks it.
 *
 * Counting the crashes that an instance was present at is not enough. Its innocent neighbours have the same count, and
 * so does every instance of a process that is killed repeatedly. So the count only makes an instance a *suspect*, and
 * parking needs direct evidence, a *charge*. For an instance whose task always calls `process.exit`:
 *
 *     after crash 1   it was interrupted, so its row gets a suspicion before it resumes
 *     after crash 2   it was interrupted again, so it is watched from now on (watch.ts)
 *     after crash 3   the crash log has a charge against it: 3 points
 *     after crash 4   another charge makes 6 points, and it is parked
 *
 * Getting past the interrupted work removes the suspicion (tracker.ts). A kill or a native crash leaves no charge, so
 * it never parks anything.
 */
import { reasonOf } from '../../../kernel/errors.ts';
import { ResourceError } from '../../../resources/errors.ts';
import { asTuple, fieldOf, fromValue, makeRecordFromObject } from '../../../tla/index.ts';
import type { InstanceRecord } from '../record.ts';
import { InstanceFault } from '../table.ts';
import type { CrashLog } from '../table.ts';
import { CrashLogThread } from './thread.ts';
import type { CrashCause } from './thread.ts';
import { SuspectTracker } from './tracker.ts';
import type { DetectorServices, Suspicion } from './tracker.ts';
import { chargeWithUncaught, Watch } from './watch.ts';

/** An instance is watched once it has been interrupted this often. */
const watchedCuts = 2;
const parkingPoints = 6;
/** The points for each cause. A leak needs three charges, since its true source may run unwatched twice. */
const causes: Readonly<Record<CrashCause, { readonly points: number; readonly text: string }>> = {
  exit: { points: 3, text: 'calling process.exit' },
  uncaught: { points: 3, text: 'an uncaught error' },
  heap: { points: 3, text: 'exhausting the memory' },
  leak: { points: 2, text: 'exhausting the memory' },
  crowd: { points: 0, text: 'exhausting the memory' },
};
/** The time for which we expect an interrupted task to be tried again. See `Suspicion.until`. */
const retryMilliseconds = 2 * 86_400_000;
/** An unused thread stays this long, and a failed one is not replaced sooner. */
const lingerMilliseconds = 5000;

export class CrashLoopDetector {
  private readonly services: DetectorServices;
  private readonly crashLog: () => Promise<CrashLog>;
  /** Undefined until a suspect is watched. It resolves with undefined if the crash log cannot be opened. */
  private thread: Promise<CrashLogThread | undefined> | undefined = undefined;
  /** The examinations and trackers that may need the thread. It closes a while after this falls to 0. */
  private users = 0;
  private timer: NodeJS.Timeout | undefined = undefined;
  private hasWarned = false;

  constructor(services: DetectorServices, crashLog: () => Promise<CrashLog>) {
    this.services = services;
    this.crashLog = crashLog;
  }

  /**
   * Updates an instance's suspicion before it resumes, and waits until that is on disk. Returns a tracker for its stay,
   * or the reason to park it.
   * @param wasInterrupted The last process may have crashed in the work that the instance is about to do.
   */
  async examine(record: InstanceRecord, wasInterrupted: boolean): Promise<SuspectTracker | InstanceFault> {
    const { id, suspicion } = record;
    const stored = suspicion === undefined ? {} : (fromValue(suspicion) as object);
    const before: Suspicion = { cuts: 0, points: 0, charge: '', label: '', until: 0, ...stored };
    const note = { ...before, cuts: Math.min(watchedCuts, before.cuts + Number(wasInterrupted)) };
    if (asTuple(fieldOf(record.value, 'tasks')).length > 0) {
      note.label = record.row?.label ?? '';
      note.until = this.services.now() + retryMilliseconds;
    }
    this.use(1);
    try {
      const thread = note.cuts < watchedCuts ? undefined : await (this.thread ??= this.open());
      // The thread's failure is reported where it was opened.
      const charge = (await thread?.charges().catch(() => undefined))?.get(id);
      // A charge counts once, and only if the instance was already being watched.
      const isNew = charge !== undefined && charge !== before.charge && before.cuts === watchedCuts;
      const cause = isNew
        ? (causes[charge.split(' ')[0] as CrashCause] as (typeof causes)[CrashCause] | undefined)
        : undefined;
      if (isNew) {
        note.charge = charge;
        note.points += cause?.points ?? 0;
      }
      if (cause !== undefined && note.points >= parkingPoints) {
        // This shares a batch with the status `failed`. One point is taken off, so after a `retry` the next charge
        // parks it again.
        record.suspicion = makeRecordFromObject({ ...note, points: parkingPoints - 1 });
        record.store.release(() => thread?.remove(id));
        return new InstanceFault(
          `it has ended its process again and again, by ${cause.text}. Mend its data, its task or the spec, and call retry.`,
        );
      }
      if (wasInterrupted || isNew) record.suspicion = makeRecordFromObject(note);
      await record.synced();
      if (charge !== undefined) thread?.remove(id);
      this.use(1);
      return new SuspectTracker(record, note, thread && new Watch(id, thread), this.services, () =>
        this.use(-1),
      );
    } finally {
      this.use(-1);
    }
  }

  /**
   * The node begins to close. If a suspect's uncaught error is the reason, it is charged while the thread still runs.
   */
  noteClosing(): void {
    chargeWithUncaught();
  }

  async close(): Promise<void> {
    const { thread } = this;
    this.thread = undefined;
    clearTimeout(this.timer);
    await (await thread)?.close();
  }

  /** Adjusts `users`, and starts or cancels the timer that closes the thread. */
  private use(change: number): void {
    this.users += change;
    clearTimeout(this.timer);
    if (this.users === 0 && this.thread !== undefined)
      this.timer = setTimeout(() => void this.close(), lingerMilliseconds).unref();
  }

  private open(): Promise<CrashLogThread | undefined> {
    const { name, scheduler } = this.services;
    const starting = this.crashLog().then((box) => new CrashLogThread(box));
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
