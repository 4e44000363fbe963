import { describe, expect, it, vi } from 'vitest';
import { newMemoryStorage } from '../../../../runtime/resources/durable/memory-storage.ts';
import type { MemoryStorage } from '../../../../runtime/resources/durable/memory-storage.ts';
import { newPersistentStructure } from '../../../../runtime/resources/durable/persistent-structure.ts';
import type { PersistentStructure } from '../../../../runtime/resources/durable/persistent-structure.ts';
import { PersistentVariable } from '../../../../runtime/resources/durable/persistent-variable.ts';
import { natural } from '../../../../runtime/schema/builders.ts';
import {
  encodeValue,
  fieldOf,
  interval,
  makeFunction,
  makeRecordFromObject,
  makeSet,
  mergeFunctions,
  powerSet,
  sameValue,
  singletonFunction,
  TlaCodecError,
} from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { stringsIn } from '../../../../runtime/tla/leaves.ts';
import { Harness, contractSuite } from '../../../../runtime/testing/index.ts';

contractSuite(
  it,
  'a persistent structure',
  {
    reads: 'value',
    writes: 'updates',
    indexable: true,
    durable: true,
    reopens: true,
    afterClose: 'unaffected',
  },
  async () => {
    const storage = newMemoryStorage();
    return {
      resource: await newPersistentStructure('snapshot', { storage }, 0),
      reopen: () => newPersistentStructure('snapshot', { storage }, 0),
      harness: new Harness({ storage }),
      samples: [7, 8],
      validIndex: 1,
    };
  },
);

contractSuite(
  it,
  'a persistent variable',
  {
    reads: 'value',
    writes: 'updates',
    indexable: true,
    durable: true,
    reopens: true,
    afterClose: 'unaffected',
  },
  async () => {
    const storage = newMemoryStorage();
    const reopen = () => PersistentVariable.open('count', { storage }, 0, { schema: natural });
    return {
      resource: await reopen(),
      reopen,
      harness: new Harness({ storage }),
      samples: [7, 8],
      validIndex: 1,
    };
  },
);

interface Opened {
  readonly structure: PersistentStructure;
  readonly harness: Harness;
  /** Commits a value. */
  run(value: Value): void;
}

async function open(storage: MemoryStorage): Promise<Opened> {
  const harness = new Harness({ storage });
  const structure = await newPersistentStructure('snapshot', { storage }, 'initial');
  const run = (value: Value): void => {
    const attempt = harness.attempt();
    structure.write(attempt, value);
    attempt.commitNow();
  };
  return { structure, harness, run };
}

async function bytesIn(storage: MemoryStorage): Promise<number> {
  return (await storage.entries('')).reduce((sum, [, record]) => sum + record.length, 0);
}

const keyOf = (index: number): string => `key ${index}`;
/** A map of `size` keys to 100-character strings. */
const database = (size: number): Value =>
  makeFunction(makeSet(Array.from({ length: size }, (_none, index) => keyOf(index))), () => 'x'.repeat(100));
const put = (f: Value, key: Value, value: Value): Value => mergeFunctions(singletonFunction(key, value), f);

describe('a persistent structure', () => {
  it('reopens a value that is nested deeper than the call stack goes', async () => {
    const levels = 3_500;
    let document: Value = 'first';
    for (let revision = 1; revision <= levels; revision += 1)
      document = makeRecordFromObject({ earlier: document, revision });
    const storage = newMemoryStorage();
    const { structure, harness, run } = await open(storage);
    run(document);
    await harness.domain.sync();
    await structure.close();

    let stored = (await open(storage)).structure.value;
    expect(stringsIn(stored)).toContain('first');
    for (let revision = levels; revision > 0; revision -= 1) {
      expect(fieldOf(stored, 'revision')).toBe(revision);
      stored = fieldOf(stored, 'earlier');
    }
    expect(stored).toBe('first');
  });

  it('stores only the changed parts of a large value', async () => {
    const storage = newMemoryStorage();
    const { harness, run } = await open(storage);
    let data = database(5_000);
    run(makeRecordFromObject({ index: 1, data }));
    expect((await harness.domain.sync()).length).toBeGreaterThan(10);
    data = put(put(data, keyOf(17), 'new'), 'another', 'newer');
    run(makeRecordFromObject({ index: 2, data }));
    const [operation, ...others] = await harness.domain.sync();
    expect(others).toEqual([]);
    expect(operation?.kind === 'put' ? operation.value.length : 0).toBeLessThan(150);
    const { structure } = await open(storage.crash());
    expect(sameValue(structure.value, makeRecordFromObject({ index: 2, data }))).toBe(true);
  });

  it('keeps disk use proportional to the value, however often it changes', async () => {
    const storage = newMemoryStorage();
    const { harness, run, structure } = await open(storage);
    let data = database(1_000);
    run(data);
    await harness.domain.sync();
    const once = await bytesIn(storage);
    let most = 0;
    let written = 0;
    for (let round = 1; round <= 2_000; round += 1) {
      for (let count = 0; count < 10; count += 1)
        data = put(data, keyOf((round * 7 + count * 131) % 1_000), `${round} ${'y'.repeat(100)}`);
      run(data);
      for (const operation of await harness.domain.sync())
        if (operation.kind === 'put') written += operation.value.length;
      if (round % 10 === 0) most = Math.max(most, await bytesIn(storage));
    }
    expect(most / once).toBeLessThan(4);
    expect(written / once).toBeLessThan(20 * 5);
    const recovered = await open(storage.crash());
    expect(sameValue(recovered.structure.value, structure.value)).toBe(true);
  });

  it('writes each element of a growing value once', async () => {
    const storage = newMemoryStorage();
    const { harness, run } = await open(storage);
    let data = database(100);
    let written = 0;
    for (let index = 100; index < 5_000; index += 1) {
      data = put(data, keyOf(index), 'x'.repeat(100));
      if (index % 100 !== 99) continue;
      run(data);
      for (const operation of await harness.domain.sync())
        if (operation.kind === 'put') written += operation.value.length;
    }
    expect(written / encodeValue(data).length).toBeLessThan(1.05);
  });

  it.each<[string, (round: number) => Value]>([
    ['an element', (round) => put(database(50), `extra ${round}`, 'z'.repeat(5_000))],
    ['a large function', (round) => put(database(50), `extra ${round}`, database(50))],
    ['a long string', (round) => put(database(50), 'extra', 'z'.repeat((round % 2) * 10_000))],
  ])('does not count %s that comes and goes as growth', async (_what, valueIn) => {
    const storage = newMemoryStorage();
    const { harness, run } = await open(storage);
    for (let round = 0; round < 200; round += 1) {
      run(valueIn(round));
      await harness.domain.sync();
    }
    expect((await bytesIn(storage)) / encodeValue(valueIn(1)).length).toBeLessThan(4);
  });

  it('fails the section that writes a value which cannot be stored', async () => {
    const { structure, harness } = await open(newMemoryStorage());
    const attempt = harness.attempt();
    structure.write(attempt, put(database(100), 'subsets', powerSet(interval(1, 40))));
    expect(() => structure.preCommit(attempt)).toThrow(TlaCodecError);
    attempt.abort();
    expect(structure.value).toBe('initial');
  });

  it('leaves that check to the batch with checksWrites: false', async () => {
    const storage = newMemoryStorage();
    const structure = await newPersistentStructure('snapshot', { storage }, 0, { checksWrites: false });
    const harness = new Harness({ storage });
    const attempt = harness.attempt();
    structure.write(attempt, powerSet(interval(1, 40)));
    attempt.commitNow();
    await expect(harness.domain.sync()).rejects.toThrow(TlaCodecError);
  });

  it('needs no sync for an equal value', async () => {
    const { harness, run } = await open(newMemoryStorage());
    run(database(100));
    await harness.domain.sync();
    run(database(100));
    expect(harness.domain.dirtyParticipants).toBe(0);
  });

  it('puts a large value into its batch in steps', async () => {
    const { structure, run } = await open(newMemoryStorage());
    run(database(5_000));
    const operations: string[] = [];
    const rest = structure.collect({ put: (key) => operations.push(key), delete: () => undefined });
    let steps = 0;
    for (let before = 0; rest.next().done !== true; before = operations.length) {
      steps += 1;
      expect(operations.length - before).toBe(1);
    }
    expect(steps).toBeGreaterThan(10);
  });

  it('is read in parts from a storage that lists its keys', async () => {
    const storage = newMemoryStorage();
    const { harness, run } = await open(storage);
    const large = database(3_000);
    for (let size = 3_000; size < 3_220; size += 1) {
      run(mergeFunctions(singletonFunction('size', size), large));
      await harness.domain.sync();
    }
    const entries = storage.entries.bind(storage);
    const keys = async (prefix: string): Promise<string[]> => (await entries(prefix)).map(([key]) => key);
    const reads = vi.spyOn(storage, 'entries');
    const listing = Object.assign(Object.create(storage) as MemoryStorage, { keys });
    expect(fieldOf((await open(listing)).structure.value, 'size')).toBe(3_219);
    expect(reads).toHaveBeenCalledTimes(3);
  });

  it('reports missing and damaged records', async () => {
    const storage = newMemoryStorage();
    const { harness, run } = await open(storage);
    for (const size of [600, 601, 602]) {
      run(database(size));
      await harness.domain.sync();
    }
    const records = await storage.entries('');
    expect(records.length).toBeGreaterThan(3);
    const copy = async (kept: typeof records): Promise<Opened> => {
      const damaged = newMemoryStorage();
      await damaged.write(kept.map(([key, value]) => ({ kind: 'put', key, value })));
      return open(damaged);
    };
    await expect(copy(records)).resolves.toBeDefined();
    for (const [position, [key, record]] of records.entries()) {
      // A missing last record is indistinguishable from one that was never written.
      if (position < records.length - 1)
        await expect(copy(records.toSpliced(position, 1))).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
      for (let at = 0; at < record.length; at += 997) {
        const flipped: (typeof records)[number] = [key, record.with(at, (record[at] ?? 0) ^ 4)];
        await expect(copy(records.with(position, flipped))).rejects.toMatchObject({
          code: 'STORAGE_CORRUPT',
        });
      }
    }
  });
});
