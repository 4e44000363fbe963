import { expect, it } from 'vitest';
import { SendQueue } from '../../../../runtime/net/relaxed/send-queue.ts';
import type { LaneLoad } from '../../../../runtime/net/relaxed/send-queue.ts';

interface Lane extends LaneLoad {
  readonly name: string;
}

const newLane = (name: string): Lane => ({ name, messages: 0, bytes: 0 });

/**
 * Sends messages such as `a3`, whose letter is its lane and whose number is its size.
 * Returns those that stay, in the order in which they leave.
 */
function kept(messages: string, bufferMessages: number, bufferBytes = Infinity): string {
  const queue = new SendQueue<Lane>({ bufferMessages, bufferBytes });
  const lanes = new Map<string, Lane>();
  const all = messages.split(' ');
  let dropped = 0;
  for (const message of all) {
    const name = message.slice(0, 1);
    const lane = lanes.get(name) ?? newLane(name);
    lanes.set(name, lane);
    dropped += queue.push(lane, new Uint8Array(Number(message.slice(1))));
  }
  expect(queue.length).toBe(all.length - dropped);
  const left: string[] = [];
  for (let message = queue.oldest; message !== undefined; message = queue.oldest) {
    left.push(`${message.lane.name}${message.payload.length}`);
    queue.shift();
  }
  return left.join(' ');
}

it.each([
  ['one lane keeps its newest messages', 'a1 a2 a3 a4 a5', 'a2 a3 a4 a5'],
  ['a flood spares the only message of a lane', 'q1 a1 a2 a3 a4 a5', 'q1 a2 a3 a4 a5'],
  ['a lane with a whole share is not quiet', 'q1 q2 a1 a2 a3 a4', 'q2 a1 a2 a3 a4'],
  ['the newest four always stay', 'a1 a2 a3 b1 b2 b3 b4', 'a3 b1 b2 b3 b4'],
  ['more lanes than places keep one message each', 'a1 b1 c1 d1 e1 f1', 'a1 b1 c1 d1 e1 f1'],
])('with room for four messages, %s', (_, sent, expected) => {
  expect(kept(sent, 4)).toBe(expected);
});

it.each([
  ['one lane keeps its newest messages', 'a40 a41 a42', 'a41 a42'],
  ['a message that is too large stays while it is the newest', 'a1 a200', 'a200'],
  ['such messages spare a quiet lane', 'q1 a200 a201', 'q1 a201'],
  ['a flood spares a single large message', 'q90 a30 a31 a32 a33', 'q90 a31 a32 a33'],
  ['the reserve takes nothing once it has as many', 'a60 b60 c60 d60', 'a60 b60 d60'],
])('with room for 100 bytes, %s', (_, sent, expected) => {
  expect(kept(sent, 1000, 100)).toBe(expected);
});

it('processes that come and go fill a reserve of at most 4,096 messages', () => {
  const queue = new SendQueue<Lane>({ bufferMessages: 10, bufferBytes: Infinity });
  for (let count = 0; count < 5000; count += 1) queue.push(newLane('a'), new Uint8Array(1));
  expect(queue.length).toBe(4106);
});

it('a broadcast that saturates the link leaves room for a busy lane', () => {
  const queue = new SendQueue<Lane>({ bufferMessages: 30, bufferBytes: Infinity });
  const viewers = Array.from({ length: 101 }, () => newLane('viewer'));
  const busy = newLane('busy');
  let arrived = 0;
  // The link takes 2 of the 7 messages of a round. Without a reserve, 2 in 7 of the busy lane's 4,000 would arrive.
  for (let round = 0; round < 2000; round += 1) {
    for (let count = 0; count < 7; count += 1) {
      const isBusy = (round + count) % 7 < 2;
      queue.push(isBusy ? busy : (viewers[(round * 7 + count) % viewers.length] as Lane), new Uint8Array(1));
    }
    for (let count = 0; count < 2; count += 1) {
      if (queue.oldest?.lane === busy) arrived += 1;
      queue.shift();
    }
  }
  expect(arrived).toBeGreaterThan(500);
});

it('the reserve opens again once the queue is empty', () => {
  const queue = new SendQueue<Lane>({ bufferMessages: 1, bufferBytes: Infinity });
  const burst = (): number => {
    const dropped =
      queue.push(newLane('large'), new Uint8Array(100)) + queue.push(newLane('small'), new Uint8Array(1));
    queue.shift();
    queue.shift();
    return dropped;
  };
  expect([burst(), burst()]).toEqual([0, 0]);
});

it('a lane starts empty again after the queue was cleared', () => {
  const queue = new SendQueue<Lane>({ bufferMessages: 2, bufferBytes: 2 });
  const lane = newLane('a');
  const fill = (): number[] => [1, 2, 3].map(() => queue.push(lane, new Uint8Array(1)));
  fill();
  queue.clear();
  expect([queue.length, queue.oldest]).toEqual([0, undefined]);
  expect(fill()).toEqual([0, 0, 1]);
});
