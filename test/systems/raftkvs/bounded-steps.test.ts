import { readFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import type { TestContext } from 'vitest';
import * as spec from '../../../generated/raftkvs/raftkvs.ts';
import { withConstants } from '../../../runtime/generated.ts';
import { asTuple, fieldOf, fromValue, sameValue, toValue } from '../../../runtime/index.ts';
import type { Plain, Value } from '../../../runtime/index.ts';
import { TlaFunction } from '../../../runtime/tla/index.ts';
import { parseConfig } from '../../../systems/raftkvs/config/config.ts';
import type { RaftkvsConfig } from '../../../systems/raftkvs/config/config.ts';
import { shippedSpec } from '../../../systems/raftkvs/module/compiled-spec.ts';
import { constantsOf } from '../../../systems/raftkvs/protocol/constants.ts';
import { plainPut, wholeRange } from '../../../systems/raftkvs/protocol/operations.ts';
import type {
  KeyOperation,
  KeyRange,
  Operation,
  Operations,
} from '../../../systems/raftkvs/protocol/operations.ts';
import { checkHistory } from '../../../systems/raftkvs/server/history-room.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster, until } from './cluster.ts';

useVirtualTime();

const never = new AbortController().signal;
const megabyte = 'x'.repeat(2 ** 20);
const under = (name: string): KeyRange => ({ key: `${name}/`, end: [`${name}0`] });
const only = (key: string): KeyRange => ({ key, end: [] });
const deletion = (range: KeyRange): KeyOperation => ({ op: 'delete', ...range, withPairs: false });
const together = (success: readonly KeyOperation[]): Operation => ({
  op: 'txn',
  compare: [],
  success,
  failure: [],
});
const times = <T>(length: number, make: (n: number) => T): T[] => Array.from({ length }, (_, n) => make(n));

/** No client asks again within a test. */
const patient = 'clientRequestTimeout: 50s\nhistory: 8MB';

async function oneServer(context: TestContext): Promise<{ cluster: TestCluster; operations: Operations }> {
  const cluster = await TestCluster.during(context, { servers: 1, settings: `${patient}\npersist: false` });
  return { cluster, operations: (await cluster.open()).operations };
}

/** Returns the last revision. */
async function inTurn(operations: Operations, all: readonly Operation[]): Promise<number> {
  let revision = 0;
  for (const operation of all) ({ revision } = await operations.execute(operation));
  return revision;
}

function configWith(line: string): RaftkvsConfig {
  const server = '{ mailboxAddr: "127.0.0.1:1", monitorAddr: "127.0.0.1:2" }';
  return parseConfig(`numServers: 1\nservers: { 1: ${server} }\n${line}`, 'test.yaml');
}

it('visits few of its pairs for a put, or while it idles', async (context) => {
  const pairs = 1000;
  const cluster = await TestCluster.during(context, { servers: 1 });
  const client = await cluster.connect();
  await Promise.all(times(pairs, (n) => client.put(`key ${n}`, 'value')));
  const keyAt = vi.spyOn(TlaFunction.prototype, 'keyAt');
  context.onTestFinished(() => keyAt.mockRestore());
  await client.put('one more', 'value');
  await new Promise((resolve) => setTimeout(resolve, 1500));
  expect(keyAt.mock.calls.length).toBeLessThan(pairs);
});

describe('the history', () => {
  it('has the size that is set, but keeps a revision that is read in pages', async (context) => {
    const { operations } = await oneServer(context);
    const revision = await inTurn(
      operations,
      times(3, (n) => plainPut(`a/${n}`, 'old')),
    );
    await operations.execute({ ...wholeRange(under('a')), limit: 1 });
    await inTurn(operations, [deletion(only('a/1')), ...times(6, () => plainPut('a/2', megabyte))]);
    const rest = { ...wholeRange(under('a')), key: 'a/1' };
    expect(await operations.execute({ ...rest, revision: revision + 1 })).toMatchObject({
      error: 'compacted',
    });
    expect(await operations.execute({ ...rest, revision })).toMatchObject({
      pairs: times(2, () => ({ value: 'old' })),
    });
  });

  it('cannot be set to a size that a server could not honour', () => {
    for (const size of ['7MB', '1GB', '20'])
      expect(() => configWith(`history: ${size}`)).toThrow('from 8MB to 500MB');
    const config = configWith('history: 100MB');
    checkHistory(config, shippedSpec, 300 * 2 ** 20);
    expect(() => checkHistory(config, shippedSpec, 150 * 2 ** 20)).toThrow('the heap has room for 50 MB');
  });

  it('is indexed, so a query may have many reads of the distant past', async (context) => {
    const { operations } = await oneServer(context);
    const round = (n: number): Operation => together(times(100, (key) => plainPut(`a/${key}`, `${n}`)));
    const revision = await inTurn(operations, [round(0)]);
    await inTurn(operations, [...times(12, (n) => round(n + 1)), deletion(under('a'))]);
    const reads = times(100, (key) => ({ ...wholeRange(only(`a/${key}`)), revision }));
    expect(await operations.execute(together(reads))).toMatchObject({
      results: times(100, () => ({ pairs: [{ value: '0' }] })),
    });
  });
});

describe('a leader', () => {
  it('lets a write pass long reads', async (context) => {
    const { cluster, operations } = await oneServer(context);
    const other = (await cluster.open()).operations;
    await inTurn(
      other,
      times(6, (n) => together(times(100, (key) => plainPut(`a/${n}/${key}`, '')))),
    );
    const look = { ...wholeRange(under('a')), order: 'created', isDescending: true, limit: 1 } as const;
    const looks = times(60, () => operations.execute(look));
    expect(await looks[0]).toMatchObject({ pairs: [{ key: 'a/5/0' }], more: true });
    const { revision } = await other.execute(plainPut('b', ''));
    expect((await Promise.all(looks)).at(-1)?.revision).toBe(revision);
  });

  it('brings watches of other keys past a delete that outweighs the history', async (context) => {
    const { operations } = await oneServer(context);
    const start = await inTurn(operations, [
      ...times(9, (n) => plainPut(`a/${n}`, megabyte)),
      plainPut('b', ''),
    ]);
    const from = (key: string, revision: number): Promise<unknown> =>
      operations.changes(only(key), revision, never);
    await from('b', start);
    await inTurn(operations, [deletion(under('a')), plainPut('b', '')]);
    expect(
      await Promise.all([...times(3, (n) => from('b', start + n)), from('a/0', start + 1)]),
    ).toMatchObject([
      { revision: start, changes: [{ revision: start }] },
      { revision: start + 1, changes: [] },
      { revision: start + 2, changes: [{ revision: start + 2 }] },
      { kind: 'history' },
    ]);
  });

  it('reports progress to a quiet watcher, and brings any other past large values', async (context) => {
    const { cluster, operations } = await oneServer(context);
    const held = operations.changes(only('b'), 2, never);
    await until('the watch', () => cluster.statusOf(1).heldWatches === 1);
    const revision = await inTurn(
      operations,
      times(7, () => plainPut('a', megabyte)),
    );
    expect(await held).toMatchObject({ revision: 2, changes: [] });
    expect(await operations.changes(only('c'), 3, never)).toMatchObject({ revision, changes: [] });
  });

  it('answers its watchers and writers when it is deposed', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 2, settings: patient });
    const { operations } = await cluster.open();
    const { id } = await cluster.leader();
    const held = operations.changes(only('b'), 2, never);
    await until('the watch', () => cluster.statusOf(id).heldWatches === 1);
    await operations.execute(plainPut('a', '1'));
    await cluster.stopServer(3 - id);
    const start = performance.now();
    const written = operations.execute(plainPut('a', '2'));
    await until('the step down', () => cluster.statusOf(id).role !== 'leader');
    await cluster.startServer(3 - id);
    expect([await held, await written]).toMatchObject([{ revision: 2, changes: [] }, { revision: 3 }]);
    expect(performance.now() - start).toBeLessThan(10_000);
  });

  it('ends a lease although leaders change more often than its time to live', async (context) => {
    const cluster = await TestCluster.during(context);
    const { operations } = await cluster.open();
    const start = performance.now();
    await operations.execute({ op: 'grant', id: '0000000000000001', ttl: 1, at: 0 });
    for (let round = 0; round < 8 && (await cluster.leader()).status().leases === 1; round += 1) {
      const next = performance.now() + 400;
      await until('the next change', () => performance.now() > next);
      await (await cluster.leader()).handOver();
    }
    expect((await cluster.leader()).status().leases).toBe(0);
    expect(performance.now() - start).toBeGreaterThan(1_400);
  });
});

describe('the state machine', () => {
  const iface = withConstants(spec.mpcalModule, constantsOf(configWith(''), []));
  const after = (machine: Value, operations: readonly Operation[]): Value =>
    operations.reduce(
      (before: Value, op) => asTuple(spec.executed(iface, toValue(op as Plain), before)).valueAt(0),
      machine,
    );
  const leases = ['', 'x', 'y', 'z'];
  const keys = times(600, (n) => `a/${1000 + n}`);
  const filled = (room: number): Value =>
    after(spec.withRoom(iface, spec.withRevisions(iface, spec.emptyStateMachine(iface)), room), [
      ...leases.slice(1).map((id): Operation => ({ op: 'grant', id, ttl: 1, at: 0 })),
      ...keys.map((key, n) => plainPut(key, 'v'.repeat((n * n) % 5_000), leases[n % 4])),
    ]);

  it.each([
    [100, 1_500_000],
    [590, 1_000_000],
  ])('deletes a range of %i keys like one after the other', (count, room) => {
    const before = filled(room);
    const atOnce = after(before, [deletion({ key: 'a/', end: [keys[count] as string] })]);
    expect(
      sameValue(atOnce, after(before, [together(keys.slice(0, count).map((key) => deletion(only(key))))])),
    ).toBe(true);
    expect(spec.isCoherent(iface, atOnce)).toBe(true);
  });

  it('gets the expiry of heavy leases in several entries', () => {
    const machine = filled(1_000_000);
    const overdue = toValue(times(3, (n) => [0, n + 1]));
    expect(
      [1, 1e6, 2e6].map((most) => asTuple(spec.bearable(iface, overdue, machine, 0, most)).length),
    ).toEqual([1, 2, 3]);
  });

  it('compiles to loops wherever the depth of a recursion would grow with the data', () => {
    const text = readFileSync(new URL('../../../generated/raftkvs/raftkvs.ts', import.meta.url), 'utf8');
    const recursive = [...text.matchAll(/function ((\w+)[\w$]*\()(.*?)\n\}\n/gsu)]
      .filter(([, call = '', , body = '']) => [' ', '('].some((before) => body.includes(before + call)))
      .map(([, , name]) => name);
    const byNesting = ['weightOf', 'decided', 'costOf', 'faultOf', 'mayGrow', 'revisionsIn', 'keysPutBy'];
    const ofResults = ['movedResults', 'revisionsOfResults'];
    expect(new Set(recursive)).toEqual(new Set([...byNesting, ...ofResults, 'bearable']));
  });

  it('gives a lean watch no old pairs', () => {
    const machine = after(filled(1_000_000), [plainPut('a/1001', '')]);
    const resultOf = (value: string): unknown =>
      fromValue(
        spec.watchResult(
          iface,
          toValue({ ...only('a/1001'), start: fieldOf(machine, 'revision'), value }),
          machine,
        ),
      );
    expect(['', 'lean'].map(resultOf)).toMatchObject(
      ['v', ''].map((value) => ({ changes: [{ before: { value } }] })),
    );
  });
});
