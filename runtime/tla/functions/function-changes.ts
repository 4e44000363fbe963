import { ARRAY_LIMIT, TlaFunction } from './function.ts';
import type { TlaFunctionLike } from './function-like.ts';
import type { Tree, TreeNode } from '../sorted-tree.ts';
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
 * Iterates, in key order, over the elements that differ between two functions. Values are compared by identity, so an
 * equal copy counts as a change. If one function was derived from the other, shared subtrees are skipped and the time
 * depends on the number of changes. Tuples and small functions are compared element by element.
 * @param from Start after this key.
 */
export function changesBetween(before: TlaFunctionLike, after: TlaFunctionLike, from?: Value): NextChange {
  const old = cursorOf(before, from);
  const now = cursorOf(after, from);
  return () => {
    for (;;) {
      if (old instanceof TreeCursor && now instanceof TreeCursor) skipShared(old, now);
      const oldKey = old.key();
      const nowKey = now.key();
      if (oldKey === undefined && nowKey === undefined) return undefined;
      const order = oldKey === undefined ? 1 : nowKey === undefined ? -1 : compare(oldKey, nowKey);
      const earlier = order <= 0 ? old.take() : undefined;
      const later = order >= 0 ? now.take() : undefined;
      if (earlier === later) continue;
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

function cursorOf(f: TlaFunctionLike, from: Value | undefined): Cursor {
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

/**
 * Keeps the unvisited part of a tree on a stack. An entry is either a whole subtree, or a single node whose right
 * subtree is the entry below it.
 */
class TreeCursor implements Cursor {
  private readonly nodes: TreeNode[] = [];
  private readonly whole: boolean[] = [];

  constructor(tree: Tree, from: Value | undefined) {
    let at = tree;
    while (from !== undefined && at !== null) {
      const isAfter = compare(at.key, from) > 0;
      if (isAfter) {
        this.push(at.right, true);
        this.push(at, false);
      }
      at = isAfter ? at.left : at.right;
    }
    this.push(at, true);
  }

  /** The top entry, if it is a whole subtree. */
  subtree(): Tree {
    return this.whole.at(-1) === true ? (this.nodes.at(-1) as TreeNode) : null;
  }

  skip(): void {
    this.nodes.pop();
    this.whole.pop();
  }

  /** Replaces the next subtree by its parts. */
  open(): void {
    const node = this.nodes.at(-1) as TreeNode;
    this.skip();
    this.push(node.right, true);
    this.push(node, false);
    this.push(node.left, true);
  }

  key(): Value | undefined {
    while (this.subtree() !== null) this.open();
    return this.nodes.at(-1)?.key;
  }

  take(): Value {
    const { value } = this.nodes.at(-1) as TreeNode;
    this.skip();
    return value;
  }

  private push(tree: Tree, whole: boolean): void {
    if (tree === null) return;
    this.nodes.push(tree);
    this.whole.push(whole);
  }
}

/**
 * Skips shared subtrees until each cursor is at a single node or at its end. Opening the larger subtree first lines up
 * the shared ones.
 */
function skipShared(a: TreeCursor, b: TreeCursor): void {
  for (;;) {
    const left = a.subtree();
    const right = b.subtree();
    if (left === null && right === null) return;
    if (left === right) {
      a.skip();
      b.skip();
    } else if (right === null || (left !== null && left.size >= right.size)) a.open();
    else b.open();
  }
}
