import { describe, expect, it, vi } from 'vitest';
import { LocalSharedVariable, newHashMap, newInputChannel } from '../../../../runtime/index.ts';
import { Forecast } from '../../../../runtime/kernel/deadlines/forecast.ts';
import { Resource } from '../../../../runtime/kernel/index.ts';
import type { Attempt, MPCalArchetype } from '../../../../runtime/kernel/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { archetypesOf, Stage } from './waits.ts';

const variables = `d = 5000; since = 1000; now = 0; jobs = {[deadline |-> 5000], [deadline |-> 7000]};`;
const procedures = `procedure Pause(ref time, ref until) { pause: await time >= until; return; }`;

/** Each body ends at 5000, and sleeps until then. `other` holds 5000. */
const sleeping = [
  'await clock >= d;',
  'await clock > d - 1;',
  'await d <= clock;',
  'await d - 1 < clock;',
  'await ~(clock < d);',
  'await clock - since >= 4000;',
  'await d - clock <= 0;',
  'await 2 * clock + -clock >= d;',
  'await clock \\in d..d + 10;',
  'await clock \\div Second >= 5;',
  'await (clock - since) \\div 1000 - 1 > 2;',
  'await (clock \\div Second) % 24 = 5;',
  'await clock \\div 2 >= 0 /\\ ((clock \\div 10) \\div 100 + 1) % 7 = 6;',
  'await ((clock \\div 10) \\div 500) % 24 \\in {1, 9};',
  'await clock % 10000 >= d;',
  'await clock >= other;',
  'await many[self] >= d;',
  'with (t = clock) { await t >= d; }',
  'now := clock; await now >= d;',
  'now := clock - since || since := 0; await now >= 4000;',
  'either { await clock >= 9000; } or { await clock >= d; } or { await other = 0; }',
  'either { d := clock + 1; await FALSE; } or { await clock >= d; }',
  'await other > 0 /\\ clock >= d;',
  'await other = 0 \\/ clock >= 9000 \\/ clock >= d;',
  'await clock < d => FALSE;',
  'if (clock < d) { await FALSE; }',
  'await IF other = 0 THEN clock >= 1 ELSE clock >= d;',
  'await CASE clock < d -> FALSE [] OTHER -> TRUE;',
  'call Pause(ref clock, ref d);',
  'await IsDue([deadline |-> d], clock);',
  'await Left([deadline |-> d], clock) = 0;',
  'await Holds(LAMBDA t : t >= d, clock);',
  'await AnyDue(<<7000, d>>, clock);',
  'await LET late(x) == clock - x IN late(d) >= 0;',
  'await \\E t \\in {d, 7000} : clock >= t;',
  'await \\A t \\in {d} : clock >= t;',
  'await Cardinality(Overdue(jobs, clock)) > 0;',
  'await SelectSeq(<<d, 7000>>, LAMBDA t : t <= clock) # <<>>;',
  'with (j \\in jobs) { await clock >= j.deadline; }',
  'with (j \\in {k \\in jobs : k.deadline <= clock}) { skip; }',
  'with (j \\in Overdue(jobs, clock)) { other := clock * clock; }',
];

/** These end at 5000 too. */
const polling = [
  'await clock * clock >= d * d;',
  'await clock = d;',
  'with (r = [t |-> clock]) { await r.t >= d; }',
  'await d \\in {clock};',
  'await clock + many[self] >= 2 * d;',
  'await \\E i \\in {self} : many[i] >= d /\\ clock >= 0;',
  'other := clock; await other >= d;',
  'await clock >= d + RandomElement({0});',
];

/** No time can unblock these. `other` is an empty channel. */
const otherwiseBlocked = [
  'now := clock; d := other;',
  'with (t = clock, m = other) { jobs := jobs \\cup {[deadline |-> t + m]}; }',
  'jobs := {[deadline |-> clock * clock]}; await FALSE;',
  'await clock >= 0 /\\ since = 0;',
  'await clock < 0;',
];

const bodies = [...sleeping, ...polling, ...otherwiseBlocked, 'await clock < d;'];
const archetypes = archetypesOf(bodies, variables, procedures);

function started(
  body: string,
  bind: (stage: Stage) => Readonly<Record<string, Resource>> = () => ({}),
  polls = false,
) {
  const stage = new Stage();
  const given = {
    other: new LocalSharedVariable(5000),
    many: newHashMap([[1, stage.clock]]),
    ...bind(stage),
  };
  const context = stage.start(archetypes[bodies.indexOf(body)] as MPCalArchetype, given, { polls });
  stage.runUntil(0);
  return { stage, context };
}

function expectEndAt5000({ stage, context }: ReturnType<typeof started>): void {
  stage.runUntil(4999);
  expect(context.currentLabel).toBeDefined();
  stage.runUntil(5000);
  expect(context.currentLabel).toBeUndefined();
}

describe('a blocked section that has read a clock', () => {
  it.each(sleeping)('sleeps until its deadline: %s', (body) => {
    const run = started(body);
    expect(run.stage.clock.deadlineOf(run.context)).toBe(5000);
    expect(run.context.inspect()).toMatchObject({ status: 'waiting', deadline: 5000 });
    expectEndAt5000(run);
    expect(run.stage.environment.clock.timersSet).toBe(1);
  });

  it.each(polling)('polls: %s', (body) => {
    const run = started(body);
    expect(run.stage.clock.deadlineOf(run.context)).toBeUndefined();
    expect(run.context.inspect()).toMatchObject({ status: 'waiting', polls: true });
    expectEndAt5000(run);
  });

  it.each(otherwiseBlocked)('sets no timer: %s', (body) => {
    const { stage, context } = started(body, () => ({ other: newInputChannel() }));
    expect(stage.clock.deadlineOf(context)).toBe(Infinity);
    expect(stage.environment.clock.timersSet).toBe(0);
  });

  it('polls if an earlier version compiled it', () => {
    expectEndAt5000(started('await clock >= d;', undefined, true));
  });

  it('polls if another parameter reads the clock too', () => {
    const { stage, context } = started(
      'either { await clock >= 9000; } or { await clock >= d; } or { await other = 0; }',
      ({ clock }) => {
        return { other: new Scaled(clock, (time) => 3000 - time) };
      },
    );
    stage.runUntil(3000);
    expect(context.currentLabel).toBeUndefined();
  });

  it('polls a resource that converts the time', () => {
    const { stage, context } = started('await clock >= d;', ({ clock }) => ({
      clock: new Scaled(clock, (time) => 10 * time + 10),
    }));
    stage.runUntil(499);
    expect(context.currentLabel).toBeUndefined();
  });

  it('wakes when the clock goes back', () => {
    let offset = 200_000;
    const { stage, context } = started('await clock < d;', ({ environment: { clock } }) => {
      Object.assign(clock, { unixMilliseconds: () => clock.nowMilliseconds() + offset });
      return {};
    });
    expect(stage.clock.deadlineOf(context)).toBe(Infinity);
    offset = 0;
    stage.clock.now();
    stage.runUntil(0);
    expect(context.currentLabel).toBeUndefined();
  });

  it('waits for the commit that has locked the clock', () => {
    const { stage, context } = started('await clock >= d;');
    stage.clock.owner = { self: 2, touch: () => undefined };
    stage.runUntil(5000);
    expect(context.currentLabel).toBeDefined();
    stage.clock.owner = undefined;
    stage.clock.wake();
    stage.runUntil(5000);
    expect(context.currentLabel).toBeUndefined();
  });

  it('wakes alone, and leaves no timer when it stops', async () => {
    const stage = new Stage();
    const archetype = archetypes[bodies.indexOf('await clock >= other;')] as MPCalArchetype;
    const contexts = Array.from({ length: 1000 }, (_, at) =>
      stage.start(archetype, {
        other: new LocalSharedVariable(10 + ((at * 7) % 1000)),
        many: newHashMap([]),
      }),
    );
    stage.runUntil(9);
    expect([stage.attempts, stage.environment.clock.timersPending]).toEqual([1000, 1]);
    stage.runUntil(509, 1);
    expect(stage.attempts).toBe(1500);
    expect(contexts.filter(({ currentLabel }) => currentLabel === undefined)).toHaveLength(500);
    await Promise.all(contexts.map((context) => context.stop()));
    expect(stage.environment.clock.timersPending).toBe(0);
  });
});

/** A resource of the host that is computed from a clock. */
class Scaled extends Resource {
  private readonly clock: Resource;
  private readonly convert: (time: number) => number;

  constructor(clock: Resource, convert: (time: number) => number) {
    super();
    this.clock = clock;
    this.convert = convert;
  }

  protected override readValue(attempt: Attempt): Value {
    return this.convert(this.clock.read(attempt) as number);
  }

  override commit(): void {}
  override abort(): void {}
}

describe('deadlines in a large set', () => {
  const size = 900;
  const loops = [
    'with (j \\in jobs) { await clock >= j.deadline; jobs := jobs \\ {j}; @; }',
    'with (j \\in jobs, t = clock) { await IsDue(j, t) /\\ other >= 0; jobs := jobs \\ {j}; @; }',
    'with (j \\in Overdue(jobs, clock)) { jobs := jobs \\ {j}; @; }',
    'with (t = clock - 0, j \\in {k \\in jobs : k.deadline <= t}) { jobs := jobs \\ {j}; @; }',
    'with (k \\in DOMAIN map, j = map[k]) { await clock >= j.deadline; map[k].deadline := 1000000; @; }',
    'with (k \\in DOMAIN list, j = list[k]) { await clock >= j.deadline; list[k].deadline := 1000000; @; }',
    'await \\E j \\in jobs : IsDue(j, clock); with (j = CHOOSE k \\in jobs : TRUE) { jobs := jobs \\ {j}; @; }',
    'await ~\\A j \\in jobs : j.deadline > clock; with (j = CHOOSE k \\in jobs : TRUE) { jobs := jobs \\ {j}; @; }',
  ];
  const compiled = archetypesOf(
    loops.map(
      (loop) => `while (TRUE) { ${loop.replace('@', 'assert clock >= j.deadline; many[1] := many[1] + 1')} }`,
    ),
    `jobs = {[deadline |-> 1 + i \\div 3, id |-> (i * 7) % ${size}] : i \\in 0..${size - 1}};
     map = [i \\in 0..${size - 1} |-> [deadline |-> 1 + ((i * 7) % ${size}) \\div 3]];
     list = [i \\in 1..${size} |-> map[i - 1]];`,
  );

  it.each(loops.map((loop, at) => [loop, compiled[at] as MPCalArchetype] as const))(
    'cost little for each that is due: %s',
    (_, archetype) => {
      const stage = new Stage();
      const count = new LocalSharedVariable(0);
      const compared = vi.spyOn(Forecast.prototype, 'compared');
      stage.start(archetype, { other: new LocalSharedVariable(0), many: newHashMap([[1, count]]) });
      stage.runUntil(100, 1, (now) => expect(count.value).toBe(3 * now));
      // All others are due at once.
      stage.runUntil(2000);
      expect(count.value).toBe(size);
      expect(stage.attempts).toBeLessThan(size + 200);
      expect(compared.mock.calls.length).toBeLessThan(60 * size);
      compared.mockRestore();
    },
  );
});
