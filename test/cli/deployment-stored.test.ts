/** After a deployment, the model has the persistent variables that a node finds on its disk. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { check } from '../../checker/index.ts';
import type { CheckReport } from '../../checker/index.ts';
import { newMemoryStorage } from '../../runtime/index.ts';
import type { StoredState } from '../../runtime/index.ts';
import { project } from '../runtime/assumptions/specs.ts';
import { testNode } from '../runtime/node/fixtures.ts';
import { checkIn, folderWith } from './deployment-fixture.ts';

type Edit = readonly [string, string];

function checked(spec: string, edits: readonly Edit[], invariant: string, yaml = '{}'): Promise<CheckReport> {
  const folder = folderWith(spec, ...edits);
  const settings = join(folder, 's.yaml');
  writeFileSync(settings, yaml);
  return checkIn(folder, { durable: [], settings, invariants: [invariant] }, { fromVersion: 1, version: 2 });
}

const map = (body: string, ids: string, keys = '{1}'): string => `archetype A(ref m[_]) { a: ${body} }
  variables v = [k \\in ${keys} |-> 0];
  process (P \\in ${ids}) == instance A(ref v[_]) mapping v[_] via Persistent;`;
const grown: Edit = ['{1}', '{1, 2}'];

it('a stored variable gets no new key, unless it was never changed', async () => {
  expect((await checked(map('m[1] := 1', '{7}'), [grown], '2 \\in DOMAIN v')).result).toBe('invariant');
  expect((await checked(map('m[1] := 0', '{7}'), [grown], '2 \\in DOMAIN v')).result).toBe('ok');
});

it('a new node starts with its own element, and an old one keeps its keys', async () => {
  expect((await checked(map('m[self] := 1', '{1}'), [grown], 'v[2] \\in {0, 1}')).result).toBe('ok');
  const split = map('m[self + 1] := 1', '{0}');
  expect((await checked(split, [grown, ['{0}', '{0, 1}']], 'v[1] + v[2] >= 0')).result).toBe('ok');
  const nested = map('m[self][5] := 1', '{1}')
    .replace('|-> 0', '|-> [j \\in {5} |-> 0]')
    .replaceAll('[_]', '[_][_]');
  expect((await checked(nested, [['{5}', '{5, 6}']], '6 \\in DOMAIN v[1]')).result).toBe('invariant');
});

const pair = (body: string): string => `archetype A(ref x, ref y) { ${body} }
  variables first = 2, second = 2;
  process (P = 1) == instance A(ref first, ref second) mapping first via Persistent mapping second via Persistent;`;
const raised: Edit = ['= 2, second = 2', '= 5, second = 5'];

it('only a variable that no step has changed takes the new initial value', async () => {
  const resultOf = async (body: string, invariant: string): Promise<string> =>
    (await checked(pair(body), [raised], invariant)).result;
  expect(await resultOf('a: x := 1; b: await y > 0;', 'second = 5')).toBe('ok');
  expect(await resultOf('a: if (x = y) { x := x - 1 };', 'second - first <= 1')).toBe('invariant');
  // Both are stored together, even if they have their initial values again.
  expect(await resultOf('a: x := 0; y := 0; b: x := 2; y := 2;', 'first = second')).toBe('ok');
});

it('a renamed variable starts anew, unless the settings give its name', async () => {
  const spec = pair('a: x := 3; y := 3;');
  const checkedWith = (yaml?: string): Promise<CheckReport> =>
    checked(spec, [['first', 'other']], 'other = second', yaml);
  const anew = await checkedWith();
  expect(anew.result).toBe('invariant');
  expect(anew.deployment?.assumptions.join()).toContain('not found: other (from first)');
  for (const owner of ['archetypes: { A:', 'nodes: { 1:']) {
    const kept = await checkedWith(`${owner} { params: { x: { name: first } } } }`);
    expect(kept.result).toBe('ok');
    expect(JSON.stringify(kept)).not.toContain('under the name');
  }
  const doubtful = await checkedWith('archetypes: { A: { params: { x: { name: third } } } }');
  expect(JSON.stringify(doubtful)).toContain('has stored other under the name');
});

it('the verdict assumes that replicas have stored a variable whose initial value has changed', async () => {
  const spec = `archetype A(ref x) { a: await x > 0 } variables v = 2;
    process (P = 1) == instance A(ref v) mapping v via Replicated;`;
  const report = await checkIn(
    folderWith(spec, ['v = 2', 'v = 5']),
    { invariants: ['v = 2'] },
    { fromVersion: 1, version: 2, migrate: (stored) => stored },
  );
  expect(report.result).toBe('ok');
  expect(JSON.stringify(report)).toContain('assumes that the replicas have stored v');
});

it('a replicated variable is enough to check a deployment', async () => {
  const spec = map('m[1] := 1', '{7}').replace('Persistent', 'Replicated');
  expect((await checked(spec, [grown], '2 \\in DOMAIN v')).result).toBe('invariant');
});

/** The one call of the model fills the room, so no step reads that value after the deployment. */
const room = String.raw`\* @values A.used: 0..1
  archetype A(ref api, ref used) { a: either skip or with (c = api) { used := used + 1; api := [id |-> c.id, reply |-> 0] } }
  variables v = 0;
  process (P = 1) == instance A(NewEndpoint({0}, 1), ref v) mapping @1 via Endpoint mapping v via Persistent;`;

const inTwos: readonly Edit[] = [
  ['0..1', '{0, 2}'],
  ['used + 1', 'used + 2'],
];

it('a read of a replicated value that breaks its new type fails the check', async () => {
  const replicated = room.replace('Persistent', 'Replicated');
  expect((await checked(replicated, inTwos, 'TRUE')).message).toMatch(
    /Wrong type in a read of A.used:\s+the value is 1, but must be 0 or 2/u,
  );
  expect((await checked(replicated, [['0..1', '0..2']], 'TRUE')).message).not.toContain('breaks');
});

it('the verdict names a stored value that breaks its new type, although no step reads it', async () => {
  expect((await checked(room, inTwos, 'TRUE')).message).toContain(
    'A stored value breaks its new type. v: the value is 1, but must be 0 or 2',
  );
  expect((await checked(room, [['0..1', '0..2']], 'TRUE')).message).not.toContain('breaks');
});

it.each(['Persistent', 'Replicated'])(
  'a %s value breaks its type only if the new spec cannot write it',
  async (macro) => {
    const spec = String.raw`\* @reads A.m: Nat
      \* @writes A.m: Nat \cup {"gone"}
      ${map('m[1] := "gone"', '{7}').replace('Persistent', macro)}`;
    expect((await checked(spec, [], 'TRUE')).message).toMatch(/^Nothing wrong(?!.*breaks)/su);
    const narrowed: readonly Edit[] = [
      [String.raw` \cup {"gone"}`, ''],
      ['"gone"', '1'],
    ];
    expect((await checked(spec, narrowed, 'TRUE')).message).toContain('breaks its new type. v[1]');
  },
);

it('the report says if a stored state may get no further call', async () => {
  const assumptionsAfter = async (...edits: readonly Edit[]): Promise<string | undefined> =>
    (await checked(room, [['0..1', 'Nat'], ...edits], 'TRUE')).deployment?.assumptions.join();
  expect(await assumptionsAfter()).toContain('may use up the calls or inputs of api');
  expect(await assumptionsAfter(['{0}, 1', '{0}, 2'])).not.toContain('use up');
});

it('a failure names the way to check a host whose migrate adds the keys', async () => {
  const { deployment } = await checked(map('m[1] := 1', '{7}'), [grown], '2 \\in DOMAIN v');
  expect(deployment?.assumptions.join()).toContain('add them to your copy of the earlier spec');
  expect((await checked(map('m[1] := 1', '{7}', '{1, 2}'), [], '2 \\in DOMAIN v')).result).toBe('ok');
});

/** Ways to store the variable `v` of process 1. */
const whole = `archetype A(ref m) { a: m := <<1>> } variables v = <<0>>;
  process (P = 1) == instance A(ref v) mapping v via Persistent;`;
const layouts = Object.entries({
  whole,
  'by index': map('m[1] := 1', '{1}').replace('P \\in {1}', 'P = 1'),
  'by self': map('m[self] := 1', '{1}'),
  replicated: whole.replace('Persistent', 'Replicated'),
  'as a log': whole
    .replace('Persistent', 'PersistentLog')
    .replace('<<0>>', 'NewLog([concat |-> "add"])')
    .replace('<<1>>', '[cmd |-> "add", entries |-> <<1>>]'),
});

it.each(layouts)(
  'the verdict warns just where a node refuses a variable that was stored %s',
  async (_, old) => {
    const storage = newMemoryStorage();
    const earlier = project(old);
    const node = await testNode({ storage });
    await node.run(earlier.newA, { self: 1 });
    await node.close();
    for (const [name, text] of layouts) {
      const later = project(text);
      const restarted = await testNode({ storage: storage.crash() });
      const outcome = await restarted.run(later.newA, { self: 1 }).then(() => 'resumed', String);
      const deployment = {
        from: earlier.path,
        fromVersion: 1,
        version: 2,
        single: ['A'],
        migrate: (state: StoredState) => state,
      };
      const { message } = await check({ spec: later.path, durable: ['A'], deployment });
      expect(outcome).toMatch(/^resumed$|cannot read those data/);
      expect([name, message.includes('refuses to start')]).toEqual([name, outcome !== 'resumed']);
    }
  },
);

it('a replica does not find the data of a persistent variable, even under its name', async () => {
  const edit: Edit = ['first via Persistent', 'first via Replicated'];
  const yaml = 'archetypes: { A: { params: { x: { name: first } } } }';
  expect((await checked(pair('a: x := 3; y := 3;'), [edit], 'first = second', yaml)).result).toBe(
    'invariant',
  );
});

it('the verdict warns of a renamed module, and of a new id', async () => {
  const folder = folderWith(whole);
  const spec = join(folder, 't.tla');
  writeFileSync(spec, readFileSync(join(folder, 's.tla'), 'utf8').replace('MODULE s', 'MODULE t'));
  expect((await checkIn(folder, { spec, durable: [] })).message).toContain('because the module s is now t');
  expect((await checked(whole, [['P = 1', 'P = 2']], 'TRUE')).message).toContain('have other ids');
});

it('a chain is incomplete if a variable returns, whose old data a node would find', async () => {
  const folder = folderWith(pair('a: x := 3; y := 3;'));
  const throughRelease = (...edits: Edit[]): Promise<CheckReport> => {
    const from = join(folderWith(pair('a: x := 4; y := 4;'), ...edits), 's.tla');
    const before = [{ from: join(folder, 'old/s.tla'), fromVersion: 1 }];
    return checkIn(folder, { durable: [] }, { before, from, fromVersion: 2, version: 3 });
  };
  expect((await throughRelease(['x := 4', 'await x > 0'])).result).toBe('ok');
  const { result, message } = await throughRelease(['first', 'other']);
  expect([result, message]).toEqual(['incomplete', expect.stringContaining('outdated value of first')]);
});

it('a rollback under one version names a variable that the new spec has dropped', async () => {
  const folder = folderWith(pair('a: x := 3; y := 3;'), ['first', 'other']);
  const { message } = await checkIn(folder, {}, { fromVersion: 1, single: ['A'] });
  expect(message).toContain('outdated value of first');
});
