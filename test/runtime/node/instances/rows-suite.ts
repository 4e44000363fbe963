/** What a host sees of stored instances, which is the same on every storage. */
import { expect, it } from 'vitest';
import type * as rt from '../../../../runtime/index.ts';
import { eventually } from '../../../waiting.ts';
import { day, openShop } from './shop.ts';

export interface Site {
  /** The same data each time. */
  open(): Promise<rt.Storage>;
  /** Each damages the row of an order in another way. */
  readonly damages: readonly ((id: string) => Promise<unknown>)[];
}

export function rowsSuite(newSite: () => Site): void {
  it('an instance shows when it started and last changed, also after a migration', async () => {
    const site = newSite();
    const { node, orders, start, ask, pass } = await openShop(await site.open(), {}, 1000);
    await start('a');
    await pass(2000);
    await ask('a', 'get');
    expect(await orders.get('a')).toMatchObject({ startedAt: 1000, changedAt: 1000 });
    await orders.stop('a');
    expect(await orders.list()).toMatchObject([{ startedAt: 1000, changedAt: 3000 }]);
    await node.close();
    const next = await openShop(await site.open(), { version: 2, migrate: (state: object) => state }, 5000);
    await next.orders.retry('a');
    await next.pass(1000);
    await next.ask('a', 'end');
    expect(await next.orders.wait('a')).toMatchObject({ startedAt: 1000, changedAt: 6000 });
    await next.orders.delete('a');
    await next.start('a');
    expect(await next.orders.get('a')).toMatchObject({ startedAt: 6000 });
  });

  it('a damaged row is listed and deleted, and holds up nothing', async () => {
    const site = newSite();
    const first = await openShop(await site.open());
    const ids = site.damages.map((_, at) => `bad${at}`);
    await Promise.all([...ids, 'good'].map((id) => first.start(id)));
    await eventually(async () => (await first.orders.counts()).running === 0);
    await first.node.close();
    for (const [at, damage] of site.damages.entries()) await damage(`bad${at}`);
    const { orders, start, ask, pass } = await openShop(await site.open(), {}, day);
    await eventually(() => pass(0).then(async () => (await orders.counts()).finished === 1));
    const damaged = ids.map((id) => ({ id, error: expect.stringContaining('is damaged') as string }));
    expect(await orders.list().catch(String)).toMatchObject([...damaged, { id: 'good' }]);
    expect(await orders.list({ status: 'waiting' })).toMatchObject(damaged);
    for (const id of ids) {
      const outcomes = await Promise.allSettled([
        ask(id, 'get'),
        orders.get(id),
        orders.wait(id),
        orders.stop(id),
      ]);
      for (const outcome of outcomes) expect(outcome).toMatchObject({ reason: { code: 'STORAGE_CORRUPT' } });
      expect([await start(id), await orders.delete(id)]).toEqual([false, true]);
    }
    expect(await orders.counts()).toEqual({ running: 0, waiting: 0, failed: 0, stopped: 0, finished: 1 });
    expect([await start('bad0'), await ask('bad0', 'get')]).toEqual([true, 0]);
  });

  it('a list has the order of JavaScript, wherever its pages end', async () => {
    const { orders, start } = await openShop(await newSite().open());
    const letters = ['\uD7FF', '\uE000', '\uFFFF', '\u{10000}', '\u{10FFFF}'];
    const ids = ['a', ...letters].flatMap((head) => ['', ...letters].map((tail) => head + tail)).sort();
    await Promise.all(ids.map((id) => start(id)));
    for (const limit of [1, 4, 9, 100])
      for (let at = 0; at <= ids.length; at += 1) {
        const page = await orders.list({ after: ids[at - 1], limit });
        expect(page.map(({ id }) => id)).toEqual(ids.slice(at, at + limit));
      }
  });
}
