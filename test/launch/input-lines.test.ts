/** The supervisor finds the receiver of each line, or says what is wrong with it. */
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { InputLines } from '../../runtime/launch/running/input-lines.ts';
import { parseTlaValue } from '../../runtime/tla/index.ts';
import { settle } from '../waiting.ts';

const caller = (title: string, self: unknown): object => ({
  node: 'n',
  title,
  self,
  references: [{ name: 'api', stream: 'call' }],
});
const nodes = [{ processes: [caller('A(1)', 1), caller('A(<<1, 2>>)', parseTlaValue('<<1, 2>>'))] }] as never;

async function eventsFor(...chunks: readonly string[]): Promise<string> {
  const events: string[] = [];
  const lines = new InputLines(nodes, {
    deliver: async (_, { title, id }) => void events.push(`${title} gets ${JSON.stringify(id)}`),
    print: async (line) => void events.push(line),
    complain: (text) => events.push(text),
  });
  await lines.read(Readable.from(chunks));
  return events.join('\n');
}

it.each([
  ['{"to":1,"call":5}', 'A(1) gets 1'],
  ['\n\n{"to":"1","param":"api","call":5}', 'A(1) gets 3'],
  ['{"to":[1,2],"id":"a","call":5}', 'A(<<1, 2>>) gets "a"'],
  ['{"call":5}', 'several possible receivers. Add the fields of one: {"to":1,"param":"api"}'],
  ['{"to":3,"call":5}', '{"id":1,"error":"stdin:1: 3 is no process that takes this call.'],
  ['{"to":1,"input":5}', 'no process here takes inputs'],
  ['{"to":1,"id":[],"call":5}', '{"id":1,"error":"stdin:1: the id must be a string or a number."}'],
  ['{"to":1,"id":0,"call":5}', 'A(1) gets 0'],
  ['{"to":1,"id":null,"call":5}', 'A(1) gets 1'],
  ['{"to":1,"id":9007199254740991,"call":5}', 'A(1) gets 9007199254740991'],
  ['{"to":1,"id":-9007199254740993,"call":5}', 'would come back rounded'],
  ['{"to":1,"call":5,"input":5}', 'a line needs either "call" or "input"'],
  ['{"to":1}', 'a line needs either "call" or "input"'],
  ['no\n{"to":1,"call":5}', 'A(1) gets 2'],
])('the line %j gives: %s', async (text, event) => {
  expect(await eventsFor(text)).toContain(event);
});

it('a line of more than 16 MiB is skipped, and the next one is served', async () => {
  const events = await eventsFor('x'.repeat(2 ** 24 + 1), 'more', '\n{"to":1,', '"call":5}');
  expect(events).toBe('stdin:1: the line is longer than 16 MiB. Split its data.\nA(1) gets 2');
});

it('reading pauses while 4,096 lines wait', async () => {
  const replies: (() => void)[] = [];
  const lines = new InputLines(nodes, {
    deliver: () => new Promise((reply) => replies.push(reply)),
    print: async () => {},
    complain: () => {},
  });
  void lines.read(Readable.from(['{"to":1,"call":5}\n'.repeat(4100)]));
  await settle();
  expect([replies.length, lines.isExhausted]).toEqual([4096, true]);
  expect(lines.limitText).toContain('Only 4096 lines can be pending');
  replies[0]?.();
  await settle();
  expect(replies).toHaveLength(4097);
});
