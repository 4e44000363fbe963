import { afterEach, describe, expect, it, vi } from 'vitest';
import { NextState } from '../../../../checker/model/machine/next-state.ts';
import { Speculation } from '../../../../checker/model/rows/index.ts';
import { Heap } from '../../../../checker/model/words/heap.ts';
import { drawFrom } from '../rows/random-algorithms.ts';
import { walkBoth } from '../rows/same-walk.ts';
import type { SpecTexts } from '../specs.ts';
import { explore, modelOf, pluscal } from '../specs.ts';
import { randomInitialStates } from './random-initial-states.ts';

const tla = String.raw;
const unoptimised = { packs: false, remembers: false };

afterEach(() => {
  vi.restoreAllMocks();
});

const withInit = (init: string, definitions = ''): SpecTexts => ({
  spec: tla`---- MODULE Spec ----
EXTENDS Integers, Sequences, FiniteSets
VARIABLES x, y
${definitions}
Init == ${init}
Next == FALSE /\ x' = [x EXCEPT ![1] = 0] /\ UNCHANGED y
====`,
  config: 'INIT Init NEXT Next CHECK_DEADLOCK FALSE',
});

function expectSameStates(texts: SpecTexts): void {
  const walk = (): unknown => walkBoth(modelOf(texts), modelOf({ ...texts, tuning: unoptimised }), 2);
  expect(walk).not.toThrow();
}

describe('packed code gives the initial states of the generated code, in their order', () => {
  const sorted = tla`{s \in UNION {[1..n -> 1..7] : n \in 5..6} : \A i \in 2..Len(s) : s[i - 1] < s[i]}`;
  it.each<[string, SpecTexts, number]>([
    ['functions', withInit(tla`x \in [1..3 -> 0..2] /\ y \in [{"a"} -> BOOLEAN] /\ x[1] < x[3]`), 18],
    ['subsets', withInit(tla`x \subseteq 1..4 /\ y \in x \X {0} /\ Cardinality(x) # 2`), 20],
    ['records', withInit(tla`x \in Low /\ y = x.a`, tla`Low == {r \in [b : 0..3, a : 0..3] : r.a < r.b}`), 6],
    ['a union', withInit(tla`x \in ${sorted} /\ y = 0`), 28],
    ['a quantifier', withInit(tla`\E f \in [1..2 -> 1..3] : f[1] # f[2] /\ x = f /\ y \in 1..f[1]`), 12],
    [
      'an algorithm',
      { spec: pluscal(tla`variables s \in {f \in [1..3 -> 1..4] : f[1] > f[2]}; begin a: s[1] := 0;`) },
      24,
    ],
  ])('without a bailout: %s', (_, texts, count) => {
    const bailout = vi.spyOn(Speculation.prototype, 'recover');
    const choice = vi.spyOn(NextState.prototype, 'choices');
    expect(explore(modelOf(texts)).initial).toBe(count);
    expect(bailout).not.toHaveBeenCalled();
    expect(choice).not.toHaveBeenCalled();
    expectSameStates(texts);
  });

  it.each([
    ['a test before one that rejects everything', tla`x \in 0..1 /\ y \in 0..1 /\ 1 \div y > 0 /\ 1 > 2`],
    ['a test before one on an earlier variable', tla`x \in 0..1 /\ y \in 0..1 /\ 1 \div y > 0 /\ x > 1`],
    ['a set before such a test', tla`x \in 0..1 /\ y \in Nat /\ x > 1`],
    ['the second branch of a guard', tla`x \in 0..1 /\ (x < 1 \/ 1 \div x > 0) /\ y = 0`],
  ])('and its error in %s', (_, init) => {
    expect(() => explore(modelOf(withInit(init)))).toThrow();
    expectSameStates(withInit(init));
  });

  it('and no error from a test that an empty set keeps from running', () => {
    expect(explore(modelOf(withInit(tla`x \in 0..1 /\ y \in {} /\ 1 \div x > 0`))).initial).toBe(0);
  });

  it.each([1, 2, 3, 4, 5, 6, 7, 8])('for the random predicate %i', (seed) => {
    expectSameStates(randomInitialStates(drawFrom(seed)));
  });
});

it('a conjunct rejects a value before the later choices are tried', () => {
  const init = tla`x \in 1..1000000 /\ y \in 1..1000000 /\ x = 7 /\ y <= x`;
  expect(explore(modelOf(withInit(init))).initial).toBe(7);
});

it('rejected candidates are collected, and the others survive', () => {
  const collect = vi.spyOn(Heap.prototype, 'collect');
  const texts = withInit(
    tla`y \in {<<{1}>>, <<{2}>>} /\ x \in [1..6 -> 1..8] /\ \A i \in 1..5 : x[i] < x[i + 1]`,
  );
  expectSameStates(texts);
  expect(collect).toHaveBeenCalled();
});

it('the generated code chooses from a set that is too large to list', () => {
  const model = modelOf({ ...withInit(tla`x \in [1..9 -> 1..8] /\ y = 0`), tuning: unoptimised });
  const stop = (): never => {
    throw new Error('a first state');
  };
  expect(() => model.initialStates(stop)).toThrow('a first state');
});
