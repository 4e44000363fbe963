import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { BackupEncoder, BadBackup, decodeBackup } from '../../../systems/raftkvs/backup/format.ts';
import type { BackupRow } from '../../../systems/raftkvs/backup/format.ts';
import { restoreBackup } from '../../../systems/raftkvs/index.ts';
import { storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import { plainPut, wholeRange } from '../../../systems/raftkvs/protocol/operations.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, TestCluster, testConfig, until, watchedLogger } from './cluster.ts';

useVirtualTime();

const pairs: [string, string][] = [['', 'empty key'], ['a\n', ''], ['\u{1F600}', '"\0']]; // prettier-ignore

function backupBytes(): Buffer {
  const encoder = new BackupEncoder();
  const lines = [encoder.header({ cluster: 'old', index: 9, keys: pairs.length }), encoder.rows(pairs)];
  return Buffer.concat([...lines, encoder.end().bytes]);
}

const id = '00000000000000ab';
const lease = { lease: id, ttl: 1 };

function revisedBytes(rows: readonly BackupRow[]): Buffer {
  const encoder = new BackupEncoder();
  const leases = rows.filter((row) => 'lease' in row).length;
  const header = encoder.header({
    cluster: 'old',
    index: 9,
    keys: rows.length - leases,
    revision: 5,
    leases,
  });
  return Buffer.concat([header, encoder.rows(rows), encoder.end().bytes]);
}

function folderWith(bytes: Uint8Array | string): readonly [folder: string, backup: string] {
  const folder = mkdtempSync(join(tmpdir(), 'raftkvs-restore-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'backup'), bytes);
  return [folder, join(folder, 'backup')];
}

describe('a restore', () => {
  it('founds a cluster with a new name, which survives the loss of the restored server', async (context) => {
    const cluster = await TestCluster.start({ servers: 3, clients: 1, running: [], settings: quickSettings });
    context.onTestFinished(() => cluster.stop());
    const [folder, path] = folderWith(backupBytes());
    const restored = await restoreBackup(cluster.config, 2, path);
    expect(readdirSync(cluster.config.dataDir)).toEqual(['server-2']);
    await expect(restoreBackup(cluster.config, 2, path)).rejects.toThrow(
      'server-2 belongs to another cluster',
    );
    for (const id of [2, 1, 3]) await cluster.startServer(id);
    const store = await cluster.connect();
    expect(await store.list()).toEqual(pairs);
    expect(cluster.statusOf(2).revision).toBeGreaterThan(1e14);
    await cluster.settled();
    await until('the level', () => [1, 3].every((id) => cluster.statusOf(id).featureLevel === 7));
    await cluster.stopServer(2);
    expect(await store.compareAndSet('', 'empty key', 'new', { idempotencyKey: 'first' })).toBe(true);
    const { cluster: name } = await store.backup(join(folder, 'second'));
    expect([name, name === 'old']).toEqual([restored.cluster, false]);
    const single = await testConfig({ servers: 1, clients: 1 }, folder);
    expect(await restoreBackup(single, 1, join(folder, 'second'))).toMatchObject({ keys: 3 });
  });

  it('keeps revisions, versions, bytes and leases, and starts the history anew', async (context) => {
    const [folder] = folderWith('');
    const path = join(folder, 'revised');
    const everything = { key: '', end: [''] };
    const { store, operations: source } = await (await TestCluster.during(context, { servers: 1 })).open();
    const bytes = storedForm(Buffer.of(0x61, 0xff, 0));
    const short = '00000000000000cd';
    await source.execute({ op: 'grant', id, ttl: 600, at: 0 });
    for (const put of [
      plainPut('once', '1'),
      plainPut('twice', '1'),
      plainPut(bytes, bytes, id),
      plainPut('twice', '2'),
    ])
      await source.execute(put);
    const before = await source.execute(wholeRange(everything));
    expect(await store.backup(path)).toMatchObject({ keys: 3, revision: 5, leases: 1 });
    expect(readFileSync(path, 'utf8').split('\n').slice(1, -2)).toEqual([
      `{"lease":"${id}","ttl":600}`,
      `[{"base64":"Yf8A"},{"base64":"Yf8A"},4,4,1,"${id}"]`,
      '["once","1",2,2,1]',
      '["twice","2",3,5,2]',
    ]);

    const cluster = await TestCluster.during(context, { servers: 2, running: [] });
    await restoreBackup(cluster.config, 1, path);
    for (const server of [1, 2]) await cluster.startServer(server);
    const { operations } = await cluster.open();
    const { revision } = await operations.execute({ op: 'history' });
    expect(await operations.execute({ ...wholeRange(everything), revision: 5 })).toEqual({
      ...before,
      revision,
    });
    expect(await operations.execute({ ...wholeRange(everything), revision: 4 })).toMatchObject({
      error: 'compacted',
    });
    expect(await operations.changes(everything, 5, new AbortController().signal)).toMatchObject({
      kind: 'history',
      first: revision,
    });
    expect(await operations.execute({ op: 'lease', id, withKeys: true })).toMatchObject({
      ttl: 600,
      keys: [bytes],
    });
    await operations.execute({ op: 'grant', id: short, ttl: 600, at: 0 });
    expect(await operations.execute({ op: 'revoke', id })).toMatchObject({ revision: revision + 1 });
    await cluster.settled();
    expect(cluster.statusOf(2)).toMatchObject({ revision: revision + 1, keys: 2, leases: 1 });
  });

  it('does not wait for an added server of the former cluster, which the hidden files still name', async (context) => {
    const cluster = await TestCluster.during(context);
    await cluster.grow([4]);
    await cluster.stopServers();
    cluster.replaceDisk(1);
    for (const emptied of [2, 3]) rmSync(cluster.directoryOf(emptied), { recursive: true });
    await restoreBackup(cluster.config, 1, folderWith(backupBytes())[1]);
    for (const server of [1, 2, 3]) await cluster.startServer(server);
    await cluster.settled();
    expect(cluster.statusOf(2).keys).toBe(pairs.length);
  });

  it('lets the leases of the backup expire', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1, running: [] });
    await restoreBackup(cluster.config, 1, folderWith(revisedBytes([lease, ['lock', '', 5, 5, 1, id]]))[1]);
    await cluster.startServer(1);
    expect(cluster.statusOf(1)).toMatchObject({ revision: 5, keys: 1, leases: 1 });
    await until('the expiry', () => cluster.statusOf(1).leases === 0);
    expect(cluster.statusOf(1)).toMatchObject({ keys: 0 });
  });

  it('that waits warns against restoring the others, and does not suggest --trust-data', async (context) => {
    const cluster = await TestCluster.start({ servers: 2, clients: 1, running: [], settings: quickSettings });
    context.onTestFinished(() => cluster.stop());
    const [, path] = folderWith(backupBytes());
    const { logger, warning } = watchedLogger();
    await restoreBackup(cluster.config, 1, path);
    await cluster.startServer(1, { logger });
    const text = await warning('stillLearner');
    expect(text).toMatch(/was restored from a backup.*Each --restore makes/u);
    expect(text).not.toContain('--trust-data');
  });

  it.each([
    ['is damaged: its checksum does not match', backupBytes().toString().replace('empty', 'emptY')],
    ['is damaged: it is cut off after 3 of 3 pairs', backupBytes().subarray(0, -1)],
    ['is damaged: line 3 is not a key with its value', backupBytes().toString().replace('"a', '\0a')],
    ['is damaged: it continues after its checksum', `${backupBytes().toString()}\n`],
    ['has format 3, but this version reads only 1 and 2', backupBytes().toString().replace(':1,', ':3,')],
    ['is not a backup of raftkvs', ''],
    ['is damaged: line 3 is not a new lease', revisedBytes([lease, lease])],
    ['is damaged: line 2 is not a new lease', revisedBytes([{ ...lease, ttl: 2 ** 50 }])],
    ['is damaged: line 2 names an unknown lease', revisedBytes([['a', '', 2, 2, 1, id]])],
    ['is damaged: line 2 has impossible revisions', revisedBytes([['a', '', 2, 6, 2]])],
    [
      'is damaged: line 3 is out of order',
      revisedBytes([
        ['a', '', 2, 2, 1],
        ['a', '', 3, 3, 1],
      ]),
    ],
  ])('writes nothing if the file %s', async (problem, bytes) => {
    const [folder, path] = folderWith(bytes);
    const config = await testConfig({ servers: 1, clients: 1 }, folder);
    await expect(restoreBackup(config, 1, path)).rejects.toThrow(`nothing was restored: ${path} ${problem}`);
    expect(existsSync(config.dataDir)).toBe(false);
  });

  it('notices a change in any byte, and a cut at any byte', async () => {
    const bytes = backupBytes();
    async function* chunksOf(whole: Buffer): AsyncGenerator<Buffer> {
      for (let start = 0; start < whole.length; start += 50)
        yield await Promise.resolve(whole.subarray(start, start + 50));
    }
    const decoded = (whole: Buffer): Promise<unknown> => decodeBackup(chunksOf(whole), () => undefined);
    expect(await decoded(bytes)).toEqual({ cluster: 'old', index: 9, keys: 3 });
    for (let position = 0; position < bytes.length; position += 1) {
      const changed = Buffer.from(bytes.map((byte, index) => (index === position ? byte ^ 1 : byte)));
      await expect(decoded(changed)).rejects.toThrow(BadBackup);
      await expect(decoded(bytes.subarray(0, position))).rejects.toThrow(BadBackup);
    }
  });
});
