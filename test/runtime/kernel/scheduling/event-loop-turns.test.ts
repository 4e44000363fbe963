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
