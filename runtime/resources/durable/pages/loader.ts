import { sameValue } from '../../../tla/index.ts';
import type { Value } from '../../../tla/index.ts';
import { corrupt } from '../durable-record.ts';
import { loadedFunction, SharedKeys } from '../loaded-values.ts';
import type { Path } from '../structure-changes.ts';
import { bytesPerRecord } from '../structure-records.ts';
import { groupsIn, journalCells, pageCells, pagesOf } from './format.ts';
import type { Index, Page, PageKeys } from './format.ts';
import { comparePlaces } from './rows.ts';
import type { Row } from './rows.ts';
import type { Debt, Layout } from './writer.ts';

export type ReadRecord = (key: string) => Promise<Uint8Array | undefined>;

const recordsPerRead = 16;
const readsAhead = 2;

/** Visits records in order, while the storage fetches the next ones. */
async function visitRecords(
  keys: readonly string[],
  read: ReadRecord,
  visit: (key: string, record: Uint8Array, position: number) => void,
): Promise<void> {
  const reads: Promise<(Uint8Array | undefined)[]>[] = [];
  for (let position = 0, asked = 0; position < keys.length;) {
    for (; asked < keys.length && reads.length <= readsAhead; asked += recordsPerRead) {
      const reading = Promise.all(keys.slice(asked, asked + recordsPerRead).map((key) => read(key)));
      // After the first failure, nobody awaits the others.
      reading.catch(() => undefined);
      reads.push(reading);
    }
    for (const record of (await reads.shift()) ?? []) {
      const key = keys[position] as string;
      if (record === undefined) throw corrupt(`the record ${key} is missing`);
      visit(key, record, position++);
    }
  }
}

interface OpenFunction {
  readonly keys: Value[];
  readonly values: Value[];
  readonly outer?: OpenFunction;
}

/** Builds a value from its rows, which come in order. */
class Assembly {
  private readonly shared: SharedKeys;
  private open: OpenFunction = { keys: [], values: [] };
  private path: Path = [];

  constructor(shared: SharedKeys) {
    this.shared = shared;
  }

  add(path: Path, key: Value, value: Value | undefined): void {
    if (value === undefined) return;
    if (path !== this.path) this.moveTo(path);
    this.open.keys.push(this.shared.next(key));
    this.open.values.push(value);
  }

  /** Undefined unless the rows make exactly one value. */
  finish(): Value | undefined {
    this.moveTo([]);
    return this.open.values.length === 1 ? this.open.values[0] : undefined;
  }

  private moveTo(path: Path): void {
    const kept = sharedLength(path, this.path);
    for (let depth = this.path.length; depth > kept; depth -= 1) {
      const { keys, values, outer } = this.open;
      this.shared.endTable(keys);
      this.open = outer as OpenFunction;
      this.open.values.push(loadedFunction(keys, values));
    }
    for (const key of path.slice(kept)) {
      this.open.keys.push(this.shared.of(key));
      this.open = { keys: [], values: [], outer: this.open };
    }
    this.path = path;
  }
}

function sharedLength(a: Path, b: Path): number {
  let length = 0;
  while (length < a.length && length < b.length && sameValue(a[length] as Value, b[length] as Value))
    length += 1;
  return length;
}

/** A page with its edits, in the order of the journal. */
class EditedPage {
  readonly page: Page;
  private readonly edits: Row[] = [];
  private path: Path = [];

  constructor(page: Page) {
    this.page = page;
  }

  edit(path: Path, key: Value, value: Value | undefined, bytes: number): void {
    this.edits.push({ path: this.known(path), key, value, bytes });
  }

  /** Merges the page's rows with the last edit of each place. */
  addTo(assembly: Assembly, groups: ReturnType<typeof groupsIn>): void {
    const edits = this.edits
      .splice(0)
      .sort(comparePlaces)
      .filter((edit, at, all) => at + 1 === all.length || comparePlaces(edit, all[at + 1] as Row) !== 0);
    let next = 0;
    for (const [stored, cells] of groups) {
      const path = this.known(stored);
      for (let at = 0; at < cells.length; at += pageCells) {
        const key = cells[at] as Value;
        let order = -1;
        for (; order < 0 && next < edits.length; next += 1) {
          const edit = edits[next] as Row;
          order = comparePlaces(edit, { path, key });
          if (order > 0) break;
          assembly.add(edit.path, edit.key, edit.value);
        }
        if (order !== 0) assembly.add(path, key, cells[at + 1]);
      }
    }
    for (const { path, key, value } of edits.slice(next)) assembly.add(path, key, value);
  }

  /** Most pages lie in one function, and places with the same array compare fastest. */
  private known(path: Path): Path {
    if (path.length !== this.path.length || sharedLength(path, this.path) < path.length) this.path = path;
    return this.path;
  }
}

/** The keys of the records that an index refers to. */
export function recordsOf(
  keys: PageKeys,
  { index, pages }: Pick<Layout, 'index' | 'pages'>,
): [journal: string[], pages: string[]] {
  const length = index.journalEnd - index.journalStart;
  return [
    Array.from({ length }, (_, position) => keys.journal(index.journalStart + position)),
    pages.map(({ number }) => keys.page(number)),
  ];
}

/** Rejects with STORAGE_CORRUPT if a record is missing or damaged. */
export async function loadPages(keys: PageKeys, index: Index, read: ReadRecord): Promise<Layout> {
  const pages = pagesOf(keys.index, index);
  const [journalKeys, pageKeys] = recordsOf(keys, { index, pages });
  const edited = pages.map((page) => new EditedPage(page));
  const byNumber = new Map(edited.map((one) => [one.page.number, one]));
  const debts = new Map<Page, Debt>();
  const journal = new Map<number, number>();
  const shared = new SharedKeys();
  await visitRecords(journalKeys, read, (key, record, position) => {
    const since = index.journalStart + position;
    let recordBytes = bytesPerRecord;
    for (const [path, cells] of groupsIn(key, record, journalCells)) {
      for (let at = 0; at < cells.length; at += journalCells) {
        const target = byNumber.get(cells[at + 2] as number);
        const signed = cells[at + 3] as number;
        const bytes = Math.abs(signed);
        recordBytes += bytes;
        if (target === undefined) continue;
        target.edit(path, shared.of(cells[at] as Value), signed < 0 ? undefined : cells[at + 1], bytes);
        const debt = debts.get(target.page);
        if (debt === undefined) debts.set(target.page, { since, bytes });
        else debt.bytes += bytes;
      }
    }
    journal.set(since, recordBytes);
  });
  const assembly = new Assembly(shared);
  await visitRecords(pageKeys, read, (key, record, position) =>
    (edited[position] as EditedPage).addTo(assembly, groupsIn(key, record, pageCells)),
  );
  const value = assembly.finish();
  if (value === undefined && index.nextPage > 1) throw corrupt(`the records ${keys.prefix} hold no value`);
  return { value, index, pages, debts, journal };
}
