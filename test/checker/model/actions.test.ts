import { describe, expect, test } from 'vitest';
import { checked } from '../checked.ts';
import { explore, modelOf, pluscal, problemsOf } from './specs.ts';

const countdown =
  'variable x = 3; fair process p \\in {1, 2} begin l: while x > 0 do x := x - 1; end while; end process;';

/** Checks the `Inv` that the text defines in all states. Returns the error message if evaluation fails. */
function holds(definitions: string): boolean | string {
  try {
    const model = modelOf({ spec: pluscal(countdown, definitions), config: 'INVARIANT Inv' });
    return explore(model).violated === undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

describe('ENABLED is true if the action has a successor', () => {
  const cases: readonly (readonly [name: string, definitions: string, expected: boolean])[] = [
    ['an equation assigns a primed variable', "Inv == ENABLED (x' = 7)", true],
    ['a second equation is a condition', "Inv == ENABLED (x' = 7 /\\ x' = 8)", false],
    ['conditions on the first state count', "Inv == (ENABLED (x > 1 /\\ x' = 0)) <=> x > 1", true],
    ['membership gives one state for each element', "Inv == ENABLED (x' \\in 0..5 /\\ x' > 4)", true],
    ['an empty set gives no state', "Inv == ENABLED (x' \\in {})", false],
    [
      'membership of an assigned variable is a condition',
      "Inv == ENABLED (x' = 3 /\\ x' \\in {1, 2})",
      false,
    ],
    ['one alternative is enough', "Inv == ENABLED (\\/ x' = 1 /\\ x' = 2\n                \\/ x' = 5)", true],
    ['\\E tries every element', "Inv == ENABLED (\\E i, j \\in 1..3 : x' = i /\\ x' = j + 2)", true],
    ['\\E takes tuples apart', "Inv == ENABLED (\\E <<a, b>> \\in {<<1, 2>>} : x' = a /\\ x' = b)", false],
    ['\\A asks for all elements together', "Inv == ENABLED (\\A i \\in 1..2 : x' = i)", false],
    ['\\A over nothing asks for nothing', "Inv == ENABLED (\\A i \\in {} : x' = i)", true],
    ['IF takes one branch', "Inv == (ENABLED (IF x > 0 THEN x' = 0 ELSE FALSE)) <=> x > 0", true],
    [
      'CASE takes the first arm whose condition is true',
      "Inv == ENABLED (CASE x >= 0 -> x' = 1 [] OTHER -> FALSE)",
      true,
    ],
    ['an implication with a false antecedent is enabled', "Inv == ENABLED (x > 9 => x' = x' + 1)", true],
    ['LET is unfolded', "Inv == ENABLED (LET y == x + 1 IN x' = y /\\ x' > x)", true],
    ['UNCHANGED keeps variables', "Inv == ENABLED (UNCHANGED <<x, pc>> /\\ x' = x + 1)", false],
    ['UNCHANGED vars keeps all variables', "Inv == ENABLED (UNCHANGED vars /\\ pc' # pc)", false],
    ['UNCHANGED unfolds definitions', "all == <<x>>\nInv == ENABLED (UNCHANGED all /\\ x' # x)", false],
    ['<<A>>_v must change v', "Inv == ENABLED <<x' = x>>_x", false],
    ['[A]_v may leave it', 'Inv == ENABLED ([FALSE]_x)', true],
    [
      'a definition is unfolded with its arguments',
      "Up(v) == v' = v + 1 /\\ v' > v\nInv == ENABLED Up(x)",
      true,
    ],
    ['ENABLED of a parameter applies to the argument', "Can(v) == ENABLED (v' = v + 1)\nInv == Can(x)", true],
    [
      'enclosing bound names are in scope',
      "Set(i) == x' = i /\\ x' > 2\nCan(i) == ENABLED Set(i)\nInv == \\A i \\in 1..4 : Can(i) <=> i > 2",
      true,
    ],
    [
      'an action may include an algorithm step',
      'Inv == \\A i \\in {1, 2} : (ENABLED (l(i) /\\ x\' = 1)) <=> (x = 2 /\\ pc[i] = "l")',
      true,
    ],
    ['two conjoined algorithm steps must lead to the same state', 'Inv == ENABLED (l(1) /\\ l(2))', false],
    ['a step must agree with earlier assignments', "Inv == ENABLED (x' = 3 /\\ l(1))", false],
    [
      'a process-local variable is a function',
      'Inv == ENABLED (pc\' = [pc EXCEPT ![1] = "q"] /\\ pc\'[1] = "q" /\\ pc\'[2] = pc[2])',
      true,
    ],
    [
      'a primed ENABLED is evaluated in the next state',
      "P(i) == ENABLED (x' = i)\nInv == ENABLED (x' = 2 /\\ P(x)')",
      true,
    ],
  ];
  test.each(cases)('%s', (_, definitions, expected) => {
    expect(holds(definitions)).toBe(expected);
  });

  test('a primed variable must be assigned before it is read', () => {
    expect(holds("Inv == ENABLED (x' > 3)")).toMatch(/^x' is read before it has a value.\n.*\n.*Spec\.tla:/);
    expect(holds("Twice == 2 * x\nInv == ENABLED (Twice' = 4)")).toMatch(/^x' is read before/);
    expect(holds('Inv == ENABLED (~UNCHANGED pc)')).toMatch(/^pc' is read before/);
  });

  test('an infinite set of next values is an error', () => {
    expect(holds("Inv == ENABLED (x' \\in Nat)")).toMatch(/Nat/);
  });
});

describe('a specification with user-defined actions', () => {
  const found = (
    after: string,
    config: string,
  ): { readonly distinct: number; readonly steps: readonly string[] } => {
    const model = modelOf({ spec: pluscal(countdown, after), config });
    const taken = new Set<number>();
    const { distinct, states } = explore(model);
    for (const state of states) model.successors(state, (_, step) => taken.add(step));
    const steps = [...taken].sort((a, b) => a - b).map((step) => model.steps[step]?.label ?? '');
    return { distinct, steps };
  };

  test('the successors of user-defined actions are explored', () => {
    const after = "Reset == x = 0 /\\ x' = 3 /\\ UNCHANGED pc\nMine == Init /\\ [][Next \\/ Reset]_vars";
    expect(found(after, 'SPECIFICATION Mine')).toEqual({ distinct: 14, steps: ['l', 'l', 'Reset'] });
  });

  test('Next can exclude individual labels', () => {
    const after = "Low == l(1) /\\ x' > 0\nMyNext == Low \\/ p(2)";
    expect(found(after, 'INIT Init\nNEXT MyNext\nCHECK_DEADLOCK FALSE')).toEqual({
      distinct: 5,
      steps: ['l', 'l'],
    });
  });

  test('an action that leaves a variable unassigned is an error', () => {
    const after = "Odd == x' = x - 1\nMyNext == Odd \\/ Next";
    expect(() => found(after, 'INIT Init\nNEXT MyNext')).toThrow(
      /does not assign a value to pc'.\n.*\n {2}at x' = x - 1/,
    );
  });

  test('a second [][A]_v restricts every step', () => {
    const after = "Mine == Init /\\ [][Next]_vars /\\ [][x' > 1]_x";
    expect(found(after, 'SPECIFICATION Mine\nCHECK_DEADLOCK FALSE').distinct).toBe(2);
  });
});

describe('an instance that substitutes expressions for variables', () => {
  const meal = `---- MODULE Meal ----
EXTENDS Naturals
CONSTANT IsOver(_)
VARIABLES left, eaten
all == <<left, eaten>>
Sum == left + eaten
Bite == ~IsOver(left) /\\ left' = left - 1 /\\ eaten' \\in 0..9 /\\ Sum' = Sum
Odd == left' = left + 1 /\\ UNCHANGED all
Can == ENABLED Bite
Spec == [][Bite]_all /\\ WF_all(Bite) /\\ SF_left(Odd)
====
`;
  const units = `Left == full + 0
IsZero(n) == n = 0
M == INSTANCE Meal WITH left <- Left, eaten <- 2 - full, IsOver <- IsZero
P(k) == INSTANCE Meal WITH left <- full + k, eaten <- 2 - full, IsOver <- LAMBDA n : n = k
Refined == M!Spec
Inv == /\\ (ENABLED M!Bite) <=> full > 0
       /\\ M!Can <=> full > 0
       /\\ \\A k \\in 0..2 : P(k)!Can <=> full > 0
       /\\ ~ENABLED M!Odd
RECURSIVE Later(_)
Later(n) == IF n = 0 THEN <>(full = 0) ELSE Later(n - 1)
Soon == Later(1)
`;
  const spec = (fair: string): string =>
    pluscal(
      `variable full = 2; ${fair} process p = 1 begin l: while full > 0 do full := full - 1; end while; end process;`,
      units,
    ).replace('(*', `${meal}(*`);

  test("ENABLED ranges over the next values of the instance's own variables", () => {
    expect(explore(modelOf({ spec: spec('fair'), config: 'INVARIANT Inv' })).violated).toBeUndefined();
  });

  test('refinement of an instance includes its fairness', async () => {
    expect((await checked(spec('fair'), 'PROPERTY Refined')).result).toBe('ok');
    expect((await checked(spec(''), 'PROPERTY Refined')).result).toBe('property');
  });

  test('a recursive temporal formula is reported', () => {
    expect(problemsOf({ spec: spec(''), config: 'PROPERTY Soon' })).toEqual([
      'MP211: Later is recursive, and recursive temporal formulas are not supported.',
    ]);
    const given = `Given == LET RECURSIVE Nth(_, _)
                       Nth(F(_), n) == IF n = 0 THEN F(n) ELSE Nth(F, n - 1)
                       Gone(n) == <>(full = n)
                   IN Nth(Gone, 2)\n====`;
    expect(problemsOf({ spec: spec('').replace(/====\s*$/, given), config: 'PROPERTY Given' })).toEqual([
      'MP211: Nth is recursive, and recursive temporal formulas are not supported.',
    ]);
  });
});
