import { expect, it } from 'vitest';
import { Lane, SendQueue } from '../../../../runtime/net/relaxed/send-queue.ts';

/**
 * Sends messages such as `a3`, whose letter is its lane and whose number is its size.
 * Returns those that stay, in the order in which they leave.
 */
function kept(messages: string, bufferMessages: number, bufferBytes = Infinity): string {
  const queue = new SendQueue<string>({ bufferMessages, bufferBytes });
  const lanes = new Map<string, Lane<string>>();
  const all = messages.split(' ');
  let dropped = 0;
  for (const message of all) {
    const name = message.slice(0, 1);
    const lane = lanes.get(name) ?? new Lane(name);
    lanes.set(name, lane);
    dropped += queue.push(lane, new Uint8Array(Number(message.slice(1))));
  }
  expect(queue.length).toBe(all.length - dropped);
  const left: string[] = [];
  for (let message = queue.oldest; message !== undefined; message = queue.oldest) {
    left.push(`${message.lane.label}${message.payload.length}`);
    queue.shift();
  }
  return left.join(' ');
}

it.each([
  ['one lane keeps its newest messages', 'a1 a2 a3 a4 a5', 'a2 a3 a4 a5'],
  ['a flood spares the older messages of a quiet lane', 'q1 q2 a1 a2 a3 a4', 'q1 q2 a3 a4'],
  ['a quiet lane takes its room from the flood', 'a1 a2 a3 a4 q1 q2', 'a3 a4 q1 q2'],
  ['no lane gets more than its share of a full queue', 'a1 a2 a3 a4 b1 b2 b3', 'a3 a4 b2 b3'],
  ['a message leaves from the middle', 'q1 a1 q2 a2 a3', 'q1 q2 a2 a3'],
  ['more lanes than places keep one message each', 'a1 b1 c1 d1 e1 f1 a2', 'b1 c1 d1 e1 f1 a2'],
])('with room for four messages, %s', (_, sent, expected) => {
  expect(kept(sent, 4)).toBe(expected);
});

it.each([
  ['one lane keeps its newest messages', 'a40 a41 a42', 'a41 a42'],
  ['a message that is too large stays while it is the newest', 'a1 a200', 'a200'],
  ['such messages spare a quiet lane', 'q1 a200 a201', 'q1 a201'],
  ['two lanes of large messages spare a quiet one', 'q1 a60 b61 a62 b63', 'q1 b63'],
])('with room for 100 bytes, %s', (_, sent, expected) => {
  expect(kept(sent, 1000, 100)).toBe(expected);
});

it('a large message is not dropped because others are too many', () => {
  expect(kept('q70 a1 a2 a3', 3, 100)).toBe('q70 a2 a3');
});

it('a lane starts empty again after the queue was cleared', () => {
  const queue = new SendQueue<string>({ bufferMessages: 2, bufferBytes: 2 });
  const lane = new Lane('a');
  const fill = (): number[] => [1, 2, 3].map(() => queue.push(lane, new Uint8Array(1)));
  fill();
  queue.clear();
  expect([queue.length, queue.oldest]).toEqual([0, undefined]);
  expect(fill()).toEqual([0, 0, 1]);
});
