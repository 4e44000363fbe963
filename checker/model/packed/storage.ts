import type { ModelVariable } from '../../../compiler/internals.ts';
import { makeSet } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { OwnedVariable } from '../machine/machine.ts';
import type { RowLayout } from '../rows/index.ts';
import { pack } from '../words/packing.ts';
import type { Word } from '../words/word.ts';

/** Locates a variable that a row stores element by element: a split function, or a variable that each process has. */
export interface Storage {
  readonly keys: readonly Value[];
  readonly domain: Word;
  /** The part of each element. */
  readonly parts: Int32Array;
  /** For a split function: the part that is ABSENT for as long as the function has the expected domain. */
  readonly whole?: number;
  /** For a variable of processes: the slot of each element. */
  readonly slots?: Int32Array;
  /** True if elements are split in turn, so that they have to be read through `slots`. */
  readonly isNested: boolean;
}

/** Undefined for a variable that takes one part. */
export function storageOf(
  { place }: ModelVariable,
  owners: OwnedVariable | undefined,
  rows: RowLayout,
): Storage | undefined {
  const domainOf = (keys: readonly Value[]): Word => rows.heap.pin(pack(rows.heap, makeSet(keys)));
  if (place.kind === 'shared') {
    const keys = rows.keysOf(place.slot);
    if (keys.length === 0) return undefined;
    const whole = rows.firstPart(place.slot);
    const parts = Int32Array.from(keys, (_, index) => whole + 1 + index);
    return { keys, domain: domainOf(keys), parts, whole, isNested: false };
  }
  const { keys, slots } = owners as OwnedVariable;
  return {
    keys,
    domain: domainOf(keys),
    parts: Int32Array.from(slots, (slot) => rows.firstPart(slot)),
    slots: Int32Array.from(slots),
    isNested: slots.some((slot) => rows.partCount(slot) > 1),
  };
}

/** The code of `table[index]`. Most tables are arithmetic progressions, which need no look-up. */
export function entryOf(table: Int32Array, index: string, nameOf: (table: Int32Array) => string): string {
  const [first = 0, second = 0] = table;
  const step = second - first;
  if (table[Number(index)] !== undefined) return String(table[Number(index)]);
  return table.every((entry, at) => entry === first + at * step)
    ? `${first} + ${index} * ${step}`
    : `${nameOf(table)}[${index}]`;
}
