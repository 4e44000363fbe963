import { describe, expect, it } from 'vitest';
import { codes, meanings, moduleOf, resolve, shown } from './helpers.ts';
import { withoutMessages } from '../without-messages.ts';

const problems = (units: string, extending?: string): readonly string[] =>
  shown(resolve(moduleOf(units, extending)).diagnostics);

describe('names in expressions', () => {
  it('operators of extended standard modules resolve', () => {
    const resolved = resolve(moduleOf('A == 1 ‹+› ‹Len›(<<2>>)'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['standard +', 'standard Len']);
  });

  it('built-in operators have no symbol', () => {
    expect(meanings(resolve(moduleOf('A == {1} ‹\\cup› {2} ‹=› {}')))).toEqual([]);
  });

  it('an unknown standard operator suggests the module to extend', () => {
    const { diagnostics } = resolve(moduleOf('A == 1 + 2', 'Sequences'));
    expect(codes(diagnostics)).toEqual(['MP201 «+»']);
    expect(diagnostics[0]?.hint).toBe('Add Naturals to EXTENDS.');
  });

  it('a misspelt name gets a suggestion', () => {
    const { diagnostics } = resolve(moduleOf('Quorum == 1\nA == Quorm'));
    expect(codes(diagnostics)).toEqual(['MP201 «Quorm»']);
    expect(diagnostics[0]?.hint).toBe('Did you mean Quorum?');
  });

  it('a name refers to its innermost binding', () => {
    const resolved = resolve(moduleOf('A(x) == \\E y \\in ‹x› : [z \\in {‹y›} |-> <<‹x›, ‹y›, ‹z›>>]'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual([
      'parameter x 3:3',
      'bound y 3:12',
      'parameter x 3:3',
      'bound y 3:12',
      'bound z 3:23',
    ]);
  });

  it('a tuple pattern binds its names', () => {
    const resolved = resolve(moduleOf('A(S) == {‹a› + ‹b› : <<a, b>> \\in S}'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['bound a 3:20', 'bound b 3:23']);
  });

  it('a bound name is not visible in its own set', () => {
    expect(problems('A == \\A x \\in x : TRUE')).toEqual(['MP201 «x»: x is not defined.']);
  });

  it('an unbounded quantifier binds its names', () => {
    expect(problems('A == \\A x, y : x = y')).toEqual([]);
  });

  it('a LET definition sees the earlier ones', () => {
    const resolved = resolve(moduleOf('A == LET x == 1 y == ‹x› + 1 IN ‹x› + ‹y›'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['operator x 3:10', 'operator x 3:10', 'operator y 3:17']);
  });

  it('a LET definition is not visible outside the LET', () => {
    expect(withoutMessages(problems('A == (LET x == 1 IN x) + x'))).toEqual(['MP201 «x»']);
  });

  it('a LAMBDA binds its parameters', () => {
    const resolved = resolve(moduleOf('A(s) == SelectSeq(s, LAMBDA e : ‹e› > 1)'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['parameter e 3:29']);
  });

  it('a recursive function is visible in its own body', () => {
    const resolved = resolve(moduleOf('f[n \\in Nat] == IF n = 0 THEN 1 ELSE ‹f›[n - 1]'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['function f 3:1']);
  });

  it('an operator is not visible in its own body', () => {
    expect(withoutMessages(problems('F(n) == F(n)'))).toEqual(['MP201 «F»']);
  });

  it('a RECURSIVE operator is visible before its definition', () => {
    const resolved = resolve(moduleOf('RECURSIVE E(_), O(_)\nE(n) == ‹O›(n)\nO(n) == ‹E›(n)'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['operator O 5:1', 'operator E 4:1']);
    expect(
      resolved.spec.operators.map((operator) => operator.kind === 'operator' && operator.recursive),
    ).toEqual([true, true]);
  });

  it('a RECURSIVE operator in a LET is visible before its definition', () => {
    expect(problems('A == LET RECURSIVE F(_) F(n) == F(n) IN F(1)')).toEqual([]);
  });

  it('a user-defined infix operator resolves to its definition', () => {
    const resolved = resolve(moduleOf('a ## b == a + b\nA == 1 ‹##› 2'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['operator ## 3:3']);
  });

  it('an operator passed as an argument resolves', () => {
    const resolved = resolve(
      moduleOf('Ap(Op(_, _), x) == ‹Op›(x, x)\nPlus(a, b) == a + b\nA == Ap(‹+›, 1) = Ap(‹Plus›, 1)'),
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['parameter Op 3:4', 'standard +', 'operator Plus 4:1']);
  });

  it('constant operators resolve', () => {
    expect(problems('CONSTANT Near(_, _)\nA == Near(1, 2)')).toEqual([]);
  });

  it('higher-order standard operators accept operator arguments', () => {
    expect(problems('A(s, x) == SelectSeq(s, x)')).toEqual([
      'MP207 «x»: An operator with 1 argument is expected here, but parameter x is a value.',
    ]);
  });

  it('syntax errors cause no follow-on name errors', () => {
    expect(
      codes(resolve(moduleOf('A == 1 + )\nB == 2')).diagnostics).filter((code) => code.startsWith('MP2')),
    ).toEqual([]);
  });

  it('defaultInitValue is always known', () => {
    const resolved = resolve(moduleOf('A == ‹defaultInitValue›'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['translation defaultInitValue']);
  });
});

describe('arity', () => {
  it.each([
    ['A == Len(<<1>>, <<2>>)', 'MP202 «Len»: Operator Len takes 1 argument, but 2 are given.'],
    ['A == Len', 'MP202 «Len»: Operator Len takes 1 argument, but none is given.'],
    ['F(a, b) == a\nA == F(1)', 'MP202 «F»: Operator F takes 2 arguments, but 1 is given.'],
    ['CONSTANT C\nA == C(1)', 'MP202 «C»: Constant C takes no arguments, but 1 is given.'],
    ['A == \\E x \\in {1} : x(1)', 'MP202 «x»: x takes no arguments, but 1 is given.'],
    [
      'Ap(Op(_, _)) == Op(1, 2)\nA == Ap(LAMBDA x : x)',
      'MP207 «LAMBDA x : x»: An operator with 2 arguments is expected here, but this LAMBDA takes 1.',
    ],
    [
      'Ap(Op(_)) == Op(1)\nA == Ap( + )',
      'MP207 «+»: An operator with 1 argument is expected here, but + takes 2.',
    ],
    [
      'Ap(Op(_)) == Op(1)\nA == Ap(3)',
      'MP207 «3»: An operator with 1 argument is expected here, but this is a value.',
    ],
    ['A(x) == x\nB == A( + )', 'MP207 «+»: + is an operator, but a value is expected here.'],
  ])('a wrong arity is reported: %s', (units, problem) => {
    expect(problems(units)).toEqual([problem]);
  });

  it('a definition must match the arity of its RECURSIVE declaration', () => {
    expect(problems('RECURSIVE F(_)\nF(a, b) == a')).toEqual([
      'MP202 «F»: F is declared RECURSIVE with 1 argument, but defined with 2.',
    ]);
  });
});

describe('duplicates', () => {
  it.each([
    ['A == 1\nA == 2', 'A'],
    ['A == LET x == 1 x == 2 IN x', 'x'],
    ['A(x, x) == 1', 'x'],
    ['CONSTANT C\nA == \\E C \\in {1} : TRUE', 'C'],
    ['A(x) == \\E x \\in {1} : TRUE', 'x'],
  ])('a duplicate name is reported: %s', (units, name) => {
    expect(problems(units)).toEqual([`MP203 «${name}»: ${name} is already defined.`]);
  });

  it('redefining a standard operator names its module', () => {
    expect(problems('Len == 1')).toEqual([
      'MP203 «Len»: Len is already defined: module Sequences defines it.',
    ]);
  });

  it('a duplicate operator symbol is found under any spelling', () => {
    expect(problems('A == LET a \\oplus b == a IN 4 \\oplus 3', 'Bags')).toEqual([
      'MP203 «\\oplus»: (+) is already defined: module Bags defines it.',
    ]);
  });

  it('a duplicate shows both definitions', () => {
    const { diagnostics } = resolve(moduleOf('A == 1\nA == 2'));
    expect(diagnostics[0]?.related.map(({ span }) => span.source.positionAt(span.start).line)).toEqual([3]);
  });

  it('separate scopes can reuse a name', () => {
    expect(
      problems('A == (\\E x \\in {1} : TRUE) /\\ (\\E x \\in {2} : TRUE)\nB(x) == x\nC(x) == x'),
    ).toEqual([]);
  });
});

describe('RECURSIVE', () => {
  it('a RECURSIVE declaration needs a definition', () => {
    expect(problems('RECURSIVE F(_)\nA == 1')).toEqual([
      'MP206 «F»: F is declared RECURSIVE but not defined.',
    ]);
  });

  it('a RECURSIVE declaration in a LET needs a definition there', () => {
    expect(withoutMessages(problems('A == LET RECURSIVE F(_) IN 1'))).toEqual(['MP206 «F»']);
  });
});
