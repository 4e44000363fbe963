/** Results of the runtime's operators. Sets such as `[S -> T]` stay unlisted, since most only serve in membership tests. */
import type { Value } from '../../../runtime/tla/index.ts';
import { LazyFunction, TlaFunctionLike, TlaSet, makeSet } from '../../../runtime/tla/index.ts';
import { DeferredSet, isCostly } from '../../../runtime/tla/sets/deferred-set.ts';
import { Kind } from '../../../runtime/tla/value.ts';
import { BAILOUT } from './bailout.ts';
import type { Heap } from './heap.ts';
import { CELLS_PER_RUN } from './heap.ts';
import { pack, unpack, unpackAll } from './packing.ts';
import type { Word } from './word.ts';
import { ABSENT, BOXED, ITEMS, LAZY, LINK, LIST, LOW, MEMO, SET } from './word.ts';

// The first item of a LAZY object says how the set was built. Its operands follow.
export const OPAQUE = 0;
export const SUBSETS = 1;
export const SEQUENCES = 2;
/** The range, then the domain. */
export const FUNCTIONS = 3;
/** The set of each field, then the set of their names. */
export const RECORDS = 4;
export const TUPLES = 5;
export const UNION = 6;
export const INTERSECTION = 7;
export const DIFFERENCE = 8;

const constructions: Readonly<Record<string, number>> = {
  SUBSET: SUBSETS,
  Seq: SEQUENCES,
  '\\X': TUPLES,
  UNION,
  '\\cup': UNION,
  '\\cap': INTERSECTION,
  '\\': DIFFERENCE,
};

/** Like `pack`, but a value that would be costly to list or hash becomes a LAZY word. */
export function packLazily(heap: Heap, value: Value): Word {
  return packPart(heap, value, undefined);
}

/** `known` has the LAZY words of one construction so far. A type such as `[left : T, right : T]` repeats its parts. */
function packPart(heap: Heap, value: Value, known: Map<Value, Word> | undefined): Word {
  const isLazy =
    (value instanceof TlaSet || value instanceof TlaFunctionLike) &&
    (value.kind === Kind.LazySet || value instanceof LazyFunction || value.size > heap.largestCollection);
  if (!isLazy) return pack(heap, value);
  if (known?.has(value) === true) return known.get(value) as Word;
  const items = value instanceof TlaSet ? constructionOf(heap, value, known ?? new Map()) : [OPAQUE];
  const word = heap.allocate(LAZY, 0, items.length);
  heap.cells.set(items, word + ITEMS);
  heap.attach(word, value);
  known?.set(value, word);
  return word;
}

function constructionOf(heap: Heap, set: TlaSet, known: Map<Value, Word>): readonly Word[] {
  const [operator, ...parts] = (set instanceof DeferredSet && set.combines) || [
    set.constructedBy,
    ...set.parts,
  ];
  const packEach = (sets: readonly Value[]): readonly Word[] =>
    sets.map((each) => packPart(heap, each, known));
  const [first, second] = parts as readonly Value[] as readonly [TlaSet, TlaSet];
  if (operator === '->' && !first.isDeferred && first.size <= heap.largestCollection)
    return [FUNCTIONS, packPart(heap, second, known), pack(heap, first)];
  const fields = parts.length / 2;
  if (operator === ':')
    return [RECORDS, ...packEach(parts.slice(fields)), pack(heap, makeSet(parts.slice(0, fields)))];
  const construction = constructions[operator as string];
  return construction === undefined ? [OPAQUE] : [construction, ...packEach(parts)];
}

const CANONICAL = -1;
let lastComputation = CANONICAL;

/** A pure function of the runtime, with the number under which its results are cached. */
export interface RuntimeOperator {
  readonly computation: number;
  readonly call: (...operands: Value[]) => Value;
}

export function runtimeOperator(call: RuntimeOperator['call']): RuntimeOperator {
  return { computation: (lastComputation -= 1), call };
}

/** Pops the operands from `start` on and applies the operator, unless its result is cached. The result may be LAZY. */
export function popCall(heap: Heap, { computation, call }: RuntimeOperator, start: number): Word {
  const memo = heap.intern(MEMO, computation, start);
  const known = heap.cells[memo + LOW] as Word;
  if (known !== ABSENT) return known;
  const result = packLazily(heap, call(...unpackAll(heap, heap.cells, memo + ITEMS, heap.sizeOf(memo))));
  heap.cells[memo + LOW] = result;
  return result;
}

/** Applies an operator of the runtime. Every operation on words ends here if it has no faster way. */
export function callRuntime(heap: Heap, operator: RuntimeOperator, a: Word, b = ABSENT, c = ABSENT): Word {
  const start = heap.top;
  heap.push(a);
  if (b !== ABSENT) heap.push(b);
  if (c !== ABSENT) heap.push(c);
  return popCall(heap, operator, start);
}

/** The one word of the value that a possibly LAZY word stands for. */
export function canonical(heap: Heap, word: Word): Word {
  return heap.kindOf(word) === LAZY ? evaluated(heap, word) : word;
}

/** Limits on the size of a lazy value that is evaluated only to get its word. The second is for constants. */
const MOST_FORCED = 1 << 10;
const MOST_FORCED_ONCE = 1 << 17;
/** Boxing may hash a whole collection, which would make a recursion over a long sequence quadratic. */
const BOXES_PER_RUN = 64;

/** True for a large value that the runtime may never need to evaluate. */
function staysLazy(value: Value, most: number): boolean {
  if (value instanceof LazyFunction) return value.size > most;
  if (!(value instanceof TlaSet)) return false;
  return value.isDeferred || (value.kind === Kind.LazySet && value.size > most && value.size !== Infinity);
}

function evaluated(heap: Heap, word: Word): Word {
  heap.push(word);
  const memo = heap.intern(MEMO, CANONICAL, heap.top - 1);
  if (heap.cells[memo + LOW] === ABSENT) {
    const value = unpack(heap, word);
    if (staysLazy(value, heap.isKept(word) ? MOST_FORCED_ONCE : MOST_FORCED)) throw BAILOUT;
    const result = pack(heap, value);
    if (heap.kindOf(result) === BOXED) heap.ceiling -= CELLS_PER_RUN / BOXES_PER_RUN;
    heap.cells[memo + LOW] = result;
  }
  return heap.cells[memo + LOW] as Word;
}

/** An object whose items are the elements of a set. Bails out if more than `most` would have to be packed. */
export function listed(heap: Heap, set: Word, most: number): Word {
  return heap.kindOf(set) === SET ? set : listOfBox(heap, set, most);
}

/** Like `listed`, but bails out if the runtime would filter the set on demand. */
export function filterable(heap: Heap, set: Word, most: number): Word {
  if (heap.kindOf(set) === SET) return set;
  if (isCostly(setIn(heap, set))) throw BAILOUT;
  return listOfBox(heap, set, most);
}

/** Like `listed`, but for a loop that may stop early. Returns more than `count` of the first elements, or all. */
export function listedBeyond(heap: Heap, set: Word, count: number, most: number): Word {
  return heap.kindOf(set) === SET ? set : listOfBox(heap, set, most, count);
}

function setIn(heap: Heap, word: Word): TlaSet {
  const value = unpack(heap, word);
  if (!(value instanceof TlaSet)) throw BAILOUT;
  return value;
}

/** The value of a word that is no small integer. Bails out unless it is a large one. */
export function boxedInteger(heap: Heap, word: Word): number {
  const value = heap.kindOf(word) === BOXED ? unpack(heap, word) : undefined;
  if (typeof value !== 'number') throw BAILOUT;
  return value;
}

const SHORTEST_PREFIX = 16;
const PREFIX_GROWTH = 4;
/** The LINK of a list that has all elements of its set. */
const COMPLETE = 1;

/** The LINK of the box keeps the longest prefix of its elements that has been listed. */
function listOfBox(heap: Heap, set: Word, most: number, count = most): Word {
  if (heap.kindOf(set) === LIST) return set;
  const prefix = heap.linkOf(set);
  if (prefix !== 0 && heap.linkOf(prefix) === COMPLETE) return prefix;
  const value = setIn(heap, set);
  const known = prefix === 0 ? 0 : heap.sizeOf(prefix);
  if (value.size > most) throw BAILOUT;
  if (known > count) return prefix;
  const { top: start, allocated } = heap;
  const length = Math.max(SHORTEST_PREFIX, count * PREFIX_GROWTH);
  let index = 0;
  value.some((element) => {
    heap.push(index < known ? heap.itemOf(prefix, index) : pack(heap, element));
    return (index += 1) === length;
  });
  const list = heap.intern(LIST, index === value.size ? COMPLETE : 0, start);
  heap.cells[set + LINK] = list;
  if (heap.isKept(set)) {
    heap.pin(list);
    // The elements of a constant are not garbage.
    heap.ceiling += heap.allocated - allocated;
  }
  return list;
}
