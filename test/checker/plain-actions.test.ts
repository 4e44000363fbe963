import { describe, expect, it } from 'vitest';
import { checkModel, prepareModel } from '../../checker/index.ts';
import type { Model, PreparedModel, State } from '../../checker/index.ts';
import { Source, renderDiagnostics } from '../../compiler/index.ts';
import { toTlaString } from '../../runtime/tla/index.ts';

const tla = String.raw;

const definitions = tla`
When(condition, act) == condition /\ act
Put(v, e) == v' = e
Send(d, old, new) == new = old + d
Pick(A(_)) == \E i \in 1..2 : A(i)
Twice(v, e) == LET d == 2 * e IN v' = d
Both(i) == <<x, y>>
Bump(e) == [<<7>> EXCEPT ![1] = e + x'][1]
Inc == x' = x + 1 /\ UNCHANGED y
Copy == y' = x /\ UNCHANGED x
RECURSIVE Upto(_, _), Even(_), Odd(_), Repeat(_, _), Start(_)
Upto(v, n) == n > 0 /\ (Put(v, n) \/ Upto(v, n - 1))
Even(n) == IF n = 0 THEN Put(x, 1) ELSE Odd(n - 1)
Odd(n) == IF n = 0 THEN Put(x, 2) ELSE Even(n - 1)
Repeat(A, n) == IF n = 1 THEN A ELSE A \cdot Repeat(A, n - 1)
Start(n) == n > 0 /\ (x = n \/ Start(n - 1))
---- MODULE Cell ----
VARIABLE v
own == <<v>>
Zero == v = 0
Up == v' = v + 1
====
C(w) == INSTANCE Cell WITH v <- w`;

function prepared(init: string, next: string): PreparedModel {
  const text = `---- MODULE Actions ----
EXTENDS Integers, Sequences, FiniteSets
VARIABLES x, y${definitions}
Init == ${init}
Next == ${next}
====`;
  const { value, diagnostics } = prepareModel({
    source: new Source('Actions.tla', text),
    findModule: () => undefined,
    config: new Source('Actions.cfg', 'INIT Init NEXT Next'),
  });
  if (value === undefined) throw new Error(renderDiagnostics(diagnostics, { color: false }));
  return value;
}

const zero = tla`x = 0 /\ y = 0`;
const shown = (model: Model, state: State): string => model.valuesOf(state).map(toTlaString).join();

describe("the successors of x = 0, y = 0 come in TLC's order", () => {
  it.each([
    [tla`x' = x + 1 /\ y' = x' + 1`, '1,2'],
    [tla`x' \in {1, 2} /\ y' = 0`, '1,0 2,0'],
    [tla`x' = 1 /\ y' \subseteq {1}`, '1,{} 1,{1}'],
    [tla`x' = 1 /\ x' \in Nat /\ y' = 0`, '1,0'],
    [tla`(x' = 1 \/ x' = 2) /\ y' = x'`, '1,1 2,2'],
    [tla`(x' = 1 \/ y' = 2) /\ x' \in 1..2 /\ y' \in 1..2`, '1,1 1,2 1,2 2,2'],
    [tla`\E i \in 1..2 : (x' = i /\ y' = 0) \/ (x' = 0 /\ y' = i)`, '1,0 0,1 2,0 0,2'],
    [tla`\A i \in 1..2 : IF i = 1 THEN x' \in 1..2 ELSE y' = x'`, '1,1 2,2'],
    [tla`(y = 0 => x' = 1) /\ UNCHANGED y`, '1,0'],
    [tla`CASE x = 1 -> Copy [] x = 0 -> Inc [] OTHER -> FALSE`, '1,0'],
    [tla`[x' = x + 1]_x /\ y' = y`, '1,0 0,0'],
    [tla`<<x' \in 0..1>>_x /\ y' = y`, '1,0'],
    [tla`x' \in 0..2 /\ UNCHANGED <<y, x % 2>>`, '0,0 2,0'],
    [tla`UNCHANGED Both(1)`, '0,0'],
    [tla`UNCHANGED x /\ y' = (x + 1)'`, '0,1'],
    [tla`LET z == x + 1 up == x' = z IN up /\ y' = z'`, '1,2'],
    [tla`LET d == x' + 1 IN x' \in 1..2 /\ y' = d`, '1,2 2,3'],
    [tla`LET f[n \in 0..1] == IF n = 0 THEN x' ELSE f[0] IN x' \in 1..2 /\ y' = f[1]`, '1,1 2,2'],
    [tla`LET f[n \in 0..1] == x + n IN x' = f[1] /\ y' = f'[1]`, '1,2'],
    [tla`LET A(i) == x' = i IN Pick(A) /\ y' = 0`, '1,0 2,0'],
    [tla`When(x = 0, When(y = 0, Put(x, 1) /\ Put(y, 2)))`, '1,2'],
    [tla`Send(3, x, x') /\ Send(4, y, y')`, '3,4'],
    [tla`y = 0 /\ Pick(LAMBDA a : Pick(LAMBDA b : x' = a /\ y' = b))`, '1,1 1,2 2,1 2,2'],
    [tla`Twice(x, 1) /\ Twice(y, x')`, '2,4'],
    [tla`x' = 1 /\ y' = [<<2>> EXCEPT ![1] = Bump(@)][1]`, '1,3'],
    [tla`Upto(x, 2) /\ Upto(y, x')`, '2,2 2,1 1,1'],
    [tla`Even(5) /\ y' = 0`, '2,0'],
    [tla`LET RECURSIVE R(_) R(n) == IF n = 0 THEN Inc ELSE R(n - 1) IN R(2)`, '1,0'],
    [tla`C(x)!Up /\ UNCHANGED C(y)!own`, '1,0'],
    [tla`x' = 5 /\ y' = IF ENABLED (Inc /\ x' < 2) THEN x' ELSE 0`, '5,5'],
    [tla`ENABLED Upto(x, 2) /\ ~ENABLED Upto(x, 0) /\ Inc`, '1,0'],
    [tla`Inc /\ (ENABLED (x = 1 /\ Copy))'`, '1,0'],
    [tla`(Inc \cdot Copy) /\ x = 0`, '1,1'],
    [tla`(Inc \/ Copy) \cdot (Inc \/ Copy)`, '2,0 1,1 1,0 0,0'],
    [tla`x' \in 1..2 /\ y' = 0 /\ ~(Inc \cdot Inc)`, '1,0'],
    [tla`Repeat(Inc, 3)`, '3,0'],
    [tla`Inc /\ (x = 0 \/ Head(<<>>) = 1)`, '1,0'],
    [tla`\E i \in 1..x : Head(<<>>) = 1 /\ Inc`, ''],
    [tla`\E s \in SUBSET (x..40) : y = 1 /\ x' = s /\ y' = 0`, ''],
  ])('%s', (next, expected) => {
    const { model } = prepared(zero, next);
    const found: string[] = [];
    model.successors(model.stateOf([0, 0]), (state) => found.push(shown(model, state)));
    expect(found.join(' ')).toBe(expected);
  });
});

describe('an initial predicate is enumerated like an action', () => {
  it.each([
    [tla`LET d == x + 1 IN x \in 1..2 /\ y = d`, '1,2 2,3'],
    [tla`LET f[n \in Nat] == x + n IN x \in 1..2 /\ y = f[1]`, '1,2 2,3'],
    [tla`x \subseteq {1} /\ y = Cardinality(x)`, '{},0 {1},1'],
    [tla`C(x)!Zero /\ C(y)!Zero`, '0,0'],
    [tla`Start(2) /\ y = x`, '2,2 1,1'],
    [tla`x \in 0..1 /\ y = 0 /\ ENABLED (Inc /\ x' = 2)`, '1,0'],
  ])('%s', (init, expected) => {
    const { model } = prepared(init, 'Inc');
    const found: string[] = [];
    model.initialStates((state) => found.push(shown(model, state)));
    expect(found.join(' ')).toBe(expected);
  });
});

describe('a formula that cannot be enumerated is reported with its position, cause and fix', () => {
  it.each([
    [zero, tla`y' = x' /\ x' = 1`, /x' is read before it has a value.*earlier conjunct.*at x' \(Actions/s],
    [zero, tla`x' = 1`, /does not assign a value to y'.*UNCHANGED y.*at x' = 1 \(Actions/s],
    [zero, tla`(x = 1 => y' = 1) /\ x' = 1`, /does not assign a value to y'/],
    [zero, tla`x' = 1 /\ (x + y)' = 2`, /y' is read before/],
    [
      zero,
      tla`\E i \in Nat : x' = i /\ y' = i`,
      /enumerate i over the infinite set Nat.*finite set.*at Nat/s,
    ],
    [zero, tla`x' \in Int /\ y' = 0`, /enumerate x' over the infinite set Int/],
    [zero, tla`(x = 0 \/ Head(<<>>) = 1) /\ Inc`, /Head/],
    [zero, tla`CASE x = 1 -> Inc`, /no arm of this CASE/],
    [tla`y = x /\ x = 0`, 'Inc', /x is read before it has a value.*Put x = e/s],
  ])('%s, %s', async (init, next, message) => {
    const { report } = await checkModel(prepared(init, next));
    expect(report.result).toBe('error');
    expect(report.message).toMatch(message);
  });
});
