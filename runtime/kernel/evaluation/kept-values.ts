/**
 * Keeps the set of a `with` from one attempt at a section to the next.
 *
 *     with (m \in {n \in messages : n.to = self}) { await Ready(m); ... }
 *
 * Each attempt tries one element, and runs the body from its start. Building the set again each time would make a
 * blocked evaluation quadratic. So generated code says `choices.recall() ?? choices.keep(theSet)`.
 *
 * A section is a function of its reads and choices, so a kept value is valid as long as the attempt repeats those of
 * the previous one. A timer or a random resource may give another value, which drops all that was kept after it. Most
 * sections need only one attempt, so nothing is noted before the second.
 */
import { sameValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { clear } from '../clear.ts';

export class KeptValues {
  /** The reads, choices and kept values of the latest attempt, in order. Undefined for a value that was not kept. */
  private readonly trail: (Value | undefined)[] = [];
  /** The index in `trail` of the current attempt's next entry. */
  private position = 0;
  /** The position after the latest `recall`. */
  private recalledAt = 0;
  /** True once an attempt of this evaluation has called `recall`. */
  private isWanted = false;
  /** True if an earlier attempt of this evaluation has done so. Only then is `trail` used. */
  private isNoting = false;

  beginAttempt(): void {
    this.isNoting = this.isWanted;
    this.position = 0;
  }

  /** Drops the kept values. Call it after the last attempt of an evaluation. */
  forget(): void {
    this.isWanted = false;
    this.isNoting = false;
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

  /** The value that the previous attempt kept at this point, if it is still valid. */
  recall(): Value | undefined {
    this.isWanted = true;
    if (!this.isNoting) return undefined;
    const kept = this.trail[this.position];
    this.position += 1;
    this.recalledAt = this.position;
    return kept;
  }

  keep(value: Value): Value {
    // If building the value has read a resource, the next attempt must build it again, so that it touches the resource.
    if (this.isNoting && this.position === this.recalledAt) this.trail[this.position - 1] = value;
    return value;
  }
}
