/** Enumerates sets such as `[S -> T]` as words, in the runtime's order, and keeps the elements that pass a test. */
import { TlaSet } from '../../../runtime/tla/index.ts';
import { DeferredSet } from '../../../runtime/tla/sets/deferred-set.ts';
import { MOST_CANDIDATES } from '../machine/next-state.ts';
import { BAILOUT } from './bailout.ts';
import { popFunction } from './functions.ts';
import type { Heap } from './heap.ts';
import { FUNCTIONS, RECORDS, SUBSETS, TUPLES, listed, packLazily } from './lazy.ts';
import { pack, popCollection, unpack } from './packing.ts';
import { popSet } from './sets.ts';
import type { Word } from './word.ts';
import { LAZY, LIST, SEQUENCE, SET } from './word.ts';

/** The generated code takes over beyond this many elements, which it does not have to list. */
const MOST_SELECTED = 1 << 22;
/** Fewer candidates leave too little garbage to collect it. */
const LEAST_COLLECTED = 1 << 17;

export interface Selection {
  /** The number of elements after which the others are ignored. */
  readonly limit: number;
  /** True for `{x \in S : P}`, which never compares the elements of a UNION that fail P. */
  readonly isFilter: boolean;
  /** True if neither the test nor the code around it keeps a new word or a cache entry in a variable. */
  readonly mayCollect: boolean;
}

/** Returns true to stop. */
type Visit = (element: Word) => boolean;

/** An object whose items are the elements of a set or LIST that pass the test. */
export function selected(
  heap: Heap,
  set: Word,
  selection: Selection,
  test?: (element: Word) => boolean,
): Word {
  if (test === undefined && hasItems(heap, set)) return set;
  const members = selection.isFilter ? membersOfUnion(heap, set) : undefined;
  const sources = members ?? [set];
  const count = sources.reduce((sum, source) => sum + countOf(heap, source), 0);
  if (count > MOST_CANDIDATES) throw BAILOUT;
  // Packed code does not know its roots, so everything older than the candidates has to stay.
  const collects = selection.mayCollect && count >= LEAST_COLLECTED;
  if (collects) heap.pinAll();
  const start = heap.top;
  // A later member of a union may have lesser elements.
  const limit = members === undefined ? selection.limit : Infinity;
  const visit: Visit = (element) => {
    if (test === undefined || test(element)) heap.push(element);
    if (heap.top - start > MOST_SELECTED) throw BAILOUT;
    if (collects && heap.needsCollection) collectExceptStack(heap);
    return heap.top - start >= limit;
  };
  for (const source of sources) visitElements(heap, source, visit);
  const list =
    members === undefined ? heap.intern(LIST, 0, start) : listed(heap, popSet(heap, start), MOST_SELECTED);
  if (count >= LEAST_COLLECTED) heap.resetCeiling();
  return list;
}

function collectExceptStack(heap: Heap): void {
  for (let at = 0; at < heap.top; at += 1) heap.mark(heap.stack[at] as Word);
  heap.collect(heap.top);
  heap.resetCeiling();
}

function membersOfUnion(heap: Heap, set: Word): readonly Word[] | undefined {
  const value = heap.kindOf(set) === LAZY ? unpack(heap, set) : undefined;
  const [operator, ...members] = (value instanceof DeferredSet ? value.combines : undefined) ?? [];
  return operator === 'UNION' ? members.map((member) => packLazily(heap, member)) : undefined;
}

function hasItems(heap: Heap, set: Word): boolean {
  return heap.kindOf(set) === SET || heap.kindOf(set) === LIST;
}

function countOf(heap: Heap, set: Word): number {
  if (hasItems(heap, set)) return heap.sizeOf(set);
  const value = unpack(heap, set);
  if (!(value instanceof TlaSet)) throw BAILOUT;
  return value.size;
}

function visitElements(heap: Heap, set: Word, visit: Visit): void {
  const part = (index: number): Word => heap.itemOf(set, index);
  const lists = (first: number, end: number): readonly Word[] =>
    Array.from({ length: end - first }, (_, index) => listed(heap, part(first + index), MOST_SELECTED));
  if (hasItems(heap, set)) {
    for (let index = 0; index < heap.sizeOf(set) && !visit(part(index)); index += 1);
    return;
  }
  const last = heap.sizeOf(set) - 1;
  switch (heap.kindOf(set) === LAZY ? part(0) : undefined) {
    case SUBSETS:
      return visitSubsets(heap, lists(1, 2)[0] as Word, visit);
    case TUPLES:
      return visitProduct(heap, lists(1, last + 1), (start) =>
        visit(popCollection(heap, SEQUENCE, 0, start)),
      );
    case RECORDS:
    case FUNCTIONS: {
      const domain = part(last);
      const ranges = lists(1, last);
      const factors =
        part(0) === RECORDS ? ranges : new Array<Word>(heap.sizeOf(domain)).fill(ranges[0] as Word);
      // A record may have more fields than a packed set has room for.
      if (heap.kindOf(domain) !== SET) break;
      return visitProduct(heap, factors, (start) => visit(popFunction(heap, domain, start)));
    }
    default:
  }
  (unpack(heap, set) as TlaSet).some((element) => visit(pack(heap, element)));
}

/** Pushes each combination of one item from each list, the last varying fastest. `take` must pop it. */
function visitProduct(heap: Heap, lists: readonly Word[], take: (start: number) => boolean): void {
  const sizes = lists.map((list) => heap.sizeOf(list));
  const indices = lists.map(() => 0);
  for (let place = sizes.includes(0) ? -1 : 0; place >= 0;) {
    const start = heap.top;
    for (let at = 0; at < lists.length; at += 1)
      heap.push(heap.itemOf(lists[at] as Word, indices[at] as number));
    if (take(start)) return;
    for (
      place = lists.length - 1;
      place >= 0 && ((indices[place] as number) += 1) === sizes[place];
      place -= 1
    )
      indices[place] = 0;
  }
}

/** By size, and then lexicographically. */
function visitSubsets(heap: Heap, base: Word, visit: Visit): void {
  const count = heap.sizeOf(base);
  for (let size = 0; size <= count; size += 1) {
    const indices = Array.from({ length: size }, (_, index) => index);
    for (;;) {
      const start = heap.top;
      for (let at = 0; at < size; at += 1) heap.push(heap.itemOf(base, indices[at] as number));
      if (visit(popCollection(heap, SET, 0, start))) return;
      let place = size - 1;
      while (place >= 0 && indices[place] === count - size + place) place -= 1;
      if (place < 0) break;
      for (let next = (indices[place] as number) + 1; place < size; place += 1) indices[place] = next++;
    }
  }
}
