import { describe, expect, it } from 'vitest';
import { notesOf } from './specs.ts';

describe('a note names a parameter for which a node has no resource', () => {
  it('if a channel starts with a value', async () => {
    const notesWith = (initial: string): Promise<readonly string[]> =>
      notesOf('host', {
        algorithm: `archetype A(ref jobs) variables m; { a: jobs := 1; b: m := jobs }
          process (P = 1) == instance A(${initial}) mapping @1 via Channel;`,
      });
    expect(await notesWith('NewChannel(2)')).toEqual([]);
    expect(await notesWith('[NewChannel(2) EXCEPT !.values = <<7>>]')).toEqual([
      expect.stringContaining('A.jobs (its initial state is not that of NewChannel)'),
    ]);
  });

  it('unless its archetype never uses it', async () => {
    const algorithm = `archetype A(ref jobs) { a: skip }
      process (P = 1) == instance A([NewChannel(2) EXCEPT !.values = <<7>>]) mapping @1 via Channel;`;
    expect(await notesOf('host', { algorithm })).toEqual([]);
  });

  it('if one network has both kinds of mailbox', async () => {
    const notesWith = (macro: string): Promise<readonly string[]> =>
      notesOf('host', {
        algorithm: `archetype Sender(ref net[_]) { a: net[2] := 1 }
          archetype Reader(ref net[_]) variables m; { b: m := net[self] }
          variables network = NewMailboxes({2});
          process (P = 1) == instance Sender(ref network[_]) mapping @1[_] via ${macro};
          process (Q = 2) == instance Reader(ref network[_]) mapping @1[_] via TcpMailbox;`,
      });
    expect(await notesWith('TcpMailbox')).toEqual([]);
    expect(await notesWith('RelaxedMailbox')).toEqual([
      expect.stringMatching(/Sender.net \(.* maps network via TcpMailbox\), Reader.net/),
    ]);
  });
});
