/** LevelDB 1.20 can serve an old value once a table has two versions of its key. Only a snapshot lets that happen. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Level } from 'level';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openLevelStorage } from '../../../../runtime/index.ts';
import { tablesIn } from '../../../../runtime/resources/durable/compaction/pieces.ts';
import { openIterator } from '../../../../runtime/resources/durable/level-iterator.ts';

interface NativeMethods {
  getProperty(name: string): string;
  compactRange(start: string, end: string): Promise<void>;
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-stale-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

it('an open scan sees its own moment, but makes no compaction keep several versions of a key', async () => {
  const database = new Level<string, Uint8Array>(newFolder(), { valueEncoding: 'view' });
  onTestFinished(() => database.close());
  const native = database as unknown as NativeMethods;
  const valueBytes = 100_000;
  const first = randomBytes(valueBytes);
  await database.put('key', first);
  await native.compactRange('a', 'z');
  const iterator = await openIterator<string>(database, {});
  for (let version = 0; version < 5; version += 1) await database.put('key', randomBytes(valueBytes));
  await native.compactRange('a', 'z');
  const tableBytes = tablesIn(native.getProperty('leveldb.sstables')).map(({ bytes }) => bytes);
  expect(tableBytes.map((bytes) => Math.round(bytes / valueBytes))).toEqual([1]);
  expect((await iterator.all()).map(([, value]) => first.equals(value))).toEqual([true]);
});

it('a write waits for the gets that are in progress, and so for their snapshots', async () => {
  const storage = await openLevelStorage(newFolder(), { identity: 'test' });
  onTestFinished(() => storage.close());
  let answer = (_values: unknown[]): void => {};
  const getMany = vi
    .spyOn(Level.prototype, 'getMany')
    .mockReturnValue(new Promise((resolve) => (answer = resolve)));
  const put = vi.spyOn(Level.prototype, 'put');
  onTestFinished(() => [getMany, put].forEach((spy) => spy.mockRestore()));
  const read = storage.get('key');
  await vi.waitFor(() => expect(getMany).toHaveBeenCalled());
  const written = storage.write([{ kind: 'put', key: 'key', value: Uint8Array.of(1) }]);
  await new Promise(setImmediate);
  const putsMeanwhile = put.mock.calls.length;
  answer([undefined]);
  await Promise.all([read, written]);
  expect([putsMeanwhile, put.mock.calls.length]).toEqual([0, 1]);
});
