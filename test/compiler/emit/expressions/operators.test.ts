import { describe, expect, it } from 'vitest';
import { TlaEvaluationError } from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { evaluate, interfaceWith, load, operatorOf, show, spec, typescriptOf } from '../harness.ts';

const skip = 'archetype A() { l: skip; }';

/** The value of `expression` in a module with these definitions. */
function valueOf(definitions: string, expression: string, constants: readonly Value[] = []): string {
  const exports = load(spec(skip, { before: `${definitions}\nResult == ${expression}` }));
  return show(operatorOf(exports, 'result')(interfaceWith(constants)));
}

describe('a junction list of one item', () => {
  it.each([
    ['~ /\\ c = 1 /\\ c = 2', 'TRUE'],
    ['~ \\/ c = 2 \\/ c = 1', 'FALSE'],
    ['(/\\ c = 2 /\\ c = 1) => FALSE', 'TRUE'],
    ['c = 2 /\\ (\\/ c = 1 \\/ c = 1)', 'FALSE'],
    ['IF /\\ c = 1 /\\ c = 1 THEN 3 ELSE 4', '3'],
  ])('a one-item junction list stays grouped in any context: %s', (expression, value) => {
    expect(valueOf('CONSTANT c', expression, [1])).toBe(value);
  });
});

describe('operators of the module', () => {
  it('an operator becomes a camel-case function of the interface and its arguments', () => {
    const exports = load(spec(skip, { before: 'CONSTANT N\nIsQuorum(s) == Cardinality(s) * 2 > N' }));
    const isQuorum = operatorOf(exports, 'isQuorum');
    expect(isQuorum(interfaceWith([3]), evaluate('{1, 2}'))).toBe(true);
    expect(isQuorum(interfaceWith([4]), evaluate('{1, 2}'))).toBe(false);
  });

  it('a parameterless operator is evaluated once per context', () => {
    const exports = load(spec(skip, { before: 'CONSTANT N\nAll == 1..N' }));
    const iface = interfaceWith([3]);
    expect(operatorOf(exports, 'all')(iface)).toBe(operatorOf(exports, 'all')(iface));
    expect(show(operatorOf(exports, 'all')(interfaceWith([2])))).toBe('1..2');
  });

  it('an operator that prints or draws at random is evaluated each time', () => {
    const text = typescriptOf(
      spec(skip, { before: 'Pick == RandomElement({1, 2}) Again == Pick + 1 Once == 1 + 1' }),
    );
    expect(text.match(/memo\[/g)).toHaveLength(1);
  });

  it('a LET operator declares the result type boolean only if it is a predicate', () => {
    const before = 'Op(n) == LET Big(x) == x > n  Next(x) == x + 1 IN IF Big(1) THEN Next(1) ELSE 0';
    expect(typescriptOf(spec(skip, { before })).match(/const \w+ = \(x: Value\): \w+/g)).toEqual([
      'const Big = (x: Value): boolean',
      'const Next = (x: Value): Value',
    ]);
  });

  it('an operator keeps its comment from the spec', () => {
    expect(typescriptOf(spec(skip, { before: '(* More than half. *)\nHalf(n) == n \\div 2' }))).toContain(
      ' * More than half.\n */\nexport function half(',
    );
  });

  it('non-constant operators and their dependants are omitted', () => {
    const text = typescriptOf(
      spec(skip, { before: "VARIABLE v\nNext == v' = v + 1\nSpec1 == [][Next]_v\nUses == Spec1\nFree == 1" }),
    );
    expect([...text.matchAll(/export function (?!model\b)(\w+)/g)].map((match) => match[1])).toEqual([
      'newA',
      'free',
    ]);
  });

  it('operators that differ only in initial case get a numeric suffix', () => {
    const text = typescriptOf(spec(skip, { before: 'Max2(a) == a max2(a) == a + 1' }));
    expect([...text.matchAll(/export function (?!model\b)(\w+)/g)].map((match) => match[1])).toEqual([
      'newA',
      'max2',
      'max2_2',
    ]);
  });

  it('a host-supplied operator receives its arguments', () => {
    const exports = load(spec(skip, { before: 'CONSTANT Cost(_, _)\nTotal == Cost(2, 3)' }));
    const iface = { ...interfaceWith(), constantOperators: [(a: Value, b: Value) => Number(a) * Number(b)] };
    expect(operatorOf(exports, 'total')(iface)).toBe(6);
  });
});

describe('laziness', () => {
  it('an argument that is not needed is not evaluated', () => {
    expect(
      valueOf('First(s, other) == IF s = <<>> THEN other ELSE Head(s)', 'First(<<1>>, Head(<<>>))'),
    ).toBe('1');
  });

  it('a failing argument throws if it is needed', () => {
    expect(() =>
      valueOf('First(s, other) == IF s = <<>> THEN other ELSE Head(s)', 'First(<<>>, Head(<<>>))'),
    ).toThrow(TlaEvaluationError);
  });

  it('a forwarded argument stays unevaluated', () => {
    const definitions = 'K(a, b) == a\nL(a, b) == K(a, b)\nM(a, b) == LET c == L(a, b) IN c';
    expect(valueOf(definitions, 'M(1, Head(<<>>))')).toBe('1');
  });

  it('a definition in LET is evaluated when used', () => {
    expect(
      valueOf('Safe(q) == LET h == Head(q) IN IF q = <<>> THEN 0 ELSE h', '<<Safe(<<>>), Safe(<<7>>)>>'),
    ).toBe('<<0, 7>>');
  });

  it('a LET operator does not evaluate unneeded arguments', () => {
    expect(valueOf('', 'LET K(a, b) == a IN K(1, Head(<<>>))')).toBe('1');
  });

  it.each([
    ['Outer(First, Head(<<>>))', '1'],
    ['Outer(LAMBDA a, b : a, Head(<<>>))', '1'],
    ['<<Outer(First, Head(<<>>)), Outer(+, 2), Inner(LAMBDA a, b : b, 5)>>', '<<1, 3, 5>>'],
    ['<<Test(\\/, Head(<<>>)), Test(/\\, FALSE)>>', '<<TRUE, FALSE>>'],
  ])('an operator that is passed on need not evaluate its arguments: %s', (expression, value) => {
    const definitions = `First(a, b) == a
Inner(F(_, _), x) == F(1, x)
Outer(G(_, _), x) == Inner(G, x)
Test(F(_, _), x) == F(TRUE, x)`;
    expect(valueOf(definitions, expression)).toBe(value);
  });

  it.each([
    ['n = 0 /\\ x', 'FALSE'],
    ['n = 1 \\/ x', 'TRUE'],
    ['n = 0 => x', 'TRUE'],
    ['IF n = 0 THEN x ELSE 2', '2'],
    ['CASE n = 1 -> 2 [] x -> x', '2'],
    ['CASE n = 0 -> x [] OTHER -> 2', '2'],
    ['{i \\in 2..n : x}', '{}'],
    ['{x : i \\in 2..n}', '{}'],
    ['[i \\in 2..n |-> x]', '<<>>'],
    ['\\A i \\in 2..n : x', 'TRUE'],
    ['[<<n>> EXCEPT ![2] = x]', '<<1>>'],
    ['LET unused == x IN n', '1'],
    ['LET f[i \\in 1..2] == IF i = 1 THEN 2 ELSE x IN f[n]', '2'],
  ])('an argument x is not evaluated by %s', (body, value) => {
    expect(valueOf(`Op(n, x) == ${body}`, 'Op(1, Head(<<>>))')).toBe(value);
  });

  it('an argument is evaluated at most once', () => {
    const definitions =
      'RECURSIVE Work(_) Work(n) == IF n = 0 THEN 1 ELSE Work(n - 1)\nUse(c, x) == IF c THEN x + x + x ELSE 0';
    const text = typescriptOf(spec(skip, { before: `${definitions}\nResult == Use(TRUE, Work(3))` }));
    expect(text).toContain('lazy(() => work(');
  });

  it('an operator passed as an argument does not evaluate unneeded arguments', () => {
    const definitions = 'Apply(Op(_, _), a, b) == Op(a, b)\nTwice(Op(_, _), a, b) == Apply(Op, a, b)';
    const expression =
      '<<Twice(LAMBDA x, y : x, 1, Head(<<>>)), Apply(/\\, FALSE, Head(<<>>)), Twice(+, 1, 2)>>';
    expect(valueOf(definitions, expression)).toBe('<<1, FALSE, 3>>');
  });

  it('a strict operator receives its arguments as values', () => {
    const text = typescriptOf(
      spec(skip, { before: 'Apply(Op(_), a) == Op(a + 1)\nResult == Apply(LAMBDA x : x * 2, 1)' }),
    );
    expect(text).toMatch(/\(x1: Value\) => Value/);
  });

  it('the rest of a conjunction is not evaluated after FALSE', () => {
    expect(valueOf('Both(a, b) == a /\\ b', 'Both(FALSE, Head(<<>>))')).toBe('FALSE');
  });
});

describe('recursion', () => {
  it('tail recursion becomes a loop that does not grow the stack', () => {
    const definitions =
      'RECURSIVE Count(_, _) Count(n, acc) == IF n = 0 THEN acc ELSE LET next == acc + 1 IN Count(n - 1, next)';
    expect(valueOf(definitions, 'Count(100000, 0)')).toBe('100000');
  });

  it('tail recursion with a lazy argument does not grow the stack', () => {
    const definitions = `RECURSIVE Find(_, _, _) Find(n, default, low) == IF n <= low THEN 0 ELSE IF n = default THEN n ELSE Find(n - 1, default, low)`;
    expect(valueOf(definitions, 'Find(100000, IF TRUE THEN 1 ELSE Head(<<>>), 0)')).toBe('1');
  });

  it('closures in a tail-recursive loop keep the values of their iteration', () => {
    const definitions =
      'RECURSIVE Gather(_, _) Gather(n, fs) == IF n = 0 THEN fs ELSE Gather(n - 1, Append(fs, [k \\in {0} |-> n]))';
    expect(valueOf(definitions, 'Gather(2, <<>>)')).toBe('<<(0 :> 2), (0 :> 1)>>');
  });

  it('a tail call can swap its arguments', () => {
    const definitions = 'RECURSIVE Gcd(_, _) Gcd(a, b) == IF b = 0 THEN a ELSE Gcd(b, a % b)';
    expect(valueOf(definitions, 'Gcd(84, 36)')).toBe('12');
  });

  it('mutual recursion and recursion in LET work', () => {
    const definitions =
      'RECURSIVE E(_), O(_) E(n) == IF n = 0 THEN TRUE ELSE O(n - 1) O(n) == IF n = 0 THEN FALSE ELSE E(n - 1)';
    expect(
      valueOf(definitions, 'LET RECURSIVE F(_) F(n) == IF n = 0 THEN 1 ELSE n * F(n - 1) IN <<E(9), F(5)>>'),
    ).toBe('<<FALSE, 120>>');
  });

  it('recursive functions work, including those with several arguments', () => {
    const definitions =
      'f[n \\in 0..9] == IF n = 0 THEN 0 ELSE n + f[n - 1]\ng[a, b \\in 0..3] == IF a = 0 THEN b ELSE g[a - 1, b] + 1';
    expect(valueOf(definitions, '<<f[9], g[3, 2]>>')).toBe('<<45, 5>>');
  });

  it('a recursive function can destructure tuple arguments', () => {
    const definitions = 'h[<<a, b>> \\in {<<1, 2>>}, c \\in {3}] == a + b + c';
    expect(valueOf(definitions, 'h[<<1, 2>>, 3]')).toBe('6');
    const recursive =
      'h[<<a, b>> \\in {<<1, 2>>, <<0, 0>>}, c \\in 0..3] == IF c = 0 THEN a + b ELSE h[<<a, b>>, c - 1]';
    expect(valueOf(recursive, 'h[<<1, 2>>, 3]')).toBe('3');
  });
});

describe('evaluation errors', () => {
  it('an evaluation error has the position and text of its expression', () => {
    const exports = load(spec(skip, { before: 'Second(s) == s[2]' }));
    try {
      operatorOf(exports, 'second')(interfaceWith(), evaluate('<<1>>'));
      expect.unreachable();
    } catch (error) {
      expect(error).toMatchObject({ site: { file: 'Spec.tla', line: 3, column: 14, text: 's[2]' } });
    }
  });
});

describe('instances of modules', () => {
  it('an instance compiles like the module itself', async () => {
    const { compile, Source } = await import('../../../../compiler/index.ts');
    const text = spec(skip, {
      before:
        'M == INSTANCE Shift WITH By <- 3\nP(n) == INSTANCE Shift WITH By <- n\nResult == <<M!Up(1), P(10)!Up(1)>>',
    });
    const { value, diagnostics } = compile(new Source('Spec.tla', text), {
      fileName: 'Spec.ts',
      findModule: (name) =>
        name === 'Shift'
          ? new Source(
              'Shift.tla',
              '---- MODULE Shift ----\nEXTENDS Integers\nCONSTANT By\nUp(x) == x + By\n====\n',
            )
          : undefined,
    });
    expect(diagnostics).toEqual([]);
    expect(value?.typescript).toContain('export function m_Up(');
  });
});
