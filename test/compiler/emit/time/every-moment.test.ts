/** Compares deadlines and remembered loops with brute force, which tries the section at every millisecond. */
import { describe, expect, it } from 'vitest';
import { LocalSharedVariable, newClock, newHashMap, nodeEnvironment } from '../../../../runtime/index.ts';
import type { MPCalArchetype } from '../../../../runtime/kernel/index.ts';
import { archetypesOf, Stage } from './waits.ts';

const moments = Array.from({ length: 36 }, (_, now) => now);

const comparisonsOf = (terms: readonly string[]): string[] =>
  terms.flatMap((term) => ['<', '<=', '>', '>=', '=', '#'].map((sign) => `await ${term} ${sign} 2;`));

/** These wake at the very moment at which they can commit. */
const exact = comparisonsOf([
  'clock - d',
  'd - clock',
  'clock \\div 7',
  '(d - clock) \\div 7',
  '(clock \\div 2) \\div 4',
]);

/** These may wake earlier, and look again. */
const bounded = [
  ...comparisonsOf(['d - 3 * clock', '(d - clock * 2) \\div 7', '(clock % 7)', '((d - 2 * clock) % 9)']),
  ...comparisonsOf(['((clock \\div 3) % 5)', '(((d - 2 * clock) \\div 5 + 1) % 4)']),
  'await (clock \\div 3) % 5 \\in {2, 4};',
  'await (clock \\div 4) * d >= 100;',
  'await clock - (clock \\div 7) * 7 >= 5;',
  'await ((clock \\div 6) % 4) * 3 + ((clock \\div 2) % 3) = 7;',
  'await (IF d > 0 THEN clock \\div 2 ELSE clock \\div 9) % 5 = 3;',
  'await (3 * clock) \\div 7 >= 15;',
  'x := IF d > 0 THEN clock ELSE 2 * clock; x := {k \\in {n : n \\in 0..70} : k # x}; await 8 \\notin x;',
  'await (5 * clock) \\div 2 >= d;',
  'await clock \\div (-3) < -5;',
  'await -(clock \\div 4) * 2 < -9;',
  'await clock \\div 3 >= 4 \\/ clock \\div 20 >= 2;',
  'await clock \\div 20 >= 2 \\/ clock \\div 3 >= 4;',
  'await clock \\notin 5..d;',
  'await (LET due == {k \\in {2} : many[k] > 0} IN due # {}); await clock \\in d..(d + 10);',
  'await d \\in clock..2 * clock;',
  'await d \\in (20 - clock)..clock;',
  'await d \\in (clock \\div 5)..(clock \\div 2);',
  'await (IF d > 0 THEN 3 * clock ELSE clock) >= d;',
  'await (IF d > 0 THEN d - clock ELSE clock) < 2;',
  'await (CASE d = 0 -> 0 [] OTHER -> 2 * clock) >= d;',
  'if (d = 0) { x := clock; } else { x := 3 * clock; }; await x >= d;',
  'if (d > 0) { x := clock; }; await x >= d;',
  'either { x := 0; } or { x := clock; }; await x >= d;',
  'await LET late == clock - d  Twice(n) == n + late IN Twice(clock) >= 0;',
];

/** The compiler cannot follow these, or only to the next step of a quotient. */
const opaque = [
  'await clock \\div 4 - (clock + 1) \\div 4 < 0;',
  'await (IF d > 0 THEN clock ELSE clock \\div 9) >= d;',
  'await (clock + 100) \\div (clock + 1) < 5;',
  'await clock * d >= 300;',
  'await IF clock \\in {d} THEN TRUE ELSE FALSE;',
  'await many[clock \\div d] > 0 /\\ clock >= 0;',
  'await many[2] > 0 /\\ many[1] >= d;',
  'if (d > 0) { other := clock; }; await other >= d;',
  'other := clock; await \\E i \\in {0} : many[i] >= d;',
  'with (n \\in d..clock) { skip; }',
  'await LET f[n \\in 0..2] == IF n = 0 THEN clock ELSE clock + f[n - 1] IN f[2] >= d;',
];

describe('a section that blocks at any moment', () => {
  const bodies = [...exact, ...bounded, ...opaque];
  const archetypes = archetypesOf(bodies, 'd = 32; x = 0;');

  /** For each moment at which it blocks: its deadline, and the next moment at which it would commit. */
  function waitsOf(body: string) {
    const tries = moments.map((now) => {
      const stage = new Stage();
      const zero = new LocalSharedVariable(0);
      const one = new LocalSharedVariable(1);
      const many = newHashMap([zero, stage.clock, one].map((element, index) => [index, element] as const));
      stage.runUntil(now);
      const context = stage.start(archetypes[bodies.indexOf(body)] as MPCalArchetype, { other: zero, many });
      stage.runUntil(now);
      return { now, commits: context.currentLabel === undefined, deadline: stage.clock.deadlineOf(context) };
    });
    const waits = tries
      .filter(({ commits }) => !commits)
      .map(({ now, deadline }) => ({
        now,
        deadline,
        due: tries.slice(now).find(({ commits }) => commits)?.now ?? Infinity,
      }));
    expect(waits).not.toEqual([]);
    return waits;
  }

  it.each(exact)('sleeps exactly until it can commit: %s', (body) => {
    expect(waitsOf(body).filter(({ deadline, due }) => deadline !== due)).toEqual([]);
  });

  it.each(bounded)('has a deadline that is not too late: %s', (body) => {
    const wrong = waitsOf(body).filter(({ now, deadline = now, due }) => deadline <= now || deadline > due);
    expect(wrong).toEqual([]);
  });

  it.each(opaque)('polls rather than oversleeps: %s', (body) => {
    expect(waitsOf(body).filter(({ deadline = 0, due }) => deadline > due)).toEqual([]);
  });
});

describe('a section with two clocks', () => {
  const [archetype] = archetypesOf(['await clock + other >= d;'], 'd = 32;') as [MPCalArchetype];

  it.each([
    ['the same', 0, 16],
    ['another', 10, 11],
  ])('commits in time if the second is %s', (_, lead, due) => {
    const stage = new Stage();
    const { clock } = stage.environment;
    const ahead = {
      nowMilliseconds: () => clock.nowMilliseconds() + lead,
      setTimer: clock.setTimer.bind(clock),
    };
    const environment = { ...nodeEnvironment(), clock: ahead };
    const other = lead === 0 ? stage.clock : newClock({ environment });
    const context = stage.start(archetype, { other, many: newHashMap([]) });
    stage.runUntil(due - 1, 1);
    expect(context.currentLabel).toBeDefined();
    stage.runUntil(due);
    expect(context.currentLabel).toBeUndefined();
  });
});

describe('a loop over many deadlines', () => {
  /** The log gets the time of each round, and `slack`, which some rounds set to their choice. */
  const rounds = [
    'await \\E k \\in DOMAIN map : map[k] + slack <= t; slack := slack + 3;',
    'await \\A k \\in DOMAIN list : list[k] + slack <= t + 60; slack := slack + 3;',
    'await \\E n \\in set : LET late == n + slack IN late <= t; slack := slack + 3;',
    'await LET late == t - slack IN \\E n \\in set : n <= late; slack := slack + 3;',
    'await LET Late(n) == n + slack IN \\E n \\in set : Late(n) <= t; slack := slack + 3;',
    'await \\E k \\in DOMAIN list : k = 1 /\\ list[70] <= t; list[70] := t + 3;',
    'await \\E k \\in DOMAIN list : map[k] <= t; map := [k \\in DOMAIN map |-> map[k] + 3];',
    'await \\E k \\in DOMAIN list : list[k] <= t + 60 \\/ 1 \\div (k - 17) > 0; slack := 1;',
    'with (k \\in DOMAIN list) { await list[k] <= t; list[k] := t + 25; slack := k; };',
    'with (k \\in DOMAIN list) { await list[k] <= t /\\ k >= 70; list := Append([list EXCEPT ![k] = 999], t + 3); };',
    'with (k \\in DOMAIN map) { await map[k] <= t; map[k] := t + 25; slack := k; };',
    'with (n \\in {m \\in set : m <= t + 40}) { set := set \\ {n}; slack := n; };',
    'with (k \\in DOMAIN few) { await \\E j \\in DOMAIN few : j = k /\\ few[j] <= t; few[k] := t + 5; };',
  ];
  const archetypes = archetypesOf(
    rounds.map(
      (round) => `while (Len(log) < 60) { with (t = clock) {
        ${round} log := Append(log, <<t, slack>>); other := log;
      } }`,
    ),
    `slack = 0; log = <<>>; set = {i + 4 : i \\in 1..70}; few = <<3, 4>>;
     map = [i \\in 0..70 |-> 5 + ((i * 37) % 70)]; list = [i \\in 1..70 |-> map[i]];`,
  );

  it.each(rounds)('takes the same steps as one that tests every element: %s', (round) => {
    const [remembered, plain] = [false, true].map((polls) => {
      const stage = new Stage();
      const other = new LocalSharedVariable(0);
      const archetype = archetypes[rounds.indexOf(round)] as MPCalArchetype;
      stage.start(archetype, { other, many: newHashMap([]) }, { polls });
      stage.runUntil(moments.length, 1);
      return String(other.value);
    });
    expect(plain).toContain('>>, <<');
    expect(remembered).toBe(plain);
  });

  it('forgets its results when the clock goes back', () => {
    const body = 'with (t = clock) { await \\A n \\in set : t < n; }';
    const [archetype] = archetypesOf([body], 'set = {2 * i : i \\in 1..70};') as [MPCalArchetype];
    const stage = new Stage();
    let timeOfDay = 200_000;
    Object.assign(stage.environment.clock, { unixMilliseconds: () => timeOfDay });
    const context = stage.start(archetype, { other: new LocalSharedVariable(0), many: newHashMap([]) });
    stage.runUntil(0);
    expect(context.currentLabel).toBeDefined();
    timeOfDay = 0;
    stage.clock.now();
    stage.runUntil(0);
    expect(context.currentLabel).toBeUndefined();
  });
});
