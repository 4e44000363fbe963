import { findAsChecked, isInCheckedOrder } from '../checked-order.ts';
import { mayOutlast } from '../completion.ts';
import { noteCombinations, noteEnumeration } from '../enumeration-meter.ts';
import { cutOut } from './cuts.ts';
import { ComposedSet, DeferredSet, areCostly, isCostly, isKnownEmpty } from './deferred-set.ts';
import { longChainOf } from './edits.ts';
import { EnumeratedSet, emptySet, makeSet, makeSetFrom } from './enumerated-set.ts';
import { TlaEvaluationError, fail } from '../errors.ts';
import { CombinedSet, FilteredSet } from './infinite-sets.ts';
import { IntervalSet } from './interval.ts';
import { functionSetOf, productOf, recordSetOf, sequenceSetOf } from './lazy-sets.ts';
import { PowerSet, powerSetOf } from './power-set.ts';
import { atSwitchDepth, switchDepth } from '../state-switches.ts';
import { changesBetween } from '../functions/function-changes.ts';
import type { NextChange } from '../functions/function-changes.ts';
import { recordShape } from '../functions/record.ts';
import { TlaSet } from './set.ts';
import type { Site } from '../site.ts';
import { mergeDistinct } from '../sorted-array.ts';
import type { TreeNode } from '../sorted-tree.ts';
import { isSubset } from './subset.ts';
import type { Value } from '../value.ts';

export const FILTER = '{x \\in S : P} as P';
/** An operand this many times smaller than the other is added or removed element by element. */
export const MERGE_FACTOR = 16;
/** The number of elements collected between memory checks. */
const CHECKED_EVERY = 1 << 16;
/** Filtering a larger set would take too long. */
const MOST_VISITED = 2 ** 32;

/** Checks that an operand is a set. `form` shows the operator in the error message. */
export function operand(v: Value, form: string, at?: Site): TlaSet {
  if (v instanceof TlaSet) return v;
  return fail('not-a-set', `Expected a set in ${form}, but found {0}`, [v], at);
}

/** The same set with its elements listed. */
function enumerated(set: TlaSet, at?: Site): EnumeratedSet {
  if (set instanceof DeferredSet) return set.evaluated();
  return set instanceof EnumeratedSet ? set : EnumeratedSet.ofSorted(set.toArray(at));
}

/** Checks that a predicate returned a boolean. `form` shows the expression in the error message. */
export function isTrue(answer: Value, form: string, at?: Site): boolean {
  if (typeof answer === 'boolean') return answer;
  return fail('not-a-boolean', `Expected a boolean in ${form}, but found {0}`, [answer], at);
}

// ---- membership

/** `x \in S`. */
export function memberOf(x: Value, set: Value, at?: Site): boolean {
  if (set instanceof TlaSet) return set.has(x, at);
  return fail('not-a-set', 'Attempted to check if the value: {0} is an element of {1}', [x, set], at);
}

/** `x \notin S`. */
export function notMemberOf(x: Value, set: Value, at?: Site): boolean {
  return !memberOf(x, set, at);
}

/** `S \subseteq T`. */
export function subsetOf(a: Value, b: Value, at?: Site): boolean {
  return isSubset(operand(a, 'S \\subseteq T', at), operand(b, 'S \\subseteq T', at), at);
}

// ---- combination. With `onDemand`, the result is enumerated only if more than a membership test needs it.

/** An operand of a tested set, such as T in `x \in S \cup T`. It is evaluated at most once, if a test reaches it. */
export function setOnDemand(evaluate: () => Value, at?: Site): TlaSet {
  let value: TlaSet | undefined;
  const set = (): TlaSet => (value ??= operand(evaluate(), 'a membership test', at));
  return new DeferredSet({
    has: (x, place) => set().has(x, place),
    list: () => enumerated(set(), at),
    describe: () => set().toString(),
    size: () => set().size,
  });
}

/** `S \cup T`, in O(log n) per element of a small operand. As in TLC, if one operand is empty the other is not checked. */
export function union(a: Value, b: Value, at?: Site, onDemand = false): Value {
  if (
    a instanceof TlaSet ? !(b instanceof TlaSet) && isKnownEmpty(a) : b instanceof TlaSet && isKnownEmpty(b)
  )
    return a instanceof TlaSet ? b : a;
  return unionOfSets(a, b, at, onDemand);
}

export function unionOfSets(a: Value, b: Value, at?: Site, onDemand = false): TlaSet {
  const s = operand(a, 'S \\cup T', at);
  const t = operand(b, 'S \\cup T', at);
  if (isKnownEmpty(t) || s === t) return s;
  if (isKnownEmpty(s)) return t;
  if (isInfinite(s) || isInfinite(t)) return shortened(new CombinedSet('\\cup', s, t), at);
  if (onDemand || isCostly(s) || isCostly(t)) return shortened(deferredUnion(s, t, at), at);
  return s instanceof ComposedSet || t instanceof ComposedSet ? unionOfTypes(s, t, at) : merged(s, t, at);
}

/** A type such as `[v : 0..1] \cup [v : {"none"}]` has elements that cannot be compared. A membership test still works. */
function unionOfTypes(s: TlaSet, t: TlaSet, at?: Site): TlaSet {
  try {
    return merged(s, t, at);
  } catch (error) {
    if (error instanceof TlaEvaluationError && error.code === 'incomparable') return deferredUnion(s, t, at);
    throw error;
  }
}

function deferredUnion(s: TlaSet, t: TlaSet, at?: Site): TlaSet {
  return new DeferredSet({
    combines: ['\\cup', s, t],
    has: (x, place) => s.has(x, place) || t.has(x, place),
    list: () => merged(enumerated(s, at), enumerated(t, at), at),
    // An operand that is evaluated on demand may turn out to be infinite.
    size: () => (s.size === Infinity || t.size === Infinity ? Infinity : undefined),
    describe: () => `(${s.toString()} \\cup ${t.toString()})`,
  });
}

function merged(s: TlaSet, t: TlaSet, at?: Site): EnumeratedSet {
  const [large, small] = s.size >= t.size ? [s, t] : [t, s];
  if (small.size * MERGE_FACTOR > large.size && small.size > 1) {
    noteEnumeration(large.size + small.size);
    return EnumeratedSet.ofSorted(mergeDistinct(large.toArray(at), small.toArray(at), at));
  }
  let result = enumerated(large, at);
  for (const x of small.toArray(at)) result = result.with(x, at);
  return result;
}

/** `S \cap T`. */
export function intersection(a: Value, b: Value, at?: Site, onDemand = false): TlaSet {
  const s = operand(a, 'S \\cap T', at);
  const t = operand(b, 'S \\cap T', at);
  if (s === t) return s;
  if (s instanceof IntervalSet && t instanceof IntervalSet) {
    const low = Math.max(s.low, t.low);
    const high = Math.min(s.high, t.high);
    return low > high ? emptySet : new IntervalSet(low, high);
  }
  if (isInfinite(s) && isInfinite(t)) return new CombinedSet('\\cap', s, t);
  if (!onDemand && !isCostly(s) && !isInfinite(s))
    return isSmaller(t, s) ? common(t, s, at) : common(s, t, at);
  if (!onDemand && !isCostly(t) && !isInfinite(t)) return common(t, s, at);
  return new DeferredSet({
    combines: ['\\cap', s, t],
    has: (x, place) => s.has(x, place) && t.has(x, place),
    list: () => (isInfinite(t) || !(isInfinite(s) || isSmaller(t, s)) ? common(s, t, at) : common(t, s, at)),
    describe: () => `(${s.toString()} \\cap ${t.toString()})`,
  });
}

function isSmaller(s: TlaSet, t: TlaSet): boolean {
  return !s.isDeferred && s.size < t.size;
}

/** The elements of s that are in t as well. */
function common(s: TlaSet, t: TlaSet, at?: Site): EnumeratedSet {
  return EnumeratedSet.ofSorted(s.toArray(at).filter((x) => t.has(x, at)));
}

/** `S \ T`; O(log n) per element of a small T. */
export function difference(a: Value, b: Value, at?: Site, onDemand = false): TlaSet {
  const s = operand(a, 'S \\ T', at);
  const t = operand(b, 'S \\ T', at);
  if (isKnownEmpty(t) || isKnownEmpty(s)) return s;
  if (isInfinite(s)) return shortened(new CombinedSet('\\', s, t), at);
  if (!onDemand && !isCostly(s)) return without(s, t, at);
  return shortened(deferredDifference(s, t, at), at);
}

function deferredDifference(s: TlaSet, t: TlaSet, at?: Site): TlaSet {
  return new DeferredSet({
    combines: ['\\', s, t],
    has: (x, place) => s.has(x, place) && !t.has(x, place),
    list: () => without(enumerated(s, at), t, at),
    describe: () => `(${s.toString()} \\ ${t.toString()})`,
  });
}

/** The same set, as `((left \cup base) \ removed) \cup right` if a long chain of edits has built it. See edits.ts. */
function shortened(set: TlaSet, at?: Site): TlaSet {
  const edits = longChainOf(set);
  if (edits === undefined) return set;
  let left: TlaSet = emptySet;
  let removed: TlaSet = emptySet;
  let right: TlaSet = emptySet;
  try {
    for (const { kind, elements: changed } of edits) {
      if (kind === 'add right') right = unionOfSets(right, changed, at);
      else if (kind === 'add left') {
        left = unionOfSets(left, changed, at);
        removed = difference(removed, changed, at);
      } else {
        removed = unionOfSets(removed, changed, at);
        right = difference(right, changed, at);
      }
    }
  } catch (error) {
    if (error instanceof TlaEvaluationError && error.code === 'incomparable') return set;
    throw error;
  }
  const widened = unionOfSets(left, edits[0].base, at, true);
  return unionOfSets(difference(widened, removed, at, true), right, at, true);
}

/** By large set, the tree of what was last subtracted from it, and the result. */
const lastDifferences = new WeakMap<TlaSet, readonly [TreeNode, EnumeratedSet]>();
const LEAST_REMEMBERED_SIZE = 128;
const MOST_FOLLOWED_CHANGES = 8;

/** A loop over `all \ done` adds to `done` at each step, so the last result needs only that change. */
function without(s: TlaSet, t: TlaSet, at?: Site): EnumeratedSet {
  const isUpdated = t instanceof EnumeratedSet && t.listed === null && t.size >= LEAST_REMEMBERED_SIZE;
  if (!isUpdated) return withoutEach(s, t, at);
  const last = lastDifferences.get(s);
  const result =
    (last && withoutAdded(last[1], changesBetween(last[0], t.tree), at)) ?? withoutEach(s, t, at);
  lastDifferences.set(s, [t.tree, result]);
  return result;
}

/** Undefined unless the changes are a few additions. */
function withoutAdded(set: EnumeratedSet, next: NextChange, at?: Site): EnumeratedSet | undefined {
  for (let result = set, count = 0; count <= MOST_FOLLOWED_CHANGES; count++) {
    const change = next();
    if (change === undefined) return result;
    if (change.after === undefined) break;
    result = result.without(change.key, at);
  }
  return undefined;
}

function withoutEach(s: TlaSet, t: TlaSet, at?: Site): EnumeratedSet {
  const cut = cutOut(s, t);
  if (cut !== undefined) return cut;
  if (!t.isDeferred && (t.size === 1 || t.size * MERGE_FACTOR <= s.size)) {
    let result = enumerated(s, at);
    for (const x of t.toArray(at)) result = result.without(x, at);
    return result;
  }
  return EnumeratedSet.ofSorted(s.toArray(at).filter((x) => !t.has(x, at)));
}

function isInfinite(set: TlaSet): boolean {
  return !set.isDeferred && set.size === Infinity;
}

/** `UNION S`. */
export function bigUnion(sets: Value, at?: Site, onDemand = false): TlaSet {
  const outer = operand(sets, 'UNION S', at);
  // UNION SUBSET S is S.
  if (outer instanceof PowerSet) return outer.base;
  return unionOfMembers(outer.toArray(at), at, onDemand);
}

/** The union of a list of sets, whether or not they can be compared with each other. */
export function unionOfMembers(members: readonly Value[], at?: Site, onDemand = false): TlaSet {
  for (const member of members) operand(member, 'UNION S as an element of S', at);
  const infinite = members.filter((member) => isInfinite(member as TlaSet)) as TlaSet[];
  const finite = members.filter((member) => !isInfinite(member as TlaSet)) as TlaSet[];
  const all = finite.length === 1 ? (finite[0] as TlaSet) : unionOfFinite(finite, at, onDemand);
  return infinite.reduce((result, member) => unionOfSets(result, member, at), all);
}

function unionOfFinite(members: readonly TlaSet[], at: Site | undefined, onDemand: boolean): TlaSet {
  const list = (): EnumeratedSet =>
    makeSet(
      members.flatMap((member) => member.toArray(at)),
      at,
    );
  if (!onDemand && !areCostly(members)) return list();
  return new DeferredSet({
    has: (x, place) => members.some((member) => member.has(x, place)),
    list,
    combines: ['UNION', ...members],
    describe: () => `UNION {${members.map((member) => member.toString()).join(', ')}}`,
  });
}

// ---- size

/** `Cardinality(S)`. */
export function cardinality(set: Value, at?: Site): number {
  if (!(set instanceof TlaSet) || set.size === Infinity) {
    return fail('not-a-finite-set', 'Attempted to compute cardinality of the value {0}', [set], at);
  }
  if (Number.isSafeInteger(set.size)) return set.size;
  return fail('overflow', 'Overflow when computing the cardinality of {0}', [set], at);
}

/** `IsFiniteSet(S)`. */
export function isFiniteSet(set: Value, at?: Site): boolean {
  const tested = operand(set, 'IsFiniteSet(S)', at);
  if (isKnownFinite(tested)) return true;
  if (!mayBeFinite(tested)) return false;
  return fail('not-enumerable', 'Attempted to check if the set {0} is finite', [tested], at);
}

/** The size of `SUBSET SUBSET (1..36)` overflows to Infinity, so a set's parts count too. */
function isKnownFinite(set: Value): boolean {
  if (!(set instanceof TlaSet) || set.size !== Infinity) return true;
  return set.constructedBy !== 'Seq' && set.parts.length > 0 && set.parts.every(isKnownFinite);
}

/** A filter, intersection or difference of infinite sets counts as infinite here, although it may not be. */
function mayBeFinite(set: TlaSet): boolean {
  const [left, right] = set.parts as readonly [TlaSet, TlaSet];
  if (set.constructedBy === 'filter' || set.constructedBy === '\\cap') return true;
  if (set.constructedBy === '\\') return isInfinite(right) || mayBeFinite(left);
  return set.parts.some((part) => part instanceof TlaSet && mayBeFinite(part));
}

// ---- construction over elements

/** `{x \in S : p}`; lazy if S is infinite. */
export function setFilter(set: Value, predicate: (x: Value) => Value, at?: Site, onDemand = false): TlaSet {
  const base = operand(set, '{x \\in S : P}', at);
  const isLazy = onDemand || isInfinite(base) || isCostly(base);
  if (!isLazy) return filtered(base, predicate, at);
  const depth = switchDepth();
  const lazy = lazilyFiltered(base, (x) => atSwitchDepth(depth, predicate, x), at);
  return onDemand ? lazy : mayOutlast(lazy);
}

function lazilyFiltered(base: TlaSet, predicate: (x: Value) => Value, at?: Site): TlaSet {
  if (isInfinite(base)) return new FilteredSet(base, (x) => isTrue(predicate(x), FILTER, at));
  return new DeferredSet({
    filters: base,
    has: (x, place) => base.has(x, place) && isTrue(predicate(x), FILTER, at),
    list: () => {
      // Filtering each member of a union avoids keeping and sorting the elements that fail.
      const [operator, ...members] = (base instanceof DeferredSet ? base.combines : undefined) ?? [];
      if (operator === 'UNION')
        return makeSet(
          members.flatMap((member) => setFilter(member, predicate, at).toArray(at)),
          at,
        );
      if (base.size > MOST_VISITED)
        return fail('too-large', 'Attempted to enumerate the set {0}, which is too large', [base], at);
      return enumerated(filtered(base, predicate, at), at);
    },
    describe: () => `{x \\in ${base.toString()} : ...}`,
  });
}

function filtered(base: TlaSet, predicate: (x: Value) => Value, at?: Site): TlaSet {
  const kept: Value[] = [];
  const { listed } = base;
  if (listed !== null) {
    noteEnumeration(listed.length);
    for (let i = 0; i < listed.length; i++) {
      const x = listed[i] as Value;
      if (isTrue(predicate(x), FILTER, at)) kept.push(x);
    }
  } else {
    base.some((x) => {
      if (isTrue(predicate(x), FILTER, at)) kept.push(x);
      if (kept.length % CHECKED_EVERY === 0) base.checkListable(kept.length, at);
      return false;
    }, at);
  }
  if (kept.length === base.size) return base;
  const isFew = (base.size - kept.length) * MERGE_FACTOR <= base.size;
  return isFew && base instanceof EnumeratedSet ? base.keeping(kept) : EnumeratedSet.ofSorted(kept);
}

/** `{e : x \in S}`. */
export function setMap(set: Value, body: (x: Value) => Value, at?: Site): TlaSet {
  return makeSetFrom(mappedValues(set, body, at), at);
}

/** The values of e in `{e : x \in S}`, one for each x. */
export function mappedValues(set: Value, body: (x: Value) => Value, at?: Site): Value[] {
  const base = operand(set, '{e : x \\in S}', at);
  const values: Value[] = [];
  const { listed } = base;
  if (listed !== null) {
    noteEnumeration(listed.length);
    for (let i = 0; i < listed.length; i++) values.push(body(listed[i] as Value));
  } else {
    // Only the results are stored, not the elements.
    base.checkListable(base.size, at, 0);
    base.some((x) => {
      values.push(body(x));
      return false;
    }, at);
  }
  return values;
}

/** `{e : x \in S, y \in T}`. */
export function setMapMany(sets: readonly Value[], body: (...xs: Value[]) => Value, at?: Site): TlaSet {
  const values: Value[] = [];
  forEachCombination(sets, (xs) => values.push(body(...xs)), at);
  return makeSetFrom(values, at);
}

/** Calls visit with every combination of elements, the last set varying fastest. */
function forEachCombination(sets: readonly Value[], visit: (xs: Value[]) => void, at?: Site): void {
  const arrays = sets.map((set) => elements(set, at));
  noteCombinations(arrays.reduce((product, { length }) => product * length, 1));
  const walk = (depth: number, chosen: Value[]): void => {
    const array = arrays[depth];
    if (array === undefined) visit(chosen);
    else for (const x of array) walk(depth + 1, [...chosen, x]);
  };
  walk(0, []);
}

// ---- quantifiers and choice

/** The first element, in canonical order, for which the predicate returns `wanted`. */
function firstWhere(
  base: TlaSet,
  predicate: (x: Value) => Value,
  wanted: boolean,
  form: string,
  at: Site | undefined,
): Value | undefined {
  const { listed } = base;
  if (listed !== null) {
    for (let i = 0; i < listed.length; i++) {
      noteEnumeration(1);
      const x = listed[i] as Value;
      if (isTrue(predicate(x), form, at) === wanted) return x;
    }
    return undefined;
  }
  if (base instanceof IntervalSet) {
    for (let x = base.low; x <= base.high; x++) {
      noteEnumeration(1);
      if (isTrue(predicate(x), form, at) === wanted) return x;
    }
    return undefined;
  }
  let found: Value | undefined;
  base.some((x) => {
    if (isTrue(predicate(x), form, at) !== wanted) return false;
    found = x;
    return true;
  }, at);
  return found;
}

/** `\A x \in S : p`. */
export function forAll(set: Value, predicate: (x: Value) => Value, at?: Site): boolean {
  const base = operand(set, '\\A x \\in S : P', at);
  return firstWhere(base, predicate, false, '\\A x \\in S : P as P', at) === undefined;
}

/** `\E x \in S : p`. */
export function exists(set: Value, predicate: (x: Value) => Value, at?: Site): boolean {
  const base = operand(set, '\\E x \\in S : P', at);
  return firstWhere(base, predicate, true, '\\E x \\in S : P as P', at) !== undefined;
}

/** `CHOOSE x \in S : p`: the first element in the order of the check that satisfies p. */
export function choose(set: Value, predicate: (x: Value) => Value, at?: Site): Value {
  const base = operand(set, 'CHOOSE x \\in S : P', at);
  const form = 'CHOOSE x \\in S : P as P';
  const chosen = isInCheckedOrder(base)
    ? firstWhere(base, predicate, true, form, at)
    : findAsChecked(base, (x) => isTrue(predicate(x), form, at), at);
  if (chosen !== undefined) return chosen;
  const message =
    'Attempted to compute the value of an expression of form CHOOSE x \\in S: P, but no element of S satisfied P: S is {0}';
  return fail('no-choice', message, [base], at);
}

/** All elements in canonical order. */
export function elements(set: Value, at?: Site): readonly Value[] {
  const base = operand(set, 'an enumeration', at);
  // Listing a set counts its elements too.
  if (base.listed !== null) noteEnumeration(base.size);
  return base.toArray(at);
}

/** Number of elements to choose from. */
export function elementCount(set: Value, at?: Site): number {
  const base = operand(set, 'a choice x \\in S', at);
  base.checkEnumerable(at);
  return cardinality(base, at);
}

/** Element by 0-based position in canonical order, below elementCount(set). */
export function elementAt(set: Value, position: number, at?: Site): Value {
  const base = operand(set, 'a choice x \\in S', at);
  if (position >= 0 && position < base.size) return base.elementAt(position);
  return fail('no-such-element', `The set {0} has no element number ${position + 1}`, [base], at);
}

// ---- lazy sets

/** `SUBSET S`. */
export function powerSet(set: Value, at?: Site): TlaSet {
  return powerSetOf(operand(set, 'SUBSET S', at));
}

/** `S1 \X ... \X Sn`. */
export function cartesianProduct(sets: readonly Value[], at?: Site): TlaSet {
  return productOf(sets.map((set) => operand(set, 'S \\X T', at)));
}

/** `[S -> T]`. */
export function functionSet(domain: Value, range: Value, at?: Site): TlaSet {
  return functionSetOf(operand(domain, '[S -> T]', at), operand(range, '[S -> T]', at));
}

/** `[a : S, b : T]`; names are distinct. */
export function makeRecordSet(names: readonly string[], sets: readonly Value[], at?: Site): TlaSet {
  const shape = recordShape(names);
  const sorted = shape.names.map((name) => operand(sets[names.indexOf(name)] as Value, '[a : S]', at));
  return recordSetOf(shape, sorted);
}

/** `Seq(S)`. */
export function seqSet(elementSet: Value, at?: Site): TlaSet {
  return sequenceSetOf(operand(elementSet, 'Seq(S)', at));
}
