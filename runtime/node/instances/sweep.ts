/**
 * A million waiting instances have a million deadlines, and a timer for each would not fit in memory. But the table has
 * an index by time. A sweep reads that index from its last position, visits the instances that are due, and sets one
 * alarm for the first that is not.
 *
 *     index: (100, a) (100, b) (250, c)
 *     at 120     visits a and b, and sets the alarm to 250
 *     note(180)  a row with that deadline was stored, so the alarm moves to 180
 *
 * Keeping a position also spares LevelDB from skipping the deleted entries before it. The sweep does not poll, so
 * whoever stores an earlier time must call `note`.
 */
import type { Timer } from '../../kernel/index.ts';
import type { ClockResource } from '../../resources/index.ts';
import type { TimedId } from './table.ts';

export interface SweepOptions {
  readonly clock: ClockResource;
  /** An instance is due this long after its time. */
  readonly delayMilliseconds: number;
  /** Reads the next entries of the index. */
  readonly read: (after: TimedId | undefined, limit: number) => Promise<readonly TimedId[]>;
  /** Handles instances that are due. If it rejects, the sweep tries them again after a pause. */
  readonly visit: (ids: readonly string[]) => Promise<unknown>;
  readonly warn: (error: unknown) => void;
}

/** Most alarms are for one instance. Pages grow while everything on them is due. */
const smallestPage = 4;
const largestPage = 256;
const retryMilliseconds = 1000;

/**
 * Visits the instances of an index as they become due. It holds one alarm and a position, however many there are. The
 * position also spares LevelDB the deleted entries before it.
 */
export class Sweep {
  private readonly options: SweepOptions;
  /** All entries up to this one have been visited, except new ones with a time of `noted` or later. */
  private position: TimedId | undefined = undefined;
  /** The earliest time that `note` was given since the last pass began. */
  private noted = Infinity;
  private alarm: { readonly time: number; readonly timer: Timer } | undefined = undefined;
  /** The pass that is under way. There is then no alarm, and the pass sets the next one when it ends. */
  private running: Promise<void> | undefined = undefined;
  /** True if the last pass has failed, so that an outage gives one warning. */
  private hasWarned = false;
  private isClosed = false;

  constructor(options: SweepOptions) {
    this.options = options;
  }

  /** Says that the index may have new entries at `time` or later. Without a time, the sweep starts over at once. */
  note(time = 0): void {
    this.noted = Math.min(this.noted, time);
    if (this.running === undefined) this.ringAt(time === 0 ? 0 : time + this.options.delayMilliseconds);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.alarm?.timer.cancel();
    await this.running;
  }

  /** Moves the alarm to `time`, unless it is set for an earlier one. */
  private ringAt(time: number): void {
    if (this.isClosed || time >= (this.alarm?.time ?? Infinity)) return;
    this.alarm?.timer.cancel();
    this.alarm = { time, timer: this.options.clock.at(time, () => this.ring()) };
  }

  private ring(): void {
    const { clock, delayMilliseconds, warn } = this.options;
    this.alarm = undefined;
    const end = (next: number): void => {
      this.running = undefined;
      this.ringAt(next);
    };
    this.running = this.visitDue().then(
      (next) => {
        this.hasWarned = false;
        end(this.noted === 0 ? 0 : Math.min(next, this.noted) + delayMilliseconds);
      },
      (error: unknown) => {
        if (!this.hasWarned && !this.isClosed) warn(error);
        this.hasWarned = true;
        end(clock.now() + retryMilliseconds);
      },
    );
  }

  /** One pass. Returns the first time in the index that is not due yet, or Infinity. */
  private async visitDue(): Promise<number> {
    const { clock, delayMilliseconds, read, visit } = this.options;
    if (this.noted <= (this.position?.time ?? -1)) this.position = { time: this.noted, id: '' };
    this.noted = Infinity;
    for (let limit = smallestPage; !this.isClosed; limit = Math.min(4 * limit, largestPage)) {
      const page = await read(this.position, limit);
      const now = clock.now();
      const due = page.filter(({ time }) => time + delayMilliseconds <= now);
      if (due.length > 0) await visit(due.map(({ id }) => id));
      this.position = due.at(-1) ?? this.position;
      if (due.length < limit) return page[due.length]?.time ?? Infinity;
    }
    return Infinity;
  }
}
