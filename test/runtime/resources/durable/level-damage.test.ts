import { cp, mkdtemp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { StorageOperation } from '../../../../runtime/kernel/environment.ts';
import { openLevelStorage } from '../../../../runtime/resources/durable/level-storage.ts';
import { maskedCrc32c } from '../../../../runtime/crc32.ts';
import { Damage } from '../../../../runtime/resources/durable/leveldb/damage.ts';
import { inspectDatabase } from '../../../../runtime/resources/durable/leveldb/inspection.ts';
import { seededRandom } from '../../../seeded-random.ts';

type Data = ReadonlyMap<string, number>;

const random = seededRandom(4_711);
const upTo = (limit: number): number => Math.floor(random() * limit);

/** Returns a random put or delete, and applies it to `data`. */
function anyOperation(data: Map<string, number>): StorageOperation {
  const key = `key ${upTo(30)}`;
  if (upTo(6) === 0) {
    data.delete(key);
    return { kind: 'delete', key };
  }
  const value = Uint8Array.from({ length: 1 + upTo(900) }, () => upTo(256));
  data.set(key, sumOf(value));
  return { kind: 'put', key, value };
}

const sumOf = (value: Uint8Array): number => maskedCrc32c(value, 0, value.length);

let root = '';
/** A crashed database, a cleanly closed one, and their common contents. */
let killed = '';
let closed = '';
let data: Data = new Map();
/** The crashed database before its last write. */
let earlier = '';
let earlierData: Data = new Map();
/** The copy of a database that a test damages. */
let directory = '';

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'mpcal-damage-'));
  [killed, closed, earlier, directory] = ['killed', 'closed', 'earlier', 'copy'].map((name) =>
    join(root, name),
  ) as [string, string, string, string];
  const model = new Map<string, number>();
  for (let run = 0; run < 3; run += 1) {
    const storage = await openLevelStorage(join(root, 'database'));
    const batch = (): StorageOperation[] => Array.from({ length: 1 + upTo(4) }, () => anyOperation(model));
    for (let count = 0; count < 12; count += 1) await storage.write(batch());
    if (run === 2) {
      await cp(join(root, 'database'), earlier, { recursive: true });
      earlierData = new Map(model);
      await storage.write(batch());
      await cp(join(root, 'database'), killed, { recursive: true });
    }
    await storage.close();
  }
  await cp(join(root, 'database'), closed, { recursive: true });
  data = model;
});

afterAll(async () => {
  await rm(root, { recursive: true, force: true });
});

async function copyOf(source: string): Promise<void> {
  await rm(directory, { recursive: true, force: true });
  await cp(source, directory, { recursive: true });
}

async function contentOf(path: string): Promise<Data> {
  const storage = await openLevelStorage(path);
  try {
    return new Map((await storage.entries('')).map(([key, value]) => [key, sumOf(value)]));
  } finally {
    await storage.close();
  }
}

async function logIn(path: string): Promise<string> {
  return join(path, (await readdir(path)).find((name) => name.endsWith('.log')) ?? 'no log');
}

/** True if the damaged copy is rejected. Otherwise, asserts that no data is missing. */
async function isRefused(): Promise<boolean> {
  try {
    await inspectDatabase(directory);
  } catch (error) {
    expect(error).toBeInstanceOf(Damage);
    return true;
  }
  expect(await contentOf(directory)).toEqual(data);
  return false;
}

describe('a database', () => {
  it.each([
    ['was closed', () => closed],
    ['was in use when its process was killed', () => killed],
  ])('that %s opens with all its data', async (_how, source) => {
    await copyOf(source());
    expect(await contentOf(directory)).toEqual(data);
  });

  /** Damage to other files is harmless. LevelDB recreates LOCK and LOG, and SYNCED only helps to detect damage. */
  const files = ['.ldb', '.log', 'CURRENT', 'MANIFEST'];

  it.each(files)('is rejected if a %s file is missing, empty or truncated', async (kind) => {
    const names = (await readdir(closed)).filter((name) => name.includes(kind));
    expect(names.length).toBeGreaterThan(0);
    for (const name of names) {
      await copyOf(closed);
      const content = await readFile(join(directory, name));
      await rm(join(directory, name));
      expect(await isRefused()).toBe(true);
      for (let length = 0; length < content.length; length += 1 + upTo(content.length / 20)) {
        await writeFile(join(directory, name), content.subarray(0, length));
        expect([name, length, await isRefused()]).toEqual([name, length, true]);
      }
    }
  });

  it.each(files)('is rejected if a %s file has a flipped bit', async (kind) => {
    for (const name of (await readdir(closed)).filter((other) => other.includes(kind))) {
      await copyOf(closed);
      const content = await readFile(join(directory, name));
      // Skip a table's footer, which contains padding.
      const end = kind === '.ldb' ? content.length - 48 : content.length;
      for (let position = 0; position < end; position += 1 + upTo(end / 20)) {
        const changed = Uint8Array.from(content);
        changed[position] = (content[position] ?? 0) ^ (1 << upTo(8));
        await writeFile(join(directory, name), changed);
        expect([name, position, await isRefused()]).toEqual([name, position, true]);
      }
    }
  });

  it('opens with a missing or invalid sync mark', async () => {
    await copyOf(closed);
    await writeFile(join(directory, 'SYNCED'), 'nonsense');
    expect(await isRefused()).toBe(false);
    await rm(join(directory, 'SYNCED'));
    expect(await isRefused()).toBe(false);
  });

  it('reports the damaged file, the offset and the remedy', async () => {
    await copyOf(closed);
    const log = await logIn(directory);
    const { length } = await readFile(log);
    await truncate(log, 100);
    await expect(openLevelStorage(directory)).rejects.toMatchObject({
      code: 'STORAGE_CORRUPT',
      message:
        `the database in ${directory} is corrupt: ${log.slice(directory.length + 1)} is cut off at byte 100 of at least ${length}; ` +
        'move the directory away, and restore it from a copy, or, if other processes hold the same data, start again without it',
    });
  });
});

describe('after a power failure, a database', () => {
  let log = '';
  let synced = 0;
  let written = new Uint8Array();

  beforeEach(async () => {
    // The last write was in progress, so it may be partly on disk.
    await copyOf(earlier);
    log = await logIn(directory);
    synced = (await readFile(log)).length;
    written = await readFile(await logIn(killed));
    expect(written.length).toBeGreaterThan(synced + 20);
  });

  it('opens with everything that was synced, wherever the last write ends', async () => {
    for (let length = synced; length < written.length; length += 1 + upTo(60)) {
      await copyOf(earlier);
      await writeFile(log, written.subarray(0, length));
      expect(await contentOf(directory)).toEqual(earlierData);
    }
    await writeFile(log, written);
    await copyOf(killed);
    expect(await contentOf(directory)).toEqual(data);
  });

  it('reports the write that it discarded', async () => {
    await writeFile(log, written.subarray(0, -1));
    const storage = await openLevelStorage(directory);
    expect(storage.interrupted).toMatch(/^the write at byte \d+ of \d+\.log is incomplete$/);
    await storage.close();
    const again = await openLevelStorage(directory);
    expect(again.interrupted).toBeUndefined();
    await again.close();
  });

  it.each([
    ['zeros', () => 0],
    ['remains of other files', () => upTo(256)],
  ])('opens when the last write consists of %s', async (_what, byte) => {
    await writeFile(
      log,
      Buffer.concat([written.subarray(0, synced), Uint8Array.from({ length: 300 }, byte)]),
    );
    expect(await contentOf(directory)).toEqual(earlierData);
  });

  it('opens with an outdated sync mark', async () => {
    await writeFile(join(directory, 'SYNCED'), await readFile(join(closed, 'SYNCED')).then(olderMark));
    await writeFile(log, written.subarray(0, -1));
    expect(await contentOf(directory)).toEqual(earlierData);
  });
});

/** The sync mark from when the log was empty. */
async function olderMark(mark: Buffer): Promise<string> {
  const { crc32 } = await import('node:zlib');
  const text = `${mark.toString().slice(0, 20)} ${'0'.repeat(16)}`;
  return `${text} ${crc32(text).toString(16).padStart(8, '0')}\n`;
}

describe('a database with two write-ahead logs', () => {
  /** A log with one put. */
  function logWith(sequence: number): Uint8Array {
    const write = Buffer.alloc(12);
    write.writeUInt32LE(sequence, 0);
    write.writeUInt32LE(1, 8);
    const body = Buffer.concat([write, Buffer.from('\u0001\u0005other\u0001x')]);
    const header = Buffer.alloc(7);
    header.writeUInt16LE(body.length, 4);
    header[6] = 1;
    const record = Buffer.concat([header, body]);
    record.writeUInt32LE(maskedCrc32c(record, 6, record.length), 0);
    return record;
  }

  it('is rejected if the first was truncated between two writes', async () => {
    await copyOf(killed);
    await rm(join(directory, 'SYNCED'));
    const log = await logIn(directory);
    const { writes } = await inspectDatabase(directory);
    await writeFile(join(directory, '000099.log'), logWith(writes + 1));
    expect((await inspectDatabase(directory)).writes).toBe(writes + 1);
    const before = (await readFile(await logIn(earlier))).length;
    await truncate(log, before);
    await expect(inspectDatabase(directory)).rejects.toThrow('000099.log lacks writes before byte 0');
    await truncate(log, 0);
    await expect(inspectDatabase(directory)).rejects.toThrow(/is cut off at its beginning/);
    await rm(join(directory, '000099.log'));
  });
});

it('a torn last write is discarded when the sync mark still names the previous log', async () => {
  const path = join(root, 'two-logs');
  const storage = await openLevelStorage(path);
  const put = (key: string, bytes: number): Promise<void> =>
    storage.write([{ kind: 'put', key, value: new Uint8Array(bytes).fill(7) }]);
  // LevelDB begins a new log after 4 MB.
  await put('large', 5_000_000);
  const mark = await readFile(join(path, 'SYNCED'));
  for (const key of ['synced', 'torn']) await put(key, 6_000);
  await storage.close();
  const logs = (await readdir(path)).filter((name) => name.endsWith('.log')).sort();
  const last = join(path, logs.at(-1) as string);
  await writeFile(last, (await readFile(last)).fill(0, 8_192));
  await writeFile(join(path, 'SYNCED'), mark);
  expect([...(await contentOf(path)).keys()]).toEqual(['large', 'synced']);
});
