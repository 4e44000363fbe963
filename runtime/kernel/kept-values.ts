import { sameValue } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { clear } from './clear.ts';

/**
 * Keeps the set of a `with` from one attempt at a section to the next. A section is a function of its reads and choices,
 * so a kept value is valid as long as the attempt repeats those of the previous one. A timer or a random resource may
 * not. Most sections need only one attempt, so nothing is noted before the second.
 */
export class KeptValues {
  /** The reads, choices and kept values of the latest attempt, in order. Undefined for a value that was not kept. */
  private readonly trail: (Value | undefined)[] = [];
  private position = 0;
  /** The position after the latest `recall`. */
  private recalledAt = 0;
  private isWanted = false;
  private isNoting = false;

  beginAttempt(): void {
    this.isNoting = this.isWanted;
    this.position = 0;
  }

  /** Call this after the last attempt. */
  forget(): void {
    this.isWanted = this.isNoting = false;
    clear(this.trail);
  }

  /** Notes a read or a choice. If it differs from the previous attempt's, all later values are dropped. */
  note<T extends Value>(value: T): T {
    if (!this.isNoting) return value;
    const before = this.trail[this.position];
    if (before !== undefined && !sameValue(before, value)) this.trail.length = this.position;
    this.trail[this.position++] = value;
    return value;
  }

  recall(): Value | undefined {
    this.isWanted = true;
    if (!this.isNoting) return undefined;
    const kept = this.trail[this.position];
    this.recalledAt = ++this.position;
    return kept;
  }

  keep(value: Value): Value {
    // If the evaluation has read a resource, the next attempt must do so too.
    if (this.isNoting && this.position === this.recalledAt) this.trail[this.position - 1] = value;
    return value;
  }
}
