/** The output and exit codes of raftkvs-client, without a process or a cluster. */
import { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CompactedError } from '../../../systems/raftkvs/client/feed.ts';
import { pairOf } from '../../../systems/raftkvs/client/pairs.ts';
import { RaftkvsError } from '../../../systems/raftkvs/index.ts';
import type { RaftkvsStore, Watch } from '../../../systems/raftkvs/index.ts';
import { storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import { startCommand } from './client-command.ts';
import { MapStore } from './map-store.ts';

function run(line: string, store: Partial<RaftkvsStore> = new MapStore(), input: string | Buffer = '') {
  const stdin = vi
    .spyOn(process, 'stdin', 'get')
    .mockReturnValue(Readable.from([Buffer.from(input)]) as never);
  onTestFinished(() => stdin.mockRestore());
  return startCommand(line.split(' '), store).ended;
}

const failWith = (code: RaftkvsError['code']) => () => Promise.reject(new RaftkvsError(code, 'no'));
const numbers = { created: 5, modified: 7, version: 2 };
const binary = pairOf({ key: 'k', value: storedForm(Buffer.of(0x61, 0xff)), lease: 'ab', ...numbers });

describe('a command on the command line', () => {
  it.each([
    ['get a', 0, '1'],
    ['get a --json', 0, '{"key":"a","value":"1"}\n'],
    ['put a 2', 0, ''],
    ['list', 0, 'a 1\n'],
    ['get b', 3, ''],
    ['delete b', 3, ''],
    ['cas a 2', 4, ''],
    ['status', 5, expect.stringContaining('no leader') as string],
  ])('%s exits with %i', async (line, code, stdout) => {
    const store = new MapStore();
    await store.put('a', '1');
    expect(await run(line, store)).toMatchObject({ code, stdout });
  });

  it.each([
    ['put a 1', 'FULL', 1, false],
    ['put a 1', 'NO_ANSWER', 5, true],
    ['put a 1', 'CLOSED', 5, true],
    ['put a 1', 'WRONG_CLUSTER', 5, true],
    ['get a', 'NO_ANSWER', 5, false],
    ['get a', 'UNAUTHENTICATED', 6, false],
  ] as const)(
    'says whether %s may have taken effect after %s',
    async (line, name, exit, mayHaveTakenEffect) => {
      const fail = failWith(`RAFTKVS_${name}`);
      const { code, stdout } = await run(`${line} --json`, { get: fail, put: fail });
      const error = { code: `RAFTKVS_${name}`, message: 'no', mayHaveTakenEffect };
      expect([code, JSON.parse(stdout)]).toEqual([exit, { error }]);
    },
  );

  it('takes a value from standard input unchanged, but not after --, and only as UTF-8', async () => {
    const store = new MapStore();
    const value = '\uFEFF é\r\n';
    for (const line of ['put a -', 'put b', 'cas c -', 'put -- d -', 'put - -- e'])
      await run(line, store, value);
    expect(await run('put f -', store, Buffer.of(0xe9))).toMatchObject({ code: 1 });
    expect(Object.fromEntries(store.data)).toEqual({ a: value, b: value, c: value, d: '-', '-': 'e' });
  });

  it.each(['put a 1', 'delete a', 'cas a 1'])('passes the idempotency key of %s on', async (line) => {
    const write = vi.fn().mockResolvedValue(true);
    await run(`${line} --idempotency-key once`, { put: write, delete: write, compareAndSet: write });
    expect(write.mock.lastCall?.at(-1)).toMatchObject({ idempotencyKey: 'once' });
  });

  it('prints bytes that are not text unchanged, with escapes, or in Base64', async () => {
    const read = vi.fn().mockResolvedValue({ pairs: [binary] });
    const store = { read, get: failWith('RAFTKVS_NOT_TEXT'), list: failWith('RAFTKVS_NOT_TEXT') };
    expect((await run('get k', store)).stdout).toBe('a\xff');
    expect((await run('get k --json', store)).stdout).toBe('{"key":"k","valueBase64":"Yf8="}\n');
    expect((await run('list k 3 j', store)).stdout).toBe('k "a\\xff"\n');
    expect(read).toHaveBeenLastCalledWith({ prefix: 'k' }, { limit: 3, from: 'j' });
  });

  it.each([
    ['put \uFFFD 1', 'not UTF-8'],
    ['watch \uFFFD', 'not UTF-8'],
    ['get a --idempotency-key k', '--idempotency-key is for'],
    ['lock a --idempotency-key k', '--idempotency-key is not for'],
    ['get a --ttl 1', '--ttl is for lock'],
    ['watch a b --prefix', 'expected watch KEY'],
    ['watch a --start 0', '--start expects'],
    ['lock a true', 'expected lock NAME'],
    ['lock -- true', 'expected lock NAME'],
    ['lock a --', 'expected lock NAME'],
    ['lock a --ttl 0', '--ttl expects'],
    ['lock a --ttl 1500ms', '--ttl expects'],
    ['lock a --wait 25h', '--wait expects'],
  ])('refuses %s', async (line, message) => {
    await expect(run(line)).rejects.toThrow(message);
  });
});

describe('the command watch', () => {
  function* revisions() {
    yield { revision: 7, events: [{ type: 'put', pair: binary }] };
    yield { revision: 8, events: [{ type: 'delete', pair: binary, previous: binary }] };
    throw new CompactedError(9, 20);
  }
  const watch = vi.fn(() => Promise.resolve(Object.assign(revisions(), { revision: 6 }) as unknown as Watch));

  it.each([
    ['k', 'k', { previous: false }],
    ['--prefix k --start 7', { prefix: 'k' }, { previous: false, start: 7 }],
    ['k m --previous', { from: 'k', before: 'm' }, { previous: true }],
  ])('prints the changes of %s, until the history lacks one', async (words, keys, options) => {
    expect(await run(`watch ${words}`, { watch })).toEqual({
      code: 1,
      stdout: '7 put k "a\\xff"\n8 delete k was "a\\xff"\n',
      stderr: expect.stringMatching(/^watching from revision 7\n.*begins at 20/u) as string,
    });
    expect(watch).toHaveBeenLastCalledWith(keys, options);
  });

  it('prints one line of JSON for each revision', async () => {
    const { stdout } = await run('watch k --json', { watch });
    const pair = { key: 'k', valueBase64: 'Yf8=', lease: 'ab', ...numbers };
    expect(stdout.split('\n', 2).map((line): unknown => JSON.parse(line))).toEqual([
      { revision: 7, events: [{ type: 'put', ...pair }] },
      { revision: 8, events: [{ type: 'delete', key: 'k', previous: pair }] },
    ]);
  });
});
