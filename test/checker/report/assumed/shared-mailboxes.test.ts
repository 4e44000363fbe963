import { describe, expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

/** Process 2 reads its own mailbox. Process 1 takes the given step. */
function taking(step: string, ids = '{1, 2}'): Case {
  return {
    algorithm: `archetype AFirst(ref net[_], ref queued[_]) variables x = 1, next = 1; { send: net[2] := 1; next := 2; act: ${step} }
      archetype ASecond(ref net[_]) variables x = 0; { take: x := net[self] }
      variables network = NewMailboxes(${ids});
      process (First = 1) == instance AFirst(ref network[_], ref network[_])
        mapping @1[_] via TcpMailbox mapping @2[_] via MailboxLength;
      process (Second = 2) == instance ASecond(ref network[_]) mapping @1[_] via TcpMailbox;`,
  };
}

function hostNotesWith(step: string): Promise<readonly string[]> {
  return notesOf('host', taking(step));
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

describe('a count of a mailbox that the spec does not tell', () => {
  const apart = 'nodes: { first: { processes: [First] } }';
  const doubtsWith = async (step: string, yaml: string): Promise<readonly string[]> =>
    notesOf('distant-mailbox', { ...taking(step, '{2}'), options: await withSettings(yaml) });

  it.each(['{}', apart])('is doubted if the settings leave a reader on another node: %s', async (yaml) => {
    expect(await doubtsWith('x := queued[next]', yaml)).toEqual([
      expect.stringMatching(/^app.yaml puts First.1. and Second.2. on two nodes.* AFirst.queued counts/),
    ]);
  });

  it('is not doubted with the settings that the note advises, which name no ids', async () => {
    const [text = ''] = await doubtsWith('x := queued[next]', '{}');
    const advised = text.slice(text.indexOf('nodes: '));
    expect(advised).toBe('nodes: { main: { processes: [First, Second] } }');
    expect(await doubtsWith('x := queued[next]', advised)).toEqual([]);
  });

  it('is doubted if no process reads one of the mailboxes', async () => {
    const options = await withSettings('nodes: { main: { processes: [First, Second] } }');
    expect(await notesOf('distant-mailbox', { ...taking('x := queued[next]', '{2, 3}'), options })).toEqual([
      expect.stringMatching(/^No process reads network.3., so no node has that mailbox/),
    ]);
  });

  it('is doubted if they leave out a process with mailboxes', async () => {
    expect(await doubtsWith('x := queued[next]', 'leaveOut: [Second]')).toEqual([
      expect.stringContaining('app.yaml does not start Second'),
    ]);
  });

  it('is not doubted if they leave out a process that only sends', async () => {
    const algorithm = `archetype AThird(ref net[_]) { send: net[2] := 3 } ${taking('x := queued[next]', '{2}').algorithm}
      process (Third = 3) == instance AThird(ref network[_]) mapping @1[_] via TcpMailbox;`;
    const options = await withSettings(
      '{ leaveOut: [Third], nodes: { main: { processes: [First, Second] } } }',
    );
    expect(await notesOf('distant-mailbox', { algorithm, options })).toEqual([]);
  });

  it('is not doubted without settings, since a host may do that', async () => {
    expect(await notesOf('distant-mailbox', taking('x := queued[next]'))).toEqual([]);
  });

  it.each(['x := queued[self]', 'x := queued[2]'])('is not %s, which run places itself', async (step) => {
    expect(await notesOf('distant-mailbox', { ...taking(step), options: await withSettings('{}') })).toEqual(
      [],
    );
  });
});
