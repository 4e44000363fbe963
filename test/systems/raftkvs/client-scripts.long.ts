import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import { plainPut } from '../../../systems/raftkvs/protocol/operations.ts';
import { freeAddresses, TestCluster } from './cluster.ts';
import { programArguments, runProgram } from './run-program.ts';
import type { ProgramResult } from './run-program.ts';

let cluster: TestCluster;
let servers: readonly string[];

beforeAll(async () => {
  cluster = await TestCluster.start({ servers: 1, clients: 1 });
  servers = ['--servers', cluster.config.servers.get(1)?.mailboxAddr ?? ''];
  await cluster.settled();
});

afterAll(() => cluster.stop());

function client(words: readonly string[], input: string | Buffer = ''): Promise<ProgramResult> {
  return runProgram('client', [...servers, ...words], input);
}

const silent = { code: 0, stdout: '', stderr: '' };

describe('a command on the command line', () => {
  it('passes a value from standard input to standard output unchanged', async () => {
    const value = '\uFEFF{"a": "é😀"}\r\n\n';
    expect(await client(['put', 'a/b c', '-'], value)).toEqual(silent);
    expect(await client(['get', 'a/b c'])).toEqual({ ...silent, stdout: value });
    expect(await client(['put', 'omitted'], 'piped')).toEqual(silent);
    expect(await client(['cas', '--', 'omitted', 'piped', '-'], 'unread')).toEqual(silent);
    expect((await client(['get', 'omitted', '--json'])).stdout).toBe('{"key":"omitted","value":"-"}\n');
  });

  it.each<[string[], number, string, Buffer?]>([
    [['get', 'nothing'], 3, 'key not found'],
    [['delete', 'nothing'], 3, 'key not found'],
    [['cas', 'nothing', 'old', '-1'], 4, 'value not as expected'],
    [['remove-server', '5'], 1, 'it is not a member'],
    [['put', 'k', '-'], 1, 'not UTF-8', Buffer.from([0xe9])],
    [['put', 'k', '-'], 1, 'more than the 1572864 bytes', Buffer.alloc(2_000_000)],
    [['put', 'caf\uFFFD', '1'], 2, 'an argument is not UTF-8'],
    [['put', 'k', '-v'], 2, 'Put -- before words'],
    [['remove-sever', '2'], 2, 'no such command'],
  ])('%j exits with %i and says %j', async (words, code, message, input = Buffer.alloc(0)) => {
    const result = await client(words, input);
    expect(result).toEqual({ code, stdout: '', stderr: expect.stringContaining(message) as string });
  });

  it('prints bytes that are not text unchanged, with escapes, or in Base64', async () => {
    const value = Buffer.from('a"\0\xff', 'latin1');
    const then = ['bin/a', 'bin/b', Buffer.from('bin/\x80', 'latin1')].map((put) => ({ put, value }));
    await (
      await cluster.connect({ clientIds: [] })
    ).transaction({ then: [...then, { put: 'bin/é', value: 'é' }] });
    const words = [...programArguments('client'), ...servers, 'get', 'bin/a'];
    expect((await promisify(execFile)(process.execPath, words, { encoding: 'buffer' })).stdout).toEqual(
      value,
    );
    const shown = String.raw`"a\x22\x00\xff"`;
    expect((await client([], 'get bin/a\nlist bin/ 9 bin/b')).stdout).toBe(
      `bin/a ${shown}\nbin/b ${shown}\n"bin/\\x80" ${shown}\nbin/é é\n`,
    );
    expect(JSON.parse((await client(['list', 'bin/', '1', 'bin/c', '--json'])).stdout)).toEqual({
      pairs: [{ keyBase64: 'YmluL4A=', valueBase64: value.toString('base64') }],
    });
  });

  it('takes effect once with an idempotency key', async () => {
    const take = ['cas', 'lock', 'mine', '--idempotency-key', 'first'];
    expect([await client(take), await client(take)]).toEqual([silent, silent]);
  });

  it('exits with 5 at its time limit, and says that a write may have taken effect', async () => {
    const { mailboxAddr } = await freeAddresses();
    const { code, stdout } = await runProgram('client', [
      '--servers',
      mailboxAddr,
      '--timeout',
      '300ms',
      '--json',
      'put',
      'a',
      '1',
    ]);
    expect([code, JSON.parse(stdout)]).toMatchObject([
      5,
      { error: { code: 'RAFTKVS_NO_ANSWER', mayHaveTakenEffect: true } },
    ]);
  });

  it('writes a backup with progress, and never overwrites it', async () => {
    const folder = dirname(cluster.config.dataDir);
    const { code, stdout, stderr } = await client(['backup', join(folder, 'all.backup')]);
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^wrote .*all\.backup: \d+ keys/u)]);
    expect(stderr).toMatch(/backup: (\d+) of \1 keys, .*\n$/u);
    expect((await client(['backup', join(folder, 'all.backup')])).code).toBe(1);
    expect(readdirSync(folder).sort()).toEqual(['all.backup', 'data']);
  });
});

describe('commands on standard input', () => {
  it('fail if a line is not UTF-8, and keep the other lines as they are', async () => {
    const lines = Buffer.concat([
      Buffer.from('put caf\xe9 1\n', 'latin1'),
      Buffer.from('put café\uFFFD 2\nlist caf\n'),
    ]);
    expect(await client([], lines)).toEqual({
      code: 1,
      stdout: 'café\uFFFD 2\ncafé\uFFFD 2\n',
      stderr: 'line 1: the line is not UTF-8; convert it, for example with iconv\n',
    });
  });

  it('end quietly when the reader of the output has left', async () => {
    const child = spawn(process.execPath, [...programArguments('client'), ...servers]);
    let stderr = '';
    child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
    child.stdout.destroy();
    child.stdin.end('list\nlist\n');
    expect([(await once(child, 'close'))[0], stderr]).toEqual([141, '']);
  });

  it('cannot come from a directory', async () => {
    const stderr = 'raftkvs-client: cannot read the workload .: it is a directory\n';
    expect(await client(['-f', '.'])).toEqual({ code: 1, stdout: '', stderr });
  });
});

describe('watch', () => {
  /** Resolves once the watch is established. */
  async function watching(words: readonly string[]) {
    const child = spawn(process.execPath, [...programArguments('client'), ...servers, 'watch', ...words]);
    onTestFinished(() => void child.kill());
    const [notice] = (await once(child.stderr, 'data')) as [Buffer];
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    const start = Number(/^watching from revision (\d+)\n$/u.exec(String(notice))?.[1]);
    return { child, start, nextLine: async () => (await lines.next()).value as string };
  }

  it('prints changes until it is interrupted, however long it waits', async () => {
    const { child, start, nextLine } = await watching(['--prefix', 'w/', '--previous', '--timeout', '2s']);
    const { store, operations } = await cluster.open();
    await store.put('w/a b', '0x');
    await operations.execute(plainPut('w/a b', storedForm(Uint8Array.of(0xff))));
    await setTimeout(2_100);
    await store.delete('w/a b');
    expect([await nextLine(), await nextLine(), await nextLine()]).toEqual([
      `${start} put "w/a b" 0x`,
      `${start + 1} put "w/a b" "\\xff" was 0x`,
      `${start + 2} delete "w/a b" was "\\xff"`,
    ]);
    child.kill('SIGINT');
    expect(await once(child, 'exit')).toEqual([null, 'SIGINT']);
  });

  it('prints JSON from an earlier revision, and exits with 141 when its reader has left', async () => {
    const { store, operations } = await cluster.open();
    const { revision } = await operations.execute(plainPut('x1', storedForm(Uint8Array.of(0xff))));
    const { child, nextLine } = await watching(['x', 'y', '--json', '--start', String(revision)]);
    expect(JSON.parse(await nextLine())).toEqual({
      revision,
      events: [
        { type: 'put', key: 'x1', valueBase64: '/w==', created: revision, modified: revision, version: 1 },
      ],
    });
    child.stdout.destroy();
    const [exit] = await Promise.all([once(child, 'exit'), store.put('x2', '')]);
    expect(exit).toEqual([141, null]);
    await operations.execute({ op: 'compact', revision });
    const refused = await client(['watch', 'x1', '--json', '--start', String(revision - 1)]);
    expect([refused.code, JSON.parse(refused.stdout)]).toMatchObject([
      1,
      { error: { code: 'RAFTKVS_COMPACTED' } },
    ]);
  });

  it.each<[string[], number, string, string?]>([
    [['watch', 'a', 'b', '--prefix'], 2, 'expected watch KEY'],
    [['watch', 'a', '--start', '0'], 2, '--start expects a revision'],
    [['get', 'a', '--prefix'], 2, '--prefix is for watch'],
    [[], 1, 'give it on the command line', 'watch a\n'],
  ])('%j exits with %i and says %j', async (words, code, message, input = '') => {
    expect(await client(words, input)).toEqual({
      code,
      stdout: '',
      stderr: expect.stringContaining(message) as string,
    });
  });
});
