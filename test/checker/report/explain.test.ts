import { describe, expect, it } from 'vitest';
import { checkModel } from '../../../checker/check.ts';
import { prepareModel } from '../../../checker/prepare.ts';
import { explained as explainedReport } from '../../../checker/report/explain.ts';
import type { ExplainedPart, Explanation } from '../../../checker/report/explanation.ts';
import { explainedVerdict } from '../../../checker/report/explanation-text.ts';
import { Source } from '../../../compiler/index.ts';
import { checked } from '../checked.ts';

async function explained(
  text: string,
  invariant?: string,
  property?: string,
): Promise<Explanation | undefined> {
  const { value, diagnostics } = prepareModel({
    source: new Source('Spec.tla', `---- MODULE Spec ----\nEXTENDS Integers, Sequences\n${text}\n====\n`),
    findModule: () => undefined,
    config: undefined,
    invariants: invariant === undefined ? [] : [invariant],
    properties: property === undefined ? [] : [property],
  });
  if (value === undefined) throw new Error(diagnostics.map(({ message }) => message).join('\n'));
  return explainedReport(value, (await checkModel(value)).report);
}

/** `text: name = value, ...` */
function shown({ text, value, values }: ExplainedPart): string {
  const read = values.map((named) => `${named.name} = ${named.value}`).join(', ');
  return `${text}${value ? ' is TRUE' : ''}: ${read}`;
}

describe('a violated invariant is explained by the part that is false', () => {
  const algorithm = `(* --algorithm A { variables x = 0, queue = <<>>, f = [i \\in 1..3 |-> 0];
  { a: x := 3; queue := <<1, 2>>; f[2] := 5 } } *)
Small(i) == f[i] <= 2
Ordered == \\A <<i, j>> \\in {<<1, 2>>, <<2, 3>>} : f[i] <= f[j]
`;

  it.each([
    ['the conjunct', '/\\ x >= 0 /\\ x < 2 /\\ queue = <<>>', 'x < 2: x = 3'],
    ['the consequent', 'x > 0 => queue = <<>>', 'queue = <<>>: queue = <<1, 2>>'],
    ['the first element', '\\A i \\in 1..3 : f[i] < 4', 'f[i] < 4: i = 2, f[i] = 5'],
    ['elements of tuples, in a definition', 'Ordered', 'f[i] <= f[j]: i = 2, j = 3, f[i] = 5, f[j] = 0'],
    ['a definition with an argument', '\\A k \\in 1..2 : Small(k)', 'f[i] <= 2: k = 2, f[i] = 5, i = 2'],
    ['the branch', 'IF x = 3 THEN Len(queue) = 0 ELSE TRUE', 'Len(queue) = 0: Len(queue) = 2'],
    ['the case', 'CASE x = 0 -> TRUE [] x = 3 -> x = 4', 'x = 4: x = 3'],
    ['names of a LET', 'LET n == Len(queue) IN n < 2', 'n < 2: n = 2'],
    ['a negated formula', '~ \\E i \\in 1..3 : f[i] = 5', 'f[i] = 5 is TRUE: i = 2, f[i] = 5'],
    ['a whole disjunction', 'x = 1 \\/ x = 0', 'x = 1 \\/ x = 0: x = 3'],
    [
      'a formula that binds names',
      'LET two == {i \\in 1..3 : \\E j \\in {i} : f[j] = x} IN x = 0 \\/ (LET n == x IN n = 1)',
      'LET two == {i \\in 1..3 : \\E j \\in {i} : f[j] = x} IN x = 0 \\/ (LET n == x IN n = 1): x = 3',
    ],
    [
      'a quantifier without a witness',
      '\\E i \\in 1..3 : f[i] = x',
      '\\E i \\in 1..3 : f[i] = x: f = <<0, 5, 0>>, x = 3',
    ],
  ])('the explanation shows %s', async (_, invariant, expected) => {
    const part = (await explained(algorithm, invariant))?.falsePart;
    expect(part && shown(part)).toBe(expected);
  });
});

it.each([
  ['an assumption', 'ASSUME 1 < 2 /\\ \\A i \\in 1..3 : i < 3', undefined, 'i < 3: i = 3'],
  ['a state property', 'Safe == TRUE /\\ [](x >= 0 /\\ x < 1)', 'Safe', 'x < 1: x = 1'],
  ['an action property', "Same == [][x' = x]_x", 'Same', "x' = x: x' = 1, x = 0"],
  ['a part of a step', "Up == [][x' > x /\\ x' < 1]_x", 'Up', "x' < 1: x' = 1"],
  [
    'a step of a definition',
    "Keep == x' = x\nSame == x = 0 /\\ [][Keep]_<<x, pc>>",
    'Same',
    "x' = x: x' = 1, x = 0",
  ],
  ['a liveness property', 'Ends == <>(x = 2)', 'Ends', undefined],
])('%s is explained if a single state or step violates it', async (_, definition, property, expected) => {
  const text = `(* --algorithm A { variables x = 0; { a: x := 1 } } *)\n${definition}`;
  const part = (await explained(text, undefined, property))?.falsePart;
  expect(part && shown(part)).toBe(expected);
});

describe('a deadlock is explained by what each process waits for', () => {
  async function waits(text: string): Promise<readonly string[]> {
    const explanation = await explained(text);
    return (explanation?.waiting ?? []).map(({ process, self, label, waitsFor }) => {
      const reasons = waitsFor.map(
        (wait) => `${wait.kind} ${shown(wait)}${wait.attempts > 1 ? ` x${wait.attempts}` : ''}`,
      );
      return `${process}(${self ?? ''}) ${label}: ${reasons.join('; ')}`;
    });
  }

  it.each([
    [
      'in an algorithm without processes',
      '(* --algorithm A { variables bus = FALSE, n = 1; { wait: await n > 0 /\\ bus; } } *)',
      ['A() wait: await bus: bus = FALSE'],
    ],
    [
      'in several processes, omitting finished ones',
      `(* --algorithm A { variables x = 0;
  process (P \\in 1..2) variable y = self; { p: await x = y; skip }
  process (Q = 3) { q: x := 0 } } *)`,
      ['P(1) p: await x = y: x = 0, y = 1', 'P(2) p: await x = y: x = 0, y = 2'],
    ],
    [
      'after earlier statements of the step',
      '(* --algorithm A { variables x = 0; { a: x := 1; await x = 0 } } *)',
      ['A() a: await x = 0: x = 1'],
    ],
    [
      'in each branch',
      '(* --algorithm A { variables x = 0; { a: either { await x = 1 } or { await x = 2 } } } *)',
      ['A() a: await x = 1: x = 0; await x = 2: x = 0'],
    ],
    [
      'for any choice, and with an empty set',
      `(* --algorithm A { variables x = 0, s = {};
  process (P = 1) { p: with (m \\in 1..3) { await x = m } }
  process (Q = 2) { q: with (m \\in s) { x := m } } } *)`,
      ['P(1) p: await x = m: x = 0, m = 1 x3', 'Q(2) q: with s: s = {}'],
    ],
    [
      'in a procedure',
      `(* --algorithm A { variables x = 0;
  procedure take(n) { t: await x = n; return }
  { a: call take(7) } } *)`,
      ['A() t: await x = n: x = 0, n = 7'],
    ],
    [
      'in a definition of the algorithm',
      `(* --algorithm A { variables x = 0; define { Ready == x > 0 } { a: await Ready } } *)`,
      ['A() a: await x > 0: x = 0'],
    ],
    [
      'in a mapping macro',
      `(* --mpcal A {
  mapping macro Channel { read { await Len($variable) > 0; yield Head($variable) } write { yield Append($variable, $value) } }
  archetype Reader(ref channel) variables m; { r: m := channel }
  variables wire = <<>>;
  process (R = 1) == instance Reader(ref wire) mapping wire via Channel } *)`,
      ['R(1) r: await Len($variable) > 0: wire = <<>>, Len($variable) = 0'],
    ],
    [
      'for an element, in a mapping macro',
      `(* --mpcal A {
  mapping macro Slot { read { yield $variable } write { await $variable = 0; yield $value } }
  archetype Writer(ref slots[_]) { w: slots[self] := 1; slots[3] := self }
  variables store = [i \\in 1..3 |-> i \\div 3];
  process (W \\in 1..2) == instance Writer(ref store[_]) mapping store[_] via Slot } *)`,
      [
        'W(1) w: await $variable = 0: store[3] = 1, $variable = 1',
        'W(2) w: await $variable = 0: store[3] = 1, $variable = 1',
      ],
    ],
  ])('blocking conditions are shown %s', async (_, text, expected) => {
    expect(await waits(text)).toEqual(expected);
  });
});

describe('a violated temporal property is explained by its false conjunct', () => {
  const spec = `VARIABLE x
Init == x = 1
Next == x' = 3 - x
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
Seen(n) == []<>(x = n)`;

  it.each([
    ['\\A n \\in 1..3 : Seen(n)', '[]<>(x = n): n = 3'],
    ['\\A m \\in 1..2, n \\in 1..2 : x = m ~> x = m + n', 'x = m ~> x = m + n: m = 1, n = 2'],
    ['[](\\A n \\in 1..3 : x = 2 => <>(x = n))', 'x = 2 => <>(x = n): n = 3'],
    ['<>(x = 2) /\\ <>(x = 4)', '<>(x = 4): '],
    ['~\\E n \\in 1..3 : <>[](x # n)', '<>[](x # n) is TRUE: n = 3'],
    ['~<>(\\E n \\in 1..3 : [](x # n))', '[](x # n) is TRUE: n = 3'],
    ['<>(x = 4)', undefined],
    ['\\A n \\in 2..3 : [](x # 5 - n)', 'x # 5 - n: n = 3, x = 2'],
    ['Init /\\ \\A n \\in 2..3 : n > 2 => [](x < n - 1)', 'x < n - 1: n = 3, x = 2'],
    ["\\A n \\in 1..2 : [][x' < 2]_<<n = 2 /\\ x = 1>>", "x' < 2: n = 2, x' = 2"],
  ])('%s', async (property, expected) => {
    const part = (await explained(spec, undefined, property))?.falsePart;
    expect(part && shown(part)).toBe(expected);
  });
});

it('every invariant that the last state violates is named, and one without a value is left out', async () => {
  const spec = `---- MODULE Spec ----\nEXTENDS Integers\nVARIABLE x\nInit == x = 1\nNext == x' = 0\n====`;
  const invariants = ['x > 0', '1 \\div x = 1', 'x < 2', 'x = 1'];
  const { explanation } = await checked(spec, '', { invariants });
  expect(explanation?.alsoViolated).toEqual(['x = 1']);
  expect(explanation?.falsePart?.place.file).toBe('--inv');
});

it.each([
  [
    'print c + c',
    'Channel',
    /another value from c +Spec.tla:6:52\n +wire = .*<<7>>.*\n +The step reads it twice/,
  ],
  ['print c; b: print c', 'Channel', /a value from c +Spec.tla:6:60\n +wire = .*<<>>.*$/],
  ['c := 1; c := 2', 'Channel', /room for c := 2 .*\n +wire = .*<<7>>.*\n +The step writes it twice/],
  ['print c + c', 'Own', /another value from c .*\n +wire = .*<<7>>/],
  ['x := 1; await x = 0', 'Channel', /x = 1\n +These values include the step's own assignments to x/],
])('a deadlock at `%s` via %s is told in terms of the spec and its state', async (body, macro, expected) => {
  const explanation = await explained(`, Resources
(* --mpcal A {
mapping macro Own { read { await $variable.values # <<>>; $variable.values := <<>>; yield 7 } write { yield $value } }
archetype R(ref c) variables x = 0; { a: ${body} }
variables wire = [NewChannel(2) EXCEPT !.values = <<7>>];
process (P = 1) == instance R(ref wire) mapping wire via ${macro} } *)`);
  expect(explainedVerdict('', explanation)).toMatch(expected);
});
