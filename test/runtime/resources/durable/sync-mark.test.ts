import { appendFileSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readSyncMark, SyncMarkWriter } from '../../../../runtime/resources/durable/leveldb/sync-mark.ts';
import { temporaryFolder } from '../../net/tls/world.ts';

it('the sync mark names no log that a compaction has only just begun', () => {
  const directory = temporaryFolder();
  const append = (log: number, text: string): void =>
    appendFileSync(join(directory, `00000${log}.log`), text);
  append(1, '');
  const writer = new SyncMarkWriter(directory);
  const updated = (): unknown => {
    writer.update();
    return readSyncMark(readFileSync(join(directory, 'SYNCED'), 'utf8'));
  };
  append(2, 'write');
  append(3, '');
  expect(updated()).toEqual({ log: 2, bytes: 5 });
  // The next write went to log 3, which is already a table.
  append(4, '');
  for (const log of [1, 2, 3]) rmSync(join(directory, `00000${log}.log`));
  expect(updated()).toEqual({ log: 2, bytes: 5 });
  append(4, 'one more');
  expect(updated()).toEqual({ log: 4, bytes: 8 });
  writer.close();
});
