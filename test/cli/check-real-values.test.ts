/** `check --settings` searches with the model's values. It must doubt its verdict if the program's may act differently. */
import { describe, expect, it } from 'vitest';
import type { Note } from '../../checker/index.ts';
import { start } from '../launch/run.ts';
import { folderWith, jsonOf } from './check-spec.ts';
import { specOf, textsOf } from './start-notes.ts';

const tla = String.raw;

interface Setup {
  readonly spec: string;
  readonly config?: string;
  readonly yaml: string;
  /** Those of `--const`. */
  readonly flags?: readonly string[];
  /** The constants of a configuration that only the check gets. */
  readonly otherConfig?: string;
  readonly property?: string;
}

function filesOf({ spec, config, yaml }: Setup): Record<string, string> {
  return {
    's.tla': spec,
    's.yaml': yaml,
    ...(config === undefined ? {} : { 's.cfg': `CONSTANT ${config}` }),
  };
}

async function doubtsOf(kind: Note['kind'], setup: Setup): Promise<readonly string[]> {
  const flags = (setup.flags ?? []).flatMap((flag) => ['--const', flag]);
  if (setup.otherConfig !== undefined) flags.push('--config', 'other.cfg');
  if (setup.property !== undefined) flags.push('--prop', setup.property, '--no-deadlock');
  const folder = folderWith({ ...filesOf(setup), 'other.cfg': `CONSTANT ${setup.otherConfig}` });
  const { report } = await jsonOf(folder, 'check', 's.tla', '--settings', 's.yaml', ...flags);
  expect(report['result']).toBe('ok');
  const notes = report['noteDetails'] as Note[];
  expect(textsOf(notes, 'no-start')).toEqual([]);
  return textsOf(notes, kind);
}

const printer = specOf(
  `archetype A(ref out) { a: out := <<Given, Limit>> }
  process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;`,
  'CONSTANT Given  Limit == 5000  Two == 2  Prices == [tea |-> 1]  Pair == <<"a", 1>>  Table == [n \\in {1} |-> [size |-> 1]]',
);

/** Model values may be compared with 0. Strings may not, unless the configuration of the run has model values. */
const lock = specOf(
  tla`archetype A(ref out) variables holder = 0; { take: holder := self; tell: out := holder = 0 }
  process (P \in Ids) == instance A(<<>>) mapping @1 via OutputChannel;`,
  'CONSTANT Ids',
);

describe('a constant of another kind', () => {
  it.each([
    ['Given = 1', 'ann', 'the string "ann" where the model has the integer 1'],
    ['Given = 1', `!tla '"ann"'`, 'the string "ann" where the model has the integer 1'],
    ['Given = {1, 2}', '[ann, bob]', 'the string "ann" where the model has the integer 1'],
    ['Given = {"a"}', '[7]', 'the integer 7 where the model has the string "a"'],
    ['Given = {n1, n2}', '[7, 8]', 'the integer 7 where the model has the model value n1'],
    ['Given <- Two', 'true', 'the Boolean TRUE where the model has the integer 2'],
    ['Given <- Table', '{ 1: { size: 3 } }', 'the string "1" where the model has the integer 1'],
    ['Given <- Prices', '{ tea: 3, water: free }', 'the string "free" where the model has the integer 1'],
    ['Given <- Pair', `!tla '<<"ttl", "long">>'`, 'the string "long" where the model has the integer 1'],
    ['Given = {}', '[ann]', 'the string "ann" where the model has nothing to compare it with'],
    ['Given <- Nat', '[ann]', 'Given'],
    ['Given = {1}', '!tla STRING', 'the set STRING where the model has the set {1}'],
    ['Given = 1', '30s', 'so write a number of milliseconds'],
  ])('is doubted: %s against %s', async (model, real, text) => {
    const given = { spec: printer, yaml: `constants: { Given: ${real} }` };
    const named = [expect.stringContaining(text)];
    expect(await doubtsOf('other-kind', { ...given, config: model })).toEqual(named);
    // Without a configuration, `run` has no example from which to read the lists.
    expect(await doubtsOf('other-kind', { ...given, flags: [model] })).toEqual(named);
  });

  it.each([
    ['Given = 1', '5000'],
    ['Given = {"a"}', '[ann, bob]'],
    ['Given = {n1, n2}', '[ann, bob, cy]'],
    ['Given = "soon"', '30s'],
    ['Given = {1}', `!tla '1..1000000'`],
    ['Given <- Prices', '{ tea: 3, water: 0 }'],
    ['Given <- Table', `!tla '(7 :> [size |-> 3])'`],
  ])('is not found in %s against %s', async (config, real) => {
    expect(
      await doubtsOf('other-kind', { spec: printer, config, yaml: `constants: { Given: ${real} }` }),
    ).toEqual([]);
  });

  it.each<[string, Partial<Setup>, boolean]>([
    ['integers', { config: 'Ids = {1}' }, true],
    ['model values of a flag', { flags: ['Ids = {n1}'] }, true],
    ['model values of the configuration', { config: 'Ids = {n1}' }, false],
  ])('is doubted exactly if the program fails: names for %s', async (_name, model, fails) => {
    const setup = { spec: lock, yaml: 'constants: { Ids: [ann] }', ...model };
    expect(await doubtsOf('other-kind', setup)).toHaveLength(fails ? 1 : 0);
    await start(filesOf(setup), setup.yaml, 's.tla').ends(fails ? 75 : 0, '');
  });
});

describe('beside model values for ids', () => {
  const spec = specOf(
    tla`archetype A(ref out) { a: out := <<Given, None>> }
    process (P \in Ids) == instance A(<<>>) mapping @1 via OutputChannel;`,
    'CONSTANTS Ids, None, Given',
  );

  it.each([
    [
      'a string does not stand for a marker',
      'None',
      'soon',
      'the string "soon" where the model has the model value None',
    ],
    ['a list may mix kinds', '{1}', '[x, 3]', 'the string "x" where the model has the integer 1'],
  ])('%s', async (_name, model, real, text) => {
    const setup = {
      spec,
      config: `Ids = {n1} None = None Given = ${model}`,
      yaml: `constants: { Given: ${real} }`,
    };
    expect(await doubtsOf('other-kind', setup)).toEqual([expect.stringContaining(text)]);
    await start(filesOf(setup), setup.yaml, 's.tla').ends(0, '');
  });
});

describe('a field that only the model has', () => {
  const reading = (expression: string, real: string): Setup => ({
    spec: specOf(
      `archetype A(ref out) { a: out := ${expression} }
      process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;`,
      'CONSTANT Items  Small == [tea |-> [size |-> 1, price |-> 2]]',
    ),
    config: 'Items <- Small',
    yaml: `constants: { Items: ${real} }`,
  });
  const sizes = tla`{Items[name].size : name \in DOMAIN Items}`;

  it.each([
    ['size', sizes, '{ jam: { size: 5, price: 1 }, oil: { weight: 5, price: 1 } }'],
    ['tea', 'Items["tea"]', '{ jam: { size: 5, price: 1 } }'],
  ])('is doubted if the code names it: %s', async (field, expression, real) => {
    const setup = reading(expression, real);
    expect(await doubtsOf('other-kind', setup)).toEqual([
      expect.stringContaining(`the field ${field} of Items`),
    ]);
    await start(filesOf(setup), setup.yaml, 's.tla').ends(75, '');
  });

  it('is not doubted otherwise', async () => {
    expect(await doubtsOf('other-kind', reading(sizes, '{ jam: { size: 5 } }'))).toEqual([]);
  });
});

describe('a value parameter', () => {
  const adding = (argument: string, real: string): Setup => ({
    spec: specOf(`archetype A(ref out, step) { a: out := step + 1 }
      variables first \\in {1, 2};
      process (P = 1) == instance A(<<>>, ${argument}) mapping @1 via OutputChannel;`),
    yaml: `archetypes: { A: { params: { step: ${real} } } }`,
  });

  it('is compared with its argument', async () => {
    expect(await doubtsOf('other-kind', adding('1', '7'))).toEqual([]);
    expect(await doubtsOf('other-kind', adding('1', 'ann'))).toEqual([
      expect.stringContaining('A.step has the string "ann" where the model has the integer 1 (s.yaml:1)'),
    ]);
  });

  it('breaks neither the check nor the run if its argument is too large to list', async () => {
    const spec = specOf(tla`archetype A(ref out, known) { a: out := 1 \in known }
      process (P = 1) == instance A(<<>>, (1..100000000) \ {5}) mapping @1 via OutputChannel;`);
    const setup = { spec, yaml: 'archetypes: { A: { params: { known: [1] } } }' };
    const { report } = await jsonOf(folderWith(filesOf(setup)), 'check', 's.tla', '--settings', 's.yaml');
    expect(report['result']).toBe('error');
    expect(textsOf(report['noteDetails'] as Note[], 'other-program')).toEqual([
      expect.stringContaining('could not be compared'),
    ]);
    await start(filesOf(setup), setup.yaml, 's.tla').ends(0, '');
  });

  it('is doubted if only the model can compute that', async () => {
    expect(await doubtsOf('other-kind', adding('first', '30s'))).toEqual([
      expect.stringContaining('A.step (s.yaml:1) has the kind that it has in the model'),
    ]);
  });
});

describe('a --const that run may not get', () => {
  it.each<[string, Partial<Setup>]>([
    ['Given', { config: 'Given = 5000', flags: ['Given = 2'] }],
    ['Given', { config: 'Given <- Limit', flags: ['Given <- Two'] }],
    ['Limit', { config: 'Given = 1', flags: ['Limit = 2'] }],
  ])('is doubted if it hides another value of %s', async (name, model) => {
    expect(await doubtsOf('other-program', { spec: printer, yaml: '{}', ...model })).toEqual([
      expect.stringContaining(`The check has ${name} from --const`),
    ]);
  });

  it.each<[string, Partial<Setup>]>([
    ['only the model uses it', { config: 'Given = 1', flags: ['Two = 3'] }],
    ['run cannot start without it', { flags: ['Given = 2'] }],
    ['it repeats the configuration', { config: 'Given = 2', flags: ['Given = 2'] }],
    [
      'the settings have the real value',
      { config: 'Given = 9', flags: ['Given = 2'], yaml: 'constants: { Given: 9 }' },
    ],
  ])('is not doubted if %s', async (_name, model) => {
    expect(await doubtsOf('other-program', { spec: printer, yaml: '{}', ...model })).toEqual([]);
  });

  it.each([
    ['NewEndpoint({1}, Size)', 'Endpoint', 'with (c = port) { skip }', 0],
    ['NewChannel(Size)', 'Channel', 'port := 1', 1],
  ])('counts in %s only if the real resource takes it', async (model, macro, step, count) => {
    const spec = specOf(
      `archetype A(ref port) { a: ${step} }
      process (P = 1) == instance A(${model}) mapping @1 via ${macro};`,
      'CONSTANT Size',
    );
    expect(
      await doubtsOf('other-program', { spec, yaml: '{}', config: 'Size = 1', flags: ['Size = 2'] }),
    ).toHaveLength(count);
  });
});

describe('a --config that run may not get', () => {
  it.each<[string, Partial<Setup>]>([
    ['run takes Given = 5000', { config: 'Given = 5000', otherConfig: 'Given = 2' }],
    ['run takes its definition', { config: 'Given = 2', otherConfig: 'Given = 2 Limit = 3' }],
    ['run takes Limit = 3', { config: 'Given = 2 Limit = 3', otherConfig: 'Given = 2' }],
  ])('is doubted if %s without it', async (text, model) => {
    expect(await doubtsOf('other-program', { spec: printer, yaml: '{}', ...model })).toEqual([
      expect.stringContaining(text),
    ]);
  });

  it('is only named if run cannot start without it', async () => {
    const setup = { spec: printer, yaml: '{}', otherConfig: 'Given = 2' };
    expect(await doubtsOf('other-program', setup)).toEqual([]);
    expect(await doubtsOf('host', setup)).toEqual([
      'The check assumed that run gets --config other.cfg too.',
    ]);
  });

  it('is doubted if only its model values let the strings be compared with anything', async () => {
    const setup = { spec: lock, yaml: 'constants: { Ids: [ann] }', otherConfig: 'Ids = {n1}' };
    expect(await doubtsOf('other-program', setup)).toEqual([
      expect.stringContaining('act like the model values'),
    ]);
    await start(filesOf(setup), setup.yaml, 's.tla').ends(75, '');
  });
});

describe('a constant that the settings leave to the model', () => {
  const spec = specOf(
    tla`archetype A(ref out) { a: out := Kept }
    process (P \in Ids) == instance A(<<>>) mapping @1 via OutputChannel;`,
    'CONSTANTS Ids, Kept  First == CHOOSE id \\in Ids : TRUE  Two == 2',
  );
  const doubtsOn = (kept: string, ids: string): Promise<readonly string[]> =>
    doubtsOf('other-program', { spec, config: `Ids = {n1, n2} ${kept}`, yaml: `constants: { Ids: ${ids} }` });

  it.each([
    ['Kept = n1', '[ann, bob]'],
    ['Kept = 2', '[n1, n2, n3]'],
    ['Kept <- Two', '[n1, n2, n3]'],
    ['Kept = {{n1, n2}}', '[n1, n2, n3]'],
  ])('is doubted: %s beside %s', async (kept, ids) => {
    expect(await doubtsOn(kept, ids)).toEqual([
      expect.stringContaining('although s.yaml changes Ids. Give Kept'),
    ]);
  });

  it.each([
    ['Kept = n1', '[n1, n2, n3]'],
    ['Kept = 2', '[ann, bob]'],
    ['Kept = Kept', '[ann]'],
    ['Kept = "get"', '[ann]'],
    ['Kept <- First', '[ann]'],
  ])('is not doubted: %s beside %s', async (kept, ids) => {
    expect(await doubtsOn(kept, ids)).toEqual([]);
  });
});

describe('a kept constant', () => {
  const voting = (config: string, yaml: string): Promise<readonly string[]> => {
    const spec = specOf(
      `archetype A(ref out, voters) { a: out := <<Ids, Quorum, Nil, voters>> }
      process (P = 1) == instance A(<<>>, {1, 2, 3}) mapping @1 via OutputChannel;`,
      'CONSTANTS Ids, N, Quorum, Nil  Small == 1..N',
    );
    return doubtsOf('other-program', { spec, config: `N = 2 Quorum = 2 Nil = Nil ${config}`, yaml });
  };

  it('is doubted beside a larger value parameter', async () => {
    expect(await voting('Ids = {}', 'archetypes: { A: { params: { voters: [1, 2, 3, 4, 5] } } }')).toEqual([
      expect.stringContaining('keeps Quorum = 2 from the model, although s.yaml changes A.voters'),
    ]);
  });

  it.each([
    ['only a replaced definition uses it', 'Ids <- Small', 'Ids: [1, 2, 3], Quorum: 2'],
    ['only a Boolean changes', 'Ids = FALSE', 'Ids: true'],
    ['it is a marker', 'Ids = {v1, Nil}', 'Ids: [p, q]'],
    ['the settings repeat the model', 'Ids = {n1, 0}', 'Ids: [n1, 0]'],
  ])('is not doubted if %s', async (_name, config, constants) => {
    expect(await voting(config, `constants: { ${constants} }`)).toEqual([]);
  });
});

describe('a value that the configuration makes small for the search', () => {
  const spec = specOf(
    tla`\* @reads A.in: 1..Most
    archetype A(ref in, ref out) { a: out := <<in, Ttl, Nil>> }
    process (P = 1) == instance A(NewInputChannel({1}, BOUND), <<>>) mapping @1 via InputChannel mapping @2 via OutputChannel;`,
    tla`CONSTANT Most  Ttl == 30000  One == 1  Twice == 2 * Most  Nil == CHOOSE v : v \notin Nat`,
  );
  const doubtsOn = (bound: string, config: string, yaml = '{}'): Promise<readonly string[]> =>
    doubtsOf('other-program', {
      spec: spec.replace('BOUND', bound),
      config: `Most = 3 Nil = Nil ${config}`,
      yaml,
    });

  it.each([
    ['1', 'Ttl = 1', 'keeps Ttl = 1 from the model, in place of its definition. Give'],
    ['1', 'Ttl <- One', 'keeps Ttl <- One from the model, in place of its definition. Make it a constant'],
    ['Twice', '', 'keeps Most = 3 from the model, where it bounds the search'],
    ['Most', '', 'keeps Most = 3 from the model, where it bounds the search'],
  ])('is doubted: %s inputs, %s', async (bound, config, text) => {
    expect(await doubtsOn(bound, config)).toEqual([expect.stringContaining(text)]);
  });

  it('is not doubted once the settings give it', async () => {
    expect(await doubtsOn('Most', 'Ttl = 1', 'constants: { Most: 1000, Ttl: 30000 }')).toEqual([]);
  });

  it.each([
    [
      'the type has the bound too',
      'Most',
      [expect.stringContaining('keeps Most = 3 from the model, where it bounds')],
    ],
    ['only the model has the bound', 'Count', []],
  ])('is followed through the parameters of operators: %s', async (_name, bound, expected) => {
    const indirect = specOf(
      tla`\* @reads A.in: 1..Same(Most)
      archetype A(ref in, ref out) { a: out := in }
      process (P = 1) == instance A(Input(${bound}), <<>>) mapping @1 via InputChannel mapping @2 via OutputChannel;`,
      tla`CONSTANTS Most, Count  Same(n) == n  Inputs(S, n) == NewInputChannel(S, Same(n))  Input(n) == Inputs({1}, n)`,
    );
    const doubts = await doubtsOf('other-program', {
      spec: indirect,
      config: 'Most = 3 Count = 2',
      yaml: '{}',
    });
    expect(doubts).toEqual(expected);
  });
});

it.each([
  ['model values', '', '{d1}', 1],
  ['a model value that only the model names', '', '{Doc}', 1],
  ['a marker of the code', '', '{Nil}', 0],
  ['numbers', '', '{1}', 0],
  ['model values with a type', tla`\* @reads A.load: Results(STRING)`, '{d1}', 0],
])('a task whose results are %s', async (_name, annotation, docs, count) => {
  const spec = specOf(
    tla`${annotation}
    archetype A(ref load[_]) variables doc = Nil; { start: load[self] := 1; finish: doc := load[self] }
    variables tasks = [id \in Ids |-> NewTask({Ok(one) : one \in Docs})];
    process (P \in Ids) == instance A(ref tasks[_]) mapping tasks[_] via Task;`,
    'CONSTANTS Ids, Docs, Doc, Nil',
  );
  const config = `Ids = {n1} Docs = ${docs} Doc = Doc Nil = Nil`;
  expect(await doubtsOf('other-kind', { spec, config, yaml: '{}' })).toHaveLength(count);
});

describe('the text of an id', () => {
  const naming = (operand: string, ids: string): Setup => ({
    spec: specOf(
      tla`archetype A(ref out, city) variables n = 1, shop = [id |-> self]; { a: out := "report-" \o ToString(${operand}) }
      process (P \in Ids) == instance A(<<>>, P) mapping @1 via OutputChannel;`,
      'INSTANCE TLC  CONSTANT Ids',
    ),
    config: 'Ids = {s1}',
    yaml: `constants: { Ids: ${ids} }`,
  });

  it.each(['self', 'shop.id', 'shop', 'city', 'Ids'])(
    'is doubted if it gains quotes: %s',
    async (operand) => {
      const setup = naming(operand, '[oslo]');
      expect(await doubtsOf('other-kind', setup)).toEqual([expect.stringContaining('gets no id from Ids')]);
    },
  );

  it('is doubted in the argument of a process', async () => {
    const setup = naming('1', '[oslo]');
    const spec = setup.spec.replace('A(<<>>, P)', 'A(<<>>, ToString(P))');
    expect(await doubtsOf('other-kind', { ...setup, spec })).toHaveLength(1);
  });

  it('is not doubted for the names of the configuration, or for a sum', async () => {
    expect(await doubtsOf('other-kind', naming('self', '[s1]'))).toEqual([]);
    expect(await doubtsOf('other-kind', naming('n + 1', '[oslo]'))).toEqual([]);
  });
});

it.each([
  ['/var/report.txt', 1],
  ['../report.txt', 1],
  ['daily/report..txt', 0],
])('the path %s in a constant gets %i doubts', async (path, count) => {
  const spec = specOf(
    `archetype A(ref files[_]) { a: files[Report] := "text" }
    process (P = 1) == instance A(NewFiles({Report})) mapping @1[_] via FileSystem;`,
    'CONSTANT Report',
  );
  const setup = {
    spec,
    config: 'Report = "r"',
    yaml: `constants: { Report: ${path} }\narchetypes: { A: { params: { files: reports } } }`,
  };
  expect(await doubtsOf('file-path', setup)).toHaveLength(count);
});

it.each([
  ['[1]', 0],
  ['[1, 2]', 1],
  ['[1, 2, 3, 4, 5]', 0],
])('the replicas %s get %i doubts about their majority', async (ids, count) => {
  const spec = specOf(
    tla`archetype A(ref leader, ref fd[_]) { a: if (fd[1]) { leader := 2 } }
    variables chosen = 1, detector = NewFailureDetector({1});
    fair process (P \in Ids) == instance A(ref chosen, ref detector[_])
      mapping chosen via Replicated mapping detector[_] via FailureDetector;`,
    'CONSTANT Ids',
  );
  const setup = {
    spec,
    config: 'Ids = {1, 2, 3}',
    yaml: `constants: { Ids: ${ids} }`,
    property: 'Termination',
  };
  expect(await doubtsOf('majority', setup)).toHaveLength(count);
});

it.each([
  ['constants: { Given: 7 }\narchetypes: { A: { durable: true } }', 1],
  ['constants: { Given: 7 }', 0],
])('a note says that stored data may have other constants: %j', async (yaml, count) => {
  const notes = await doubtsOf('host', { spec: printer, config: 'Given = 1', yaml });
  expect(notes.filter((text) => text.includes('stored with other constants'))).toHaveLength(count);
});

it('a note says that a module must not give each process its own copy of a shared variable', async () => {
  const spec = specOf(tla`mapping macro Shelf { read { yield $variable } write { yield $value } }
    archetype A(ref stock) { a: stock := stock + 1 }
    variables shelf = 0;
    process (P \in 1..2) == instance A(ref shelf) mapping shelf via Shelf;`);
  expect(await doubtsOf('host', { spec, yaml: 'module: own.ts' })).toContainEqual(
    expect.stringContaining('Several processes share shelf. The module must connect them all'),
  );
});
