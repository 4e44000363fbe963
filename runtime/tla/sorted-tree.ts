import { equals } from './equality.ts';
import type { Site } from './site.ts';
import type { Value } from './value.ts';
import { compare } from './value.ts';

/**
 * A node of a persistent B+ tree in the canonical order of values, behind large sets and functions. A hash trie would
 * not do, because that order (CHOOSE, enumeration, equality, printing) and the check that elements are comparable need
 * neighbours. A binary tree takes three times the memory, and misses the cache at every level.
 */
export interface TreeNode {
  /** The keys of a leaf, or the least key of each child. Never empty. Updates share it while it stays the same. */
  readonly keys: readonly Value[];
  /** The values of a leaf, or the children. In a leaf of a set, this is the same array as `keys`. */
  readonly items: readonly (Value | TreeNode)[];
  /** The number of keys in all its leaves. */
  readonly size: number;
  /** 0 for a leaf. */
  readonly height: number;
}
export type Tree = TreeNode | null;

type Items = TreeNode['items'];

const MOST_ITEMS = 32;
/** Holds for all nodes but the root. */
export const LEAST_ITEMS = MOST_ITEMS / 4;

export function node(keys: readonly Value[], items: Items, height: number): TreeNode {
  let size = items.length;
  if (height > 0) for (const child of items) size += (child as TreeNode).size - 1;
  return { keys, items, size, height };
}

export function branch(children: readonly TreeNode[]): TreeNode {
  const keys = children.map((child) => child.keys[0] as Value);
  return node(keys, children, (children[0] as TreeNode).height + 1);
}

/** A node with the items from `start` to before `end`. */
function part(keys: readonly Value[], items: Items, height: number, start: number, end: number): TreeNode {
  const own = keys.slice(start, end);
  return node(own, items === keys ? own : items.slice(start, end), height);
}

/** The node itself, or its halves if it has too many items. */
export function split(full: TreeNode): readonly TreeNode[] {
  const { keys, items, height } = full;
  if (keys.length <= MOST_ITEMS) return [full];
  const middle = keys.length >> 1;
  return [part(keys, items, height, 0, middle), part(keys, items, height, middle, keys.length)];
}

export function joined(left: TreeNode, right: TreeNode): TreeNode {
  const keys = left.keys.concat(right.keys);
  const isSet = left.items === left.keys && right.items === right.keys;
  return node(keys, isSet ? keys : left.items.concat(right.items), left.height);
}

/** Replaces one child. */
function withChild(parent: TreeNode, position: number, child: TreeNode, growth: number): TreeNode {
  const least = child.keys[0] as Value;
  const items = parent.items.slice();
  items[position] = child;
  const keys = Object.is(least, parent.keys[position]) ? parent.keys : parent.keys.with(position, least);
  return { keys, items, size: parent.size + growth, height: parent.height };
}

/** If either string lacks these code units, JavaScript's `<` orders them by code point, much faster than a loop. */
const HIGH_UNITS = /[\ud800-\uffff]/;

function isPlainString(key: Value): boolean {
  return typeof key === 'string' && !HIGH_UNITS.test(key);
}

function isBefore(key: Value, isPlain: boolean, other: Value): boolean {
  if (typeof key === 'number' && typeof other === 'number') return key < other;
  return isPlain && typeof other === 'string' ? (key as string) < other : compare(key, other) < 0;
}

/** The position of the last key that is not after `key`, or -1. */
export function floorOf({ keys }: TreeNode, key: Value, isPlain = isPlainString(key)): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(key, isPlain, keys[middle] as Value)) high = middle;
    else low = middle + 1;
  }
  return low - 1;
}

function isAt(leaf: TreeNode, position: number, key: Value): boolean {
  const other = leaf.keys[position] as Value;
  return key === other || (typeof key === 'object' && compare(key, other) === 0);
}

/**
 * The result of a search: the key's place in its leaf in six bits, and in five more for each level above, the child that
 * leads there. Further operations on that key and tree follow it without comparisons.
 */
export type Route = number;
/** Higher levels do not fit a small integer, and are searched again. */
const ROUTED_HEIGHT = 5;

export function routeTo(tree: Tree, key: Value): Route {
  if (tree === null) return 0;
  const isPlain = isPlainString(key);
  for (let at = tree, route = 0; ;) {
    const floor = floorOf(at, key, isPlain);
    if (floor < 0 || at.height === 0) return route | (floor + 1);
    if (at.height <= ROUTED_HEIGHT) route |= floor << (1 + 5 * at.height);
    at = at.items[floor] as TreeNode;
  }
}

/** Like `floorOf`, but above the leaves, a key before all others belongs to the first child. */
function positionOn(route: Route, at: TreeNode, key: Value): number {
  const { height } = at;
  if (height === 0) return (route & 63) - 1;
  return height <= ROUTED_HEIGHT ? (route >> (1 + 5 * height)) & 31 : Math.max(floorOf(at, key), 0);
}

/** The value at a key, or undefined. */
export function lookUp(tree: Tree, key: Value, route = routeTo(tree, key)): Value | undefined {
  for (let at = tree; at !== null;) {
    const position = positionOn(route, at, key);
    if (position < 0) break;
    if (at.height === 0) return isAt(at, position, key) ? (at.items[position] as Value) : undefined;
    at = at.items[position] as TreeNode;
  }
  return undefined;
}

/**
 * Throws if an absent key is incomparable with its neighbours. Incomparable keys are adjacent in the canonical order if
 * there are any.
 */
export function checkComparable(tree: Tree, key: Value, site?: Site, route = routeTo(tree, key)): void {
  let next: Value | undefined;
  for (let at = tree; at !== null;) {
    const position = positionOn(route, at, key);
    next = at.keys[position + 1] ?? next;
    if (position < 0) break;
    if (at.height === 0) equals(key, at.keys[position] as Value, site);
    at = at.height === 0 ? null : (at.items[position] as TreeNode);
  }
  if (next !== undefined) equals(key, next, site);
}

/** The tree with a key that it did not have. */
export function insertKey(tree: Tree, key: Value, value: Value, route = routeTo(tree, key)): TreeNode {
  if (tree === null) return node([key], [value], 0);
  const root = inserted(tree, key, value, route);
  return root.keys.length > MOST_ITEMS ? branch(split(root)) : root;
}

/** The result may have one item too many. */
function inserted(at: TreeNode, key: Value, value: Value, route: Route): TreeNode {
  const position = positionOn(route, at, key);
  if (at.height === 0) {
    const keys = at.keys.toSpliced(position + 1, 0, key);
    const isSet = at.items === at.keys && value === key;
    return node(keys, isSet ? keys : at.items.toSpliced(position + 1, 0, value), 0);
  }
  const children = at.items as readonly TreeNode[];
  const child = inserted(children[position] as TreeNode, key, value, route);
  if (child.keys.length <= MOST_ITEMS) return withChild(at, position, child, 1);
  // `branch` would visit all the other children, and miss the cache for each.
  const [left, right] = split(child) as [TreeNode, TreeNode];
  const keys = at.keys.toSpliced(position, 1, left.keys[0] as Value, right.keys[0] as Value);
  return { keys, items: children.toSpliced(position, 1, left, right), size: at.size + 1, height: at.height };
}

/** The tree with another value at a key, or null if the key is absent. */
export function replaceValue(tree: TreeNode, key: Value, value: Value, route = routeTo(tree, key)): Tree {
  const { keys, size, height } = tree;
  const position = positionOn(route, tree, key);
  if (position < 0 || (height === 0 && !isAt(tree, position, key))) return null;
  const item = height === 0 ? value : replaceValue(tree.items[position] as TreeNode, key, value, route);
  if (item === null) return null;
  const items = tree.items.slice();
  items[position] = item;
  return { keys, items, size, height };
}

/** The tree without a key that it has. */
export function removeKey(tree: TreeNode, key: Value, route = routeTo(tree, key)): Tree {
  if (tree.size === 1) return null;
  const root = removed(tree, key, route);
  return root.height > 0 && root.items.length === 1 ? (root.items[0] as TreeNode) : root;
}

/** The result may have one item too few. */
function removed(at: TreeNode, key: Value, route: Route): TreeNode {
  const position = positionOn(route, at, key);
  if (at.height === 0) {
    const keys = at.keys.toSpliced(position, 1);
    return node(keys, at.items === at.keys ? keys : at.items.toSpliced(position, 1), 0);
  }
  const children = at.items as readonly TreeNode[];
  const child = removed(children[position] as TreeNode, key, route);
  if (child.keys.length >= LEAST_ITEMS) return withChild(at, position, child, -1);
  const pair =
    position === 0
      ? joined(child, children[1] as TreeNode)
      : joined(children[position - 1] as TreeNode, child);
  return branch(children.toSpliced(Math.max(position - 1, 0), 2, ...split(pair)));
}

/** The tree with further keys, which are strictly increasing and follow all of its own. O(log n) besides these. */
export function appendSorted(tree: TreeNode, keys: readonly Value[], values: Items): TreeNode {
  return rootOver(appended(tree, keys, values));
}

function appended(at: TreeNode, keys: readonly Value[], values: Items): readonly TreeNode[] {
  if (at.height === 0) return nodesOf(at.keys.concat(keys), at.items.concat(values), 0);
  const children = at.items as readonly TreeNode[];
  const last = children.length - 1;
  const tail = appended(children[last] as TreeNode, keys, values);
  if (tail.length === 1) return [withChild(at, last, tail[0] as TreeNode, keys.length)];
  return parentsOf(children.slice(0, last).concat(tail));
}

/** A tree of keys that are strictly increasing, at least one. `values[i]` belongs to `keys[i]`. O(n). */
export function treeFromSorted(keys: readonly Value[], values: Items): TreeNode {
  return rootOver(nodesOf(keys, values, 0));
}

/** Divides items evenly among as few nodes as possible. */
function nodesOf(keys: readonly Value[], items: Items, height: number): readonly TreeNode[] {
  const count = Math.ceil(keys.length / MOST_ITEMS);
  const startOf = (index: number): number => Math.floor((index * keys.length) / count);
  const nodes: TreeNode[] = [];
  for (let index = 0; index < count; index++)
    nodes.push(part(keys, items, height, startOf(index), startOf(index + 1)));
  return nodes;
}

function parentsOf(children: readonly TreeNode[]): readonly TreeNode[] {
  const { keys, height } = branch(children);
  return nodesOf(keys, children, height);
}

function rootOver(nodes: readonly TreeNode[]): TreeNode {
  return nodes.length === 1 ? (nodes[0] as TreeNode) : rootOver(parentsOf(nodes));
}

/** Visits the leaves in order until `visit` returns true, like `Array.some`. */
export function someLeaf(tree: Tree, visit: (leaf: TreeNode) => boolean): boolean {
  if (tree === null) return false;
  return tree.height === 0 ? visit(tree) : tree.items.some((child) => someLeaf(child as TreeNode, visit));
}

/** All keys, or all values, in order. */
export function listTree(tree: Tree, column: 'keys' | 'items'): Value[] {
  const all: Value[] = [];
  someLeaf(tree, (leaf) => {
    for (const value of leaf[column]) all.push(value as Value);
    return false;
  });
  return all;
}

/** The key, or the value, at a position below the size. */
export function treeAt(tree: TreeNode, column: 'keys' | 'items', position: number): Value {
  let at = tree;
  let rest = position;
  while (at.height > 0) {
    const children = at.items as readonly TreeNode[];
    let index = 0;
    for (at = children[0] as TreeNode; rest >= at.size; at = children[++index] as TreeNode) rest -= at.size;
  }
  return at[column][rest] as Value;
}
