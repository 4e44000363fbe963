import assert from 'node:assert/strict';
import type { Storage, StorageOperation } from '../kernel/index.ts';

/** Selects the tests of `storageSuite` that not every storage can pass. */
export interface StorageCapabilities {
  /** It has `page` and `get`, which `node.instances` needs. */
  readonly instances: boolean;
  /** The subject has `fail`. */
  readonly fails: boolean;
}

/** An empty database for one test. */
export interface StorageSubject {
  /** Opens the database. The suite closes each storage before it opens the next one. */
  open(): Promise<Storage> | Storage;
  /** Makes the next write to the open storage fail, as a full disk or a lost connection would. */
  fail?(): Promise<void> | void;
  /** Removes the database. Called after the storage is closed. */
  dispose?(): Promise<void> | void;
}

export type Entries = Awaited<ReturnType<Storage['entries']>>;

export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
export const put = (key: string, text = key): StorageOperation => ({
  kind: 'put',
  key,
  value: bytesOf(text),
});
export const remove = (key: string): StorageOperation => ({ kind: 'delete', key });
export const keysOf = (entries: Entries): string[] => entries.map(([key]) => key);

/** A storage under test, and the entries that it should have. */
export class StorageDriver {
  storage: Storage;
  readonly subject: StorageSubject;
  private readonly expected = new Map<string, Uint8Array>();

  constructor(subject: StorageSubject, storage: Storage) {
    this.subject = subject;
    this.storage = storage;
  }

  write(batch: readonly StorageOperation[]): Promise<void> {
    this.expect(batch);
    return this.storage.write(batch);
  }

  expect(batch: readonly StorageOperation[]): void {
    for (const operation of batch) {
      if (operation.kind === 'put') this.expected.set(operation.key, new Uint8Array(operation.value));
      else this.expected.delete(operation.key);
    }
  }

  async reopen(): Promise<void> {
    await this.storage.close();
    this.storage = await this.subject.open();
  }

  /** Compares each way of reading that the storage has with the expected entries. */
  async assertContents(prefix = ''): Promise<void> {
    const { storage } = this;
    const keys = [...this.expected.keys()].filter((key) => key.startsWith(prefix)).sort();
    const shown = JSON.stringify(prefix);
    this.assertEntries(`entries(${shown})`, await storage.entries(prefix), keys);
    if (storage.keys) assertKeys(`keys(${shown})`, await storage.keys(prefix), keys);
    if (storage.page) {
      const paged = await this.pages(prefix, Math.ceil((keys.length + 1) / 3));
      paged.sort(([a], [b]) => (a < b ? -1 : 1));
      this.assertEntries(`page(${shown}, ...)`, paged, keys);
    }
    const assertGet = async (key: string): Promise<void> =>
      this.assertValue(`get(${JSON.stringify(key)})`, key, await storage.get?.(key));
    if (storage.get) await Promise.all([prefix, ...keys.slice(0, 20)].map(assertGet));
  }

  private async pages(prefix: string, limit: number): Promise<Entries[number][]> {
    const found: Entries[number][] = [];
    while (found.length <= this.expected.size) {
      const page = (await this.storage.page?.(prefix, found.at(-1)?.[0] ?? '', limit)) ?? [];
      found.push(...page);
      if (page.length < limit) break;
    }
    return found;
  }

  private assertEntries(read: string, entries: Entries, keys: readonly string[]): void {
    assertKeys(read, keysOf(entries), keys);
    for (const [key, value] of entries) this.assertValue(read, key, value);
  }

  private assertValue(read: string, key: string, value: Uint8Array | undefined): void {
    const expected = this.expected.get(key);
    const isSame =
      expected === undefined
        ? value === undefined
        : value instanceof Uint8Array && Buffer.compare(value, expected) === 0;
    if (!isSame)
      assert.fail(`${read} gave ${shown(value)} for ${JSON.stringify(key)}, instead of ${shown(expected)}.`);
  }
}

/** Names only the first difference, since there may be thousands of keys. */
export function assertKeys(read: string, actual: readonly string[], expected: readonly string[]): void {
  const named = (key: string | undefined): string => (key === undefined ? 'no key' : JSON.stringify(key));
  for (let index = 0; index < Math.max(actual.length, expected.length); index += 1)
    if (actual[index] !== expected[index])
      assert.fail(
        `${read} gave ${named(actual[index])} at index ${index}, instead of ${named(expected[index])}.`,
      );
}

function shown(value: unknown): string {
  if (!(value instanceof Uint8Array)) return String(value);
  return `${value.length} bytes (${Buffer.from(value.subarray(0, 16)).toString('hex')})`;
}
