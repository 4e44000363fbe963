import { Buffer } from 'node:buffer';
import { ByteView } from './byte-view.ts';
import {
  FORMAT_VERSION,
  MAX_DEPTH,
  MAX_ENCODED_BYTES,
  MAX_ENUMERATED_ELEMENTS,
  MAX_NUMBERED_SHAPES,
  SHORT_LENGTH,
  Tag,
  TlaCodecError,
} from './format.ts';
import { DeferredSet } from '../sets/deferred-set.ts';
import { EnumeratedSet } from '../sets/enumerated-set.ts';
import { abbreviate } from '../errors.ts';
import { TlaFunction } from '../functions/function.ts';
import { TlaFunctionLike } from '../functions/function-like.ts';
import { problemWith } from '../host/refusal.ts';
import { namedSets } from '../sets/infinite-sets.ts';
import { IntervalSet } from '../sets/interval.ts';
import { MAX_NAME_LENGTH_FROM_OUTSIDE, ModelValue } from '../model-value.ts';
import type { RecordShape } from '../functions/record.ts';
import { TlaRecord, areRecordNames } from '../functions/record.ts';
import { TlaSet } from '../sets/set.ts';
import type { TreeNode } from '../sorted-tree.ts';
import { TlaTuple } from '../functions/tuple.ts';
import type { TlaObject, Value } from '../value.ts';

/**
 * Small values are encoded back to back in a block of this size, which avoids copying them. Such a block comes from
 * Node's pool, so a caller cannot transfer it to another thread. A larger buffer holds only one value.
 */
const BLOCK_BYTES = 4088;
/** A new block is started when less than this is free. */
const LEAST_ROOM_BYTES = 1 << 8;
/**
 * Larger values grow in one reused buffer of this size, and are then copied. Growing by doubling would allocate four
 * times their size, which only the garbage collector frees.
 */
const WORKSPACE_BYTES = 1 << 18;
/** Up to this length, a string is written before its size in UTF-8 is known. */
const GUESSED_LENGTH = 256;

const encodedNames = new WeakMap<RecordShape, Uint8Array>();

/** A shape's key in UTF-8; undefined if the shape has none. */
function namesOf(shape: RecordShape): Uint8Array | undefined {
  const known = encodedNames.get(shape);
  if (known !== undefined || shape.key === undefined) return known;
  if (!areRecordNames(shape.names))
    throw new TlaCodecError(
      'not-encodable',
      'the names of a record are unsorted, too many or missing; build it with makeRecordFromObject',
    );
  const names = Buffer.from(shape.key, 'utf8');
  encodedNames.set(shape, names);
  return names;
}

function notAValue(part: unknown): TlaCodecError {
  return new TlaCodecError('not-encodable', `a value cannot be encoded, because it ${problemWith(part)}`);
}

function tooLarge(set: TlaSet): TlaCodecError {
  return new TlaCodecError('not-encodable', `the set ${abbreviate(set)} is too large to be encoded`);
}

/** The bytes of a leaf of a large set or function. They hold only in the same surroundings. */
interface EncodedLeaf {
  readonly bytes: Uint8Array;
  readonly isOfSet: boolean;
  readonly depth: number;
  /** The shapes that had a number before it. It has added none. */
  readonly shapes: readonly RecordShape[];
}

export type EncodedLeaves = WeakMap<TreeNode, EncodedLeaf>;

/** Smaller collections are not worth remembering. */
const LEAST_REMEMBERED_SIZE = 128;

class Encoder {
  leaves: EncodedLeaves | undefined = undefined;
  #buffer = Buffer.allocUnsafe(BLOCK_BYTES);
  /** Cached, because reading `buffer.buffer` is a native call. */
  #memory = this.#buffer.buffer;
  /** The bytes before this position belong to earlier values. */
  #start = 0;
  #position = 0;
  #shapes: RecordShape[] = [];
  #depth = 0;
  #workspace: Buffer<ArrayBuffer> | undefined = undefined;

  encode(v: Value, headerBytes: number): Buffer {
    this.#position = this.#start;
    this.#depth = 0;
    while (this.#shapes.length > 0) this.#shapes.pop();
    this.#reserve(headerBytes);
    this.#position += headerBytes;
    this.#byte(FORMAT_VERSION);
    this.#value(v);
    const buffer = this.#buffer;
    const result = new ByteView(this.#memory, buffer.byteOffset + this.#start, this.#position - this.#start);
    this.#start = this.#position;
    if (buffer.length > BLOCK_BYTES || this.#start + LEAST_ROOM_BYTES > BLOCK_BYTES)
      this.#moveTo(Buffer.allocUnsafe(BLOCK_BYTES));
    return buffer === this.#workspace ? Buffer.from(result) : result;
  }

  /** Moves the partly encoded value to another buffer. */
  #moveTo(buffer: Buffer<ArrayBuffer>): void {
    this.#position = this.#buffer.copy(buffer, 0, this.#start, this.#position);
    this.#start = 0;
    this.#buffer = buffer;
    this.#memory = buffer.buffer;
  }

  #reserve(bytes: number): void {
    if (this.#position + bytes > this.#buffer.length) this.#grow(bytes);
  }

  #grow(bytes: number): void {
    const begun = this.#position - this.#start;
    const needed = begun + bytes;
    if (needed > MAX_ENCODED_BYTES) {
      throw new TlaCodecError('too-large', `a value needs more than ${MAX_ENCODED_BYTES} bytes`);
    }
    // A long string is usually followed by a few small fields.
    const size = Math.max(BLOCK_BYTES, needed + LEAST_ROOM_BYTES, 2 * begun);
    if (size === BLOCK_BYTES || size > WORKSPACE_BYTES) this.#moveTo(Buffer.allocUnsafe(size));
    else this.#moveTo((this.#workspace ??= Buffer.allocUnsafeSlow(WORKSPACE_BYTES)));
  }

  #byte(byte: number): void {
    this.#reserve(1);
    this.#buffer[this.#position++] = byte;
  }

  #varint(n: number): void {
    this.#reserve(8);
    let rest = n;
    while (rest > 0x7fffffff) {
      this.#buffer[this.#position++] = (rest % 128) | 0x80;
      rest = Math.floor(rest / 128);
    }
    while (rest > 0x7f) {
      this.#buffer[this.#position++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.#buffer[this.#position++] = rest;
  }

  #value(v: Value): void {
    switch (typeof v) {
      case 'number':
        this.#integer(v);
        return;
      case 'string':
        this.#string(v);
        return;
      case 'boolean':
        this.#byte(v ? Tag.True : Tag.False);
        return;
      default:
        if (++this.#depth > MAX_DEPTH) {
          throw new TlaCodecError('too-deep', `a value is nested more than ${MAX_DEPTH} levels deep`);
        }
        this.#object(v);
        this.#depth--;
    }
  }

  #integer(n: number): void {
    if ((n & 0x7f) === n) {
      this.#byte(n);
    } else if (!Number.isSafeInteger(n)) {
      throw notAValue(n);
    } else if (n >= 0) {
      this.#byte(Tag.Natural);
      this.#varint(n);
    } else {
      this.#byte(Tag.Negative);
      this.#varint(-1 - n);
    }
  }

  #string(s: string): void {
    if (s.length < SHORT_LENGTH ? this.#shortAscii(s) : s.length <= GUESSED_LENGTH && this.#ascii(s)) return;
    if (!s.isWellFormed()) {
      this.#byte(Tag.Utf16String);
      this.#varint(s.length * 2);
      this.#reserve(s.length * 2);
      this.#position += this.#buffer.write(s, this.#position, 'utf16le');
    } else {
      this.#byte(Tag.String);
      this.#text(s);
    }
  }

  /** Writes an ASCII string with its length in the tag. Returns false, without advancing, if it is not ASCII. */
  #shortAscii(s: string): boolean {
    const length = s.length;
    this.#reserve(length + 1);
    const buffer = this.#buffer;
    let position = this.#position;
    buffer[position++] = Tag.ShortString | length;
    for (let i = 0; i < length; i++) {
      const unit = s.charCodeAt(i);
      if (unit > 0x7f) return false;
      buffer[position++] = unit;
    }
    this.#position = position;
    return true;
  }

  /** Writes an ASCII string with one native call instead of three. Returns false, without advancing, if it is not ASCII. */
  #ascii(s: string): boolean {
    // With room for one more character, a string that is not ASCII writes more bytes than it has characters.
    const room = s.length + 4;
    this.#reserve(room + 9);
    const start = this.#position;
    this.#byte(Tag.String);
    this.#varint(s.length);
    const isAscii = this.#buffer.write(s, this.#position, room) === s.length;
    this.#position = isAscii ? this.#position + s.length : start;
    return isAscii;
  }

  /** Byte length and UTF-8 bytes of a well-formed string. */
  #text(s: string): void {
    const length = Buffer.byteLength(s);
    this.#varint(length);
    this.#reserve(length);
    // For ASCII, Latin-1 gives the same bytes by a plain copy.
    this.#position += this.#buffer.write(s, this.#position, length === s.length ? 'latin1' : 'utf8');
  }

  #object(v: TlaObject): void {
    if (v instanceof TlaRecord) this.#record(v);
    else if (v instanceof TlaTuple) this.#tuple(v);
    else if (v instanceof TlaSet) this.#set(v);
    else if (v instanceof TlaFunctionLike) this.#function(v);
    else if (v instanceof ModelValue) this.#modelValue(v);
    else throw notAValue(v);
  }

  #record(record: TlaRecord): void {
    const shape = record.shape;
    const fields = record.fields;
    if (fields.length !== shape.names.length)
      throw new TlaCodecError('not-encodable', 'a record does not have one field for each name');
    const number = this.#shapes.indexOf(shape);
    if (number >= 0) {
      this.#byte(Tag.Record);
      this.#varint(number);
    } else {
      const names = namesOf(shape);
      if (names === undefined) {
        this.#pairs(record);
        return;
      }
      if (this.#shapes.length < MAX_NUMBERED_SHAPES) this.#shapes.push(shape);
      this.#byte(Tag.NewShapeRecord);
      this.#varint(names.length);
      this.#reserve(names.length);
      this.#buffer.set(names, this.#position);
      this.#position += names.length;
    }
    for (let i = 0; i < fields.length; i++) this.#value(fields[i] as Value);
  }

  #tuple(tuple: TlaTuple): void {
    const items = tuple.toArray();
    if (items.length < SHORT_LENGTH) {
      this.#byte(Tag.ShortTuple | items.length);
    } else {
      this.#byte(Tag.Tuple);
      this.#varint(items.length);
    }
    for (let i = 0; i < items.length; i++) this.#value(items[i] as Value);
  }

  #function(f: TlaFunctionLike): void {
    const evaluated = f.evaluated();
    if (evaluated.size === Infinity) {
      throw new TlaCodecError('not-encodable', 'a function with an infinite domain cannot be encoded');
    }
    if (evaluated !== f) this.#object(evaluated);
    else this.#pairs(f);
  }

  #pairs(f: TlaFunctionLike): void {
    this.#byte(Tag.Function);
    this.#varint(f.size);
    if (this.leaves !== undefined && f instanceof TlaFunction && f.size >= LEAST_REMEMBERED_SIZE) {
      this.#tree(f.tree, false, this.leaves);
      return;
    }
    for (let i = 0; i < f.size; i++) {
      this.#value(f.keyAt(i));
      this.#value(f.valueAt(i));
    }
  }

  #set(set: TlaSet): void {
    const name = namedSets.indexOf(set);
    if (name >= 0) {
      this.#byte(Tag.NamedSet);
      this.#byte(name);
    } else if (set instanceof IntervalSet) {
      if (set.size > Number.MAX_SAFE_INTEGER) throw tooLarge(set);
      this.#byte(Tag.Interval);
      this.#integer(set.low);
      this.#integer(set.high);
    } else if (set instanceof DeferredSet) {
      this.#set(set.evaluated());
    } else if (!(set instanceof EnumeratedSet)) {
      if (set.size > MAX_ENUMERATED_ELEMENTS) throw tooLarge(set);
      this.#byte(Tag.Set);
      this.#varint(set.size);
      // Listing a lazy set would keep all its elements in memory.
      set.some((item) => {
        this.#value(item);
        return false;
      });
    } else if (this.leaves !== undefined && set.size >= LEAST_REMEMBERED_SIZE) {
      this.#byte(Tag.Set);
      this.#varint(set.size);
      this.#tree(set.tree, true, this.leaves);
    } else {
      const items = set.toArray();
      this.#byte(Tag.Set);
      this.#varint(items.length);
      for (let i = 0; i < items.length; i++) this.#value(items[i] as Value);
    }
  }

  #tree(node: TreeNode, isOfSet: boolean, leaves: EncodedLeaves): void {
    if (node.height > 0) {
      for (const child of node.items) this.#tree(child as TreeNode, isOfSet, leaves);
      return;
    }
    const known = leaves.get(node);
    const shapes = this.#shapes;
    if (
      known?.isOfSet === isOfSet &&
      known.depth === this.#depth &&
      known.shapes.every((shape, at) => shape === shapes[at])
    ) {
      this.#reserve(known.bytes.length);
      this.#buffer.set(known.bytes, this.#position);
      this.#position += known.bytes.length;
      return;
    }
    const offset = this.#position - this.#start;
    const shapeCount = shapes.length;
    for (const [at, key] of node.keys.entries()) {
      this.#value(key);
      if (!isOfSet) this.#value(node.items[at] as Value);
    }
    if (shapes.length > shapeCount) return;
    const bytes = new Uint8Array(this.#buffer.subarray(this.#start + offset, this.#position));
    leaves.set(node, { bytes, isOfSet, depth: this.#depth, shapes: [...shapes] });
  }

  #modelValue(v: ModelValue): void {
    if (!v.name.isWellFormed()) {
      throw new TlaCodecError('not-encodable', 'the name of a model value is not well-formed Unicode');
    }
    if (v.name.length > MAX_NAME_LENGTH_FROM_OUTSIDE) {
      throw new TlaCodecError(
        'not-encodable',
        `the name of a model value has more than ${MAX_NAME_LENGTH_FROM_OUTSIDE} characters`,
      );
    }
    this.#byte(Tag.ModelValue);
    this.#text(v.name);
  }
}

const encoder = new Encoder();

/**
 * Encodes a value as the bytes that mailboxes and storage use. Throws a TlaCodecError for:
 * - anything that is not a TLA+ value, such as a fraction;
 * - infinite sets without a name such as `Nat`, and functions on infinite sets;
 * - lazy sets, such as `SUBSET S`, of more than 1,048,576 elements;
 * - values that are too large or too deeply nested.
 */
export function encodeValue(v: Value): Uint8Array {
  return encoder.encode(v, 0);
}

/** Like `encodeValue`, but the result begins with `headerBytes` bytes, which the caller must fill. */
export function encodeAfterHeader(v: Value, headerBytes: number): Buffer {
  return encoder.encode(v, headerBytes);
}

/** Like `encodeValue`, for successive versions of a value. It copies the parts that they share from `leaves`. */
export function encodeVersion(v: Value, leaves: EncodedLeaves): Uint8Array {
  encoder.leaves = leaves;
  try {
    return encoder.encode(v, 0);
  } finally {
    encoder.leaves = undefined;
  }
}
