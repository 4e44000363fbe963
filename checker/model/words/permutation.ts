import type { Permutation } from '../machine/permutation.ts';
import type { Heap } from './heap.ts';
import { indexIn } from './order.ts';
import { pack, unpack } from './packing.ts';
import { popSet } from './sets.ts';
import type { Word } from './word.ts';
import { ABSENT, BOXED, FUNCTION, LOW, MEMO, MODEL_VALUE, SEQUENCE, SET, STRING } from './word.ts';

/** Exchanges the model values in words. */
export class WordPermutation {
  private readonly heap: Heap;
  private readonly ofValues: Permutation;
  private readonly computation: number;
  private readonly modelValues = new Map<Word, Word>();

  constructor(heap: Heap, ofValues: Permutation) {
    this.heap = heap;
    this.ofValues = ofValues;
    this.computation = heap.newComputation();
  }

  of(word: Word): Word {
    const { heap } = this;
    if (word === ABSENT || heap.kindOf(word) <= STRING) return this.compute(word);
    heap.push(word);
    const memo = heap.intern(MEMO, this.computation, heap.top - 1);
    if (heap.cells[memo + LOW] === ABSENT) {
      const image = this.compute(word);
      heap.cells[memo + LOW] = image;
    }
    return heap.cells[memo + LOW] as Word;
  }

  /** Like `of`, but only the images of the word's items are cached. */
  compute(word: Word): Word {
    const { heap } = this;
    const kind = heap.kindOf(word);
    if (kind === MODEL_VALUE) return this.modelValues.get(word) ?? this.ofModelValue(word);
    if (word === ABSENT || kind <= STRING) return word;
    if (kind === BOXED) return pack(heap, this.ofValues.of(unpack(heap, word)));
    const size = heap.sizeOf(word);
    const start = heap.top;
    if (kind !== FUNCTION) {
      for (let index = 0; index < size; index += 1) heap.push(this.of(heap.itemOf(word, index)));
      return kind === SET ? popSet(heap, start) : heap.intern(SEQUENCE, 0, start);
    }
    const keys = heap.linkOf(word);
    const domain = this.of(keys);
    heap.pushItems(word, 0, size);
    for (let index = 0; index < size; index += 1) {
      const target = indexIn(heap, domain, this.of(heap.itemOf(keys, index)));
      const value = this.of(heap.itemOf(word, index));
      heap.stack[start + target] = value;
    }
    return heap.intern(FUNCTION, domain, start);
  }

  private ofModelValue(word: Word): Word {
    const { heap } = this;
    const image = heap.pin(pack(heap, this.ofValues.of(unpack(heap, word))));
    this.modelValues.set(heap.pin(word), image);
    return image;
  }
}
