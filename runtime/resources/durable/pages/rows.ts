import { canonicalFunction, compare, emptyTuple, sameValue } from '../../../tla/index.ts';
import type { TlaFunctionLike, Value } from '../../../tla/index.ts';
import { changesBetween } from '../../../tla/functions/function-changes.ts';
import type { NextChange } from '../../../tla/functions/function-changes.ts';
import { bytesOf, rootKey, storedByElement } from '../structure-changes.ts';
import type { Path } from '../structure-changes.ts';

/** Trees may be equal without sharing nodes. One in so many of their rows then counts as changed, which bounds each step. */
const mostSkipped = 2048;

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

function elementsOf(value: Value | undefined): TlaFunctionLike {
  return (value === undefined ? undefined : storedByElement(value)) ?? emptyTuple;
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
      [old, now, path] = [elementsOf(old.get(key)), elementsOf(now.get(key)), [...path, key]];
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
      const oldBytes = before === undefined ? 0 : bytesOf(before);
      const newBytes = after === undefined ? 0 : bytesOf(after);
      const old = before === undefined ? undefined : storedByElement(before, oldBytes);
      const now = after === undefined ? undefined : storedByElement(after, newBytes);
      if (old !== undefined || now !== undefined)
        this.frames.push({
          path: [...path, key],
          next: changesBetween(old ?? emptyTuple, now ?? emptyTuple, undefined, mostSkipped),
        });
      const had = old === undefined ? before : undefined;
      const value = now === undefined ? after : undefined;
      if (value !== undefined && had === value)
        return { path, key, value, bytes: bytesOf(key) + newBytes + mostSkipped };
      if (had === undefined || value === undefined ? had === value : sameValue(had, value)) continue;
      const bytes = Math.max(had === undefined ? 0 : oldBytes, value === undefined ? 0 : newBytes);
      return { path, key, value, bytes: bytesOf(key) + bytes };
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
