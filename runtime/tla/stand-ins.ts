/**
 * A model has model values where its program has strings: `Servers = {s1, s2}` runs as `{"s1", "s2"}`. But only a model
 * value may be compared with anything, so a spec that tests `leader = 0` would pass its check and then fail. The strings
 * that replace model values therefore keep that one ability.
 */
import { ModelValue } from './model-value.ts';
import type { Value } from './value.ts';

let comparable: ReadonlySet<string> = new Set();

/** True if comparing the value with one of another type gives FALSE, and no error. */
export function comparesWithAll(value: Value): boolean {
  return value instanceof ModelValue || (typeof value === 'string' && comparable.has(value));
}

/** Sets those strings for the whole process. Returns the earlier ones. */
export function setComparableStrings(strings: ReadonlySet<string>): ReadonlySet<string> {
  const earlier = comparable;
  comparable = strings;
  return earlier;
}
