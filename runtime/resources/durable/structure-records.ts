import type { Storage } from '../../kernel/environment.ts';
import type { WriteBatch } from '../../kernel/durability/write-batch.ts';
import { isTuple, makeTuple, makeTupleFrom } from '../../tla/index.ts';
import type { TlaTuple, Value } from '../../tla/index.ts';
import { corrupt, openRecord, sealRecord } from './durable-record.ts';
import type { StoredEntry } from './durable-record.ts';
import { bytesOfEdit, growthBy, StructureChanges } from './structure-changes.ts';
import type { Edit, Path } from './structure-changes.ts';
import { StructureDraft } from './structure-draft.ts';
import type { DraftFunction } from './structure-draft.ts';

const numberDigits = 16;
/** The maximum number of edits in a group. Longer tuples are slow to build. */
export const largestGroup = 64;
/** A copy starts when the records exceed `copyFactor` times the size of the value, plus `copyAfterBytes`. */
const copyFactor = 1.5;
/** Bytes that are copied for each byte of changes. */
const copiedPerChanged = 2;
/** The estimated overhead of a record's key and header. */
export const bytesPerRecord = 128;

/** CRDTs and tests use smaller sizes. */
export interface RecordSizes {
  readonly fullRecordBytes: number;
  readonly copyAfterBytes: number;
  /** The least that a batch adds to a copy. Default: a full record. */
  readonly copyStepBytes?: number;
  readonly deletedPerBatch: number;
  readonly pageBytes?: number;
}

export const usualSizes: RecordSizes = {
  fullRecordBytes: 1 << 15,
  copyAfterBytes: 1 << 13,
  deletedPerBatch: 256,
};

/**
 * Bookkeeping for the whole structure. Every record has a header, and the last one is authoritative. Sizes are
 * estimates on a common scale.
 */
interface Header {
  /** The first record that recovery needs. Earlier ones are awaiting deletion. */
  start: number;
  /** The size of the records since `start`, and of the last complete copy. */
  storedBytes: number;
  valueBytes: number;
  /** The first record of the copy in progress, or 0 if there is none. */
  copyStart: number;
  /** The size of the records since `copyStart`, and of the elements copied so far. */
  bytesSinceCopyStart: number;
  copiedBytes: number;
  /** Path of the last element that was copied. */
  copied: Path;
}

/**
 * The disk layout of a small structure: numbered records of edits, which rebuild the value when applied in order. Each
 * batch appends its changes.
 *
 * Periodically all elements are copied, a few per batch, and the records before the copy are deleted. So disk use and
 * recovery time depend on the size of the value, while the cost of a batch depends only on its changes.
 */
export class StructureRecords {
  private readonly prefix: string;
  private readonly header: Header;
  private readonly sizes: RecordSizes;
  private oldest: number;
  private next: number;
  /** Edits for the next record. */
  private changed: Edit[] = [];
  private copied: Edit[] = [];
  private pendingBytes = 0;
  /** The value has grown at least this much since the last copy. A copy of a value that only grows would free nothing. */
  private grownBytes = 0;

  /**
   * @param oldest The number of the first record on disk.
   * @param next The number of the next record to write.
   */
  constructor(prefix: string, header: Header, oldest: number, next: number, sizes: RecordSizes) {
    this.prefix = prefix;
    this.sizes = sizes;
    this.header = header;
    this.oldest = oldest;
    this.next = next;
  }

  /** The estimated size of the records that a recovery reads. */
  get storedBytes(): number {
    return this.header.storedBytes;
  }

  /** The keys of all its records. */
  keys(): string[] {
    return Array.from({ length: this.next - this.oldest }, (_, at) => keyOf(this.prefix, this.oldest + at));
  }

  /** Adds the operations that change the stored value from `before` to `after`. Yields after each full record. */
  *collect(before: Value | undefined, after: Value, batch: WriteBatch): Generator<void, void> {
    const { header, next: firstAdded } = this;
    // The first write counts as a complete copy.
    const isFirst = before === undefined;
    const changes = isFirst ? StructureChanges.copying(after, []) : StructureChanges.between(before, after);
    let edit = changes.next();
    if (edit === undefined) return;
    const valueBytes = header.valueBytes + this.grownBytes;
    const isCopyDue = header.storedBytes > copyFactor * valueBytes + this.sizes.copyAfterBytes;
    if (header.copyStart === 0 && isCopyDue) {
      header.copyStart = this.next;
      header.bytesSinceCopyStart = 0;
    }
    let changedBytes = 0;
    for (; edit !== undefined; edit = changes.next()) {
      changedBytes += bytesOfEdit(edit);
      if (!isFirst) this.grownBytes = Math.max(0, this.grownBytes + growthBy(edit));
      if (this.add(edit, isFirst, batch)) yield;
    }
    if (header.copyStart !== 0) yield* this.copy(after, copiedPerChanged * changedBytes, batch);
    if (isFirst) header.valueBytes = changedBytes;
    this.seal(batch);
    // Deleting has to outrun adding, however large the batches are.
    const deletable = Math.max(this.sizes.deletedPerBatch, 2 * (this.next - firstAdded));
    const end = Math.min(header.start, this.oldest + deletable);
    for (; this.oldest < end; this.oldest += 1) batch.delete(keyOf(this.prefix, this.oldest));
  }

  /** Copies about `bytes` of elements, and finishes the copy if none remain. */
  private *copy(value: Value, bytes: number, batch: WriteBatch): Generator<void, void> {
    const { header } = this;
    const elements = StructureChanges.copying(value, header.copied);
    const end = header.copiedBytes + Math.max(this.sizes.copyStepBytes ?? this.sizes.fullRecordBytes, bytes);
    while (header.copiedBytes < end) {
      const edit = elements.next();
      if (edit === undefined) {
        header.start = header.copyStart;
        header.storedBytes = header.bytesSinceCopyStart;
        header.valueBytes = header.copiedBytes;
        this.grownBytes = 0;
        header.copyStart = 0;
        header.copiedBytes = 0;
        header.copied = [];
        return;
      }
      if (this.add(edit, true, batch)) yield;
      header.copied = [...edit.path, edit.key];
      header.copiedBytes += bytesOfEdit(edit);
    }
  }

  /** Returns true if it flushed a full record to the batch. */
  private add(edit: Edit, isCopy: boolean, batch: WriteBatch): boolean {
    const isFull = this.pendingBytes >= this.sizes.fullRecordBytes;
    if (isFull) this.seal(batch);
    (isCopy ? this.copied : this.changed).push(edit);
    this.pendingBytes += bytesOfEdit(edit);
    return isFull;
  }

  private seal(batch: WriteBatch): void {
    const { header } = this;
    header.storedBytes += this.pendingBytes + bytesPerRecord;
    header.bytesSinceCopyStart += this.pendingBytes + bytesPerRecord;
    const key = keyOf(this.prefix, this.next);
    batch.put(
      key,
      sealRecord(key, makeTuple(headerValue(header), groupsOf(this.changed), groupsOf(this.copied))),
    );
    this.next += 1;
    this.changed = [];
    this.copied = [];
    this.pendingBytes = 0;
  }
}

export function keyOf(prefix: string, number: number): string {
  return prefix + String(number).padStart(numberDigits, '0');
}

function newHeader(): Header {
  return {
    start: 1,
    storedBytes: 0,
    valueBytes: 0,
    copyStart: 0,
    bytesSinceCopyStart: 0,
    copiedBytes: 0,
    copied: [],
  };
}

function headerValue(header: Header): Value {
  return makeTuple(
    header.start,
    header.storedBytes,
    header.valueBytes,
    header.copyStart,
    header.bytesSinceCopyStart,
    header.copiedBytes,
    makeTupleFrom(header.copied),
  );
}

function headerOf(key: string, record: Uint8Array): Header {
  const header = partsOf(key, partsOf(key, openRecord(key, record), 3)[0], 7);
  const copied = partsOf(key, header[6]);
  const [start, storedBytes, valueBytes, copyStart, bytesSinceCopyStart, copiedBytes] = header;
  for (const value of header.slice(0, 6)) if (typeof value !== 'number') throw malformed(key);
  // Checked above.
  return {
    start,
    storedBytes,
    valueBytes,
    copyStart,
    bytesSinceCopyStart,
    copiedBytes,
    copied,
  } as Header;
}

/** Groups consecutive edits to one function as `<<path, keys, values, removed keys>>`. */
function groupsOf(edits: readonly Edit[]): Value {
  const groups: Value[] = [];
  for (let from = 0; from < edits.length;) {
    const { path } = edits[from] as Edit;
    const keys: Value[] = [];
    const values: Value[] = [];
    const removed: Value[] = [];
    for (; from < edits.length && keys.length + removed.length < largestGroup; from += 1) {
      const edit = edits[from] as Edit;
      if (edit.path !== path) break;
      if (edit.value === undefined) removed.push(edit.key);
      else {
        keys.push(edit.key);
        values.push(edit.value);
      }
    }
    groups.push(
      makeTuple(makeTupleFrom(path), makeTupleFrom(keys), makeTupleFrom(values), makeTupleFrom(removed)),
    );
  }
  return makeTupleFrom(groups);
}

/** Rebuilds the value stored under `prefix`. Throws STORAGE_CORRUPT if a needed record is missing. */
export class StructureRecovery {
  private readonly prefix: string;
  private readonly header: Header;
  private readonly draft = new StructureDraft();
  private oldest: number | undefined = undefined;
  private next: number;

  /** @param last The last record, if there is any. */
  constructor(prefix: string, last: StoredEntry | undefined) {
    this.prefix = prefix;
    this.header = last === undefined ? newHeader() : headerOf(...last);
    this.next = this.header.start;
  }

  /** Call this with all records, in order. */
  add(entries: readonly StoredEntry[]): void {
    const { prefix, draft } = this;
    for (const [key, record] of entries) {
      const number = numberOf(prefix, key);
      this.oldest ??= number;
      if (number < this.header.start) continue;
      if (number !== this.next) throw corrupt(`the record ${keyOf(prefix, this.next)} is missing`);
      this.next += 1;
      const [, changed, copied] = partsOf(key, openRecord(key, record), 3);
      apply(key, changed, (holder, element, value) => holder.set(element, value), draft);
      apply(key, copied, (holder, element, value) => holder.copy(element, value), draft);
    }
  }

  /** The value is undefined if there are no records. */
  finish(sizes = usualSizes): RecoveredStructure {
    const { prefix, header, oldest, next } = this;
    const value = this.draft.finish();
    if (value === undefined && oldest !== undefined) throw corrupt(`the records ${prefix} hold no value`);
    return { value, records: new StructureRecords(prefix, header, oldest ?? next, next, sizes) };
  }
}

export interface RecoveredStructure {
  readonly value: Value | undefined;
  readonly records: StructureRecords;
}

/** Reads a hundred records at a time, if the storage can list its keys. */
export async function recoverStructure(
  prefix: string,
  storage: Pick<Storage, 'entries' | 'keys'>,
  sizes?: RecordSizes,
): Promise<RecoveredStructure> {
  const keys = await storage.keys?.(prefix);
  // A key of another length is damage, which the recovery reports.
  const isRegular = keys?.every((key) => key.length === prefix.length + numberDigits) === true;
  const groups = isRegular ? [...new Set(keys.map((key) => key.slice(0, -2)))] : [prefix];
  const last = await storage.entries(groups.pop() ?? prefix);
  const recovery = new StructureRecovery(prefix, last.at(-1));
  for (const group of groups) recovery.add(await storage.entries(group));
  recovery.add(last);
  return recovery.finish(sizes);
}

function numberOf(prefix: string, key: string): number {
  const digits = key.slice(prefix.length);
  if (!key.startsWith(prefix) || !/^\d{16}$/.test(digits)) throw corrupt(`${key} is no key of a structure`);
  return Number(digits);
}

function apply(
  key: string,
  groups: Value | undefined,
  set: (holder: DraftFunction, element: Value, value: Value) => void,
  draft: StructureDraft,
): void {
  for (const group of partsOf(key, groups)) {
    const [path, keys, values, removed] = partsOf(key, group, 4).map((part) => partsOf(key, part));
    if (path === undefined || keys === undefined || values?.length !== keys.length) throw malformed(key);
    const holder = draft.at(path);
    for (const [position, element] of keys.entries())
      set(holder, draft.keys.of(element), values[position] as Value);
    for (const element of removed ?? []) holder.delete(element);
  }
}

/** Returns the elements of a tuple, checking its length if `count` is given. */
export function partsOf(key: string, value: Value | undefined, count?: number): readonly Value[] {
  if (value === undefined || !isTuple(value) || value.length !== (count ?? value.length))
    throw malformed(key);
  return (value as TlaTuple).toArray();
}

export function malformed(key: string): Error {
  return corrupt(`the record ${key} holds no edits of a structure`);
}
