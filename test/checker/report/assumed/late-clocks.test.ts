import { describe, expect, it } from 'vitest';
import { notesOf, reportOf } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

/** The waiter takes over once the holder's time is up. It can only be sure of that if both started together. */
function handingOver({ holding = 'held := held + 1', clock = 'ref time', waiterLocals = '' } = {}): string {
  return tla`archetype Holder(ref clock, ref taken) variables until = clock + 1, isLate = FALSE, held = 0; {
      hold: if (clock < until) { isLate := taken; ${holding} } }
    archetype Waiter(ref clock, ref taken) variables from = clock + 1 ${waiterLocals}; {
      wait: if (clock >= from) { taken := TRUE } }
    variables time = NewClock(2), isTaken = FALSE;
    fair process (H = 1) == instance Holder(${clock}, ref isTaken) mapping @1 via Clock mapping @2 via SharedVariable;
    fair process (W = 2) == instance Waiter(${clock}, ref isTaken) mapping @1 via Clock mapping @2 via SharedVariable;`;
}

const notesOnStarts = async (given: Case): Promise<readonly string[]> =>
  (await reportOf(given)).notes.filter((text) => text.includes('may start later'));

describe('a local that starts at a shared clock', () => {
  const algorithm = handingOver();

  it.each<[string, Case, string]>([
    [
      'an invariant',
      { algorithm, options: { invariants: ['~isLate'] } },
      'the invariant ~isLate is violated',
    ],
    ['a property of steps', { algorithm, options: { properties: ["[][~isLate']_isLate"] } }, 'the property'],
    ['a lasting state', { algorithm, options: { properties: ['<>[]~isLate'] } }, 'the property <>[]~isLate'],
    [
      'a goal',
      { algorithm, options: { properties: [tla`<>(pc[1] = "Done" /\ ~isLate)`] } },
      'the property <>(pc[1]',
    ],
    ['an assertion', { algorithm: handingOver({ holding: 'assert ~isLate' }) }, 'Holder.hold'],
    [
      'the absence of deadlocks',
      { algorithm: handingOver({ holding: 'last: await ~isLate' }), checksDeadlock: true },
      'there is a deadlock',
    ],
  ])('is doubted if a late start breaks %s', async (_, given, symptom) => {
    const [text, ...others] = await notesOf('late-start', given);
    expect(text).toMatch(/^Assumed: the initial value of Holder.until reads time \(Spec.tla:4:\d+\) and /);
    expect(text).toContain(`A real process may start later, and then ${symptom}`);
    expect(others).toEqual([]);
  });

  it.each([
    'pc[1] = "send" ~> answered',
    '[](pc[1] = "send" => <>answered)',
    '[](pc[1] = "send" => [](pc[2] = "Done" => answered))',
  ])('is doubted if a duty arose before the late start: %s', async (property) => {
    const ignoringOlder = tla`archetype Client(ref clock, ref sent) { send: sent := clock }
      archetype Server(ref clock, ref sent, ref answer) variables began = clock; {
        serve: await sent >= 0; answer := sent >= began }
      variables time = NewClock(2), stamp = -1, answered = FALSE;
      fair process (C = 1) == instance Client(ref time, ref stamp) mapping @1 via Clock;
      fair process (S = 2) == instance Server(ref time, ref stamp, ref answered) mapping @1 via Clock;`;
    const given = { algorithm: ignoringOlder, options: { properties: [property] } };
    expect(await notesOf('late-start', given)).toEqual([expect.stringContaining(`${property} is violated`)]);
  });

  it('is doubted in a model whose other parts make it larger', async () => {
    const slower = algorithm.replace('wait:', 'a: skip; b: skip; c: skip; d: skip; wait:');
    const larger = tla`${slower} process (Q \in 3..8) { one: skip }`;
    const report = await reportOf({ algorithm: larger, options: { invariants: ['~isLate'] } });
    expect(report.statistics?.generated).toBeGreaterThan(5_000);
    expect(report.noteDetails).toContainEqual(expect.objectContaining({ kind: 'late-start' }));
  });

  it('shows that fault as a trace once the first step reads the time', async () => {
    const stepwise = algorithm
      .replace('until = clock + 1', 'until = 0')
      .replace('hold:', 'plan: until := clock + 1; hold:');
    const { result } = await reportOf({ algorithm: stepwise, options: { invariants: ['~isLate'] } });
    expect(result).toBe('invariant');
  });

  it.each<[string, Case['options']]>([
    ['a type', { invariants: [tla`until \in 1..3 /\ from \in 1..3`] }],
    ['a value that no step changes', { properties: ['[][FALSE]_until'] }],
    ['the initial state', { properties: ['~isTaken'] }],
    ['a goal that has passed', { properties: ['<>(~isTaken)'] }],
    ['two goals', { properties: ['(<>isLate) => <>isTaken'] }],
    ['termination', { properties: ['Termination'] }],
  ])('needs no note if the claim is only about %s', async (_, options) => {
    expect(await notesOnStarts({ algorithm, options })).toEqual([]);
  });

  it('keeps the choices that do not depend on the time', async () => {
    const voting = handingOver({ waiterLocals: tla`, vote \in BOOLEAN` });
    expect(await notesOnStarts({ algorithm: voting, options: { properties: ['vote => []vote'] } })).toEqual(
      [],
    );
  });

  it('does not start a process again that has come back to its first label', async () => {
    const looping = tla`archetype A(ref clock, ref first) variables began = clock; {
        look: while (TRUE) { assert first \in {-1, began}; first := began } }
      variables time = NewClock(2);
      process (P \in 1..2) == instance A(ref time, -1) mapping @1 via Clock;`;
    expect(await notesOnStarts({ algorithm: looping })).toEqual([]);
  });

  it('needs no note if each process has a clock of its own', async () => {
    expect(await notesOnStarts({ algorithm: handingOver({ clock: 'NewClock(2)' }) })).toEqual([]);
  });

  it.each<[string, Case]>([
    [
      'an assumption that is no fairness',
      { algorithm, units: tla`Mine == Spec /\ <>isTaken`, config: 'SPECIFICATION Mine PROPERTY Termination' },
    ],
    [
      'a duty that the stored time creates',
      { algorithm, options: { properties: ['until = 1 => [](until = 1)'] } },
    ],
    [
      'an argument that copies a variable',
      {
        algorithm: tla`archetype A(ref clock, ref left, quota) variables began = clock; { a: await clock >= began; left := 0; assert quota = 2 }
          variables time = NewClock(1), stock = 2;
          process (P \in 1..2) == instance A(ref time, ref stock, stock) mapping @1 via Clock;`,
      },
    ],
    ['a large model', { algorithm: handingOver({ waiterLocals: tla`, noise \in 1..400` }) }],
  ])('is named as an assumption if the search cannot cover %s', async (_, given) => {
    const { noteDetails } = await reportOf(given);
    expect(noteDetails.filter(({ text }) => text.includes('may start later'))).toMatchObject([
      { kind: 'scope', text: expect.stringContaining('could not be checked in full') },
    ]);
  });

  it('does not repeat an initial read that has an effect', async () => {
    const numbered = tla`mapping macro Next { read { $variable := $variable + 1; yield $variable; } write { assert FALSE; yield $value; } }
      archetype A(ref clock, ref ids) variables began = clock, id = ids; { a: await clock >= began }
      variables time = NewClock(2), last = 0;
      process (P \in 1..2) == instance A(ref time, ref last) mapping @1 via Clock mapping @2 via Next;`;
    const given = { algorithm: numbered, options: { invariants: ['last <= 2'] } };
    expect(await notesOf('late-start', given)).toEqual([]);
    expect(await notesOnStarts(given)).toHaveLength(1);
  });
});
