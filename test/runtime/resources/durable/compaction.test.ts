import { spawn } from 'node:child_process';
import { createCipheriv } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { Level } from 'level';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { StorageOperation } from '../../../../runtime/kernel/environment.ts';
import { openLevelReader } from '../../../../runtime/resources/durable/level-reader.ts';
import { openLevelStorage } from '../../../../runtime/resources/durable/level-storage.ts';
import type { LevelStorage } from '../../../../runtime/resources/durable/level-storage.ts';
import { itInBulk, sized } from '../../../bulk.ts';
import { seededRandom } from '../../../seeded-random.ts';
import { eventually } from '../../../waiting.ts';
import { temporaryFolder } from '../../net/tls/world.ts';

const megabyte = 2 ** 20;
const recordBytes = megabyte / 16;

/** Bytes that do not compress, and are the same in each run. */
const noise = createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16)).update(
  Buffer.alloc(megabyte),
);

const keyOf = (number: number, prefix = 'queue'): string => `${prefix}:${String(number).padStart(9, '0')}`;
const valueOf = (number: number, bytes = recordBytes): Buffer =>
  noise.subarray(997 * (number % 900)).subarray(0, bytes);
const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, at) => from + at);

function puts(from: number, to: number, prefix?: string, bytes?: number): StorageOperation[] {
  return range(from, to).map((n) => ({ kind: 'put', key: keyOf(n, prefix), value: valueOf(n, bytes) }));
}

function deletes(from: number, to: number, prefix?: string): StorageOperation[] {
  return range(from, to).map((number) => ({ kind: 'delete', key: keyOf(number, prefix) }));
}

function megabytesIn(directory: string): number {
  const sizeOf = (name: string): number =>
    statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0;
  return readdirSync(directory).reduce((sum, name) => sum + sizeOf(name), 0) / megabyte;
}

async function opened(directory: string): Promise<LevelStorage> {
  const storage = await openLevelStorage(directory);
  onTestFinished(() => storage.close());
  return storage;
}

/** Writes 16 records for each megabyte. */
async function fill(storage: LevelStorage, megabytes: number, prefix?: string): Promise<void> {
  for (const at of range(0, megabytes)) await storage.write(puts(16 * at, 16 * at + 16, prefix));
}

/**
 * A queue that was written without compaction, of which the last 16 records are left. Each record is deleted soon, so it
 * shares its table with its deletion, and no table overlaps another.
 */
async function swollenDirectory(megabytes: number): Promise<{ directory: string; left: number[] }> {
  const directory = temporaryFolder();
  const database = new Level<string, Uint8Array>(directory, { valueEncoding: 'view' });
  const end = 16 * megabytes;
  for (let from = 0; from < end; from += 16) {
    const batch = [...puts(from, from + 16), ...(from + 16 < end ? deletes(from, from + 16) : [])];
    await database.batch(
      batch.map((operation) =>
        operation.kind === 'put'
          ? { type: 'put', key: `data:${operation.key}`, value: operation.value }
          : { type: 'del', key: `data:${operation.key}` },
      ),
    );
  }
  await database.close();
  expect(megabytesIn(directory)).toBeGreaterThan(0.9 * megabytes);
  return { directory, left: range(end - 16, end) };
}

async function expectRecords(storage: Pick<LevelStorage, 'entries'>, numbers: number[]): Promise<void> {
  const entries = await storage.entries('queue:');
  expect(entries.map(([key]) => key)).toEqual(numbers.map((number) => keyOf(number)));
  expect(entries.every(([, value], at) => valueOf(numbers[at] as number).equals(value))).toBe(true);
}

type CompactRange = (this: Level, start: Buffer, end: Buffer, options: object) => Promise<void>;
const native = Level.prototype as unknown as {
  compactRange: CompactRange;
  getProperty(name: string): string;
  approximateSize(this: Level, start: Buffer, end: Buffer, options: object): Promise<number>;
};
const { compactRange } = native;

/** Calls `around` in place of each compaction. */
function interceptCompactions(around: (run: () => Promise<void>, bytes: number) => Promise<void>): void {
  vi.spyOn(native, 'compactRange').mockImplementation(async function (this: Level, ...parts) {
    const bytes = await native.approximateSize.apply(this, parts);
    await around(() => compactRange.apply(this, parts), bytes);
  });
}

afterEach(() => vi.restoreAllMocks());

describe('the size of a LevelDB directory', () => {
  it('falls without a write, in bounded pieces, if an earlier release let it swell', async () => {
    const { directory, left } = await swollenDirectory(sized(48, 400));
    const pieces: number[] = [];
    interceptCompactions((run, bytes) => (pieces.push(bytes / megabyte), run()));
    const storage = await opened(directory);
    await eventually(() => megabytesIn(directory) < 6);
    expect(Math.max(...pieces)).toBeLessThan(30);
    await expectRecords(storage, left);
  });

  it('falls when data are deleted', async () => {
    const directory = temporaryFolder();
    const storage = await opened(directory);
    await fill(storage, 24);
    await storage.write(deletes(16, 16 * 24));
    await eventually(() => megabytesIn(directory) < 6);
    await expectRecords(storage, range(0, 16));
  });

  it('falls when data from before a restart are deleted', async () => {
    const directory = temporaryFolder();
    const first = await opened(directory);
    await fill(first, 32);
    await first.close();
    const second = await opened(directory);
    await second.write(deletes(16, 16 * 32));
    await eventually(() => megabytesIn(directory) < 20);
    await expectRecords(second, range(0, 16));
  });

  it('falls when one large value is replaced by a small one', async () => {
    const directory = temporaryFolder();
    const storage = await opened(directory);
    await storage.write([{ kind: 'put', key: 'a', value: Buffer.concat(range(0, 20).map(() => noise)) }]);
    await storage.write([{ kind: 'put', key: 'a', value: Uint8Array.of(1) }]);
    await eventually(() => megabytesIn(directory) < 2);
    expect([...((await storage.get('a')) ?? [])]).toEqual([1]);
  });

  itInBulk('falls when many small entries are deleted', async () => {
    const directory = temporaryFolder();
    const storage = await opened(directory);
    const starts = range(0, 40).map((at) => 5_000 * at);
    for (const from of starts) await storage.write(puts(from, from + 5_000, 'small', 200));
    const full = megabytesIn(directory);
    for (const from of starts) await storage.write(deletes(from, from + 5_000, 'small'));
    await eventually(() => megabytesIn(directory) < 20);
    expect(full).toBeGreaterThan(20);
  });

  itInBulk('stays within four times the data and 200 MB under steady writes', async () => {
    const directory = temporaryFolder();
    const storage = await opened(directory);
    const keptMegabytes = 10;
    const writtenMegabytes = 1_000;
    for (const at of range(0, writtenMegabytes)) {
      const old = at - keptMegabytes;
      await storage.write([...puts(16 * at, 16 * at + 16), ...deletes(16 * old, 16 * old + 16)]);
      expect(megabytesIn(directory)).toBeLessThan(4 * keptMegabytes + 200);
    }
    await expectRecords(storage, range(16 * (writtenMegabytes - keptMegabytes), 16 * writtenMegabytes));
  });

  it('falls before a short run has closed, in proportion to its writes', async () => {
    const { directory } = await swollenDirectory(32);
    const storage = await opened(directory);
    await Promise.all([storage.write(puts(0, 16 * 16, 'new')), storage.close()]);
    expect(megabytesIn(directory)).toBeLessThan(24);
  });

  itInBulk('stays bounded if the program closes right after each write', async () => {
    const directory = temporaryFolder();
    const lives = 100;
    for (const life of range(0, lives)) {
      const storage = await openLevelStorage(directory);
      await storage.write([...puts(64 * life, 64 * life + 64), ...deletes(64 * life, 64 * life + 63)]);
      await storage.close();
      expect(megabytesIn(directory)).toBeLessThan(45 + life / 8);
    }
    const left = range(0, lives).map((life) => 64 * life + 63);
    await expectRecords(await opened(directory), left);
  });
});

describe('the compaction of a LevelDB directory', () => {
  it('rewrites no piece whose data are live', async () => {
    const directory = temporaryFolder();
    let compactedBytes = 0;
    interceptCompactions((run, bytes) => ((compactedBytes += bytes), run()));
    for (const prefix of ['a', 'b']) {
      const storage = await opened(directory);
      await fill(storage, 20, prefix);
      await storage.close();
    }
    expect(compactedBytes).toBe(0);
  });

  it('lets writes and reads pass, and ends after its piece when the storage closes', async () => {
    const { directory, left } = await swollenDirectory(48);
    const held: (() => void)[] = [];
    interceptCompactions((run) => new Promise<void>((resolve) => held.push(resolve)).then(run));
    const storage = await opened(directory);
    await eventually(() => held.length > 0);
    await storage.write(deletes(0, 1));
    await expectRecords(storage, left);
    const closing = storage.close();
    await expect(storage.write(deletes(0, 1))).rejects.toMatchObject({ code: 'STORAGE_WRITE_FAILED' });
    held[0]?.();
    await closing;
    expect(held).toHaveLength(1);
  });

  it('ends each table that is written meanwhile with a lower key, so that it does not chase them', async () => {
    const { directory } = await swollenDirectory(20);
    const held: (() => void)[] = [];
    interceptCompactions((run) => new Promise<void>((resolve) => held.push(resolve)).then(run));
    const storage = await opened(directory);
    await eventually(() => held.length > 0);
    const batches = vi.spyOn(Level.prototype, 'batch');
    await fill(storage, 4, 'new');
    const keys = (batches.mock.calls as unknown as [{ key: string | Buffer }[]][])
      .flatMap(([operations]) => operations.map(({ key }) => key))
      .filter((key) => typeof key !== 'string')
      .map((key) => key.toString('hex'));
    vi.restoreAllMocks();
    held[0]?.();
    expect(keys.length).toBeGreaterThanOrEqual(3);
    expect(keys).toEqual([...new Set(keys)].sort().reverse());
    expect(keys.every((key) => key.startsWith('ff'))).toBe(true);
  });

  it('waits until LevelDB has emptied a large level 1', async () => {
    const { directory } = await swollenDirectory(20);
    const crowded = "--- level 0 ---\n--- level 1 ---\n 7:99000000['a' @ 1 : 1 .. 'b' @ 2 : 1]\n";
    const listings = vi.spyOn(native, 'getProperty').mockReturnValue(crowded);
    const compactions = vi.spyOn(native, 'compactRange');
    await opened(directory);
    await eventually(() => listings.mock.calls.length > 4);
    expect(compactions).not.toHaveBeenCalled();
    listings.mockRestore();
    await eventually(() => compactions.mock.calls.length > 0);
  });

  it('holds one worker thread, however many databases need it', async () => {
    const directories = [(await swollenDirectory(20)).directory, temporaryFolder()];
    cpSync(directories[0] as string, directories[1] as string, { recursive: true });
    let running = 0;
    let most = 0;
    let start = (): void => undefined;
    const started = new Promise<void>((resolve) => (start = resolve));
    const sizes = vi.spyOn(native, 'approximateSize');
    interceptCompactions(async (run) => {
      running += 1;
      most = Math.max(most, running);
      await started.then(run);
      running -= 1;
    });
    await Promise.all(directories.map(opened));
    await eventually(() => new Set(sizes.mock.contexts).size === 2);
    start();
    await eventually(() => directories.every((directory) => megabytesIn(directory) < 6));
    expect(most).toBe(1);
  });

  it('never ends an empty log, which the checks would take for damage after a crash', async () => {
    const { directory, left } = await swollenDirectory(20);
    const logBytes: number[] = [];
    interceptCompactions((run) => {
      const logs = readdirSync(directory).filter((name) => name.endsWith('.log'));
      logBytes.push(statSync(join(directory, logs.sort().at(-1) as string)).size);
      return run();
    });
    const storage = await opened(directory);
    await eventually(() => megabytesIn(directory) < 6);
    await storage.close();
    expect(Math.min(...logBytes)).toBeGreaterThan(0);
    const reader = await openLevelReader(directory);
    await expectRecords(reader, left);
    await reader.close();
  });

  itInBulk('loses nothing if the process is killed', async () => {
    const { directory, left } = await swollenDirectory(100);
    const program = fileURLToPath(new URL('counting-writer.ts', import.meta.url));
    const random = seededRandom(1);
    for (let life = 0; life < 4; life += 1) {
      const child = spawn(process.execPath, ['--import', 'tsx', program, directory], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      const exited = once(child, 'exit');
      let confirmed = 0;
      let remaining = 1 + Math.floor(40 * random());
      for await (const line of createInterface(child.stdout)) {
        confirmed = Number(line);
        remaining -= 1;
        if (remaining === 0) child.kill('SIGKILL');
      }
      expect(await exited).toEqual([null, 'SIGKILL']);
      const reader = await openLevelReader(directory);
      expect(Number(Buffer.from((await reader.get('tally')) ?? []).toString())).toBeGreaterThanOrEqual(
        confirmed,
      );
      await reader.close();
    }
    await expectRecords(await opened(directory), left);
    await eventually(() => megabytesIn(directory) < 20);
  });

  it('fails the storage if it cannot write a table, and loses nothing', async () => {
    const { directory, left } = await swollenDirectory(20);
    // LevelDB cannot create a file where a folder is. It numbers its files in order.
    const obstacles: string[] = [];
    interceptCompactions((run) => {
      const last = Math.max(...readdirSync(directory).map((name) => parseInt(name, 10) || 0));
      for (const number of range(last + 1, last + 20))
        obstacles.push(join(directory, `${String(number).padStart(6, '0')}.ldb`));
      for (const path of obstacles) mkdirSync(path, { recursive: true });
      return run();
    });
    const storage = await opened(directory);
    const failure = await new Promise((resolve) => storage.onFailure(resolve));
    expect(failure).toMatchObject({ code: 'STORAGE_WRITE_FAILED' });
    expect(String(failure)).toMatch(/\.ldb: Is a directory/);
    await storage.close();
    vi.restoreAllMocks();
    for (const path of obstacles) rmSync(path, { recursive: true, force: true });
    await expectRecords(await opened(directory), left);
  });
});
