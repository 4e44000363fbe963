import type { Timer } from '../../kernel/index.ts';
import type { ClockResource } from '../../resources/index.ts';
import type { TimedId } from './table.ts';

export interface SweepOptions {
  readonly clock: ClockResource;
  /** An instance is due this long after its time. */
  readonly delayMilliseconds: number;
  readonly read: (after: TimedId | undefined, limit: number) => Promise<readonly TimedId[]>;
  /** Deals with instances that are due. If it rejects, they come again. */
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
  /** Everything up to here has been visited, apart from times of `noted` and later. */
  private position: TimedId | undefined = undefined;
  private noted = Infinity;
  private alarm: { readonly time: number; readonly timer: Timer } | undefined = undefined;
  private running: Promise<void> | undefined = undefined;
  private hasWarned = false;
  private isClosed = false;

  constructor(options: SweepOptions) {
    this.options = options;
  }

  /** Says that the index may have new entries at `time` or later. */
  note(time = 0): void {
    this.noted = Math.min(this.noted, time);
    if (this.running === undefined) this.ringAt(time === 0 ? 0 : time + this.options.delayMilliseconds);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.alarm?.timer.cancel();
    await this.running;
  }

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

  /** Returns the first time that is not due yet. */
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
