/** Specs with macros of their own run from settings alone. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { itInBulk } from '../bulk.ts';
import { folderWith } from '../cli/check-spec.ts';
import { runIn } from '../cli/harness.ts';
import { savedFiles } from '../docs/pages.ts';
import { eventually } from '../waiting.ts';
import { freeAddresses, Run, start } from './run.ts';
import { specOf } from './specs.ts';

const own = 'mapping macro Own { read { yield $variable } write { yield $variable + $value } }';

/** Each process adds 1 through its own element, and waits for the sum. `spare` is never touched. */
const counter = specOf(`${own}
  archetype A(ref count[_], ref spare, ref out) { a: count[self] := 1; b: await count[self] = 2; out := self }
  variables counts = [id \\in 1..2 |-> 0];
  process (P \\in 1..2) == instance A(ref counts[_], 0, 0) mapping @1[_] via Own mapping @2 via Own;`);
const claims = 'macros: { A.count: { via: Crdt, type: counter }, A.out: OutputChannel }';

it('claims bind a macro and a plain variable, and an untouched parameter needs none', async () => {
  const { values, error } = await start(counter, claims, 's.tla').ends();
  expect(values.toSorted()).toEqual([1, 2]);
  expect(error).toContain('Crdt for A.count, OutputChannel for A.out');
});

itInBulk('validation rejects a claim that the macro contradicts', async () => {
  // The macro gives each process only its own additions, so no behaviour reads 2.
  expect((await start(counter, claims).ends(12)).error).toContain('count');
});

itInBulk('only an ordinary process that changes a claimed Crdt leaves its reads untested', async () => {
  const beside = (statement: string): Run =>
    start(
      { 's.tla': counter['s.tla'].replace('} *)', `process (E = 3) { e: ${statement} } } *)`) },
      `${claims}\nleaveOut: [E]`,
    );
  expect((await beside('skip').ends(12)).error).not.toContain('not tested');
  expect((await beside('counts[1] := counts[2]').ends(0)).error).toContain(
    'the reads of A.count were not tested',
  );
});

itInBulk('processes that share a variable form one node, and the others stay apart', async () => {
  const pairs =
    specOf(`archetype A(ref x[_], ref out, slot) { a: x[slot] := x[slot] + 1; b: await x[slot] = 2; out := slot }
    variables v = <<0, 0>>;
    process (P \\in 1..2) == instance A(ref v[_], <<>>, P) mapping @2 via OutputChannel;
    process (Q \\in 3..4) == instance A(ref v[_], <<>>, Q - 2) mapping @2 via OutputChannel;`);
  const { values, error } = await start(pairs).ends();
  expect(values.toSorted()).toEqual([1, 1, 2, 2]);
  expect(error).toMatch(/Node 1 runs A\(1\), A\(3\) [^]*Node 2 runs A\(2\), A\(4\) /);
});

itInBulk(
  'a claimed queue of inputs shows their form, and claimed storage validates in a second run',
  async () => {
    const store = specOf(`mapping macro Plain { read { yield $variable } write { yield $value } }
    mapping macro Queue { read { with (one = Head($variable)) { $variable := Tail($variable); yield one } } write { yield $value } }
    archetype A(ref in, ref total, ref out) { a: while (TRUE) { total := total + in.amount; out := total } }
    process (P = 1) == instance A(<<[amount |-> 1]>>, 0, 0) mapping @1 via Queue mapping @2 via Plain;`);
    const macros = 'macros: { Queue: InputChannel, Plain: Persistent, A.out: OutputChannel }';
    const folder = folderWith({ ...store, 's.yaml': `${macros}\narchetypes: { A: { durable: true } }` });
    const run = (): Run => new Run(folder, 's.tla --settings s.yaml --validate');
    expect((await run().ends(75, '{"input":{"amuont":2}}\n{"input":{"amount":2}}')).values).toEqual([2]);
    const { values, error } = await run().ends(0, '{"input":{"amount":3}}');
    expect([values, error.includes('Unchecked')]).toEqual([[5], false]);
  },
);

for (const [state, isFilled] of [
  ['<<7>>', true],
  ['[queue |-> <<[kind |-> "hello"]>>, enabled |-> TRUE]', true],
  ['[sender \\in 1..2 |-> {7}]', true],
  ['[queue |-> <<>>, enabled |-> TRUE]', false],
  ['[sender \\in 1..2 |-> <<>>]', false],
] as const)
  itInBulk(`a claimed mailbox that starts as ${state} is refused: ${isFilled}`, async () => {
    const files = specOf(`${own}
      archetype A(ref net[_]) variables m; { a: m := net[self] }
      variables network = [id \\in {1} |-> ${state}];
      process (P = 1) == instance A(ref network[_]) mapping @1[_] via Own;`);
    const { error } = await start(files, 'macros: { Own: TcpMailbox }', 's.tla').ends(Number(isFilled));
    expect(error.includes('it starts with contents')).toBe(isFilled);
  });

itInBulk('a claimed channel whose only message is an empty tuple is refused', async () => {
  const files = specOf(`${own}
    archetype A(ref box) variables m; { a: m := box }
    variables queue = << <<>> >>;
    process (P = 1) == instance A(ref queue) mapping @1 via Own;`);
  const { error } = await start(files, 'macros: { Own: Channel }', 's.tla').ends(1);
  expect(error).toContain('it starts with contents');
});

itInBulk("a parameter's options replace only the same options of its claim", async () => {
  const files = specOf(`${own}
    archetype A(ref box, ref out) { a: out := box }
    process (P = 1) == instance A(0, <<>>) mapping @1 via Own mapping @2 via OutputChannel;`);
  const claim = 'macros: { Own: { via: IntervalChannel, milliseconds: 1ms, default: claimed } }';
  const withParams = async (options: string): Promise<unknown> =>
    (await start(files, `${claim}\narchetypes: { A: { params: { box: ${options} } } }`, 's.tla').ends())
      .values;
  expect(await withParams('2ms')).toEqual(['claimed']);
  expect(await withParams('{ default: own }')).toEqual(['own']);
});

it('a claimed FileSystem has a folder for each process that has its own files, and one for shared files', async () => {
  const files = specOf(`mapping macro Disk { read { yield $variable } write { yield $value } }
    archetype A(ref own[_], ref common[_]) { a: own["name"] := ToString(self); common[ToString(self)] := "here" }
    variables all = [key \\in {"1", "2"} |-> ""];
    process (P \\in 1..2) == instance A([name |-> ""], ref all[_]) mapping @1[_] via Disk mapping @2[_] via Disk;`);
  const folder = folderWith({ ...files, 's.yaml': 'macros: { Disk: { via: FileSystem, directory: disk } }' });
  await new Run(folder, 's.tla --settings s.yaml').ends();
  const paths = ['A.own/1/name', 'A.own/2/name', '1', '2'];
  expect(paths.map((path) => readFileSync(join(folder, 'disk', path), 'utf8'))).toEqual([
    '1',
    '2',
    'here',
    'here',
  ]);
});

itInBulk("the manual's raftkvs survives kill -9 of its leader, and its run conforms", async () => {
  const folder = folderWith(savedFiles('docs/hosting/from-pgo.md'));
  const names = ['1', '2', '3', '19'];
  const addresses = await freeAddresses(2 * names.length);
  const nodes = names.map(
    (name) => `${name}: { address: "${addresses.pop()}", monitor: "${addresses.pop()}" }`,
  );
  const settings = join(folder, 'kvs.yaml');
  writeFileSync(settings, `${readFileSync(settings, 'utf8')}nodes: { ${nodes.join(', ')} }\n`);
  const runs = names.map(
    (name) => new Run(folder, `kvs.tla --settings kvs.yaml --node ${name} --record logs`),
  );
  await Promise.all(runs.map((run) => run.says('Validation tests that')));
  const client = runs.at(-1) as Run;
  const ask = async (input: object): Promise<unknown> => {
    const count = client.values.length;
    client.child.stdin.write(`${JSON.stringify({ input })}\n`);
    await eventually(() => client.values.length > count);
    return client.values[count];
  };
  expect(await ask({ type: 'put', key: 'k', value: 'before' })).toEqual({ key: 'k', value: 'before' });

  // The client's log names the server that has answered.
  let leader: string | undefined;
  await eventually(
    () =>
      (leader = [...logsOf(folder, 'AClient').matchAll(/leader \|-> (\d), ok \|-> TRUE/g)].at(-1)?.[1]) !==
      undefined,
  );
  const killed = runs[names.indexOf(leader as string)] as Run;
  process.kill(-(killed.child.pid as number), 'SIGKILL');
  expect(await ask({ type: 'get', key: 'k' })).toEqual({ key: 'k', value: 'before' });
  expect(await ask({ type: 'put', key: 'k', value: 'after' })).toEqual({ key: 'k', value: 'after' });

  for (const { child } of runs) child.kill('SIGINT');
  await Promise.all(runs.map(({ closed }) => closed));
  const { code, out } = await runIn(
    folder,
    ...'trace validate kvs.tla logs --settings kvs.yaml --strict'.split(' '),
  );
  expect(code, out).toBe(0);
  expect(out).toMatch(/the settings\s+claim\s+TcpMailbox/);
});

function logsOf(folder: string, process: string): string {
  const logs = join(folder, 'logs');
  const names = readdirSync(logs).filter((name) => name.includes(process));
  return names.map((name) => readFileSync(join(logs, name), 'utf8')).join('');
}
