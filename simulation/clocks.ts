import type { VirtualTime } from './virtual-time.ts';

/** The Unix time at which every run starts: the first moment of 2030. */
export const epochMilliseconds = Date.UTC(2030, 0);

/** After this many readings in one instant, each takes time. Otherwise `while (Date.now() < end);` would never end. */
const freeReadings = 10_000;
const readingMilliseconds = 0.01;

/** The time as one process reads it from `Date`, `performance` and `process`. */
export class ProcessClock {
  /** The Unix time at which the process started. */
  readonly originMilliseconds: number;
  private readonly time: VirtualTime;
  private readonly offsetMilliseconds: () => number;
  private readonly startMilliseconds: number;
  private instantMilliseconds = 0;
  private readings = 0;
  private spentMilliseconds = 0;

  /** @param offsetMilliseconds The error of the machine's time of day. */
  constructor(time: VirtualTime, offsetMilliseconds: () => number) {
    this.time = time;
    this.offsetMilliseconds = offsetMilliseconds;
    this.startMilliseconds = time.nowMilliseconds();
    this.originMilliseconds = epochMilliseconds + this.startMilliseconds;
  }

  /** The time since the start of the run. */
  monotonicMilliseconds(): number {
    const now = this.time.nowMilliseconds();
    this.readings = now === this.instantMilliseconds ? this.readings + 1 : 0;
    this.instantMilliseconds = now;
    if (this.readings > freeReadings) this.spentMilliseconds += readingMilliseconds;
    return now + this.spentMilliseconds;
  }

  uptimeMilliseconds(): number {
    return this.monotonicMilliseconds() - this.startMilliseconds;
  }

  unixMilliseconds(): number {
    return Math.floor(epochMilliseconds + this.monotonicMilliseconds() + this.offsetMilliseconds());
  }
}
