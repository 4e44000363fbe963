/** `S \ T` for a large S that loses many elements at once. */
import { EnumeratedSet, emptySet } from './enumerated-set.ts';
import { IntervalSet } from './interval.ts';
import type { TlaSet } from './set.ts';
import type { Tree, TreeNode } from '../sorted-tree.ts';
import { cutKeys, cutRange, rankIn } from '../tree-cuts.ts';

/** A smaller set is filtered, and fewer elements are removed one by one. */
const LEAST_SIZE = 512;
const LEAST_REMOVED = 8;

/** The trees that were cut from each tree. They still have its values. */
const cuts = new WeakMap<TreeNode, WeakSet<TreeNode>>();

export function isCutFrom(part: TreeNode, whole: TreeNode): boolean {
  return cuts.get(whole)?.has(part) === true;
}

/** O(log n) for an interval. Undefined for other operands, and for those that may have incomparable elements. */
export function cutOut(s: TlaSet, t: TlaSet): EnumeratedSet | undefined {
  if (!(s instanceof EnumeratedSet) || s.size < LEAST_SIZE) return undefined;
  if (!(t instanceof EnumeratedSet || t instanceof IntervalSet) || t.size < LEAST_REMOVED) return undefined;
  const { tree } = s;
  const rest: Tree =
    t instanceof IntervalSet
      ? cutRange(tree, rankIn(tree, t.low), rankIn(tree, t.high + 1))
      : cutKeys(tree, t.toArray());
  const isSubset = s.size - (rest?.size ?? 0) === t.size;
  if (!isSubset && !haveOneType(s, t)) return undefined;
  if (rest === null) return emptySet;
  if (rest === tree) return s;
  cuts.set(tree, (cuts.get(tree) ?? new WeakSet()).add(rest));
  return EnumeratedSet.ofTree(rest, null);
}

/** Values of one type are adjacent in the canonical order, so checking the ends is enough. */
function haveOneType(s: TlaSet, t: TlaSet): boolean {
  const types = [s, t].flatMap((set) => [typeof set.elementAt(0), typeof set.elementAt(set.size - 1)]);
  return types.every((type) => type === types[0] && type !== 'object');
}
