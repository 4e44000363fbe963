import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Level } from 'level';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openLevelReader } from '../../../../runtime/resources/durable/level-reader.ts';
import { readManifest } from '../../../../runtime/resources/durable/leveldb/manifest.ts';
import { seededRandom } from '../../../../runtime/testing/seeded-random.ts';

const seed = Number(process.env['SEED'] ?? 1);

/** A database whose small buffers give it many tables, at several levels. */
async function busyDatabase() {
  const directory = mkdtempSync(join(tmpdir(), 'mpcal-reader-'));
  const database = new Level(directory, { writeBufferSize: 1 << 16, blockSize: 1024 });
  await database.open();
  onTestFinished(async () => {
    await database.close();
    rmSync(directory, { recursive: true });
  });
  const random = seededRandom(seed);
  const upTo = (count: number): number => Math.floor(random() * count);
  const anyKey = (): string => `${['a', 'ab', '\u00e9', 'z'.repeat(200)][upTo(4)]}${upTo(300)}`;
  const model = new Map<string, string>();
  const change = async (batches: number): Promise<void> => {
    for (let count = 0; count < batches; count += 1) {
      const batch = database.batch();
      for (const key of Array.from({ length: 50 }, anyKey)) {
        const value = upTo(4) === 0 ? undefined : String(random()).repeat(upTo(20));
        if (value === undefined) batch.del(`data:${key}`);
        else batch.put(`data:${key}`, value);
        if (value === undefined) model.delete(key);
        else model.set(key, value);
      }
      await batch.write();
    }
  };
  return { directory, database, model, change, anyKey };
}

/** The tables in use, by number. A compaction that was cut off leaves other files behind. */
function tablesIn(directory: string) {
  const manifest = readFileSync(join(directory, 'CURRENT'), 'utf8').trim();
  return readManifest(manifest, readFileSync(join(directory, manifest))).tables;
}

const textOf = (bytes: Uint8Array | undefined): string | undefined => bytes && Buffer.from(bytes).toString();
const texts = (entries: readonly (readonly [string, Uint8Array])[]): unknown[] =>
  entries.map(([key, value]) => [key, textOf(value)]);
const sorted = (model: Map<string, string>): [string, string][] =>
  [...model].sort(([a], [b]) => (a < b ? -1 : 1));

describe(`a reader of a LevelDB directory (seed ${seed})`, () => {
  it('sees the entries of the moment at which it was opened, while the database compacts', async () => {
    const { directory, model, change, anyKey } = await busyDatabase();
    const levels = new Set<number>();
    for (let round = 0; round < 4; round += 1) {
      await change(7);
      const reader = await openLevelReader(directory);
      const expected = new Map(model);
      for (const { level } of tablesIn(directory).values()) levels.add(level);
      await change(25);
      const all = sorted(expected);
      expect(texts(await reader.entries(''))).toEqual(all);
      for (const key of Array.from({ length: 30 }, anyKey)) {
        expect(textOf(await reader.get(key))).toBe(expected.get(key));
        const page = all.filter(([other]) => other.startsWith('a') && other > key).slice(0, 5);
        expect(texts(await reader.page('a', key, 5))).toEqual(page);
      }
      await reader.close();
    }
    expect(levels.size).toBeGreaterThan(1);
  });

  it('names a table that is damaged, instead of skipping its entries', async () => {
    const { directory, database, change } = await busyDatabase();
    await change(10);
    await database.close();
    // Closing may cut off the writing of the first table. Opening turns the log into tables.
    await database.open();
    await database.close();
    const tables = tablesIn(directory);
    const isInUse = (name: string): boolean => name.endsWith('.ldb') && tables.has(parseInt(name, 10));
    const table = readdirSync(directory).find(isInUse) as string;
    const bytes = readFileSync(join(directory, table));
    writeFileSync(join(directory, table), bytes.fill(0xff, 100, 110));
    const reader = await openLevelReader(directory);
    await expect(reader.entries('')).rejects.toThrow(
      `${table} is damaged: the block at byte 0 has a wrong checksum`,
    );
    await reader.close();
    rmSync(join(directory, table));
    await expect(openLevelReader(directory)).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
  });
});
