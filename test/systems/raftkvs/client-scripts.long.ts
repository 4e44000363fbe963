import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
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
