import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { StorageOperation } from '../../../../runtime/kernel/environment.ts';
import { MemoryStorage } from '../../../../runtime/resources/durable/memory-storage.ts';
import { newPersistentStructure } from '../../../../runtime/resources/durable/persistent-structure.ts';
import { repairStoredIntegers } from '../../../../runtime/resources/durable/repair-integers.ts';
import { loadStructure } from '../../../../runtime/resources/durable/stored-structure.ts';
import type { StoredStructure } from '../../../../runtime/resources/durable/stored-structure.ts';
import { recoverStructure } from '../../../../runtime/resources/durable/structure-records.ts';
import {
  encodeValue,
  interval,
  makeFunction,
  makeRecordFromObject,
  sameValue,
} from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { sized } from '../../../bulk.ts';
import { seededRandom } from '../../../seeded-random.ts';
import { changedAt, step } from './random-edits.ts';

const prefix = 'structure:s:';

/** A structure with tiny pages. Each record that may be written ahead is a batch of its own. */
class Disk {
  readonly contents = new Map<string, Uint8Array>();
  readonly storage = new MemoryStorage(this.contents);
  records!: StoredStructure;
  value: Value | undefined = undefined;
  writtenBytes = 0;
  crashesAtEachBatch = false;
  pageBytes = 2_000;

  get bytes(): number {
    return [...this.contents.values()].reduce((sum, record) => sum + record.length, 0);
  }

  async load(): Promise<StoredStructure> {
    const sizes = {
      fullRecordBytes: 1_000,
      copyAfterBytes: 500,
      deletedPerBatch: 3,
      pageBytes: this.pageBytes,
    };
    const loading = loadStructure(prefix, this.storage, sizes);
    if (this.crashesAtEachBatch) await expect(loading.then(() => 'loaded', String)).resolves.toBe('loaded');
    const { value, records } = await loading;
    expect(sameValue(value ?? 'none', this.value ?? 'none')).toBe(true);
    return records;
  }

  async restart(): Promise<this> {
    this.records = await this.load();
    return this;
  }

  async stage(value: Value, steps: number): Promise<void> {
    const job = this.records.stage(value);
    for (let left = steps; left > 0; left -= 1) {
      const next = job.next();
      if (next.done === true) return;
      if (next.value !== undefined) await this.write([next.value]);
    }
  }

  async commit(value: Value): Promise<void> {
    const ahead: StorageOperation[] = [];
    const last: StorageOperation[] = [];
    Array.from(
      this.records.collect(this.value, value, {
        putAhead: (key, record) => ahead.push({ kind: 'put', key, value: record }),
        put: (key, record) => last.push({ kind: 'put', key, value: record }),
        delete: (key) => last.push({ kind: 'delete', key }),
      }),
    );
    for (const operation of ahead) await this.write([operation]);
    this.value = value;
    await this.write(last);
  }

  private async write(batch: readonly StorageOperation[]): Promise<void> {
    for (const operation of batch) if (operation.kind === 'put') this.writtenBytes += operation.value.length;
    await this.storage.write(batch);
    if (this.crashesAtEachBatch) await this.load();
  }
}

const table = (from: number, to: number): Value => makeFunction(interval(from, to), () => 'x'.repeat(100));

async function diskWith(value: Value): Promise<Disk> {
  const disk = await new Disk().restart();
  await disk.commit(value);
  return disk;
}

describe('a structure in pages', () => {
  it('has its last commit after a crash at any batch, also during the move to pages', async () => {
    const staged = fc.tuple(step, fc.constantFrom(0, 0, 2, 9, Infinity), fc.nat(4));
    await fc.assert(
      fc.property(fc.array(staged, { minLength: 40, maxLength: 80 }), async (steps) => {
        const disk = await Object.assign(new Disk(), { pageBytes: 500, crashesAtEachBatch: true }).restart();
        let value: Value = 'initial';
        for (const [position, [{ edits, restarts }, stagedSteps, fate]] of steps.entries()) {
          for (const [keys, element] of edits) value = changedAt(value, keys, element);
          await disk.stage(value, position < 10 ? 0 : stagedSteps);
          if (fate === 0) await disk.restart();
          if (fate <= 1) value = changedAt(value, edits[0]?.[0] ?? ['a'], position);
          if (stagedSteps === Infinity && position >= 10) await disk.stage(value, Infinity);
          await disk.commit(value);
          if (restarts) await disk.restart();
        }
        expect(await disk.storage.entries('pages:')).not.toEqual([]);
      }),
      { seed: 54, numRuns: sized(4, 100), endOnFailure: true },
    );
  });

  it('bounds its disk and its writes under scattered changes, with restarts', async () => {
    const random = seededRandom(7);
    const rounds = 300;
    let value = table(2, 1_001);
    const disk = await diskWith(value);
    const once = encodeValue(value).length;
    for (let round = 0; round < rounds; round += 1) {
      for (let count = 0; count < 10; count += 1)
        value = changedAt(
          value,
          [2 + Math.floor(1_000 * random())],
          count === 0 ? undefined : `${round}`.padEnd(100),
        );
      await disk.commit(value);
      if (round % 20 === 0) await disk.restart();
      expect(disk.bytes / once).toBeLessThan(1.8);
    }
    expect(disk.writtenBytes / (rounds * 10 * 100)).toBeLessThan(7);
  });

  it('keeps a record that changes between one row and a row for each field', async () => {
    const disk = await diskWith(table(2, 400));
    disk.crashesAtEachBatch = true;
    for (const field of ['x'.repeat(2_000), 'x'.repeat(5_000), 'y'.repeat(2_000), table(2, 20), 'short'])
      await disk.commit(changedAt(disk.value as Value, [7], makeRecordFromObject({ field, other: 1 })));
  });

  it('writes little for a removed range, and frees its pages', async () => {
    const disk = await diskWith(table(2, 5_000));
    disk.writtenBytes = 0;
    await disk.commit(table(4_900, 5_000));
    expect(disk.writtenBytes).toBeLessThan(5_000);
    expect(disk.bytes).toBeLessThan(20_000);
  });

  it('deletes on opening the pages that a crash has left', async () => {
    const disk = await diskWith(table(2, 400));
    const committedBytes = disk.bytes;
    await disk.stage(table(2, 5_000), Infinity);
    expect(disk.bytes).toBeGreaterThan(5 * committedBytes);
    await newPersistentStructure('s', disk, 0);
    expect(disk.bytes).toBe(committedBytes);
    await disk.load();
  });

  it('compares equal trees that share no node in bounded steps', async () => {
    const disk = await diskWith(table(2, 10_000));
    expect(disk.records.needsStaging(disk.value, table(2, 10_000))).toBe(true);
    await disk.commit(table(2, 10_000));
    await disk.load();
  });

  it('reports each missing or damaged record', async () => {
    const disk = await diskWith(table(2, 400));
    await disk.commit(changedAt(disk.value as Value, [7], 'in the journal'));
    await disk.stage(disk.value as Value, Infinity);
    // A missing last record is indistinguishable from one that was never written.
    const last = (await disk.storage.entries(`pages:${prefix}index`)).at(-1)?.[0];
    for (const [key, record] of await disk.storage.entries('pages:')) {
      disk.contents.delete(key);
      if (key !== last) await expect(disk.load()).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
      disk.contents.set(key, record.with(9, (record[9] ?? 0) ^ 4));
      await expect(disk.load()).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
      disk.contents.set(key, record);
    }
    expect(await repairStoredIntegers(disk.storage, () => 0)).toEqual([]);
  });

  it('is refused with a remedy by the reader of earlier releases, and only once it is allowed', async () => {
    const disk = await new Disk().restart();
    disk.records.allowsPages = () => false;
    await disk.commit(table(2, 400));
    expect((await recoverStructure(prefix, disk.storage)).value).toEqual(disk.value);
    disk.crashesAtEachBatch = true;
    await (await disk.restart()).commit(table(2, 401));
    await expect(recoverStructure(prefix, disk.storage)).rejects.toThrow(
      /keep these data, and use mpcal-ts 0\.3\.0.*has format 2/u,
    );
  });
});
