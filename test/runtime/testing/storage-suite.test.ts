import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { Storage, StorageOperation } from '../../../runtime/kernel/index.ts';
import { MemoryStorage, newMemoryStorage } from '../../../runtime/resources/index.ts';
import { storageSuite } from '../../../runtime/testing/index.ts';
import type { StorageCapabilities } from '../../../runtime/testing/index.ts';

type Sound = Required<Pick<Storage, 'entries' | 'write' | 'close' | 'page' | 'get'>>;
type Fault = (sound: Sound) => Partial<Record<keyof Storage, unknown>>;
type Batch = readonly StorageOperation[];
type Entry = readonly [string, Uint8Array];

/** The suite's tests for a memory storage in which `fault` replaces some methods. */
function testsWith(fault: Fault): Map<string, () => Promise<void>> {
  const tests = new Map<string, () => Promise<void>>();
  storageSuite(tests.set.bind(tests), 'it', { instances: true, fails: true }, () => {
    const disk = new Map<string, Uint8Array>();
    let memory: MemoryStorage;
    return {
      open() {
        const opened = (memory = new MemoryStorage(disk));
        const sound: Sound = {
          entries: (prefix) => opened.entries(prefix),
          page: async (prefix, after, limit) =>
            (await opened.entries(prefix)).filter(([key]) => key > after).slice(0, limit),
          get: async (key) => (await opened.entries(key)).find(([found]) => found === key)?.[1],
          write: (batch) => opened.write(batch),
          close: () => opened.close(),
        };
        return { ...sound, ...fault(sound) } as Storage;
      },
      fail: () => memory.failNextWrite(),
    };
  });
  return tests;
}

const reading =
  (change: (all: Entry[], prefix: string) => Entry[]): Fault =>
  (sound) => ({ entries: async (prefix: string) => change([...(await sound.entries(''))], prefix) });
const matching = (matches: (key: string, prefix: string) => boolean): Fault =>
  reading((all, prefix) => all.filter(([key]) => matches(key, prefix)));
const ordering = (compare: (a: string, b: string) => number): Fault =>
  reading((all) => all.sort(([a], [b]) => compare(a, b)));
const writing =
  (change: (batch: Batch) => Batch): Fault =>
  (sound) => ({ write: (batch: Batch) => sound.write(change(batch)) });
const storing = (change: (value: Uint8Array) => Uint8Array): Fault =>
  writing((batch) => batch.map((one) => (one.kind === 'put' ? { ...one, value: change(one.value) } : one)));
const naming = (change: (key: string) => string): Fault =>
  writing((batch) => batch.map((one) => ({ ...one, key: change(one.key) })));

const caching: Fault = (sound) => {
  const cache = new Map<string, Uint8Array>();
  return {
    write(batch: Batch) {
      for (const one of batch) if (one.kind === 'put') cache.set(one.key, one.value.slice());
      return sound.write(batch);
    },
    get: (key: string) => Promise.resolve(cache.get(key)),
  };
};

const delaying =
  (turnsOf: (batch: Batch) => number): Fault =>
  (sound) => ({
    async write(batch: Batch) {
      for (let turn = turnsOf(batch); turn > 0; turn -= 1) await setImmediate();
      await sound.write(batch);
    },
  });

const faults: [fault: string, caughtBy: string, Fault][] = [
  ['lists its own records', 'starts empty', reading((all) => [...all, ['meta', new Uint8Array()]])],
  ['matches inside a key', 'under a prefix', matching((key, prefix) => key.includes(prefix))],
  ['takes % as a wildcard', 'literally', matching((key, prefix) => key.startsWith(prefix.replace(/%$/, '')))],
  ['drops a backslash', 'literally', matching((key, prefix) => key.startsWith(prefix.replace('\\', '')))],
  [
    'ignores case',
    'literally',
    matching((key, prefix) => key.toLowerCase().startsWith(prefix.toLowerCase())),
  ],
  ['ends a range at U+00FF', 'literally', matching((key, prefix) => key >= prefix && key < `${prefix}\xff`)],
  ['normalises keys', 'literally', naming((key) => key.normalize())],
  ['ends a key at NUL', 'literally', naming((key) => key.split('\0')[0] as string)],
  ['truncates keys', 'long keys', naming((key) => key.slice(0, 255))],
  ['sorts by locale', 'UTF-16', ordering((a, b) => a.localeCompare(b, 'en'))],
  ['sorts by UTF-8', 'UTF-16', ordering((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)))],
  ['drops empty values', 'empty and large', reading((all) => all.filter(([, value]) => value.length > 0))],
  ['truncates values', 'empty and large', storing((value) => value.subarray(0, 2 ** 20))],
  [
    'stores values as text',
    'empty and large',
    storing((value) => Buffer.from(Buffer.from(value).toString())),
  ],
  ['stores the whole buffer', 'part of a buffer', storing((value) => new Uint8Array(value.buffer))],
  ['copies a Buffer with slice', 'with a finished write', caching],
  ['returns its cache', 'with a reader', caching],
  [
    'deletes last',
    'operations of a batch',
    writing((batch) => [...batch].sort((a, b) => b.kind.localeCompare(a.kind))),
  ],
  [
    'deletes first',
    'operations of a batch',
    writing((batch) => [...batch].sort((a, b) => a.kind.localeCompare(b.kind))),
  ],
  ['lets small batches overtake', 'order of the calls', delaying((batch) => batch.length / 10)],
  [
    'deletes by prefix',
    'missing key',
    writing((batch) => batch.map((one) => (one.kind === 'delete' ? { ...one, key: 'ab' } : one))),
  ],
  ['limits its batches', '35,000', writing((batch) => batch.slice(0, 32_767))],
  [
    'commits a batch in parts',
    'half a batch',
    (sound) => ({
      async write(batch: Batch) {
        for (let start = 0; start < batch.length; start += 1000) {
          await sound.write(batch.slice(start, start + 1000));
          await setImmediate();
        }
      },
    }),
  ],
  ['forgets deletions', 'reopened', writing((batch) => batch.filter(({ kind }) => kind === 'put'))],
  ['closes before its writes', 'under way', delaying(() => 1)],
  [
    'reports its closing as a failure',
    'closed twice',
    (sound) => {
      let listener: ((error: Error) => void) | undefined;
      return {
        onFailure: (added: typeof listener) => (listener = added),
        close: () => sound.close().then(() => listener?.(new Error('connection ended'))),
      };
    },
  ],
  ['never closes', 'once it is closed', () => ({ close: () => Promise.resolve() })],
  ['lists no keys', 'under a prefix', () => ({ keys: () => Promise.resolve([]) })],
  ['lacks get', 'whole key', () => ({ get: undefined })],
  ['gets null', 'whole key', (sound) => ({ get: async (key: string) => (await sound.get(key)) ?? null })],
  [
    'gets by prefix',
    'whole key',
    (sound) => ({ get: async (key: string) => (await sound.entries(key))[0]?.[1] }),
  ],
  ['lacks page', 'starts a page', () => ({ page: undefined })],
  [
    'ignores the limit',
    'starts a page',
    (sound) => ({ page: (prefix: string, after: string) => sound.page(prefix, after, 99) }),
  ],
  ['repeats a page', 'under a prefix', (sound) => ({ page: (prefix: string) => sound.page(prefix, '', 99) })],
  [
    'hides a failure',
    'write that fails',
    (sound) => ({ write: (batch: Batch) => sound.write(batch).catch(() => {}) }),
  ],
];

describe('storageSuite', () => {
  it.each(faults)('rejects a storage that %s', async (_fault, caughtBy, fault) => {
    const run = (tests: ReturnType<typeof testsWith>): Promise<void> | undefined =>
      [...tests].find(([name]) => name.includes(caughtBy))?.[1]();
    await expect(run(testsWith(() => ({})))).resolves.toBeUndefined();
    await expect(run(testsWith(fault))).rejects.toThrow(
      caughtBy === 'under way' ? /closed/ : /gave|succeeded|need|acknowledged|deep-equal/,
    );
  });

  it('rejects a storage that writes past a failed batch', async () => {
    const tests: (() => Promise<void>)[] = [];
    storageSuite(
      (_name, body) => tests.push(body),
      'it',
      { instances: false, fails: true },
      () => {
        const memory = newMemoryStorage();
        let failures = 0;
        const storage: Storage = {
          entries: (prefix) => memory.entries(prefix),
          write: (batch) => (failures-- > 0 ? Promise.reject(new Error('lost')) : memory.write(batch)),
          close: () => Promise.resolve(),
        };
        return { open: () => storage, fail: () => void (failures = 1) };
      },
    );
    await expect(tests.at(-1)?.()).rejects.toThrow('The keys "a,d" result from no prefix of the batches.');
  });

  it('refuses a misspelt capability', () => {
    const capabilities = { instance: true, fails: false } as unknown as StorageCapabilities;
    expect(() => storageSuite(it, 'mine', capabilities, () => ({ open: () => newMemoryStorage() }))).toThrow(
      'storageSuite of mine: instances must be true or false.',
    );
  });
});
