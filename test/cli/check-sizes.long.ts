import { describe, expect, it } from 'vitest';
import { folderWith } from './check-spec.ts';
import { runIn } from './harness.ts';
import type { Outcome } from './harness.ts';

const times = (count: number, text: (number: number) => string, between = '\n'): string =>
  Array.from({ length: count }, (_, index) => text(index + 1)).join(between);

const moduleOf = (name: string, body: string): string => `---- MODULE ${name} ----\n${body}\n====\n`;

function check(body: string, config: string, files = {}, ...args: readonly string[]): Promise<Outcome> {
  const spec = moduleOf('Big', `EXTENDS Naturals, Sequences, TLC\n${body}`);
  return runIn(folderWith({ 'Big.tla': spec, 'Big.cfg': config, ...files }), 'check', 'Big.tla', ...args);
}

const plain = (definitions: string, next = "x' = x", init = 'x = 0'): string =>
  `VARIABLE x\n${definitions}\nInit == ${init}\nNext == ${next}`;
const behaviours = 'INIT Init NEXT Next\n';

describe('oversized input is refused with its size and place', () => {
  const macros = (first: string, next: (before: string) => string, count: number): string =>
    `(* --algorithm Big { variables x = 0;\nmacro m0(a) { ${first} }\n` +
    `${times(count, (i) => `macro m${i}(a) { ${next(`m${i - 1}`)} }`)}\n{ step: m${count}(x) } } *)`;

  it.each([
    ['calls', macros('assert a = 0', (m) => `${m}(a); ${m}(a)`, 30), /Big.tla:35:3: .* more than 100,000/],
    ['arguments', macros('x := a', (m) => `${m}(a + a)`, 30), /Big.tla:35:3: .* more than 100,000/],
    ['nesting', macros('x := a', (m) => `${m}(x)`, 101), /Big.tla:106:3: .* more than 100 macros/],
  ])('macros that multiply their %s', async (_, body, expected) => {
    const { code, error } = await check(body, '');
    expect([code, error]).toEqual([1, expect.stringMatching(expected)]);
    expect(error.match(/error MP/g)).toHaveLength(1);
  });

  const doubling = (first: string, next: (before: string) => string): string =>
    `A0(a) == ${first}\n${times(40, (i) => `A${i}(a) == ${next(`A${i - 1}`)}`)}`;
  const unfolds = /Big.tla:\d+:\d+: error MP109: Unfolding A\d+ .* 500,000/;

  it.each([
    [
      'actions',
      plain(
        doubling("x' = a", (a) => `${a}(a) \\/ ${a}(a)`),
        'A40(1)',
      ),
      '',
      unfolds,
    ],
    [
      'arguments of actions',
      plain(
        doubling("x' = a", (a) => `${a}(a + a)`),
        'A40(1)',
      ),
      '',
      unfolds,
    ],
    [
      'the arms of a CASE',
      plain(`F == CASE ${times(2001, (i) => `x = ${i} -> 0`, ' [] ')}`),
      '',
      /Big.tla:4:6: error MP109: This CASE has 2,001 arms, and the limit is 2,000/,
    ],
    [
      'a chain of actions',
      plain(`A0 == x' = x\n${times(5000, (i) => `A${i} == x = 0 /\\ A${i - 1}`)}`, 'A5000'),
      '',
      /Big.tla:5006:1: error MP109: Next ends a chain of 5,002 definitions[^]*hint: Shorten/,
    ],
    [
      'a chain of definitions',
      plain(`D0 == x\n${times(6000, (i) => `D${i} == D${i - 1}`)}`),
      '',
      /Big.tla:6004:1: error MP109: D6000 ends a chain of 6,001 definitions/,
    ],
    [
      'a list of choices',
      plain('', `\n${times(5000, () => " /\\ x' \\in {0}")}`),
      '',
      /Big.tla:7:2: error MP109: This list has 5,000 items[^]*hint: Use/,
    ],
    [
      'the values of a symmetry',
      plain('CONSTANT S\nSym == Permutations(S)'),
      `CONSTANT S = {${times(12, (i) => `m${i}`, ', ')}} SYMMETRY Sym`,
      /Permutations of 12 values[^]*Big.tla:5:8/,
    ],
    [
      'nested equivalences of temporal formulas',
      plain(`P == ${'('.repeat(30)}<>(x = 0)${times(30, (i) => ` <=> <>(x = ${i}))`, '')}`),
      'PROPERTY P',
      /Big.tla:4:\d+: error MP109: .* more than 10 levels of <=>/,
    ],
    [
      'the instances of a temporal formula',
      plain('P == \\A i \\in 1..300000 : <>(x = i)'),
      'PROPERTY P',
      /more than 200,000 instances.*1\.\.300000/,
    ],
  ])('%s', async (_, body, config, expected) => {
    const { code, error } = await check(body, behaviours + config);
    expect([code, error]).toEqual([1, expect.stringMatching(expected)]);
  });

  it('modules that each instantiate the previous one twice', async () => {
    const comment = `\\* ${'x'.repeat(50_000)}`;
    const files = Object.fromEntries(
      Array.from({ length: 31 }, (_, i) => {
        const instances = i === 0 ? comment : `A == INSTANCE M${i - 1}\nB == INSTANCE M${i - 1}`;
        return [`M${i}.tla`, moduleOf(`M${i}`, instances)];
      }),
    );
    const { code, error } = await check(plain('I == INSTANCE M30'), behaviours, files);
    expect([code, error]).toEqual([1, expect.stringMatching(/M\d+.tla:\d:15: .* too many instances/)]);
  });
});

describe('large input that TLC handles is checked', () => {
  const toggle = "x' = 1 - x";

  it.each([
    ['5,000 conjuncts', plain('', `\n /\\ ${toggle}\n${times(5000, (i) => ` /\\ x' # ${i + 1}`)}`)],
    [
      'a CASE action of 2,000 arms',
      plain('', `CASE ${times(2000, (i) => `x = ${2000 - i} -> ${toggle}`, ' [] ')}`),
    ],
    [
      'a chain of 3,000 definitions',
      plain(`D0 == 0\n${times(3000, (i) => `D${i} == D${i - 1} + 1`)}`, toggle, 'x = D3000 - 3000'),
    ],
  ])('%s', async (_, body) => {
    const { code, out } = await check(body, behaviours);
    expect([code, out]).toEqual([0, expect.stringContaining(' 2 distinct')]);
  });

  // Two of the eventualities hold. The chain holds if an even number do not.
  it.each([
    [7, 0],
    [8, 13],
  ])('%i nested equivalences of temporal formulas', async (levels, expected) => {
    const chain = `${'('.repeat(levels)}<>(x = 0)${times(levels, (i) => ` <=> <>(x = ${i}))`, '')}`;
    const body = `${plain(`P == ${chain}`, toggle)}\nSpec == Init /\\ [][Next]_x /\\ WF_x(Next)`;
    expect((await check(body, 'SPECIFICATION Spec PROPERTY P')).code).toBe(expected);
  });
});

describe('a counterexample is printed and written, whatever its values turn into', () => {
  it.each([
    ['{1, 2, 3, 4}', '{<<1, "done">>}'],
    ['{{1}, {2}}', '{{"a"}}'],
    ['[a |-> {1}]', '[a |-> {TRUE}]'],
    ['(0 :> 1)', '("a" :> 1)'],
    ['1..2000000000', '2..2000000000'],
    ['SUBSET (1..40)', '{{1}}'],
    ['{1}', 'Nat'],
    ['Seq({1})', '<<1>>'],
  ])('%s becomes %s', async (before, after) => {
    const next = `step = 0 /\\ step' = 1 /\\ x' = ${after}`;
    const body = plain('VARIABLE step\nEarly == step = 0', next, `step = 0 /\\ x = ${before}`);
    const files = ['--html', 'page.html', '--itf', 'trace.json', '--trace-tla', 'Found.tla'];
    const { code, out, error } = await check(body, `${behaviours}INVARIANT Early`, {}, ...files);
    expect([code, error]).toEqual([12, '']);
    expect(out).toContain('step: 0 -> 1');
  });
});
