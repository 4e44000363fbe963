import { afterEach, describe, expect, it, vi } from 'vitest';
import type { ExecutableModel } from '../../../../checker/model/executable-model.ts';
import { StepOracle } from '../../../../checker/model/machine/step-oracle.ts';
import { PackedCompiler } from '../../../../checker/model/packed/index.ts';
import { Speculation } from '../../../../checker/model/rows/index.ts';
import { DirectCache } from '../../../../checker/model/words/direct-cache.ts';
import { StackedCache } from '../../../../checker/model/words/stacked-cache.ts';
import { CELLS_PER_RUN, Heap } from '../../../../checker/model/words/heap.ts';
import { Shapes } from '../../../../checker/model/words/shapes.ts';
import { itInBulk } from '../../../bulk.ts';
import type { SpecTexts } from '../specs.ts';
import { explore, modelOf, pluscal } from '../specs.ts';
import { procedureSpecs, withAction, withValue } from './corner-specs.ts';

const tla = String.raw;

afterEach(() => {
  vi.restoreAllMocks();
});

const withInvariant = (formula: string, definitions = ''): SpecTexts =>
  withAction(tla`Move /\ UNCHANGED z`, `${definitions}\nInv == ${formula}`, 'INVARIANT Inv');

/** Two counting processes. `Mine` is the specification. */
const wrapped = (definitions: string, config = ''): SpecTexts => ({
  spec: pluscal(
    tla`variables n = [i \in 1..2 |-> 0];
process P \in 1..2 begin up: while n[self] < 3 do n[self] := n[self] + 1 end while end process;`,
    tla`Reset == n[1] = 2 /\ n' = [n EXCEPT ![1] = 0] /\ UNCHANGED pc
${definitions}`,
  ),
  config: `SPECIFICATION Mine ${config}`,
});

describe('a check generates little code', () => {
  const costly = tla`Costly(a) == \A i, j \in 0..2 : \E k \in 0..a + 2 : i + j + k > 1 /\ \A l \in 1..2 : l + k > i - 7919`;
  const texts = withAction(
    tla`(\E i \in {x} : Costly(i) /\ Move /\ z' = 104729) \/ (\E j \in {y} : Costly(j) /\ Move /\ z' = 0)`,
    `${costly}\nInv == \\A k \\in {x + y} : Costly(k)`,
    'INVARIANT Inv',
  );

  /** The number of loaded sources that have a number in them, for generated code and for packed code. */
  function sourcesWith(number: number, spec: SpecTexts): readonly number[] {
    const sources: string[][] = [];
    const construct = (target: FunctionConstructor, args: string[]): object => {
      sources.push(args);
      return new target(...args);
    };
    vi.stubGlobal('Function', new Proxy(Function, { construct }));
    try {
      explore(modelOf(spec));
    } finally {
      vi.unstubAllGlobals();
    }
    const found = sources.filter((args) => new RegExp(`\\b${number}\\b`).test(args.at(-1) ?? ''));
    return ['runtime', 'library'].map((first) => found.filter((args) => args[0] === first).length);
  }

  it('steps and formulas share the packed code of a costly operator', () => {
    expect(sourcesWith(7919, texts)).toEqual([0, 1]);
  });

  it('an action gets generated code only if packed code gives way', () => {
    expect(sourcesWith(104729, texts)).toEqual([0, 1]);
    expect(sourcesWith(104729, { ...texts, tuning: { packs: false, remembers: false } })).toEqual([1, 0]);
  });
});

describe('typical specs run packed, without bailouts', () => {
  it.each(
    Object.entries({
      'a type invariant': withInvariant(
        tla`[a |-> <<x>>, b |-> {y}, c |-> m :> x] \in [a : Seq(Nat), b : SUBSET (0..2), c : [{m} -> Int]]`,
      ),
      'comparisons with a large integer': withInvariant(
        tla`\A i \in {x, 2147483647} : i > -2147483647 /\ (i >= 2147483647 \/ i < 3)`,
      ),
      'a range up to a large integer': withInvariant(
        tla`x \in 0..2147483647 /\ <<y>> \in Seq(0..2147483647)`,
      ),
      'UNION of sets of functions': withInvariant(
        tla`[a |-> <<x, y>>] \in [a : UNION {[1..2 -> 0..99]}] /\ <<x, y>> \in UNION {[1..2 -> x..99], [1..3 -> 0..99]}`,
      ),
      'UNION over two names': withInvariant(
        tla`<<[a |-> <<x>>]>> \in Seq([a : UNION {[i..j -> 0..40] : i, j \in 1..2}])`,
      ),
      'filters within records and tuples': withInvariant(
        tla`<<x, [a |-> y]>> \in {i \in Nat : i <= x} \X [a : IF x = 0 THEN Nat ELSE {i \in Int : i < x + 2}]`,
      ),
      'a filter within a constant UNION': withInvariant(tla`<<x>> \in UNION {Seq({i \in Nat : i < 3})}`),
      'a type or a model value': withInvariant(tla`m \in [1..x -> {i \in Nat : i > y}] \cup {m}`),
      'an action beside Next': wrapped(tla`Mine == Init /\ [][Next \/ Reset]_vars`),
      'guarded processes beside an action': wrapped(
        tla`Mine == Init /\ [][Reset \/ \E i \in 1..2 : n[i] < 5 /\ P(i)]_vars`,
      ),
      'a process that the state chooses': wrapped(tla`Mine == Init /\ [][P(1) \/ P(1 + (n[1] % 2))]_vars`),
      'a history variable': wrapped(
        tla`VARIABLE h
Mine == n = <<0, 0>> /\ pc = <<"up", "up">> /\ h = 0 /\ [][Next /\ h' = n[1]]_<<vars, h>>`,
      ),
      'formulas that name steps': wrapped(
        tla`Mine == Spec Inv == n[1] < 3 => ENABLED P(1) Act == P(1) => n'[2] = n[2]`,
        'INVARIANT Inv ACTION_CONSTRAINT Act',
      ),
      ENABLED: withInvariant('ENABLED <<Move>>_x'),
      'ENABLED in an instance': withInvariant(
        tla`I!Able = (x + y < 2) /\ \A k \in 0..1 : J(k)!Able = (x + k < 2)`,
        'I == INSTANCE Inner WITH v <- x + y J(k) == INSTANCE Inner WITH v <- x + k',
      ),
      quorums: withAction(
        tla`\E Q \in SUBSET (0..2) : Q \subseteq {x, y} /\ Move /\ z' = {[from |-> i] : i \in Q}`,
      ),
      'a recursive operator': withValue(
        'Sum({x, y})',
        tla`RECURSIVE Sum(_)
Sum(S) == IF S = {} THEN 0 ELSE LET e == CHOOSE i \in S : TRUE IN e + Sum(S \ {e})`,
      ),
      'a recursive action': withAction(
        tla`Drain({x, y}, 0) /\ Move`,
        tla`RECURSIVE Drain(_, _)
Drain(S, n) == IF S = {} THEN z' = n ELSE \E e \in S : e >= 0 /\ Drain(S \ {e}, 2 * n + e)`,
      ),
      'a recursive action with a recursive argument, in a step and under ENABLED': withAction(
        tla`Drain({x, y}, 0) /\ Move`,
        tla`RECURSIVE Drain(_, _), Size(_)
Size(S) == IF S = {} THEN 0 ELSE 1 + Size(S \ {Max(S)})
Drain(S, n) == IF S = {} THEN x < 9 => z' = n ELSE \E e \in S : Drain(S \ {e}, n + Size(S))
Inv == ENABLED <<Drain({x}, Size({y}))>>_z <=> z # 2
Act == Drain({x, y}, Size({}))`,
        'INVARIANT Inv ACTION_CONSTRAINT Act',
      ),
      'an action under \\A': withAction(tla`(\A i \in {x, y} : z' \in {i, 3}) /\ Move`),
      'a UNION of infinite sets over two names': withInvariant(
        tla`<<x>> \in UNION {[i..j -> Nat] : i, j \in 1..2}`,
      ),
      'a recursive function': withValue(
        tla`LET f[n \in Nat] == IF n < 2 THEN x ELSE f[n - 1] + f[n - 2] IN f[20]`,
      ),
      'an instance': withAction(tla`I!Up /\ UNCHANGED <<y, z>>`, 'I == INSTANCE Inner WITH v <- x'),
      ...procedureSpecs,
      'PlusCal processes with queues': {
        spec: pluscal(
          tla`variables queue = [i \in 1..2 |-> <<>>];
process P \in 1..2 variables got = 0; begin
  send: with v \in 1..2 do queue[3 - self] := Append(@, [value |-> v]) end with;
  receive: await queue[self] # <<>>; got := Head(queue[self]).value;
    either queue[self] := Tail(queue[self]) or assert got > 0 end either;
end process;`,
          tla`Inv == \A p \in 1..2 : pc[p] = "Done" => got[p] > 0`,
        ),
        config: 'SPECIFICATION Spec INVARIANT Inv',
      },
    }),
  )('%s', (_, texts) => {
    const recover = vi.spyOn(Speculation.prototype, 'recover');
    const onValues = vi.spyOn(StepOracle.prototype, 'successorsBy');
    const spies = (['initialStates', 'step', 'formula'] as const).map((method) =>
      vi.spyOn(PackedCompiler.prototype, method),
    );
    expect(explore(modelOf(texts)).distinct).toBeGreaterThan(8);
    const compiled = spies.flatMap(({ mock }) => mock.results.map(({ value }): unknown => value));
    expect(compiled).not.toContain(undefined);
    expect(compiled.some((each) => each instanceof Speculation && each.runs > 0)).toBe(true);
    expect(recover).not.toHaveBeenCalled();
    // Only a state without successors is asked whether it may stutter.
    expect(onValues.mock.calls.length).toBeLessThan(3);
  });
});

describe('fairness of an algorithm needs no formula', () => {
  it.each([
    ['under a guard', tla`[][Next]_vars /\ \A i \in 1..2 : i # 1 => WF_vars(P(i))`],
    ['with a guard in the action', tla`[][Next]_vars /\ \A i \in 1..2 : WF_vars(i # 1 /\ P(i))`],
    ['with IF in the action', tla`[][Next]_vars /\ \A i \in 1..2 : WF_vars(IF i = 1 THEN FALSE ELSE P(i))`],
    ['beside another action', tla`[][Reset \/ Next]_vars /\ WF_vars(P(2))`],
  ])('%s', (_, formula) => {
    const { fairness, assumedFormulas, steps } = modelOf(wrapped(tla`Mine == Init /\ ${formula}`));
    expect(fairness.flatMap((each) => [...each.steps]).map((step) => steps[step]?.process)).toEqual([1]);
    expect(assumedFormulas).toEqual([]);
  });
});

describe('fairness of a plain spec', () => {
  const fair = (formula: string, next = '', config = ''): SpecTexts => ({
    spec: tla`---- MODULE Spec ----
EXTENDS Naturals, TLC
VARIABLES x, y
vars == <<x, <<y>>>>
Set(i) == x' = i /\ y' = y
Flip == y' = 1 - y /\ x' = x
I == INSTANCE Inner WITH v <- x + y
Either(i) == Set(i) \/ Flip
Next == ${next || tla`Flip \/ \E i \in 0..2 : Set(i)`}
Spec == x = 0 /\ y = 0 /\ [][Next]_vars /\ ${formula}
Moves == x' # x
Shallow == TLCGet("level") < 3
====`,
    config: `SPECIFICATION Spec ${config}`,
    modules: withAction('').modules ?? {},
  });

  it.each([
    ['WF_vars(Next)', [[0, 1, 2, 3]]],
    [tla`\A i \in 1..2 : SF_<<y, x>>(Set(i))`, [[2], [3]]],
    ['WF_vars(Either(1 + 1))', [[3, 0]]],
    [tla`WF_vars(\E i \in 0..2 : i # 1 /\ Set(i))`, [[1, 3]]],
  ])('is read off the steps for %s', (formula, steps) => {
    const { fairness, assumedFormulas } = modelOf(fair(formula));
    expect(fairness.map((each) => [...each.steps])).toEqual(steps);
    expect(assumedFormulas).toEqual([]);
  });

  it('is read off the steps under an action constraint too', () => {
    const { fairness, assumedFormulas } = modelOf(fair('WF_vars(Set(0))', '', 'ACTION_CONSTRAINT Moves'));
    expect([fairness.map((each) => [...each.steps]), assumedFormulas]).toEqual([[[1]], []]);
  });

  it.each([
    ['a subscript that lacks a variable', fair('WF_x(Flip)')],
    ['an action that Next lacks', fair('WF_vars(Either(3))')],
    ['an argument that depends on the state', fair('WF_vars(Set(y))')],
    ['an action that Next guards', fair('WF_vars(Flip)', tla`x = 0 /\ (Flip \/ Set(1))`)],
    ['an action under an empty range', fair('WF_vars(Flip)', tla`Set(1) \/ \E i \in {} : Flip`)],
    ['a range that cannot be listed', fair(tla`WF_vars(\E i \in Nat : Set(i))`)],
    ['a constraint on the level', fair('WF_vars(Set(0))', '', 'CONSTRAINT Shallow')],
    ['a variable of an instance', fair('WF_vars(I!Up)', tla`Flip \/ I!Up`)],
    ['a view', fair('WF_vars(Flip)', '', 'VIEW vars')],
  ])('stays a formula with %s', (_, texts) => {
    const { fairness, assumedFormulas } = modelOf(texts);
    expect(fairness).toEqual([]);
    expect(assumedFormulas).toHaveLength(1);
  });
});

describe('a costly expression is cached by the parts that it reads', () => {
  it.each([
    ['an element', 'z[x]', 3],
    ['an element of an argument', 'At(z, x)', 3],
    ['two states', "x' - x", 3],
  ])('%s', (_, part, most) => {
    const spec = tla`---- MODULE Spec ----
EXTENDS Integers
VARIABLES x, z
At(f, k) == f[k]
Init == x = 0 /\ z = [i \in 0..2 |-> 0]
Next == x' = (x + 1) % 3 /\ \E v \in 0..2 : z' = [z EXCEPT ![x] = v]
Costly(k) == \A i \in 0..9 : \E j \in 0..9 : i + j > k - 9
Act == Costly(${part})
====`;
    const spies = [vi.spyOn(DirectCache.prototype, 'set'), vi.spyOn(StackedCache.prototype, 'store')];
    expect(explore(modelOf({ spec, config: 'INIT Init NEXT Next ACTION_CONSTRAINT Act' })).distinct).toBe(81);
    const outer = spies.flatMap(({ mock }) => mock.contexts).filter((each, _, all) => each === all.at(-1));
    expect(outer.length).toBeGreaterThan(0);
    expect(outer.length).toBeLessThanOrEqual(3 * most);
  });
});

it('the shapes of many string domains take bounded work', () => {
  const join = vi.spyOn(Shapes.prototype, 'join');
  const log = tla`{[k \in {ToString(j) : j \in i..i + 14} |-> x] : i \in 1..250}`;
  expect(costOf(tla`[a |-> x] \notin ${log}`).bailouts).toBe(0);
  expect((join.mock.contexts[0] as Shapes).isFull).toBe(true);
});

describe('membership is decided on words', () => {
  const countsOf = (formula: string, definitions = ''): { orders: number; unpacked: number } => {
    const model = modelOf(withInvariant(formula, definitions));
    const { heap } = (model as ExecutableModel).engine.rows;
    const holdsAt = (x: number): boolean | undefined => model.invariants[0]?.holds(model.stateOf([x, 1, 0]));
    holdsAt(0);
    const orders = vi.spyOn(heap.orders, 'get');
    const unpacked = vi.spyOn(heap, 'attach');
    for (let x = 1; x < 9; x += 1) expect(holdsAt(x)).toBe(true);
    return {
      orders: orders.mock.calls.filter(([, other]) => other !== 0).length,
      unpacked: unpacked.mock.calls.length,
    };
  };

  it.each([
    [tla`<<x, 3>> \notin S`, tla`S == {<<i, 2>> : i \in 1..20}`],
    [tla`<<"a", <<x, m>>>> \notin S`, tla`S == {<<"b", <<i, m>>>> : i \in 1..20}`],
    [tla`[k |-> "a", v |-> x] \notin S`, tla`S == {[k |-> "b", v |-> i] : i \in 1..20} \cup {[k |-> "a"]}`],
    [
      tla`<<{x}, <<"a", x>>>> \notin S`,
      tla`S == {<<{i, 0}, IF i > 9 THEN <<>> ELSE <<"b", i>>>> : i \in 1..99}`,
    ],
  ])('without a search for %s', (formula, definitions) => {
    expect(countsOf(formula, definitions).orders).toBe(0);
  });

  it.each([
    [tla`[a |-> <<x, {x}>>] \in T`, tla`T == [a : Nat \X SUBSET Nat]`],
    [tla`[k |-> "b", a |-> x] \in T`, tla`T == [k : {"a"}, a : STRING] \cup [k : {"b"}, a : Int]`],
    [tla`<<x, x>> \in T`, tla`T == UNION {[1..n -> 0..15] : n \in 1..4} \ {<<>>}`],
    [tla`{<<x, y>>} \in SUBSET ((0..x) \X {y})`, ''],
  ])('without the runtime for %s', (formula, definitions) => {
    expect(countsOf(formula, definitions).unpacked).toBe(0);
  });
});

/** Checks that a formula holds in one state, and returns the cost to packed code. */
function costOf(formula: string, definitions = ''): { cells: number; bailouts: number } {
  const reset = vi.spyOn(Heap.prototype, 'resetCeiling');
  const recover = vi.spyOn(Speculation.prototype, 'recover');
  const model = modelOf(withInvariant(formula, definitions));
  expect(model.invariants[0]?.holds(model.stateOf([1, 1, 0]))).toBe(true);
  return { cells: (reset.mock.contexts[0] as Heap).allocated, bailouts: recover.mock.calls.length };
}

describe('packed code avoids work that the runtime does not do', () => {
  it.each([tla`\E s \in SUBSET (x..16) : s = {2}`, tla`{1} = CHOOSE s \in SUBSET (x..16) : s # {}`])(
    'lists only a prefix for %s',
    (formula) => {
      const { cells, bailouts } = costOf(formula);
      expect(cells).toBeLessThan(2000);
      expect(bailouts).toBe(0);
    },
  );

  it.each([
    [tla`x \in S`, tla`S == {i \in 1..100000 : i >= x}`],
    [tla`<<x, x>> \in [1..2 -> x..200] \cup {<<>>}`, ''],
    [tla`{x} \subseteq S(x) \ {0}`, tla`S(n) == {i \in 1..50000 : i >= n}`],
    [tla`<<{x}>> \in Seq(SUBSET {i \in 1..50000 : i >= x})`, ''],
    [tla`<<x>> \in UNION {[1..n -> x..30] : n \in 0..3}`, ''],
    [tla`LET S == {s \in SUBSET (1..14) : x \in s} IN {x} \in S`, ''],
    [tla`LET S == {<<x, 0>>} IN \A i \in 1..900 : <<x, i>> \notin S`, ''],
    [tla`LET S == {[a |-> x, b |-> 0]} IN \A i \in 1..900 : [a |-> x, b |-> i] \notin S`, ''],
    [tla`\A i \in 1..900 : {i, x} \subseteq 1..900 /\ x \in {i, y}`, ''],
    ['f[{2}] = {x, 2}', tla`f[s \in SUBSET (1..14)] == s \cup {x}`],
    ['F(x)[2, 3] = 6', tla`F(n) == [a, b \in 1..200 |-> n + a + b]`],
    [tla`LET f[<<a, b>> \in (1..200) \X (1..200)] == x + a + b IN f[2, 3] = f[<<3, 2>>]`, ''],
  ])('builds no large set or function for %s', (formula, definitions) => {
    const { cells, bailouts } = costOf(formula, definitions);
    expect(cells).toBeLessThan(2000);
    expect(bailouts).toBe(0);
  });

  it.each([
    ['a filter of a long interval', tla`x \in R.a`, tla`R == [a |-> {i \in 1..100000 : i >= x}]`],
    ['a filter of a deferred set', tla`x \in R.a`, tla`R == [a |-> {i \in (1..100000) \ {2} : i >= x}]`],
    ['a large power set in a record', tla`{} \in R.a`, 'R == [a |-> SUBSET (x..15)]'],
    [
      'a large recursive function as an argument',
      'G(f) = x',
      tla`G(g) == g[2] f[i \in 0..20000] == IF i = 0 THEN x ELSE f[i - 1]`,
    ],
    [
      'a recursion over a long sequence',
      tla`L([i \in 1..600 |-> x]) = 600`,
      'RECURSIVE L(_) L(s) == IF s = <<>> THEN 0 ELSE 1 + L(Tail(s))',
    ],
  ])('leaves %s to the generated code', (_, formula, definitions) => {
    const { cells, bailouts } = costOf(formula, definitions);
    expect(cells).toBeLessThan(50_000);
    expect(bailouts).toBe(1);
  });

  it.each([
    ['passed on', tla`R(3, {<<i, x>> : i \in 1..200})`, 'a'],
    ['computed at each level', 'R(12, x)', '<<a, R(n - 1, <<n, a>>)>>'],
  ])('an unused argument of a recursive operator is skipped if it is %s', (_, formula, argument) => {
    const cost = costOf(
      formula,
      `RECURSIVE R(_, _) R(n, a) == IF n = 0 THEN x = 1 ELSE R(n - 1, ${argument})`,
    );
    expect(cost.cells).toBeLessThan(1000);
    expect(cost.bailouts).toBe(0);
  });

  itInBulk('limits the garbage of one evaluation', () => {
    const { cells } = costOf(tla`\A a, b \in 1..300 : Len([i \in 1..200 |-> 1000 * a + b]) > x`);
    expect(cells).toBeLessThan(1.1 * CELLS_PER_RUN);
  });
});
