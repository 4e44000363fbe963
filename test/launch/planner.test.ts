/** The planner's choices and refusals. These tests start no node. */
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { modelValue, newChannel, newDummy, newLocalSharedVariable } from '../../runtime/index.ts';
import type { Flags } from '../../runtime/launch/flags.ts';
import { launch } from '../../runtime/launch/index.ts';
import { waiversOf } from '../../runtime/launch/planning/assumptions.ts';
import { findDataFolder, folderNameOf, projectOf } from '../../runtime/launch/planning/data-folder.ts';
import { archetypesIn } from '../../runtime/launch/planning/deployment.ts';
import type { Deployment } from '../../runtime/launch/planning/deployment.ts';
import { Problems } from '../../runtime/launch/planning/problems.ts';
import { planProgram } from '../../runtime/launch/planning/program.ts';
import { select } from '../../runtime/launch/planning/selection.ts';
import { Settings } from '../../runtime/launch/planning/settings.ts';
import { compareStoredIds, idsToStore } from '../../runtime/launch/planning/stored-ids.ts';
import { examplesFor, misspellingIn } from '../../runtime/launch/running/model-inputs.ts';
import { parseTlaValue, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { setStandIns } from '../../runtime/tla/stand-ins.ts';
import { temporaryFolder } from '../cli/harness.ts';
import { moduleOf, plan } from './in-process.ts';
import type { Setup } from './in-process.ts';
import { specOf } from './specs.ts';

const worker = moduleOf(
  specOf(
    `archetype A(ref api, ref work, ref timer, peers) variables c; {
      take: while (TRUE) { c := api; work := c.request; await timer \\/ TRUE; tell: api := [id |-> c.id, reply |-> <<work, peers, K>>] } }
    process (P \\in Ids) == instance A(NewEndpoint(Requests[Model], 1), NewTask({Ok(1)}), NewTimer, {0})
      mapping @1 via Endpoint mapping @2 via Task mapping @3 via ElectionTimer;`,
    `CONSTANTS Ids, K, Nil, Model
    Requests == [finite |-> {1, 2}, records |-> [key: STRING, n: Nat \\ {0}], subsets |-> [a: SUBSET Nat],
                 union |-> [op: {"a", "b"}, all: Seq(Nat)] \\cup [op: {"c"}],
                 kinds |-> [at: {[x |-> 1], [x |-> 2]}, n: Nat], functions |-> [a: [{1} -> Nat]],
                 large |-> [a: SUBSET (1..7), b: SUBSET (1..7)]]`,
  ),
);
const work = async (): Promise<number> => 1;

function planWorker({ settings, ...rest }: Setup = {}, constants: object = {}): Promise<Deployment> {
  const own = {
    constants: { Ids: new Set([1, 2]), K: 0, ...constants },
    archetypes: { A: { durable: true, params: { work } } },
  };
  return plan(worker, { ...rest, settings: { ...own, ...settings } });
}

describe('a constant in the file of settings', () => {
  const read = async (model: string, yaml: string, settings = {}): Promise<[string, string]> => {
    const setup = { yaml: `constants: { K: ${yaml} }`, settings };
    const { constants, notes } = await planWorker(setup, { K: parseTlaValue(model), Nil: modelValue('Nil') });
    return [toTlaString(constants['K'] as Value), notes.join('\n')];
  };

  it.each([
    ['{{1, 2}}', '[[4, 3]]', '{{3, 4}}'],
    ['<<{1}>>', '[[4, 3], [2]]', '<<{3, 4}, {2}>>'],
    ['<<>>', '[[4, 3]]', '<<<<4, 3>>>>'],
    ['[one |-> {2}]', '{ ann: [4, 3] }', '[ann |-> {3, 4}]'],
    [
      '[a |-> {2}, b |-> 0]',
      '{ a: [2, 1], b: [2, 1], c: [2, 1] }',
      '[a |-> {1, 2}, b |-> <<2, 1>>, c |-> <<2, 1>>]',
    ],
    ['0', '[4, 3]', '{3, 4}'],
    ['{1}', "!tla '<<4, 3>>'", '<<4, 3>>'],
  ])('has sets where the model has them: %s and %s give %s', async (model, yaml, value) => {
    expect((await read(model, yaml))[0]).toBe(value);
  });

  it.each([
    ['2', '30s', 'the string "30s" where the model has the integer 2'],
    ['{7}', '["7"]', 'the string "7" where the model has the integer 7'],
    ['<<2, 1>>', '{ 1: 2, 2: 1 }', 'the string "1" where the model has the integer 1'],
    ['[a |-> 1, b |-> "x"]', '{ a: 1, b: 2 }', 'the integer 2 where the model has the string "x"'],
    ['[a |-> 1]', '[[a, 1]]', 'the set {<<"a", 1>>} where the model has the function [a |-> 1]'],
  ])('gets a warning for a part of another kind: %s and %s', async (model, yaml, warning) => {
    expect((await read(model, yaml))[1]).toContain(`s.yaml:1: warning: K has ${warning}.`);
  });

  it.each([
    ['{7}', `!tla '{"7"}'`],
    ['{}', '[a]'],
    ['{u1}', '[1, 2]'],
    ['{"s1"}', '[1, 2]'],
    ['2', 'Nil'],
    ['[a |-> 1]', '{ a: 2, b: x }'],
    ['<<1, "x">>', '[2, y]'],
  ])('gets no warning of its kind for %s and %s', async (model, yaml) => {
    expect((await read(model, yaml, { standIns: ['s1'] }))[1]).not.toContain('where the model has');
  });

  it('gets a warning if release 0.3.0 read its lists in another way', async () => {
    expect((await read('{{1}}', '[[4]]'))[1]).toMatch(
      /Release 0.3.0 read these lists .* keepModelValues: false/,
    );
    expect((await read('{{1}}', '[[4]]', { keepModelValues: false }))[1]).not.toContain('Release 0.3.0');
  });

  it('gets a warning or a refusal for the name of a marker where the model has strings', async () => {
    const doubt = 'K has the text "Nil", which gives the model value';
    expect((await read('{"a"}', '[ann, Nil]'))[1]).toContain(doubt);
    await expect(read('{"a"}', '[ann, Nil]', { refuseAmbiguousTexts: true })).rejects.toThrow(doubt);
  });
});

it('a value parameter of another kind than its argument gets one warning', async () => {
  const { notes } = await planWorker({ yaml: 'archetypes: { A: { params: { peers: [ann] } } }' });
  expect(notes.filter((note) => note.includes('A.peers has the string "ann" where the model'))).toHaveLength(
    1,
  );
});

it("a node's params replace those of its archetypes, and an election timer adds up to as much at random", async () => {
  const yaml =
    'archetypes: { A: { params: { timer: 2s } } }\nnodes: { 2: { params: { peers: [4, 3], timer: 1min } } }';
  const processes = (await planWorker({ yaml })).nodes.flatMap((node) => node.processes);
  expect(processes.map(({ values }) => toTlaString(values['peers'] as Value))).toEqual(['{0}', '{3, 4}']);
  expect(processes.map(({ references }) => references[2]?.plan?.options)).toEqual([
    { milliseconds: 2000, offsetMilliseconds: 2000 },
    { milliseconds: 60_000, offsetMilliseconds: 60_000 },
  ]);
});

it.each<[string, Setup, object, string]>([
  [
    'a run without its file of settings',
    { settings: { needsSettings: true } },
    {},
    'Pass that file with --settings',
  ],
  ['a run without processes', { yaml: 'leaveOut: [P]' }, {}, 'no process is left to run'],
  ['too many processes', {}, { Ids: new Set(Array(10_001).keys()) }, 'P has more than 10000 ids'],
  [
    'an unknown archetype',
    { yaml: 'archetypes: { Clerk: { durable: true } }' },
    {},
    'Clerk is no archetype of s',
  ],
  ['a missing constant', {}, { K: undefined }, 'A needs a value for K'],
  [
    'a migrate in YAML',
    { yaml: 'archetypes: { A: { durable: { migrate: f } } }' },
    {},
    'migrate must be a function',
  ],
  [
    'durable among the params',
    { yaml: 'archetypes: { A: { params: { durable: true } } }' },
    {},
    'Set archetypes.A.durable',
  ],
  [
    'a version among the params',
    { yaml: 'archetypes: { A: { params: { version: 2 } } }' },
    {},
    'version is no parameter of A. A run takes version and migrate from',
  ],
  [
    'TLS for only one node',
    { yaml: 'nodes: { 1: { tls: { ca: a, cert: b, key: c } } }' },
    {},
    'the node 2 has no tls.ca',
  ],
  ['a wrong #tla', { yaml: 'constants: { K: { "#tla": 1 } }' }, {}, '#tla must be the only key'],
])('the planner refuses %s', async (_, setup, constants, message) => {
  await expect(planWorker(setup, constants)).rejects.toThrow(message);
});

describe('a spec with several declarations', () => {
  const { newA, newB } = moduleOf(
    specOf(
      `archetype A(ref net[_]) variables box = 1; { a: box := net[box] }
      archetype B() { b: skip }
      variables n = NewMailboxes({1, 2});
      process (P = 1) == instance A(ref n[_]) mapping @1[_] via TcpMailbox;
      process (Q = 2) == instance B();
      process (R = Other) == instance B();`,
      'CONSTANT Other',
    ),
  ) as Record<string, unknown>;
  const settings = { constants: { Other: 3 } };

  it('is refused if the program lacks the factory of an archetype', async () => {
    await expect(plan({ newA }, { settings })).rejects.toThrow('launch has no factory of B');
  });

  it('is refused if two declare the same process', async () => {
    const same = { constants: { Other: 2 } };
    await expect(plan({ newA, newB }, { settings: same })).rejects.toThrow('B(2) is declared twice');
  });

  it('needs the mailboxes of a node in the settings if the spec does not tell them', async () => {
    await expect(plan({ newA, newB }, { settings })).rejects.toThrow(
      /List them as nodes.1.mailboxes.* need one node/,
    );
    const { nodes } = await plan({ newA, newB }, { settings, yaml: 'nodes: { 1: { mailboxes: [1, 2] } }' });
    expect(nodes[0]?.processes[0]?.references[0]?.elements).toEqual([1, 2]);
  });
});

it("a value parameter with a type needs none of the constants of the model's argument", async () => {
  const spec = specOf(
    `\\* @values A.order: Seq(Nat)
    archetype A(order) { a: await order # <<>> } process (P = 1) == instance A(<<Model>>);`,
    'CONSTANT Model',
  );
  const { nodes } = await plan(moduleOf(spec), { yaml: 'archetypes: { A: { params: { order: [4, 3] } } }' });
  expect(toTlaString(nodes[0]?.processes[0]?.values['order'] as Value)).toBe('<<4, 3>>');
});

it.each([
  ['seen', 'archetypes read its changes to seen.'],
  ['unused', 'Not running: Env'],
])('an ordinary process that changes the variable %s gives: %s', async (variable, message) => {
  const spec = specOf(`archetype A(ref x) { a: await x = 1 } variables seen = 0, unused = 0;
    process (P = 1) == instance A(ref seen); process (Env = 2) { e: ${variable} := 1 }`);
  expect(await plan(moduleOf(spec)).then(({ notes }) => notes.join(), String)).toContain(message);
});

it('the planner refuses ids that depend on a choice of the model', async () => {
  const spec = specOf(
    'archetype A() { a: skip } variables n \\in 1..2; process (P \\in 1..n) == instance A();',
  );
  await expect(plan(moduleOf(spec))).rejects.toThrow('a program cannot compute the ids of P.');
});

it.each([
  [10, 'problem 9'],
  [11, 'There are 1 more.'],
])('a refusal with %i problems ends with: %s', (count, last) => {
  const problems = new Problems();
  for (let number = 0; number < count; number += 1) problems.add(`problem ${number}`);
  expect(() => problems.refuseAny()).toThrow(new RegExp(`\\n${last}$`));
});

it('a waiver with the name of an archetype applies only to that one', () => {
  const spec = specOf(`archetype A() { a: skip } archetype B() { b: skip }
    process (P = 1) == instance A(); process (Q = 2) == instance B();`);
  const settings = new Settings([{ data: { waive: ['Small', 'A.net', 'B.disk'] }, placeOf: () => 's.yaml' }]);
  expect(archetypesIn(moduleOf(spec), 's.tla').map((one) => waiversOf(one, settings))).toEqual([
    ['Small', 'net'],
    ['Small', 'disk'],
  ]);
});

it('the planner warns of ids that mix integers and strings, which a check would refuse', async () => {
  const spec = specOf(
    'archetype A() { a: skip } process (P = 1) == instance A(); process (Q = Id) == instance A();',
    'CONSTANT Id',
  );
  const { notes } = await plan(moduleOf(spec), { settings: { constants: { Id: 'two' } } });
  expect(notes).toEqual([expect.stringContaining('the ids mix integers and strings')]);
});

describe("a macro of the user's", () => {
  const spec = specOf(`mapping macro Disk { read { yield $variable } write { yield $value } }
    archetype A(ref disk[_]) { a: disk["k"] := "x" }
    process (P \\in 1..2) == instance A([k |-> ""]) mapping @1[_] via Disk;`);
  const unclaimed = moduleOf(spec);
  const yaml = 'macros: { Disk: { via: FileSystem, directory: /files } }';

  it('is refused without a claim, and with one that the module was compiled without', async () => {
    await expect(plan(unclaimed)).rejects.toThrow('macros: { Disk: NAME }');
    await expect(plan(unclaimed, { yaml })).rejects.toThrow('compiled without this claim');
  });

  it('gives each process a folder of its own if it is claimed as a FileSystem', async () => {
    const claimed = moduleOf(spec, [{ subject: 'Disk', model: 'FileSystem', place: 's.yaml:1' }]);
    const { nodes, notes } = await plan(claimed, { yaml });
    const directories = nodes.map(({ processes }) => processes[0]?.references[0]?.plan?.options['directory']);
    expect(directories).toEqual(['/files/A.disk/1', '/files/A.disk/2']);
    expect(notes.join()).toContain('As the settings claim, using FileSystem for Disk.');
  });
});

describe('two processes with one global variable', () => {
  const apart = 'nodes: { 1: {}, 2: {} }';
  /** `P` has the id 1, and `Q` has the id 2. Each sets one element. The compiler cannot tell which `i` is. */
  const writing = (p: string, q: string, more = ''): object =>
    moduleOf(
      specOf(`archetype A(ref x[_]) variables i = 1; { a: x[${p}] := 1; i := 2 }
        archetype B(ref x[_]) variables i = 1; { b: x[${q}] := 2; i := 2 } variables v = <<0, 0>>;
        process (P = 1) == instance A(ref v[_]); process (Q = 2) == instance B(ref v[_]); ${more}`),
    );
  const namesOf = ({ nodes }: Deployment): string[] => nodes.map(({ name }) => name);

  it.each([
    ['2', '2', 'A(1) and B(2) share v[2], and'],
    ['i', '2', 'A(1) and B(2) share v, and'],
    ['2', 'i', 'B(2) and A(1) share v, and'],
  ])('get one node for the elements %s and %s, and cannot be kept apart', async (p, q, message) => {
    const module = writing(p, q);
    expect(namesOf(await plan(module))).toEqual(['1']);
    await expect(plan(module, { yaml: apart })).rejects.toThrow(message);
  });

  it('are told how to share it, and which processes to join', async () => {
    const three = writing('2', '2', 'process (R = 3) == instance B(ref v[_]);');
    await expect(plan(three, { yaml: apart })).rejects.toThrow(
      /Use mailboxes, Replicated or Crdt, or put them on one node .*processes: \[1, 2, 3\]/,
    );
  });

  it('get a node each for different elements', async () => {
    expect(namesOf(await plan(writing('2', '1')))).toEqual(['1', '2']);
  });

  describe.each([
    ['that a node could create', ''],
    ['that an ordinary process changes', 'process (Env = 3) { e: v[1] := 3 }'],
  ])('%s', (_, more) => {
    const planWith = (a: object, b: object): Promise<Deployment> =>
      plan(writing('1', '1', more), {
        yaml: more === '' ? apart : `${apart}\nleaveOut: [Env]`,
        settings: { archetypes: { A: { params: { x: a } }, B: { params: { x: b } } } },
      });

    it("may be apart with resources of the user's, which are trusted to span nodes", async () => {
      expect(namesOf(await planWith(newDummy(), newDummy()))).toEqual(['1', '2']);
    });

    it('are refused if either of those resources is local', async () => {
      await expect(planWith(newLocalSharedVariable([0]), newDummy())).rejects.toThrow('only have a copy');
      await expect(planWith(newDummy(), newChannel(1))).rejects.toThrow('only have a copy');
    });
  });

  it.each(['Timer', 'ElectionTimer'] as const)('get a node each if it is claimed as a %s', async (model) => {
    const spec =
      specOf(`mapping macro Expiry { read { $variable := $variable + 1; yield TRUE } write { yield $variable } }
      archetype A(ref t) { a: await t } variables expiries = 0;
      process (P \\in 1..2) == instance A(ref expiries) mapping @1 via Expiry;`);
    const module = moduleOf(spec, [{ subject: 'Expiry', model, place: 's.yaml:1' }]);
    const yaml = `macros: { Expiry: ${model} }\narchetypes: { A: { params: { t: 1s } } }`;
    expect(namesOf(await plan(module, { yaml }))).toEqual(['1', '2']);
  });

  it('are told to use two mailboxes if they read the same one, or else which processes to join', async () => {
    const spec =
      specOf(`archetype A(ref net[_]) { a: await net[self \\div 3] = 1 } variables n = NewMailboxes({0, 1});
      process (P \\in 1..3) == instance A(ref n[_]) mapping @1[_] via TcpMailbox;`);
    await expect(plan(moduleOf(spec), { yaml: apart })).rejects.toThrow(
      /A\(1\) and A\(2\) both read the mailbox n\[0\].*\s+Give each its own mailbox, .*processes: \[1, 2\]/,
    );
  });
});

it.each([
  ['Persistent', true],
  ['SharedVariable', false],
])('a node whose only resource is a %s has a directory: %s', async (macro, hasDirectory) => {
  const spec = specOf(
    `archetype A(ref x) { a: x := 1 } process (P = 1) == instance A(0) mapping @1 via ${macro};`,
  );
  const { nodes } = await plan(moduleOf(spec));
  expect(nodes.map(({ directory }) => directory !== undefined)).toEqual([hasDirectory]);
});

describe("the user's module", () => {
  function planWith(text: string, yaml = '', constants = {}): Promise<Deployment> {
    const { console } = globalThis;
    onTestFinished(() => void Object.assign(globalThis, { console }));
    const module = join(temporaryFolder(), 'm.mjs');
    writeFileSync(module, text);
    return planWorker({ flags: { module }, yaml }, constants);
  }
  const migration = 'export const version = 2; export const migrate = (stored) => stored;';

  it('gives version and migrate to every durable archetype', async () => {
    const { nodes } = await planWith(migration);
    expect(nodes[1]?.processes[0]?.durable).toEqual({ version: 2, migrate: expect.any(Function) });
  });

  it.each([
    ['throw new Error("broken")', '', 'the module does not load: broken'],
    ['export const A = 1', '', 'the export A is no object'],
    ['export const version = "2"', '', 'version is not a whole number'],
    ['export const migrate = 1', '', 'it exports no function migrate'],
    [migration, 'archetypes: { A: { durable: { version: 3 } } }', 'the module exports another version'],
  ])('is refused for: %s', async (text, yaml, message) => {
    await expect(planWith(text, yaml)).rejects.toThrow(message);
  });

  it('is to be built first if Node cannot load its TypeScript', async () => {
    const { console } = globalThis;
    onTestFinished(() => void Object.assign(globalThis, { console }));
    // The tests run with a loader, so the module throws Node's error itself.
    const module = join(temporaryFolder(), 'm.mts');
    writeFileSync(module, "throw Object.assign(new Error('no'), { code: 'ERR_UNKNOWN_FILE_EXTENSION' });");
    await expect(planWorker({ flags: { module } })).rejects.toThrow('pass its JavaScript file with --module');
  });

  it('overrides the program, and is overridden by the file of settings', async () => {
    const constantWith = async (yaml: string): Promise<unknown> =>
      (await planWith('export const constants = { K: 1 }', yaml)).constants['K'];
    expect([await constantWith(''), await constantWith('constants: { K: 2 }')]).toEqual([1, 2]);
  });

  it('is that of --module, although the file of settings names another', async () => {
    const { nodes } = await planWith(migration, 'module: other.mjs');
    expect(nodes[0]?.processes[0]?.durable).toMatchObject({ version: 2 });
  });

  it('makes no archetype durable by its version', async () => {
    const { nodes } = await planWith(migration, 'archetypes: { A: { durable: false } }');
    expect(nodes[0]?.processes[0]?.durable).toBe(false);
  });

  it('may have the same version as the settings', async () => {
    const { nodes } = await planWith(migration, 'archetypes: { A: { durable: { version: 2 } } }');
    expect(nodes[0]?.processes[0]?.durable).toMatchObject({ version: 2 });
  });

  it('may migrate model values only if the settings tell the check of them', async () => {
    const constants = { Ids: new Set([modelValue('t1')]) };
    await expect(planWith(migration, '', constants)).rejects.toThrow('Add keepModelValues: true');
    expect((await planWith(migration, 'keepModelValues: true', constants)).keepsModelValues).toBe(true);
  });
});

it.each([
  [{}, true],
  [{ leaveOut: [] }, true],
  [{ keepModelValues: true }, false],
  [{ keepModelValues: false }, false],
  [{ macros: {} }, false],
  [{ standIns: [] }, false],
  [{ standInRecords: [] }, false],
  [{ refuseAmbiguousTexts: false }, false],
  [{ dataInProject: false }, false],
  [{ needsSettings: false }, false],
])('the settings %j leave open whether the user expects model values: %s', async (settings, isOpen) => {
  expect((await planWorker({ settings })).mayPredateStrings).toBe(isOpen);
});

describe('the flags', () => {
  const apart = 'nodes: { 1: { address: "127.0.0.1:1" }, 2: { address: "127.0.0.1:2" } }';

  it.each<[Flags, string]>([
    [{ 'start-anew': 'A(3)' }, 'A(3) is no durable archetype of this run'],
    [{ 'start-anew': 'A(2)', node: '1' }, 'A(2) runs on another node, 2.'],
    [{ 'resume-at': 'A(1)' }, 'expected a process and a label'],
    [{ 'resume-at': 'A(1).back' }, 'back is no label of A(1)'],
    [{ 'resume-at': 'A(1).tell' }, 'may wait for ever for work'],
    [{ 'resume-at': 'A(1).take', 'start-anew': 'A(1)' }, 'both name A(1)'],
    [{ node: 'front' }, 'front is no node. Use 1, 2.'],
    [{ until: 'idle', node: '1' }, 'one node cannot tell that all are idle'],
  ])('%j are refused', async (flags, message) => {
    const deployment = await planWorker({ yaml: apart });
    expect(() => select(deployment, flags)).toThrow(message);
  });

  it('may move one process to a label, and another to its start', async () => {
    expect(select(await planWorker(), { 'start-anew': 'A(1)', 'resume-at': 'A(2).take' }).abandoned).toEqual([
      { title: 'A(1)', label: undefined },
      { title: 'A(2)', label: 'take' },
    ]);
  });

  it('cannot move an archetype that is not durable', async () => {
    const deployment = await planWorker({ yaml: 'archetypes: { A: { durable: false } }' });
    expect(() => select(deployment, { 'start-anew': 'A(1)' })).toThrow('A(1) is no durable archetype');
  });

  it('cannot start two nodes on one address, or more than 64 nodes', async () => {
    const same = await planWorker({ yaml: apart.replace(':2"', ':1"') });
    expect(() => select(same, {})).toThrow('s.yaml:1: 1 has 127.0.0.1:1 too');
    const many = await planWorker({}, { Ids: new Set(Array(65).keys()) });
    expect(() => select(many, {})).toThrow('one command starts at most 64');
  });

  it('cannot start a replica by itself whose stored id the other machines would not derive', async () => {
    const spec = specOf(`archetype A(ref n) { a: n := n + 1 } variables count = 0;
      process (P \\in 1..2) == instance A(ref count) mapping @1 via Replicated;`);
    const deployment = await plan(moduleOf(spec), { yaml: apart });
    expect(select(deployment, { node: '1' }).until).toBe('stopped');
    const nodes = deployment.nodes.map((node) => ({ ...node, self: 7 }));
    expect(() => select({ ...deployment, nodes }, { node: '1' })).toThrow('the replicas of 1 have the id 7');
  });

  it('let separately started nodes record into one folder', async () => {
    const record = temporaryFolder();
    writeFileSync(join(record, 'log'), '');
    expect(select(await planWorker({ yaml: apart }), { node: '1', record })).toMatchObject({
      record,
      until: 'done',
    });
  });

  it.each([
    ['--help', 0],
    ['--unknown', 2],
  ])('of a program are listed after %s, with the exit code %i', async (flag, code) => {
    const { argv } = process;
    const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const exit = vi.spyOn(process, 'exit');
    // `launch` would leave its listeners on the streams of the test's process.
    const spies = [
      written,
      exit,
      ...[process.stdout, process.stderr].map((one) => vi.spyOn(one, 'on').mockReturnThis()),
    ];
    onTestFinished(() => {
      process.argv = argv;
      for (const spy of spies) spy.mockRestore();
    });
    process.argv = ['node', 'main.js', flag];
    const exited = new Promise((done) => exit.mockImplementation(done as never));
    launch({});
    expect([await exited, written.mock.calls.join()]).toEqual([
      code,
      expect.stringContaining('--time-limit'),
    ]);
    // Without these, `--help | head -1` could crash the program.
    for (const on of spies.slice(2)) expect(on).toHaveBeenCalledWith('error', expect.any(Function));
  });
});

describe('stored data whose ids have changed their kind', () => {
  const constants = { K: new Set(['east', 'west']) };

  /** The first run has `west` as a stand-in, or as a model value. The second has only plain strings. */
  async function secondRun(keepModelValues: boolean, yaml?: string): Promise<Deployment> {
    const first = keepModelValues
      ? await planWorker({ settings: { keepModelValues } }, { K: new Set([modelValue('west')]) })
      : await planWorker({ settings: { standIns: ['west'] } }, constants);
    const contents = { entries: [], fileLines: [], ...idsToStore(first, undefined) };
    const second = await planWorker(yaml === undefined ? {} : { yaml }, constants);
    return { ...second, folder: { ...second.folder, directories: [{ name: '1', owner: '1', contents }] } };
  }

  it('are refused, until the file of settings accepts the change', async () => {
    const refused = await secondRun(false);
    expect(() => compareStoredIds(refused)).toThrow(
      /west was a stand-in, and is now a string[^]*standIns: \[\]/,
    );
    const accepted = await secondRun(false, 'standIns: []');
    expect(compareStoredIds(accepted)).toEqual([]);
    const { kindsOfNames } = idsToStore(accepted, accepted.folder.directories[0]?.contents);
    expect(Object.values(kindsOfNames)).toEqual(['string', 'string']);
  });

  it("are not accepted by a list with other names, or by a program's own list", async () => {
    const wrongList = await secondRun(false, 'standIns: [east]');
    const { folder } = wrongList;
    const ownList = { ...(await planWorker({ settings: { standIns: [] } }, constants)), folder };
    for (const deployment of [{ ...wrongList, standIns: [] }, ownList])
      expect(() => compareStoredIds(deployment)).toThrow('west was a stand-in');
  });

  it('keep the earlier kind while nobody accepts the change, so that each run warns', async () => {
    const second = await secondRun(true);
    const { kindsOfNames } = idsToStore(second, second.folder.directories[0]?.contents);
    expect(Object.values(kindsOfNames).sort()).toEqual(['model value', 'string']);
  });

  it('only get a warning if they keep their model values', async () => {
    expect(compareStoredIds(await secondRun(true))).toEqual([
      expect.stringMatching(/^warning: .*west was a model value/),
    ]);
  });
});

describe('a program whose data have its ids in the other form', () => {
  const programs = {
    strings: { constants: { Ids: new Set(['t1']) }, standIns: ['t1'] },
    'model values': { constants: { Ids: new Set([modelValue('t1')]) } },
  };
  const module = moduleOf(
    specOf('archetype A() { a: skip } process (P \\in Ids) == instance A();', 'CONSTANT Ids'),
  );

  it.each([
    ['strings', 'model values', 'Give it the constants of the program of release 0.3.0', false],
    ['model values', 'strings', 'Give it strings', true],
  ] as const)(
    'is refused with %s, until its settings say that the data have none',
    async (form, formOfIds, remedy, keeps) => {
      onTestFinished(() => void setStandIns(undefined));
      const directories = [
        { name: 'other', owner: '1', contents: { entries: [], fileLines: [], formOfIds } },
      ];
      const inputs = { flags: {}, yaml: undefined, folder: { path: 'd', directories, notes: [] } };
      const planWith = (more: object): Promise<Deployment> =>
        planProgram(module, { ...programs[form], ...more }, inputs);
      await expect(planWith({})).rejects.toThrow(
        `launch: the data in d have t1 as ${formOfIds}, but the program has ${form}. ${remedy}`,
      );
      await expect(planWith({ keepModelValues: !keeps })).rejects.toThrow(`add keepModelValues: ${keeps}`);
      expect((await planWith({ keepModelValues: keeps })).keepsModelValues).toBe(keeps);
    },
  );
});

describe('a node with stored data', () => {
  const module = moduleOf(
    specOf(
      `archetype A(ref n) { a: n := n + 1 } variables count = 0;
      process (P \\in Ids) == instance A(ref count) mapping @1 via Persistent;`,
      'CONSTANT Ids',
    ),
  );

  it.each<[string, string[], Record<string, string>, object, string, string]>([
    ['keeps its name and id when a process joins it', ['a', 'm'], { m: '"m"' }, {}, 'm', 'm'],
    ['keeps them when the process with its id leaves', ['m'], { P: '"a"' }, {}, 'P', 'a'],
    ['prefers the directory with its present name', ['a', 'm'], { P: '"m"', a: '"a"' }, {}, 'P', 'm'],
    ['takes only the first directory of its processes', ['a', 'm'], { a: '"a"', m: '"m"' }, {}, 'a', 'a'],
    [
      'takes the name that the settings give',
      ['m'],
      { m: '"m"' },
      { main: { processes: ['P'] } },
      'main',
      'm',
    ],
  ])('%s', async (_, ids, owners, nodes, name, self) => {
    onTestFinished(() => void setStandIns(undefined));
    const contents = { entries: [], fileLines: [], formOfIds: 'strings' } as const;
    const directories = Object.entries(owners).map(([one, owner]) => ({ name: one, owner, contents }));
    const inputs = { flags: {}, yaml: undefined, folder: { path: 'd', directories, notes: [] } };
    const deployment = await planProgram(module, { constants: { Ids: new Set(ids) }, nodes }, inputs);
    expect(deployment.nodes).toMatchObject([{ name, self, directory: join('d', name) }]);
  });
});

describe('the data folder', () => {
  it.each([
    ['front', 'front'],
    ['a.b', 'a.b'],
    ['', '%'],
    ['%', '%25'],
    ['..', '%2E.'],
    ['../a', '%2E.%2Fa'],
  ])('has the node %j in its directory %s', (node, name) => {
    expect(folderNameOf(node)).toBe(name);
  });

  it('is relative to the file of settings that names it, and --data overrides that', async () => {
    const home = temporaryFolder();
    const pathWith = async (flags: Flags): Promise<string> =>
      (await planWorker({ yaml: 'data: d', flags: { settings: join(home, 's.yaml'), ...flags } })).folder
        .path;
    expect([await pathWith({}), await pathWith({ data: 'e' })]).toEqual([join(home, 'd'), resolve('e')]);
  });

  it('of a program lies in its project, which is never one of node_modules', () => {
    const project = temporaryFolder();
    const inner = join(project, 'node_modules/tool');
    mkdirSync(inner, { recursive: true });
    for (const folder of [project, inner]) writeFileSync(join(folder, 'package.json'), '{}');
    expect(projectOf(inner)).toBe(project);
  });

  it.each([
    [true, 's.data'],
    ['specs', 'specs/s.data'],
  ])('of a program with dataInProject: %s is %s in its project', async (dataInProject, path) => {
    const project = realpathSync(temporaryFolder());
    mkdirSync(join(project, 'dist'));
    for (const file of ['package.json', 'dist/main.js']) writeFileSync(join(project, file), '');
    const { argv } = process;
    onTestFinished(() => void Object.assign(process, { argv }));
    process.argv = ['node', join(project, 'dist/main.js')];
    const { folder } = await planWorker({ settings: { data: undefined, dataInProject } });
    expect(folder.path).toBe(join(project, path));
  });

  it('of a program without dataInProject lies in the current folder', async () => {
    const before = process.cwd();
    process.chdir(temporaryFolder());
    onTestFinished(() => process.chdir(before));
    expect((await planWorker({ settings: { data: undefined } })).folder.path).toBe(resolve('s.data'));
  });

  it('of release 0.3.0 is still found in the current folder, with a warning', async () => {
    const current = temporaryFolder();
    const home = temporaryFolder();
    const before = process.cwd();
    process.chdir(current);
    onTestFinished(() => process.chdir(before));
    mkdirSync('s.data/1', { recursive: true });
    const find = (): Promise<unknown> => findDataFolder(new Settings([]), 's', home);
    expect(await find()).toMatchObject({ path: join(home, 's.data'), notes: [] });
    writeFileSync('s.data/1/CONTENTS', '');
    expect(await find()).toMatchObject({ notes: [expect.stringContaining('another folder would not find')] });
    mkdirSync(join(home, 's.data'));
    expect(await find()).toMatchObject({ notes: [expect.stringContaining('would use the other data')] });
    expect(await findDataFolder(new Settings([]), 's', current)).toMatchObject({ notes: [] });
    const named = new Settings([{ data: { data: home }, placeOf: () => '--data' }]);
    expect(await findDataFolder(named, 's', home)).toMatchObject({ path: home, notes: [] });
  });
});

describe("the model's inputs", () => {
  async function examplesIn(model: string | undefined): Promise<readonly Value[]> {
    const { nodes } = await planWorker({}, { Model: model });
    const process = nodes[0]?.processes[0];
    return examplesFor(process as never, process?.references[0] as never);
  }

  it.each([
    ['finite', '1 2'],
    ['records', '[key |-> "", n |-> 0]'],
    ['union', '[all |-> <<>>, op |-> "b"] [op |-> "c"]'],
    ['kinds', '[at |-> [x |-> 1], n |-> 0] [at |-> [x |-> 2], n |-> 0]'],
    ['functions', ''],
    ['large', ''],
    ['subsets', ''],
    [undefined, ''],
  ])('of the kind %s have the forms %j', async (model, forms) => {
    expect(
      (await examplesIn(model))
        .map((one) => toTlaString(one))
        .sort()
        .join(' '),
    ).toBe(forms);
  });

  it.each([
    ['NewInputChannel({1, 2}, 1)', 'InputChannel', [1, 2]],
    ['<<3, 4>>', 'Own', [3, 4]],
    ['0', 'Own', []],
  ])('of a channel that starts as %s via %s are %j', async (initial, macro, examples) => {
    const spec = specOf(`mapping macro Own { read { yield $variable } write { yield $value } }
      archetype A(ref in) { a: await in = 1 } process (P = 1) == instance A(${initial}) mapping @1 via ${macro};`);
    const claims =
      macro === 'Own' ? [{ subject: 'Own', model: 'InputChannel', place: 's.yaml:1' } as const] : [];
    const yaml = macro === 'Own' ? 'macros: { Own: InputChannel }' : '';
    const process = (await plan(moduleOf(spec, claims), { yaml })).nodes[0]?.processes[0];
    expect(examplesFor(process as never, process?.references[0] as never)).toEqual(examples);
  });

  it.each([
    ['[op |-> 1, item |-> [counts |-> 1]]', 'counts'],
    ['[op |-> 1, items |-> 1]', 'items'],
    ['[op |-> 1, item |-> [count |-> 1], notes |-> 1]', undefined],
    ['[op |-> 1, item |-> [count |-> 1], ops |-> 1]', undefined],
    ['[ops |-> 1, item |-> [count |-> 1]]', 'ops'],
    ['[op |-> [ops |-> 1], item |-> 1]', undefined],
    ['[op |-> 1, other |-> 1]', undefined],
    ['[op |-> 1]', undefined],
    ['7', undefined],
  ])('show that %s has the misspelt field %s', (line, field) => {
    const examples = ['[op |-> 1, item |-> [count |-> 1], note |-> 1]', '[op |-> 2, item |-> [count |-> 1]]'];
    const warning = misspellingIn(
      parseTlaValue(line),
      examples.map((one) => parseTlaValue(one)),
    );
    expect(warning?.match(/has the field (\w+)/)?.[1]).toBe(field);
  });

  it.each([
    ['[keys |-> 1]', '<<[key |-> 1], [key |-> 1, keys |-> 1]>>', undefined],
    ['[keys |-> 1]', '<<[key |-> 1], "stop">>', undefined],
    ['[keys |-> 1]', '<<"stop", [key |-> 1]>>', undefined],
    ['[a |-> [b |-> 1], keys |-> 1]', '<<[a |-> [b |-> 1], key |-> 1]>>', 'keys'],
    ['[a |-> [b |-> 1], keys |-> 1]', '<<[a |-> [b |-> 1], c |-> 1, key |-> 1]>>', 'keys'],
  ])('show that %s, beside %s, has the misspelt field %s', (line, examples, field) => {
    const warning = misspellingIn(parseTlaValue(line), [...(parseTlaValue(examples) as Iterable<Value>)]);
    expect(warning?.match(/has the field (\w+)/)?.[1]).toBe(field);
  });
});
