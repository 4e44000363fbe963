/**
 * A model has model values where its program has strings: `Servers = {s1, s2}` runs as `{"s1", "s2"}`. The program must
 * still compute what was checked, so those strings keep two abilities of a model value:
 *
 * - They may be compared with anything. A spec that tests `leader = 0` would otherwise pass its check, and then fail.
 * - `ToString` and `print` write them without quotes.
 *
 * Values do not know their spec, so this is state of the process. A launched node has one spec, and validation sets the
 * state only while it runs.
 */
import { ModelValue } from './model-value.ts';
import type { Value } from './value.ts';

export interface StandIns {
  /** The strings that were checked as the model values of the same names. */
  readonly names: ReadonlySet<string>;
  /** These and all other strings among the constants, since a real id may have replaced a model value too. */
  readonly comparable: ReadonlySet<string>;
}

let current: StandIns = { names: new Set(), comparable: new Set() };

export function currentStandIns(): StandIns {
  return current;
}

/** Returns the earlier ones. */
export function setStandIns(standIns: StandIns): StandIns {
  const earlier = current;
  current = standIns;
  return earlier;
}

/** True if comparing the value with one of another type gives FALSE, and no error. */
export function comparesWithAll(value: Value): boolean {
  return value instanceof ModelValue || (typeof value === 'string' && current.comparable.has(value));
}
