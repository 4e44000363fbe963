import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { ContextConfigError, defineConstantValue, parseTlaValue } from '../../../runtime/index.ts';
import { newLocalSharedVariable, toTlaString } from '../../../runtime/index.ts';
import type { MPCalContext, MPCalContextConfig, Schema } from '../../../runtime/index.ts';
import { load, spec, typescriptOf } from '../emit/harness.ts';
import { typeErrorsOf } from '../emit/type-check.ts';

type Factory = (bindings: object, ...configs: MPCalContextConfig[]) => MPCalContext;
type Model = (constants?: object) => {
  readonly operators: Readonly<Record<string, (...args: unknown[]) => unknown>>;
  readonly initial: Readonly<Record<string, unknown>>;
  readonly schemas: Readonly<Record<string, Schema<unknown>>>;
};

const queue = readFileSync(new URL('queue.tla', import.meta.url), 'utf8');

/** Each row has a set, its TypeScript type, elements, and values that are not elements. */
const sets: readonly (readonly [set: string, type: string, inside: string, outside: string])[] = [
  ['BOOLEAN \\cup {-1, Tag}', "boolean | -1 | 'tag'", 'TRUE; -1; "tag"', '1; "a"'],
  ['1..N', 'number', '1; 3', '0; 4; "1"'],
  ['Ids', 'string', '"a"', '"c"; 1'],
  ['Other', 'Plain', '1', '2; "a"; <<>>'],
  ['STRING \\cup {Nil}', 'string | Plain', '"a"; Nil', '1; Other'],
  ['{"a", "b"} \\ {"b"}', "'a'", '"a"', '"b"'],
  ['(STRING \\cup Nat) \\ {0}', 'string | number', '"a"; 1', '0; -1'],
  ['Any \\cap Nat', 'number', '0', '-1; "a"'],
  ['{s \\in Seq(Nat) : Head(s) > 0}', 'readonly number[]', '<<1>>', '<<0>>; <<>>; <<"a">>'],
  ['{<<a, b>> \\in Nat \\X Nat : a < b}', 'readonly [number, number]', '<<1, 2>>', '<<2, 1>>; <<1>>'],
  ['{2 * n : n \\in 1..N}', 'number', '6', '5; 8'],
  ['Seq({1, 2})', 'ReadonlyArray<1 | 2>', '<<>>; <<2, 1>>', '<<3>>; {1}'],
  ['SUBSET Ids', 'ReadonlySet<string>', '{}; {"a"}', '{"c"}'],
  ['[STRING -> Nat]', '{ readonly [key: string]: number }', '<<>>; [x |-> 1]', '<<1>>; [x |-> -1]'],
  ['[Ids -> Nat]', '{ readonly [key: string]: number }', '[a |-> 1, b |-> 2]', '[a |-> 1]'],
  ['[{"x"} -> Nat]', '{ readonly x: number }', '[x |-> 1]', '<<>>'],
  ['[Nat -> STRING]', 'ReadonlyMap<number, string>', '<<"a">>; (7 :> "a")', '[x |-> "a"]'],
  ['UNION {[D -> Nat] : D \\in SUBSET Ids}', '{ readonly [key: string]: number }', '[a |-> 1]', '[c |-> 1]'],
  ['UNION {Nat, STRING}', 'number | string', '1; "a"', 'TRUE'],
  ['UNION {{n} \\X (n..N) : n \\in 1..2}', 'readonly [number, number]', '<<2, 3>>', '<<2, 1>>; <<3, 3>>'],
  ['IF N > 5 THEN STRING ELSE Nat', 'string | number', '1', '"a"'],
  [
    'LET In(S) == [v: S] Two == In(In(Nat)) IN Two',
    '{ readonly v: { readonly v: number } }',
    '[v |-> [v |-> 1]]',
    '[v |-> 1]',
  ],
  ['Twice(LAMBDA S : Seq(S), Nat)', 'ReadonlyArray<readonly number[]>', '<<<<1>>>>', '<<1>>'],
  ['[__proto__: Nat]', '{ readonly __proto__: number }', '[__proto__ |-> 1]', '<<>>'],
  ['DOMAIN Of', 'string', '"a"', '"b"; 1'],
  ['{Of[x].at : x \\in DOMAIN Of}', 'string', '"east"', '"a"'],
  ['UNION {Of[x].ports : x \\in DOMAIN Of}', 'number', '80', '81'],
  ['Of["a"].ports \\cup DOMAIN Of.a', "number | 'at' | 'ports'", '80; "at"', '81; "a"'],
  ['{b.at : b \\in Image(Of)}', 'string', '"east"', '"a"'],
  ['{}', 'never', '', '1'],
];

/** The sets have names that generated code needs for other things. */
const names = [
  'Value',
  'Schema',
  'Plain',
  'Frame',
  'Readable',
  'Constants',
  'ReadonlySet',
  'ABindings',
  'model',
];
const nameOf = (row: number): string => names[row] ?? `T${row}`;

const table = spec('archetype A(ref all) { a: print all }', {
  before: `CONSTANTS N, Ids, Other, Nil, Of
\\* @values Of: [STRING -> [at: STRING, ports: SUBSET Nat]]
Image(f) == {f[x] : x \\in DOMAIN f}
Tag == "tag"
Twice(F(_), S) == F(F(S))
${sets.map(([set], row) => `${nameOf(row)} == ${set}`).join('\n')}
\\* @values Ids: SUBSET STRING
\\* @values A.all: ${sets.map((_, row) => nameOf(row)).join(' \\X ')}`,
});

describe('a type set', () => {
  const constants = {
    N: 3,
    Ids: ['a', 'b'],
    Other: new Set([1]),
    Nil: parseTlaValue('Nil'),
    Of: { a: { at: 'east', ports: [80] } },
  };
  const exports = load(table);
  // The operator `model` was released under that name.
  const { schemas } = (exports['model_2'] as Model)(constants);
  const types = [...typescriptOf(table).matchAll(/^export type (?!ALabel)\w+ = (.*);$/gm)].map(
    (match) => match[1],
  );

  it.each(sets.map((row, position) => [...row, position] as const))(
    '%s is %s',
    (_, type, inside, outside, row) => {
      // The set Plain has that name, so the import has another.
      expect(types[row]).toBe(type.replace('Plain', () => 'Plain$'));
      const schema = schemas[nameOf(row)] as Schema<unknown>;
      const valuesIn = (text: string): readonly string[] => text.split('; ').filter(Boolean);
      for (const value of valuesIn(inside).map((text) => parseTlaValue(text)))
        expect(toTlaString(schema.toValue(schema.fromValue(value)))).toBe(toTlaString(value));
      expect(valuesIn(outside).filter((text) => schema.accepts(parseTlaValue(text)))).toEqual([]);
    },
  );

  it('is exported as a schema only if it reads no constant', () => {
    expect(exports['Model']).toHaveProperty('~standard');
    expect(exports['T11']).toHaveProperty('~standard');
    expect(exports['T12']).toBeUndefined();
  });

  it('compiles whatever its name is', () => {
    expect(typeErrorsOf(typescriptOf(table))).toEqual([]);
  });
});

describe('the factories of an annotated spec', () => {
  const exports = load(queue);
  const constants = { Workers: new Set(['a']), MaxAttempts: 2, Broker: 'b' };
  const variable = newLocalSharedVariable(0);
  const broker = { self: 'b', constants, params: { api: variable, jobs: variable, log: variable, limit: 3 } };
  const newABroker = exports['newABroker'] as Factory;

  it('make tsc refuse wrong types, misspelt fields and wrong directions', () => {
    const right = `newABroker({ self: 0, constants, params: { api, jobs: stored, log: output, limit: 3 } });
newAWorker({ self: 'a', constants, params: { net } });
input.push({ op: 'status', id: 'x' });
const label: AWorkerLabel = 'Send.send', count: number = model().initial.count;
void [label, count, model().initial.table['x']?.attempts];`;
    const mistakes = [
      ['limit: 3', "limit: 'two'"],
      ['{ api,', '{ api: output,'],
      ['{ api,', '{ api: input,'],
      ['log: output', 'log: input'],
      ['0, constants', '0, constants: { ...constants, MaxAttempts: [2] }'],
      ["self: 'a'", 'self: 1'],
      ['{ net }', '{ net: output }'],
      ["id: 'x'", "di: 'x'"],
      ["op: 'status'", "op: 'submit'"],
      ["'Send.send'", "'ABroker.take'"],
      ['.attempts', '.atempts'],
    ] as const;
    const marked = (from: string, to: string): string =>
      right
        .split('\n')
        .map((line) => (line.includes(from) ? `// @ts-expect-error\n${line.replace(from, to)}` : line))
        .join('\n');
    const program = `${typescriptOf(queue)}
import { newInputChannel, newOutputChannel } from 'mpcal-ts/runtime';
declare const constants: Constants, stored: Resource, net: Resource;
const input = newInputChannel({ schema: Request }), output = newOutputChannel();
const api = newInputChannel({ schema: schema.record({ id: schema.natural, request: Request }) });
${[right, ...mistakes.map(([from, to]) => marked(from, to))].map((text) => `{\n${text}\n}`).join('\n')}`;
    expect(typeErrorsOf(program)).toEqual([]);
  });

  it.each([
    [
      { params: { ...broker.params, limit: 11 } },
      'the parameter limit: the value is 11, but must be an integer from',
    ],
    [
      { constants: { ...constants, Workers: ['a', 1] } },
      'the constant Workers: the value at [1] is 1, but must be a',
    ],
  ])('refuse %j', (wrong, message) => {
    expect(() => newABroker({ ...broker, ...wrong })).toThrow(ContextConfigError);
    expect(() => newABroker({ ...broker, ...wrong })).toThrow(message);
  });

  it('test a constant that a configuration gives', () => {
    const bindings = { ...broker, constants: { ...constants, MaxAttempts: undefined } };
    expect(() => newABroker(bindings, defineConstantValue('MaxAttempts', -1))).toThrow(
      'MaxAttempts: the value is -1',
    );
  });

  it('test self against a constant, which they convert by its schema', () => {
    const worker = (self: string, Workers?: unknown): MPCalContext =>
      (exports['newAWorker'] as Factory)({
        self,
        constants: { ...constants, Workers },
        params: { net: variable },
      });
    expect(worker('a', ['a', 'a']).constants.map(toTlaString)).toEqual(['{"a"}', '2', '"b"']);
    expect(() => worker('c', ['a'])).toThrow('self: the value is "c", but must be an element of Workers');
    expect(() => worker('a')).toThrow(/^AWorker: no value for constant Workers/);
  });

  it('accept constants whose types mention each other', () => {
    const before = 'CONSTANTS Low, High\n\\* @values Low: 0..High\n\\* @values High: Low..9';
    const newA = load(spec('archetype A() { a: print Low + High }', { before }))['newA'] as Factory;
    expect(newA({ self: 1, constants: { Low: 2, High: 5 } }).constants).toEqual([2, 5]);
    expect(() => newA({ self: 1, constants: { Low: 6, High: 5 } })).toThrow(ContextConfigError);
  });
});

describe('a factory requires only the constants that its archetype reads', () => {
  const text = spec(
    `procedure P() { p: print InProcedure; return }
archetype A() variables n = 0; { a: n := Own; call P() }
archetype B() { b: print Other }
archetype C() { c: skip }`,
    {
      before: `CONSTANTS Own, InProcedure, OfLocal, OfOwn, OfThat, Other
\\* @values A.n: 0..OfLocal
\\* @values Own: 0..OfOwn
\\* @values OfOwn: 0..OfThat`,
    },
  );
  const constants = { Own: 1, InProcedure: 1, OfLocal: 1, OfOwn: 1, OfThat: 1 };

  it('at run time', () => {
    const { newA, newB, newC } = load(text) as Record<'newA' | 'newB' | 'newC', Factory>;
    expect(newA({ self: 1, constants }).constants).toEqual([1, 1, 1, 1, 1, undefined]);
    expect(newB({ self: 1, constants: { Other: 2 } }).constants.at(-1)).toBe(2);
    expect(() => newC({ self: 1 })).not.toThrow();
    for (const name of Object.keys(constants))
      expect(() => newA({ self: 1, constants: { ...constants, [name]: undefined } })).toThrow(
        `no value for constant ${name} `,
      );
  });

  it('in its type', () => {
    const program = `${typescriptOf(text)}
const constants = ${JSON.stringify(constants)};
newA({ self: 1, constants });
newB({ self: 1, constants: { Other: 2, Own: 1 } });
newC({ self: 1 });
// @ts-expect-error
newB({ self: 1, constants });`;
    expect(typeErrorsOf(program)).toEqual([]);
  });
});

it('a factory knows how each parameter is used, through procedures, macros and initial values', () => {
  const text = spec(`macro put(to) { to := 1 }
procedure Inner(ref a[_], ref b) { i: put(b); call Outer(ref a[_], ref b); return }
procedure Outer(ref a[_], ref b) { o: print a[1]; call Inner(ref a[_], ref b); return }
archetype A(ref table[_], ref out, ref first, ref both[_][_], ref _unused) variables x = first; {
  a: both[1][2] := both[x][x]; call Outer(ref table[_], ref out)
}`);
  expect(/readonly params: \{([^}]*)\}/.exec(typescriptOf(text))?.[1]?.trim().split(/;\s*/)).toEqual([
    'readonly table: Indexed<never, Readable>',
    'readonly out: Writable',
    'readonly first: Readable',
    'readonly both: Indexed<never, Indexed<never, Readable & Writable>>',
    'readonly _unused: Resource',
    '',
  ]);
});

describe('model(constants)', () => {
  const model = load(queue)['model'] as Model;

  it('gives the operators on plain data', () => {
    const { operators } = model();
    expect(operators['NewJob']?.()).toEqual({ state: 'queued', attempts: 0, history: [] });
    expect(operators['Apply']?.((x: { a: number }) => [x.a], { a: 1 })).toEqual([1]);
    expect(() => operators['Twice']?.(1.5)).toThrow('n of Twice: the value is 1.5');
  });

  it('gives results the types that literals and annotations settle', () => {
    const results = [
      ['{"east", "west"}', "ReadonlySet<'east' | 'west'>", new Set(['east', 'west'])],
      ['[a \\in {x \\in DOMAIN Of : Of[x] > 5} |-> Of[a]]', '{ readonly [key: string]: number }', {}],
      ['IF Of.a = 1 THEN <<1, Of.a>> ELSE "no"', "readonly [1, number] | 'no'", [1, 1]],
      ['CHOOSE a \\in DOMAIN Of : TRUE', 'string', 'a'],
      ['[n \\in 1..2 |-> n]', 'Plain', [1, 2]],
    ] as const;
    const definitions = results.map(([body], row) => `R${row} == ${body}`).join('\n');
    const before = `CONSTANT Of \\* @values Of: [STRING -> Nat]\n${definitions}
Sum(a, b) == a + b
Either(f(_, _), a) == f(a, a + 1)`;
    const text = spec('archetype A() { a: skip }', { before });
    const { operators } = (load(text)['model'] as Model)({ Of: { a: 1 } });
    expect(results.map((_, row) => operators[`R${row}`]?.())).toEqual(results.map((result) => result[2]));
    const signatures = [
      ...results.map(([, type], row) => [`R${row}`, `() => ${type}`]),
      ['Sum', '(a: Plain, b: Plain) => number'],
      ['Either', '(f: (x: Plain, y: Plain) => Plain, a: Plain) => Plain'],
    ];
    const program = `${typescriptOf(text)}
type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
type Operators = ReturnType<typeof model>['operators'];
export const same: true[] = [${signatures.map(([name, type]) => `true as Same<Operators['${name}'], ${type}>`).join(',\n')}];`;
    expect(typeErrorsOf(program)).toEqual([]);
    expect(operators['Either']?.((x: number, y: number) => x + y, 2)).toBe(5);
    expect(() => operators['Either']?.(() => 1.5, 2)).toThrow('f of Either: the value is 1.5');
    expect(() => operators['Sum']?.(1)).toThrow('b of Sum');
  });

  it('gives the initial values that are certain, in the form of their types', () => {
    expect({ ...model({ Broker: 'b' }).initial }).toEqual({ table: {}, count: 0, next: 1, inbox: { b: 0 } });
  });

  it('needs only the constants that are read, and tests those that it gets', () => {
    expect(() => model().initial['inbox']).toThrow('model: no value for constant Broker of queue');
    expect(() => model({ MaxAttempts: -1 })).toThrow(ContextConfigError);
    const job = { state: 'done', attempts: 3, history: [] };
    expect(model({ MaxAttempts: 3 }).schemas['Job']?.parse(job)).toEqual(job);
    expect(() => model({ MaxAttempts: 2 }).schemas['Job']?.parse(job)).toThrow('.attempts is 3');
  });
});

it('a module exports nothing of Resources, and contains only the operators of it that are used', () => {
  const text = spec(
    `\\* @reads A.work: Results(Size)
\\* @values A.sizes: [STRING -> Size]
archetype A(ref work, ref sizes) { a: await work # Ok(sizes.a) }
variables stored = <<>>;
process (P = 1) == instance A(NewTask({Ok(1)}), ref stored) mapping @1 via Task mapping stored via Persistent;`,
    { extends: 'Naturals, Resources', before: 'Size == Nat\nSmall == 1..2' },
  );
  expect(typescriptOf(text).match(/^(export )?function (ok|newTask|newLog)\(/gm)).toEqual(['function ok(']);
  const { operators, initial } = (load(text)['model'] as Model)();
  expect(Object.keys(operators)).toEqual(['Small']);
  expect(initial['stored']).toEqual({});
});

it.each([
  ['ref v', 'v via Replicated', "model: 'Replicated'; ids: 'Ids'"],
  ['0', '@1 via Replicated', "model: 'Replicated'"],
  ['ref v', 'v via Persistent', "model: 'Persistent'; options: 'onOneNode'"],
  ['Start', '@1 via Persistent', "model: 'Persistent'; constants: 'Start'"],
])('the type of the bindings says what a node needs for A(%s) mapping %s', (argument, mapping, needs) => {
  const text = spec(
    `archetype A(ref r) { a: r := r }
variables v = 0;
process (P \\in Ids) == instance A(${argument}) mapping ${mapping};`,
    { extends: 'Resources', before: 'CONSTANTS Ids, Start' },
  );
  expect(/'~models'[^{]*\{\s*r: \{ (.*) \}/.exec(typescriptOf(text))?.[1]).toBe(needs);
});
