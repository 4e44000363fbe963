/** Results of the runtime's operators. Sets such as `[S -> T]` stay unlisted, since most only serve in membership tests. */
import type { Value } from '../../../runtime/tla/index.ts';
import { LazyFunction, TlaFunctionLike, TlaSet } from '../../../runtime/tla/index.ts';
import { Kind } from '../../../runtime/tla/value.ts';
import { BAILOUT } from './bailout.ts';
import type { Heap } from './heap.ts';
import { pack, unpack, unpackAll } from './packing.ts';
import type { Word } from './word.ts';
import { ABSENT, ITEMS, LAZY, LINK, LIST, LOW, MEMO, SET } from './word.ts';

// The first item of a LAZY object says how the set was built. Its operands follow.
export const OPAQUE = 0;
export const SUBSETS = 1;
export const SEQUENCES = 2;
export const FUNCTIONS = 3;

/** Like `pack`, but a value that would be costly to list or hash becomes a LAZY word. */
export function packLazily(heap: Heap, value: Value): Word {
  const isLazy =
    (value instanceof TlaSet || value instanceof TlaFunctionLike) &&
    (value.kind === Kind.LazySet || value instanceof LazyFunction || value.size > heap.largestCollection);
  if (!isLazy) return pack(heap, value);
  const items = value instanceof TlaSet ? constructionOf(heap, value) : [OPAQUE];
  const word = heap.allocate(LAZY, 0, items.length);
  heap.cells.set(items, word + ITEMS);
  heap.attach(word, value);
  return word;
}

function constructionOf(heap: Heap, { constructedBy, parts }: TlaSet): readonly Word[] {
  const [first, second] = parts as readonly [TlaSet, TlaSet];
  if (constructedBy === 'SUBSET') return [SUBSETS, packLazily(heap, first)];
  if (constructedBy === 'Seq') return [SEQUENCES, packLazily(heap, first)];
  if (constructedBy === '->' && first.size <= heap.largestCollection)
    return [FUNCTIONS, packLazily(heap, second), pack(heap, first)];
  return [OPAQUE];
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

function evaluated(heap: Heap, word: Word): Word {
  heap.push(word);
  const memo = heap.intern(MEMO, CANONICAL, heap.top - 1);
  if (heap.cells[memo + LOW] === ABSENT) {
    const value = unpack(heap, word);
    // The runtime may never need to list this set.
    if (value instanceof TlaSet && value.isDeferred) throw BAILOUT;
    const result = pack(heap, value);
    heap.cells[memo + LOW] = result;
  }
  return heap.cells[memo + LOW] as Word;
}

/** An object whose items are the elements of a set. Bails out if more than `most` would have to be packed. */
export function listed(heap: Heap, set: Word, most: number): Word {
  return heap.kindOf(set) === SET ? set : listOfBox(heap, set, most);
}

function listOfBox(heap: Heap, set: Word, most: number): Word {
  if (heap.kindOf(set) === LIST) return set;
  const value = unpack(heap, set);
  if (!(value instanceof TlaSet)) throw BAILOUT;
  if (heap.linkOf(set) !== 0) return heap.linkOf(set);
  if (value.size > most) throw BAILOUT;
  const start = heap.top;
  value.some((element) => {
    heap.push(pack(heap, element));
    return false;
  });
  const list = heap.intern(LIST, 0, start);
  heap.cells[set + LINK] = heap.isKept(set) ? heap.pin(list) : list;
  return list;
}
