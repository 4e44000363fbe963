/**
 * Selects the elements of a large set by a condition on the time, without testing every element at each evaluation.
 *
 *     with (id \in DOMAIN leases) { await leases[id] <= clock; ... }
 *
 * With 100,000 leases, each change to one of them would cost 100,000 comparisons, to learn that none has ended. But
 * sets and functions are persistent trees, and a change replaces only the nodes on one path. So each node caches its
 * selected elements, and the time until which they stay the same (see forecast.ts). An evaluation then visits only the
 * nodes that are new or have expired.
 *
 * The cache is dropped when another input of the condition changes. Small sets use the plain operators.
 */
import { domain } from '../../tla/functions/operators.ts';
import { TlaFunction } from '../../tla/functions/function.ts';
import { TlaEvaluationError, TlaTuple } from '../../tla/index.ts';
import type { Site, Value } from '../../tla/index.ts';
import { DeferredSet } from '../../tla/sets/deferred-set.ts';
import { EnumeratedSet } from '../../tla/sets/enumerated-set.ts';
import { exists, FILTER, forAll, isTrue, setFilter } from '../../tla/sets/operators.ts';
import { treeAt } from '../../tla/sorted-tree.ts';
import type { TreeNode } from '../../tla/sorted-tree.ts';
import type { ArchetypeInterface } from '../archetype.ts';
import { earlier, forever } from './forecast.ts';
import type { Candidates, Forecast, Outlook } from './forecast.ts';

/** One loop over a set in a compiled module. */
export interface TimedLoop {
  /** The field of the parameter that may be a clock. */
  readonly source: string;
  /** True if the loop is given a function and runs over its domain. The condition may use the value at its element. */
  readonly overDomain?: boolean;
  /** The growth per millisecond of each input. */
  readonly rates: readonly number[];
}

/** The values that the condition uses, apart from its element. */
type Inputs = () => readonly Value[];
type Condition = (element: Value) => Value;

/** Smaller sets are not worth a cache. */
const leastSize = 33;
const leafSize = 32;

/** The elements under a node that meet the condition. */
class Selection implements Candidates {
  readonly node: TreeNode;
  /** The selections of the children, or the positions in a leaf. */
  readonly parts: readonly (Selection | number)[];
  readonly outlook: Outlook;
  readonly count: number;

  constructor(node: TreeNode, parts: readonly (Selection | number)[], outlook: Outlook) {
    this.node = node;
    this.parts = parts;
    this.outlook = outlook;
    this.count = parts.reduce<number>((sum, part) => sum + (typeof part === 'number' ? 1 : part.count), 0);
  }

  /** The position under `node` of the selected element with this rank. Both count from 0. */
  positionOf(rank: number): number {
    if (this.node.height === 0) return this.parts[rank] as number;
    let rest = rank;
    let skipped = 0;
    for (const part of this.parts as readonly Selection[]) {
      if (rest < part.count) return skipped + part.positionOf(rest);
      rest -= part.count;
      skipped += part.node.size;
    }
    throw new RangeError(`a selection of ${this.count} has no rank ${rank}`);
  }

  distanceFrom(position: number): number {
    if (this.count === 0) return Infinity;
    const next = this.positionOf(this.countBefore(position) % this.count);
    return next < position ? next + this.node.size - position : next - position;
  }

  private countBefore(position: number): number {
    if (this.node.height === 0) return (this.parts as readonly number[]).filter((at) => at < position).length;
    let rest = position;
    let count = 0;
    for (const part of this.parts as readonly Selection[]) {
      if (rest < part.node.size) return count + part.countBefore(rest);
      rest -= part.node.size;
      count += part.count;
    }
    return count;
  }

  list(found: Value[] = []): Value[] {
    for (const part of this.parts)
      if (typeof part === 'number') found.push(this.node.keys[part] as Value);
      else if (part.count > 0) part.list(found);
    return found;
  }
}

/** The selections of one loop in one context. They hold while the inputs stay the same and time does not go back. */
interface SelectionCache {
  /**
   * The inputs of the condition. One that grows with the time is stored as its value at time 0, so that it compares
   * equal.
   */
  readonly inputs: readonly Value[];
  reading: number;
  readonly selections: WeakMap<TreeNode, Selection>;
  /** See `treeOfSequence`. */
  leaves: readonly TreeNode[];
}

const caches = new WeakMap<ArchetypeInterface, Map<TimedLoop, SelectionCache>>();

function cacheOf(iface: ArchetypeInterface, loop: TimedLoop, given: Inputs, reading: number): SelectionCache {
  const inputs = given().map((value, position) => {
    const rate = loop.rates[position] as number;
    return rate === 0 ? value : (value as number) - rate * reading;
  });
  const ofContext = caches.get(iface) ?? new Map<TimedLoop, SelectionCache>();
  let cache = ofContext.get(loop);
  if (!cache || reading < cache.reading || cache.inputs.some((value, at) => value !== inputs[at])) {
    cache = { inputs, reading, selections: new WeakMap(), leaves: [] };
    caches.set(iface, ofContext.set(loop, cache));
  }
  cache.reading = reading;
  return cache;
}

/**
 * The cached or new selection of a node. The node's own outlook is computed apart, and then merged into the forecast.
 */
function selectionIn(
  node: TreeNode,
  condition: Condition,
  cache: SelectionCache,
  forecast: Forecast,
): Selection {
  const { outlook } = forecast;
  let selection = cache.selections.get(node);
  try {
    if (selection === undefined || selection.outlook.until <= forecast.reading) {
      forecast.outlook = forever;
      const parts =
        node.height === 0
          ? node.keys.flatMap((key, position) => (isTrue(condition(key), FILTER) ? position : []))
          : node.items.map((child) => selectionIn(child as TreeNode, condition, cache, forecast));
      selection = new Selection(node, parts, forecast.outlook);
      cache.selections.set(node, selection);
    }
    forecast.outlook = selection.outlook;
    return selection;
  } finally {
    forecast.outlook = earlier(outlook, forecast.outlook);
  }
}

/**
 * Builds a tree for a function on 1..n, which has none of its own. It reuses the leaves of the previous tree that are
 * unchanged, so that their selections stay cached.
 */
function treeOfSequence(sequence: TlaTuple, cache: SelectionCache): TreeNode {
  const values = sequence.toArray();
  const leaves = Array.from({ length: Math.ceil(values.length / leafSize) }, (_, index): TreeNode => {
    const old = cache.leaves[index];
    const start = index * leafSize;
    const size = Math.min(leafSize, values.length - start);
    if (old?.size === size && old.items.every((item, at) => item === values[start + at])) return old;
    const items = values.slice(start, start + size);
    return { keys: items.map((_item, at) => start + at + 1), items, size, height: 0 };
  });
  cache.leaves = leaves;
  return { keys: leaves.map(({ keys }) => keys[0] as Value), items: leaves, size: values.length, height: 1 };
}

/**
 * Returns undefined if the plain operator has to do the work. That includes a condition that fails for some element,
 * because the plain operator may stop before it reaches that element.
 */
function select(
  iface: ArchetypeInterface,
  loop: TimedLoop,
  range: Value,
  inputs: Inputs,
  condition: Condition,
): Selection | undefined {
  const { forecast } = iface;
  const kinds = loop.overDomain === true ? [TlaFunction, TlaTuple] : [EnumeratedSet];
  const holder = range as TlaFunction | TlaTuple | EnumeratedSet;
  if (
    !kinds.some((kind) => range instanceof kind) ||
    holder.size < leastSize ||
    forecast?.isClock(loop.source) !== true
  )
    return undefined;
  try {
    const cache = cacheOf(iface, loop, inputs, forecast.reading);
    const tree = holder instanceof TlaTuple ? treeOfSequence(holder, cache) : holder.tree;
    return selectionIn(tree, condition, cache, forecast);
  } catch (error) {
    if (error instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}

function setOf(loop: TimedLoop, range: Value, at: Site | undefined): Value {
  return loop.overDomain === true ? domain(range, at) : range;
}

/**
 * `{x \in S : P}`. With `onDemand`, the elements of a large result are listed only if a `with` is not their only use.
 */
export function timedFilter(
  iface: ArchetypeInterface,
  loop: TimedLoop,
  range: Value,
  inputs: Inputs,
  condition: Condition,
  at?: Site,
  onDemand = false,
): Value {
  const selection = select(iface, loop, range, inputs, condition);
  if (selection === undefined) return setFilter(setOf(loop, range, at), condition, at);
  const list = (): EnumeratedSet => EnumeratedSet.ofSorted(selection.list());
  if (!onDemand || selection.count < leastSize) return list();
  return new DeferredSet({
    has: (element, place) => list().has(element, place),
    list,
    size: () => selection.count,
    elementAt: (rank) => treeAt(selection.node, 'keys', selection.positionOf(rank)),
    describe: () => list().toString(),
  });
}

/** `\E x \in S : P`. */
export function timedExists(
  iface: ArchetypeInterface,
  loop: TimedLoop,
  range: Value,
  inputs: Inputs,
  condition: Condition,
  at?: Site,
): boolean {
  const selection = select(iface, loop, range, inputs, condition);
  return selection === undefined ? exists(setOf(loop, range, at), condition, at) : selection.count > 0;
}

/** `\A x \in S : P`. */
export function timedForAll(
  iface: ArchetypeInterface,
  loop: TimedLoop,
  range: Value,
  inputs: Inputs,
  condition: Condition,
  at?: Site,
): boolean {
  const selection = select(iface, loop, range, inputs, condition);
  if (selection === undefined) return forAll(setOf(loop, range, at), condition, at);
  return selection.count === selection.node.size;
}

/** Precedes the choice of `with (x \in S) { await P; ... }`, and lets it skip the elements that fail P. */
export function narrowChoice(
  iface: ArchetypeInterface,
  loop: TimedLoop,
  range: Value,
  inputs: Inputs,
  condition: (element: Value, reading: Value) => Value,
): void {
  const { forecast } = iface;
  if (forecast === undefined) return;
  forecast.candidates = select(iface, loop, range, inputs, (element) => condition(element, forecast.reading));
}
