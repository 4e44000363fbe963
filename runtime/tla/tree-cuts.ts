/** Removes many keys from a tree in one operation. The result shares every subtree that lost nothing. */
import { LEAST_ITEMS, branch, floorOf, joined, node, split } from './sorted-tree.ts';
import type { Tree, TreeNode } from './sorted-tree.ts';
import type { Value } from './value.ts';
import { compare, sameValue } from './value.ts';

/** The number of keys that precede a key. O(log n). */
export function rankIn(tree: TreeNode, key: Value): number {
  const floor = floorOf(tree, key);
  if (floor < 0) return 0;
  if (tree.height === 0) return sameValue(tree.keys[floor] as Value, key) ? floor : floor + 1;
  const children = tree.items as readonly TreeNode[];
  let rank = rankIn(children[floor] as TreeNode, key);
  for (let position = 0; position < floor; position++) rank += (children[position] as TreeNode).size;
  return rank;
}

/** The tree without the keys at the positions from `start` to before `end`. O(log n). */
export function cutRange(tree: TreeNode, start: number, end: number): Tree {
  if (end <= 0 || start >= tree.size || start >= end) return tree;
  if (start <= 0 && end >= tree.size) return null;
  if (tree.height === 0) return leafWhere(tree, (position) => position < start || position >= end);
  let next = 0;
  return withChildren(tree, (child) => {
    const offset = next;
    next += child.size;
    return cutRange(child, start - offset, end - offset);
  });
}

/** The tree without those of some strictly increasing keys that it has. A run of its own keys needs no search. */
export function cutKeys(tree: TreeNode, gone: readonly Value[], start = 0, end = gone.length): Tree {
  if (start === end) return tree;
  const { keys } = tree;
  let next = start;
  if (tree.height === 0)
    return leafWhere(tree, (position) => {
      const key = keys[position] as Value;
      if (gone[next] !== key) next = firstFrom(gone, key, next, end);
      if (next === end || !sameValue(gone[next] as Value, key)) return true;
      next += 1;
      return false;
    });
  return withChildren(tree, (child, position) => {
    const first = next;
    const bound = keys[position + 1];
    if (bound === undefined) next = end;
    else next = gone[first + child.size] === bound ? first + child.size : firstFrom(gone, bound, first, end);
    return cutKeys(child, gone, first, next);
  });
}

/** The first position from `start` on whose key does not precede `key`, or else `end`. */
function firstFrom(sorted: readonly Value[], key: Value, start: number, end: number): number {
  let low = start;
  let high = end;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compare(sorted[middle] as Value, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Asks once about each position, in order. */
function leafWhere(leaf: TreeNode, isKept: (position: number) => boolean): Tree {
  const kept: number[] = [];
  for (let position = 0; position < leaf.size; position++) if (isKept(position)) kept.push(position);
  if (kept.length === leaf.size) return leaf;
  if (kept.length === 0) return null;
  const keys = kept.map((position) => leaf.keys[position] as Value);
  return node(
    keys,
    leaf.items === leaf.keys ? keys : kept.map((position) => leaf.items[position] as Value),
    0,
  );
}

/** Replaces each child by what is left of it, which may be lower, or too small for a child. */
function withChildren(parent: TreeNode, restOf: (child: TreeNode, position: number) => Tree): Tree {
  const rests = (parent.items as readonly TreeNode[]).map(restOf);
  if (rests.every((rest, position) => rest === parent.items[position])) return parent;
  let result: Tree = null;
  let siblings: TreeNode[] = [];
  for (const rest of rests) {
    if (rest === null) continue;
    if (rest.height === parent.height - 1 && rest.keys.length >= LEAST_ITEMS) siblings.push(rest);
    else {
      result = concatenated(concatenated(result, treeOf(siblings)), rest);
      siblings = [];
    }
  }
  return concatenated(result, treeOf(siblings));
}

function treeOf(siblings: readonly TreeNode[]): Tree {
  return siblings.length > 1 ? branch(siblings) : (siblings[0] ?? null);
}

/** All keys of `left` precede those of `right`. */
function concatenated(left: Tree, right: Tree): Tree {
  return left === null || right === null ? (left ?? right) : treeOf(glued(left, right));
}

/** One or two nodes as high as the higher tree. The root of the lower one joins a neighbour of its own height. */
function glued(left: TreeNode, right: TreeNode): readonly TreeNode[] {
  if (left.height === right.height) return split(joined(left, right));
  const isLeftHigher = left.height > right.height;
  const children = (isLeftHigher ? left : right).items as readonly TreeNode[];
  const position = isLeftHigher ? children.length - 1 : 0;
  const edge = children[position] as TreeNode;
  const parts = isLeftHigher ? glued(edge, right) : glued(left, edge);
  return split(branch(children.toSpliced(position, 1, ...parts)));
}
