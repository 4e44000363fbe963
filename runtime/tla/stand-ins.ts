/**
 * A model has model values where its program has strings: `Servers = {s1, s2}` runs as `{"s1", "s2"}`. The program must
 * still compute what was checked, so its strings get the abilities of a model value:
 *
 * - Any string may be compared with anything, since a real id or a caller's text may stand where the check had a model
 *   value. A spec that tests `leader = 0` would otherwise pass its check, and then fail.
 * - `ToString` and `print` write a string without quotes if the check had the model value of that name.
 * - `CHOOSE`, folds and the like meet such a string where the model value was: before all other values. See checked-order.ts.
 *
 * Values do not know their spec, so this is state of the process. A launched node has one spec, and validation sets the
 * state only while it runs.
 */
import { ModelValue } from './model-value.ts';
import type { Site } from './site.ts';
import type { Value } from './value.ts';

export interface StandIns {
  /** The strings that were checked as the model values of the same names. Empty if real values have replaced them all. */
  readonly names: ReadonlySet<string>;
  /** The spec's records in which a field has one of those names, each as its list of fields, such as `from,s1`. */
  readonly records: readonly string[];
  /** The value as the check had it, with model values for those strings. */
  asChecked(value: Value): Value;
  /** Hears of each test for equality that would have been an error without them. */
  readonly onMixedKinds?: (a: Value, b: Value, at: Site | undefined) => void;
  /** Hears that `name \in STRING` is TRUE, which it is not for a model value. */
  readonly onTestForString?: (name: string, at: Site) => void;
}

/** Undefined for a program whose check had no such model values. */
let current: StandIns | undefined;

export function currentStandIns(): StandIns | undefined {
  return current;
}

/** Returns the earlier ones. */
export function setStandIns(standIns: StandIns | undefined): StandIns | undefined {
  const earlier = current;
  current = standIns;
  return earlier;
}

/** They allow sets of mixed kinds, and change nothing else. */
export const unnamedStandIns: StandIns = { names: new Set(), records: [], asChecked: (value) => value };

/** Reads the values of a program with stand-ins where these are not set. Its sets may mix kinds, as `{0, "s1"}` does. */
export function withMixedKinds<Result>(read: () => Result): Result {
  const earlier = setStandIns(current ?? unnamedStandIns);
  try {
    return read();
  } finally {
    setStandIns(earlier);
  }
}

/** True if some strings of the program were checked as model values of the same names. */
export function hasStandIns(): boolean {
  return current !== undefined && current.names.size > 0;
}

/** The value as the check had it. Use it only to order or to print values. */
export function asChecked(value: Value): Value {
  return current === undefined ? value : current.asChecked(value);
}

/** True if comparing the value with one of another type gives FALSE, and no error. */
export function comparesWithAll(value: Value): boolean {
  return value instanceof ModelValue || (typeof value === 'string' && current !== undefined);
}
