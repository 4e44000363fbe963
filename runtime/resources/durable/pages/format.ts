import { emptyTuple, isFunctionLike, makeTuple, makeTupleFrom, TlaTuple } from '../../../tla/index.ts';
import type { TlaFunctionLike, Value } from '../../../tla/index.ts';
import { openRecord } from '../durable-record.ts';
import type { Path } from '../structure-changes.ts';
import { keyOf, largestGroup, malformed, partsOf } from '../structure-records.ts';
import { comparePlaces } from './rows.ts';
import type { Place, Row } from './rows.ts';

/** The storage keys of one structure's pages. */
export class PageKeys {
  readonly prefix: string;
  readonly index: string;

  /** @param structure The prefix of the structure's own records. */
  constructor(structure: string) {
    this.prefix = `pages:${structure}`;
    this.index = `${this.prefix}index:`;
  }

  page(number: number): string {
    return keyOf(`${this.prefix}rows:`, number);
  }

  journal(number: number): string {
    return keyOf(`${this.prefix}journal:`, number);
  }
}

export interface Page {
  /** Pages are numbered from 1, in the order of their writing. */
  readonly number: number;
  /** Its range begins after this place, and reaches to the next page's. Undefined for the first page. */
  readonly after: Place | undefined;
  readonly bytes: number;
}

/** An edit in the journal. It is obsolete once its page has been replaced. */
export interface JournalRow extends Row {
  readonly page: number;
}

export interface Index {
  /** `entryOf` each page, by its negated number. A function on 1..n would be compared element by element. */
  readonly entries: TlaFunctionLike;
  readonly nextPage: number;
  readonly journalStart: number;
  readonly journalEnd: number;
}

export const emptyIndex: Index = { entries: emptyTuple, nextPage: 1, journalStart: 1, journalEnd: 1 };

export function indexValue({ entries, nextPage, journalStart, journalEnd }: Index): Value {
  return makeTuple(entries, nextPage, journalStart, journalEnd);
}

export function indexFrom(key: string, value: Value): Index {
  const [entries, ...numbers] = partsOf(key, value, 4) as [Value, number, number, number];
  if (!isFunctionLike(entries) || !numbers.every(Number.isInteger)) throw malformed(key);
  const [nextPage, journalStart, journalEnd] = numbers;
  return { entries, nextPage, journalStart, journalEnd };
}

export function entryOf({ bytes, after }: Page): Value {
  return makeTupleFrom(after === undefined ? [bytes] : [bytes, after.key, ...after.path]);
}

/** The pages of an index, in the order of their ranges. */
export function pagesOf(indexKey: string, { entries }: Index): Page[] {
  const pages = Array.from({ length: entries.size }, (_, position): Page => {
    const negated = entries.keyAt(position);
    const [bytes, key, ...path] = partsOf(indexKey, entries.valueAt(position));
    if (typeof negated !== 'number' || typeof bytes !== 'number') throw malformed(indexKey);
    return { number: -negated, after: key === undefined ? undefined : { path, key }, bytes };
  });
  return pages.sort(({ after: a }, { after: b }) =>
    a === undefined ? -1 : b === undefined ? 1 : comparePlaces(a, b),
  );
}

/** A record is a sequence of `<<path, cells>>`, each for some consecutive rows of one function. */
function grouped<R extends Row>(rows: readonly R[], addCells: (cells: Value[], row: R) => void): Value {
  const groups: Value[] = [];
  for (let at = 0; at < rows.length;) {
    const { path } = rows[at] as R;
    const cells: Value[] = [];
    for (; at < rows.length && (rows[at] as R).path === path && cells.length < largestGroup; at += 1)
      addCells(cells, rows[at] as R);
    groups.push(makeTuple(TlaTuple.of(path), TlaTuple.of(cells)));
  }
  return TlaTuple.of(groups);
}

/** A row of a page has its key and its value. */
export const pageCells = 2;
/** One of the journal also has its page and its size, which is negated for a removal. */
export const journalCells = 4;

export function pageValue(rows: readonly Row[]): Value {
  return grouped(rows, (cells, { key, value }) => cells.push(key, value as Value));
}

export function journalValue(rows: readonly JournalRow[]): Value {
  return grouped(rows, (cells, { key, value, page, bytes }) =>
    cells.push(key, value ?? false, page, value === undefined ? -bytes : bytes),
  );
}

export function groupsIn(
  key: string,
  record: Uint8Array,
  cellsPerRow: number,
): readonly (readonly [path: Path, cells: readonly Value[]])[] {
  return partsOf(key, openRecord(key, record)).map((group) => {
    const [path, cells] = partsOf(key, group, 2).map((part) => partsOf(key, part)) as [Path, Value[]];
    if (cells.length % cellsPerRow !== 0) throw malformed(key);
    return [path, cells];
  });
}
