/** Whole runs with real nodes, in this process and in virtual time. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { modelValue, newHashMap, newLocalSharedVariable } from '../../runtime/index.ts';
import type { DurableStore, SystemNode } from '../../runtime/index.ts';
import type { BoundProcess, Reference } from '../../runtime/launch/planning/parameters.ts';
import { LaunchedNode } from '../../runtime/launch/running/launched-node.ts';
import { Wiring } from '../../runtime/launch/running/wiring.ts';
import { NetworkError } from '../../runtime/net/index.ts';
import { Authority } from '../certificates.ts';
import { temporaryFolder } from '../cli/harness.ts';
import { useVirtualTime } from '../virtual-time.ts';
import { settle, until } from '../waiting.ts';
import { FakeChild, moduleOf, plan, run, start } from './in-process.ts';
import type { Setup, Supervised } from './in-process.ts';
import { specOf } from './specs.ts';

useVirtualTime();

const skipped = (id: number): object => ({ id, error: expect.stringContaining('the line is skipped') });
const byId = ({ lines }: Supervised): unknown[] =>
  lines.toSorted((a, b) => Number(a['id']) - Number(b['id']));

describe('nodes with mailboxes', () => {
  const relay = moduleOf(
    specOf(
      `archetype A(ref net[_]) variables n = 0; { a: while (n < Count) { net[To] := Message; n := n + 1 } }
      \\* @reads B.net: Nat
      archetype B(ref net[_], ref fd[_], ref out[_]) { b: out["got"] := net["box"]; c: await fd[1]; out["saw"] := 1 }
      variables network = NewMailboxes({"box"});
      process (P = 1) == instance A(ref network[_]) mapping @1[_] via TcpMailbox;
      process (Q = 2) == instance B(ref network[_], NewFailureDetector({1}), [k \\in {"got", "saw"} |-> <<>>])
        mapping @1[_] via TcpMailbox mapping @2[_] via FailureDetector mapping @3[_] via OutputChannel;`,
      'CONSTANTS To, Message, Count',
    ),
  );
  const sending = (constants: object, settings: object = {}): Setup => ({
    settings: {
      constants: { To: 'box', Message: 5, Count: 1, ...constants },
      archetypes: { B: { params: { fd: { pullIntervalMilliseconds: 20 } } } },
      ...settings,
    },
  });

  it('deliver a first message over TLS, and a failure detector sees that its sender has finished', async () => {
    const folder = temporaryFolder();
    const authority = new Authority(folder);
    for (const name of ['1', '2']) authority.issue(name);
    const tls = { ca: authority.path, cert: join(folder, '{node}.pem'), key: join(folder, '{node}.key') };
    const { lines, error } = await run(relay, sending({}, { tls }));
    expect(lines).toEqual([
      { from: 2, param: 'out', index: ['got'], output: 5 },
      { from: 2, param: 'out', index: ['saw'], output: 1 },
    ]);
    expect(error).toContain('over TLS');
  });

  it('fail the run for a message that no process reads', async () => {
    expect((await run(relay, sending({ To: 'nobody' }), 1)).error).toMatch(
      /No running process reads it. Correct the id/,
    );
  });

  it('name the durable sender if a process that is not durable fails on its message', async () => {
    const spec = specOf(`archetype A(ref net[_]) { a: net[2] := 0 }
      archetype B(ref net[_]) { b: await 1 \\div net[2] = 1 } variables n = NewMailboxes({2});
      process (P = 1) == instance A(ref n[_]) mapping @1[_] via TcpMailbox;
      process (Q = 2) == instance B(ref n[_]) mapping @1[_] via TcpMailbox;`);
    const { error } = await run(moduleOf(spec), { yaml: 'archetypes: { A: { durable: true } }' }, 75);
    expect(error).toMatch(/B\(2\) is not durable, and begins anew[^]*--start-anew 'A\(1\)'/);
  });

  it('only warn of such a message if a process is left out', async () => {
    expect((await run(relay, sending({}, { leaveOut: ['Q'] }))).error).toMatch(
      /Not running: Q.[^]*1: warning: .*No running process/,
    );
  });

  it('fail the run for a message that its mailbox refuses', async () => {
    const started = await start(relay, { ...sending({ Message: 'five' }), flags: { 'time-limit': '1s' } });
    expect((await started.ends(1)).error).toContain(
      "Correct the sender, or the type of the mailbox's messages.",
    );
  });

  it('note a refused message in the recording, so that validation sees the loss too', async () => {
    const logs = temporaryFolder();
    vi.stubEnv('MPCAL_TRACE_DIR', logs);
    onTestFinished(() => void vi.unstubAllEnvs());
    await run(relay, { ...sending({ Message: 'five' }), flags: { 'time-limit': '1s' } }, 1);
    expect(readdirSync(logs).map((name) => readFileSync(join(logs, name), 'utf8'))).toContainEqual(
      expect.stringContaining('"lost":'),
    );
  });

  it('apply --start-anew only on the node of its process', async () => {
    const yaml = 'archetypes: { A: { durable: true } }';
    const { error } = await run(relay, { ...sending({}), yaml, flags: { 'start-anew': 'A(1)' } });
    expect(error.match(/has stored no position/g)).toHaveLength(1);
  });

  it('name the remedy if two processes of one node create the same mailbox', async () => {
    const net = {
      create: ({ node }: { node: SystemNode }) => node.tcpMailboxes(undefined, { local: ['box'] }),
    };
    const settings = { nodes: { main: { processes: [1, 2], params: { net } } } };
    expect((await run(relay, sending({}, settings), 1)).error).toContain(
      'has opened the same mailbox. Give each its own',
    );
  });

  it("reach mailboxes that the user's module has created", async () => {
    const net = {
      create: ({ node }: { node: SystemNode }) => node.tcpMailboxes(undefined, { local: ['box'] }),
    };
    const settings = { archetypes: { B: { params: { net, fd: { pullIntervalMilliseconds: 20 } } } } };
    expect((await run(relay, sending({}, settings))).values).toEqual([5, 1]);
  });
});

describe.each([
  ['TcpMailbox', 'NewMailboxes({2})'],
  ['Channel', '[id \\in {2} |-> NewChannel(9)]'],
])('messages that are still in a %s at the end of a run', (macro, initial) => {
  async function errorWith(worker: string, until: string): Promise<string> {
    const spec = specOf(`archetype A(ref api, ref net[_]) {
        a: while (TRUE) with (c = api) { net[2] := c.request; api := [id |-> c.id, reply |-> "queued"] } }
      archetype B(ref net[_]) { ${worker} } variables jobs = ${initial};
      process (P = 1) == instance A(NewEndpoint({1}, 1), ref jobs[_]) mapping @1 via Endpoint mapping @2[_] via ${macro};
      process (Q = 2) == instance B(ref jobs[_]) mapping @1[_] via ${macro};`);
    const { error } = await run(moduleOf(spec), { flags: { until } }, 0, { call: 1 }, { call: 2 });
    return error;
  }

  it('get a warning', async () => {
    const worker = 'b: await net[2] = 0';
    expect(await errorWith(worker, 'idle')).toMatch(
      /warning: jobs(\[2\])? has lost 2 unread messages.* If the reader was blocked/,
    );
    // These may not have arrived yet.
    expect(await errorWith(worker, 'answered')).toMatch(/warning: .*\d (unread )?messages?/);
  });

  it('get none if their reader has finished', async () => {
    expect(await errorWith('b: await net[2] = 1', 'idle')).not.toContain('warning');
  });
});

describe('a failure detector whose model has an id without a process', () => {
  const watching = (id: string): object =>
    moduleOf(
      specOf(`archetype A(ref fd[_], ref out) { a: out := fd[${id}] }
        process (P = "app") == instance A(NewFailureDetector({"app", "db"}), <<>>)
          mapping @1[_] via FailureDetector mapping @2 via OutputChannel;`),
    );

  it('only gets a warning while nobody reads that id', async () => {
    const { error, values } = await run(watching('self'));
    expect(error).toMatch(/s.tla:6: warning: A fails if it reads fd .* is called "db"\. Correct the id/);
    expect(values).toEqual([false]);
  });

  it('is told of leaveOut if that has the watched process', async () => {
    const module = moduleOf(
      specOf(`archetype A(ref fd[_]) { a: await ~fd[self] \\/ TRUE } archetype B() { b: skip }
        process (P = 1) == instance A(NewFailureDetector({1, 2})) mapping @1[_] via FailureDetector;
        process (Q = 2) == instance B();`),
    );
    const { error } = await run(module, { yaml: 'leaveOut: [Q]' });
    expect(error).toContain('is called 2. The run leaves out Q. Remove a watched process from leaveOut');
  });

  it('names the option monitors when a read fails', async () => {
    const { error } = await run(watching('"db"'), {}, 1);
    expect(error).toMatch(/no monitor is known: .*"db".*params.fd .*\{ monitors:/);
  });

  it('gets no warning if the settings list the monitors', async () => {
    const yaml = "archetypes: { A: { params: { fd: { monitors: { db: '127.0.0.1:1' } } } } }";
    const deployment = await plan(watching('"db"'), { yaml });
    const watcher = deployment.nodes[0]?.processes[0] as BoundProcess;
    const warning = new Wiring(deployment).unmonitoredWarning(watcher, watcher.references[0] as Reference);
    expect(warning).toBeUndefined();
  });
});

it.each([
  ['a reply', '2 * c.request', 'out := 0'],
  ['an output', 'c.request', 'out := 2 * c.request'],
])('a call is skipped if a later step would write %s outside its type', async (_, reply, write) => {
  const spec = specOf(`\\* @writes A.api: Replies(0..1000)
    \\* @writes A.out: 0..1000
    archetype A(ref api, ref out) variables c; {
      take: while (TRUE) { c := api; tell: api := [id |-> c.id, reply |-> ${reply}]; ${write} } }
    process (P = 1) == instance A(NewEndpoint({1}, 2), <<>>) mapping @1 via Endpoint mapping @2 via OutputChannel;`);
  const { lines } = await run(moduleOf(spec), {}, 1, { call: 600 }, { call: 0 });
  expect(lines).toContainEqual(skipped(1));
  expect(lines).toContainEqual({ from: 1, param: 'api', id: 2, reply: 0 });
});

it("the user's create gets its process's id and the constants as plain data, and the operators", async () => {
  const spec = specOf(
    'archetype A(ref x) { a: await x \\in Own(Ids) } process (P = <<1, 2>>) == instance A(0);',
    'CONSTANTS Ids, Own(_)',
  );
  const constants = { Ids: new Set([0, 1]), Own: (one: unknown) => one };
  const create = vi.fn((_given: object) => newLocalSharedVariable(0));
  await run(moduleOf(spec), { settings: { constants, archetypes: { A: { params: { x: { create } } } } } });
  expect(create.mock.calls[0]?.[0]).toEqual({ node: expect.anything(), self: [1, 2], constants });
});

it('replicas on two nodes agree on their variable', async () => {
  const counter =
    specOf(`archetype A(ref n, ref out) { a: n := n + 1; b: await n = 2; out := n } variables count = 0;
    process (P \\in 1..2) == instance A(ref count, <<>>) mapping @1 via Replicated mapping @2 via OutputChannel;`);
  expect((await run(moduleOf(counter))).values).toEqual([2, 2]);
});

describe('a node with an input channel', () => {
  const adder = moduleOf(
    specOf(`archetype A(ref in, ref sum, ref out) variables n = 0; {
        a: while (n # 99) { n := in; b: assert n > 0; sum := sum + n; out := sum } }
      process (P = 1) == instance A(NewInputChannel({1}, 2), 0, <<>>) mapping @1 via InputChannel mapping @3 via OutputChannel;`),
  );
  const inputs = (...all: readonly unknown[]): object[] => all.map((input) => ({ input }));

  it('skips each input that would fail an assertion, names its line, and exits with 14', async () => {
    const { values, error } = await run(adder, {}, 14, ...inputs(1, 0, 0, 2));
    expect([values, error.match(/stdin:\d+(?=: the line is skipped)/g)]).toEqual([
      [1, 3],
      ['stdin:2', 'stdin:3'],
    ]);
  });

  it('reports an input that is no value, and those that the archetype never reads', async () => {
    const { error } = await run(adder, {}, 1, ...inputs(0.5, 99, 1));
    expect(error).toMatch(/stdin:1: .*0.5[^]*has not read or answered 1 of the lines/);
  });

  it('blocks its archetype while the reader of stdout is slow, and loses no output', async () => {
    const started = await start(adder, {
      settings: { archetypes: { A: { params: { in: Array(1000).fill(1), out: { capacity: 1 } } } } },
    });
    const unread: (() => void)[] = [];
    started.reader = (done) => unread.push(done);
    await until(() => unread.length >= 256);
    await settle();
    expect(unread.length).toBeLessThan(300);
    started.reader = (done) => done();
    for (const done of unread) done();
    expect((await started.ends()).values.at(-1)).toBe(1000);
  });

  it.each([
    ['returns nothing', () => undefined, 'it gave nothing. Return the resource.'],
    ['rejects without a reason', vi.fn().mockRejectedValue(undefined), 'undefined'],
    ['throws', () => Promise.reject(new Error('no disk')), 'no disk'],
  ])("takes no step if the user's create %s", async (_, create, reason) => {
    const { error } = await run(
      adder,
      { settings: { archetypes: { A: { params: { sum: { create } } } } } },
      1,
    );
    expect(error).toBe(`1: create failed for sum of A(1): ${reason}\nNothing has run.\n`);
  });

  it('refuses a resource that is not what the check assumed, and names the waiver', async () => {
    const out = { create: ({ node }: { node: SystemNode }) => node.clock };
    const { error } = await run(adder, { settings: { archetypes: { A: { params: { out } } } } }, 1);
    expect(error).toContain('add waive: [A.out] to the file of --settings');
  });

  it("resumes a stored resource of the user's, and guards it like its own", async () => {
    const data = temporaryFolder();
    const sum = { create: ({ node }: { node: SystemNode }) => node.persistent('sum', 0) };
    const settings = { data, archetypes: { A: { params: { sum } } } };
    for (const total of [2, 4])
      expect((await run(adder, { settings }, 0, { input: 2 })).values).toEqual([total]);
    await expect(run(adder, { settings: { data } })).rejects.toThrow(
      'would not resume the resource sum of A(1)',
    );
  });
});

describe('a durable archetype with an endpoint', () => {
  /** The look-ahead sees the division by `parts`. The one by `late` comes after a task, where it does not reach. */
  const tillWith = (share: string): object =>
    moduleOf(
      specOf(`archetype A(ref api, ref work) variables total = 0, c, r = 0; {
          take: while (TRUE) {
            c := api;
            add: total := total + 60 \\div c.request.parts; await c.request.parts < 99;
            ask: work := 12; ${share}
            api := [id |-> c.id, reply |-> IF r.ok THEN total \\div c.request.late ELSE 0] } }
        process (P = 1) == instance A(NewEndpoint([parts: 1..2, late: {1}], 2), NewTask({Ok(1)}))
          mapping @1 via Endpoint mapping @2 via Task;`),
    );
  const till = tillWith('look: r := work; share:');
  const call = (parts: unknown, late = 1): object => ({ call: { parts, late } });
  const stored = (data = temporaryFolder(), durable: unknown = true): Setup => ({
    settings: { data, archetypes: { A: { durable, params: { work: async (input: number) => input } } } },
  });

  it('never stores a call that it would fail on, and resumes with the others', async () => {
    const setup = stored();
    const first = await run(till, setup, 75, call(2), call(0), call('1'), call(6));
    expect(byId(first)).toMatchObject([{ reply: 30 }, skipped(2), skipped(3), { reply: 40 }]);
    const second = await run(till, setup, 0, call(1));
    expect([second.values, second.error]).toEqual([[100], expect.stringContaining('with the earlier data')]);
  });

  it('refuses a text that may be a marker only with refuseAmbiguousTexts, and otherwise warns', async () => {
    const spec = specOf(
      `archetype A(ref api) { a: while (TRUE) with (c = api) api := [id |-> c.id, reply |-> c.request = Nil] }
      process (P = 1) == instance A(NewEndpoint({Nil, "a"}, 1)) mapping @1 via Endpoint;`,
      'CONSTANT Nil',
    );
    const module = moduleOf(spec);
    const settings = { constants: { Nil: modelValue('Nil') }, archetypes: { A: { durable: true } } };
    const { values, error } = await run(module, { settings }, 0, { call: 'Nil' });
    expect([values, error]).toEqual([[true], expect.stringContaining('It is read as the model value.')]);
    const { lines } = await run(module, { settings, yaml: 'refuseAmbiguousTexts: true' }, 1, { call: 'Nil' });
    expect(lines).toEqual([{ id: 1, error: expect.stringContaining('Write {"#tla": "Nil"}') }]);
  });

  it('warns once of a field that looks misspelt', async () => {
    const misspelt = { call: { part: 1, late: 1 } };
    const { error } = await run(till, stored(), 75, misspelt, misspelt);
    expect(error.match(/stdin:\d: warning: the line has the field part, where .* have parts/g)).toHaveLength(
      1,
    );
  });

  it('answers a call that is still open at the end with an error', async () => {
    const { lines } = await run(till, stored(), 1, { id: 'x', ...call(99) });
    expect(lines).toEqual([{ id: 'x', error: 'stdin:1: the run ended before A(1) answered the call' }]);
  });

  it.each([
    ['resume-at', 'A(1).take', 'resumes at take', 120],
    ['start-anew', 'A(1)', 'starts with its initial values', 60],
  ])('gets past a stored value that fails each start with --%s', async (flag, target, change, total) => {
    const setup = stored();
    await run(till, setup, 75, call(1, 0));
    expect((await run(till, setup, 75)).error).toMatch(
      /the next start takes this step again[^]*LABEL is one of take, add, ask, share\./,
    );
    const { values, error } = await run(till, { ...setup, flags: { [flag]: target } }, 0, call(1));
    expect([values, error]).toEqual([
      [total],
      expect.stringContaining(`drops its stored position, and ${change}`),
    ]);
  });

  it('says so if --start-anew finds nothing stored', async () => {
    const { error } = await run(till, { ...stored(), flags: { 'start-anew': 'A(1)' } });
    expect(error).toContain('A(1) has stored no position');
  });

  it('advises a plain restart if the failed step has read a task, and that restart helps', async () => {
    const eager = tillWith('share: r := work;');
    const setup = stored();
    expect((await run(eager, setup, 75, call(1, 0))).error).toMatch(
      /reads as interrupted. So first start again/,
    );
    expect((await run(eager, setup, 0, call(1))).values).toEqual([120]);
  });

  it('gives no advice on stored values if it is not durable after all', async () => {
    expect((await run(till, stored(undefined, false), 75, call(1, 0))).error).not.toContain('--resume-at');
  });

  it('refuses the state of a higher version, and says where a migrate for a lower one belongs', async () => {
    const data = temporaryFolder();
    await run(till, stored(data, { version: 2 }), 0, call(1));
    expect((await run(till, stored(data), 1)).error).toContain('Nothing has run');
    expect((await run(till, stored(data, { version: 3 }), 1)).error).toContain(
      'A run takes version and migrate from',
    );
  });

  describe('and a migrate', () => {
    const advice = 'A run takes version and migrate from';
    let data: string;
    beforeEach(async () => {
      data = temporaryFolder();
      await run(till, stored(data, { version: 2 }), 0, call(1));
    });

    it('of its module refuses the state of a higher version, and keeps it', async () => {
      const { console } = globalThis;
      onTestFinished(() => void Object.assign(globalThis, { console }));
      const module = join(temporaryFolder(), 'm.mjs');
      writeFileSync(module, 'export const version = 1; export const migrate = (stored) => stored;');
      const { error } = await run(till, { ...stored(data), flags: { module } }, 1);
      expect(error).toContain('Run the newer program, or give this one a version above 2');
      expect(error).not.toContain(advice);
      expect((await run(till, stored(data, { version: 2 }), 0, call(1))).values).toEqual([120]);
    });

    it("in a program's own settings converts such a state back, with a warning", async () => {
      const setup = stored(data, { version: 1, migrate: (state: unknown) => state });
      const { values, error } = await run(till, setup, 0, call(1));
      expect([values, error]).toEqual([[120], expect.stringContaining('its version 2 is lowered to 1')]);
    });

    it('that throws gets no advice on where it belongs', async () => {
      const migrate = (): never => expect.fail('broken');
      const { error } = await run(till, stored(data, { version: 3, migrate }), 1);
      expect(error).toContain('migrate failed: broken');
      expect(error).not.toContain(advice);
    });
  });
});

describe('a node that is stopped before it has listed its stored data', () => {
  const counter = moduleOf(
    specOf(
      'archetype A(ref out) { a: out := 1 } process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;',
    ),
  );

  async function boundNode(isWhole = true): Promise<LaunchedNode> {
    const deployment = await plan(counter, { yaml: 'archetypes: { A: { durable: true } }' });
    const node = new LaunchedNode(async () => deployment, new FakeChild().channel);
    await node.bind(new Map([['1', await node.listen('1', isWhole, undefined)]]), []);
    return node;
  }

  it('closes without a failure, and without a step', async () => {
    const node = await boundNode();
    await Promise.all([node.run(), node.halt().then(() => node.close())]);
    expect((await node.activity()).progress).toBe(0);
  });

  const undelivered = new NetworkError('MESSAGES_UNDELIVERED', 'one message');

  it.each([
    ['fails to close with a message for another machine', false, undelivered, 'rejected'],
    ['closes with a message for a node that has stopped too', true, undelivered, 'fulfilled'],
    ['fails to close if its store does', true, new Error('no disk'), 'rejected'],
  ])('%s', async (_, isWhole, error, status) => {
    const node = await boundNode(isWhole);
    await node.halt();
    await node['node'].close();
    vi.spyOn(node['node'], 'close').mockRejectedValueOnce(error);
    expect(await Promise.allSettled([node.close()])).toMatchObject([{ status }]);
  });

  it('also closes if it cannot read the earlier list', async () => {
    const node = await boundNode();
    const { storage } = node['node'].store as DurableStore;
    vi.spyOn(storage, 'entries').mockRejectedValue(new Error('no disk'));
    await expect(node.run()).rejects.toThrow('no disk');
    await node.halt();
    await node.close();
    expect((await node.activity()).progress).toBe(0);
  });
});

it.each([
  ['its create', () => ({ create: () => newHashMap([[1, newLocalSharedVariable(0)]]) })],
  ['its map', () => newHashMap([[1, newLocalSharedVariable(0)]])],
])(
  "two nodes are refused their own copies of a variable that the user's module hides in %s",
  async (_, make) => {
    const spec = specOf(`archetype A(ref x[_]) { a: x[1] := x[1] + 1 } variables v = <<0>>;
    process (P \\in 1..2) == instance A(ref v[_]);`);
    const nodes = { 1: { params: { x: make() } }, 2: { params: { x: make() } } };
    const started = await start(moduleOf(spec), { settings: { nodes } });
    expect((await started.ends(1)).error).toContain('share v[1], and each node would only have a copy');
  },
);

describe('a program with strings for the ids of its configuration', () => {
  const greeter = moduleOf(
    specOf(
      `archetype A(ref work, ref out) { a: work := Own(Sent); b: await work.ok; out := Shown }
      process (P \\in Nodes) == instance A(NewTask({Ok(1)}), <<>>) mapping @1 via Task mapping @2 via OutputChannel;`,
      'CONSTANTS Nodes, Sent, Shown, Nil, Own(_)',
    ),
  );

  /** A user's module, as release 0.3.0 could have run it. Its settings have no later key. */
  async function runOld(constants: object, yaml = ''): Promise<Supervised> {
    const { console } = globalThis;
    onTestFinished(() => void Object.assign(globalThis, { console }));
    const module = join(temporaryFolder(), 'm.mjs');
    writeFileSync(
      module,
      'export const A = { work: async () => 1 }; export const constants = { Own: (one) => one };',
    );
    const all = { Nodes: new Set(['n1', 'n2']), Sent: 1, Shown: 1, Nil: modelValue('Nil'), ...constants };
    return start(greeter, { settings: { module, constants: all }, yaml }, ['n1', 'n2']).then((one) =>
      one.ends(),
    );
  }

  it.each([
    ['a number', 1, 0],
    ['an id inside a record', { by: new Set(['n1']) }, 1],
  ])('warns as needed if its module gets %s', async (_, Sent, count) => {
    expect((await runOld({ Sent })).error.match(/m.mjs gets those strings/g) ?? []).toHaveLength(count);
  });

  it('warns if it prints a function on the ids as an object', async () => {
    const { values, error } = await runOld({ Shown: [0, { n1: 1 }] });
    expect([values[0], error]).toEqual([[0, { n1: 1 }], expect.stringContaining('out prints a function')]);
  });

  it('warns if it prints such an object among the results of another function', async () => {
    const { error } = await runOld({ Shown: new Map([[7, { n1: 1 }]]) });
    expect(error).toContain('out prints a function');
  });

  it.each([
    ['confirm the strings', 'keepModelValues: false'],
    ['have a key of a later release', 'refuseAmbiguousTexts: true'],
  ])('gives neither warning once the settings %s', async (_, yaml) => {
    expect((await runOld({ Sent: 'n1', Shown: { n1: 1 } }, yaml)).error).not.toContain('warning');
  });

  it('prints a set of ids and numbers in the order of the check', async () => {
    const settings = { standIns: ['n1'], archetypes: { A: { params: { work: async () => 1 } } } };
    const constants = {
      Nodes: new Set(['n1']),
      Sent: 1,
      Shown: new Set([1, 'n1']),
      Own: (one: number) => one,
    };
    expect((await run(greeter, { settings: { ...settings, constants } })).values).toEqual([['n1', 1]]);
  });
});
