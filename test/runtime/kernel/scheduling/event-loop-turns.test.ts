import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { EventLoopTurns } from '../../../../runtime/kernel/scheduling/event-loop-turns.ts';

/** For each input, whether the action that it defers runs before `respond` returns. */
async function answeredAtOnce(sources: readonly object[]): Promise<boolean[]> {
  const turns = new EventLoopTurns();
  const results: boolean[] = [];
  for (const source of sources) {
    let runs = 0;
    turns.respond(source, () => turns.defer(() => void (runs += 1)));
    results.push(runs === 1);
    await setImmediate();
    expect(runs).toBe(1);
  }
  return results;
}

it('a lone peer gets immediate replies until a second peer sends input', async () => {
  const a = {};
  const b = {};
  expect(await answeredAtOnce([a, a, a, a, a, b, a])).toEqual([
    false,
    false,
    false,
    true,
    true,
    false,
    false,
  ]);
});

it('an action that throws loses none of the others, and repeats none', async () => {
  const turns = new EventLoopTurns();
  const peer = {};
  const order: string[] = [];
  for (let input = 0; input < 3; input += 1) turns.respond(peer, () => undefined);
  const take = (): void => {
    turns.defer(() => turns.defer(() => order.push('deferred by the first')));
    turns.defer(() => expect.fail('broken'));
    turns.defer(() => order.push('third'));
  };
  expect(() => turns.respond(peer, take)).toThrow('broken');
  await setImmediate();
  expect(order).toEqual(['third', 'deferred by the first']);
});

it("a lone peer's input waits for the end of the turn if other actions do", async () => {
  const turns = new EventLoopTurns();
  const peer = {};
  const order: string[] = [];
  turns.defer(() => order.push('action'));
  for (let input = 0; input < 5; input += 1) turns.respond(peer, () => order.push('input'));
  await setImmediate();
  expect(order.indexOf('action')).toBe(5);
});
