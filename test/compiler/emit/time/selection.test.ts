import { describe, expect, it } from 'vitest';
import { LocalSharedVariable, newHashMap, newInputChannel } from '../../../../runtime/index.ts';
import type { MPCalArchetype } from '../../../../runtime/kernel/index.ts';
import { show } from '../harness.ts';
import { archetypesOf, Stage } from './waits.ts';

const variables = `due = [i \\in 0..39 |-> 5000 + i]; turn = 0; seen = <<>>;`;

function started(body: string, tickMilliseconds = 1, polls = false) {
  const stage = new Stage(tickMilliseconds);
  const other = new LocalSharedVariable(0);
  const archetype = archetypesOf([body], variables)[0] as MPCalArchetype;
  const context = stage.start(archetype, { other, many: newHashMap([[1, stage.clock]]) }, { polls });
  return { stage, other, context };
}

describe('a with over a large set', () => {
  it.each([
    'with (k \\in DOMAIN due) { await k = 20; await clock >= due[k]; }',
    'with (k \\in DOMAIN due) { await k = 20; with (t = clock) { await t >= due[k]; } }',
    'with (k \\in DOMAIN due) { await many[self] >= due[k] /\\ k = 20; }',
    'with (k \\in DOMAIN due) { await many[self] >= due[k]; await other + k = 20; }',
  ])('wakes for its one element: %s', (body) => {
    const { stage, context } = started(body);
    stage.runUntil(5019, 10);
    expect(context.inspect()).toMatchObject({ status: 'waiting', deadline: 5020 });
    stage.runUntil(5020);
    expect(context.currentLabel).toBeUndefined();
  });

  it('takes an element that stays enabled, while the number of others varies', () => {
    const body = `due[0] := 0; loop: while (turn < 60) { with (k \\in DOMAIN due) {
      await clock >= due[k];
      seen := Append(seen, k); turn := turn + 1; other := seen;
      due := [due EXCEPT ![0] = 0, ![1] = IF k = 0 THEN 0 ELSE 5000, ![39] = 0];
    } }`;
    const [narrowed, plain] = [false, true].map((polls) => {
      const { stage, other } = started(body, 1, polls);
      stage.runUntil(1);
      return String(other.value);
    });
    expect(narrowed).toContain('39');
    expect(narrowed).toBe(plain);
  });
});

describe('a remembered loop', () => {
  it.each(['(IF k = 0 THEN 0 ELSE t) >= due[k] - 4995', '(3 * t) \\div 2 >= due[k] - 4991'])(
    'is right between two ticks: %s',
    (condition) => {
      const body = `with (t = clock) { await \\E k \\in DOMAIN due : ${condition}; }`;
      const { stage, context } = started(body, 20);
      stage.runUntil(8);
      context.wake();
      stage.runUntil(8);
      expect(context.currentLabel).toBeUndefined();
    },
  );

  it.each(['t * t', 'IF t % 2 = 0 THEN t * t ELSE 0'])(
    'is evaluated afresh if its result changes in a way that cannot be followed: %s',
    (value) => {
      const body = `while (turn < 3) { with (t = clock) {
        await t >= 10 * turn;
        seen := Append(seen, Cardinality({k \\in DOMAIN due : t >= 0 /\\ (${value}) > 10 * k}));
        turn := turn + 1; other := seen;
      } }`;
      const { stage, other } = started(body);
      stage.runUntil(30, 1);
      expect(show(other.value)).toBe('<<0, 10, 40>>');
    },
  );

  it('reads nothing that its condition does not reach', () => {
    const body = `with (t = clock) {
      await \\E i \\in {1} : LET next == many[i]  usual == next IN \\E k \\in DOMAIN due : t + 5000 >= due[k] \\/ (k > 50 /\\ usual = k);
    }`;
    const stage = new Stage();
    const archetype = archetypesOf([body], variables)[0] as MPCalArchetype;
    const given = { other: new LocalSharedVariable(0), many: newHashMap([[1, newInputChannel()]]) };
    const contexts = [false, true].map((polls) => stage.start(archetype, given, { polls }));
    stage.runUntil(1);
    expect(contexts.map(({ currentLabel }) => currentLabel)).toEqual([undefined, undefined]);
  });
});
