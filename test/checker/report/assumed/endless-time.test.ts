/** A property must not hold only because the clock of the model ends. */
import { describe, expect, it } from 'vitest';
import { notesOf, reportOf } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

describe('one process that sets a deadline in a loop', () => {
  const looping = (code: string, property = 'Termination'): Case => ({
    algorithm: tla`archetype A(ref clock) variables start = 0, limit = 0, tries = 0, isLate = TRUE; { ${code} }
      variables time = NewClock(2);
      fair process (P = 1) == instance A(ref time) mapping @1 via Clock;`,
    options: { properties: [property] },
  });
  const attempt = 'start := clock; look: isLate := clock - start >= 1';

  it.each([
    `try: while (isLate) { ${attempt} }`,
    'try: start := clock + 1; look: if (clock >= start) { goto try }',
    'try: start := clock + 1; look: either { await clock < start } or { await clock >= start; goto try }',
    'try: start := clock + 1; look: (* @fair *) either { await clock < start } or { await clock >= start; goto try }',
    'try: while (tries < 2) { start := clock; look: if (clock - start < 1) { tries := tries + 1 } }',
    'try: while (isLate) { if (clock >= start + 1 \\/ tries = 0) { start := clock; tries := 1 } else { isLate := FALSE } }',
  ])('is doubted if it may always be late: %s', async (code) => {
    expect(await notesOf('race', looping(code))).toEqual([
      expect.stringMatching(/Termination holds.* repeat for ever: .*A\.try/),
    ]);
  });

  it('fails a check that requires coverage', async () => {
    const given = looping(`try: while (isLate) { ${attempt} }`);
    const { result } = await reportOf({ ...given, options: { ...given.options, requireCoverage: true } });
    expect(result).toBe('incomplete');
  });

  it.each([
    `try: while (isLate /\\ tries < 3) { tries := tries + 1; ${attempt} }`,
    `first: limit := clock + 2; try: while (isLate /\\ clock < limit) { ${attempt} }`,
    `try: ${attempt}; again: if (isLate /\\ clock < 2) { goto try }`,
    `try: ${attempt}`,
  ])('needs no note if the attempts end: %s', async (code) => {
    const { noteDetails } = await reportOf(looping(code));
    expect(noteDetails.filter(({ text }) => text.startsWith('Assumed'))).toEqual([]);
  });

  it('is doubted although the property has an excuse that the model never needs', async () => {
    const given = looping(`try: while (isLate) { ${attempt} }`, '<>(pc[1] = "Done" \\/ TimeIsUp(time))');
    expect(await notesOf('race', given)).toHaveLength(1);
  });

  it('is doubted although the liveness had to be checked without the SYMMETRY', async () => {
    const given = {
      algorithm: tla`archetype A(ref clock) variables start = 0, isLate = TRUE; { try: while (isLate) { ${attempt} } }
        variables time = NewClock(2);
        fair process (P \in Workers) == instance A(ref time) mapping @1 via Clock;`,
      constants: 'Workers',
      units: tla`Alike == Permutations(Workers)
Ends == \A w \in Workers : <>(pc[w] = "Done" \/ TimeIsUp(time))`,
      config: 'CONSTANT Workers = {a, b} SYMMETRY Alike PROPERTY Ends',
    };
    expect(await notesOf('race', given)).toHaveLength(1);
  });

  it.each([
    ['tries := tries + 1; isLate := tries < 3', 0],
    ['either { skip } or { isLate := FALSE }', 1],
    ['(* @fair *) either { skip } or { isLate := FALSE }', 0],
  ])('with a pause that TimeIsUp excuses, and then `%s`, gets %i notes', async (verdict, count) => {
    const code = `try: while (isLate) { start := clock + 1; wait: await clock >= start; ${verdict} }`;
    const given = looping(code, '<>(pc[1] = "Done" \\/ TimeIsUp(time))');
    expect(await notesOf('race', given)).toHaveLength(count);
  });

  it.each([
    ['Termination', 'repeat for ever'],
    ['<>(pc[1] = "Done" /\\ lines # <<>>)', 'stopped after'],
  ])('is followed past an output only if %s cannot read it', async (property, text) => {
    const { algorithm } = looping(`try: while (isLate) { out := 1; ${attempt} }`);
    const writing = algorithm
      .replace('A(ref clock)', 'A(ref clock, ref out)')
      .replace('NewClock(2)', 'NewClock(2), lines = <<>>')
      .replace('A(ref time)', 'A(ref time, ref lines) mapping @2 via OutputChannel');
    const notes = await notesOf('race', { algorithm: writing, options: { properties: [property] } });
    expect(notes).toEqual([expect.stringContaining(text)]);
  });

  it('is doubted although a constraint limits the time', async () => {
    const given = looping(`try: while (isLate) { ${attempt} }`);
    expect(
      await notesOf('race', { ...given, units: 'Early == time.now <= 2', config: 'CONSTRAINT Early' }),
    ).toHaveLength(1);
  });

  it.each([
    ['skip', 'repeat for ever'],
    ['await tries > 0', 'stopped after'],
  ])('is doubted if it counts its attempts, and then runs `%s`', async (use, text) => {
    const given = looping(`try: while (isLate) { tries := tries + 1; ${use}; ${attempt} }`);
    expect(await notesOf('race', given)).toEqual([expect.stringContaining(text)]);
  });

  it('has its assumption named if TimeIsUp excuses it, and its count keeps the search from ending', async () => {
    const retry = 'tries := tries + 1; await tries > 0; either { skip } or { isLate := FALSE }';
    const code = `try: while (isLate) { start := clock + 1; wait: await clock >= start; ${retry} }`;
    expect(await notesOf('scope', looping(code, '<>(pc[1] = "Done" \\/ TimeIsUp(time))'))).toEqual([
      expect.stringMatching(/^Assumed: no loop misses its deadline.* stopped after/),
    ]);
  });

  it('gets no doubt for a wait for the next window of time', async () => {
    const code = tla`try: while (tries < 3) { tries := tries + 1; start := clock \div 2; wait: await clock \div 2 > start }`;
    const { noteDetails } = await reportOf(looping(code, '<>(pc[1] = "Done" \\/ TimeIsUp(time))'));
    const assumed = noteDetails.filter(({ text }) => text.startsWith('Assumed'));
    expect(assumed).toEqual([
      expect.objectContaining({ kind: 'scope', text: expect.stringContaining('divides') }),
    ]);
  });

  it('needs no note for a count that grows only after the goal', async () => {
    const code = 'tick: while (TRUE) { await clock >= start; start := clock + 1; tries := tries + 1 }';
    expect(await notesOf('race', looping(code, '<>(tries > 0)'))).toEqual([]);
  });
});

describe('a lease', () => {
  const leasing = (afterExpiry: string): Case => ({
    algorithm: tla`archetype Keeper(ref net[_], ref clock) variables until = 0, isHeld = FALSE; {
        serve: while (TRUE) {
          \* @fair
          either {
            with (m = net[self]) {
              if (m = "acquire") { isHeld := TRUE; until := clock + 1; net[2] := TRUE }
              else { net[2] := isHeld \/ ${afterExpiry}; isHeld := FALSE }
            }
          } or { await isHeld /\ clock >= until; isHeld := FALSE }
        }
      }
      archetype Client(ref net[_]) {
        acquire: net[1] := "acquire";
        commit: await net[self]; net[1] := "commit";
        finish: if (~net[self]) { goto acquire };
      }
      variables network = NewMailboxes(1..2);
      fair process (K = 1) == instance Keeper(ref network[_], NewClock(2)) mapping @1[_] via TcpMailbox mapping @2 via Clock;
      fair process (C = 2) == instance Client(ref network[_]) mapping @1[_] via TcpMailbox;`,
    options: { properties: ['<>(pc[2] = "Done")'] },
  });

  it('is doubted if its holder must start again after each expiry', async () => {
    expect(await notesOf('race', leasing('FALSE'))).toEqual([expect.stringContaining('Keeper.serve')]);
  });

  it('needs no note if a late result counts', async () => {
    const { noteDetails } = await reportOf(leasing('TRUE'));
    expect(noteDetails.filter(({ text }) => text.startsWith('Assumed'))).toEqual([]);
  });
});

describe('heartbeats', () => {
  const beating = (receiver: string): Case => ({
    algorithm: tla`archetype Sender(ref clock, ref net[_]) variables next = 0; {
        send: while (TRUE) { await clock >= next; next := clock + 1; net[2] := "beat" }
      }
      archetype Receiver(ref net[_]) variables got = FALSE, count = 0; { take: while (TRUE) { ${receiver} } }
      variables network = NewMailboxes(1..2);
      fair process (S = 1) == instance Sender(NewClock(2), ref network[_]) mapping @1 via Clock mapping @2[_] via TcpMailbox;
      fair process (R = 2) == instance Receiver(ref network[_]) mapping @1[_] via TcpMailbox;`,
    options: { properties: ['<>[]got'] },
  });

  it('are checked with small mailboxes, and leave no doubt', async () => {
    const { noteDetails } = await reportOf(beating('with (m = net[self]) { got := TRUE }'));
    expect(noteDetails.filter(({ kind }) => kind === 'race')).toEqual([]);
    expect(noteDetails).toContainEqual(
      expect.objectContaining({ kind: 'scope', text: expect.stringContaining('hold 2 messages') }),
    );
  });

  it('do not hide that a fair branch was not tried, because a step divides a time', async () => {
    const { algorithm, options } = beating(tla`
      \* @fair
      either { with (m = net[self]) { got := TRUE } } or { count := 1 - count }`);
    const dividing = algorithm.replace('net[2] := "beat"', 'net[2] := clock % 2');
    const notes = (await notesOf('scope', { algorithm: dividing, options })).join('\n');
    expect(notes).toContain('hold 2 messages');
    expect(notes).toContain('no step keeps moving the deadline of a fair branch');
  });

  it('leave the doubt if something else grows too', async () => {
    const counting = beating('with (m = net[self]) { got := count >= 0; count := count + 1 }');
    expect(await notesOf('race', counting)).toEqual([expect.stringContaining('stopped after')]);
  });
});
