import { expect, it } from 'vitest';
import { LaneNumbers, RelaxedChannel } from '../../../../runtime/net/relaxed/channel.ts';
import { channelLimit } from '../../../../runtime/net/reliable/session.ts';

it('further lanes give way once a link needs all channel numbers for its mailboxes', () => {
  const numbers = new LaneNumbers();
  const used: number[] = [];
  const channel = new RelaxedChannel(new Uint8Array(), numbers, {
    connect: () => undefined,
    probe: () => true,
    watch: () => () => undefined,
    enqueue: ({ number }) => void used.push(number),
  });
  const sources = [{}, {}];
  const sendAll = (): void => sources.forEach((source) => channel.send(new Uint8Array(), source));
  sendAll();
  sendAll();
  for (let mailboxes = 1; mailboxes < channelLimit; mailboxes += 1) numbers.first();
  sendAll();
  expect(used).toEqual([1, 2, 1, 2, 1, 1]);
});
