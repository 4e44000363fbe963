/**
 * The order in which the check met the elements of a set. It had `{s1, 0, "a"}`, since model values come first, where a
 * program with the string `"s1"` has `{0, "a", "s1"}`. Stored data and messages rely on the canonical order, so that stays.
 * Instead, each operator whose result depends on the order asks here. Without stand-ins, the two orders are the same.
 */
import { TlaRecord } from './functions/record.ts';
import { TlaTuple } from './functions/tuple.ts';
import { EnumeratedSet } from './sets/enumerated-set.ts';
import { TlaSet } from './sets/set.ts';
import type { Site } from './site.ts';
import type { TreeNode } from './sorted-tree.ts';
import { currentStandIns, hasStandIns } from './stand-ins.ts';
import type { StandIns } from './stand-ins.ts';
import { compare, Kind } from './value.ts';
import type { Value } from './value.ts';

/** The first and last element under a node of a large set's tree, in the order of the check. */
interface Extent {
  /** The order depends on them. */
  readonly standIns: StandIns;
  readonly least: Value;
  readonly greatest: Value;
  /** True if its elements have that order in the tree too. */
  readonly isSorted: boolean;
}

/** An element, or a node with its least element. */
interface Part {
  readonly least: Value;
  readonly node?: TreeNode;
}

/** Only larger sets have a tree. */
const mostSortedAtOnce = 32;

/** A loop that takes one element after another from a large set changes only a few nodes each time. */
const extents = new WeakMap<TreeNode, Extent>();

/** All elements of a set, in the order of the check. */
export function elementsAsChecked(set: TlaSet, at?: Site): readonly Value[] {
  return sortedAsChecked(set.toArray(at));
}

/** @param values They are in the canonical order. The result is the same array if the check had that order too. */
export function sortedAsChecked(values: readonly Value[]): readonly Value[] {
  return !hasStandIns() || areSorted(values) ? values : values.toSorted(compareAsChecked);
}

/** True if the canonical order of a set is known to be that of the check. It lists no lazy set, such as `SUBSET S`. */
export function isInCheckedOrder(set: TlaSet): boolean {
  if (!hasStandIns() || set.kind === Kind.Interval) return true;
  if (set instanceof EnumeratedSet)
    return set.size <= mostSortedAtOnce ? areSorted(set.toArray()) : extentOf(set.tree).isSorted;
  if (set.isDeferred) return false;
  const parts = set.parts.filter((part) => part instanceof TlaSet);
  return set.size === Infinity || (parts.length > 0 && parts.every(isInCheckedOrder));
}

/** The first element in the order of the check that passes a test. It opens only the nodes of a tree that it reaches. */
export function findAsChecked(set: TlaSet, test: (element: Value) => boolean, at?: Site): Value | undefined {
  if (!(set instanceof EnumeratedSet) || set.size <= mostSortedAtOnce)
    return elementsAsChecked(set, at).find(test);
  const pending = [partOf(set.tree)];
  for (let part = pending.pop(); part !== undefined; part = pending.pop()) {
    const { least, node } = part;
    if (node === undefined) {
      if (test(least)) return least;
      continue;
    }
    const parts = node.height === 0 ? node.keys.map((key) => ({ least: key })) : childrenOf(node).map(partOf);
    pending.push(...parts.reverse());
    pending.sort((a, b) => compareAsChecked(b.least, a.least));
  }
  return undefined;
}

/** The result is that for the values of the check. The common kinds are compared without building those. */
function compareAsChecked(a: Value, b: Value): number {
  if (a === b) return 0;
  if (typeof a === 'number' && typeof b === 'number') return a < b ? -1 : 1;
  const standIns = currentStandIns() as StandIns;
  const { names } = standIns;
  if (typeof a === 'string' && typeof b === 'string' && names.has(a) === names.has(b)) return compare(a, b);
  if (
    a instanceof TlaRecord &&
    b instanceof TlaRecord &&
    a.shape === b.shape &&
    !a.shape.names.some((name) => names.has(name))
  )
    return compareEach(a.fields, b.fields);
  if (a instanceof TlaTuple && b instanceof TlaTuple)
    return a.length - b.length || compareEach(a.toArray(), b.toArray());
  return compare(standIns.asChecked(a), standIns.asChecked(b));
}

function compareEach(a: readonly Value[], b: readonly Value[]): number {
  for (let position = 0; position < a.length; position += 1) {
    const order = compareAsChecked(a[position] as Value, b[position] as Value);
    if (order !== 0) return order;
  }
  return 0;
}

function areSorted(values: readonly Value[]): boolean {
  for (let position = 1; position < values.length; position += 1)
    if (compareAsChecked(values[position - 1] as Value, values[position] as Value) > 0) return false;
  return true;
}

function childrenOf(node: TreeNode): readonly TreeNode[] {
  return node.items as readonly TreeNode[];
}

function partOf(node: TreeNode): Part {
  return { least: extentOf(node).least, node };
}

function extentOf(node: TreeNode): Extent {
  const standIns = currentStandIns() as StandIns;
  const known = extents.get(node);
  if (known?.standIns === standIns) return known;
  const inner = node.height === 0 ? [] : childrenOf(node).map(extentOf);
  const ends: Value[] = [];
  for (const { least, greatest } of inner) ends.push(least, greatest);
  const given = node.height === 0 ? node.keys : ends;
  const sorted = sortedAsChecked(given);
  const isSorted = sorted === given && inner.every((one) => one.isSorted);
  const extent = { standIns, least: sorted[0] as Value, greatest: sorted.at(-1) as Value, isSorted };
  extents.set(node, extent);
  return extent;
}
