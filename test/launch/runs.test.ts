/** Runs the built command in folders without node_modules. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { itInBulk } from '../bulk.ts';
import { Authority } from '../certificates.ts';
import { folderWith } from '../cli/check-spec.ts';
import { runIn } from '../cli/harness.ts';
import { captures, root, savedFiles } from '../docs/pages.ts';
import { eventually } from '../waiting.ts';
import { Run, start } from './run.ts';
import { commit, echo, sharing, specOf, tasked, timed, votes, withEnvironment } from './specs.ts';

it('a two-phase commit runs on three nodes despite bad lines, and conforms', async () => {
  const { lines, error } = await start(commit).ends(
    1,
    `{"input":true}\nno\n{"to":"p1","input":0.5}\n${votes}`,
  );
  expect(lines).toContainEqual({
    from: 'c',
    param: 'outcome',
    output: { commit: true, heard: ['p1', 'p2'] },
  });
  expect(lines).toHaveLength(3);
  expect(captures(error, /^stdin:(\d)/gm)).toEqual(['1', '2', '3']);
  expect(error).toMatch(/All archetypes have finished[^]*explains all/);
});

itInBulk('the template conforms, with --const over the settings over the configuration', async () => {
  const { out } = await start(
    {},
    'constants: { Seats: 0, Customers: [eve] }',
    'tools/template/tickets.tla --validate --const Seats=2',
  ).ends();
  expect(out).toBe('{"from":"eve","param":"ticket","output":{"status":"sold","seat":1}}\n');
});

itInBulk('data survives a rerun', async () => {
  const folder = folderWith(savedFiles('docs/hosting/running.md'));
  for (const total of [3, 6])
    expect(
      (await new Run(folder, 'till.tla --settings till.yaml --validate').ends(0, '{"call":"tea"}')).values,
    ).toEqual([{ ok: true, value: total }]);
});

itInBulk('a run that would leave stored state behind is refused', async () => {
  const { 's.tla': spec } =
    specOf(`archetype A(ref x[_], ref out) { a: x[self] := x[self] + 1; out := x[self] }
    variables disk = [i \\in 1..2 |-> 0];
    process (P \\in 1..2) == instance A(ref disk[_], <<>>) mapping @1[_] via Persistent mapping @2 via OutputChannel;`);
  const folder = folderWith({ 's.tla': spec });
  const run = (yaml: string, code: number): Promise<Run> => {
    writeFileSync(join(folder, 's.yaml'), yaml);
    return new Run(folder, 's.tla --settings s.yaml').ends(code);
  };
  await run('archetypes: { A: { durable: true } }', 0);
  const { error } = await run('', 1);
  expect(error).toContain('s.data/2: this run would not resume the durable archetype A(2).');
  expect((await run(captures(error, /(leaveBehind: .*)/g).join(), 0)).values).toEqual([2, 2]);
  expect((await run('nodes: { 1: { processes: [P] } }', 1)).error).toContain('the variable disk of 2.');
  writeFileSync(join(folder, 's.tla'), spec.replaceAll('disk', 'counts'));
  expect((await run('', 1)).error).toContain('the variable disk of 1.');
  expect((await run('archetypes: { A: { params: { x: { name: disk } } } }', 0)).values).toEqual([3, 3]);
});

itInBulk('a message that no process can read fails the run', async () => {
  const spec = specOf(`archetype A(ref net[_]) { a: net[self + 1] := 1 } variables n = NewMailboxes({1});
    process (P = 1) == instance A(ref n[_]) mapping @1[_] via TcpMailbox;`);
  expect((await start(spec, '', 's.tla').ends(1)).error).toMatch(/mailbox 2.*Correct the id/);
});

itInBulk('a run is idle once a stream of inputs has ended', async () => {
  const spec = specOf(`archetype A(ref in, ref out) { a: while (TRUE) out := in }
    process (P = 1) == instance A(NewInputChannel({4}, 1), <<>>) mapping @1 via InputChannel mapping @2 via OutputChannel;`);
  const module = 'export const A = { in: (async function* () { yield 4 })() }';
  expect((await start({ ...spec, 'm.mjs': module }, 'module: m.mjs', 's.tla').ends()).values).toEqual([4]);
});

for (const map of [
  'newHashMap([[1, newLocalSharedVariable(0)]])',
  'newIncrementalMap(() => newLocalSharedVariable(0))',
])
  itInBulk(`two nodes are refused a copy inside ${map}`, async () => {
    const spec = specOf(`archetype A(ref x[_]) { a: x[1] := x[1] + 1 } variables v = <<0>>;
      process (P \\in 1..2) == instance A(ref v[_]);`);
    const module = `import { newHashMap, newIncrementalMap, newLocalSharedVariable } from 'mpcal-ts/runtime';
      export const A = { x: ${map} };`;
    expect((await start({ ...spec, 'm.mjs': module }, 'module: m.mjs', 's.tla').ends(1)).error).toContain(
      'share v[1]',
    );
  });

itInBulk('replacements, operators and waivers apply to the run and its validation', async () => {
  const spec = specOf(
    'archetype A(ref out) { a: out := <<F(N), Limit, Null, R, S>> } process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;',
    'CONSTANTS M, N, R, S, F(_) ASSUME Small == N < 3 Twice == 2 * M Inc(x) == x + 1 Limit == 9 Null == CHOOSE x : x \\notin Nat',
  );
  const files = { ...spec, 's.cfg': 'CONSTANTS M = 1 N <- Twice F <- Inc Limit = 2 Null = Null' };
  const { values } = await start(
    files,
    "constants: { M: 5, R: { a: [-1] }, S: !tla '(5 :> {2})' }\nwaive: [Small]",
  ).ends();
  expect(values).toEqual([[11, 2, 'Null', { a: [-1] }, [[5, [2]]]]]);
});

itInBulk('processes share a variable on one node, or have disjoint elements', async () => {
  expect((await start(sharing, 'nodes: { main: { processes: [P] } }').ends()).values).toEqual([2, 2]);
  await start(
    specOf(`archetype A(ref x[_]) { a: x[self + 1] := x[self + 1] + 1 } variables v = [i \\in 2..3 |-> 0];
    process (P \\in 1..2) == instance A(ref v[_]);`),
  ).ends();
});

for (const resource of ['newLocalSharedVariable(0)', "{ create: ({ node }) => node.persistent('x', 0) }"])
  itInBulk(`two nodes are refused a copy of ${resource}`, async () => {
    const module = `import { newLocalSharedVariable } from 'mpcal-ts/runtime'; export const A = { x: ${resource} };`;
    const { error } = await start({ ...sharing, 'm.mjs': module }, 'module: m.mjs').ends(1);
    expect(error).toMatch(/s.tla:5: .* share count/);
  });

for (const resource of ['{ capacity: -1 }', '{ create: ({ node }) => node.clock }'])
  itInBulk(`a run that is refused for ${resource} leaves no new folder, and keeps an old one`, async () => {
    const folder = folderWith({
      ...timed,
      'm.mjs': `export const A = { out: ${resource} };`,
      's.yaml': 'module: m.mjs\narchetypes: { A: { durable: true } }',
    });
    mkdirSync(join(folder, 'old/1'), { recursive: true });
    const before = readdirSync(folder);
    for (const data of ['new/data', 'old'])
      await new Run(folder, `s.tla --settings s.yaml --record logs --data ${data}`).ends(1);
    expect([readdirSync(folder), readdirSync(join(folder, 'old'))]).toEqual([before, ['1']]);
  });

itInBulk('an ordinary process can be left out', async () => {
  expect((await start(withEnvironment, 'leaveOut: [Env]').ends()).values).toEqual([0]);
});

itInBulk('a run is not idle while a timer or a task runs', async () => {
  expect(
    (await start(timed, 'archetypes: { A: { params: { t: 1s, n: 4 } } }', 's.tla').ends()).values,
  ).toEqual([4]);
  const module =
    'console.log("no JSON"); export const A = { work: () => new Promise((end) => setTimeout(end, 1000, 7)) }';
  expect((await start({ ...tasked, 'm.mjs': module }, 'module: m.mjs').ends()).values).toEqual([7]);
});

const relay = (macro: string): Record<string, string> =>
  specOf(`archetype A(ref net[_]) { a: net["box"] := 5 }
  archetype B(ref net[_], ref fd[_], ref out) { b: out := net["box"]; c: await fd[1]; out := 6 }
  variables n = NewMailboxes({"box"});
  process (P = 1) == instance A(ref n[_]) mapping @1[_] via ${macro};
  process (Q = 2) == instance B(ref n[_], NewFailureDetector({1}), <<>>)
    mapping @1[_] via ${macro} mapping @2[_] via FailureDetector mapping @3 via OutputChannel;`);

itInBulk(
  'over TLS, a first message reaches a mailbox with its own id, and a detector sees the end',
  async () => {
    const folder = folderWith({
      ...relay('RelaxedMailbox'),
      's.yaml': "tls: { ca: ca.pem, cert: '{node}.pem', key: '{node}.key' }",
    });
    const authority = new Authority(folder);
    for (const name of ['1', '2']) authority.issue(name);
    expect((await new Run(folder, 's.tla --settings s.yaml --validate').ends()).values).toEqual([5, 6]);
  },
);

itInBulk('with --node, a finished node keeps its message for one that starts later', async () => {
  const servers = [1, 2, 3, 4].map(() => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const [a, b, c, d] = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`);
  const yaml = `nodes: { 1: { address: '${a}', monitor: '${b}' }, 2: { address: '${c}', monitor: '${d}' } }`;
  expect((await start(relay('TcpMailbox'), yaml).ends(1)).error).toContain('Nothing has run');
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  const first = await start(relay('TcpMailbox'), yaml, 's.tla --node 1').says('unreachable');
  expect((await start(relay('TcpMailbox'), yaml, 's.tla --node 2').ends()).values).toEqual([5, 6]);
  await first.ends();
});

itInBulk('replicas conform, also with two processes on one node', async () => {
  await start({}, 'nodes: { ab: { processes: [a, b] } }', 'specs/counter/counter.tla --validate').ends();
  const cart = await start({}, '', 'specs/cart/cart.tla --validate').ends(
    0,
    '{"to":"phone","call":{"op":"add","item":"tea"}}',
  );
  expect(cart.values).toEqual([['tea']]);
});

itInBulk("locksvc conforms with a user's module", async () => {
  const module = `import { newTcpMailboxes } from 'mpcal-ts/runtime';
    const net: object = { create: ({ node }) => newTcpMailboxes && node.tcpMailboxes() };
    export const [AServer, AClient] = [{ net }, { net }];`;
  await start(
    { 'm.ts': module },
    'module: m.ts',
    'specs/locksvc/locksvc.tla --const NumClients=1 --time-limit 500ms --validate',
  ).ends();
});

itInBulk('a failed assertion ends all nodes with its line', async () => {
  const spec = specOf(
    'archetype A() { a: await self = 1; assert self = 2 } process (P \\in 1..2) == instance A();',
  );
  expect((await start(spec, '', 's.tla --until stopped').ends(14)).error).toContain('s.tla:4');
});

itInBulk('more calls than any buffer holds are answered in order', async () => {
  const numbers = Array.from({ length: 20_000 }, (_, n) => n);
  const input = numbers.map((n) => `{"call":${n}}\n`).join('');
  expect((await start(echo, '', 's.tla --until answered').ends(0, input)).values).toEqual(numbers);
});

itInBulk('an unanswered call gets an error', async () => {
  const deaf = { 's.tla': echo['s.tla'].replace('id |-> c.id', 'id |-> 0') };
  const { lines } = await start(deaf, '', 's.tla').ends(1, '{"id":"x","call":{"#tla":"{1}"}}');
  expect(lines).toEqual([{ id: 'x', error: expect.stringContaining('stdin:1: the run ended before') }]);
});

itInBulk('a slow reader blocks the writer, and a closed output ends the run', async () => {
  const spec = specOf(
    'archetype A(ref out) { a: while (TRUE) out := 1 } process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;',
  );
  const slow = start(spec, '', 's.tla --time-limit 2s');
  slow.child.stdout.pause();
  (await slow.says('time limit')).child.stdout.resume();
  expect((await slow.ends()).lines.length).toBeLessThan(15_000);
  const closed = start(spec, '', 's.tla');
  closed.child.stdout.destroy();
  expect((await closed.ends()).error).toMatch(/The output was closed.\n$/);
});

for (const [signal, code, sign] of [
  ['SIGINT', 130, -1],
  ['SIGTERM', 143, 1],
] as const)
  itInBulk(`${signal} leaves no process, and the run is validated`, async () => {
    const run = start(echo);
    run.child.stdin.write('{"call":1}\n');
    await eventually(() => run.out);
    process.kill(sign * Number(run.child.pid), signal);
    expect((await run.ends(code)).error).toContain('has a behaviour');
  });

itInBulk('SIGKILL leaves no process, even one that never yields', async () => {
  const module =
    'export const A = { work() { console.log("stuck"); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150_000) } }';
  const run = await start({ ...tasked, 'm.mjs': module }, 'module: m.mjs', 's.tla').says('stuck');
  run.child.kill('SIGKILL');
  await run.ends(null);
});

itInBulk('the death of a node ends the others', async () => {
  const run = await start(commit, '', 's.tla').says('Reading');
  process.kill(Number(captures(run.error, /pid (\d+)/g)[0]), 'SIGKILL');
  expect((await run.ends(1)).error).toContain('c: the node ended unexpectedly');
});

itInBulk('written programs pass tsc, and their runs conform', async () => {
  const typed = `import { launch } from 'mpcal-ts/launch';
    import { newAWorker } from './jobqueue.js';
    launch({ AWorker: newAWorker }, { archetypes: { AWorker: { params: {
      work: async (job) => job.payload, net: { create: ({ node }) => node.tcpMailboxes() },
      // @ts-expect-error A timer takes a duration.
      timeout: true,
    } } } });`;
  const folder = folderWith({ ...commit, 'typed.ts': typed, 'package.json': '{ "type": "module" }' });
  mkdirSync(join(folder, 'node_modules'));
  const links = {
    'node_modules/mpcal-ts': '',
    'node_modules/@types': 'node_modules/@types',
    'tsconfig.json': 'tools/template/tsconfig.json',
  };
  for (const [name, target] of Object.entries(links)) symlinkSync(join(root, target), join(folder, name));
  const specs = ['jobqueue', 'pbstore', 'locksvc', 'orders'].map((name) =>
    join(root, `specs/${name}/${name}.tla`),
  );
  for (const [n, spec] of ['s.tla', ...specs].entries())
    expect((await runIn(folder, 'compile', spec, '--program', `main${n}.ts`)).code).toBe(0);
  const tsc = spawnSync(process.execPath, [join(root, 'node_modules/ts7/bin/tsc')], {
    cwd: folder,
    encoding: 'utf8',
  });
  expect([tsc.stdout, tsc.status]).toEqual(['', 0]);
  expect((await new Run(folder, '--record logs', ['dist/main0.js']).ends(0, votes)).lines).toHaveLength(3);
  expect((await runIn(folder, 'trace', 'validate', 's.tla', 'logs', '--strict')).code).toBe(0);
});

it("the module's constant operator runs, and validation compares it with the configuration's", async () => {
  const files = (factor: number): Record<string, string> => ({
    ...specOf(
      'archetype A(ref out) { a: out := Fee(7) } process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;',
      'CONSTANT Fee(_) MCFee(x) == 2 * x',
    ),
    's.cfg': 'CONSTANT Fee <- MCFee',
    'fee.mjs': `export const constants = { Fee: (x) => ${factor} * x };`,
  });
  const words = 's.tla --validate --record logs --module fee.mjs';
  expect((await start(files(2), '', words).ends(0)).values).toEqual([14]);
  const { values, error } = await start(files(3), '', words).ends(12);
  expect([values, error]).toEqual([[21], expect.stringContaining('Taking Fee from your module.')]);
});

itInBulk('a resumed run that gets no verdict says how to validate it with the earlier one', async () => {
  const folder = folderWith(
    specOf(`archetype A(ref api, ref seen) {
        a: while (TRUE) with (c = api) { seen := AddElement(c.request); api := [id |-> c.id, reply |-> seen] } }
      variables all = DurableCrdt(NewAddWinsSet);
      process (P \\in 1..2) == instance A(NewEndpoint(1..2, 1), ref all) mapping @1 via Endpoint mapping @2 via Crdt;`),
  );
  await new Run(folder, 's.tla --validate --record first').ends(0, '{"to":1,"call":1}');
  const { error } = await new Run(folder, 's.tla --validate --record second').ends(1, '{"to":1,"call":2}');
  expect(error).toContain('Then run: mpcal-ts trace validate s.tla FIRST SECOND');
  expect((await runIn(folder, 'trace', 'validate', 's.tla', 'first', 'second')).code).toBe(0);
});

itInBulk('a run that fails in its initial values is not asked for another folder of logs', async () => {
  const spec = specOf(`archetype A(n) variables share = 1 \\div n; { a: share := share + 1 }
    process (P = 1) == instance A(0);`);
  const { error } = await start(spec, '', 's.tla --validate --record logs').ends(75);
  expect(error).not.toContain('Name the folder of one run');
});
