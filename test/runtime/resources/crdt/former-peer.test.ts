/** A scripted replica that speaks the first released form of the messages. */
import { expect, it, vi } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import type { Plain } from '../../../../runtime/index.ts';
import * as schema from '../../../../runtime/schema/builders.ts';
import { Harness } from '../../../../runtime/testing/index.ts';
import { until } from '../../../waiting.ts';
import { testNode } from '../../node/fixtures.ts';

const long = 'an element that is longer than a digest';

function commit(resource: rt.Resource, value: Plain, index?: number): void {
  const attempt = new Harness().attempt();
  if (index === undefined) resource.write(attempt, rt.toValue(value));
  else resource.writeAt(attempt, index, rt.toValue(value));
  attempt.commitNow();
}

async function setUp() {
  const node = await testNode({ self: 1, listen: '127.0.0.1:0' });
  const crdt = await node.crdt('x', rt.lastWriterWinsSet(), { peers: [2], lingerMilliseconds: 0 });
  const former = await testNode({ self: 2, peers: { 1: node.address ?? '' } });
  const { any, natural, oneOf, record, sequence, string } = schema;
  const header = { kind: oneOf('push', 'ack', 'bye'), from: any, life: string, to: string, round: natural };
  const changes: string[] = [];
  let life: string = '';
  let position: Plain = ['', 0];
  const send = (fields: object): void =>
    commit(
      net,
      {
        kind: 'push',
        from: 2,
        life: '2@0',
        to: life,
        round: 1,
        position: ['2@0', 1],
        changes: [],
        ...fields,
      },
      1,
    );
  const net = former.relaxedMailboxes(record({ ...header, position: any, changes: sequence(any) }), {
    name: 'crdt:x',
    isAcceptable(message) {
      const field = (name: string): rt.Value => rt.fieldOf(message, name);
      life = field('life') as string;
      changes.push(
        ...rt
          .asTuple(field('changes'))
          .toArray()
          .map((change) => rt.toTlaString(change)),
      );
      if (field('kind') !== 'push') return true;
      if (field('to') === '2@0') position = field('position');
      send({ kind: 'ack', round: field('round'), position });
      return true;
    },
  });
  const connect = async (): Promise<void> => {
    send({});
    await until(() => life !== '');
  };
  const has = (element: string, count: number) => () =>
    changes.includes(`<<(<<"${element}">> :> ${count}), <<>>>>`);
  return { crdt, send, connect, has, former, node };
}

it.each(['a', long])(
  'a former peer gets the addition and the removal of %j in its own form',
  async (elem) => {
    const { crdt, connect, has } = await setUp();
    await connect();
    commit(crdt, { cmd: 1, elem });
    await until(has(elem, 3));
    commit(crdt, { cmd: 2, elem });
    await until(has(elem, 4));
    expect(crdt.data).toEqual(new Set());
  },
);

it('a former peer learns of the removal of an element that the replica had dropped', async () => {
  const { crdt, send, connect, has } = await setUp();
  for (const cmd of [1, 2]) commit(crdt, { cmd, elem: long });
  await connect();
  send({ changes: [[new Map([[[long], 3]]), []]] });
  await until(has(long, 4));
  expect(crdt.data).toEqual(new Set());
});

it('caughtUp rejects for a former peer, which cannot say what it has', async () => {
  const { crdt, connect } = await setUp();
  await connect();
  await expect(crdt.caughtUp()).rejects.toThrow('the peer 2 runs an earlier version');
});

it('a replica ignores changes that were meant for an earlier life, which had others before them', async () => {
  const { crdt, send, connect } = await setUp();
  await connect();
  const adding = (elem: string) => [[new Map([[[elem], 3]]), []]];
  send({ to: 'an earlier life', changes: adding('a') });
  send({ changes: adding('b') });
  await until(() => crdt.data.has('b'));
  expect(crdt.data).toEqual(new Set(['b']));
});

it('a replica stops keeping removed elements once its former peer is upgraded', async () => {
  const { crdt, connect, former, node } = await setUp();
  await connect();
  expect(crdt['replica'].formerPeers).toEqual([2]);
  await former.close();
  const upgraded = await testNode({ self: 2, peers: { 1: node.address ?? '' } });
  await (await upgraded.crdt('x', rt.lastWriterWinsSet(), { peers: [1], lingerMilliseconds: 0 })).caughtUp();
  expect(crdt['replica'].formerPeers).toEqual([]);
});

it('a replica ignores an acknowledgement that was meant for an earlier life', async () => {
  const { crdt, send, connect } = await setUp();
  await connect();
  const compared = vi.spyOn(crdt['replica'], 'checkHistory');
  send({ kind: 'ack', to: 'an earlier life', round: 1e9, position: ['an earlier life', 7] });
  send({ changes: [[new Map([[['a'], 3]]), []]] });
  await until(() => crdt.data.has('a'));
  expect(compared).not.toHaveBeenCalledWith(2, ['an earlier life', 7]);
});
