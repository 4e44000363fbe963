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

const END = -1;

const isCollection = (kind: number): boolean => kind >= SEQUENCE && kind <= SET;

/** A growing list of 32-bit numbers. */
class Numbers {
  array = new Int32Array(0);
  length = 0;

  /** Makes room at the end, and returns its index. */
  extend(count: number): number {
    const start = this.length;
    this.length += count;
    if (this.length > this.array.length) {
      const larger = new Int32Array(2 * this.length);
      larger.set(this.array);
      this.array = larger;
    }
    return start;
  }

  /** Empties the list. */
  take(): Int32Array<ArrayBuffer> {
    const all = this.array.slice(0, this.length);
    this.length = 0;
    return all;
  }
}

export class RowSender implements StateSender {
  private readonly rows: RowLayout;
  private readonly references = new Map<Word, number>();
  /** For each row, the parts that differ from the row before as pairs of index and word. Then END and its fingerprint. */
  private readonly words = new Numbers();
  /** For each object its kind, and for a collection also its link, size and items. */
  private readonly objects = new Numbers();
  private readonly values: Value[] = [];
  private readonly last: Int32Array;

  constructor(rows: RowLayout) {
    this.rows = rows;
    this.last = new Int32Array(rows.size).fill(ABSENT);
  }

  add(row: State): void {
    const { last, words } = this;
    const size = last.length;
    let at = words.extend(2 * size + 3);
    const { array } = words;
    for (let part = 0; part < size; part += 1) {
      const word = row[part] as Word;
      if (word === last[part]) continue;
      last[part] = word;
      array[at++] = part;
      array[at++] = this.referTo(word);
    }
    array[at++] = END;
    array[at++] = row[size] as number;
    array[at++] = row[size + 1] as number;
    words.length = at;
  }

  message(): StateMessage {
    this.references.clear();
    this.last.fill(ABSENT);
    return {
      words: this.words.take(),
      numbers: this.objects.take(),
      values: encodeValue(makeTupleFrom(this.values.splice(0))),
    };
  }

  private referTo(word: Word): number {
    return word <= ABSENT ? word : (this.references.get(word) ?? this.introduce(word));
  }

  private introduce(word: Word): number {
    const { heap } = this.rows;
    const kind = heap.kindOf(word);
    const start = heap.top;
    heap.push(kind);
    if (isCollection(kind)) {
      const size = heap.sizeOf(word);
      heap.push(this.referTo(heap.linkOf(word)));
      heap.push(size);
      for (let index = 0; index < size; index += 1) heap.push(this.referTo(heap.itemOf(word, index)));
    } else this.values.push(unpack(heap, word));
    const offset = this.objects.extend(heap.top - start) - start;
    for (let at = start; at < heap.top; at += 1) this.objects.array[offset + at] = heap.stack[at] as number;
    heap.top = start;
    const reference = BASE + 1 + this.references.size;
    this.references.set(word, reference);
    return reference;
  }
}

function resolve(objects: readonly Word[], reference = 0): Word {
  return reference < BASE ? reference : (objects[reference - BASE] as Word);
}

export class RowReceiver implements StateReceiver {
  private readonly rows: RowLayout;

  constructor(rows: RowLayout) {
    this.rows = rows;
  }

  receive(message: StateMessage, visit: (row: Row) => void): void {
    const { words } = message;
    const { size } = this.rows;
    const objects = this.objectsOf(message);
    const row = this.rows.newRow();
    for (let at = 0; at < words.length; at += 3) {
      for (; (words[at] ?? END) !== END; at += 2) row[words[at] as number] = resolve(objects, words[at + 1]);
      row[size] = words[at + 1] as number;
      row[size + 1] = words[at + 2] as number;
      visit(row);
    }
  }

  private objectsOf({ numbers, values }: StateMessage): readonly Word[] {
    const { heap } = this.rows;
    const encoded = (decodeValue(values) as TlaTuple)[Symbol.iterator]();
    const objects: Word[] = [ABSENT];
    for (let at = 0; at < numbers.length;) {
      const kind = numbers[at++] as number;
      if (!isCollection(kind)) {
        objects.push(pack(heap, encoded.next().value as Value));
        continue;
      }
      const link = resolve(objects, numbers[at++]);
      const start = heap.top;
      for (let left = numbers[at++] as number; left > 0; left -= 1)
        heap.push(resolve(objects, numbers[at++]));
      objects.push(heap.intern(kind, link, start));
    }
    return objects;
  }
}
