import { expect, it } from 'vitest';
import { notesOf } from './specs.ts';

/** Process 2 reads its own mailbox. Process 1 takes the given step. */
function hostNotesWith(step: string): Promise<readonly string[]> {
  return notesOf('host', {
    algorithm: `archetype AFirst(ref net[_], ref queued[_]) variables x = 1, next = 1; { send: net[2] := 1; next := 2; act: ${step} }
      archetype ASecond(ref net[_]) variables x = 0; { take: x := net[self] }
      variables network = NewMailboxes({1, 2});
      process (First = 1) == instance AFirst(ref network[_], ref network[_])
        mapping @1[_] via TcpMailbox mapping @2[_] via MailboxLength;
      process (Second = 2) == instance ASecond(ref network[_]) mapping @1[_] via TcpMailbox;`,
  });
}

it.each(['x := net[2]', 'x := queued[2]'])(
  'the verdict names two processes that need one node: %s',
  async (step) => {
    expect(await hostNotesWith(step)).toEqual([
      'Assumed: First(1) and Second(2) run on one node, because both read or count network[2]',
    ]);
  },
);

it.each([
  ['x := net[next]', 'AFirst.net'],
  ['x := queued[next]', 'AFirst.queued'],
])('the verdict names a parameter whose mailboxes are unknown: %s', async (step, parameter) => {
  expect(await hostNotesWith(step)).toEqual([expect.stringContaining(`through ${parameter} is on the node`)]);
});

it('processes that use only their own mailboxes get no note', async () => {
  expect(await hostNotesWith('await queued[self] > 0; x := net[self]')).toEqual([]);
});
