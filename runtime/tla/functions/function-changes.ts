import { ARRAY_LIMIT, TlaFunction } from './function.ts';
import type { TlaFunctionLike } from './function-like.ts';
import { floorOf } from '../sorted-tree.ts';
import type { TreeNode } from '../sorted-tree.ts';
import type { Value } from '../value.ts';
import { compare } from '../value.ts';

/** An element that two functions do not share: added if `before` is undefined, removed if `after` is. */
export interface ElementChange {
  readonly key: Value;
  readonly before: Value | undefined;
  readonly after: Value | undefined;
}

/** The next change; undefined after the last. */
export type NextChange = () => ElementChange | undefined;

/**
 * Iterates, in key order, over the elements that differ between two functions or trees. Values are compared by identity, so an
 * equal copy counts as a change. If one function was derived from the other, shared subtrees are skipped and the time
 * depends on the number of changes. Tuples and small functions are compared element by element.
 * @param from Start after this key.
 * @param mostSkipped Bounds the time of a call. After so many equal elements of trees, it gives the next even if it is equal.
 */
export function changesBetween(
  before: TlaFunctionLike | TreeNode,
  after: TlaFunctionLike | TreeNode,
  from?: Value,
  mostSkipped = Infinity,
): NextChange {
  const old = cursorOf(before, from);
  const now = cursorOf(after, from);
  return () => {
    for (let left = Math.min(mostSkipped, 2 ** 30 - 1); ;) {
      const areTrees = old instanceof TreeCursor && now instanceof TreeCursor;
      if (areTrees) left = skipShared(old, now, left - 1);
      const oldKey = old.key();
      const nowKey = now.key();
      if (oldKey === undefined && nowKey === undefined) return undefined;
      const order = oldKey === undefined ? 1 : nowKey === undefined ? -1 : compare(oldKey, nowKey);
      const earlier = order <= 0 ? old.take() : undefined;
      const later = order >= 0 ? now.take() : undefined;
      if (earlier === later && left > 0) continue;
      return { key: (order <= 0 ? oldKey : nowKey) as Value, before: earlier, after: later };
    }
  };
}

/** A forward cursor over the elements of a function. */
interface Cursor {
  /** Key of the next element; undefined at the end. */
  key(): Value | undefined;
  /** Returns the value of the next element and advances. */
  take(): Value;
}

function cursorOf(f: TlaFunctionLike | TreeNode, from: Value | undefined): Cursor {
  if ('height' in f) return new TreeCursor(f, from);
  return f instanceof TlaFunction && f.size > ARRAY_LIMIT
    ? new TreeCursor(f.tree, from)
    : new PositionCursor(f, from);
}

class PositionCursor implements Cursor {
  private readonly f: TlaFunctionLike;
  private position = 0;

  constructor(f: TlaFunctionLike, from: Value | undefined) {
    this.f = f;
    if (from === undefined) return;
    let end = f.size;
    while (this.position < end) {
      const middle = (this.position + end) >>> 1;
      if (compare(f.keyAt(middle), from) <= 0) this.position = middle + 1;
      else end = middle;
    }
  }

  key(): Value | undefined {
    return this.position < this.f.size ? this.f.keyAt(this.position) : undefined;
  }

  take(): Value {
    this.position += 1;
    return this.f.valueAt(this.position - 1);
  }
}

/** Walks through one leaf at a time. The subtrees after it wait on a stack. */
class TreeCursor implements Cursor {
  readonly later: TreeNode[] = [];
  keys: readonly Value[] = [];
  values: readonly Value[] = [];
  position = 0;

  constructor(tree: TreeNode, from: Value | undefined) {
    this.later.push(tree);
    if (from === undefined) return;
    for (let top = tree; ; top = this.later.at(-1) as TreeNode) {
      const floor = floorOf(top, from);
      this.open(top.height === 0 ? floor + 1 : Math.max(floor, 0));
      if (top.height === 0) return;
    }
  }

  get isInLeaf(): boolean {
    return this.position < this.keys.length;
  }

  /** Replaces the next subtree by its items from `start` on. */
  open(start = 0): void {
    const { keys, items, height } = this.later.pop() as TreeNode;
    if (height > 0) {
      for (let index = items.length - 1; index >= start; index--) this.later.push(items[index] as TreeNode);
      return;
    }
    this.keys = keys;
    this.values = items as readonly Value[];
    this.position = start;
  }

  key(): Value | undefined {
    while (!this.isInLeaf && this.later.length > 0) this.open();
    return this.isInLeaf ? this.keys[this.position] : undefined;
  }

  take(): Value {
    return this.values[this.position++] as Value;
  }
}

/**
 * Skips shared subtrees and shared elements, and returns how many of `most` steps are left. Opening the higher subtree first
 * lines up the shared ones.
 */
function skipShared(a: TreeCursor, b: TreeCursor, most: number): number {
  for (let rest = most; rest > 0; rest -= 1) {
    if (a.isInLeaf || b.isInLeaf) {
      if (a.key() === undefined || b.key() === undefined) return rest;
      rest -= skipInLeaves(a, b);
      if (a.isInLeaf && b.isInLeaf) return rest;
      continue;
    }
    const left = a.later.at(-1);
    const right = b.later.at(-1);
    if (left === undefined || right === undefined) return rest;
    if (
      left === right ||
      (left.height > 0 && left.height === right.height && left.items.length === right.items.length)
    ) {
      a.later.pop();
      b.later.pop();
      for (let index = left === right ? -1 : left.items.length - 1; index >= 0; index--) {
        if (Object.is(left.items[index], right.items[index])) continue;
        a.later.push(left.items[index] as TreeNode);
        b.later.push(right.items[index] as TreeNode);
      }
      continue;
    }
    if (left.height >= right.height) a.open();
    if (right.height >= left.height) b.open();
  }
  return 0;
}

/** Skips to the first difference or the end of a leaf, and returns the number of skipped elements. */
function skipInLeaves(a: TreeCursor, b: TreeCursor): number {
  const shift = b.position - a.position;
  const end = Math.min(a.keys.length, b.keys.length - shift);
  const haveSameKeys = a.keys === b.keys && shift === 0;
  let at = a.position;
  // `===` reads the objects even if they are the same, which misses the cache for each element of a large tree.
  while (
    at < end &&
    (haveSameKeys || Object.is(a.keys[at], b.keys[at + shift])) &&
    Object.is(a.values[at], b.values[at + shift])
  )
    at += 1;
  const skipped = at - a.position;
  a.position = at;
  b.position = at + shift;
  return skipped;
}
