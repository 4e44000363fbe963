/** The model values and bounds of a configuration stay in the model. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { checkWithUnits, Source } from '../../compiler/internals.ts';
import { SearchBounds } from '../../compiler/launch/search-bounds.ts';
import { JsonReader } from '../../runtime/launch/json-reader.ts';
import { anyValue } from '../../runtime/schema/index.ts';
import type { Schema as SchemaOf } from '../../runtime/schema/index.ts';
import {
  map,
  natural,
  oneOf,
  record,
  sequence,
  string,
  subset,
  tuple,
  union,
} from '../../runtime/schema/builders.ts';
import { modelValue, parseTlaValue, sameValue, toTlaString } from '../../runtime/tla/index.ts';
import { unpack } from '../archive.ts';
import { itInBulk } from '../bulk.ts';
import { folderWith } from '../cli/check-spec.ts';
import { runIn } from '../cli/harness.ts';
import { Run, start } from './run.ts';
import { specOf } from './specs.ts';

type Schema = SchemaOf<unknown>;

/** The client compares an id with 0, which a string alone would not allow. */
const ping = {
  ...specOf(
    `\\* @values AServer.net: [from: STRING, n: Nat]
    archetype AServer(ref net[_]) { serve: with (m = net[self]) { net[m.from] := [from |-> self, n |-> m.n] } }
    \\* @values AClient.net: [from: STRING, n: Nat]
    archetype AClient(ref net[_], ref out) variables peer = 0; {
      ask: net[Server] := [from |-> self, n |-> Amount];
      wait: with (m = net[self]) { peer := m.from; out := <<peer, peer \\in {0, self}, m.n>> };
    }
    variables network = NewMailboxes(Clients \\cup {Server});
    process (S = Server) == instance AServer(ref network[_]) mapping @1[_] via TcpMailbox;
    process (C \\in Clients) == instance AClient(ref network[_], <<>>) mapping @1[_] via TcpMailbox mapping @2 via OutputChannel;`,
    'CONSTANTS Server, Clients, Amount Small == 0..3',
  ),
  's.cfg': 'CONSTANTS Server = Server Clients = {c1} Amount = 1 Nat <- Small',
};

it('a run has strings for the ids of the configuration, lacks its bounds, and conforms', async () => {
  const { lines, error } = await start(ping, 'constants: { Amount: 70 }').ends();
  expect(lines).toEqual([{ from: 'c1', param: 'out', output: ['Server', false, 70] }]);
  expect(error).toMatch(/without its bounds on Nat[^]*explains all/);
});

itInBulk('a recording conforms later too, with the configuration as it is', async () => {
  const folder = folderWith(ping);
  await new Run(folder, 's.tla --record logs').ends();
  expect((await runIn(folder, 'trace', 'validate', 's.tla', 'logs', '--strict')).code).toBe(0);
});

itInBulk(
  'an id of the settings equals the same text in a line, also if the configuration has that model value',
  async () => {
    const door = specOf(
      `\\* @reads A.api: Calls(STRING)
    archetype A(ref api) { a: while (TRUE) with (c = api) { api := [id |-> c.id, reply |-> c.request \\in Banned] } }
    process (P = 1) == instance A(NewEndpoint(Banned, 1)) mapping @1 via Endpoint;`,
      'CONSTANT Banned',
    );
    const run = start({ ...door, 's.cfg': 'CONSTANT Banned = {u1}' }, 'constants: { Banned: [u1, u2] }');
    expect((await run.ends(0, '{"call":"u1"}\n{"call":"u2"}\n{"call":"u3"}')).values).toEqual([
      true,
      true,
      false,
    ]);
  },
);

itInBulk('a text does not become a marker whose name differs from its constant', async () => {
  const lock = specOf(
    `\\* @reads A.api: Calls(STRING)
    archetype A(ref api) { a: while (TRUE) with (c = api) { api := [id |-> c.id, reply |-> c.request = Nobody] } }
    process (P = 1) == instance A(NewEndpoint({"ann"}, 1)) mapping @1 via Endpoint;`,
    'CONSTANT Nobody',
  );
  const run = start({ ...lock, 's.cfg': 'CONSTANT Nobody = none' });
  expect((await run.ends(0, '{"call":"none"}')).values).toEqual([false]);
});

itInBulk('a folder in which 0.3.0 has stored model values resumes with them', async () => {
  const folder = folderWith({
    'tally.tla': readFileSync(new URL('specs/tally.tla', import.meta.url), 'utf8'),
  });
  unpack(fileURLToPath(new URL('model-values.tar.gz', import.meta.url)), folder);
  const command = 'tally.tla --settings tally.yaml';
  for (const count of [2, 3])
    expect(
      (await new Run(folder, `${command} --validate`).ends(0, '{"to":"t2","call":"t1"}')).values,
    ).toEqual([count]);
  writeFileSync(join(folder, 'tally.yaml'), 'keepModelValues: false', { flag: 'a' });
  expect((await new Run(folder, command).ends(1)).error).toContain('t1, t2 as model values');
});

itInBulk('migrate runs on stored model values only if the settings tell the check of them', async () => {
  const folder = folderWith({
    'tally.tla': readFileSync(new URL('specs/tally.tla', import.meta.url), 'utf8'),
    'm.mjs': 'export const version = 2; export const migrate = (stored) => stored;',
  });
  unpack(fileURLToPath(new URL('model-values.tar.gz', import.meta.url)), folder);
  const command = 'tally.tla --settings tally.yaml --module m.mjs';
  expect((await new Run(folder, command).ends(1, '')).error).toContain('Add keepModelValues: true');
  writeFileSync(join(folder, 'tally.yaml'), 'keepModelValues: true', { flag: 'a' });
  expect((await new Run(folder, command).ends(0, '{"to":"t2","call":"t1"}')).values).toEqual([2]);
});

const greeter = {
  ...specOf(
    `archetype A(ref out) { a: out := <<"key-" \\o ToString(self), ToString([n \\in Nodes |-> "text"]), self = 0>> }
    process (P \\in Nodes) == instance A(<<>>) mapping @1 via OutputChannel;`,
    'CONSTANT Nodes',
  ),
  's.cfg': 'CONSTANT Nodes = {n1}',
};

itInBulk('ToString gives for an id what it gave in the check, and the run conforms', async () => {
  const { values, error } = await start(greeter).ends();
  expect(values).toEqual([['key-n1', '(n1 :> "text")', false]]);
  expect(error).toContain('explains 1 event');
});

itInBulk(
  'ids among other values keep the order of the check, in constants, lines, logs and stored data',
  async () => {
    const folder = folderWith({
      ...specOf(
        `archetype A(ref out) variables all = Mixed; {
        a: out := <<all, CHOOSE x \\in all : TRUE, First, ToString([n1 |-> First, b |-> 1])>> }
      process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;`,
        'CONSTANTS Mixed, First Least == CHOOSE x \\in Mixed : TRUE',
      ),
      's.cfg': 'CONSTANTS Mixed = {0, n1} First <- Least',
      's.yaml': 'archetypes: { A: { durable: true } }\nconstants: { Mixed: [1, n1] }',
    });
    const { values, error } = await new Run(folder, 's.tla --settings s.yaml --validate').ends();
    expect(values).toEqual([[['n1', 1], 'n1', 'n1', '[b |-> 1, n1 |-> n1]']]);
    expect(error).not.toContain('warning');
    expect((await runIn(folder, 'state', 's.data/1', '--json')).out).toContain('n1');
  },
);

itInBulk(
  "a module's model values are the ids, and the differences that remain get a warning each",
  async () => {
    const files = {
      ...specOf(
        `archetype A(ref work, ref out) { a: work := self;
        b: with (done = work) out := <<done.value = {self}, Own(1) = self, self \\in STRING, [n \\in Nodes |-> 1]>> }
      process (P \\in Nodes) == instance A(NewTask({Ok(Nodes)}), <<>>) mapping @1 via Task mapping @2 via OutputChannel;`,
        'CONSTANTS Nodes, Own(_)',
      ),
      's.cfg': 'CONSTANT Nodes = {n1}',
      'm.mjs': `import { modelValue } from 'mpcal-ts/runtime';
      export const A = { work: async () => new Set([modelValue('n1')]) };
      export const constants = { Own: () => modelValue('n1') };`,
    };
    const { values, error } = await start(files, 'module: m.mjs', 's.tla').ends();
    expect(values).toEqual([[true, true, true, { n1: 1 }]]);
    expect(error).toMatch(/warning: .*m.mjs gets those strings/);
    expect(error).toMatch(/s.tla:5:\d+: "n1" is in STRING/);
    expect(error).toMatch(/s.tla:6: warning: out prints a function .* as an object/);
    const settled = await start(files, 'module: m.mjs\nkeepModelValues: false', 's.tla').ends();
    expect(settled.error.match(/warning/g)).toHaveLength(1);
  },
);

itInBulk('a real id of the settings may be compared with anything, also in validation', async () => {
  const { values, error } = await start(greeter, 'constants: { Nodes: [north] }').ends();
  expect(values).toEqual([['key-"north"', '[north |-> "text"]', false]]);
  expect(error).toContain('explains 1 event');
});

itInBulk(
  "a caller's text may be compared with anything, also if an infinite set replaces the model's values",
  async () => {
    const register = specOf(
      `archetype A(ref api) variables held = 0; {
      a: while (TRUE) with (c = api) { if (held = 0 /\\ c.request \\in Values) { held := c.request }; api := [id |-> c.id, reply |-> held] } }
    process (P = 1) == instance A(NewEndpoint(Values, 2)) mapping @1 via Endpoint;`,
      'CONSTANT Values',
    );
    const run = start(
      { ...register, 's.cfg': 'CONSTANT Values = {v1}' },
      "constants: { Values: !tla 'STRING' }",
    );
    const { values, error } = await run.ends(0, '{"call":"tea"}\n{"call":"jam"}');
    expect([values, error]).toEqual([['tea', 'tea'], expect.stringContaining('explains all')]);
    expect(error).toContain('"tea" and 0 are of different kinds');
  },
);

itInBulk('a list in the settings is a set or a sequence as in the model, at any depth', async () => {
  const files = specOf(
    `archetype A(ref out) { a: out := ToString(<<Quorums, Order, Peers>>) }
    process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;`,
    'CONSTANTS Quorums, Order, Peers ModelOrder == <<1, 2>> ModelPeers == [one |-> {2}]',
  );
  const config = 'CONSTANTS Quorums = {{1, 2}} Order <- ModelOrder Peers <- ModelPeers';
  const run = start(
    { ...files, 's.cfg': config },
    'constants: { Quorums: [[4, 3]], Order: [4, 3], Peers: { ann: [4, 3] } }',
  );
  expect((await run.ends()).values).toEqual(['<<{{3, 4}}, <<4, 3>>, [ann |-> {3, 4}]>>']);
  expect(run.error.match(/(?<=s.yaml:1: warning: )\w+(?= is .* Release 0.3.0 read)/g)).toEqual([
    'Quorums',
    'Order',
    'Peers',
  ]);
  const settled = start(
    { ...files, 's.cfg': config },
    'constants: { Order: [4, 3] }\nkeepModelValues: false',
    's.tla',
  );
  expect((await settled.ends()).error).not.toContain('warning');
});

itInBulk('a setting gets a warning for the name of a marker where the model has strings', async () => {
  const files = {
    ...specOf(
      `archetype A(ref out) { a: out := "Nil" \\in Users }
      process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;`,
      'CONSTANTS Users, Nil',
    ),
    's.cfg': 'CONSTANTS Users = {"a"} Nil = Nil',
  };
  const doubtful = 'constants: { Users: [ann, Nil] }';
  const doubt = 'Users has the text "Nil", which gives the model value';
  expect((await start(files, doubtful, 's.tla').ends()).error).toContain(`warning: ${doubt}`);
  expect((await start(files, `${doubtful}\nrefuseAmbiguousTexts: true`, 's.tla').ends(1)).error).toContain(
    doubt,
  );
  const { values, error } = await start(files, `constants: { Users: [ann, !tla '"Nil"'] }`).ends();
  expect([values, error]).toEqual([[true], expect.not.stringContaining(doubt)]);
});

for (const [what, statement, yaml, warnings] of [
  ['no id', 'work := 1', '', 0],
  ['an id inside the input of a task', 'work := [by |-> {self}]', '', 1],
  ['an id as a key', 'work := [n \\in Nodes |-> 1]', '', 1],
  ['an id as the argument of an operator', 'work := Own(<<self>>)', '', 1],
  ['a number as the argument of an operator', 'work := Own(1)', '', 0],
  ['an id, under settings that release 0.3.0 lacks', 'work := self', 'refuseAmbiguousTexts: true', 0],
] as const)
  itInBulk(`two nodes whose module gets ${what} warn of the strings as needed`, async () => {
    const files = {
      ...specOf(
        `archetype A(ref work) { a: ${statement}; b: await work.ok }
      process (P \\in Nodes) == instance A(NewTask({Ok(1)})) mapping @1 via Task;`,
        'CONSTANTS Nodes, Own(_)',
      ),
      's.cfg': 'CONSTANT Nodes = {n1, n2}',
      'm.mjs': 'export const A = { work: async () => 1 }; export const constants = { Own: (given) => 1 };',
    };
    const { error } = await start(files, `module: m.mjs\n${yaml}`, 's.tla').ends();
    expect(error.match(/warning: .*m.mjs gets those strings/g) ?? []).toHaveLength(warnings);
  });

describe('a string with the name of a model value', () => {
  const warning = 'The string "n1" differs from the model value n1';
  const filesWith = (statement: string, constants: string): Record<string, string> => ({
    ...specOf(
      `archetype A() variables r = [n1 |-> 0, other |-> 0]; { a: ${statement} }
      process (P \\in Nodes) == instance A();
      process (Q = Last) == instance A();`,
      'CONSTANTS Nodes, Last, Other IsFirst(id) == id = "n1"',
    ),
    's.cfg': `CONSTANTS ${constants}`,
  });

  it.each([
    ['in a definition', 'await IsFirst(self) \\/ TRUE', 'Nodes = {n1} Last = n2 Other = 0', true],
    ['beside a single id', 'r.n1 := "n1"', 'Nodes = {n2} Last = n1 Other = 0', true],
    ['in another constant', 'skip', 'Nodes = {n1} Last = n2 Other = "n1"', true],
    ['as a field', 'r.n1 := 1', 'Nodes = {n1} Last = n2 Other = 0', false],
    ['beside a marker', 'r.n1 := "n1"', 'Nodes = {n2} Last = n3 Other = n1', false],
  ])('%s, with %s and %s, gets a warning from check: %s', async (_, statement, constants, isWarned) => {
    const { code, out, error } = await runIn(folderWith(filesWith(statement, constants)), 'check', 's.tla');
    expect([code, (out + error).includes(warning)], error).toEqual([0, isWarned]);
  });

  it.each([
    ['r.other := 1', false],
    ['r.other := DOMAIN r', true],
    ['r := [n1 |-> 1]', true],
    ['r := [key \\in Nodes \\cup {"other"} |-> 1]', true],
    ['await TRUE \\/ r.n2 = 0', true],
  ])('is a field that no other tells from an id in "%s": %s', async (statement, isWarned) => {
    const files = filesWith(statement, 'Nodes = {n1} Last = n2 Other = 0');
    const { out, error } = await runIn(folderWith(files), 'check', 's.tla');
    expect((out + error).includes('cannot tell a record with the field')).toBe(isWarned);
  });

  it.each([
    ['r.other := {ToString(self), "all"}', true],
    ['r.other := [id \\in Nodes |-> ToString(id)]', true],
    ['r.other := "to " \\o ToString(self)', false],
    ['r.other := ToString(r.other)', true],
    ['with (me = self) { r.other := ToString(me) }', true],
    ['with (id \\in Nodes) { r.other := <<ToString(id)>> }', true],
    ['with (n \\in 1..2, m = n + 1) { r.other := {ToString(n), ToString(m)} }', false],
    ['r.other := {ToString(Other), ToString(r)}', false],
    ['print <<ToString(self)>>', false],
  ])('is the text of an id in "%s": %s', async (statement, isWarned) => {
    const files = filesWith(statement, 'Nodes = {n1} Last = n2 Other = 0');
    const { code, out, error } = await runIn(folderWith(files), 'check', 's.tla');
    expect([code, (out + error).includes('the text of a model value')], error).toEqual([0, isWarned]);
  });

  it.each([
    ['count := count + 1; name := ToString(count)', false],
    ['name := ToString(me)', true],
    ['name := ToString(count); b: count := me', true],
    ['net[self] := [name |-> ToString(me)]', true],
    ['out := [name |-> ToString(me)]', false],
  ])('reaches ToString through a variable in "%s": %s', async (statements, isWarned) => {
    const files = specOf(
      `archetype A(ref net[_], ref out) variables me = self, count = 0, name = ""; { a: ${statements} }
      variables network = NewMailboxes(Nodes);
      process (P \\in Nodes) == instance A(ref network[_], <<>>) mapping @1[_] via TcpMailbox mapping @2 via OutputChannel;`,
      'CONSTANT Nodes',
    );
    const folder = folderWith({ ...files, 's.cfg': 'CONSTANT Nodes = {n1}' });
    const { code, out, error } = await runIn(folder, 'check', 's.tla');
    expect([code, (out + error).includes('the text of a model value')], error).toEqual([0, isWarned]);
  });

  itInBulk('gets that warning from run too', async () => {
    const run = start(filesWith('await IsFirst(self) \\/ TRUE', 'Nodes = {n1} Last = n2 Other = 0'));
    expect((await run.ends()).error).toContain(warning);
  });
});

itInBulk('a line with a marker as its tag is refused for its real mistake', async () => {
  const bank = specOf(
    `\\* @reads A.api: Calls([op: {Deposit}, amount: Nat] \\cup [op: {Close}])
    archetype A(ref api) { a: while (TRUE) with (c = api) { api := [id |-> c.id, reply |-> c.request.op] } }
    process (P = 1) == instance A(NewEndpoint([op: {Deposit}, amount: {1}], 1)) mapping @1 via Endpoint;`,
    'CONSTANTS Deposit, Close',
  );
  const run = start({ ...bank, 's.cfg': 'CONSTANTS Deposit = Deposit Close = Close' }, '', 's.tla');
  const { lines } = await run.ends(1, '{"call":{"op":"Deposit","amount":"5"}}');
  expect(lines).toEqual([{ id: 1, error: expect.stringContaining('the value at .amount') }]);
});

describe('a line that needs one marker', () => {
  const reader = new JsonReader(['Put', 'Get', 'Nil'].map(modelValue));
  const [put, get, nil] = ['Put', 'Get', 'Nil'].map((name) => oneOf(modelValue(name))) as [
    Schema,
    Schema,
    Schema,
  ];
  const requests = (val: Schema): Schema => union(record({ op: put, val }), record({ op: get }));

  it.each(['Nil', 'Get', 'Put'])('keeps the text %s as a string where the type takes only that', (val) => {
    const value = reader.value({ op: 'Put', val }, 'the call', requests(string));
    expect(toTlaString(value)).toBe(`[op |-> Put, val |-> "${val}"]`);
  });

  it('keeps a text as a string where the type takes both', () => {
    const value = reader.value({ op: 'Put', val: 'Nil' }, 'the call', requests(union(string, nil)));
    expect(toTlaString(value)).toBe('[op |-> Put, val |-> "Nil"]');
  });

  it.each([
    ['names the marker', union(string, nil)],
    ['takes anything', anyValue],
  ])('keeps the marker for a program of release 0.3.0 whose type %s, and warns', (_, val) => {
    const warnings: string[] = [];
    const value = reader.value({ op: 'Put', val: 'Nil' }, 'the call', requests(val as Schema), {
      warn: (text) => warnings.push(text),
    });
    expect(toTlaString(value)).toBe('[op |-> Put, val |-> Nil]');
    expect(warnings).toEqual([expect.stringContaining('the text "Nil"')]);
  });

  it('takes the alternative that needs the fewest markers', () => {
    const type = union(record({ op: put, val: nil }), record({ op: put, val: string }));
    expect(toTlaString(reader.value({ op: 'Put', val: 'Nil' }, 'the call', type))).toBe(
      '[op |-> Put, val |-> "Nil"]',
    );
  });

  it('is decided for each element of a long list', () => {
    const type = sequence(union(record({ op: put, val: union(string, nil) }), record({ op: get, val: nil })));
    const batch = Array.from({ length: 10_000 }, (_, at) => ({
      op: at % 2 === 0 ? 'Put' : 'Get',
      val: 'Nil',
    }));
    const pair = '[op |-> Put, val |-> "Nil"], [op |-> Get, val |-> Nil]';
    const expected = parseTlaValue(`<<${Array(5_000).fill(pair).join(', ')}>>`);
    expect(sameValue(reader.value(batch, 'the call', type), expected)).toBe(true);
  });

  it.each([
    [['Nil', 'Put'], tuple(string, put), '<<"Nil", Put>>'],
    [[['Put', 'Nil']], map(put, string), '(Put :> "Nil")'],
    [{ op: 'Put', val: ['Nil'] }, record({ op: put, val: anyValue }), '[op |-> Put, val |-> <<"Nil">>]'],
    [['Put', 1], oneOf(parseTlaValue('<<Put, 1>>')), '<<Put, 1>>'],
    [['Put', 'Nil'], map(natural, union(put, nil)), '<<Put, Nil>>'],
  ])('is decided for each part of %j', (json, type, expected) => {
    expect(toTlaString(reader.value(json, 'the call', type as Schema))).toBe(expected);
  });

  it('leaves a set a set where a function on 1..n would fit too', () => {
    const type = record({ op: put, val: union(map(natural, natural), subset(natural)) });
    const value = reader.value({ op: 'Put', val: [7, 8] }, 'the call', type);
    expect(toTlaString(value)).toBe('[op |-> Put, val |-> {7, 8}]');
  });

  it('gets a second one where the type needs that', () => {
    const value = reader.value({ op: 'Put', val: 'Nil' }, 'the call', requests(nil));
    expect(toTlaString(value)).toBe('[op |-> Put, val |-> Nil]');
  });
});

const words = 's.tla --settings s.yaml';

/** `First` depends on which of the two shards are model values of the configuration. */
const shardsWith = (yaml: string): string =>
  folderWith({
    ...specOf(
      `archetype A(ref out) { a: out := First }
        process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;`,
      'CONSTANT Shards First == CHOOSE one \\in Shards : TRUE',
    ),
    's.cfg': 'CONSTANT Shards = {west}',
    's.yaml': `archetypes: { A: { durable: true } }\nconstants: { Shards: [east, west] }\n${yaml}`,
  });

itInBulk('a run without ids of the configuration leaves the form of the stored data as it is', async () => {
  const folder = shardsWith('');
  const settings = join(folder, 's.yaml');
  writeFileSync(settings, 'archetypes: { A: { durable: true } }\nkeepModelValues: true');
  await new Run(folder, words).ends();
  writeFileSync(settings, 'archetypes: { A: { durable: true } }');
  await new Run(folder, `${words} --const Shards={1}`).ends();
  expect((await new Run(folder, words).ends()).error).toContain('have west as model values');
});

itInBulk(
  'a configuration that changes the order of stored ids is refused, until the settings accept it',
  async () => {
    const folder = shardsWith('');
    await new Run(folder, words).ends();
    writeFileSync(join(folder, 's.cfg'), 'CONSTANT Shards = {west, spare}');
    await new Run(folder, words).ends();
    for (const [config, acceptance] of [
      ['{east, west}', 'standIns: ["east","west"]'],
      ['{s1}', 'standIns: []'],
    ] as const) {
      writeFileSync(join(folder, 's.cfg'), `CONSTANT Shards = ${config}`);
      expect((await new Run(folder, words).ends(1)).error).toContain(acceptance);
    }
    writeFileSync(join(folder, 's.yaml'), 'standIns: []', { flag: 'a' });
    await new Run(folder, words).ends();
  },
);

for (const [config, acceptance] of [
  ['{east, west}', 'standIns: ["east","west"]'],
  ['{s1}', 'standIns: []'],
] as const)
  itInBulk(`data that keep their model values get a warning at each start with ${config}`, async () => {
    const folder = shardsWith('keepModelValues: true\n');
    const errorOfRun = async (): Promise<string> => (await new Run(folder, words).ends()).error;
    expect(await errorOfRun()).not.toContain('other model values');
    writeFileSync(join(folder, 's.cfg'), `CONSTANT Shards = ${config}`);
    expect(await errorOfRun()).toMatch(/warning: .*other model values/);
    expect(await errorOfRun()).toContain(acceptance);
    writeFileSync(join(folder, 's.cfg'), 'CONSTANT Shards = {west}');
    expect(await errorOfRun()).not.toContain('other model values');
    writeFileSync(join(folder, 's.cfg'), `CONSTANT Shards = ${config}`);
    writeFileSync(join(folder, 's.yaml'), acceptance, { flag: 'a' });
    expect(await errorOfRun()).not.toContain('other model values');
  });

itInBulk(
  'stored data are refused if a marker becomes a stand-in, also after a run that lacks it',
  async () => {
    const folder = folderWith({
      ...specOf(
        'archetype A(ref out) { a: out := Nobody } process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;',
        'CONSTANTS Nobody, Users',
      ),
      's.cfg': 'CONSTANTS Nobody = none Users = {u1}',
      's.yaml': 'archetypes: { A: { durable: true } }',
    });
    await new Run(folder, words).ends();
    await new Run(folder, `${words} --const Nobody=0`).ends();
    const { error } = await new Run(folder, `${words} --const Users={u1,none}`).ends(1);
    expect(error).toContain('none was a model value, and is now a stand-in');
  },
);

itInBulk('a client of 0.3.0 can still send a marker as a text where the type takes both', async () => {
  const files = {
    ...specOf(
      `\\* @reads A.api: Calls(STRING \\cup {Nil})
      archetype A(ref api) { a: while (TRUE) with (c = api) { api := [id |-> c.id, reply |-> c.request = Nil] } }
      process (P = 1) == instance A(NewEndpoint({Nil}, 1)) mapping @1 via Endpoint;`,
      'CONSTANT Nil',
    ),
    's.cfg': 'CONSTANT Nil = Nil',
  };
  const { values, error } = await start(files, '', 's.tla').ends(0, '{"call":"Nil"}');
  expect([values, error]).toEqual([[true], expect.stringContaining('refuseAmbiguousTexts: true')]);
  const strict = await start(files, 'refuseAmbiguousTexts: true').ends(0, '{"call":"Nil"}');
  expect([strict.values, strict.error]).toEqual([[false], expect.not.stringContaining('warning')]);
});

describe('a text with the name of a marker', () => {
  const reader = new JsonReader([modelValue('Nobody')], { replaced: ['s1'] });

  it('is a string where the type takes one', () => {
    expect(reader.value('Nobody', 'the call', anyValue)).toBe('Nobody');
  });

  it("is the marker only where the model's inputs have that", () => {
    const example = parseTlaValue('[op |-> Nobody, key |-> "k"]');
    const value = reader.value({ op: 'Nobody', key: 'Nobody' }, 'the call', undefined, {
      examples: [example],
    });
    expect(toTlaString(value)).toBe('[key |-> "Nobody", op |-> Nobody]');
  });

  it('is the marker in the settings, while a stand-in is a string even in the notation of TLA+', () => {
    expect(toTlaString(reader.setting(['Nobody', { '#tla': '{s1}' }], 'First'))).toBe('<<Nobody, {"s1"}>>');
  });

  it('is the marker, with a warning, in a program that release 0.3.0 could run', () => {
    const warnings: string[] = [];
    const value = reader.value('Nobody', 'the call', undefined, { warn: (text) => warnings.push(text) });
    expect([value, warnings]).toEqual([
      modelValue('Nobody'),
      [expect.stringContaining('is read as the model value')],
    ]);
  });

  it('is a string, with a warning, under inputs of the model that are integers', () => {
    const warnings: string[] = [];
    const value = reader.value('Nobody', 'the call', undefined, {
      examples: [1, 2],
      warn: (text) => warnings.push(text),
    });
    expect([value, warnings]).toEqual(['Nobody', [expect.stringContaining('is read as a string')]]);
  });

  it('is the marker in a setting whose type takes both', () => {
    expect(reader.setting('Nobody', 'First', anyValue)).toBe(modelValue('Nobody'));
  });

  it('is refused if nothing tells, unless it says which it is', () => {
    expect(() => reader.value({ who: 'Nobody' }, 'the call')).toThrow('{"#tla": "Nobody"}');
    const values = [{ '#tla': 'Nobody' }, { '#tla': '"Nobody"' }].map((one) => reader.value(one, 'the call'));
    expect(values.map((one) => toTlaString(one))).toEqual(['Nobody', '"Nobody"']);
  });
});

it.each([
  ['Nat', 'assert x \\in Nat', true, false],
  ['Nat', 'assert [a |-> <<x>>] \\in [a: Seq(Ids)]', true, false],
  ['Ids', 'assert {x} \\subseteq Ids', true, false],
  ['Nat', 'with (n \\in Ids) { x := n }', true, true],
  ['Ids', 'if (x \\in Ids) { x := 1 }', true, true],
  ['Nat', 'if (x \\in Nat) { x := 1 }', true, false],
  ['Seq', 'x := CHOOSE s \\in Seq({1}) : TRUE', true, true],
  ['Limit', 'assert x < Limit', false, true],
])('the replacement of %s in "%s" is told from a bound', (name, statement, isInfinite, isNeeded) => {
  const { 's.tla': text } = specOf(
    `archetype A(ref api) variables x = 0; { a: ${statement} }
    process (P = 1) == instance A(NewEndpoint(Nat, 1)) mapping @1 via Endpoint;`,
    'Ids == Nat \\ {0} Limit == 9',
  );
  const { value } = checkWithUnits(new Source('s.tla', text), { findModule: () => undefined }, []);
  const bounds = new SearchBounds((value as NonNullable<typeof value>).spec);
  expect([bounds.isInfinite(name), bounds.isNeeded(name)]).toEqual([isInfinite, isNeeded]);
});
