import { simulate } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import { Site } from './simulated-site.ts';

it('a leader asks one follower to confirm its reads, and the other soon after that one stalls', async () => {
  const waits: number[] = [];
  await simulate({ spec: false, faults: [], seeds: [1] }, async (world) => {
    const site = new Site(world, [1, 2, 3]);
    const client = site.startClient('client1', 1);
    await site.allVote();
    await site.work(client, 1);
    const { id: leader } = await site.leader();
    const followers = [1, 2, 3].filter((id) => id !== leader);
    const read = async (): Promise<number> => {
      const start = world.nowMilliseconds;
      await client.call((store) => store.get('key'));
      return world.nowMilliseconds - start;
    };
    await read();
    // From the second on, each pause hits the follower that confirmed the last read.
    for (const id of [...followers, ...followers, ...followers]) {
      site.server(id).fault('pause', { milliseconds: 200 });
      waits.push(await read());
      expect(await read()).toBeLessThan(10);
      await world.sleep(250);
    }
  });
  expect(Math.max(...waits)).toBeGreaterThanOrEqual(10);
  expect(Math.max(...waits)).toBeLessThan(25);
});
