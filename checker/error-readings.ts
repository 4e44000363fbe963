/** Gives each list of errors an unlisted one of its own, and reads values as if those were listed errors. */
import { isModelValue, makeFunctionFromEntries, toTlaString } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import { entriesOf, withParts } from '../runtime/tla/leaves.ts';

/** For each unlisted error, the listed one that takes its place. */
type Reading = readonly (readonly [unlisted: string, listed: Value])[];

const mostReadings = 64;

export class UnlistedErrors {
  /** By the list in the notation of TLA+. */
  private readonly lists = new Map<
    string,
    { readonly unlisted: string; readonly listed: readonly Value[] }
  >();
  /** The values that have no unlisted error. Most states share them, and a large one takes long to search. */
  private readonly unaffected = new WeakSet<object>();

  /** Returns the text of the unlisted error for a task that lists these. */
  add(listed: readonly Value[]): string {
    const key = listed.map((error) => toTlaString(error)).join();
    const unlisted = this.lists.get(key)?.unlisted ?? `(unlisted error ${this.lists.size + 1})`;
    this.lists.set(key, { unlisted, listed });
    return unlisted;
  }

  /** Each choice of one error from every list. If those are too many, it takes the first of each list, then the second, and so on. */
  readings(): readonly Reading[] {
    const lists = [...this.lists.values()].filter(({ listed }) => listed.length > 0);
    const lengths = lists.map(({ listed }) => listed.length);
    if (lengths.reduce((product, length) => product * length, 1) > mostReadings)
      return Array.from({ length: Math.max(...lengths) }, (_, position) =>
        lists.map(({ unlisted, listed }) => [unlisted, listed[position % listed.length] as Value]),
      );
    let readings: readonly Reading[] = [[]];
    for (const { unlisted, listed } of lists)
      readings = readings.flatMap((others) => listed.map((error): Reading => [...others, [unlisted, error]]));
    return readings;
  }

  read(value: Value, reading: Reading): Value {
    if (typeof value === 'string') return readText(value, reading);
    if (typeof value !== 'object' || isModelValue(value) || this.unaffected.has(value)) return value;
    const readPart = (part: Value): Value => this.read(part, reading);
    const entries = entriesOf(value);
    const result = entries.every(([key]) => readPart(key) === key)
      ? withParts(value, readPart)
      : functionOf(entries.map(([key, part]) => [readPart(key), readPart(part)]));
    if (result === value) this.unaffected.add(value);
    return result;
  }
}

/** The error may also be part of a longer text, as in `"failed: " \o result.error`. */
function readText(text: string, reading: Reading): Value {
  let result = text;
  for (const [unlisted, listed] of reading) {
    if (text === unlisted) return listed;
    const shown = typeof listed === 'string' ? listed : toTlaString(listed);
    result = result.replaceAll(unlisted, () => shown);
  }
  return result;
}

/** If two keys have become one, the function keeps one of their results. */
function functionOf(entries: readonly (readonly [Value, Value])[]): Value {
  return makeFunctionFromEntries(new Map(entries.map((entry) => [toTlaString(entry[0]), entry])).values());
}
