/**
 * A suspicion (detector.ts) must not last for ever, since watching is costly and unrelated charges would add up. A
 * tracker accompanies one stay of a suspect, and clears the suspicion once the instance has got past the interrupted
 * work and is idle. Until then, it runs the instance's sections and tasks under its `Watch`, if it has one.
 *
 * If the heap filled up while several suspects ran, the evidence does not say which one leaked. Their trackers then run
 * their tasks one instance at a time, so that the next charge names one.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Scheduler } from '../../../kernel/index.ts';
import type { InstanceRecord } from '../record.ts';
import type { Watch } from './watch.ts';

/** The evidence against an instance. It is stored in the row, so the names of the fields must not change. */
export interface Suspicion {
  /** The number of times that a process ended while the instance had work to do. It stops at `watchedCuts`. */
  cuts: number;
  /** The sum of the points of its charges. */
  points: number;
  /** The last charge that was counted: a `CrashCause`, a space and a time. Empty if there was none. */
  charge: string;
  /**
   * The label at which a task was interrupted, if any. A retry may pause first, so being idle proves nothing until a
   * call has ended at this label.
   */
  label: string;
  /** The Unix time after which that call is no longer expected. 0 if none is. */
  until: number;
}

/** A watched instance that never becomes idle is cleared after this time. */
const clearAfterMilliseconds = 600_000;
/** A possible leak keeps the others waiting for as long as it allocates `aloneBytes` in each `aloneMilliseconds`. */
const aloneBytes = 1e6;
const aloneMilliseconds = 3000;

/** The end of the queue of possible leaks. The heap belongs to the whole process, so all trackers share it. */
let lastAlone: Promise<void> = Promise.resolve();

export interface DetectorServices {
  readonly name: string;
  readonly scheduler: Scheduler;
  now(): number;
}

/** Accompanies one stay of an instance that has a suspicion. */
export class SuspectTracker {
  private readonly record: InstanceRecord;
  private readonly note: Suspicion;
  /** Undefined if the instance has been interrupted only once, or the crash log cannot be opened. */
  private readonly watch: Watch | undefined;
  private readonly services: DetectorServices;
  private readonly timer: NodeJS.Timeout | undefined;
  /** Undefined once the tracker has ended. */
  private onEnd: (() => void) | undefined;
  /** Resolves when this instance is the one possible leak that may run tasks. `endTurn` lets the next one run. */
  private turn: Promise<void> | undefined = undefined;
  private endTurn: (() => void) | undefined = undefined;

  constructor(
    record: InstanceRecord,
    note: Suspicion,
    watch: Watch | undefined,
    services: DetectorServices,
    onEnd: () => void,
  ) {
    this.record = record;
    this.note = note;
    this.watch = watch;
    this.services = services;
    this.onEnd = onEnd;
    this.timer = watch && setInterval(() => this.noteIdle(), clearAfterMilliseconds).unref();
  }

  /** Runs a section, or other synchronous work of the instance. */
  run<Result>(work: () => Result): Result {
    return this.watch === undefined ? work() : this.watch.run(work);
  }

  /** Calls the function of a task. */
  async perform<Result>(work: () => Result, signal: AbortSignal): Promise<Awaited<Result>> {
    const { watch, note, record } = this;
    if (this.onEnd !== undefined && /^(crowd|leak)/.test(note.charge)) {
      this.turn ??= this.takeTurn();
      await this.turn;
      signal.throwIfAborted();
    }
    try {
      return await (watch === undefined ? work() : watch.follow(work));
    } finally {
      if (record.row?.label === note.label) note.until = 0;
    }
  }

  /** The instance has nothing to do for now. That clears it, unless an interrupted call is still expected. */
  noteIdle(): void {
    if (this.onEnd === undefined || this.services.now() < this.note.until) return;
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
    // An instance that was charged alone goes first. The others take a random order, since an earlier call may go on
    // allocating during a later turn.
    if (this.note.charge.startsWith('crowd'))
      await sleep(200 + 800 * this.services.scheduler.environment.random());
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
