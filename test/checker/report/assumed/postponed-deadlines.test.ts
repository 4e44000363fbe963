/** Fairness must not force a deadline that keeps moving, and must still force one that stays. */
import { describe, expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;
const options = { properties: [tla`<>(saved \/ TimeIsUp(time))`] };

describe('a deadline that another process sets', () => {
  const beside = (editing: string, clock = 'ref time'): Case => ({
    algorithm: tla`archetype AEdit(ref due, ref clock, ref change) variables next = 0, n = 0; { edit: ${editing} }
      archetype ASave(ref due, ref clock) variables saved = FALSE; { save: await due > 0 /\ clock >= due; saved := TRUE }
      variables time = NewClock(3), deadline = 0;
      fair process (Edit = 1) == instance AEdit(ref deadline, ${clock}, NewTimer) mapping @2 via Clock mapping @3 via ElectionTimer;
      fair process (Save = 2) == instance ASave(ref deadline, ref time) mapping @2 via Clock;`,
    options,
  });

  it('is doubted if each change moves it', async () => {
    expect(await notesOf('race', beside('while (TRUE) { await change; due := clock + 1 }'))).toEqual([
      expect.stringMatching(/repeat for ever: AEdit\.edit\..* keep moving a deadline/u),
    ]);
  });

  it.each([
    ['it stays', 'due := clock + 1; idle: while (TRUE) { await change; next := clock }'],
    ['the changes end', 'while (n < 2) { await change; n := n + 1; due := clock + 1 }'],
    [
      'it moves only after it has passed',
      'while (TRUE) { await clock >= next; next := clock + 2; due := clock + 1 }',
    ],
    ['its rival has to wait just as long', 'while (TRUE) { await clock >= due; due := clock + 1 }'],
  ])('needs no note if %s', async (_, editing) => {
    expect(await notesOf('race', beside(editing))).toEqual([]);
  });

  it('is doubted if a heartbeat with a shorter period moves it', async () => {
    const beating = 'while (TRUE) { await clock >= next; next := clock + 1; due := clock + 2 }';
    expect(await notesOf('race', beside(beating))).toHaveLength(1);
  });

  it('is doubted if the changes read a clock of their own', async () => {
    const editing = 'while (TRUE) { await change; due := clock + 1 }';
    expect(await notesOf('race', beside(editing, 'NewClock(2)'))).toEqual([
      expect.stringContaining('repeat for ever'),
    ]);
  });

  it('is doubted if a change takes two steps to move it', async () => {
    const editing = 'while (TRUE) { await change; next := clock; put: due := next + 1 }';
    expect(await notesOf('race', beside(editing))).toHaveLength(1);
  });

  it('is doubted with the shortest clock', async () => {
    const { algorithm } = beside('while (TRUE) { await change; due := clock + 1 }');
    const shortest = { algorithm: algorithm.replace('NewClock(3)', 'NewClock(1)'), options };
    expect(await notesOf('race', shortest)).toHaveLength(1);
  });

  it('is doubted with settings if a step divides a time, and named without', async () => {
    const dividing = beside('while (TRUE) { await change; n := clock % 2; due := clock + 1 }');
    const settled = { ...dividing, options: { ...(await withSettings('{}')), ...options } };
    expect(await notesOf('race', settled)).toHaveLength(1);
    expect(await notesOf('scope', dividing)).toContainEqual(
      expect.stringContaining('keeps moving a deadline'),
    );
  });

  it('is not confused with a wait for a certain hour', async () => {
    const { algorithm } = beside('while (TRUE) { await clock >= next + 1; next := clock }');
    const nightly = algorithm
      .replace(tla`due > 0 /\ clock >= due`, tla`(clock \div 2) % 3 = 1`)
      .replace('NewClock(3)', 'NewClock(6)');
    expect(await notesOf('race', { algorithm: nightly, options })).toEqual([]);
  });

  it('needs no note if only the time of another clock passes', async () => {
    const editing = 'due := 1; idle: while (TRUE) { await change; next := clock }';
    expect(await notesOf('race', beside(editing, 'NewClock(1)'))).toEqual([]);
  });
});

describe('a deadline of a fair branch', () => {
  const after = (change: string): Case => ({
    algorithm: tla`archetype A(ref change, ref clock) variables due = clock + 1, last = clock, bit = 0, saved = FALSE; {
        serve: while (~saved) {
          \* @fair
          either { await change; ${change} } or { await clock >= due; saved := TRUE }
        }
      }
      variables time = NewClock(3);
      fair process (P = 1) == instance A(NewTimer, ref time) mapping @1 via ElectionTimer mapping @2 via Clock;`,
    options,
  });

  it.each(['due := clock + 1', 'move: due := clock + 1'])(
    'is doubted if another branch moves it: %s',
    async (change) => {
      expect(await notesOf('race', after(change))).toHaveLength(1);
    },
  );

  it('is doubted with the shortest clock', async () => {
    const { algorithm } = after('due := clock + 1');
    expect(
      await notesOf('race', { algorithm: algorithm.replace('NewClock(3)', 'NewClock(1)'), options }),
    ).toHaveLength(1);
  });

  it('is only named as an assumption if a step divides a time', async () => {
    expect(await notesOf('scope', after('due := clock + 1; bit := clock % 2'))).toEqual([
      expect.stringContaining('no step keeps moving the deadline of a fair branch'),
    ]);
  });

  it.each(['last := clock', 'bit := 1 - bit'])('needs no note if it stays: %s', async (change) => {
    expect(await notesOf('race', after(change))).toEqual([]);
  });
});

it('a loop that polls a deadline gets no doubt for a variable that nothing reads', async () => {
  const algorithm = `archetype A(ref clock) variables due = clock + 1, remaining = 0, saved = FALSE; {
      poll: while (~saved) { if (clock >= due) { saved := TRUE } else { remaining := due - clock } }
    }
    variables time = NewClock(3);
    fair process (P = 1) == instance A(ref time) mapping @1 via Clock;`;
  const { result, noteDetails } = await reportOf({ algorithm, options });
  expect([result, noteDetails.filter(({ doubtsVerdict }) => doubtsVerdict)]).toEqual(['ok', []]);
});
