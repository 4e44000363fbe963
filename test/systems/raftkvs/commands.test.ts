import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RaftkvsClient } from '../../../systems/raftkvs/client/connect.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster } from './cluster.ts';
import { keyValueModel, newHistory, randomRequests } from './random-requests.ts';

useVirtualTime();

const clients = 5;
let cluster: TestCluster;
let store: RaftkvsClient;

beforeAll(async () => {
  cluster = await TestCluster.start({
    servers: 3,
    clients,
  });
  store = await cluster.connect();
});

afterAll(() => cluster.stop());

describe('a client of three servers', () => {
  it('gets linearizable results for all commands', async () => {
    const history = newHistory();
    const run = (_: unknown, client: number) => randomRequests(store, history, client, (count) => count < 60);
    const answered = (await Promise.all(Array.from({ length: clients }, run))).flat();
    expect(answered.filter(({ kind, answer }) => kind === 'cas' && answer === true)).not.toHaveLength(0);
    history.assertLinearizable(keyValueModel);
    // One wrong answer must make the history non-linearizable.
    await history.record({ kind: 'get', key: 'linear/a', value: '' }, () => Promise.resolve('never written'));
    expect(() => history.assertLinearizable(keyValueModel)).toThrow('never written');
  });

  it('deletes a key and reports whether it existed', async () => {
    await store.put('gone', '');
    expect([await store.delete('gone'), await store.delete('gone')]).toEqual([true, false]);
    expect(await store.get('gone')).toBeUndefined();
  });

  it('replaces a value only if it is as expected', async () => {
    expect(await store.compareAndSet('swapped', '', '1')).toBe(false);
    expect(await store.compareAndSet('swapped', undefined, '')).toBe(true);
    expect(await store.compareAndSet('swapped', undefined, '1')).toBe(false);
    expect(await store.compareAndSet('swapped', '', '1')).toBe(true);
    expect(await store.get('swapped')).toBe('1');
  });

  it('lists more keys than fit in one response, in order and page by page', async () => {
    const keys = Array.from({ length: 300 }, (_, index) => `page/${String(index).padStart(3, '0')}`);
    await Promise.all(keys.map((key) => store.put(key, key)));
    const pairs = keys.map((key) => [key, key]);
    expect(await store.list({ prefix: 'page/' })).toEqual(pairs);
    expect(await store.list({ prefix: 'page/', limit: 1_000_000 })).toEqual(pairs);
    expect(await store.list({ prefix: 'page/', limit: 200 })).toEqual(pairs.slice(0, 200));
    expect(await store.list({ prefix: 'page/', after: 'page/199' })).toEqual(pairs.slice(200));
    expect(await store.list({ prefix: 'page/', from: 'page/298' })).toEqual(pairs.slice(298));
    expect(await store.list({ from: 'page/299', limit: 1 })).toEqual(pairs.slice(299));
    expect(await store.list({ prefix: 'page/', limit: 0 })).toEqual([]);
    expect(await store.list({ prefix: 'page/3' })).toEqual([]);
  });

  it('lists keys of any characters in the order of code points', async () => {
    const names = ['', '\0', '\uffff', '😀'];
    await Promise.all(names.map((name) => store.put(`odd/${name}`, name)));
    expect(await store.list({ prefix: 'odd/' })).toEqual(names.map((name) => [`odd/${name}`, name]));
  });

  it('supports the empty key, and compares and lists large values', async () => {
    const value = 'é'.repeat(500_000);
    expect(await store.compareAndSet('', undefined, value)).toBe(true);
    expect(await store.list({ limit: 1 })).toEqual([['', value]]);
    expect(await store.compareAndSet('', value, '')).toBe(true);
    expect(await store.delete('')).toBe(true);
  });

  it.each<[string, () => Promise<unknown>]>([
    ['half of a surrogate pair in a key', () => store.delete('\ud800')],
    ['half of a surrogate pair in an expected value', () => store.compareAndSet('key', '\udc00', '')],
    ['half of a surrogate pair in a prefix', () => store.list({ prefix: '😀'.slice(0, 1) })],
    ['an expected value that is too large', () => store.compareAndSet('key', 'x'.repeat(1_600_000), '')],
    ['a key that is no text', () => store.delete(1 as never)],
    ['a negative limit', () => store.list({ limit: -1 })],
    ['a limit that is no whole number', () => store.list({ limit: 1.5 })],
    ['a limit that is no number', () => store.list({ limit: '10' as never })],
    ['two beginnings', () => store.list({ from: 'a', after: 'b' })],
    ['a server without address', () => store.addServer(4, { mailboxAddr: 'here', monitorAddr: '' })],
    ['a server without id', () => store.removeServer(0)],
  ])('rejects %s', async (_what, request) => {
    await expect(request()).rejects.toMatchObject({ code: 'RAFTKVS_BAD_REQUEST' });
  });
});
