import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../checker/index.ts';
import { checked } from '../checked.ts';
import { logsOf } from '../conformance/log-lines.ts';
import { parsed, specOf } from '../conformance/mail.ts';

const read = (name: string): string =>
  readFileSync(new URL(`../../compiler/types/${name}`, import.meta.url), 'utf8');
const queue = read('queue.tla');
const config = read('queue.cfg');

/** The report's message, or the diagnostics. */
async function outcome(spec: string, constants: string): Promise<string> {
  try {
    const { result, message } = await checked(spec, constants);
    return result === 'ok' ? result : message.replace(/\s+/g, ' ');
  } catch (error) {
    return (error as Error).message;
  }
}

function specWith(annotations: readonly string[], block: string, constants = 'Ids, Nil'): string {
  const comments = annotations.map((text) => `\\* @${text}`).join('\n');
  return `---- MODULE Spec ----\nEXTENDS Integers, Sequences\nCONSTANTS ${constants}\n${comments}\n(* --mpcal Spec {\n${block}\n} *)\n====`;
}

describe('the checks of annotations', () => {
  it('change neither the verdict nor the states of a spec that keeps its types', async () => {
    const typed = await checked(queue, config);
    const plain = await checked(queue.replaceAll('* @', '* '), config);
    expect(typed.result).toBe('ok');
    expect([typed.distinct, plain.distinct]).toEqual([60, 60]);
  });

  it.each([
    [
      'tags |-> {}',
      'tags |-> {1}',
      'a read of ABroker.api: the value at .request.tags[1] is 1',
      'at api (Spec.tla:36:21)',
    ],
    [
      ':> NewJob',
      ':> [NewJob EXCEPT !.attempts = 3]',
      'a write to ABroker.jobs: the value at .a.attempts is 3',
      'type: Jobs (Spec.tla:33)',
    ],
    ['Twice(MaxAttempts)', '3', 'a write to AWorker.net: the value at .even is 3', '(Spec.tla:30:'],
    ['link[Broker]', 'link[7]', 'an index of AWorker.net: the value is 7', 'type: STRING'],
    ['next, 3)', 'next, 30)', 'the parameter ABroker.limit: the value is 30', 'at 30 (Spec.tla:51:'],
    ['report(log, limit)', 'limit := 0', 'the parameter ABroker.limit: the value is 0', '(Spec.tla:38:'],
    ['MaxAttempts: Nat', 'MaxAttempts: 0..1', 'MP216: Wrong type of MaxAttempts: the value is 2', ''],
    [
      'self: Workers',
      'self: {Broker}',
      'MP216: Wrong type of AWorker.self: the value is the model value w1',
      '',
    ],
    ['self: Workers', 'self: Broker', 'MP216: This type cannot be tested: Expected a set', ''],
    ['state: State', 'state: 1', 'MP215: 1 is not a set', ''],
  ])('catch %s turned into %s', async (from, to, problem, place) => {
    const message = await outcome(queue.replace(from, to), config);
    expect(message).toContain(problem);
    expect(message).toContain(place);
  });

  it.each([
    ['a read under a bound name', 'a: print {m[i][1] : i \\in {1}}', 'reads A.m: STRING', 'a read of A.m'],
    [
      'the second index',
      'a: m[1][1] := 0',
      'indices A.m: Nat \\X {2}',
      'an index of A.m: the value at [2] is 1',
    ],
    ['a value parameter that a procedure writes', 'a: call P(ref n)', 'values A.n: Nat', 'a write to A.n'],
  ])('cover %s', async (_, body, annotation, problem) => {
    const block = `procedure P(ref r) { p: r := -1; return }
archetype A(ref m[_][_], n) { ${body} }
variables grid = <<<<0>>>>;
process (Q = 1) == instance A(ref grid[_][_], 0);`;
    expect(await outcome(specWith([annotation], block), 'CONSTANTS Ids = 1 Nil = 1')).toContain(problem);
  });

  it('test the constants of a spec without an algorithm, also replaced ones', async () => {
    const spec =
      "---- MODULE Spec ----\nEXTENDS Integers\nCONSTANT N \\* @values N: Nat\nVARIABLE x\nLow == -1\nInit == x = N\nNext == x' = x\n====";
    expect(await outcome(spec, 'INIT Init NEXT Next CONSTANT N = 1')).toBe('ok');
    expect(await outcome(spec, 'INIT Init NEXT Next CONSTANT N <- Low')).toContain('N: the value is -1');
  });
});

describe('the types of locals and of procedures', () => {
  const block = `procedure Put(ref to, n) variables pair = <<n, n>>, late; { put: to := n; late := n; return }
procedure Outer(k) variables own = 0; { outer: call Put(ref own, k); back: return }
procedure Part(ref f[_]) { part: f[1] := f[1] + 4; return }
archetype A() variables x = 0, unset, list = <<1>>, pick \\in {1, 2}; {
  a: x := 1; call Put(ref unset, 2);
  b: call Outer(3);
  c: call Part(ref list[_]);
}
process (Q = 1) == instance A();`;
  const fitting = [
    'A.x: 0..1',
    'A.unset: {2}',
    'A.list: Seq(Nat)',
    'A.pick: 1..2',
    'Put.to: 2..3',
    'Put.n: 2..3',
    'Put.pair: Nat \\X Nat',
    'Put.late: Nat',
    'Outer.own: {0, 3}',
  ];
  const outcomeWith = (types: readonly string[], text = block): Promise<string> =>
    outcome(
      specWith(
        types.map((type) => `values ${type}`),
        text,
      ),
      'CONSTANTS Ids = 1 Nil = 1',
    );

  it('pass if they hold, although some locals start without a value', async () => {
    expect(await outcomeWith(fitting)).toBe('ok');
  });

  it.each([
    ['an initial value', 'A.x: {1}', 'the local A.x: the value is 0'],
    ['a chosen initial value', 'A.pick: {1}', 'the local A.pick: the value is 2'],
    ['an assignment', 'A.x: {0}', 'the local A.x: the value is 1'],
    ['a write through a reference', 'A.unset: STRING', 'a write to A.unset: the value is 2'],
    ['a write to a part', 'A.list: Seq(0..4)', 'a write to A.list: the value at [1] is 5'],
    ['an argument', 'Put.n: {2}', 'the parameter Put.n: the value is 3'],
    ["a procedure's initial value", 'Put.pair: Seq({2})', 'the local Put.pair: the value at [1] is 3'],
    ["a procedure's assignment", 'Put.late: {2}', 'the local Put.late: the value is 3'],
    ["a reference to a procedure's local", 'Outer.own: {0}', 'a write to Outer.own: the value is 3'],
    ["a procedure's ref parameter", 'Put.to: {2}', 'a write to Put.to: the value is 3'],
  ])('catch %s', async (_, type, problem) => {
    expect(await outcomeWith([type])).toContain(`Wrong type in ${problem}`);
  });

  it.each([
    ['a call', 'call Mid(ref p[_]); back: return', 'writes Top.p: {1}', 'a write to Top.p: the value is 2'],
    ['a tail call', 'call Mid(ref p[_]); return', 'reads Top.p: {1}', 'a read of Top.p: the value is 0'],
    ['two calls', 'call Mid(ref p[_]); return', 'indices Mid.q: {2}', 'an index of Mid.q: the value is 1'],
    ['a fitting call', 'call Mid(ref p[_]); return', 'values Top.p: 0..2', 'ok'],
    ['no call', 'p[1] := 1; return', 'writes Top.p: {1}', 'ok'],
  ])('follow a ref parameter through %s', async (_, body, annotation, expected) => {
    const text = `procedure Top(ref p[_]) { top: ${body} }
procedure Mid(ref q[_]) { mid: call Low(ref q[_]); return }
procedure Low(ref r[_]) { low: r[1] := r[1] + 2; return }
archetype A(ref m[_]) { a: call Top(ref m[_]); b: call Mid(ref m[_]) }
variables row = <<0>>;
process (Q = 1) == instance A(ref row[_]);`;
    expect(await outcome(specWith([annotation], text), 'CONSTANTS Ids = 1 Nil = 1')).toContain(expected);
  });

  it('hold in a procedure of plain PlusCal', async () => {
    const plain =
      'procedure P() variables n = 0; { p: n := n - 1; q: return }\nprocess (Q = 1) { a: call P() }';
    const text = specWith(['values P.n: Nat'], plain).replace('--mpcal', '--algorithm');
    expect(await outcome(text, 'CONSTANTS Ids = 1 Nil = 1')).toContain('the local P.n: the value is -1');
  });
});

describe('a model value', () => {
  it.each([
    ['of a set is a string', 'CHOOSE id \\in Ids : TRUE', ['writes A.out: STRING'], true],
    ['of a set is no integer', 'CHOOSE id \\in Ids : TRUE', ['writes A.out: Nat'], false],
    [
      'is an integer if its constant says so',
      'CHOOSE id \\in Ids : TRUE',
      ['writes A.out: {n \\in Nat : n > 0}', 'values Ids: SUBSET Nat'],
      true,
    ],
    [
      'is then no string',
      'CHOOSE id \\in Ids : TRUE',
      ['writes A.out: STRING', 'values Ids: SUBSET Nat'],
      false,
    ],
    ['that is a marker is no string', 'Nil', ['writes A.out: STRING'], false],
    ['that is a marker can be listed', 'Nil', ['writes A.out: STRING \\cup {Nil}'], true],
    ['of an annotated constant is no marker', 'Nil', ['writes A.out: STRING', 'values Nil: STRING'], true],
    ['that is a process id is no marker', 'self', ['writes A.out: STRING'], true],
    [
      'stays a string if its type says nothing',
      'self',
      ['writes A.out: STRING', 'values A.self: {Own}'],
      true,
    ],
    ['that is defaultInitValue is no string', 'out', ['writes A.out: STRING'], false],
  ])('%s', async (_, value, annotations, passes) => {
    const block = `archetype A(ref out) { a: out := ${value} }\nvariables x;\nprocess (P = Own) == instance A(ref x);`;
    const message = await outcome(
      specWith(annotations, block, 'Ids, Nil, Own'),
      'CONSTANTS Ids = {a, b} Nil = Nil Own = Own',
    );
    expect(message).toMatch(passes ? /^ok$/ : /Wrong type in a write to A.out/);
  });
});

it('validation tests the logged accesses, also those of procedures', () => {
  const block = `procedure P(ref r) { p: r := r - 1; return }
archetype A(ref n) { a: call P(ref n) }
variables x = 0;
process (Q = 1) == instance A(ref x);`;
  const logs = logsOf([
    { of: 'A(1)', step: 'a -> P.p' },
    { of: 'A(1)', step: 'P.p -> Done', does: ['read n = 0', 'write n = -1'] },
  ]);
  const validated = (set: string): ReturnType<typeof validateRun> =>
    validateRun(
      specOf('Spec', specWith([`values A.n: ${set}`], block), 'CONSTANTS Ids = 1 Nil = 1'),
      parsed(logs),
    );
  expect(validated('Int').result).toBe('conforms');
  expect(validated('Nat').differences[0]?.reasons[0]?.message).toContain('Wrong type in a write to A.n');
});
