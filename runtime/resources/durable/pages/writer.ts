import type { Writing } from '../../../kernel/durability/background-writes.ts';
import type { StorageOperation } from '../../../kernel/environment.ts';
import { asFunction, mergeFunctions, singletonFunction, withoutKey } from '../../../tla/index.ts';
import type { Value } from '../../../tla/index.ts';
import { sealRecord } from '../durable-record.ts';
import { bytesOf } from '../structure-changes.ts';
import { bytesPerRecord } from '../structure-records.ts';
import { entryOf, journalValue, pageValue } from './format.ts';
import type { Index, JournalRow, Page, PageKeys } from './format.ts';
import { comparePlaces, RowChanges } from './rows.ts';
import type { Place, Row } from './rows.ts';

/** While the journal is long, each of its new bytes has this many bytes of pages rewritten. */
const cleanedPerJournaled = 3;
/** So changes to this share of a page cost as much in the journal as a new page. A journal of this share is long. */
const journalShare = 1 / (1 + cleanedPerJournaled);
/** The index repeats the last key of a page. */
const leastKeysPerPage = 16;

/** A page's edits in the journal. */
export interface Debt {
  /** The record with the first of them. */
  readonly since: number;
  bytes: number;
}

/** What the disk holds. */
export interface Layout {
  readonly value: Value | undefined;
  readonly index: Index;
  readonly pages: Page[];
  /** The oldest come first. */
  readonly debts: Map<Page, Debt>;
  /** The size of each record of the journal, by its number. */
  readonly journal: Map<number, number>;
}

interface Draft {
  readonly after: Place | undefined;
  readonly rows: Row[];
  bytes: number;
}

/** Writes successive versions of a value as pages and a journal. It never touches a record that the last commit needs. */
export class PageWriter {
  /** The value that the records describe, between two calls of `stage`. */
  value: Value | undefined;
  /** The keys of the records that no commit needs. The owner deletes them. */
  readonly garbage: Set<string>;
  private readonly keys: PageKeys;
  private readonly pageBytes: number;
  private readonly debts: Layout['debts'];
  private readonly journal: Layout['journal'];
  private readonly pages: Page[];
  private readonly index: { -readonly [Field in keyof Index]: Index[Field] };
  private committed: Index;
  /** The keys of the records that only the last commit needs. */
  private readonly retired: string[] = [];
  /** The next record of the journal. */
  private edits: JournalRow[] = [];
  private editBytes = 0;
  private totalBytes: number;
  private journalBytes: number;
  private cleanableBytes = 0;

  constructor(keys: PageKeys, layout: Layout, garbage: Set<string>, pageBytes: number) {
    ({ value: this.value, pages: this.pages, debts: this.debts, journal: this.journal } = layout);
    this.keys = keys;
    this.garbage = garbage;
    this.pageBytes = pageBytes;
    this.committed = layout.index;
    this.index = { ...layout.index };
    this.totalBytes = this.pages.reduce((sum, { bytes }) => sum + bytes, 0);
    this.journalBytes = [...this.journal.values()].reduce((sum, bytes) => sum + bytes, 0);
  }

  /** Gives the records for another value. Run it to its end before any other call. */
  *stage(value: Value): Writing {
    yield* this.value === undefined ? this.rewrite(0, value) : this.writeChanges(this.value, value);
    this.value = value;
    yield* this.clean(value);
  }

  /** The index of the staged value. Garbage may now be deleted only in the batch that stores it, or later. */
  commit(): Index {
    for (const key of this.retired.splice(0)) this.garbage.add(key);
    return (this.committed = { ...this.index });
  }

  private *writeChanges(before: Value, value: Value): Writing {
    let changes = new RowChanges(before, value);
    for (let row = changes.next(), position = 0; row !== undefined;) {
      position = this.positionOf(row, position);
      const page = this.pages[position] as Page;
      const end = this.pages[position + 1]?.after;
      const size = Math.max(page.bytes, this.pageBytes);
      const debt = this.debts.get(page) ?? { since: this.index.journalEnd, bytes: 0 };
      const room = Math.min(journalShare * size, size - debt.bytes);
      const earlier = this.edits.length;
      let bytes = 0;
      for (; row !== undefined && bytes <= room && !isBeyond(row, end); row = changes.next()) {
        this.edits.push({
          path: row.path,
          key: row.key,
          value: row.value,
          bytes: row.bytes,
          page: page.number,
        });
        bytes += row.bytes;
      }
      if (bytes > room) {
        this.edits.length = earlier;
        const reached = yield* this.rewrite(position, value);
        if (reached === undefined) break;
        changes = new RowChanges(before, value, reached);
        row = changes.next();
        continue;
      }
      debt.bytes += bytes;
      this.debts.set(page, debt);
      this.editBytes += bytes;
      if (this.editBytes >= this.pageBytes / 2) yield this.sealJournal();
    }
    if (this.edits.length > 0) yield this.sealJournal();
  }

  /** Rewrites the pages that keep the oldest records of the journal alive, at the pace of its growth. */
  private *clean(value: Value): Writing {
    for (const [page, { since }] of this.debts) {
      this.dropJournalBefore(since);
      if (this.journalBytes <= journalShare * this.totalBytes) this.cleanableBytes = 0;
      if (this.cleanableBytes <= 0) return;
      this.cleanableBytes -= page.bytes;
      yield* this.rewrite(page.after === undefined ? 0 : this.positionOf(page.after, 0) + 1, value);
    }
    this.dropJournalBefore(this.index.journalEnd);
  }

  /**
   * Replaces a page by as many as its range needs now. If that has few rows, the next pages go too, so a removed range
   * costs nothing for each row. Returns the place up to which the pages are new, or undefined for the end.
   */
  private *rewrite(first: number, value: Value): Generator<StorageOperation | undefined, Place | undefined> {
    const { pages, pageBytes } = this;
    const added: Page[] = [];
    let draft: Draft = { after: pages[first]?.after, rows: [], bytes: 0 };
    // It waits, so that a small rest can join it.
    let full: Draft | undefined;
    let next = first + 1;
    const rows = new RowChanges(undefined, value, draft.after);
    const fill = (): boolean => {
      for (let row = rows.next(); row !== undefined; row = rows.next()) {
        for (; isBeyond(row, pages[next]?.after); next += 1)
          if (full !== undefined || draft.bytes >= pageBytes / 4) return false;
        draft.rows.push(row);
        draft.bytes += row.bytes;
        if (draft.bytes >= pageBytes && draft.bytes >= leastKeysPerPage * bytesOf(row.key)) return true;
      }
      next = pages.length;
      return false;
    };
    while (fill()) {
      if (full !== undefined) yield this.sealPage(full, added);
      const { path, key } = draft.rows.at(-1) as Row;
      full = draft;
      draft = { after: { path, key }, rows: [], bytes: 0 };
    }
    if (full !== undefined && draft.bytes < pageBytes / 2)
      draft = { after: full.after, rows: full.rows.concat(draft.rows), bytes: full.bytes + draft.bytes };
    else if (full !== undefined) yield this.sealPage(full, added);
    if (draft.rows.length > 0) yield this.sealPage(draft, added);
    const reached = pages[next]?.after;
    const removed = pages.splice(first, next - first, ...added.slice(0, 1));
    for (let at = 1; at < added.length; at += 1) pages.splice(first + at, 0, added[at] as Page);
    for (const page of removed) {
      this.dropPage(page);
      yield;
    }
    return reached;
  }

  /** The position of the page with this place, which is at least `from`. */
  private positionOf(place: Place, from: number): number {
    let low = from;
    for (let high = this.pages.length; high - low > 1;) {
      const middle = (low + high) >>> 1;
      if (isBeyond(place, (this.pages[middle] as Page).after)) low = middle;
      else high = middle;
    }
    return low;
  }

  private sealPage({ after, rows, bytes }: Draft, added: Page[]): StorageOperation {
    const { index } = this;
    const page = { number: index.nextPage++, after, bytes };
    added.push(page);
    this.totalBytes += bytes;
    index.entries = asFunction(mergeFunctions(singletonFunction(-page.number, entryOf(page)), index.entries));
    return this.put(this.keys.page(page.number), pageValue(rows));
  }

  private dropPage(page: Page): void {
    this.totalBytes -= page.bytes;
    this.debts.delete(page);
    this.index.entries = withoutKey(this.index.entries, -page.number);
    this.retire(this.keys.page(page.number), page.number < this.committed.nextPage);
  }

  private sealJournal(): StorageOperation {
    const number = this.index.journalEnd++;
    const bytes = this.editBytes + bytesPerRecord;
    const edits = this.edits;
    this.journal.set(number, bytes);
    this.journalBytes += bytes;
    this.cleanableBytes += cleanedPerJournaled * bytes;
    this.edits = [];
    this.editBytes = 0;
    return this.put(this.keys.journal(number), journalValue(edits));
  }

  private dropJournalBefore(end: number): void {
    while (this.index.journalStart < end) {
      const number = this.index.journalStart++;
      this.journalBytes -= this.journal.get(number) as number;
      this.journal.delete(number);
      this.retire(this.keys.journal(number), number < this.committed.journalEnd);
    }
  }

  private retire(key: string, isCommitted: boolean): void {
    if (isCommitted) this.retired.push(key);
    else this.garbage.add(key);
  }

  private put(key: string, value: Value): StorageOperation {
    // An earlier life may have staged a record with this number.
    this.garbage.delete(key);
    return { kind: 'put', key, value: sealRecord(key, value) };
  }
}

function isBeyond(place: Place, end: Place | undefined): boolean {
  return end !== undefined && comparePlaces(place, end) > 0;
}
