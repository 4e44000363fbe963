import type { Writing } from '../../kernel/durability/background-writes.ts';
import type { Storage, StorageOperation } from '../../kernel/environment.ts';
import type { WriteBatch } from '../../kernel/durability/write-batch.ts';
import type { Value } from '../../tla/index.ts';
import { corrupt } from './durable-record.ts';
import { emptyIndex, indexFrom, indexValue, PageKeys } from './pages/format.ts';
import { loadPages, recordsOf } from './pages/loader.ts';
import type { ReadRecord } from './pages/loader.ts';
import { differByMore } from './pages/rows.ts';
import { PageWriter } from './pages/writer.ts';
import { recoverStructure, StructureRecovery, usualSizes } from './structure-records.ts';
import type { RecordSizes, RecoveredStructure, StructureRecords } from './structure-records.ts';

/**
 * The last key of a structure that has moved to pages. Earlier releases read it first, find a format that they do not
 * know, and quote the key. So it carries the remedy.
 */
export const pagesMark = 'in pages (nothing is damaged: keep these data, and use mpcal-ts 0.3.0 or later)';
const pagesFormat = 2;

const usualPageBytes = 1 << 16;
/** A value moves to pages when its records would fill this many. */
const leastPages = 16;
/** A batch with this many pages of changes delays nobody much. */
const promptPages = 4;

type Reader = Pick<Storage, 'entries' | 'keys' | 'get'>;

interface Parts {
  readonly prefix: string;
  readonly sizes: Required<Pick<RecordSizes, 'pageBytes'>>;
  readonly pages: PageWriter;
  readonly index: RecoveredStructure;
  readonly edits: StructureRecords | undefined;
}

/** Keeps a value on disk: as records of edits while it is small, and in pages from the batch in which it gets large. */
export class StoredStructure {
  /** Asked before a value moves to pages. */
  allowsPages: (value: Value) => boolean = () => true;
  private readonly parts: Parts;
  /** Undefined once the value is in pages. */
  private edits: StructureRecords | undefined;
  private storedIndex: Value | undefined;
  private staging: Writing | undefined = undefined;

  constructor(parts: Parts) {
    this.parts = parts;
    this.edits = parts.edits;
    this.storedIndex = parts.index.value;
  }

  /** True if `collect` would have much to write, which `stage` can do for it. */
  needsStaging(before: Value | undefined, after: Value): boolean {
    const { pages, sizes } = this.parts;
    const promptBytes = promptPages * sizes.pageBytes;
    if (pages.value !== undefined) return differByMore(pages.value, after, promptBytes);
    return (this.isOutgrown() || differByMore(before, after, promptBytes)) && this.allowsPages(after);
  }

  /** Writes a value without making it count. Its steps must pause during `collect`, which takes over the rest. */
  *stage(value: Value): Writing {
    const { pages } = this.parts;
    for (const key of pages.garbage) {
      pages.garbage.delete(key);
      yield { kind: 'delete', key };
    }
    yield* (this.staging = pages.stage(value));
  }

  /** The deletions of the records that no commit needs. On loading, those are what a crash or an earlier release left. */
  takeGarbage(): StorageOperation[] {
    const { garbage } = this.parts.pages;
    const deletions = Array.from(garbage, (key) => ({ kind: 'delete', key }) as const);
    garbage.clear();
    return deletions;
  }

  /** Adds the operations that change the stored value from `before` to `after`, in small steps. */
  *collect(before: Value | undefined, after: Value, batch: WriteBatch): Generator<void, void> {
    if (this.edits !== undefined && this.staging === undefined) {
      const rest = this.edits.collect(before, after, batch);
      while (!this.isOutgrown() || !this.allowsPages(after)) {
        if (rest.next().done === true) return;
        yield;
      }
    }
    yield* this.collectPages(after, batch);
  }

  private isOutgrown(): boolean {
    return (this.edits?.storedBytes ?? 0) > leastPages * this.parts.sizes.pageBytes;
  }

  private *collectPages(value: Value, batch: WriteBatch): Generator<void, void> {
    const { prefix, pages, index } = this.parts;
    for (const writing of [this.staging ?? [], pages.stage(value)]) {
      for (const operation of writing) {
        if (operation?.kind === 'put') {
          if (batch.putAhead === undefined) batch.put(operation.key, operation.value);
          else batch.putAhead(operation.key, operation.value);
        }
        yield;
      }
    }
    const before = this.storedIndex;
    this.storedIndex = indexValue(pages.commit());
    yield* index.records.collect(before, this.storedIndex, batch);
    if (this.edits !== undefined) {
      batch.put(prefix + pagesMark, Uint8Array.of(pagesFormat, 0, 0, 0, 0));
      for (const key of this.edits.keys()) pages.garbage.add(key);
      this.edits = undefined;
    }
    // This may be the last write for a long time, so no garbage is left for a later one.
    for (const { key } of this.takeGarbage()) batch.delete(key);
  }
}

/** The keys under a prefix, and a way to read them. */
async function survey(storage: Reader, prefix: string): Promise<[readonly string[], ReadRecord]> {
  if (storage.keys !== undefined) {
    const scan: ReadRecord = async (key) => (await storage.entries(key))[0]?.[1];
    return [await storage.keys(prefix), storage.get?.bind(storage) ?? scan];
  }
  const records = new Map(await storage.entries(prefix));
  return [[...records.keys()], (key) => Promise.resolve(records.get(key))];
}

/** Reads the value under `prefix`, if there is one. Changes nothing. Rejects with STORAGE_CORRUPT if it is damaged. */
export async function loadStructure(
  prefix: string,
  storage: Reader,
  recordSizes = usualSizes,
): Promise<{ readonly value: Value | undefined; readonly records: StoredStructure }> {
  const sizes = { pageBytes: usualPageBytes, ...recordSizes };
  const keys = new PageKeys(prefix);
  const [[found, read], [own]] = await Promise.all([survey(storage, keys.prefix), survey(storage, prefix)]);
  const isPaged = found.some((key) => key.startsWith(keys.index));
  if (isPaged !== own.includes(prefix + pagesMark))
    throw corrupt(`the ${isPaged ? 'mark' : 'index'} of the records ${keys.prefix} is missing`);
  const recovered = await recoverStructure(isPaged ? keys.index : prefix, storage, sizes);
  const layout = await loadPages(
    keys,
    isPaged ? indexFrom(keys.index, recovered.value as Value) : emptyIndex,
    read,
  );
  const garbage = new Set([...found.filter((key) => !key.startsWith(keys.index)), ...(isPaged ? own : [])]);
  for (const key of [prefix + pagesMark, ...recordsOf(keys, layout).flat()]) garbage.delete(key);
  const records = new StoredStructure({
    prefix,
    sizes,
    pages: new PageWriter(keys, layout, garbage, sizes.pageBytes),
    index: isPaged ? recovered : new StructureRecovery(keys.index, undefined).finish(sizes),
    edits: isPaged ? undefined : recovered.records,
  });
  return { value: (isPaged ? layout : recovered).value, records };
}
