/**
 * The order in which the check met the elements of a set. It had `{s1, 0, "a"}`, since model values come first, where a
 * program with the string `"s1"` has `{0, "a", "s1"}`. Stored data and messages rely on the canonical order, so that stays.
 * Instead, each operator whose result depends on the order asks here. Without stand-ins, the two orders are the same.
 */
import { EnumeratedSet } from './sets/enumerated-set.ts';
import { TlaSet } from './sets/set.ts';
import type { Site } from './site.ts';
import type { TreeNode } from './sorted-tree.ts';
import { asChecked, currentStandIns, hasStandIns } from './stand-ins.ts';
import type { StandIns } from './stand-ins.ts';
import { compare, Kind } from './value.ts';
import type { Value } from './value.ts';

/** An element, or a node of a large set's tree. */
interface Part {
  /** The first of its elements, as the check had it. */
  readonly least: Value;
  readonly element?: Value;
  readonly node?: TreeNode;
}

const mostSortedAtOnce = 32;

/** A loop that takes one element after another from a large set changes only a few nodes each time. */
const sortedParts = new WeakMap<StandIns, WeakMap<TreeNode, readonly Part[]>>();

/** All elements of a set, in the order of the check. */
export function elementsAsChecked(set: TlaSet, at?: Site): readonly Value[] {
  return sortedAsChecked(set.toArray(at));
}

/** @param values They are in the canonical order. The result is the same array if the check had that order too. */
export function sortedAsChecked(values: readonly Value[]): readonly Value[] {
  if (!hasStandIns()) return values;
  const order = (a: Value, b: Value): number => compare(asChecked(a), asChecked(b));
  const isSorted = values.every(
    (value, position) => position === 0 || order(values[position - 1] as Value, value) < 0,
  );
  return isSorted ? values : values.toSorted(order);
}

/** True if the canonical order of a set is known to be that of the check. It lists no lazy set, such as `SUBSET S`. */
export function isInCheckedOrder(set: TlaSet): boolean {
  if (!hasStandIns() || set.kind === Kind.Interval) return true;
  if (set instanceof EnumeratedSet || set.isDeferred) return false;
  const parts = set.parts.filter((part) => part instanceof TlaSet);
  const isSorted = (part: TlaSet): boolean =>
    isInCheckedOrder(part) || elementsAsChecked(part) === part.toArray();
  return set.size === Infinity || (parts.length > 0 && parts.every(isSorted));
}

/** The first element in the order of the check that passes a test. */
export function findAsChecked(set: TlaSet, test: (element: Value) => boolean, at?: Site): Value | undefined {
  if (!(set instanceof EnumeratedSet) || set.size <= mostSortedAtOnce)
    return elementsAsChecked(set, at).find(test);
  const pending = [...partsOf(set.tree)];
  for (let part = pending.pop(); part !== undefined; part = pending.pop()) {
    if (part.node !== undefined) {
      pending.push(...partsOf(part.node));
      pending.sort(leastLast);
    } else if (test(part.element as Value)) return part.element;
  }
  return undefined;
}

function leastLast(a: Part, b: Part): number {
  return compare(b.least, a.least);
}

function partsOf(node: TreeNode): readonly Part[] {
  const standIns = currentStandIns() as StandIns;
  const known = sortedParts.get(standIns) ?? new WeakMap<TreeNode, readonly Part[]>();
  sortedParts.set(standIns, known);
  let parts = known.get(node);
  if (parts === undefined) {
    const unsorted: Part[] =
      node.height === 0
        ? node.keys.map((element) => ({ least: asChecked(element), element }))
        : (node.items as readonly TreeNode[]).map((child) => ({
            least: (partsOf(child).at(-1) as Part).least,
            node: child,
          }));
    parts = unsorted.sort(leastLast);
    known.set(node, parts);
  }
  return parts;
}
