import { describe, expect, it, vi } from 'vitest';
import { newMemoryStorage, nodeEnvironment } from '../../../runtime/index.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { shop } from '../../cli/state-fixture.ts';
import { settle } from './fixtures.ts';

async function scraped() {
  const clock = new ManualClock();
  const storage = newMemoryStorage();
  const { node, open } = await shop({ storage, environment: { ...nodeEnvironment(), clock } });
  clock.advance(2000);
  await settle();
  const scrape = async (): Promise<string[]> => (await node.metrics()).match(/^mpcal_instances.*/gmu) ?? [];
  return { clock, open, scrape, get: vi.spyOn(storage, 'get') };
}

const counts = ['running', 'waiting', 'failed', 'stopped', 'finished'].map(
  (status) => `mpcal_instances{name="order",status="${status}"} 1`,
);
const age = (seconds: number): string => `mpcal_instances_age_seconds{name="order"} ${seconds}`;
const inMemory = 'mpcal_instances_in_memory{name="order"} 1';

describe('the metrics of instances', () => {
  it('count them by name and status, and those in memory', async () => {
    const { open, scrape } = await scraped();
    expect(await scrape()).toEqual([...counts, age(0), inMemory]);
    await open('a "b"\n', { x: 'wait', y: 'wait' });
    expect(await scrape()).toContain('mpcal_instances{name="a \\"b\\"\\n",status="waiting"} 2');
  });

  it('give the last counts and their age while the storage fails', async () => {
    const { clock, scrape, get } = await scraped();
    get.mockRejectedValueOnce(new Error('away'));
    expect(await scrape()).toEqual([age(2), inMemory]);
    await scrape();
    clock.advance(30_000);
    get.mockRejectedValueOnce(new Error('away'));
    expect(await scrape()).toEqual([...counts, age(30), inMemory]);
  });

  it('wait a second for a storage that hangs, and ask it again only after a minute', async () => {
    const { clock, scrape, get } = await scraped();
    await scrape();
    get.mockClear().mockReturnValueOnce(new Promise(() => {}));
    for (const seconds of [1, 2]) {
      const lines = scrape();
      clock.advance(1000);
      expect(await lines).toEqual([...counts, age(seconds), inMemory]);
    }
    expect(get).toHaveBeenCalledTimes(1);
    clock.advance(60_000);
    expect(await scrape()).toEqual([...counts, age(0), inMemory]);
  });

  it('ignore a count that arrives after a newer one', async () => {
    const { clock, scrape, get } = await scraped();
    let answer!: (nothing: undefined) => void;
    get.mockReturnValueOnce(new Promise((resolve) => (answer = resolve)));
    void scrape();
    clock.advance(60_000);
    await scrape();
    get.mockClear().mockReturnValue(new Promise(() => {}));
    void scrape();
    answer(undefined);
    await settle();
    const lines = scrape();
    clock.advance(1000);
    expect(await lines).toEqual([...counts, age(1), inMemory]);
    expect(get).toHaveBeenCalledTimes(1);
  });
});
