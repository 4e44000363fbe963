import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { typescriptOf } from '../../compiler/emit/harness.ts';
import { typeErrorsOf } from '../../compiler/emit/type-check.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { eventually } from '../../waiting.ts';
import { project, textOf } from '../assumptions/specs.ts';
import { testNode } from './fixtures.ts';
import type { Factory } from './fixtures.ts';

const strictNode = (options: rt.NodeOptions<rt.Plain> = {}) =>
  testNode({ self: 1, listen: '127.0.0.1:0', storage: rt.newMemoryStorage(), strict: true, ...options });

/** One process with the parameters `r` and `out`. `r` has an index if the code uses one. */
function single(macro: string, initial: string, code: string, ids = '= 1', before = '') {
  const index = code.includes('r[') ? '[_]' : '';
  return project(
    `archetype A(ref r${index}, ref out) { l: ${code} }
    variables v = ${initial};
    process (P ${ids}) == instance A(ref v${index}, <<>>) ${macro && `mapping v${index} via ${macro}`} mapping @2 via OutputChannel;`,
    before,
  );
}

const each = (initial: string): string => `[i \\in 1..2 |-> ${initial}]`;
const task = 'NewTask({Ok(1)})';

it.each<[string, string, string, unknown, unknown]>([
  ['TcpMailbox', 'NewMailboxes({1})', 'r[1] := 5; m: out := r[self]', undefined, 5],
  [
    'RelaxedMailbox',
    'NewMailboxes({<<1, "a">>})',
    'r[<<1, "a">>] := 5; m: out := r[<<self, "a">>]',
    undefined,
    5,
  ],
  ['Task', task, 'r := 2; m: out := r.value', (n: number) => n * 2, 4],
  [
    'Task',
    task,
    'r := 2; m: out := r.error',
    { work: () => new Promise(() => {}), timeoutMilliseconds: 1 },
    'timeout',
  ],
  ['Task', each(task), 'r[1] := 1; r[2] := 2; m: out := r[1].value + r[2].value', (n: number) => n, 3],
  ['Clock', 'NewClock(1)', 'out := r > 0', undefined, true],
  ['Timer', 'NewTimer', 'await r; m: out := r', 1, true],
  ['ElectionTimer', each('NewTimer'), 'await r[2]; out := 1', { milliseconds: 1, offsetMilliseconds: 1 }, 1],
  ['Channel', each('NewChannel(i)'), 'r[2] := 1; r[2] := 2; m: out := r[2]', undefined, 1],
  ['IntervalChannel', 'NewIntervalChannel(1, "tick")', 'out := r', 1, 'tick'],
  ['InputChannel', each('NewInputChannel({1}, 2)'), 'out := r[self] + r[self]', [3, 4], 7],
  ['', '[a |-> 1]', 'r["a"] := r["a"] + 1; out := r["a"]', undefined, 2],
  ['Immutable', '7', 'out := r', undefined, 7],
  ['Dummy', each('i'), 'r[2] := 9; out := r[2]', undefined, 2],
  ['Placeholder', '0', 'out := 1', undefined, 1],
  ['Persistent', each('10 * i'), 'r[self] := r[self] + 1; out := r[self]', undefined, 11],
  [
    'PersistentLog',
    'NewLog([concat |-> "add"])',
    'r := [cmd |-> "add", entries |-> <<1>>]; out := r',
    undefined,
    [1],
  ],
  ['Replicated', '4', 'r := r + 1; out := r', undefined, 5],
  ['Crdt', 'DurableCrdt(NewGrowOnlyCounter)', 'r := 2; out := r', undefined, 2],
  ['Crdt', 'NewLastWriterWinsSet', 'r := AddElement(2); out := r', undefined, new Set([2])],
])('a node binds "%s" from %s, and the run conforms', async (macro, initial, code, r, expected) => {
  const { newA, recorded, validate } = single(macro, initial, code);
  const node = await strictNode();
  const outputs: unknown[] = [];
  await node.run(newA, { params: { r, out: (value: unknown) => outputs.push(value) } }, recorded);
  expect([outputs, node.warnings]).toEqual([[expected], []]);
  expect(await validate({ strict: true })).toMatchObject({ result: 'conforms', notes: [] });
});

it('a single output takes one committed value', async () => {
  const code = 'either { r := 0; await self = 0 } or { r := 1 }; m: r := 2';
  const { newA } = single('SingleOutputChannel', '<<>>', code);
  const node = await strictNode();
  const r = vi.fn();
  await expect(node.run(newA, { params: { r, out: r } })).rejects.toThrow('single output channel');
  expect(r.mock.calls).toEqual([[1]]);
});

it('a node binds files, a failure detector, and outputs with indices', async () => {
  const node = await strictNode();
  const seen = [] as unknown[];
  const out = (...args: unknown[]): unknown => seen.push(args);
  const files = single('FileSystem', 'NewFiles({"a"})', 'r["a"] := "text"');
  await node.run(files.newA, { params: { r: files.folder, out } });
  expect(readFileSync(join(files.folder, 'a'), 'utf8')).toBe('text');
  const monitor = await rt.newMonitor('127.0.0.1:0', node);
  const r = { monitors: { 2: monitor.address }, pullIntervalMilliseconds: 1 };
  await node.run(single('FailureDetector', 'NewFailureDetector({2})', 'await r[2]').newA, {
    params: { r, out },
  });
  await monitor.close();
  await node.run(single('OutputChannel', each('<<>>'), 'r[2] := "x"').newA, { params: { r: out, out } });
  expect(seen).toEqual([['x', 2]]);
});

it.each<[string, string, string, unknown, string]>([
  ['Timer', each('NewTimer'), 'await r[self]', undefined, 'Pass a duration in milliseconds'],
  ['Timer', each('NewTimer'), 'await r[self]', '5', 'Pass a duration in milliseconds'],
  ['Timer', each('NewTimer'), 'await r[self]', { millisecond: 5 }, 'Did you mean milliseconds?'],
  ['Timer', 'NewTimer', 'await r', 5, 'several processes share v'],
  ['', '0', 'r := 1', undefined, 'several processes share v'],
  ['Persistent', each('0'), 'r[self] := r[1]', undefined, 'several processes share v'],
  ['Persistent', each('0'), 'r[self] := 1', undefined, 'Give openNode the option directory'],
  ['Persistent', each('0'), 'r[self] := 1', Promise.resolve(), 'Await the promise'],
  ['Crdt', 'DurableCrdt(NewAddWinsSet)', 'out := r', undefined, 'Give openNode the option directory'],
  ['', 'N', 'out := r', undefined, 'Add N to the constants'],
  ['', 'RandomElement(1..2)', 'out := r', undefined, 'no single initial value'],
  ['Endpoint', 'NewEndpoint({1}, 1)', 'out := r', undefined, 'node.start'],
  ['TcpMailbox', 'NewMailboxes({1})', 'if (self = 1) { out := r[1] }', undefined, 'the option local'],
  [
    'Channel',
    each('[NewChannel(1) EXCEPT !.values = <<7>>]'),
    'out := r[self]',
    undefined,
    'not that of NewChannel',
  ],
  ['Statements', '<<>>', 'r := 1', undefined, 'cannot create a resource for Statements'],
  ['TcpMailbox', 'NewMailboxes({1})', 'with (i = r[self]) { out := r[i] }', undefined, 'the option local'],
])('"%s" from %s with `%s` and %j is refused', async (macro, initial, code, r, remedy) => {
  const { newA, placeOf } = single(macro, initial, code, '\\in 1..2', 'CONSTANT N');
  const running = (await testNode()).run(newA, { params: { r, out: () => {} } });
  await expect(running).rejects.toThrow(`parameter r is not bound (${placeOf('instance A')})`);
  await expect(running).rejects.toThrow(remedy);
});

it.each([
  ['mapping v via Clock;', 'Clock is a mapping macro of your own'],
  ['; process (Q = 2) { e: v := 1 }', 'the process Q, which is not compiled, changes v'],
  ['; process (Q = 2) == instance A(ref v) mapping v via Persistent;', 'maps v via Persistent'],
])('a node does not guess after `%s`', async (rest, cause) => {
  const { newA } = project(`mapping macro Clock { read { yield 1 } write { yield 1 } }
    archetype A(ref r) { l: await r = 1 } variables v = 0; process (P = 1) == instance A(ref v) ${rest}`);
  await expect((await strictNode()).run(newA, {})).rejects.toThrow(cause);
});

it('processes on one node get one resource for a shared variable', async () => {
  const { newA } = single('Persistent', '0', 'r := r + 1; out := r', '\\in 1..2');
  const node = await strictNode();
  const outputs: unknown[] = [];
  const run = (self: number, r: unknown) =>
    node.run(newA, { self, params: { r, out: (n: unknown) => outputs.push(n) } });
  await Promise.all([1, 2].map((self) => run(self, { onOneNode: true })));
  expect(outputs).toEqual([1, 2]);
  await expect(run(1, { onOneNode: true, name: 'w' })).rejects.toThrow('had another name');
  await expect(run(1, await node.persistent('w', 0))).rejects.toThrow('would each have a resource for v');
});

it('stored values keep their names', async () => {
  const { newA } = project(
    `archetype A(ref d[_], ref e) { l: d[self] := self; e := -self }
    variables disk = [i \\in Ids |-> 0];
    process (P \\in Ids) == instance A(ref disk[_], 0) mapping @1[_] via Persistent mapping @2 via Persistent;`,
    'CONSTANT Ids',
  );
  const storage = rt.newMemoryStorage();
  const first = await strictNode({ storage });
  for (const self of [1, 2]) await first.run(newA, { self });
  const second = await strictNode({ storage: storage.crash() });
  const stored = ['disk', 'disk[2]', 'A.e', 'A.e[2]'].map(
    async (name) => (await second.persistent(name, 0)).data,
  );
  expect(await Promise.all(stored)).toEqual([1, 2, -1, -2]);
});

it('a default name never reads data that meant something else', async () => {
  const storage = rt.newMemoryStorage();
  const run = (node: rt.SystemNode, code: string, r = {}) =>
    node.run(single('Persistent', each('<<>>'), code).newA, { params: { r, out: () => {} } });
  await run(await strictNode({ storage }), 'r[self] := <<7, 8>>');
  const later = (self: number) => strictNode({ self, storage: storage.crash() });
  await expect(run(await later(1), 'out := r[1]')).rejects.toThrow('holds v[self] of Spec on node 1');
  await expect(run(await later(2), 'out := r[self]')).rejects.toThrow('is now v[self] of Spec on node 2');
  await run(await later(2), 'assert r[self] = <<7, 8>>', { name: 'v' });
});

it.each(['Persistent', ''])(
  'neither a refused nor a finished start leaves its initial value behind (%s)',
  async (macro) => {
    const { newA } = single(macro, 'N', 'out := r; r := 9', '= 1', 'CONSTANT N ASSUME N > 0');
    const node = await strictNode();
    const outputs = [] as unknown[];
    const run = (N: number) =>
      node.run(newA, { self: 1, constants: { N }, params: { out: (n: unknown) => outputs.push(n) } });
    await expect(run(-5)).rejects.toThrow(rt.AssumptionError);
    for (const N of [1, 2]) await run(N);
    expect(outputs).toEqual([1, macro ? 9 : 2]);
  },
);

it('the host must bind a split endpoint, and name the replicas of a node with several processes', async () => {
  const { newA } =
    project(`archetype A(ref i, ref o) { l: o := [id |-> i.id, reply |-> 1] } variables e = NewEndpoint({1}, 1);
    process (P = 1) == instance A(ref e, ref e) mapping @1 via Endpoint mapping @2 via Endpoint;`);
  const node = await strictNode();
  await expect(node.start(newA, { self: 1 })).rejects.toThrow('another answers them');
  await expect(
    node.start(single('Replicated', '0', 'r := 1', '\\in 1..2').newA, { self: 2 }),
  ).rejects.toThrow('the option replicas');
});

it('a run that begins with a stored replica gets no verdict instead of a wrong one', async () => {
  const { newA, recorded, validate } = single('Replicated', '0', 'r := r + 1');
  const storage = rt.newMemoryStorage();
  const params = { out: () => {} };
  await (await strictNode({ storage })).run(newA, { params });
  await (await strictNode({ storage: storage.crash() })).run(newA, { params }, recorded);
  expect((await validate()).result).toBe('undecided');
});

describe('the schema of a replica', () => {
  /** Runs B, A and B again on one node. B opens the replica that they share, so it has the schema of B. */
  async function outputsOf(annotations: string, macro: string, initial: string, a: string, b: string) {
    const { newA, newB } = project(
      `${annotations}
      archetype A(ref r) { l: ${a} }
      archetype B(ref r, ref out) { l: ${b} }
      variables v = ${initial};
      process (P = 1) == instance A(ref v) mapping v via ${macro};
      process (Q = 2) == instance B(ref v, <<>>) mapping v via ${macro} mapping @2 via OutputChannel;`,
      'CONSTANT Drafts',
    );
    const node = await strictNode();
    const outputs: unknown[] = [];
    const r = macro === 'Crdt' ? { peers: [1] } : { replicas: [1] };
    const out = (value: unknown): number => outputs.push(value);
    await node.run(newB, { self: 2, params: { r, out } });
    await node.run(newA, { self: 1, constants: { Drafts: new Set(['draft']) }, params: { r } });
    await node.run(newB, { self: 2, params: { r, out } });
    return outputs;
  }

  it.each([
    ['another type', '\\* @writes A.r: SetCommands(STRING)'],
    ['no type', ''],
    ['a type with a constant that the reader lacks', '\\* @writes A.r: SetCommands(Drafts)'],
  ])('admits the elements of a CRDT from a writer with %s', async (_, ofA) => {
    const annotations = `\\* @writes B.r: SetCommands({"own"})\n${ofA}`;
    const b = 'r := AddElement("own"); m: out := r';
    expect(await outputsOf(annotations, 'Crdt', 'NewAddWinsSet', 'r := AddElement("draft")', b)).toEqual([
      new Set(['own']),
      new Set(['draft', 'own']),
    ]);
  });

  const reader = '\\* @reads B.r: {"none", "live"}';

  it.each([
    ['another type', '\\* @writes A.r: STRING'],
    ['no type', ''],
  ])('admits the values of a replicated variable from a writer with %s', async (_, ofA) => {
    const a = 'r := "draft"; m: r := "live"';
    expect(await outputsOf(`${reader}\n${ofA}`, 'Replicated', '"none"', a, 'out := r')).toEqual([
      'none',
      'live',
    ]);
  });

  it('refuses a value that fits no annotation', async () => {
    const annotations = `${reader}\n\\* @writes A.r: {"draft"}`;
    await expect(outputsOf(annotations, 'Replicated', '"none"', 'r := "x"', 'out := r')).rejects.toThrow(
      'a write to',
    );
  });

  it('admits an initial value outside the annotation, and nothing else', async () => {
    const { newA } = single(
      'Replicated',
      '"none"',
      'r := 1; m: out := r; r := "x"',
      '= 1',
      '\\* @reads A.r: Nat',
    );
    const run = (await strictNode()).run(newA, { params: { out: () => {} } });
    await expect(run).rejects.toThrow(/A\.m .* a write to/);
  });
});

it('a shared task accepts the inputs of each archetype that starts it', async () => {
  const { newA, newB } = project(`\\* @writes A.r: Nat
    \\* @writes B.r: STRING
    archetype A(ref r) { l: r := 1; m: await r.ok }
    archetype B(ref r) { l: r := "x"; m: await r.ok }
    variables v = ${task};
    process (P = 1) == instance A(ref v) mapping v via Task;
    process (Q = 2) == instance B(ref v) mapping v via Task;`);
  const node = await strictNode();
  const inputs: unknown[] = [];
  const r = { work: (input: unknown) => inputs.push(input), onOneNode: true };
  await node.run(newA, { params: { r } });
  await node.run(newB, { self: 2, params: { r } });
  expect(inputs).toEqual([1, 'x']);
});

describe('mailboxes', () => {
  const pair = () =>
    project(`\\* @reads B.x: Nat
    archetype A(ref x[_], ref y[_], to) { l: y[to] := 1; x[to] := "wrong"; x[to] := 2 }
    archetype B(ref n[_], ref x[_], ref y[_], me, ref out) { l: await n[me] > 0; out := <<x[me], y[me]>> }
    variables xs = NewMailboxes({2}), ys = NewMailboxes({2});
    process (P = 1) == instance A(ref xs[_], ref ys[_], 2) mapping @1[_] via TcpMailbox mapping @2[_] via TcpMailbox;
    process (Q = 2) == instance B(ref xs[_], ref xs[_], ref ys[_], 2, <<>>) mapping @1[_] via MailboxLength
      mapping @2[_] via TcpMailbox mapping @3[_] via TcpMailbox mapping @5 via SingleOutputChannel;`);

  it("keep two variables apart, have the host's ids, and test the annotated type", async () => {
    const { newA, newB } = pair();
    const receiver = await strictNode({ self: 2 });
    const { resources } = await receiver.start(newB, { params: { me: 7 } });
    await (await strictNode({ peers: () => receiver.address })).run(newA, { params: { to: 7 } });
    expect(await (resources as { out: rt.OutputChannel }).out.receive()).toEqual([2, 1]);
    expect(receiver.warnings).toMatchObject([{ code: 'MESSAGE_REFUSED' }]);
  });

  it("are not created beside the host's own", async () => {
    const node = await strictNode({ self: 2 });
    await expect(node.start(pair().newB, { params: { me: 2, x: node.tcpMailboxes() } })).rejects.toThrow(
      'x is the same variable',
    );
  });

  it('link the processes of one node without addresses', async () => {
    const { newA } = single(
      'RelaxedMailbox',
      'NewMailboxes(1..2)',
      'r[3 - self] := self; m: out := r[self]',
      '\\in 1..2',
    );
    const node = await testNode();
    const outputs = [] as unknown[];
    await Promise.all(
      [1, 2].map((self) => node.run(newA, { self, params: { out: (n: unknown) => outputs.push(n) } })),
    );
    expect(outputs.sort()).toEqual([1, 2]);
  });
});

it('an input of the wrong type fails the run, and closing ends a stream of inputs', async () => {
  const { newA } = single(
    'InputChannel',
    'NewInputChannel({1}, 1)',
    'out := r',
    '= 1',
    '\\* @reads A.r: Nat',
  );
  await expect((await testNode()).run(newA, { params: { r: ['a'], out: () => {} } })).rejects.toThrow(
    rt.TlaValueError,
  );
  let hasEnded = false;
  function* endless(): Generator<number> {
    try {
      for (;;) yield 1;
    } finally {
      hasEnded = true;
    }
  }
  const node = await testNode();
  await node.run(newA, { params: { r: endless(), out: () => {} } });
  await node.close();
  await eventually(() => hasEnded);
});

it('the types require what the spec cannot know, and no more', () => {
  const text = textOf(
    `\\* @reads A.api: Calls(STRING)
    \\* @writes A.api: Replies(Nat)
    \\* @writes A.work: STRING
    \\* @reads A.work: Results(Nat)
    \\* @reads B.net: 1..N
    archetype A(ref api, ref work, ref timer) { l: api := api; work := work; await timer }
    archetype B(ref net[_], ref total, ref out) { l: total := net[self]; out := 1 }
    archetype C(ref disk) { l: disk := 1 }
    variables boxes = NewMailboxes({2}), sum = 0;
    process (P = 1) == instance A(NewEndpoint({""}, 1), ${task}, NewTimer) mapping @1 via Endpoint mapping @2 via Task mapping @3 via Timer;
    process (Q \\in 2..3) == instance B(ref boxes[_], ref sum, <<>>) mapping @1[_] via TcpMailbox mapping @3 via OutputChannel;
    process (R = 4) == instance C(0) mapping @1 via Persistent;`,
    'CONSTANT N',
  );
  const program = `${typescriptOf(text)}
import type { SystemNode } from 'mpcal-ts/runtime';
declare const node: SystemNode;
const [work, out, total, constants] = [() => 1, () => {}, { onOneNode: true } as const, { N: 1 }];
const { resources } = await node.start(newA, { params: { work: async (text) => text.length, timer: 1 } });
const all = await node.instances('a', newA, { params: () => ({ work: (text: string) => text.length, timer: 1 }) });
export const replies: number[] = [await resources.api.call(''), await all.call(1, 'api', '')];
await node.run(newA, { params: { api: node.endpoint(), work: node.task(work), timer: node.timer(1) } });
await node.run(newB, { constants, params: { total, out } });
await node.run(newB, { params: { net: node.tcpMailboxes(), total, out } });
await node.run(newC, {});
export const wrap = <B extends { params: object }>(factory: (b: B) => import('mpcal-ts/runtime').MPCalContext, b: import('mpcal-ts/runtime').NodeBindings<B, 1>) => [b.params, node.run(factory, b)];
${[
  'resources.api.call(1)',
  "all.call(1, 'api', 1)",
  'node.start(newA, {})',
  'node.start(newA, { params: { work } })',
  'node.start(newA, { params: { timer: 1 } })',
  "node.start(newA, { params: { work: () => '', timer: 1 } })",
  'node.start(newA, { params: { work, timer: 1, api: node.endpoint(schema.boolean) } })',
  'node.run(newA, { params: { work, timer: 1 } })',
  'node.run(newB, { params: { total, out } })',
  'node.run(newB, { constants, params: { out } })',
  'node.run(newB, { constants, params: { total } })',
  'node.run(newB, { constants, params: { total, out, nets: {} } })',
  'node.run(newC, { params: { disk: 0 } })',
  'newC({ self: 4, params: {} })',
]
  .map((call) => `// @ts-expect-error\nawait ${call};`)
  .join('\n')}`;
  expect(typeErrorsOf(program)).toEqual([]);
});

it('a node warns once of a spec that writes an Immutable parameter', async () => {
  const node = await testNode();
  const run = (code: string) => node.run(single('Immutable', '1', code).newA, { params: { out: () => {} } });
  await run('out := r');
  expect(node.warnings).toEqual([]);
  await run('r := 2');
  await run('r := 2');
  expect(node.warnings.map(String)).toEqual([expect.stringContaining('A can write r')]);
});

it('a node warns if a given name has the data of another kind of resource', async () => {
  const storage = rt.newMemoryStorage();
  const warningsOf = async (macro: string, r: object, disk: rt.Storage): Promise<string[]> => {
    const node = await strictNode({ storage: disk });
    await node.run(single(macro, '0', 'r := r + 1').newA, { params: { r, out: () => {} } });
    return node.warnings.map(String);
  };
  await warningsOf('Persistent', {}, storage);
  expect(await warningsOf('Persistent', { name: 'v' }, storage.crash())).toEqual([]);
  expect(await warningsOf('Replicated', { name: 'w' }, storage.crash())).toEqual([]);
  expect(await warningsOf('Replicated', { name: 'v' }, storage.crash())).toEqual([
    expect.stringContaining('does not read those data'),
  ]);
});

it('a step that fails on an array in place of a set says how to pass a set', async () => {
  const { newA } = (await loadCompiled(
    'members',
    String.raw`---- MODULE members ----
    CONSTANT Members
    (* --mpcal members { archetype A() { l: assert \A one \in Members : one # self } } *)
    ====`,
  )) as { newA: Factory };
  const node = await testNode({ self: 3 });
  const bindings = { params: {}, constants: { Members: [1, 2] } };
  await expect(node.run(newA, bindings)).rejects.toThrow('pass new Set([...])');
});
