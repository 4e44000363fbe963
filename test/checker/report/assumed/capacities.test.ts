import { describe, expect, it } from 'vitest';
import { notesOf, reportOf } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

describe('a loop that may send more than it reads', () => {
  const withBoss = (boss: string, macro = 'TcpMailbox'): Case => ({
    algorithm: tla`procedure Send(ref net[_], to) { post: net[to] := 0; return }
      archetype Boss(ref net[_]) variables todo = <<2, 2>>, m; { ${boss} }
      archetype Worker(ref net[_]) { work: while (TRUE) { net[1] := net[self] } }
      variables network = NewMailboxes(1..2);
      fair process (B = 1) == instance Boss(ref network[_]) mapping @1[_] via ${macro};
      fair process (W = 2) == instance Worker(ref network[_]) mapping @1[_] via ${macro};`,
    options: { properties: ['<>(Len(todo) < 2)'] },
  });
  const eachTarget = (body: string): string =>
    `send: while (todo # <<>>) { m := Head(todo); todo := Tail(todo); ${body} }; collect: m := net[self];`;
  const assumptionsOf = async (given: Case): Promise<readonly string[]> =>
    (await notesOf('scope', given)).filter((text) => text.includes('full mailbox'));

  it.each([
    ['net[m] := 0', 'Boss.send'],
    ['net[m] := 0; again: net[m] := 1; wait: m := net[self]', 'Boss.(send|again)'],
    ['net[m] := 0; wait: if (todo = <<>>) { m := net[self] }', 'Boss.send'],
    ['net[m] := 0; wait: either { m := net[self] } or { skip }', 'Boss.send'],
    ['call Send(ref net[_], m); again: net[m] := 1; wait: m := net[self]', '(Send.post|Boss.again)'],
  ])('is named in the verdict: %s', async (body, label) => {
    expect(await assumptionsOf(withBoss(eachTarget(body)))).toEqual([
      expect.stringMatching(new RegExp(`holds 1,024 messages .* at ${label} \\(Spec.tla:\\d+:\\d+\\)$`)),
    ]);
  });

  it.each([
    eachTarget('net[m] := 0; wait: m := net[self]'),
    eachTarget('either { net[m] := 0 } or { net[m] := 1 }; wait: m := net[self]'),
    eachTarget('call Send(ref net[_], m); wait: m := net[self]'),
    'count: while (todo # <<>>) { todo := Tail(todo) }; net[2] := 0; again: net[2] := 1;',
  ])('is not found in %s', async (boss) => {
    expect(await assumptionsOf(withBoss(boss))).toEqual([]);
  });

  it('needs no note if a full mailbox drops messages, or if only safety is checked', async () => {
    const boss = eachTarget('net[m] := 0');
    expect(await assumptionsOf(withBoss(boss, 'RelaxedMailbox'))).toEqual([]);
    expect(await assumptionsOf({ ...withBoss(boss), options: {} })).toEqual([]);
  });
});

describe('liveness with bounded mailboxes', () => {
  const stopping = (capacity: number, guard: string, last = 'stop := TRUE'): Case => ({
    algorithm: tla`archetype Boss(ref jobs[_], ref stop) { first: jobs[2] := 1; next: jobs[2] := 2; last: ${last} }
      archetype Worker(ref jobs[_], ref stop) variables job = 0; { work: while (${guard}) { job := jobs[self] } }
      variables network = NewBoundedMailboxes({2}, ${capacity}), stopped = FALSE;
      fair process (B = 1) == instance Boss(ref network[_], ref stopped) mapping @1[_] via TcpMailbox;
      fair process (W = 2) == instance Worker(ref network[_], ref stopped) mapping @1[_] via TcpMailbox;`,
    options: { properties: ['<>(job > 0)'] },
  });

  it('is doubted if a property fails with more room, and the remedy shows the violation', async () => {
    expect(await notesOf('small-mailbox', stopping(1, '~stop'))).toEqual([
      expect.stringContaining('Property <>(job > 0) holds only because of the capacity'),
    ]);
    expect((await reportOf(stopping(2, '~stop'))).result).toBe('property');
  });

  it('needs no note if the properties hold with the real capacity', async () => {
    expect(await reportOf(stopping(1, 'job < 2'))).toMatchObject({ result: 'ok', notes: [] });
  });

  it('says so if the search with more room does not end', async () => {
    expect(await notesOf('scope', stopping(1, 'TRUE', 'goto first'))).toContainEqual(
      expect.stringContaining('Liveness was checked in full only for the capacity'),
    );
  });
});
