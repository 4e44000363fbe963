import { describe, expect, it } from 'vitest';
import { moduleOf, resolve } from '../resolve/helpers.ts';
import { analyze } from '../../../compiler/analyze/index.ts';
import { spanText } from '../../../compiler/source/index.ts';
import { listed } from './helpers.ts';

const head = `CONSTANTS N, Op2(_)
VARIABLES x, y
vars == <<x, y>>
Next == x' = x + 1 /\\ UNCHANGED y
Box == [Next]_vars
---- MODULE Numbers ----
EXTENDS Naturals
CONSTANT C
Two == C + C
RECURSIVE Sum(_)
Sum(n) == IF n = 0 THEN C ELSE Sum(n - 1)
====
---- MODULE Machine ----
CONSTANT C
VARIABLE v
Go == v' = C
Live == []<>(v = C) /\\ WF_v(Go)
====
Prime(a) == a'
Always(F) == []F
Leads(F, G) == F ~> G
Apply(F(_), a) == F(a)
PrimeOf(F(_), a) == F(a)'
`;

function diagnosticsOf(units: string) {
  const { spec, diagnostics } = resolve(moduleOf(head + units));
  return [...diagnostics, ...analyze(spec, { multipleWrites: true })];
}

describe('level checking', () => {
  it.each([
    "A == 3' = 3",
    "A == N' = 2 /\\ (N + 1)'' = 3",
    "ASSUME N' = N",
    'ASSUME \\A i \\in 1..3 : Op2(i) = Op2(i)',
    'ASSUME LET q == N IN q = 1',
    'Init == x = 1\nA == Init /\\ [][Next]_vars /\\ WF_vars(Next)',
    'A == x = 0 /\\ []Box',
    'A == <><<Next>>_x',
    'A == [](ENABLED Next => <>(x = 1))',
    "A == (ENABLED Next)' = TRUE",
    "K == INSTANCE Numbers WITH C <- x\nA == K!Two' = 1",
    "K(c) == INSTANCE Numbers WITH C <- c\nA == K(x)!Two' = K(x')!Two",
    "A == LET K == INSTANCE Numbers WITH C <- y IN K!Sum(2)' = 1",
    'J(k, w) == INSTANCE Machine WITH C <- k, v <- w\nA == J(1, x)!Go /\\ J(N, x + y)!Go',
    'J(k, w) == INSTANCE Machine WITH C <- k, v <- w\nA == J(1, x)!Live /\\ J(2, vars)!Live',
    'A == Prime(x) = Prime(N) + Prime(3) /\\ Prime(x + y) = 2',
    'A == Always(x = 1) /\\ Always(<>(y = 1)) /\\ Always([Next]_x)',
    'A == Leads(x = 1, y = 2)',
    "A == Apply(Prime, x) = Apply(LAMBDA b : b + x', 1)",
    'A == Apply(LAMBDA F : []F, x = 1)',
    "A == \\EE z : z = x /\\ [][z' = z + 1]_z",
    "A == \\A i \\in 1..N : WF_x(x' = i)",
    'A == \\E i \\in {x} : [](i = x)',
    "A == LET B == x' = 1 IN [][B]_x",
    "A == [][LET B == x' = 1 IN B]_<<x, y>>",
    "A == [][x' > x => (y' = y \\/ ENABLED Next)]_vars",
    'A == Next \\cdot Next',
    'A == IF x = 1 THEN [](y = 1) ELSE <>(y = 2)',
    'A == [](x = 1 => <>[](y = 1))',
    "A == <>[][x' = 1]_x",
    "A == [](\\E i \\in 1..2 : <><<x' = i>>_x)",
    "A == \\A i \\in 1..2 : [][x' = i]_x",
    'A == ~[](x = 1) \\/ (<>[](ENABLED <<Next>>_x) => []<><<Next>>_x)',
    "A == [i \\in 1..2 |-> x'[i]]",
    "f[i \\in 0..3] == IF i = 0 THEN x ELSE f[i - 1]\nA == f[1]' = f'[2]",
    "RECURSIVE R(_, _)\nR(a, n) == IF n = 0 THEN a ELSE R(a, n - 1)\nA == R(x, 2)' = R(x', 1)",
    'A == CASE x = 1 -> [](x = 1) [] OTHER -> <>(x = 2)',
    'A == (x = 1) -+-> [](y = 1)',
    'A == lab :: [][UNCHANGED <<x, y>> \\/ Next]_vars',
    "A == x' \\in {y'} /\\ \\E j \\in x'..y' : j = 1",
    "A == CHOOSE i \\in {1} : i = x'",
    'A == []([Next]_x)',
    'A == PrimeOf(LAMBDA b : b + x, 1) = 2',
    "A == LET d(a) == a' IN d(x) = d(N)",
  ])('levels are valid in %s', (units) => {
    expect(listed(diagnosticsOf(units), ['MP9'])).toEqual([]);
  });

  it.each([
    ["A == x'' = 1", "x'", 'A primed expression', 'a state function', 'an action'],
    ["A == (x + y')'", "(x + y')", 'A primed expression', 'a state function', 'an action'],
    ["A == Next'", 'Next', 'A primed expression', 'a state function', 'an action'],
    ["A == LET d == x' IN d'", 'd', 'A primed expression', 'a state function', 'an action'],
    ["A == ([]Box)'", '([]Box)', 'A primed expression', 'a state function', 'a temporal formula'],
    ["A == UNCHANGED <<x'>>", "<<x'>>", 'The operand of UNCHANGED', 'a state function', 'an action'],
    ['ASSUME x = 1', 'x = 1', 'An assumption', 'constant', 'a state function'],
    ['ASSUME Named == Next', 'Next', 'An assumption', 'constant', 'an action'],
    ['A == ENABLED [][Next]_x', '[][Next]_x', 'The operand of ENABLED', 'an action', 'a temporal formula'],
    [
      'A == WF_vars(<>(x = 1))',
      '<>(x = 1)',
      'The action of WF_v(A) and SF_v(A)',
      'an action',
      'a temporal formula',
    ],
    ["A == [][Next]_(x')", "(x')", 'The subscript of [A]_v and <<A>>_v', 'a state function', 'an action'],
    ["A == Prime(x')", "x'", 'Argument a of Prime', 'a state function', 'an action'],
    [
      "A == PrimeOf(LAMBDA b : b + x', 1)",
      "LAMBDA b : b + x'",
      'Argument F of PrimeOf',
      'a state function',
      'an action',
    ],
    [
      'I == INSTANCE Machine WITH C <- x, v <- y',
      'x',
      'The substitution for constant C',
      'constant',
      'a state function',
    ],
    [
      "I == INSTANCE Machine WITH C <- 1, v <- y'",
      "y'",
      'The substitution for variable v',
      'a state function',
      'an action',
    ],
    [
      'J(k) == INSTANCE Machine WITH C <- k, v <- y\nA == J(x)!Go',
      'x',
      'Argument k of J!Go',
      'constant',
      'a state function',
    ],
    [
      "RECURSIVE R(_, _)\nR(a, n) == IF n = 0 THEN a' ELSE R(a, n - 1)\nA == R(x', 1)",
      "x'",
      'Argument a of R',
      'a state function',
      'an action',
    ],
  ])('an expression whose level is too high is reported: %s', (units, place, subject, limit, level) => {
    expect(listed(diagnosticsOf(units), ['MP9'])).toEqual([
      `MP213 «${place}»: ${subject} must be ${limit}, but ${place} is ${level}.`,
    ]);
  });

  it.each([
    ["A == [](x' = 1)", "(x' = 1)", '[]', '[A]_v'],
    ['A == []Next', 'Next', '[]', '[A]_v'],
    ['A == []<<Next>>_x', '<<Next>>_x', '[]', '[A]_v'],
    ['A == <>[Next]_x', '[Next]_x', '<>', '<<A>>_v'],
  ])('an action under [] or <> needs the matching subscript form: %s', (units, place, operator, form) => {
    expect(listed(diagnosticsOf(units), ['MP9'])).toEqual([
      `MP213 «${place}»: ${operator} is applied to ${place}, which is an action but not of the form ${form}.`,
    ]);
  });

  it.each([
    ["A == \\EE z : z' = 1", "z' = 1", '\\EE needs a state predicate or a temporal formula'],
    ["A == \\AA z : z' = 1", "z' = 1", '\\AA needs a state predicate or a temporal formula'],
    ['A == Next ~> x = 1', 'Next', '~> needs a state predicate or a temporal formula'],
    ['A == x = 1 /\\ Next /\\ []Box', 'x = 1 /\\ Next', 'it is combined with a temporal formula'],
    ["A == \\E i \\in {x'} : [](i = 1)", "{x'}", 'the body of the quantifier is a temporal formula'],
  ])('a bare action in a temporal formula is reported: %s', (units, place, reason) => {
    expect(listed(diagnosticsOf(units), ['MP9'])).toEqual([
      `MP213 «${place}»: ${place} is an action, but ${reason}.`,
    ]);
  });

  it('a level error shows its cause and a fix', () => {
    const [problem] = diagnosticsOf('A == []Next');
    expect(problem?.hint).toBe('Write [][A]_v, where v lists the variables of the action.');
    expect(problem?.related.map(({ span, message }) => [spanText(span), message])).toEqual([
      ["x'", 'because of this'],
    ]);
  });

  it('the name of a process may stand for its action', () => {
    const algorithm = '(* --algorithm M { process (Shop = 1) { send: skip } } *)';
    const { spec } = resolve(moduleOf(`${algorithm}\nA == <>(Shop /\\ pc[1] = "send")`));
    expect(analyze(spec, { multipleWrites: true })).toMatchObject([
      { hint: expect.stringContaining('Write <><<A>>_v') },
    ]);
  });

  it('a level error is reported once for all instances of its module', () => {
    const units =
      "---- MODULE Wrong ----\nVARIABLE v\nA == v''\n====\nI == INSTANCE Wrong WITH v <- x\nJ == INSTANCE Wrong WITH v <- y";
    expect(diagnosticsOf(units)).toHaveLength(1);
  });

  it('levels are checked in a chain of 5,000 operands', () => {
    expect(diagnosticsOf(`A == ${Array(5_000).fill('x').join(' + ')}`)).toEqual([]);
  });
});

describe('CASE', () => {
  it('a CASE needs an arm besides OTHER', () => {
    expect(listed(diagnosticsOf('A == CASE OTHER -> 1'))).toEqual([
      'MP103 «OTHER»: A CASE needs at least one arm before OTHER.',
    ]);
  });
});
