/** A procedure's local `x \in S` is chosen at each call, in a program as in a model. */
import { expect, it } from 'vitest';
import { newLocalSharedVariable, toValue } from '../../../../runtime/index.ts';
import type { MPCalArchetype } from '../../../../runtime/kernel/index.ts';
import { checked } from '../../../checker/checked.ts';
import { load, outcome, run, spec } from '../harness.ts';
import { archetypesOf, Stage } from '../time/waits.ts';

const tla = String.raw;

const pick = tla`procedure Pick(ref out, from = {}) variables k \in from, twice = 2 * k; {
  pick: out := out \cup {twice}; return;
}`;

it('repeated calls take each element', async () => {
  const block = tla`${pick} archetype A(ref out) variables n = 0; {
    a: while (n < 3) { n := n + 1; call Pick(ref out, 1..3); }
  }`;
  expect(await outcome(block, { refs: { out: toValue(new Set()) } })).toEqual(toValue(new Set([2, 4, 6])));
});

it('a call blocks while the set is empty', async () => {
  const text = spec(tla`${pick} archetype A(ref out) { a: out := {0}; call Pick(ref out, {}); }
    process (P = 1) == instance A({});`);
  expect((await checked(text, '')).result).toBe('deadlock');
  const { label, refs, error } = await run(load(text), 'A', { refs: { out: 7 } });
  expect([label, refs['out'], error]).toEqual(['A.a', 7, undefined]);
});

it('a blocked call restores the locals of its caller, and another choice is tried', async () => {
  const block = tla`${pick} archetype A(ref out) variables calls = 0, rounds = 0; {
    a: with (from \in {1..(n - 8) : n \in 1..9}) { calls := calls + 1; call Pick(ref out, from); };
    b: rounds := rounds + 1; if (rounds < 4) { goto a; };
    c: out := out \cup {100 * rounds + calls};
  }`;
  expect(await outcome(block, { refs: { out: toValue(new Set()) } })).toEqual(toValue(new Set([2, 404])));
});

it('a call whose set depends on the time goes ahead once the set has an element', async () => {
  const procedure = tla`procedure Wait(late) variables k \in 1..late; { go: return; }`;
  const [archetype] = archetypesOf(['call Wait(clock - d);'], 'd = 20;', procedure) as [MPCalArchetype];
  const stage = new Stage();
  const variables = { other: newLocalSharedVariable(0), many: newLocalSharedVariable([0]) };
  const context = stage.start(archetype, variables);
  await stage.environment.runUntilIdle();
  stage.runUntil(20, 1);
  expect(context.currentLabel).toBe('A0.wait');
  stage.runUntil(21);
  expect(context.currentLabel).toBeUndefined();
});
