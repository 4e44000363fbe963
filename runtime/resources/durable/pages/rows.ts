import { canonicalFunction, compare, emptyTuple, sameValue } from '../../../tla/index.ts';
import type { TlaFunctionLike, Value } from '../../../tla/index.ts';
import { changesBetween } from '../../../tla/functions/function-changes.ts';
import type { NextChange } from '../../../tla/functions/function-changes.ts';
import { TlaRecord } from '../../../tla/functions/record.ts';
import { bytesOf, rootKey, storedByElement } from '../structure-changes.ts';
import type { Path } from '../structure-changes.ts';

/** Trees may be equal without sharing nodes. One in so many of their rows then counts as changed, which bounds each step. */
const mostSkipped = 2048;
/** A record of primitives up to this size is one row. Tables hold many such records. Stored pages rely on this limit. */
const largestFlatBytes = 4096;

/** The place of an element: the path of its function, and its key there. */
export interface Place {
  readonly path: Path;
  readonly key: Value;
}

/** An element that is stored whole. */
export interface Row extends Place {
  /** Undefined if it was removed. */
  readonly value: Value | undefined;
  /** The estimated size of the key, and of the larger of its old and new value. */
  readonly bytes: number;
}

/** Orders places as a walk through the value meets them. A function comes before its elements. */
export function comparePlaces(a: Place, b: Place): number {
  if (a.path === b.path) return compare(a.key, b.key);
  const shared = Math.min(a.path.length, b.path.length);
  for (let depth = 0; depth <= shared; depth += 1) {
    const order = compare(keyAt(a, depth), keyAt(b, depth));
    if (order !== 0) return order;
  }
  return a.path.length - b.path.length;
}

function keyAt({ path, key }: Place, depth: number): Value {
  return depth < path.length ? (path[depth] as Value) : key;
}

/** The size of a record of primitives, and Infinity for any other value. */
function flatBytesOf(value: Value): number {
  if (!(value instanceof TlaRecord)) return Infinity;
  let bytes = 0;
  for (const name of value.shape.names) bytes += bytesOf(name);
  for (const field of value.fields) bytes += typeof field === 'object' ? Infinity : bytesOf(field);
  return bytes;
}

/** The size of an element that is one row, or else the function whose elements have rows of their own. */
function layoutOf(value: Value | undefined): number | TlaFunctionLike {
  if (value === undefined) return 0;
  const bytes = bytesOf(value);
  const elements = storedByElement(value, bytes);
  if (elements === undefined) return bytes;
  const flatBytes = flatBytesOf(elements);
  return flatBytes <= largestFlatBytes ? flatBytes : elements;
}

function elementsOf(layout: number | TlaFunctionLike): TlaFunctionLike {
  return typeof layout === 'number' ? emptyTuple : layout;
}

/** Yields, in order, the rows in which two values differ. Shared parts are skipped at no cost. */
export class RowChanges {
  /** The functions that are being compared, the outermost first. */
  private readonly frames: { readonly path: Path; readonly next: NextChange }[] = [];

  /**
   * @param before Undefined to get all rows.
   * @param from Start after this place.
   */
  constructor(before: Value | undefined, after: Value, from?: Place) {
    let old = before === undefined ? emptyTuple : canonicalFunction([rootKey], [before]);
    let now = canonicalFunction([rootKey], [after]);
    let path: Path = [];
    for (const key of from === undefined ? [] : [...from.path, from.key]) {
      this.frames.push({ path, next: changesBetween(old, now, key, mostSkipped) });
      old = elementsOf(layoutOf(old.get(key)));
      now = elementsOf(layoutOf(now.get(key)));
      path = [...path, key];
      if (old === now) return;
    }
    this.frames.push({ path, next: changesBetween(old, now, undefined, mostSkipped) });
  }

  next(): Row | undefined {
    for (let frame = this.frames.at(-1); frame !== undefined; frame = this.frames.at(-1)) {
      const change = frame.next();
      if (change === undefined) {
        this.frames.pop();
        continue;
      }
      const { key, before, after } = change;
      const { path } = frame;
      const old = layoutOf(before);
      const now = layoutOf(after);
      if (typeof old !== 'number' || typeof now !== 'number')
        this.frames.push({
          path: [...path, key],
          next: changesBetween(elementsOf(old), elementsOf(now), undefined, mostSkipped),
        });
      const had = typeof old === 'number' ? before : undefined;
      const value = typeof now === 'number' ? after : undefined;
      const bytes =
        bytesOf(key) + Math.max(typeof old === 'number' ? old : 0, typeof now === 'number' ? now : 0);
      if (value !== undefined && had === value) return { path, key, value, bytes: bytes + mostSkipped };
      if (had === undefined || value === undefined ? had === value : sameValue(had, value)) continue;
      return { path, key, value, bytes };
    }
    return undefined;
  }
}

/** True if the rows in which two values differ exceed `bytes`. Looks no further than that. */
export function differByMore(before: Value | undefined, after: Value, bytes: number): boolean {
  const changes = new RowChanges(before, after);
  let left = bytes;
  for (let row = changes.next(); row !== undefined && left >= 0; row = changes.next()) left -= row.bytes;
  return left < 0;
}
