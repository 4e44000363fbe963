import { expect, it } from 'vitest';
import type { RaftkvsClient } from '../../../systems/raftkvs/index.ts';
import { withSite } from './simulated-site.ts';

const settings = { snapshotEntries: 10_000 };

it.each([
  ['read', (store: RaftkvsClient): Promise<unknown> => store.get('key')],
  ['write', (store: RaftkvsClient): Promise<unknown> => store.put('key', 'value')],
])(
  'a leader needs one follower for a %s, and turns to the other soon after that one stalls',
  async (_, ask) => {
    const waits: number[] = [];
    await withSite(settings, async (site, client) => {
      const { world } = site;
      const { id: leader } = await site.leader();
      const followers = [1, 2, 3].filter((id) => id !== leader);
      const timed = async (): Promise<number> => {
        const start = world.nowMilliseconds;
        await client.call(ask);
        return world.nowMilliseconds - start;
      };
      // From the second on, each pause hits the follower that the last request needed.
      for (const id of [...followers, ...followers, ...followers]) {
        for (let count = 0; count < 10; count += 1) await timed();
        site.server(id).fault('pause', { milliseconds: 200 });
        waits.push(await timed());
        expect(await timed()).toBeLessThan(10);
        await world.sleep(250);
      }
    });
    expect(Math.max(...waits)).toBeGreaterThanOrEqual(10);
    expect(Math.max(...waits)).toBeLessThan(25);
  },
);

/** Writes without a pause. Returns the largest lag of a follower after each write, and then after 25 ms of rest. */
async function lagsOfWrites(value: string, writes: number): Promise<readonly number[]> {
  const lags: number[] = [];
  await withSite(settings, async (site, client) => {
    const note = async (): Promise<void> => {
      const { followers } = await site.leader();
      lags.push(Math.max(...followers.map(({ lagEntries }) => lagEntries)));
    };
    for (let count = 0; count < writes; count += 1)
      await client.call((store) => store.put('key', value)).then(note);
    await site.world.sleep(25).then(note);
  });
  return lags;
}

it('a spare follower waits for the heartbeat while small writes succeed without it', async () => {
  const lags = await lagsOfWrites('small', 40);
  expect(Math.max(...lags)).toBeGreaterThan(20);
  expect(lags.at(-1)).toBe(0);
});

it('a spare follower keeps up with large writes', async () => {
  // With much larger values, the follower keeps up even if the leader ignores their size.
  const lags = await lagsOfWrites('x'.repeat(33_000), 20);
  expect(Math.max(...lags)).toBeLessThan(10);
  expect(lags.at(-1)).toBe(0);
});
