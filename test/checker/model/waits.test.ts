import { describe, expect, it } from 'vitest';
import type { CheckReport } from '../../../checker/index.ts';
import { diagramOfTrace } from '../../../checker/diagram/index.ts';
import type { Trace } from '../../../checker/trace/index.ts';
import { renderTrace } from '../../../checker/trace/index.ts';
import { spec } from '../../compiler/emit/harness.ts';
import { checked } from '../checked.ts';

const tla = String.raw;
type Options = Parameters<typeof checked>[2];

const done = 'pc[1] = "Done"';
const check = (block: string, options: Options = {}, config = 'CHECK_DEADLOCK FALSE'): Promise<CheckReport> =>
  checked(spec(block, { extends: 'Resources' }), `SPECIFICATION Spec ${config}`, options);
const resultOf = async (block: string, property: string, options: Options = {}): Promise<string> =>
  (await check(block, { ...options, properties: [property] })).result;

/** Process 1 runs `body`, and the `others` run `other`. All map `v` as `r`. */
function system(macro: string, initial: string, body: string, other = 'skip', others = '{2}'): string {
  const index = body.includes('r[') ? '[_]' : '';
  const [own, theirs = own] = macro.split(' ');
  return tla`archetype A(ref r${index}) variables x = 0; { a: ${body} }
    archetype B(ref r${index}) variables y = 0; { o: ${other} }
    variables v = ${initial};
    fair process (P = 1) == instance A(ref v${index}) mapping v${index} via ${own};
    fair process (Q \in ${others}) == instance B(ref v${index}) mapping v${index} via ${theirs};`;
}

const boxes = 'NewMailboxes({1})';
const senders = ['r[1] := self', '{2, 3}'] as const;
const detector = 'NewFailureDetector({2, 9})';

describe('a guard does not choose', () => {
  const hanging: readonly Parameters<typeof system>[] = [
    ['Endpoint', 'NewEndpoint({1, 2}, 2)', 'await r.request = 1'],
    ['Endpoint', 'NewEndpoint({1, 2}, 2)', 'await r.request # r.request'],
    ['Task', 'NewTask({Ok(1), Failed("no")})', 'r := 1; b: await r.ok'],
    ['InputChannel', 'NewInputChannel({0, 1}, 2)', tla`with (i \in 1..r) { skip }`],
    ['InputChannel', 'NewInputChannel({0, 1}, 2)', 'await r = r'],
    ['Nested', 'NewNested({1}, 1)', 'await r.tpe = READ_REQ'],
    ['Clock', 'NewClock(3)', tla`await r \in 1..2`],
    ['Timer', 'NewTimer', 'await ~r'],
    ['ElectionTimer', 'NewTimer', 'await ~r'],
    ['TcpMailbox', boxes, 'await r[1] = 2', ...senders],
    ['RelaxedMailbox', '<<[unread |-> {}, lossless |-> TRUE]>>', 'await r[1] = 2', ...senders],
    ['MailboxLength TcpMailbox', boxes, 'await r[1] = 1', ...senders],
    ['IntervalChannel Channel', 'NewIntervalChannel(1, 0)', 'await r = 0', 'r := 1'],
    ['Crdt', 'NewGrowOnlyCounter', 'await r = 1', 'r := 1', '{2, 3}'],
    ['Crdt', 'NewGrowOnlyCounter', 'r := 1; await r = 1', 'r := 1'],
    ['FailureDetector', detector, 'await ~r[2]'],
    ['FailureDetector', detector, 'await r[9]'],
    ['FailureDetector', detector, 'while (TRUE) { await ~r[2] }'],
    ['MailboxLength TcpMailbox', boxes, 'while (TRUE) { await r[1] = 0 }', ...senders],
  ];

  it.each(hanging)('what %s gives from %s: %s', async (...parts) => {
    const block = system(...parts);
    expect(await resultOf(block, `<>(${done})`, { optimize: false })).toBe('property');
    expect((await check(block, { reduce: true }, '')).result).toBe('deadlock');
  });

  const ending: readonly Parameters<typeof system>[] = [
    ['Endpoint', 'NewEndpoint({1, 2}, 1)', 'either { await r.request = 1 } or { await r.request = 2 }'],
    ['Task', 'NewTask({Ok(1), Failed("no")})', 'r := 1; b: either { await r.ok } or { await ~r.ok }'],
    [
      'TcpMailbox',
      boxes,
      'while (x < 2) { either { await r[1] = 2 } or { await r[1] = 3 }; x := x + 1 }',
      ...senders,
    ],
    ['MailboxLength TcpMailbox', boxes, 'await r[1] = 2', ...senders],
    ['Crdt', 'NewGrowOnlyCounter', 'await r = 2', 'r := 1', '{2, 3}'],
    ['FailureDetector', detector, 'await r[2]'],
  ];

  it.each(ending)('and need not for %s from %s: %s', async (...parts) => {
    expect((await check(system(...parts), { properties: [`<>(${done})`] }, '')).result).toBe('ok');
  });

  it('whether a length counts the message that its own step sends', async () => {
    const block = `archetype A(ref r[_], ref length[_]) { a: r[1] := 0; await length[1] = 0 }
      variables v = ${boxes};
      fair process (P = 1) == instance A(ref v[_], ref v[_]) mapping @1[_] via TcpMailbox mapping @2[_] via MailboxLength;`;
    expect((await check(block, {}, '')).result).toBe('deadlock');
    expect((await check(block.replace('length[1] = 0', 'length[1] = 1'), {}, '')).result).toBe('ok');
  });

  it('a suspicion in a loop that changes only a dead variable', async () => {
    const block = system('FailureDetector', detector, 'x := 1; b: while (TRUE) { await r[9]; x := 1 }');
    expect((await check(block, { reduce: true }, '')).result).toBe('deadlock');
    expect((await check(block, { properties: ['<>(x = 1)'] }, '')).result).toBe('deadlock');
  });

  it('a result, through the fairness of a branch', async () => {
    const body = 'r := 1; b:\n\\* @fair\neither { await r.ok } or { await ~r.ok; goto a }';
    expect(await resultOf(system('Task', 'NewTask({Ok(1), Failed("no")})', body), `<>(${done})`)).toBe(
      'property',
    );
  });

  const spinning = '\n\\* @fair\neither { goto a } or';

  it.each<Parameters<typeof system>>([
    ['FailureDetector', detector, 'while (r[2]) { skip }'],
    ['MailboxLength TcpMailbox', boxes, 'while (r[1] # 1) { skip }', ...senders],
    ['Endpoint', 'NewEndpoint({1, 2}, 1)', `${spinning} { await r.request = 1 }`],
    ['Clock', 'NewClock(2)', `${spinning} { await r = 1 }`],
  ])('what %s gives to a loop that polls', async (...parts) => {
    expect(await resultOf(system(...parts), `<>(${done})`)).toBe('property');
  });

  it.each([
    ['ElectionTimer', 'while (r) { skip }'],
    ['Timer', 'while (r) { r := FALSE }'],
    ['Timer', '(* @fair *) while (r) { r := FALSE }'],
  ])('that a slow loop finds its %s running: %s', async (macro, body) => {
    const alone = (text: string): string => system(macro, 'NewTimer', text, 'skip', '{}');
    expect(await resultOf(alone(body), `<>(${done})`)).toBe('property');
    expect(await resultOf(alone(body), `<>(${done})`, { optimize: false })).toBe('property');
    expect(await resultOf(alone('while (~r) { skip }'), `<>(${done})`)).toBe('ok');
  });

  it('what a detector gives to a loop that polls, if Termination is the only property', async () => {
    const block = system('FailureDetector', detector, 'while (r[2]) { skip }');
    expect(await resultOf(block, 'Termination')).toBe('property');
  });

  it('a suspicion, unless the peer is unfair and so may die', async () => {
    const block = system('FailureDetector', detector, 'await r[2]', 'await FALSE');
    expect(await resultOf(block, `<>(${done})`)).toBe('property');
    expect(await resultOf(block.replace('fair process (Q', 'process (Q'), `<>(${done})`)).toBe('ok');
  });

  it("the outcome of a user's macro with M_Refused", async () => {
    const own = tla`define { Die_Refused(faces, accesses) == {{accesses[1].value}} }
      mapping macro Die { read { with (face \in $variable) { yield face } } write { skip } }`;
    expect(await resultOf(own + system('Die', '1..6', 'await r = 6'), `<>(${done})`)).toBe('property');
  });
});

describe('a run that changes nothing uses up', () => {
  it('the turn of its fair branch', async () => {
    const working = (stop: string): string =>
      system('SharedVariable', '0', `(* @fair *) either { x := 1 - x; goto a } or { ${stop} }`, 'skip', '{}');
    expect(await resultOf(working('if (x = 0) { goto a }'), `<>(${done})`)).toBe('property');
    expect(await resultOf(working('await x = 1'), `<>(${done})`)).toBe('ok');
  });

  it('that turn also while only another process changes the state', async () => {
    const beside = (stop: string): string =>
      system(
        'SharedVariable',
        '0',
        `(* @fair *) either { await r = 1; x := 1 - x; goto a } or { ${stop} }`,
        'while (TRUE) { r := 1 - r }',
      ).replace('fair process (P', 'fair+ process (P');
    expect(await resultOf(beside('if (r = 0) { goto a }'), `<>(${done})`)).toBe('property');
    expect(await resultOf(beside('await r = 1'), `<>(${done})`)).toBe('ok');
  });

  it.each([
    ['ElectionTimer', tla`with (one = s, two = t) { if (~(one /\ two)) { goto a } }`, 'property'],
    ['ElectionTimer', tla`(* @fair *) with (one = s, two = t) { if (~(one /\ two)) { goto a } }`, 'property'],
    ['Timer', tla`with (one = s, two = t) { if (~(one /\ two)) { goto a } }`, 'ok'],
    ['ElectionTimer', tla`await s /\ t; either { goto a } or { skip }`, 'ok'],
  ])('the expiry of one of two of the kind %s in `%s`: %s', async (macro, body, result) => {
    const block = `archetype A(ref s, ref t) { a: ${body} }
      fair process (P = 1) == instance A(NewTimer, NewTimer) mapping @1 via ${macro} mapping @2 via ${macro};`;
    expect(await resultOf(block, `<>(${done})`)).toBe(result);
  });
});

it('a fair branch may miss each interval that another branch reads', async () => {
  const ticking = (first: string): string =>
    system(
      'IntervalChannel',
      'NewIntervalChannel(1, TRUE)',
      `(* @fair *) either { await x = 0; ${first} x := 1; goto a } or { await x = 1; x := 0; goto a } or { await x = 1; await r }`,
      'skip',
      '{}',
    );
  expect(await resultOf(ticking('await r;'), `<>(${done})`)).toBe('property');
  expect(await resultOf(ticking(''), `<>(${done})`)).toBe('ok');
});

it.each([
  ['IntervalChannel', 'NewIntervalChannel(1, TRUE)'],
  ['ElectionTimer', 'NewTimer'],
])(
  'one fair branch may take each tick of %s, which can come just after the other was tried',
  async (macro, initial) => {
    const body = '(* @fair *) either { await r; x := 1 - x; goto a } or { await r }';
    expect(await resultOf(system(macro, initial, body, 'skip', '{}'), `<>(${done})`)).toBe('property');
  },
);

describe('a restart of a timer that changes nothing else', () => {
  const watching = (macro: string, others: string): string =>
    system(macro, 'NewTimer', `either { await r } ${others}`, 'skip', '{}');

  it.each(['Timer', 'ElectionTimer'])('may keep %s from ever expiring', async (macro) => {
    const block = watching(macro, 'or { r := FALSE; goto a }');
    expect(await resultOf(block, `<>(${done})`)).toBe('property');
    expect(await resultOf(block, `<>(${done})`, { optimize: false })).toBe('property');
  });

  it('does so under a fair either too', async () => {
    const body = '(* @fair *) either { await r } or { r := FALSE; goto a }';
    expect(await resultOf(system('Timer', 'NewTimer', body, 'skip', '{}'), `<>(${done})`)).toBe('property');
  });

  it('does so if it needs a timer that has not expired', async () => {
    const block = system('Timer', 'NewTimer', 'if (~r) { r := FALSE; goto a }', 'skip', '{}');
    expect(await resultOf(block, `<>(${done})`)).toBe('property');
  });

  it('does so from another process, unless that stops', async () => {
    const kicking = (other: string): string => system('Timer', 'NewTimer', 'await r', other);
    expect(await resultOf(kicking('while (TRUE) { r := FALSE }'), `<>(${done})`)).toBe('property');
    expect(await resultOf(kicking('while (y < 2) { y := y + 1; r := FALSE }'), `<>(${done})`)).toBe('ok');
  });

  describe.each(['Timer', 'ElectionTimer'])('of a lease that another process renews, as %s', (macro) => {
    const waiters = ['await r', 'if (~r) { goto a }'];
    const holders = [
      'while (~r) { r := FALSE }',
      'while (TRUE) { await ~r; r := FALSE }',
      'while (TRUE) { await ~r; r := FALSE; y := 1 - y }',
    ];

    it.each(waiters.flatMap((waiter) => holders.map((holder) => [waiter, holder])))(
      'keeps `%s` waiting for ever beside `%s`',
      async (waiter, holder) => {
        expect(await resultOf(system(macro, 'NewTimer', waiter, holder), `<>(${done})`)).toBe('property');
      },
    );

    it.each(waiters)('lets `%s` end once the renewals end', async (waiter) => {
      const holder = 'while (y < 2) { y := y + 1; if (~r) { r := FALSE } }';
      expect(await resultOf(system(macro, 'NewTimer', waiter, holder), `<>(${done})`)).toBe('ok');
    });
  });

  it.each([
    'await r; r := FALSE',
    'if (r) { r := FALSE }',
    'either { await r } or { r := FALSE }',
    tla`await r /\ y = 0; r := FALSE`,
    'either { await r } or { skip }; r := FALSE',
    'if (~r) { r := FALSE }',
  ])('keeps the type of a shared timer beside `%s`', async (other) => {
    const options = { properties: ['<>(pc[1] = "a")'], invariants: [tla`v \in [expired : BOOLEAN]`] };
    const block = system('Timer', 'NewTimer', 'if (~r) { goto a }', `either { ${other} } or { skip }`);
    expect((await check(block, options)).result).toBe('ok');
  });

  it.each([
    ['a loop that polls it', 'while (~stop) { dog := FALSE }'],
    ['the guard of the restart', 'either { await dog } or { await ~stop; dog := FALSE; goto a }'],
  ])('does not hold off another timer in %s', async (name, body) => {
    const other = name.includes('polls')
      ? 'fair process (Q = 2) == instance B(ref limit) mapping limit via Timer;'
      : '';
    const block = tla`archetype A(ref stop, ref dog) { a: ${body} }
      archetype B(ref stop) { b: stop := FALSE }
      variables limit = NewTimer;
      fair process (P = 1) == instance A(ref limit, NewTimer) mapping limit via Timer mapping @2 via Timer;
      ${other}`;
    expect(await resultOf(block, `<>(${done})`)).toBe('ok');
  });

  it.each(['while (TRUE) { lease := FALSE }', 'while (~lease) { lease := FALSE }'])(
    'does not hold off a step that another timer also enables, beside `%s`',
    async (holder) => {
      const block = tla`archetype A(ref lease, ref limit) { a: either { await lease } or { await limit } }
        archetype B(ref lease, ref limit) { b: limit := FALSE; c: ${holder} }
        variables t = NewTimer, u = NewTimer;
        fair process (P = 1) == instance A(ref t, ref u) mapping t via Timer mapping u via Timer;
        fair process (Q = 2) == instance B(ref t, ref u) mapping t via Timer mapping u via Timer;`;
      expect(await resultOf(block, `<>(${done})`)).toBe('ok');
    },
  );

  it('holds off one timer of a map if the renewal follows the expiry of another', async () => {
    const block = tla`archetype A(ref t[_]) { a: await t[2] }
      archetype B(ref t[_]) { b: while (TRUE) { await t[1]; t[1] := FALSE; if (~t[2]) { t[2] := FALSE } } }
      variables timers = <<NewTimer, NewTimer>>;
      fair process (P = 1) == instance A(ref timers[_]) mapping timers[_] via Timer;
      fair process (Q = 2) == instance B(ref timers[_]) mapping timers[_] via Timer;`;
    expect(await resultOf(block, `<>(${done})`)).toBe('property');
  });

  /** Processes 1, 2 and 3 run these bodies, and share the timers `s` and `t`. */
  const sharingTwo = (...bodies: readonly string[]): string => {
    const archetypes = bodies.map(
      (body, at) => `archetype A${at}(ref s, ref t) variables y${at} = 0; { a${at}: ${body} }`,
    );
    const processes = bodies.map(
      (_, at) =>
        `fair process (P${at} = ${at + 1}) == instance A${at}(ref u, ref v) mapping u via Timer mapping v via Timer;`,
    );
    return `${archetypes.join('\n')} variables u = NewTimer, v = NewTimer; ${processes.join('\n')}`;
  };

  it.each([
    ['either { await t } or { await ~s; t := FALSE; goto a0 }', 's := FALSE'],
    ['await t', tla`while (~s /\ ~t) { t := FALSE }`],
    ['await t', 'while (~s) { b: t := FALSE; y1 := 1 - y1 }'],
  ])('ends with the expiry of a timer that guards it: `%s` beside `%s`', async (waiter, holder) => {
    expect(await resultOf(sharingTwo(waiter, holder), `<>(${done})`)).toBe('ok');
    expect(await resultOf(sharingTwo(waiter, holder, 'while (TRUE) { s := FALSE }'), `<>(${done})`)).toBe(
      'property',
    );
  });

  it.each([
    [tla`await s /\ t`, 'property'],
    [tla`await t /\ s`, 'property'],
    [tla`await s \/ t`, 'ok'],
  ])('of one timer decides `%s`', async (waiter, result) => {
    expect(await resultOf(sharingTwo(waiter, 'while (TRUE) { t := FALSE }'), `<>(${done})`)).toBe(result);
  });

  it('holds off a timer that a busy loop polls, also with @fair', async () => {
    const poller = '(* @fair *) while (~t) { y0 := 1 - y0 }';
    expect(await resultOf(sharingTwo(poller, 'while (TRUE) { t := FALSE }'), `<>(${done})`)).toBe('property');
    expect(await resultOf(sharingTwo(poller, 't := FALSE'), `<>(${done})`)).toBe('ok');
  });

  it('holds nothing off if the waiter makes it after the expiry', async () => {
    const ticking = 'await t; t := FALSE; either { goto a0 } or { skip }';
    expect(await resultOf(sharingTwo(ticking, 't := FALSE'), `<>(${done})`)).toBe('ok');
    expect(await resultOf(sharingTwo(ticking, 'while (TRUE) { t := FALSE }'), `<>(${done})`)).toBe(
      'property',
    );
  });

  it.each([
    'while (TRUE) { await s; s := FALSE; await ~t; t := FALSE }',
    'while (TRUE) { await ~t; await s; s := FALSE; t := FALSE }',
  ])('holds off a lease in the heartbeat `%s`', async (holder) => {
    expect(await resultOf(sharingTwo('await t', holder), `<>(${done})`)).toBe('property');
  });

  it('does not make a process without fairness progress', async () => {
    const holder = 'while (TRUE) { await s; s := FALSE; either { t := FALSE } or { goto Done } }';
    const block = sharingTwo('await t', holder).replace('fair process (P1', 'process (P1');
    expect(await resultOf(block, `<>(${done})`)).toBe('property');
  });

  it('is no step for a property whose subscript has the timer', async () => {
    const block = sharingTwo('await t', 'while (TRUE) { t := FALSE }');
    const properties = ['[]<>(y0 = 0)', '[][FALSE]_<<DOMAIN v>>'];
    expect((await check(block, { properties })).result).toBe('ok');
  });

  it('leaves a doubt if the fairness is a premise of the property', async () => {
    const block = sharingTwo('await t', 'while (TRUE) { t := FALSE }');
    const { noteDetails } = await check(block, { properties: [`WF_vars(P0) => <>(${done})`] });
    expect(noteDetails.map(({ kind }) => kind)).toContain('forced-timer');
  });

  it('starves a waiter if another process takes each expiry', async () => {
    const block = sharingTwo('await t', 'while (TRUE) { await t; t := FALSE }');
    expect(await resultOf(block, `<>(${done})`)).toBe('property');
  });

  it.each([
    ['WF_<<pc>>(P0)', 'ok', ['forced-timer']],
    ['WF_vars(P0)', 'property', []],
  ])('is seen by %s, or the verdict has a doubt', async (fairness, result, doubts) => {
    const text = spec(sharingTwo('await t', 'while (TRUE) { t := FALSE }'), { extends: 'Resources' });
    const own = text.replace('====', `Own == Init /\\ [][Next]_vars /\\ ${fairness}\n====`);
    const report = await checked(own, 'SPECIFICATION Own CHECK_DEADLOCK FALSE', {
      properties: [`<>(${done})`],
    });
    expect(report.result).toBe(result);
    expect(report.noteDetails.map(({ kind }) => kind).filter((kind) => kind === 'forced-timer')).toEqual(
      doubts,
    );
  });

  it.each([
    ['either { t := FALSE } or { goto Done }', 'await t', 'ok'],
    ['t := FALSE', 'await t', 'property'],
    ['t := FALSE', 'await s', 'ok'],
  ])('excuses only its waiter under WF_vars(Next): `%s` beside `%s`', async (holder, second, result) => {
    const block = sharingTwo('await t', `while (TRUE) { ${holder} }`, second);
    const text = spec(block, { extends: 'Resources' });
    const own = text.replace('====', 'Own == Init /\\ [][Next]_vars /\\ WF_vars(Next)\n====');
    const report = await checked(own, 'SPECIFICATION Own CHECK_DEADLOCK FALSE', {
      properties: ['<>(pc[3] = "Done")'],
    });
    expect(report.result).toBe(result);
  });

  it.each([
    [tla`process (M = 9) { m: assert v \in [expired : BOOLEAN] }`, 'ok', ['forced-timer']],
    ['process (M = 9) == instance Monitor(ref v);', 'ok', ['forced-timer']],
    [tla`process (M = 9) { m: assert v.expired \in BOOLEAN }`, 'property', []],
  ])('shows no mark to `%s`', async (monitor, result, doubts) => {
    const block = tla`archetype Monitor(ref r) { look: assert r \in [expired : BOOLEAN] }
      ${sharingTwo('await t', 'while (TRUE) { t := FALSE }')} ${monitor}`;
    const report = await check(block, { properties: [`<>(${done})`] });
    expect(report.result).toBe(result);
    expect(report.noteDetails.map(({ kind }) => kind).filter((kind) => kind === 'forced-timer')).toEqual(
      doubts,
    );
  });

  it.each([
    ['while (TRUE) { v[1] := NewTimer }', 'property', []],
    ['v[1] := NewTimer', 'ok', []],
    ['while (TRUE) { v[1].expired := FALSE }', 'property', []],
    ['v[1].expired := FALSE', 'ok', []],
    ['while (TRUE) { v[1].expired := TRUE }', 'ok', []],
    [tla`while (TRUE) { v[1].expired := v[1].expired \/ FALSE }`, 'ok', ['forced-timer']],
    ['while (TRUE) { v := [v EXCEPT ![1] = @] }', 'ok', ['forced-timer']],
  ])('is seen in `%s` of an ordinary process, or the verdict has a doubt', async (code, result, doubts) => {
    const block = tla`archetype Waiter(ref t[_]) { a: await t[self] }
      variables v = [id \in {1} |-> NewTimer];
      fair process (W = 1) == instance Waiter(ref v[_]) mapping @1[_] via Timer;
      process (E = 9) { e: ${code} }`;
    const report = await check(block, { properties: [`<>(${done})`] });
    expect(report.result).toBe(result);
    expect(report.noteDetails.map(({ kind }) => kind).filter((kind) => kind === 'forced-timer')).toEqual(
      doubts,
    );
  });

  it.each([
    ['while (beats < 2) { beats := beats + 1; v.expired := FALSE }', 'ok'],
    ['while (TRUE) { v.expired := FALSE }', 'property'],
  ])('is seen when an ordinary process sets the field of a single timer: `%s`', async (code, result) => {
    const block = tla`archetype Waiter(ref t) { a: await t }
      variables v = NewTimer, beats = 0;
      fair process (W = 1) == instance Waiter(ref v) mapping v via Timer;
      fair process (E = 9) { e: ${code} }`;
    const report = await check(block, { properties: [`<>(${done})`] });
    expect(report.result).toBe(result);
    expect(report.noteDetails.map(({ kind }) => kind)).not.toContain('forced-timer');
  });

  it('keeps the other fields of a variable whose macro is only named Timer', async () => {
    const block = tla`mapping macro Timer { read { yield $variable.expired } write { yield $variable } }
      archetype Waiter(ref t) { a: await t }
      variables v = [expired |-> FALSE, owner |-> 1];
      process (W = 1) == instance Waiter(ref v) mapping v via Timer;
      process (E = 9) { e: v.expired := TRUE }`;
    expect((await checked(spec(block), '', { invariants: ['v.owner = 1'] })).result).toBe('ok');
  });

  it.each([
    [
      'two kinds of timer',
      system('Timer ElectionTimer', 'NewTimer', 'await r', 'while (TRUE) { r := FALSE }'),
    ],
    ['a state by hand', system('Timer', '[expired |-> FALSE]', 'await r', 'while (TRUE) { r := FALSE }')],
    [
      'an ordinary process that restarts it',
      `${system('Timer', 'NewTimer', 'await r', 'skip', '{}')} process (E = 9) { e: while (TRUE) { v := NewTimer } }`,
    ],
  ])('holds off a timer that only a host can create, because of %s', async (_, block) => {
    expect(await resultOf(block, `<>(${done})`)).toBe('property');
  });

  it.each([
    ['await s; s := FALSE; if (t) { y0 := 1 }; t := FALSE', true],
    ['await s; s := FALSE; if (t) { y0 := 1; t := FALSE }', false],
    ['await s; s := FALSE; if (~t) { skip } else { y0 := 1; t := FALSE }', false],
    [tla`await s /\ t; s := FALSE; t := FALSE; y0 := 1`, false],
  ])('of its own timer is seen in the text of `%s`: %s', async (body, isDoubted) => {
    const block = sharingTwo(`while (y0 = 0) { ${body} }`);
    const { noteDetails } = await check(block, { properties: [`WF_vars(P0) => <>(${done})`] });
    expect(noteDetails.some(({ kind }) => kind === 'forced-timer')).toBe(isDoubted);
  });

  it.each([
    ['t := FALSE', 'ok'],
    ['while (TRUE) { s := FALSE }', 'property'],
  ])('of a tick holds off a second timer only if that is restarted too: `%s`', async (other, result) => {
    const ticking = 'while (y0 = 0) { await t; t := FALSE; either { await s; y0 := 1 } or { skip } }';
    expect(await resultOf(sharingTwo(ticking, other), `<>(${done})`)).toBe(result);
  });

  it('is no progress of the process that makes it', async () => {
    const block = sharingTwo('either { skip } or { t := FALSE; goto a0 }', 'await t');
    expect(await resultOf(block, `<>(${done})`)).toBe('ok');
  });

  it('leaves nothing that a property or a constraint can see', async () => {
    const block = sharingTwo('await t', 'while (~t) { t := FALSE }');
    const isPlain = tla`v \in [expired : BOOLEAN]`;
    expect(await resultOf(block, `[]<>(${isPlain}) /\\ <>[](${isPlain})`)).toBe('ok');
    const constrained = spec(block, { extends: 'Resources' }).replace('====', `IsPlain == ${isPlain}\n====`);
    const config = 'SPECIFICATION Spec CONSTRAINT IsPlain CHECK_DEADLOCK FALSE';
    expect((await checked(constrained, config, { properties: [`<>(${done})`] })).result).toBe('property');
  });

  it('keeps the type of the timer', async () => {
    const block = watching('Timer', 'or { r := FALSE; goto a }');
    const options = {
      properties: ['<>TRUE', `<>(pc[1] = "a")`],
      invariants: [tla`v \in [expired : BOOLEAN]`],
    };
    expect((await check(block, options)).result).toBe('ok');
  });

  it('holds nothing off if it follows the expiry, as in a loop that polls', async () => {
    const block = tla`archetype A(ref timer, ref fd[_]) { a: await timer; timer := FALSE; if (~fd[2]) { goto a } }
      archetype B() { b: skip }
      fair process (Q = 2) == instance B();
      fair process (P = 1) == instance A(NewTimer, NewFailureDetector({2}))
        mapping @1 via Timer mapping @2[_] via FailureDetector;`;
    expect(await resultOf(block, `<>(${done})`)).toBe('ok');
  });

  it.each([
    'or { r := FALSE; goto a } or { skip }',
    'or { await x > 0; r := FALSE; goto a }',
    'or { goto a }',
  ])('holds nothing off in: %s', async (others) => {
    expect(await resultOf(watching('Timer', others), `<>(${done})`)).toBe('ok');
  });
});

describe('a refused call', () => {
  const refusing = system('Endpoint', 'NewEndpoint({1}, 1)', 'await r.request = 2');

  it('is open, even if the guard accepts no request', async () => {
    const report = await check(refusing, { properties: ['[]<>(OpenCalls(v) = {})'] });
    expect(report.result).toBe('property');
    expect(JSON.stringify(report)).toContain('"isWait":true');
    expect(report.coverage?.find(({ label }) => label === 'a')?.taken).toBe(0);
  });

  it('is lost in a crash', async () => {
    const invariants = [tla`\A id \in DOMAIN v.calls : v.calls[id].status = "open"`];
    expect((await check(refusing, { invariants, restarts: 1 })).result).toBe('invariant');
  });
});

it.each([
  ['r := 1; r := 2', 'assert'],
  ['r := 1; x := r; r := 2; b: r := 3', 'ok'],
])('a step cannot write more than a channel holds: %s', async (body, result) => {
  expect((await check(system('Channel', 'NewChannel(1)', body))).result).toBe(result);
});

it('a crash loses only the calls of its own node', async () => {
  const block = system('Endpoint', 'NewEndpoint({1}, 2)', 'x := r.id', 'y := r.id');
  const assumptions = { restarts: { mayCrash: '{2}' } };
  const invariants = [tla`{c.id : c \in OpenCalls(v)} = {x, y[2]} \ {0}`];
  expect((await check(block, { invariants, restarts: 1, assumptions })).result).toBe('ok');
});

it.each([
  ['OutputChannel', '<<>>', 'Len(v) <= 1'],
  ['Task', 'NewTaskWithEffects({Ok(1)})', 'Len(Effects(v)) <= 1'],
])('a backup does not take back what has left through %s', async (macro, initial, once) => {
  const assumptions = { restarts: { rollback: true, durable: ['A', 'v'] } };
  const report = await check(system(macro, initial, 'r := 1'), {
    invariants: [once],
    restarts: 1,
    assumptions,
  });
  expect(report.result).toBe('invariant');
});

describe('time', () => {
  const ends = tla`<>(${done} \/ TimeIsUp(v))`;
  const sweep = 'while (TRUE) { await r >= y; y := r + 1 }';
  const timed = (body: string, other?: string): string => system('Clock', 'NewClock(3)', body, other);

  it('passes between steps for an invariant that reads it', async () => {
    const invariants = ['pc[1] = "b" => v.now < x'];
    for (const reduce of [false, true])
      expect((await check(timed('x := r + 2; b: skip'), { invariants, reduce })).result).toBe('invariant');
  });

  it.each([
    ends,
    tla`<>(${done}) \/ <>TimeIsUp(v)`,
    tla`pc[1] = "a" ~> (${done} \/ TimeIsUp(v))`,
    tla`[]~TimeIsUp(v) => <>(${done})`,
    tla`<>[](${done} \/ v.now = v.end)`,
  ])('excuses only a process that waits for its end: %s', async (property) => {
    expect(await resultOf(timed('await x > 0', sweep), property)).toBe('property');
    expect(await resultOf(timed('await r > 9', sweep), property)).toBe('ok');
  });

  it('does not excuse a span that was missed at the very end', async () => {
    expect(await resultOf(timed(tla`await r \in 1..2`), ends)).toBe('property');
  });

  it.each([
    tla`x := r + 500; b: await r \in x..(x + 5)`,
    tla`x := r; b: await r - x \in (24 * 60 * 60)..(25 * 60 * 60)`,
    tla`await (r \div 3600) % 24 = 9`,
  ])('excuses a span after its end: %s', async (body) => {
    expect(await resultOf(timed(body), ends)).toBe('ok');
  });

  it.each([
    ['await r < 1000', true],
    [tla`x := r; b: await r \in x..(x + 3)`, true],
    ['await r >= 2', false],
    [tla`await (r \div 3600) % 24 = 0`, false],
  ])('says whether only its end keeps a wait open: %s', async (body, isNamed) => {
    const { result, notes } = await check(timed(body), { properties: [ends] });
    expect([result, notes.join().includes('comes too late')]).toEqual(['ok', isNamed]);
  });

  it.each([
    ['await ready[1]', true],
    ['await ready[1] \\/ clock > 9', false],
  ])('says whether an excuse comes from another process: %s', async (wait, isNamed) => {
    const block = tla`archetype A(ref ready[_], ref clock) { a: ${wait} }
      archetype B(ref ready[_], ref clock) variables due = 1; { b: while (TRUE) { await clock >= due; due := clock + 1; ready[2] := TRUE } }
      variables flags \in [1..2 -> BOOLEAN], v = NewClock(2);
      fair process (P = 1) == instance A(ref flags[_], ref v) mapping v via Clock;
      fair process (Q = 2) == instance B(ref flags[_], ref v) mapping v via Clock;`;
    expect((await check(block, { properties: [ends] })).notes.join().includes('unblock another')).toBe(
      isNamed,
    );
  });

  it('excuses a process that waits for one that waits for its end', async () => {
    const block = tla`archetype A(ref ready) { a: await ready }
      archetype B(ref ready, ref clock) { b: await clock > 9; c: ready := TRUE }
      variables flag = FALSE, v = NewClock(1);
      fair process (P = 1) == instance A(ref flag);
      fair process (Q = 2) == instance B(ref flag, ref v) mapping v via Clock;`;
    expect(await resultOf(block, ends)).toBe('ok');
  });
});

describe('every call is answered', () => {
  const answered = '[]<>(OpenCalls(v) = {})';
  const answer = 'with (c = r) { x := c.request; r := [id |-> c.id, reply |-> 0] }';
  const server = (body: string): string => system('Endpoint', 'NewEndpoint({0, 1}, 2)', body);
  const locked = `while (TRUE) { await x = 0; ${answer} }`;

  it.each([
    [locked, 'property'],
    [`while (TRUE) { await x = 0; b: ${answer} }`, 'property'],
    [`while (TRUE) { b: while (x > 0) { x := 3 - x }; d: ${answer} }`, 'property'],
    [`while (TRUE) { b: while (x > 0) { x := x - 1 }; d: ${answer} }`, 'ok'],
    [`${answer}; b: while (x > 0) { x := x - 1 }`, 'ok'],
  ])('also counts the calls that no read reaches: %s', async (body, result) => {
    for (const optimize of [true, false])
      expect(await resultOf(server(body), answered, { optimize })).toBe(result);
  });

  it('also at an element of a map', async () => {
    const block = system(
      'Endpoint',
      '<<NewEndpoint({1}, 2), NewEndpoint({1}, 2)>>',
      locked.replace(/\br\b/g, 'r[self]'),
    );
    expect(await resultOf(block, 'OpenCalls(v[1]) # {} ~> OpenCalls(v[1]) = {}')).toBe('property');
    expect(await resultOf(block, '[]<>(OpenCalls(v[2]) = {})')).toBe('ok');
  });

  it('adds no states to a server that always gets to its read', async () => {
    const block = server('while (TRUE) { x := r.id; b: r := [id |-> x, reply |-> 0] }');
    expect((await check(block, { properties: [answered] })).distinct).toBe((await check(block)).distinct);
  });

  it('fails with the false guard, and draws the wait as one', async () => {
    const { trace, explanation } = await check(server(locked), { properties: [answered] });
    expect(explanation?.waiting).toMatchObject([{ label: 'a', waitsFor: [{ text: 'x = 0' }] }]);
    expect(renderTrace(trace as Trace)).not.toContain('fairness');
    expect(diagramOfTrace(trace as Trace, '').boxes.filter(({ isWait }) => isWait)).toMatchObject([
      { args: [] },
    ]);
  });

  const tick = 'await clock >= due; due := clock + 1';

  it.each([
    [`either { await x = 0; ${answer} } or { ${tick} }`, ['may hide a hang', 'repeat for ever']],
    [`either { ${answer}; await x = 0 } or { ${tick}; b: skip }`, ['may hide a hang', 'repeat for ever']],
    [`either { await x = 0; ${answer} } or { ${tick}; x := 0 }`, []],
    [`either { await x = 0 \\/ clock > 9000; ${answer} } or { ${tick} }`, ['needs the time 9001']],
    [`either { ${answer}; ${tick} } or { ${tick}; ${answer} }`, []],
  ])('or excused, with a note only if more time does not help: %s', async (body, expected) => {
    const block = tla`archetype A(ref r, ref clock) variables x = 0, due = 0; { a: while (TRUE) {
      \* @fair
      ${body} } }
      variables v = NewEndpoint({0, 1}, 2), time = NewClock(1);
      fair process (P = 1) == instance A(ref v, ref time) mapping v via Endpoint mapping time via Clock;`;
    const properties = [tla`[]<>(OpenCalls(v) = {} \/ TimeIsUp(time))`];
    expect(await check(block, { properties })).toMatchObject({
      result: 'ok',
      notes: expected.map((text) => expect.stringContaining(text)),
    });
  });
});

describe('another process', () => {
  it('does not take a refused input away', async () => {
    const block = system(
      'InputChannel',
      'NewInputChannel({0, 1}, 2)',
      'while (TRUE) { await r = 1 }',
      'while (TRUE) { y := r }',
    );
    expect(await resultOf(block, '<>(Len(v.taken) = 2)')).toBe('property');
    expect(await resultOf(block, '<>(v.left <= 1)', { restarts: 1 })).toBe('ok');
  });

  it.each([
    ['1', true],
    ['y', false],
  ])('answers a call only with a note: id %s', async (id, isNamed) => {
    const block = system(
      'Endpoint',
      'NewEndpoint({1}, 2)',
      'x := r.id',
      `y := r.id; p: r := [id |-> ${id}, reply |-> 0]`,
    );
    expect((await check(block)).notes.join().includes('Assumed: B.p')).toBe(isNamed);
  });

  it.each([
    ['await FALSE', true],
    ['while (TRUE) { y := 1 - y }', true],
    ['skip', false],
  ])('that stays alive is suspected only with a note: %s', async (peer, isNamed) => {
    const block = system('FailureDetector', detector, 'await r[2]', peer).replace(
      'fair process (Q',
      'process (Q',
    );
    expect((await check(block, { properties: [`<>(${done})`] })).notes.join().includes('Assumed: A.a')).toBe(
      isNamed,
    );
  });
});
