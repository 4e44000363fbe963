import { describe, expect, it } from 'vitest';
import { Source, spanText } from '../../../compiler/source/index.ts';
import { parseModule } from '../../../compiler/syntax/index.ts';
import { brief, module, moduleProblems, unit } from './helpers.ts';
import { problemsOf } from '../analyze/helpers.ts';
import { printed } from './print.ts';

const shape = (text: string): string => printed(unit(text), Infinity);

describe('modules', () => {
  it('a module has a name and EXTENDS, and surrounding text is ignored', () => {
    const text =
      'prose with (* and " \n---- MODULE M1 ----\nEXTENDS Naturals, Sequences\n====\n(* never closed " `';
    const { value, diagnostics } = parseModule(new Source('M1.tla', text));
    expect(diagnostics.map(brief)).toEqual([]);
    expect([value.name.text, ...value.extends.map((name) => name.text)]).toEqual([
      'M1',
      'Naturals',
      'Sequences',
    ]);
  });

  it('a prefix operator definition can follow a name', () => {
    const { value, diagnostics } = parseModule(
      new Source('M1.tla', '---- MODULE M1 ----\nEXTENDS Naturals\n-. a == a\nVARIABLE v\n-. b == b\n===='),
    );
    expect(diagnostics.map(brief)).toEqual([]);
    expect(value.units.map((one) => one.kind)).toEqual([
      'operatorDefinition',
      'variables',
      'operatorDefinition',
    ]);
  });

  it.each([
    ['a definition in a LET', (names: string) => `A == LET One == 1 Many(${names}) == n0 IN One`],
    ['a definition', (names: string) => `A == 1 Many(${names}) == n0`],
    ['a function', (names: string) => `A == 1 many[${names} \\in {1}] == n0`],
  ])('%s can have any number of parameters after another definition', (_, write) => {
    const names = Array.from({ length: 300 }, (_unused, index) => `n${index}`).join(', ');
    expect(moduleProblems(write(names))).toEqual([]);
  });

  it('modules can be nested', () => {
    const { units } = module('---- MODULE Inner ----\nVARIABLE x\n====\nB == 1');
    expect(units.map((one) => one.kind)).toEqual(['nestedModule', 'operatorDefinition']);
  });

  it.each([
    'I == INSTANCE M WITH Op <- +\nB == 1',
    'I == INSTANCE M WITH + <- -\na ++ b == a',
    'INSTANCE M WITH a <- 1, + <- \\cup\nVARIABLE x',
    'I == LET J == INSTANCE M WITH + <- \\o IN J!Op\nB == 1',
  ])('a WITH clause can end with an operator: %j', (text) => {
    expect(module(text).units).toHaveLength(2);
  });

  it('separator lines are allowed between units', () => {
    expect(module('A == 1\n-----------\nB == 2').units).toHaveLength(2);
  });

  it('a file without a module is reported', () => {
    const { diagnostics } = parseModule(new Source('empty.tla', ''));
    expect(diagnostics.map(brief)).toEqual(['1:1 MP106 There is no module in empty.tla.']);
  });

  it('a module must end with equals signs', () => {
    const { diagnostics } = parseModule(new Source('open.tla', '---- MODULE M ----\nA == 1\n'));
    expect(diagnostics.map(brief)).toEqual([
      '2:6 MP103 Expected `====` at the end of the module, but the text ends here.',
    ]);
  });
});

describe('units', () => {
  it.each([
    [
      'CONSTANTS N, Op(_, _), _+_, -._, _^+',
      '(constants (constants: ((operatorParameter (arity: 0) (name: N)) (operatorParameter (arity: 2) (name: Op)) (operatorParameter (arity: 2) (name: +)) (operatorParameter (arity: 1) (name: -.)) (operatorParameter (arity: 1) (name: ^+)))))',
    ],
    ['VARIABLES await, process', '(variables (names: (await process)))'],
    ['INSTANCE M', '(instance (module: M))'],
    [
      'LOCAL INSTANCE M WITH a <- 1',
      '(instance local (module: M) (substitutions: ((substitution (name: a) (value: 1)))))',
    ],
    ['I == INSTANCE M', '(instanceDefinition (module: M) (name: I))'],
    ['ASSUME N > 0', '(assume (body: (> N 0)))'],
    ['AXIOM Positive == N > 0', '(assume (body: (> N 0)) (name: Positive))'],
    ['RECURSIVE F(_)', '(recursive (operators: ((operatorParameter (arity: 1) (name: F)))))'],
    ['LOCAL A == 1', '(operatorDefinition (body: 1) (fixity: "name") local (name: A))'],
    [
      'f[x, y \\in S] == x',
      '(functionDefinition (body: x) (bounds: ((bound (patterns: (x y)) (set: S)))) (name: f))',
    ],
    [
      'a \\oplus b == a',
      '(operatorDefinition (body: a) (fixity: "infix") (name: (+)) (params: ((operatorParameter (arity: 0) (name: a)) (operatorParameter (arity: 0) (name: b)))))',
    ],
    [
      '-. a == a',
      '(operatorDefinition (body: a) (fixity: "prefix") (name: -.) (params: ((operatorParameter (arity: 0) (name: a)))))',
    ],
    [
      'a^# == a',
      '(operatorDefinition (body: a) (fixity: "postfix") (name: ^#) (params: ((operatorParameter (arity: 0) (name: a)))))',
    ],
    ['A ≜ 1', '(operatorDefinition (body: 1) (fixity: "name") (name: A))'],
  ])('%s', (text, expected) => {
    expect(shape(text)).toBe(expected);
  });
});

describe('theorems and proofs', () => {
  it('theorems and proofs are skipped up to the next unit', () => {
    const { units } = module(`THEOREM Main ==
  ASSUME NEW x \\in S
  PROVE x = 1
<1>1. x = 1
  BY DEF F
<1>2. DEFINE y == 2
<1> QED
  BY <1>1, <1>2
LEMMA A => B
PROOF OBVIOUS
USE DEF F
Next(a,
     b) == a
THEOREM Foo
CONSTANT N`);
    expect(units.map((one) => one.kind)).toEqual([
      'skipped',
      'skipped',
      'skipped',
      'operatorDefinition',
      'skipped',
      'constants',
    ]);
  });
});

describe('the comment before a definition', () => {
  const commentOf = (text: string): string | undefined => {
    const found = module(text).units.find((one) => one.kind === 'operatorDefinition');
    return found?.kind === 'operatorDefinition' ? found.comment : undefined;
  };

  it.each([
    ['a line comment', '\\* What A is.\nA == 1', 'What A is.'],
    ['several line comments', '\\* What\n\\* A is.\nA == 1', 'What\nA is.'],
    ['a block comment', '(* What A is. *)\nA == 1', 'What A is.'],
    ['a box', '(*******)\n(* What *)\n(* A is *)\n(*******)\nA == 1', 'What\nA is'],
    ['a comment of a local definition', '\\* What A is.\nLOCAL A == 1', 'What A is.'],
  ])('a definition keeps its comment: %s', (_, text, expected) => {
    expect(commentOf(text)).toBe(expected);
  });

  it.each([
    ['is separated by an empty line', '\\* About something.\n\nA == 1'],
    ['ends the line of something else', 'CONSTANT N \\* the number\nA == 1'],
    ['is an algorithm', '(* --algorithm X { { skip } } *)\nA == 1'],
    ['is a marker', '\\* BEGIN TRANSLATION\n\\* END TRANSLATION\nA == 1'],
  ])('a comment is not attached if it %s', (_, text) => {
    expect(commentOf(text)).toBeUndefined();
  });
});

describe('translation markers', () => {
  it('any text between translation markers is skipped', () => {
    const { units, translation } = module(
      '(* --algorithm A { { skip } } *)\n\\* BEGIN TRANSLATION (chksum)\n(* " open\nX == \n\\* END TRANSLATION\nA == 1',
    );
    expect(units).toHaveLength(2);
    expect(translation && spanText(translation)).toBe('(* " open\nX == \n');
  });

  it('an unrecognised algorithm is reported despite translation markers', () => {
    const text =
      '---- MODULE A ----\n(* —algorithm A { { skip } } *)\n\\* BEGIN TRANSLATION\nX == 1\n\\* END TRANSLATION\n====';
    const { value, diagnostics } = parseModule(new Source('A.tla', text));
    expect([value.units.length, diagnostics.map(({ code }) => code)]).toEqual([1, ['MP103']]);
  });

  it('a misspelt algorithm keyword is reported, but prose is not', () => {
    const codes = (comment: string): readonly string[] => {
      const { diagnostics } = parseModule(new Source('A.tla', `---- MODULE A ----\n(* ${comment} *)\n====`));
      return diagnostics.map(({ code }) => code);
    };
    expect(codes('--mpcla Toast { archetype B() { l: skip } }')).toEqual(['MP103']);
    expect(codes('--fair algoritmh Toast variables x = 0;')).toEqual(['MP103']);
    expect(codes('--see the process --note that variables')).toEqual([]);
  });

  it('without an algorithm, the text between the markers is parsed as units', () => {
    const { units } = module('\\* BEGIN TRANSLATION\nX == 1\n\\* END TRANSLATION\nA == X');
    expect(units.map((one) => one.kind)).toEqual(['operatorDefinition', 'operatorDefinition']);
  });

  it('PlusCal markers can be inside the MPCal comment', () => {
    const { units, pluscalTranslation } = module(`(*
--mpcal A { archetype B() { l: skip; } }
\\* BEGIN PLUSCAL TRANSLATION
--algorithm A { ( { *) "
\\* END PLUSCAL TRANSLATION
*)
A == 1`);
    expect(units.map((one) => one.kind)).toEqual(['algorithmUnit', 'operatorDefinition']);
    expect(pluscalTranslation && spanText(pluscalTranslation)).toBe('--algorithm A { ( { *) "\n');
  });

  it('translation markers can enclose nothing', () => {
    const { translation } = module('\\* BEGIN TRANSLATION\n\\* END TRANSLATION');
    expect(translation && spanText(translation)).toBe('');
  });

  it.each([
    [
      '\\* END TRANSLATION\n\\* BEGIN TRANSLATION',
      '2:1 MP107 END TRANSLATION has no BEGIN TRANSLATION before it.',
    ],
    ['\\* BEGIN TRANSLATION', '2:1 MP107 BEGIN TRANSLATION has no matching END TRANSLATION.'],
    [
      '\\* BEGIN TRANSLATION\n\\* BEGIN TRANSLATION\n\\* END TRANSLATION',
      '2:1 MP107 BEGIN TRANSLATION has no matching END TRANSLATION.',
    ],
    [
      '\\* BEGIN PLUSCAL TRANSLATION',
      '2:1 MP107 BEGIN PLUSCAL TRANSLATION has no matching END PLUSCAL TRANSLATION.',
    ],
    [
      '\\* BEGIN TRANSLATION\n\\* END TRANSLATION\n\\* BEGIN TRANSLATION\n\\* END TRANSLATION',
      '4:1 MP107 There is a second pair of markers for the TLA+ translation.',
    ],
  ])('misordered markers are an error: %j', (text, expected) => {
    expect(moduleProblems(text)).toEqual([expected]);
  });
});

describe('errors in modules', () => {
  it('each syntax error is reported once, and names stay defined', () => {
    const text = `EXTENDS Naturals,
CONSTANT N
F(x) == x +
G == {1, 2
H == IF a THEN b
I == a = b = c
J == "abc
K == 1
L = 2
VARIABLE
M == /\\ (1 +
2) = 3
N == LET a == 1 b == 2 a + b`;
    expect(moduleProblems(text)).toEqual([
      '2:17 MP103 Expected the name of a module after this.',
      '4:11 MP103 Expected an expression after this.',
      '5:10 MP103 Expected `}` after this.',
      '6:16 MP103 Expected `ELSE` (an IF expression needs both branches) after this.',
      '7:12 MP104 `=` is not associative, so this chain is ambiguous.',
      '8:6 MP102 This string is never closed.',
      '10:3 MP103 Expected `==`, but found `=`.',
      '11:1 MP103 Expected the name of a variable after this.',
      '13:1 MP105 Expected an expression, but `2` is not indented past the bullet of its list.',
      '14:24 MP103 Expected `IN` after the definitions of LET, but found `a`.',
    ]);
    const { value } = parseModule(new Source('Test.tla', `---- MODULE Test ----\n${text}\n====`));
    const names = value.units.flatMap((one) => (one.kind === 'operatorDefinition' ? [one.name.text] : []));
    expect(names).toEqual(['F', 'G', 'H', 'I', 'J', 'K', 'M', 'N']);
  });

  it('a second algorithm is reported', () => {
    const two = '(* --algorithm A { { skip } } *)\n(* --algorithm B { { skip } } *)';
    expect(moduleProblems(two)).toEqual(['3:4 MP103 A module can contain only one algorithm.']);
  });

  it('a comment that mentions algorithms causes no error', () => {
    expect(moduleProblems('(* the --algorithm below is fine *)\n(* --algorithm B { { skip } } *)')).toEqual(
      [],
    );
  });
});

it('does not take the algorithm of the first module for an unread one of the second', () => {
  const first = '---- MODULE M ----\nEXTENDS N\n(* --algorithm M { { a: skip } } *)\n====';
  expect(problemsOf(`${first}\n---- MODULE N ----\n====`).map(({ code }) => code)).not.toContain('MP103');
});
