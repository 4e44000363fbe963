import { expect, it } from 'vitest';
import type { ExecutableModel } from '../../../checker/model/executable-model.ts';
import { firstInitialState } from '../../../checker/model/first-initial-state.ts';
import { modelOf } from './specs.ts';

const tla = String.raw;

it.each([
  ['the first elements', tla`x \in {n \in 1..9 : n > 3} /\ y \in 1..x`, [4, 1]],
  ['a later element of the outer set', tla`x \in 1..9 /\ y \in {n \in 1..x : n > 3}`, [4, 4]],
  ['a later element of a filtered set', tla`x \in {n \in {m \in 1..9 : m > 2} : n > 5} /\ y = 0`, [6, 0]],
  ['an element beyond all limits', tla`x \in 1..2000 /\ y \in {n \in {x} : n > 1500}`, [1501, 1501]],
])('the first initial state is that of the search if it needs %s', (_, init, values) => {
  const { parts, engine } = modelOf({
    spec: tla`---- MODULE Spec ----
EXTENDS Naturals
VARIABLES x, y
Init == ${init}
Next == UNCHANGED <<x, y>>
====`,
    config: 'INIT Init NEXT Next',
  }) as ExecutableModel;
  expect(firstInitialState(parts, engine.machine, engine.stepping)).toEqual(values);
});
