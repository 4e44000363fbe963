import { expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';

const apart = "nodes: { 1: { address: '10.0.0.1:7400' }, 2: { address: '10.0.0.2:7400' } }";
const echo = 'echo: while (TRUE) { x := net[self]; net[1] := x }';

async function doubtsOf(client: string, server: string, yaml = apart): Promise<readonly string[]> {
  return notesOf('last-message', {
    algorithm: `archetype AClient(ref net[_]) variables x = 0; { ${client} }
      archetype AServer(ref net[_]) variables x = 0; { ${server} }
      variables network = NewMailboxes({1, 2});
      process (Client = 1) == instance AClient(ref network[_]) mapping @1[_] via TcpMailbox;
      process (Server = 2) == instance AServer(ref network[_]) mapping @1[_] via TcpMailbox;`,
    options: await withSettings(yaml),
  });
}

it.each([
  'ask: net[2] := 1',
  'ask: net[2] := 1; hear: either { x := net[self] } or { skip }',
  'ask: net[2] := 1; loop: while (x = 0) { x := net[self]; net[2] := x }',
  'ask: net[2] := 1; rest: x := 1',
  'pick: x := self; note: net[x] := 0; ask: net[2] := 1; hear: x := net[self]',
  'ask: net[2] := 1; hear: x := net[self]; thank: net[2] := 2',
  'ask: net[2] := 1; hear: x := net[self]; net[2] := 2',
  'ask: net[2] := 1; choose: either { goto Done } or { skip }; hear: x := net[self]',
])('a node that may finish after a send is doubted: %s', async (client) => {
  expect(await doubtsOf(client, echo)).toEqual([expect.stringContaining('the last message of Client(1)')]);
});

it('a node that waits for an answer is not, and neither is one that never finishes', async () => {
  expect(await doubtsOf('ask: net[2] := 1; hear: x := net[self]', echo)).toEqual([]);
});

it('a client is not doubted for other clients, to which it sends nothing', async () => {
  const algorithm = `archetype AClient(ref net[_]) variables x = 0; { ask: net[0] := self; hear: x := net[self] }
    archetype AServer(ref net[_]) variables x = 0; { echo: while (TRUE) { x := net[self]; net[x] := x } }
    variables network = NewMailboxes(0..2);
    process (Client \\in {1, 2}) == instance AClient(ref network[_]) mapping @1[_] via TcpMailbox;
    process (Server = 0) == instance AServer(ref network[_]) mapping @1[_] via TcpMailbox;`;
  expect(await notesOf('last-message', { algorithm, options: await withSettings(apart) })).toEqual([]);
});

it.each([
  ['a third node', apart],
  ['a process that is left out', `{ ${apart}, leaveOut: [Front] }`],
])('a node is doubted if its last read may come from %s', async (_, yaml) => {
  const algorithm = `archetype AFront(ref net[_]) variables x = 0; { stop: net[1] := 0; idle: while (TRUE) { x := net[self] } }
    archetype AWorker(ref net[_]) variables x = 0; { report: net[2] := 1; wait: x := net[self] }
    archetype AArchive(ref net[_]) variables x = 0; { keep: while (TRUE) { x := net[self] } }
    variables network = NewMailboxes(0..2);
    process (Front = 0) == instance AFront(ref network[_]) mapping @1[_] via TcpMailbox;
    process (Worker = 1) == instance AWorker(ref network[_]) mapping @1[_] via TcpMailbox;
    process (Archive = 2) == instance AArchive(ref network[_]) mapping @1[_] via TcpMailbox;`;
  expect(await notesOf('last-message', { algorithm, options: await withSettings(yaml) })).toEqual([
    expect.stringContaining('the last message of Worker(1)'),
  ]);
});

it('a node is doubted if its last read may come from an ordinary process', async () => {
  const algorithm = `mapping macro Queue {
      read { await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m } }
      write { yield Append($variable, $value) }
    }
    archetype AWorker(ref net[_]) variables x = 0; { report: net[2] := 1; wait: x := net[self] }
    archetype AArchive(ref net[_]) variables x = 0; { keep: while (TRUE) { x := net[self] } }
    variables network = [id \\in 1..2 |-> <<>>];
    process (Worker = 1) == instance AWorker(ref network[_]) mapping @1[_] via Queue;
    process (Archive = 2) == instance AArchive(ref network[_]) mapping @1[_] via Queue;
    process (Front = 0) { stop: network[1] := Append(network[1], 0) }`;
  const options = await withSettings(`{ ${apart}, leaveOut: [Front], macros: { Queue: TcpMailbox } }`);
  expect(await notesOf('last-message', { algorithm, options })).toHaveLength(1);
});

it.each([
  ['ask: net[2] := 1', 1],
  ['ask: net[2] := 1; hear: x := net[self]', 0],
])('with a receiver that is left out, %s gets %i doubts', async (client, count) => {
  expect(await doubtsOf(client, echo, `{ ${apart}, leaveOut: [Server] }`)).toHaveLength(count);
});

it('a send to an unknown id is no source of a read from other mailboxes', async () => {
  const algorithm = `archetype AClient(ref to[_], ref from[_]) variables x = 0; { pick: x := 2; ask: to[x] := 1; hear: x := from[self] }
    archetype AServer(ref from[_], ref to[_]) variables x = 0; { echo: while (TRUE) { x := from[self]; to[1] := x } }
    variables requests = NewMailboxes({2}), replies = NewMailboxes({1});
    process (Client = 1) == instance AClient(ref requests[_], ref replies[_]) mapping @1[_] via TcpMailbox mapping @2[_] via TcpMailbox;
    process (Server = 2) == instance AServer(ref requests[_], ref replies[_]) mapping @1[_] via TcpMailbox mapping @2[_] via TcpMailbox;`;
  expect(await notesOf('last-message', { algorithm, options: await withSettings(apart) })).toEqual([]);
});

it('a node whose last statement calls a procedure that sends is doubted', async () => {
  const algorithm = `procedure Tell(ref net[_]) { tell: net[2] := 1; return }
    archetype AClient(ref net[_]) { ask: call Tell(ref net[_]) }
    archetype AServer(ref net[_]) variables x = 0; { take: x := net[self] }
    variables network = NewMailboxes({2});
    process (Client = 1) == instance AClient(ref network[_]) mapping @1[_] via TcpMailbox;
    process (Server = 2) == instance AServer(ref network[_]) mapping @1[_] via TcpMailbox;`;
  expect(await notesOf('last-message', { algorithm, options: await withSettings(apart) })).toHaveLength(1);
});

it('a send to the own id is doubted if another node reads that mailbox', async () => {
  expect(await doubtsOf('ask: net[self] := 1', 'take: x := net[1]')).toHaveLength(1);
});

it('a node that finishes with an answer is', async () => {
  const once = 'answer: x := net[self]; net[1] := x';
  expect(await doubtsOf('ask: net[2] := 1; hear: x := net[self]', once)).toEqual([
    expect.stringContaining('the last message of Server(2)'),
  ]);
});

it.each(['{}', "nodes: { main: { processes: [1, 2], address: '10.0.0.1:7400' } }"])(
  'nodes that start together are not doubted: %s',
  async (yaml) => {
    expect(await doubtsOf('ask: net[2] := 1', echo, yaml)).toEqual([]);
  },
);
