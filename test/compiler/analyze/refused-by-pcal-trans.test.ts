import { describe, expect, it } from 'vitest';
import { moduleOf } from '../resolve/helpers.ts';
import { listed, problemsOf } from './helpers.ts';

/** The source text of each construct that pcal.trans rejects. */
const refused = (algorithm: string, after = '', before = ''): readonly string[] =>
  listed(
    problemsOf(moduleOf(`${before}\n(* --algorithm A ${algorithm} *)\n${after}`)).filter(
      ({ code, severity }) => code === 'MP908' || severity === 'error',
    ),
  ).map((line) => /«(.*)»/s.exec(line)?.[1] ?? line);

describe('syntax that pcal.trans rejects', () => {
  it.each([
    ['variables after define', '{ define { Two == 2 } variables n = 0; { a: n := Two } }', 'variables'],
    ['variables in two sections', '{ variable m = 0; variable n = m; { a: n := m } }', 'variable'],
    ['a macro after a procedure', '{ procedure P() { p: return } macro M() { skip } { a: M() } }', 'macro'],
    [
      'a procedure after a process',
      'process P = 1 begin a: call Q(); end process procedure Q() begin q: return; end procedure end algorithm',
      'procedure',
    ],
    ['variables without a separator', '{ variables m n; { a: n := m } }', 'm'],
    ['a statement directly after a block', '{ { a: if (TRUE) { skip } skip } }', '}'],
    ['a label directly after a block', '{ { a: while (FALSE) { skip } b: skip } }', '}'],
    ['a comma before the semicolon after variables', '{ variables n = 0, ; { a: n := 1 } }', ';'],
    ['a process without parentheses in C syntax', '{ process P = 1 { a: skip } }', 'P'],
    [
      'a process with parentheses in P syntax',
      'process (P = 1) begin a: skip; end process end algorithm',
      '(',
    ],
    ['with without parentheses in C syntax', '{ { a: with x = 1 { skip } } }', 'x = 1'],
    ['with with parentheses in P syntax', 'begin a: with (x = 1) do skip; end with end algorithm', '('],
    ['with without statements', 'begin a: with x = 1 do end with end algorithm', 'do'],
    ['if without statements', '{ { a: if (TRUE) {} else { skip } } }', '{'],
    ['a branch without statements', 'begin a: either skip; or end either end algorithm', 'or'],
    ['a loop without statements', '{ { a: while (FALSE) {} } }', '{'],
    [
      'return after a call in braces',
      '{ procedure P() { p: { call P() }; return } { a: call P() } }',
      'return',
    ],
    [
      'a tail call in a macro',
      '{ macro M() { call P(); return } procedure P() { p: M() } { a: call P() } }',
      'M()',
    ],
    [
      'return after an assignment to a local of another procedure',
      '{ procedure P() variable n = 0; { p: return } procedure Q() { q: n := 1; return } { a: call P(); b: call Q() } }',
      'return',
    ],
    [
      'a second assignment in a with, without labels',
      '{ variable n = 0; { n := 1; with (m = 2) n := m } }',
      'with (m = 2) n := m',
    ],
    [
      'return after a call without braces',
      '{ procedure P() { if (FALSE) call P(); return } { call P() } }',
      'return',
    ],
    ['fair before a body', '{ fair { a: skip } }', 'fair'],
    ['an assignment after another in one step', '{ variable n = 0; { a: n := 1; n := 2 } }', 'n'],
    [
      'return after an assignment to a local',
      '{ procedure P() variable n = 0; { p: n := 1; return } { a: call P() } }',
      'return',
    ],
    [
      'a call after an assignment to its parameter',
      '{ procedure P(n = 0) { p: n := 1; call P(n); q: return } { a: call P(1) } }',
      'call P(n)',
    ],
    ['no body', '{ variable n = 0; }', 'A'],
    ['either with one branch', 'begin a: either skip; end either; end algorithm', 'either skip; end either'],
    ['a macro above one that it uses', '{ macro M() { N() } macro N() { skip } { a: M() } }', 'N'],
    ['a value for a macro parameter', '{ macro M(n = 1) { skip } { a: M(1) } }', 'n = 1'],
    [
      'a local of a procedure from a set',
      '{ procedure P() variable n \\in {1}; { p: n := 1; r: return } { a: call P() } }',
      'n \\in {1}',
    ],
    [
      'locals in two sections',
      '{ process (P = 1) variable m = 1; variable n = m; { a: n := m } }',
      'variable',
    ],
    [
      'a local that is called like a variable of the algorithm',
      '{ variable n = 1; process (P = 1) variable n = 2; { a: n := 1 } }',
      'n',
    ],
    [
      'a parameter that is called like a variable of the algorithm',
      '{ variable n = 1; procedure P(n) { p: return } { a: call P(n) } }',
      'n',
    ],
  ])('%s', (_, algorithm, place) => {
    expect(refused(algorithm)).toEqual([place]);
  });
});

describe('syntax that pcal.trans accepts', () => {
  it.each([
    [
      'all sections in order',
      '{ variable n; define { X == 1 }; macro M() { skip }; procedure P() { p: return }; { a: M() } }',
    ],
    ['a comma after the last variable', '{ variables n = 0, { a: n := 1 } }'],
    [
      'a variable called pc where each process is one endless loop',
      '{ variable pc = 0; { a: while (TRUE) { pc := 1 - pc } } }',
    ],
    [
      'a local called pc where each process is one endless loop',
      'process P \\in 1..2 variable pc = 0; begin a: while TRUE do pc := 1 - pc; end while; end process; end algorithm',
    ],
    ['an assignment on each path', '{ variable n = 0; { a: if (n = 0) n := 1 else n := 2 } }'],
    [
      'a call after an assignment to something else',
      '{ variable n; procedure P(m) { p: return } { a: n := 1; call P(1) } }',
    ],
  ])('%s', (_, algorithm) => {
    expect(refused(algorithm)).toEqual([]);
  });
});

it('hints to add or remove parentheses quote the spec', () => {
  const hints = (algorithm: string): readonly (string | undefined)[] =>
    problemsOf(moduleOf(`(* --algorithm A ${algorithm} *)`)).map(({ hint }) => hint);
  expect(hints('{ process P \\in 1..2 { a: with x = 1, y = x { await y = 1 } } }')).toEqual([
    'Write it as `process (P \\in 1..2)`.',
    'Write it as `with (x = 1, y = x)`.',
  ]);
  expect(hints('process (P = 1) begin a: skip; end process end algorithm')).toEqual([
    'Write it as `process P = 1`.',
  ]);
});

it('a malformed section does not also report a missing body', () => {
  expect(refused('{ define { Two == 2; } { a: skip } }')).toEqual([';']);
});

describe('translations that SANY rejects', () => {
  const algorithm = '{ process (P \\in {1}) { a: skip } }';

  it.each([
    ['a bound name that is a process', 'Inv == \\A P \\in {1} : pc[P] = "a"', 'P'],
    ['a parameter that is a process', 'Inv(P) == P', 'P'],
    ['a definition that is called like a label', 'a == 1', 'a'],
    ['a definition of Terminating', 'Terminating == TRUE', 'Terminating'],
  ])('%s', (_, after, place) => {
    expect(refused(algorithm, after)).toEqual([place]);
  });

  it('binding the name of an earlier label is reported', () => {
    expect(refused('{ { a: skip; b: with (a \\in {1}) { skip } } }')).toEqual(['a']);
    expect(refused('{ { b: with (a \\in {1}) { skip }; a: skip } }')).toEqual([]);
  });

  it('ProcSet in a define section is reported', () => {
    expect(refused('{ define { All == ProcSet } process (P = 1) { a: skip } }')).toEqual(['ProcSet']);
  });

  it('an initial set that depends on the process is reported', () => {
    const choosing = (set: string): string =>
      `{ process (P \\in 1..2) variables m = self, n \\in ${set}; { a: skip } }`;
    expect(refused(choosing('{self}'))).toEqual(['n \\in {self}']);
    expect(refused(choosing('{m}'))).toEqual(['n \\in {m}']);
    expect(refused(choosing('{1}'))).toEqual([]);
  });

  it('a label does not clash if the translation omits labels', () => {
    expect(refused('{ { a: while (TRUE) { skip } } }', 'a == 1', 'b == 2')).toEqual([]);
  });

  it('a formula can read pc even if the translation omits it', () => {
    expect(refused('{ { a: while (TRUE) { skip } } }', 'Inv == pc = "a"')).toEqual([]);
  });

  it('a label named after an earlier definition is reported', () => {
    expect(refused(algorithm, '', 'a == 1')).toEqual(['a']);
  });

  it('a name that the translation omits can be defined', () => {
    const endless = '{ { a: while (TRUE) { skip } } }';
    expect(refused(endless, 'Termination == TRUE\nTerminating == TRUE\nProcSet == 1\nstack == 2')).toEqual(
      [],
    );
  });
});
