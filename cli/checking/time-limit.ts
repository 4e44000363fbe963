import { endsWithin } from '../../checker/host.ts';
import { UsageError } from '../failures.ts';
import { secondsOf } from './amounts.ts';

/** Work did not end by itself after it was asked to stop. */
export class Overtime extends Error {}

/** Node's timers take no more than 2^31 milliseconds. */
const mostHours = 500;

/** Parses `--time-limit` into seconds. */
export function timeLimitOf(text: string | undefined): number | undefined {
  const seconds = text === undefined ? undefined : secondsOf('--time-limit', text);
  if (seconds !== undefined && (seconds === 0 || seconds > mostHours * 3600))
    throw new UsageError(`--time-limit: expected a time above 0s and up to ${mostHours}h, not ${text}`);
  return seconds;
}

/** A time limit that starts at once. It also holds for synchronous work, during which no timer can fire. */
export class TimeLimit {
  readonly #begin = performance.now();
  readonly #seconds: number | undefined;
  readonly #graceMilliseconds: number;
  #isEnforcing = false;

  /** Without `seconds`, there is no limit. */
  constructor(seconds: number | undefined, graceMilliseconds = 0) {
    this.#seconds = seconds;
    this.#graceMilliseconds = graceMilliseconds;
  }

  get elapsedSeconds(): number {
    return (performance.now() - this.#begin) / 1000;
  }

  get #leftMilliseconds(): number {
    return Math.max(0, 1000 * ((this.#seconds ?? Infinity) - this.elapsedSeconds));
  }

  /** Calls `callback` when the time is up. Returns a function that cancels the call. */
  onExpiry(callback: () => void): () => void {
    const timer = this.#seconds === undefined ? undefined : setTimeout(callback, this.#leftMilliseconds);
    return () => clearTimeout(timer);
  }

  /** Throws Overtime if the time is up. */
  readonly requireTime = (): void => {
    if (this.#leftMilliseconds === 0) throw new Overtime();
  };

  /** Runs `work`, and throws Overtime if it outlasts the limit and the grace. See `endsWithin`. */
  readonly enforce = <T>(work: () => T): T => {
    if (this.#seconds === undefined || this.#isEnforcing) return work();
    let result: T | undefined;
    this.#isEnforcing = true;
    try {
      if (endsWithin(this.#leftMilliseconds + this.#graceMilliseconds, () => void (result = work())))
        return result as T;
      throw new Overtime();
    } finally {
      this.#isEnforcing = false;
    }
  };
}
