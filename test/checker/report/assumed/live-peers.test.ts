import { expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';

interface Watch {
  /** The watcher's last statement. It has sent a ping, which the peer answers. */
  readonly wait: string;
  /** A statement that the peer runs for each ping. */
  readonly work?: string;
  readonly hasSettings?: boolean;
}

/** The notes on suspicions, each with its kind in front. */
async function notesOn({ wait, work = 'skip', hasSettings = true }: Watch): Promise<readonly string[]> {
  const { result, message, noteDetails } = await reportOf({
    algorithm: `archetype APeer(ref net[_]) variables count = 0; {
        serve: while (TRUE) with (ping = net[self]) { ${work}; net["watcher"] := "busy" }
      }
      archetype AWatcher(ref net[_], ref fd[_]) { send: net["peer"] := "ping"; wait:\n${wait} }
      variables network = NewMailboxes({"watcher", "peer"});
      process (Peer = "peer") == instance APeer(ref network[_]) mapping @1[_] via TcpMailbox;
      fair process (Watcher = "watcher") == instance AWatcher(ref network[_], NewFailureDetector({"peer"}))
        mapping @1[_] via TcpMailbox mapping @2[_] via FailureDetector;`,
    units: 'Ends == <>(pc["watcher"] = "Done")',
    config: 'PROPERTY Ends',
    options: hasSettings ? await withSettings('{}') : {},
  });
  if (result !== 'ok') throw new Error(message);
  return noteDetails
    .filter(({ text }) => text.includes('suspect'))
    .map(({ kind, text }) => `${kind}: ${text}`);
}

const suspicionOr = (onAnswer: string): string =>
  `\\* @fair\neither { await fd["peer"] } or { with (answer = net[self]) { ${onAnswer} } }`;

it('a loop that only a suspicion ends is doubted', async () => {
  expect(await notesOn({ wait: suspicionOr('goto send') })).toEqual([
    expect.stringMatching(/^suspicion: .* If the peers stay alive, the property Ends is violated/),
  ]);
});

it('without settings, it gets a note that fails no check', async () => {
  expect(await notesOn({ wait: suspicionOr('goto send'), hasSettings: false })).toEqual([
    expect.stringMatching(/^host: .* the property Ends is violated/),
  ]);
});

it('a wait that an answer also ends gets no note', async () => {
  expect(await notesOn({ wait: suspicionOr('skip') })).toEqual([]);
});

it('a step that blocks is doubted only once', async () => {
  expect(await notesOn({ wait: 'await fd["peer"]' })).toEqual([
    expect.stringMatching(/^suspicion: .* may wait for ever/),
  ]);
});

it('the verdict says if the model is too large for that search', async () => {
  const work = 'with (n \\in 1..6000) { count := n }';
  expect(await notesOn({ wait: suspicionOr('skip'), work })).toEqual([
    expect.stringMatching(/^scope: .* Liveness was not checked with peers that stay alive/),
  ]);
});

it('the process that answers for a peer keeps running too', async () => {
  const notes = await notesOf('suspicion', {
    algorithm: `archetype ARelay(ref net[_], next) { serve: while (TRUE) { net[next] := net[self] } }
      archetype AWatcher(ref net[_], ref fd[_]) { send: net["peer"] := "ping"; wait:\n${suspicionOr('skip')} }
      variables network = NewMailboxes({"watcher", "peer", "worker"});
      process (Peer = "peer") == instance ARelay(ref network[_], "worker") mapping @1[_] via TcpMailbox;
      process (Worker = "worker") == instance ARelay(ref network[_], "watcher") mapping @1[_] via TcpMailbox;
      fair process (Watcher = "watcher") == instance AWatcher(ref network[_], NewFailureDetector({"peer"}))
        mapping @1[_] via TcpMailbox mapping @2[_] via FailureDetector;`,
    units: 'Ends == <>(pc["watcher"] = "Done")',
    config: 'PROPERTY Ends',
    options: await withSettings('{}'),
  });
  expect(notes).toEqual([]);
});
