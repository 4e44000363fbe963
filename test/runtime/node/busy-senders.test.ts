/** The contexts of a node are separate senders, although they share its mailboxes and its connections. */
import { expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { load } from '../../compiler/emit/harness.ts';
import { until } from '../../waiting.ts';
import { textOf } from '../assumptions/specs.ts';
import { testNode } from './fixtures.ts';

type Factory = (bindings: { self: rt.Plain; params: object }) => rt.MPCalContext;

const { newASensor, newAOperator, newAHub } = load(
  textOf(`archetype ASensor(ref net[_]) variables n = 0; { flood: while (n < 10) { n := n + 1; net[3] := n } }
    archetype AOperator(ref net[_]) { stop: net[3] := 0 }
    archetype AHub(ref net[_], ref go, ref out) { start: await go; take: while (TRUE) { out := net[self] } }
    variables network = NewMailboxes({3});
    process (Sensor = 1) == instance ASensor(ref network[_]) mapping @1[_] via RelaxedMailbox;
    process (Operator = 2) == instance AOperator(ref network[_]) mapping @1[_] via RelaxedMailbox;
    process (Hub = 3) == instance AHub(ref network[_], NewInputChannel({TRUE}, 1), <<>>)
      mapping @1[_] via RelaxedMailbox mapping @2 via InputChannel mapping @3 via OutputChannel;`),
) as Record<'newASensor' | 'newAOperator' | 'newAHub', Factory>;

it.each(['the node of the reader', 'another node'])(
  'a flood leaves room for a process beside it, on %s',
  async (place) => {
    const net = { receiveChanSize: 4, sendChanSize: 100 };
    const home = await testNode({ self: 3, listen: '127.0.0.1:0', peers: {} });
    const senders =
      place === 'another node' ? await testNode({ self: 1, peers: { 3: home.address as string } }) : home;
    const { counters } = home.hub;
    const go = rt.newInputChannel();
    const taken: rt.Plain[] = [];
    await home.start(newAHub, {
      self: 3,
      params: { net, go, out: (message: rt.Plain) => void taken.push(message) },
    });

    await senders.run(newASensor, { self: 1, params: { net } });
    await until(() => counters.messagesDroppedMailboxFull === 6);
    await senders.run(newAOperator, { self: 2, params: { net } });
    if (senders !== home) await until(() => counters.messagesIn + counters.messagesDroppedMailboxFull === 11);
    expect(counters.messagesDroppedMailboxFull).toBe(6);

    await go.send(true);
    await until(() => taken.length === 5);
    expect(taken).toEqual([1, 2, 3, 4, 0]);
  },
);
