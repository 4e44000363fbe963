import { describe, expect, it } from 'vitest';
import type { Tree, TreeNode } from '../../../runtime/tla/sorted-tree.ts';
import {
  appendSorted,
  branch,
  checkComparable,
  insertKey,
  listTree,
  lookUp,
  removeKey,
  replaceValue,
  treeAt,
  treeFromSorted,
} from '../../../runtime/tla/sorted-tree.ts';
import { cutKeys, cutRange, rankIn } from '../../../runtime/tla/tree-cuts.ts';
import { TlaFunction } from '../../../runtime/tla/functions/function.ts';
import { interval } from '../../../runtime/tla/integers.ts';
import { makeRestriction } from '../../../runtime/tla/removals.ts';
import { difference } from '../../../runtime/tla/sets/operators.ts';
import { compare, makeSet, makeTuple } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { seededRandom } from '../../seeded-random.ts';

function nodesOf(tree: Tree): TreeNode[] {
  if (tree === null) return [];
  return tree.height === 0 ? [tree] : [tree, ...(tree.items as TreeNode[]).flatMap(nodesOf)];
}

function isWellFormed(node: TreeNode, isRoot: boolean): boolean {
  const { keys, items, size, height } = node;
  const least = !isRoot ? 8 : height > 0 ? 2 : 1;
  if (keys.length !== items.length || keys.length < least || keys.length > 32) return false;
  if (height === 0) return size === keys.length;
  const children = items as TreeNode[];
  return (
    size === children.reduce((sum, child) => sum + child.size, 0) &&
    children.every(
      (child, i) => child.height === height - 1 && child.keys[0] === keys[i] && isWellFormed(child, false),
    )
  );
}

const evens = (length: number): number[] => Array.from({ length }, (_, i) => 2 * i);

describe('a persistent tree', () => {
  it('is searched and changed above the height that a route covers', () => {
    const built = (height: number, first: number): TreeNode =>
      height === 0
        ? treeFromSorted([first], [first])
        : branch([built(height - 1, first), built(height - 1, first + 2 ** height)]);
    const tree = built(7, 0);
    const keys = evens(128);
    expect(keys.map((key) => lookUp(tree, key))).toEqual(keys);
    const grown = keys.reduce((before, key) => insertKey(before, key - 1, 0), tree);
    expect(listTree(grown, 'keys')).toEqual(keys.flatMap((key) => [key - 1, key]));
  });

  it.each<[string, (n: number) => Value]>([
    ['integers', (n) => n],
    ['strings', (n) => `${['a', '\u{1f600}', '\ufffd'][n % 3]}${n}`],
    ['tuples', (n) => makeTuple(n)],
  ])('of %s behaves like a Map, and stays balanced while it grows and shrinks', (_, keyOf) => {
    const random = seededRandom(83);
    const map = new Map<number, number>();
    let tree: Tree = null;
    const change = (n: number, value: number | undefined): void => {
      const key = keyOf(n);
      if (lookUp(tree, key) !== map.get(n)) expect.fail(`wrong value at ${n}`);
      if (value === undefined) tree = map.delete(n) ? removeKey(tree as TreeNode, key) : tree;
      else {
        tree = (tree && replaceValue(tree, key, value)) ?? insertKey(tree, key, value);
        map.set(n, value);
      }
    };
    for (const share of [1, 0.9, 0.9, 0.5, 0.1, 0.1, 0.02]) {
      for (let step = 0; step < 3000; step += 1)
        change(Math.floor(random() * 2500), random() < share ? step : undefined);
      const entries = [...map]
        .map(([n, value]) => [keyOf(n), value] as const)
        .sort(([a], [b]) => compare(a, b));
      const root = tree as unknown as TreeNode;
      expect(isWellFormed(root, true)).toBe(true);
      expect(listTree(root, 'keys').map(String)).toEqual(entries.map(([key]) => String(key)));
      expect(entries.map((_entry, i) => treeAt(root, 'items', i))).toEqual(entries.map(([, value]) => value));
    }
    for (const n of [...map.keys()]) change(n, undefined);
    expect(tree).toBeNull();
  });

  it.each([1, 32, 33, 1024, 1025])('is built from %i sorted keys', (length) => {
    const tree = treeFromSorted(evens(length), evens(length));
    expect(isWellFormed(tree, true)).toBe(true);
    expect(listTree(tree, 'items')).toEqual(evens(length));
  });

  it('stays balanced as a window that slides in steps of any size', () => {
    const random = seededRandom(84);
    let first = 0;
    let next = 1;
    let tree = treeFromSorted([0], [0]);
    for (let step = 0; step < 600; step += 1) {
      const count = Math.floor(4_000 ** random());
      if (random() < 0.5) {
        const keys = Array.from({ length: count }, () => next++);
        tree = appendSorted(
          tree,
          keys,
          keys.map((key) => 2 * key),
        );
      } else {
        tree = cutRange(tree, 0, count % (next - first)) as TreeNode;
        first += count % (next - first);
      }
      const isRight =
        listTree(tree, 'keys').every((key, at) => key === first + at) &&
        listTree(tree, 'items').every((value, at) => value === 2 * (first + at));
      expect([tree.size, isRight, isWellFormed(tree, true)]).toEqual([next - first, true, true]);
    }
  });

  it('stays balanced when ranges and scattered keys are cut out', () => {
    const random = seededRandom(85);
    for (let round = 0; round < 80; round += 1) {
      let keys = evens(Math.ceil(40_000 ** random()));
      let tree: Tree = treeFromSorted(keys, keys.map(String));
      for (let step = 0; step < 5 && tree !== null; step += 1) {
        const start = Math.floor(keys.length ** random()) - 1;
        const range = keys.slice(start, keys.length + 1 - Math.floor(keys.length ** random()));
        const share = [1, 1, 0.999, 0.9, 0.5, 0.01][Math.floor(6 * random())] as number;
        // The tree has no odd keys.
        const gone = new Set(range.map((key) => (random() < share ? key : key + 1)));
        expect([0, 1].map((more) => rankIn(tree as TreeNode, (keys[start] as number) + more))).toEqual([
          start,
          start + 1,
        ]);
        tree = share === 1 ? cutRange(tree, start, start + range.length) : cutKeys(tree, [...gone]);
        keys = keys.filter((key) => !gone.has(key));
        expect([listTree(tree, 'keys').join(), listTree(tree, 'items').join()]).toEqual([
          keys.join(),
          keys.join(),
        ]);
        expect(tree === null || isWellFormed(tree, true)).toBe(true);
      }
    }
  });

  it('lets a function lose a range of keys without visiting the others', () => {
    const keys = Array.from({ length: 20_000 }, (_, n) => n);
    const f = TlaFunction.of(keys, keys.map(String));
    const known = new Set(nodesOf(f.tree));
    const outer = keys.toSpliced(5_000, 10_000);
    for (const [set, kept] of [
      [difference(f.domain(), interval(5_000, 14_999)), outer],
      [difference(f.domain(), makeSet([-1, ...keys.slice(5_000, 15_000)])), outer],
      [interval(5_000, 14_999), keys.slice(5_000, 15_000)],
    ] as const) {
      const rest = makeRestriction(
        set,
        () => f,
        () => expect.fail('a key was visited'),
      ) as TlaFunction;
      expect(rest.values().join()).toBe(kept.join());
      expect(nodesOf(rest.tree).filter((node) => !known.has(node)).length).toBeLessThan(12);
    }
    expect(f.withoutFirst(7).keyAt(0)).toBe(keys[7]);
    expect(() => difference(f.domain(), makeSet(keys.map(String)))).toThrow();
  });

  it('copies only one path in an update', () => {
    const keys = evens(100_000);
    const tree = treeFromSorted(keys, keys);
    const known = new Set(nodesOf(tree));
    for (const changed of [insertKey(tree, 77_777, 0), removeKey(tree, 77_778), replaceValue(tree, 2, 0)])
      expect(nodesOf(changed).filter((node) => !known.has(node)).length).toBeLessThan(9);
  });

  it('stores the elements of a set once', () => {
    const keys = evens(100);
    let tree = treeFromSorted(keys, keys);
    for (let n = 1; n < 200; n += 2) tree = removeKey(insertKey(tree, n, n), n - 1) as TreeNode;
    expect(nodesOf(tree).filter((node) => node.height === 0 && node.items !== node.keys)).toEqual([]);
  });

  it('finds an incomparable neighbour on either side', () => {
    const tree = treeFromSorted(evens(2000), evens(2000));
    expect(() => checkComparable(tree, true)).toThrow();
    expect(() => checkComparable(tree, 'a')).toThrow();
    expect(() => checkComparable(tree, 63)).not.toThrow();
  });
});
