/**
 * Moves rows to the heap of another thread, or through a file. A message is self-contained. `numbers` lists the objects
 * that its rows need, items before their collections, and the word `BASE + i` refers to the i-th of them. Atoms and
 * boxes travel as encoded values.
 */
import type { TlaTuple, Value } from '../../../runtime/tla/index.ts';
import { decodeValue, encodeValue, makeTupleFrom } from '../../../runtime/tla/index.ts';
import type { State, StateMessage, StateReceiver, StateSender } from '../model.ts';
import { pack, unpack } from '../words/packing.ts';
import type { Word } from '../words/word.ts';
import { ABSENT, BASE, SEQUENCE, SET } from '../words/word.ts';
import type { RowLayout } from './row-layout.ts';
import type { Row } from './row.ts';

const isCollection = (kind: number): boolean => kind >= SEQUENCE && kind <= SET;

export class RowSender implements StateSender {
  private readonly rows: RowLayout;
  private readonly references = new Map<Word, number>();
  private words: number[] = [];
  /** For each object its kind, and for a collection also its link, size and items. */
  private objects: number[] = [];
  private values: Value[] = [];

  constructor(rows: RowLayout) {
    this.rows = rows;
  }

  add(row: State): void {
    const { size } = this.rows;
    for (let part = 0; part < size; part += 1) this.words.push(this.referTo(row[part] as Word));
    this.words.push(row[size] as number, row[size + 1] as number);
  }

  message(): StateMessage {
    const { words, objects, values } = this;
    this.words = [];
    this.objects = [];
    this.values = [];
    this.references.clear();
    return {
      words: new Int32Array(words),
      numbers: new Int32Array(objects),
      values: encodeValue(makeTupleFrom(values)),
    };
  }

  private referTo(word: Word): number {
    return word <= ABSENT ? word : (this.references.get(word) ?? this.introduce(word));
  }

  private introduce(word: Word): number {
    const { heap } = this.rows;
    const kind = heap.kindOf(word);
    const object = [kind];
    if (isCollection(kind)) {
      object.push(this.referTo(heap.linkOf(word)), heap.sizeOf(word));
      for (let index = 0; index < heap.sizeOf(word); index += 1)
        object.push(this.referTo(heap.itemOf(word, index)));
    } else this.values.push(unpack(heap, word));
    this.objects.push(...object);
    const reference = BASE + 1 + this.references.size;
    this.references.set(word, reference);
    return reference;
  }
}

export class RowReceiver implements StateReceiver {
  private readonly rows: RowLayout;

  constructor(rows: RowLayout) {
    this.rows = rows;
  }

  receive({ words, numbers, values }: StateMessage, visit: (row: Row) => void): void {
    const { heap, size } = this.rows;
    const encoded = (decodeValue(values) as TlaTuple)[Symbol.iterator]();
    const objects: Word[] = [ABSENT];
    const resolve = (reference = 0): Word =>
      reference < BASE ? reference : (objects[reference - BASE] as Word);
    for (let at = 0; at < numbers.length;) {
      const kind = numbers[at++] as number;
      if (!isCollection(kind)) {
        objects.push(pack(heap, encoded.next().value as Value));
        continue;
      }
      const link = resolve(numbers[at++]);
      const start = heap.top;
      for (let left = numbers[at++] as number; left > 0; left -= 1) heap.push(resolve(numbers[at++]));
      objects.push(heap.intern(kind, link, start));
    }
    const row = this.rows.newRow();
    for (let at = 0; at < words.length; at += size + 2) {
      for (let part = 0; part < size; part += 1) row[part] = resolve(words[at + part]);
      row[size] = words[at + size] as number;
      row[size + 1] = words[at + size + 1] as number;
      visit(row);
    }
  }
}
