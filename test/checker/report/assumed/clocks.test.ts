import { describe, expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

describe('a clock of several nodes', () => {
  const sending = (code: string, clock = 'ref time'): Case => ({
    algorithm: tla`procedure Send(ref net[_], value) { send: net[3 - self] := value; return; }
      archetype A(ref net[_], ref clock) variables due = 0; { ${code} }
      variables network = NewMailboxes(1..2), time = NewClock(1);
      process (P \in 1..2) == instance A(ref network[_], ${clock}) mapping @1[_] via TcpMailbox mapping @2 via Clock;`,
  });

  it.each([
    'a: net[3 - self] := [until |-> clock + 1];',
    'a: with (now = clock) { due := now + 1 }; b: net[3 - self] := due;',
    'a: call Send(ref net[_], clock);',
    'a: due := [until |-> clock]; b: net[3 - self] := due;',
    'a: due := [until |-> 0]; b: due.until := clock; net[3 - self] := <<due>>;',
    tla`a: net[3 - self] := [at |-> clock \div 1000];`,
    tla`a: net[3 - self] := (clock \div 1000) * 1000 + 1;`,
    'a: net[3 - self] := clock :> "entry";',
  ])('is doubted if a time travels: %s', async (code) => {
    expect(await notesOf('clock-skew', sending(code))).toEqual([
      expect.stringContaining('same time from time'),
    ]);
  });

  it.each([
    ['box', 1],
    ['box.count', 0],
  ])('follows a time to a process without a clock, which sends %s', async (message, count) => {
    const algorithm = `archetype Stamp(ref clock, ref box) { a: box := [at |-> clock, count |-> 1] }
      archetype Relay(ref box, ref net[_]) { b: net[3] := ${message} }
      archetype Sink(ref clock, ref net[_]) variables m; { c: m := <<net[self], clock>> }
      variables time = NewClock(1), outbox = NewChannel(1), network = NewMailboxes({3});
      process (P = 1) == instance Stamp(ref time, ref outbox) mapping @1 via Clock mapping @2 via Channel;
      process (Q = 2) == instance Relay(ref outbox, ref network[_]) mapping @1 via Channel mapping @2[_] via TcpMailbox;
      process (R = 3) == instance Sink(ref time, ref network[_]) mapping @1 via Clock mapping @2[_] via TcpMailbox;`;
    expect(await notesOf('clock-skew', { algorithm })).toHaveLength(count);
  });

  it.each([
    'a: net[3 - self] := clock - due;',
    tla`a: net[3 - self] := (clock - due) \div 1000 + 1;`,
    tla`a: net[3 - self] := 2 * (clock \div 1000 - due \div 1000);`,
    'a: net[3 - self] := (due :> "entry")[due];',
    'a: net[3 - self] := [isLate |-> clock >= due];',
  ])('needs no note for a duration or a test: %s', async (code) => {
    expect(await notesOf('clock-skew', sending(`first: due := clock; ${code}`))).toEqual([]);
  });

  it.each([
    'a: await clock >= 1;',
    'a: due := self - 1; b: await clock % 2 = due;',
    'a: await (clock \\div 2) % 2 = self - 1;',
    'a: due := clock \\div 2; b: await <<1, 2>>[(due % 2) + 1] = self;',
  ])('is doubted if they act at an agreed time: %s', async (code) => {
    expect(await notesOf('clock-skew', sending(code))).toEqual([expect.stringContaining('at a fixed time')]);
  });

  it.each(['await clock - due >= 1;', 'await due > 0 /\\ clock >= due + 1;'])(
    'needs no note for a timeout: %s',
    async (code) => {
      expect(await notesOf('clock-skew', sending(`a: due := clock; b: ${code}`))).toEqual([]);
    },
  );

  it.each([
    'a: due := clock \\div 1000;',
    'a: with (start = clock, pause = 1 + (start % 2)) { await clock - start >= pause };',
    'a: due := clock + (clock % 2); b: await due # 0 /\\ clock >= due;',
  ])('needs no note for a time in seconds, or for a jitter: %s', async (code) => {
    expect(await notesOf('clock-skew', sending(code))).toEqual([]);
  });

  it.each([
    ['await clock >= noon', 1],
    ['await clock >= evening', 1],
    ['noon := clock + 1; b: await clock >= noon', 0],
    ['await clock - start >= noon', 0],
  ])('finds an agreed time in a parameter or a local: %s', async (code, count) => {
    const algorithm = tla`archetype A(ref clock, noon) variables evening = noon + 1, start = clock; { a: ${code} }
      variables time = NewClock(2);
      process (P \in 1..2) == instance A(ref time, 1) mapping @1 via Clock;`;
    expect(await notesOf('clock-skew', { algorithm })).toHaveLength(count);
  });

  const given = (macro: string, initial: string, code: string): Case => ({
    algorithm: tla`archetype A(ref clock, ref source) variables start = clock, m; { a: m := source; b: ${code} }
      variables time = NewClock(2), plan = ${initial};
      process (P \in 1..2) == instance A(ref time, ref plan) mapping @1 via Clock mapping @2 via ${macro};`,
  });
  const withNodes = async (spec: Case): Promise<Case> => ({ ...spec, options: await withSettings('{}') });

  it.each([
    ['Replicated', '1', 'await clock >= m'],
    ['Replicated', '[until |-> 1]', 'await m.until + 1 > clock'],
    ['Immutable', '<<1, 2>>', 'await clock >= m[self]'],
    ['Replicated', '1', 'start := m; c: await clock >= start'],
    ['Replicated', '1', 'await m - clock <= 0'],
    ['Replicated', '1', tla`await clock \in m..(m + 1)`],
    ['Replicated', '1', 'start := m - clock; c: await start <= 0'],
  ])('is doubted with settings if a %s gives the time %s', async (macro, initial, code) => {
    const spec = given(macro, initial, code);
    const named = expect.stringContaining('at a time that they are given');
    expect(await notesOf('clock-skew', await withNodes(spec))).toEqual([named]);
    expect(await notesOf('clock-skew', spec)).toEqual([]);
    expect(await notesOf('scope', spec)).toContainEqual(named);
  });

  it.each([
    'await clock >= start + m',
    'await clock - start >= m',
    'await m - (clock - start) <= 0',
    'await clock - m >= start',
    'start := start + m; c: await clock >= start',
  ])('needs no note for a given duration: %s', async (code) => {
    expect(await notesOf('clock-skew', await withNodes(given('Replicated', '1', code)))).toEqual([]);
  });

  it('is doubted if a real time would overflow', async () => {
    expect(await notesOf('short-clock', sending('a: due := clock * 1000000;'))).toEqual([
      expect.stringContaining('2^53'),
    ]);
  });

  it('needs no note if each node keeps its times, or has a clock of its own', async () => {
    expect(
      await notesOf('clock-skew', sending('a: due := clock; b: await clock >= due; net[3 - self] := 1;')),
    ).toEqual([]);
    expect(await notesOf('clock-skew', sending('a: net[3 - self] := clock;', 'NewClock(1)'))).toEqual([]);
  });
});

describe('a step with a clock and a replicated variable', () => {
  const stamping = (code: string, clock: string): Case => ({
    algorithm: tla`archetype A(ref clock, ref count) variables seen = 0; { ${code} } variables time = NewClock(1), total = 0;
      process (P \in 1..2) == instance A(${clock}, ref total) mapping @1 via Clock mapping @2 via Replicated;`,
  });

  it('is doubted only if it uses both, and the nodes share that clock', async () => {
    const together = 'a: seen := clock; count := count + 1;';
    expect(await notesOf('late-decision', stamping(together, 'ref time'))).toEqual([
      expect.stringContaining('may overtake it'),
    ]);
    expect(await notesOf('late-decision', stamping(together, 'NewClock(1)'))).toEqual([]);
    expect(await notesOf('late-decision', stamping('a: seen := clock; b: count := 1;', 'ref time'))).toEqual(
      [],
    );
  });
});

describe('the start of a clock', () => {
  const starting = (last: string, code: string): Case => ({
    algorithm: `archetype A(ref clock) variables last = ${last}, n = 0; { a: ${code} }
      process (P = 1) == instance A(NewClock(2)) mapping @1 via Clock;`,
    constants: 'Start',
    config: 'CONSTANT Start = 0',
  });
  const refill = 'with (now = clock) { n := (now - last) * 10000; last := now }';
  const catchUp = 'while (last + 1 <= clock) { last := last + 1 }';

  it.each([refill, 'n := (clock * 1024 + self) * 4096', 'n := 10000; b: n := n * clock'])(
    'is doubted if a real time overflows in %s',
    async (code) => {
      const doubt = [expect.stringMatching(/A\.[ab] .* computes a number beyond 2\^53/)];
      expect(await notesOf('short-clock', starting('0', code))).toEqual(doubt);
      expect(await notesOf('short-clock', { ...starting('0', code), options: { restarts: 1 } })).toEqual(
        doubt,
      );
    },
  );

  it.each([
    ['0', catchUp],
    ['0', 'while (last < 2) { await clock >= last; last := last + 1 }'],
    ['0', 'while (last < 2) { await clock >= (last + 1) * 1; last := last + 1 }'],
    ['2 - 1', 'while (last < 2) { await clock >= last; last := last + 1 }'],
  ])('is doubted if a counter from %s must catch up with it in %s', async (last, code) => {
    expect(await notesOf('short-clock', starting(last, code))).toEqual([
      expect.stringContaining('can catch up'),
    ]);
  });

  it.each([
    ['clock', refill],
    ['0', `last := clock; b: ${refill}`],
    ['0', 'with (now = clock) { n := IF last = 0 THEN 0 ELSE (now - last) * 10000; last := now }'],
    ['0', 'n := clock * 1000'],
    ['0', 'n := (clock % 1000) * 1000000'],
    ['clock', catchUp],
    ['0', `last := clock; b: ${catchUp}`],
    ['clock', 'while (n < 1) { n := n + 1; await clock >= last + n }'],
    ['0', 'while (n < 1) { n := n + 1; await clock >= Start + n }'],
  ])('needs no note with last = %s in %s', async (last, code) => {
    expect(await notesOf('short-clock', starting(last, code))).toEqual([]);
    expect(await notesOf('short-clock', { ...starting(last, code), options: { restarts: 1 } })).toEqual([]);
  });
});

describe('a deadline that counts periods', () => {
  const billing = (code: string, stored = '0', host = ''): Case => ({
    algorithm: tla`archetype A(ref clock, ref due, ref input, period, first) variables next = 0, n = 0, job = [at |-> 0]; {
        a: while (n < 2) { n := n + 1; ${code} } }
      variables nextRun = ${stored};
      process (P = 1) == instance A(NewClock(2), ref nextRun, NewInputChannel({[at |-> 1]}, 2), 1, 0)
        mapping @1 via Clock mapping @2 via Persistent mapping @3 via InputChannel; ${host}`,
    constants: 'Start, Period',
    config: 'CONSTANTS Start = 0 Period = 1',
  });
  const doubtsOf = async (given: Case): Promise<readonly string[]> =>
    (await notesOf('short-clock', given)).filter((text) => text.includes('can catch up'));
  const tick = 'await clock >= due; due := due + Period';

  it.each([
    [tick, '0'],
    [tick, 'Period'],
    ['await clock >= due[1]; due := [due EXCEPT ![1] = @ + Period]', tla`[id \in {1, Start} |-> 0]`],
    ['await clock >= next; next := next + period', '0'],
    ['await clock >= n * period', '0'],
    ['await clock >= job.at; job.at := job.at + Period', '0'],
    ['with (now = clock, later = due + Period) { await now - due >= Period; due := later }', '0'],
    ['next := n * Period; await clock >= next', '0'],
  ])('is doubted if it never gets a time: %s, from %s', async (code, stored) => {
    expect(await doubtsOf(billing(code, stored))).toHaveLength(1);
  });

  it.each([
    [tick, 'Start'],
    [`if (due = 0) { due := clock }; b: ${tick}`, '0'],
    [`if (due = 0) { due := first }; b: ${tick}`, '0'],
    [`if (due = 0) { due := input.at }; b: ${tick}`, '0'],
    ['await clock >= due; due := clock + Period', '0'],
    [tla`await clock >= due; due := due + ((clock - due) \div Period + 1) * Period`, '0'],
    ['await clock >= first + due; due := due + Period', '0'],
    ['await clock >= (Start + n) * Period', '0'],
    ['next := clock - Start; await next >= due; due := due + Period', '0'],
    ['next := clock - input.at; await next >= n', '0'],
    ['await clock % 2 <= n', '0'],
    ['with (pair = <<clock, 2>>) { await n <= pair[2] }', '0'],
  ])('needs no doubt in %s, from %s', async (code, stored) => {
    expect(await doubtsOf(billing(code, stored))).toEqual([]);
  });

  const assumptionsOf = async (given: Case): Promise<readonly string[]> =>
    (await notesOf('scope', given)).filter((text) => text.includes('counts from a real time'));

  it.each([
    [tick, 'Start'],
    [`${tick}; b: if (n = 2) { due := clock }`, '0'],
    ['await clock >= first + due; due := due + Period', '0'],
  ])('is named in the verdict if it only may get a time: %s, from %s', async (code, stored) => {
    expect(await assumptionsOf(billing(code, stored))).toHaveLength(1);
  });

  it('is not named if it starts at the clock, or is compared with a duration', async () => {
    const periodic = billing('await clock >= next; next := next + Period');
    const algorithm = periodic.algorithm.replace('next = 0', 'next = clock');
    expect(await assumptionsOf({ ...periodic, algorithm })).toEqual([]);
    expect(await assumptionsOf(billing('next := clock; b: await clock - next >= n'))).toEqual([]);
    expect(await assumptionsOf(billing('await clock >= due; due := clock + Period'))).toEqual([]);
  });

  it('needs no doubt if the host sets it', async () => {
    expect(await doubtsOf(billing(tick, '0', 'process (Host = 2) { set: nextRun := 1 }'))).toEqual([]);
  });
});

describe('the end of a clock', () => {
  const testing = (test: string): Case => ({
    algorithm: `archetype A(ref clock) variables start = 0, isLate = FALSE; { a: start := clock; b: isLate := ${test} }
      process (P = 1) == instance A(NewClock(2)) mapping @1 via Clock;`,
  });

  it.each([
    'clock - start > 2',
    'clock >= start + 3',
    'start + 2 < clock',
    'start + 3 > clock',
    'clock - 2 <= start',
    '(clock \\div 3) - (start \\div 3) >= 1',
    'LET Ticks(time) == (time - 0) \\div 1 IN Ticks([at |-> clock].at) - Ticks(start) > 2',
    'LET Since(time) == time - start IN Since(clock) > 1 + 1',
  ])('is doubted if it comes before %s changes', async (test) => {
    expect(await notesOf('short-clock', testing(test))).toEqual([
      expect.stringContaining('needs the time 3, but the clock ends at 2'),
    ]);
  });

  it('is doubted if a failure needs one more tick after an exchange inside the bound', async () => {
    const algorithm = `archetype A(ref clock, ref net[_]) variables round = 0, start = 0; {
        ask: round := round + 1; net[2] := round;
        take: with (reply = net[self]) { start := clock }; if (round < 2) { goto ask };
        wait: await clock >= start + 2;
      }
      archetype B(ref clock, ref net[_]) variables wasOne = FALSE; {
        serve: while (TRUE) { with (request = net[self]) { wasOne := clock = 1; net[1] := request } }
      }
      variables time = NewClock(2), network = NewMailboxes(1..2);
      process (P = 1) == instance A(ref time, ref network[_]) mapping @1 via Clock mapping @2[_] via TcpMailbox;
      process (Q = 2) == instance B(ref time, ref network[_]) mapping @1 via Clock mapping @2[_] via TcpMailbox;`;
    const given = { algorithm, units: 'Never == ~(wasOne /\\ pc[1] = "Done")', config: 'INVARIANT Never' };
    expect(await notesOf('short-clock', given)).toEqual([expect.stringContaining('Never fails')]);
  });

  it('is doubted if the test stands in an initial value', async () => {
    const algorithm = `archetype A(ref clock) variables isLate = clock > 2; { a: skip }
      process (P = 1) == instance A(NewClock(2)) mapping @1 via Clock;`;
    expect(await notesOf('short-clock', { algorithm })).toEqual([
      expect.stringContaining('needs the time 3'),
    ]);
  });

  it.each([
    'clock - start >= 2',
    'start + 1 < clock',
    'start + 2 > clock',
    '(clock - start) * 1000 > 1500',
    'self + 1 > 5',
    'Len(SelectSeq(<<start>>, LAMBDA time : clock - time < 1)) < 3',
  ])('needs no note for %s', async (test) => {
    expect(await notesOf('short-clock', testing(test))).toEqual([]);
  });

  it.each(['until - clock <= 3', 'clock + 3 >= until', 'tokens + (clock - start) > 5'])(
    'needs no note if a variable makes %s change in time',
    async (test) => {
      const algorithm = `archetype A(ref clock) variables start = 0, until = 0, tokens = 3, isLate = FALSE; {
          a: start := clock; until := clock + 4; tokens := tokens + 1; b: isLate := ${test} }
        process (P = 1) == instance A(NewClock(2)) mapping @1 via Clock;`;
      expect(await notesOf('short-clock', { algorithm })).toEqual([]);
    },
  );
});
