/** Encodes and decodes messages that tables describe. This is the door to protobufjs. */
import protobuf from 'protobufjs/minimal.js';
import type { Long, Reader, Writer } from 'protobufjs/minimal.js';
import { bytesOf, storedForm } from '../protocol/bytes.ts';

/** A field type. */
export interface Kind<T> {
  readonly wireType: number;
  /** The value of a field that a message lacks. */
  readonly absent: T;
  /** The type of a list's items. */
  readonly item?: Kind<unknown>;
  /** The names of an enumeration, in the order of their numbers. */
  readonly names?: readonly string[];
  /** A message merges into `before`, and a list extends it. */
  read(reader: Reader, before: T, budget: Budget): T;
  /** Writes the value with its tag. */
  write(writer: Writer, tag: number, value: T): void;
}

/** The levels of nesting, and the items of lists, that a message may still have. */
export interface Budget {
  depth: number;
  items: number;
}

/** A message is nested too deeply, or its lists are too long. */
export class OverBudget extends Error {}

/** Any field may be left out when a message is written. */
export type Draft<T> = T extends readonly (infer Item)[]
  ? readonly Draft<Item>[]
  : T extends object
    ? { readonly [Name in keyof T]?: Draft<T[Name]> | undefined }
    : T;

/**
 * The number and type of each field. Of the fields that are marked `oneOf`, a message has at most one. Any other mark is
 * the field's name in etcd's definitions, where that is not ours in snake case.
 */
export type Table<T> = {
  readonly [Name in keyof T]: readonly [number: number, kind: Kind<T[Name]>, mark?: string];
};

const varint = 0;
const delimited = 2;

function scalar<T>(
  wireType: number,
  absent: T,
  read: (reader: Reader) => T,
  write: (writer: Writer, value: T) => unknown,
): Kind<T> {
  return { wireType, absent, read, write: (writer, tag, value) => void write(writer.uint32(tag), value) };
}

function readBigint(reader: Reader): bigint {
  const { low, high } = reader.int64();
  return (BigInt(high) << 32n) | BigInt(low >>> 0);
}

function longOf(value: bigint): Long {
  return { low: Number(value & 0xffff_ffffn), high: Number((value >> 32n) & 0xffff_ffffn), unsigned: false };
}

/** Beyond 53 bits, a number reads as the nearest safe integer. No revision, version or count is that large. */
export const integer = scalar<number>(
  varint,
  0,
  (reader) => {
    const { low, high } = reader.int64();
    return Math.max(Number.MIN_SAFE_INTEGER, Math.min(high * 2 ** 32 + (low >>> 0), Number.MAX_SAFE_INTEGER));
  },
  (writer, value) => (value >>> 0 === value ? writer.uint32(value) : writer.int64(value)),
);

export const int64 = scalar<bigint>(varint, 0n, readBigint, (writer, value) => writer.int64(longOf(value)));

/** The 64 bits as 16 hexadecimal digits. Zero is the empty string, like `noLease`. */
export const hexId = scalar<string>(
  varint,
  '',
  (reader) => {
    const bits = BigInt.asUintN(64, readBigint(reader));
    return bits === 0n ? '' : bits.toString(16).padStart(16, '0');
  },
  (writer, id) =>
    writer.int64({
      low: Number.parseInt(id.slice(8), 16),
      high: Number.parseInt(id.slice(0, 8), 16),
      unsigned: false,
    }),
);

/** It differs only in JSON. */
export const unsignedHexId: Kind<string> = { ...hexId };

/** A reader must expect numbers that the enumeration does not have. */
export function enumeration(...names: readonly string[]): Kind<number> {
  return { ...integer, read: (reader) => reader.int64().low, names };
}

export const boolean = scalar<boolean>(
  varint,
  false,
  (reader) => integer.read(reader, 0, unlimited) !== 0,
  (writer, value) => writer.bool(value),
);

/** Bytes in their stored form. */
export const bytes = scalar<string>(
  delimited,
  '',
  (reader) => storedForm(reader.bytes()),
  (writer, value) => (value.isWellFormed() ? writer.string(value) : writer.bytes(bytesOf(value))),
);

/** Text is its own stored form, so it differs only in JSON. */
export const text: Kind<string> = { ...bytes };

const unlimited: Budget = { depth: Infinity, items: Infinity };
const none: readonly never[] = Object.freeze([]);

/** Numbers may arrive packed, or each with a tag. */
export function list<T>(item: Kind<T>): Kind<readonly T[]> {
  return {
    wireType: item.wireType,
    absent: none,
    item,
    read: (reader, before, budget) => {
      if ((budget.items -= 1) < 0) throw new OverBudget();
      const items = before === none ? [] : (before as T[]);
      items.push(item.read(reader, item.absent, budget));
      return items;
    },
    write: (writer, tag, items) => {
      for (const value of items) item.write(writer, tag, value);
    },
  };
}

export interface Field {
  readonly name: string;
  readonly protoName: string;
  readonly tag: number;
  readonly kind: Kind<unknown>;
  readonly isChoice: boolean;
}

type Fields = Record<string, unknown>;

/** A message type. As a field, it is undefined when it is absent. */
export class Message<T> implements Kind<T | undefined> {
  readonly wireType = delimited;
  readonly absent = undefined;
  private readonly table: () => Table<T>;
  private layout: { fields: Field[]; byNumber: Map<number, Field>; blank: Fields } | undefined = undefined;

  /** The table is read at first use, so messages can contain each other. */
  constructor(table: () => Table<T>) {
    this.table = table;
  }

  get fields(): readonly Field[] {
    return (this.layout ?? this.layOut()).fields;
  }

  /** The type of a field that is a list of these messages. */
  get list(): Kind<readonly T[]> {
    return list(this) as Kind<readonly T[]>;
  }

  /** The concatenation of two encodings is the encoding of one message with the lists of both. */
  encode(message: Draft<T>, headBytes = 0): Buffer {
    const writer = protobuf.Writer.create();
    for (let count = 0; count < headBytes; count += 1) writer.bool(false);
    this.writeFields(writer, message as Fields);
    return writer.finish() as Buffer;
  }

  /** Throws OverBudget, or an Error if the bytes are malformed. It skips unknown fields. */
  decode(encoded: Buffer, budget: Budget = unlimited): T {
    return this.readFields(protobuf.Reader.create(encoded), undefined, budget);
  }

  read(reader: Reader, before: T | undefined, budget: Budget): T {
    if ((budget.depth -= 1) < 0) throw new OverBudget();
    const outerEnd = narrow(reader);
    const message = this.readFields(reader, before, budget);
    reader.len = outerEnd;
    budget.depth += 1;
    return message;
  }

  write(writer: Writer, tag: number, message: T | undefined): void {
    this.writeFields(writer.uint32(tag).fork(), message as Fields);
    writer.ldelim();
  }

  private writeFields(writer: Writer, message: Fields): void {
    for (const { name, tag, kind, isChoice } of this.fields) {
      const value = message[name];
      if (value !== undefined && (value !== kind.absent || isChoice)) kind.write(writer, tag, value);
    }
  }

  private readFields(reader: Reader, before: T | undefined, budget: Budget): T {
    const { fields, byNumber, blank } = this.layout ?? this.layOut();
    const message = (before as Fields | undefined) ?? { ...blank };
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      const field = byNumber.get(tag >>> 3);
      if (field === undefined) {
        if (tag < 8) throw new Error('a field has the number 0');
        reader.skipType(tag & 7);
        continue;
      }
      const { name, kind } = field;
      if (field.isChoice)
        for (const other of fields) if (other.isChoice) message[other.name] = other.kind.absent;
      if (tag === field.tag) message[name] = kind.read(reader, message[name], budget);
      else if (kind.absent === none && (tag & 7) === delimited) {
        const outerEnd = narrow(reader);
        while (reader.pos < reader.len) message[name] = kind.read(reader, message[name], budget);
        reader.len = outerEnd;
      } else throw new Error(`the field ${name} has the wrong wire type ${tag & 7}`);
    }
    if (reader.pos > reader.len) throw new Error('a field is cut short');
    return message as T;
  }

  private layOut(): NonNullable<Message<T>['layout']> {
    const fields = Object.entries(this.table() as Table<Fields>).map(([name, [number, kind, mark]]) => ({
      name,
      protoName: mark === undefined || mark === 'oneOf' ? name.replace(/[A-Z]/gu, '_$&').toLowerCase() : mark,
      tag: (number << 3) | kind.wireType,
      kind,
      isChoice: mark === 'oneOf',
    }));
    const blank = Object.fromEntries(fields.map(({ name, kind }) => [name, kind.absent]));
    this.layout = { fields, byNumber: new Map(fields.map((field) => [field.tag >>> 3, field])), blank };
    return this.layout;
  }
}

/** Reads a length, and makes the reader end after that many bytes. Returns its former end. */
function narrow(reader: Reader): number {
  const outerEnd = reader.len;
  const length = integer.read(reader, 0, unlimited);
  if (length < 0 || reader.pos + length > outerEnd) throw new Error('a field is cut short');
  reader.len = reader.pos + length;
  return outerEnd;
}

export function message<T>(table: Table<T>): Message<T> {
  return new Message(() => table);
}

/** The data of a message type. */
export type Of<Type> = Type extends Message<infer T> ? T : never;
