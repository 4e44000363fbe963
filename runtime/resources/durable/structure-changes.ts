import { emptyTuple, isFunctionLike, isSet, sameValue } from '../../tla/index.ts';
import type { TlaFunctionLike, Value } from '../../tla/index.ts';
import { TlaRecord } from '../../tla/functions/record.ts';
import { changesBetween } from '../../tla/functions/function-changes.ts';
import type { NextChange } from '../../tla/functions/function-changes.ts';

/**
 * A function or record larger than this is stored element by element. Everything else is stored whole. Stored pages rely
 * on that division, so neither this limit may change, nor the values for which `bytesOf` exceeds it.
 */
const largestWholeBytes = 1024;
const bytesPerValue = 8;
/** Each level of nesting adds bytes, so a value with this many is not stored whole, whatever lies below them. */
const deepestCounted = largestWholeBytes / bytesPerValue;

/** The keys that lead to an element. The first is `rootKey`, which selects the whole value. */
export type Path = readonly Value[];
export const rootKey: Value = 0;

/** A change to one element of a stored value. */
export interface Edit {
  /** The path of the enclosing function. Consecutive edits to one function share the array. */
  readonly path: Path;
  readonly key: Value;
  /** The element's value; undefined if it was removed. */
  readonly value: Value | undefined;
  /** The estimated size of a value that is stored whole. */
  readonly bytes: number;
  /** The value that the element had. */
  readonly before: Value | undefined;
}

interface Frame {
  readonly path: Path;
  readonly next: NextChange;
}

/** Yields the edits that turn one value into another, including nested functions. Shared parts are skipped at no cost. */
export class StructureChanges {
  /** The functions that are being compared, the outermost first. */
  private readonly frames: Frame[] = [];
  private readonly inOrder: boolean;

  private constructor(inOrder: boolean) {
    this.inOrder = inOrder;
  }

  /** @param before Undefined if nothing is stored yet. */
  static between(before: Value | undefined, after: Value): StructureChanges {
    const changes = new StructureChanges(true);
    let change = before === after ? undefined : { key: rootKey, before, after };
    changes.frames.push({
      path: [],
      next: () => {
        const only = change;
        change = undefined;
        return only;
      },
    });
    return changes;
  }

  /**
   * Yields edits that restate a value's elements. They never remove an element or empty a function, so they are safe to
   * apply on top of earlier records.
   * @param after Start after the element at this path. If it is empty, copy all elements.
   */
  static copying(value: Value, after: Path): StructureChanges {
    const copy = new StructureChanges(false);
    if (after.length === 0) {
      const all = StructureChanges.between(undefined, value);
      copy.frames.push(...all.frames);
      return copy;
    }
    let inner: Value | undefined = value;
    for (let depth = 1; depth < after.length; depth += 1) {
      const holder: TlaFunctionLike | undefined = inner === undefined ? undefined : storedByElement(inner);
      if (holder === undefined) break;
      const key = after[depth] as Value;
      copy.frames.push({ path: after.slice(0, depth), next: changesBetween(emptyTuple, holder, key) });
      inner = holder.get(key);
    }
    return copy;
  }

  next(): Edit | undefined {
    for (let frame = this.frames.at(-1); frame !== undefined; frame = this.frames.at(-1)) {
      const change = frame.next();
      if (change === undefined) {
        this.frames.pop();
        continue;
      }
      const { key, before, after } = change;
      const { path } = frame;
      if (after === undefined) return { path, key, value: undefined, bytes: bytesPerValue, before };
      const bytes = bytesOf(after);
      const holder = storedByElement(after, bytes);
      if (holder !== undefined) {
        const old = before !== undefined && isFunctionLike(before) ? before.evaluated() : undefined;
        this.frames.push({ path: [...path, key], next: changesBetween(old ?? emptyTuple, holder) });
        if (old === undefined && this.inOrder)
          return { path, key, value: emptyTuple, bytes: bytesPerValue, before };
      } else if (before === undefined || !sameValue(before, after)) {
        return { path, key, value: after, bytes, before };
      }
    }
    return undefined;
  }
}

/** The estimated size of an edit in a record. */
export function bytesOfEdit(edit: Edit): number {
  return bytesOf(edit.key) + edit.bytes;
}

/** The estimated change in the size of the whole value. -Infinity if a function of unknown size was dropped. */
export function growthBy(edit: Edit): number {
  const { key, value, bytes, before } = edit;
  if (before === undefined) return bytesOfEdit(edit);
  const dropped = bytesOf(before);
  if (dropped > largestWholeBytes && isFunctionLike(before)) return -Infinity;
  return (value === undefined ? -bytesOf(key) : bytes) - dropped;
}

/** The function, if its elements are stored one by one. */
export function storedByElement(value: Value, bytes = bytesOf(value)): TlaFunctionLike | undefined {
  if (!isFunctionLike(value) || value.size === Infinity) return undefined;
  return bytes > largestWholeBytes ? value.evaluated() : undefined;
}

/** Estimates a value's size. Inside a function, stops counting soon after `largestWholeBytes`. */
export function bytesOf(value: Value): number {
  return bytesBelow(value, 0);
}

function bytesBelow(value: Value, depth: number): number {
  if (typeof value === 'string') return bytesPerValue + value.length;
  if (typeof value !== 'object' || depth > deepestCounted) return bytesPerValue;
  if (value instanceof TlaRecord) return bytesOfRecord(value, depth);
  if (isSet(value)) return bytesPerValue * (1 + Math.min(value.size, 1 << 20));
  if (!isFunctionLike(value)) return bytesPerValue;
  const { size } = value;
  let bytes = bytesPerValue * (1 + Math.min(size, 1 << 20));
  if (bytes > largestWholeBytes) return bytes;
  const elements = value.evaluated();
  for (let position = 0; position < size && bytes <= largestWholeBytes; position += 1) {
    bytes +=
      bytesBelow(elements.keyAt(position), depth + 1) + bytesBelow(elements.valueAt(position), depth + 1);
  }
  return bytes;
}

/** The same estimate without calls of methods. Most rows of large tables are records. */
function bytesOfRecord({ shape, fields }: TlaRecord, depth: number): number {
  let bytes = bytesPerValue * (1 + fields.length);
  for (let position = 0; position < fields.length && bytes <= largestWholeBytes; position += 1)
    bytes +=
      bytesPerValue +
      (shape.names[position] as string).length +
      bytesBelow(fields[position] as Value, depth + 1);
  return bytes;
}
