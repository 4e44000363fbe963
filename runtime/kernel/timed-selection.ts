/**
 * Selects the elements of a large set by a condition on the time, such as the leases that have ended. Each node of the
 * set's tree remembers its result, and until when that holds. So a new look costs only as much as has changed.
 */
import { domain } from '../tla/functions/operators.ts';
import { TlaFunction } from '../tla/functions/function.ts';
import { TlaEvaluationError, TlaTuple } from '../tla/index.ts';
import type { Site, Value } from '../tla/index.ts';
import { DeferredSet } from '../tla/sets/deferred-set.ts';
import { EnumeratedSet } from '../tla/sets/enumerated-set.ts';
import { exists, FILTER, forAll, isTrue, setFilter } from '../tla/sets/operators.ts';
import { treeAt } from '../tla/sorted-tree.ts';
import type { TreeNode } from '../tla/sorted-tree.ts';
import type { ArchetypeInterface } from './archetype.ts';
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

/** Smaller sets are not worth remembering. */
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
interface Memory {
  readonly inputs: readonly Value[];
  reading: number;
  readonly selections: WeakMap<TreeNode, Selection>;
  /** See `treeOfSequence`. */
  leaves: readonly TreeNode[];
}

const memories = new WeakMap<ArchetypeInterface, Map<TimedLoop, Memory>>();

function memoryOf(iface: ArchetypeInterface, loop: TimedLoop, given: Inputs, reading: number): Memory {
  const inputs = given().map((value, position) => {
    const rate = loop.rates[position] as number;
    return rate === 0 ? value : (value as number) - rate * reading;
  });
  const ofContext = memories.get(iface) ?? new Map<TimedLoop, Memory>();
  let memory = ofContext.get(loop);
  if (!memory || reading < memory.reading || memory.inputs.some((value, at) => value !== inputs[at])) {
    memory = { inputs, reading, selections: new WeakMap(), leaves: [] };
    memories.set(iface, ofContext.set(loop, memory));
  }
  memory.reading = reading;
  return memory;
}

function selectionIn(node: TreeNode, condition: Condition, memory: Memory, forecast: Forecast): Selection {
  const { outlook } = forecast;
  let selection = memory.selections.get(node);
  try {
    if (selection === undefined || selection.outlook.until <= forecast.reading) {
      forecast.outlook = forever;
      const parts =
        node.height === 0
          ? node.keys.flatMap((key, position) => (isTrue(condition(key), FILTER) ? position : []))
          : node.items.map((child) => selectionIn(child as TreeNode, condition, memory, forecast));
      memory.selections.set(node, (selection = new Selection(node, parts, forecast.outlook)));
    }
    forecast.outlook = selection.outlook;
    return selection;
  } finally {
    forecast.outlook = earlier(outlook, forecast.outlook);
  }
}

/** A function on 1..n has no tree. This one keeps the leaves of the last, where comparing shows no change. */
function treeOfSequence(sequence: TlaTuple, memory: Memory): TreeNode {
  const values = sequence.toArray();
  const leaves = Array.from({ length: Math.ceil(values.length / leafSize) }, (_, index): TreeNode => {
    const old = memory.leaves[index];
    const start = index * leafSize;
    const size = Math.min(leafSize, values.length - start);
    if (old?.size === size && old.items.every((item, at) => item === values[start + at])) return old;
    const items = values.slice(start, start + size);
    return { keys: items.map((_item, at) => start + at + 1), items, size, height: 0 };
  });
  memory.leaves = leaves;
  return { keys: leaves.map(({ keys }) => keys[0] as Value), items: leaves, size: values.length, height: 1 };
}

/** Undefined if the plain operator has to do the work. It also reports errors, if it reaches them. */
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
    const memory = memoryOf(iface, loop, inputs, forecast.reading);
    const tree = holder instanceof TlaTuple ? treeOfSequence(holder, memory) : holder.tree;
    return selectionIn(tree, condition, memory, forecast);
  } catch (error) {
    if (error instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}

function setOf(loop: TimedLoop, range: Value, at: Site | undefined): Value {
  return loop.overDomain === true ? domain(range, at) : range;
}

/** `{x \in S : P}`. With `onDemand`, the elements of a large result are listed only if a `with` is not their only use. */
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
