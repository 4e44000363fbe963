/** The checker unfolds the definitions in actions and temporal formulas. That must not change what `@` or a prime refers to. */
import { describe, expect, it } from 'vitest';
import { prepareModel } from '../../../checker/index.ts';
import { Source } from '../../../compiler/index.ts';
import { checked } from '../checked.ts';
import { RandomNesting, states } from './random-nesting.ts';

/** A spec whose `Step` goes round the four `states`. */
function specWith(definitions: string): string {
  return String.raw`---- MODULE Spec ----
EXTENDS Integers, Sequences
VARIABLES x, f
Table == << ${states.map(([, first, second]) => `<<${first}, ${second}>>`).join(', ')} >>
Init == x = 0 /\ f = Table[1]
Step == x' = (x + 1) % 4 /\ f' = Table[x' + 1]
${definitions}
====`;
}

async function expectAllStates(definitions: string, config: string): Promise<void> {
  for (const optimize of [true, false]) {
    const { message, distinct } = await checked(specWith(definitions), config, { optimize });
    expect({ message, distinct }, definitions).toEqual({ message: 'Nothing wrong was found', distinct: 4 });
  }
}

/** The action `Claim` must hold on each step, as a guard and as a property. */
async function expectClaim(definitions: string): Promise<void> {
  await expectAllStates(
    `${definitions}\nNext == Step /\\ Claim\nAlways == [][Claim]_x`,
    'INIT Init NEXT Next PROPERTY Always',
  );
}

describe('an @ keeps its EXCEPT', () => {
  it.each([
    "Claim == [f EXCEPT ![1] = LET sum == @ + x' IN [f EXCEPT ![2] = sum][2]][1] = f[1] + x'",
    "Claim == LET Put(v) == [f' EXCEPT ![2] = v] IN [f EXCEPT ![1] = Put(@)[2]] = f",
    "Put(v) == [f' EXCEPT ![2] = v]  Claim == [f EXCEPT ![1] = Put(@ + x')[2] - x'] = f",
    "Put(Op(_)) == [f' EXCEPT ![2] = Op(@)]  Claim == Put(LAMBDA v : [f EXCEPT ![1] = v][1]) = f'",
    "RECURSIVE Put(_, _)  Put(v, n) == IF n = 0 THEN [f' EXCEPT ![2] = v] ELSE Put(v, n - 1)  Claim == [f EXCEPT ![1] = Put(@, 1)[2]] = f",
  ])('in %s', expectClaim);

  it('in an initial predicate and a temporal formula', async () => {
    const put = 'LET Put(v) == [f EXCEPT ![2] = v] IN';
    const claim = '([f EXCEPT ![1] = Put(@)[2]] = f)';
    await expectAllStates(
      `Start == Init /\\ ${put} ${claim}\nAlways == ${put} []${claim}`,
      'INIT Start NEXT Step PROPERTY Always',
    );
  });

  it('in the index of a ref parameter', async () => {
    const spec = `---- MODULE Spec ----
EXTENDS Integers, TLC
(* --mpcal Spec {
archetype Reader(ref table[_]) { look: assert [<<2>> EXCEPT ![1] = table[@]] = <<20>> }
variables tens = <<10, 20>>;
process (P = 1) == instance Reader(ref tens[_]);
} *)
====`;
    expect((await checked(spec, 'SPECIFICATION Spec')).result).toBe('ok');
  });
});

describe('a prime in a function does not reach its argument', () => {
  it.each([
    String.raw`g == [i \in Nat |-> (x + i)']  Claim == g[x] = x' + x`,
    String.raw`Claim == LET g[i, j \in 0..3] == (i - 2 * j)' IN g[x, x'] = x - 2 * x'`,
    String.raw`Keeps(i) == UNCHANGED f[i]  g[i \in 1..2] == Keeps(i)  Claim == g[1 + (x % 2)]`,
    String.raw`g[i \in 0..3] == ENABLED (Step /\ (x - i)' = 0)  Claim == ~g[x]`,
    String.raw`Map(Op(_)) == [i \in 0..3 |-> Op(i)]  Claim == Map(LAMBDA v : (v + x)')[x] = x + x'`,
    String.raw`Same(A) == A  g[i \in 0..3] == Same(Step /\ (x # i)')  Claim == ENABLED g[x]`,
    String.raw`g[i \in 0..3] == LET OfKey(Op(_)) == Op(i) IN OfKey(LAMBDA v : v')  Claim == g[x] = x`,
    String.raw`g[i \in 0..3] == IF i = 0 THEN i' = 0 ELSE i'  Claim == IF x = 0 THEN g[x] ELSE g[x] = x`,
    String.raw`g[i \in 0..3] == CASE i = 0 -> i' = 0 [] OTHER -> i'  Claim == x = 0 \/ g[x] = x`,
  ])('in %s', expectClaim);

  it('in a function that calls a local recursive action', async () => {
    await expectAllStates(
      String.raw`Next == LET RECURSIVE Go(_) Go(n) == IF n = 0 THEN Step ELSE Go(n - 1) IN LET go[i \in 0..3] == Go(i) IN go[x]`,
      'INIT Init NEXT Next',
    );
  });

  it.each(['P(i)', 'Next'])('in a function that takes the step %s of an algorithm', async (step) => {
    const spec = String.raw`---- MODULE Spec ----
EXTENDS Integers
(* --algorithm Spec { variables x = 0; process (P \in 0..1) { flip: while (TRUE) { x := 1 - x } } } *)
go[i \in 0..1] == ${step}
Turn == go[x]
====`;
    expect(await checked(spec, 'INIT Init NEXT Turn')).toMatchObject({ result: 'ok', distinct: 2 });
  });

  it('in a function of actions', async () => {
    await expectAllStates(
      String.raw`Go(i) == Step /\ (x # i)'  go[i \in 0..3] == Go(i)  Next == go[x]`,
      'INIT Init NEXT Next',
    );
  });
});

describe('ENABLED in a function does not capture a prime in its argument', () => {
  it.each([
    String.raw`stays[i \in 0..3] == ENABLED (x' = x /\ x' = i)  Claim == ~stays[x']`,
    String.raw`ready == [i \in 0..3 |-> ENABLED (i # x /\ Step)]  Claim == ready[x']`,
  ])('in %s', expectClaim);
});

describe('a prime does not reach into a lazy value that was bound outside it', () => {
  it.each([
    String.raw`Claim == \E S \in {{i \in Nat : i = x}} : (x \notin S)'`,
    String.raw`Claim == \E S \in {{s \in SUBSET (0..24) : x \in s}} : ({x} \notin S)'`,
    String.raw`Claim == \E g \in {[i \in Nat |-> i + x]} : (g[0] - x)' = x - x'`,
    String.raw`g[i \in 0..1] == IF i = 0 THEN x ELSE g[0]  Claim == \E h \in {g} : (h[1] - g[1])' = x - x'`,
    String.raw`Claim == \E g \in {[i \in Nat |-> x' - x]} : \E d \in {x' - x} : (ENABLED (Step /\ g[0]' = d))'`,
  ])('in %s', expectClaim);
});

it('a prime does not raise the level in a lazy value that was bound outside it', async () => {
  await expectClaim(String.raw`INSTANCE TLC
Claim == \E S \in {{i \in Nat : i = TLCGet("level")}}, n \in {TLCGet("level")} : (n + x - x \in S)'`);
});

describe('ENABLED and composition do not reach into a lazy value that was bound outside them', () => {
  it.each([
    String.raw`Claim == \E S \in {{i \in Nat : i = x'}}, n \in {x'} : ENABLED (x' = 7 /\ n \in S)`,
    String.raw`Claim == \E S \in {{i \in Nat : i = x}}, n \in {x} : ENABLED ((x' = 7) \cdot (x' = 8 /\ n \in S))`,
    String.raw`Claim == ENABLED (x' = 8 /\ \E g \in {[i \in Nat |-> x']} : (x' = 7 /\ g[0] = 8) \cdot (x' = 8))`,
  ])('in %s', expectClaim);
});

describe('a prime on a local recursion reaches what it uses from outside', () => {
  const sum = 'LET RECURSIVE Sum(_) Sum(n) == IF n = 0 THEN 0 ELSE s[n] + Sum(n - 1) IN';
  it.each([
    `Claim == LET s == f IN ${sum} Sum(2)' # Sum(2)`,
    `Conserves(s) == ${sum} Sum(2)' = Sum(2)  Claim == ~Conserves(<<x, 1>>)`,
  ])('in %s', expectClaim);
});

it.each([
  String.raw`Next == LET When(c, A) == c /\ A IN LET Go(B) == When(x < 4, B) IN Go(Step)`,
  String.raw`Next == LET OfX(F(_)) == F(x) IN LET Pass(G(_)) == OfX(G) IN Step /\ Pass(LAMBDA v : v' # v)`,
])('an inner LET may pass an action to an outer one, in %s', (next) =>
  expectAllStates(next, 'INIT Init NEXT Next'),
);

describe('a prime in an operator that is passed as an argument reaches the variable', () => {
  it.each([
    "Claim == OfX(LAMBDA v : v' + 1) = x' + 1",
    'Claim == OfX(LAMBDA v : ~UNCHANGED v)',
    "Claim == OfX(LAMBDA v : ENABLED (Step /\\ v' # v))",
    "Claim == LET Changes(v) == v' # v IN OfX(Changes)",
    "Claim == LET OfF(Op(_)) == Op(f) IN OfF(LAMBDA v : v' # v)",
  ])('in %s', (claim) => expectClaim(`OfX(Op(_)) == Op(x)\n${claim}`));
});

describe('a prime reaches the variable from a definition that is not applied directly', () => {
  it.each([
    String.raw`g[i \in 1..2] == LET v == f[i] IN v'  Claim == g = f'`,
    String.raw`After(v) == v'  g[i \in 0..1] == IF i = 0 THEN After(x) ELSE g[0]  Claim == g[1] = x'`,
    "Changes(i) == LET v == f[i] IN v' # v  Claim == Len(SelectSeq(<<1, 2>>, Changes)) = 1",
  ])('in %s', expectClaim);
});

it.each([
  'Claim == LET A == Step IN ENABLED A',
  'Can(A) == LET B == A /\\ x >= 0 IN ENABLED B  Claim == Can(Step)',
  'Same(A) == A  Claim == ENABLED Same(CASE x = 9 -> FALSE [] OTHER -> Step)',
])('an invariant may be %s', (claim) => expectAllStates(claim, 'INIT Init NEXT Step INVARIANT Claim'));

it.each([
  ["IF n = 0 THEN v' ELSE Last(v + 1, n - 1)", 'Last(x, 2)', ['MP213']],
  ["IF n = 0 THEN v' ELSE Other(v, n - 1)", 'Last(x, 2)', ['MP213']],
  ["IF n = 0 THEN v' ELSE Last(v, n - 1)", 'Last(x, x)', []],
  ["IF n = 0 THEN v ELSE f[n]' + Last(v, n - 1)", 'Last(x, 2)', []],
  ['IF n = 0 THEN v ELSE Last(v + 1, n - 1)', "Last(x, 2)'", []],
])('the recursion %s, called as %s, gets the warnings %j', (body, call, codes) => {
  const spec = specWith(`RECURSIVE Last(_, _), Other(_, _)
Last(v, n) == ${body}
Other(v, n) == Last(v, n)
Next == Step /\\ ${call} >= 0`);
  const { diagnostics } = prepareModel({
    source: new Source('Spec.tla', spec),
    findModule: () => undefined,
    config: new Source('Spec.cfg', 'INIT Init NEXT Next'),
  });
  expect(diagnostics.map(({ code }) => code)).toEqual(codes);
});

const firstSeed = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['COUNT'] ?? 40) }, (_, index) => firstSeed + index);

it.each(seeds)('random nested definitions keep their meaning, seed %i', (seed) =>
  expectClaim(new RandomNesting(seed).claim()),
);
