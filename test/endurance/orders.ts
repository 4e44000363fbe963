/** The workload of instances, for both stores. A steady number of orders wait, and each turnover replaces them all. */
import type { Endpoint, Instances, Plain, SystemNode } from '../../runtime/index.ts';
import { chooseSize, keyOf, repeat, until } from './load.ts';
import { compile } from './specs.ts';
import type { Site } from './subject.ts';

const { newAnOrder } = await compile<'newAnOrder'>(`
  archetype AnOrder(ref api, ref work, ref clock, ref shipments, item) variables note, deadline; {
    reserve: work := item;
    reserved: note := work.value; deadline := clock + 86400000;
    pay: either with (c = api) { note := c.request; api := [id |-> c.id, reply |-> TRUE] }
         or await clock >= deadline;
    ship: assert note # "refused"; shipments := self;
  }
  process (Order \\in {"a"}) == instance AnOrder(NewEndpoint({1}, 1), NewTask({Ok(1)}), NewClock(1), <<>>, 1)
    mapping @1 via Endpoint mapping @2 via Task mapping @3 via Clock mapping @4 via OutputChannel;`);

type Orders = Instances<string, { item: string }, { api: Endpoint }>;

export interface OrderHost {
  readonly node: SystemNode;
  /** The binding of the parameter `shipments`, which gets the id of each order that ships. */
  readonly shipments: unknown;
}

/** Returns the turnover. Requests go to each host in turn. */
export async function runOrders(site: Site, hosts: readonly OrderHost[]): Promise<() => Promise<void>> {
  const { values, valueBytes } = chooseSize(site, { values: 200, bytes: 5e6 });
  const expires = site.choose('finished instances:', ['deleted', 'expire']) === 'expire';
  const work = { work: async () => true, concurrency: 8, timeoutMilliseconds: 3_600_000 };
  const all: Orders[] = [];
  for (const { node, shipments } of hosts) {
    const options = {
      params: () => ({ work, shipments }),
      onFailure: () => undefined,
      ...(expires && { retentionMilliseconds: 1 }),
    };
    all.push((await node.instances('order', newAnOrder, options)) as unknown as Orders);
  }
  const through = (number: number): Orders => all[number % all.length] as Orders;

  /** Most orders ship. Some fail, and some are stopped. */
  async function end(number: number): Promise<void> {
    const orders = through(number);
    const id = keyOf(number);
    const call = (request: Plain): Promise<unknown> => orders.call(id, 'api', request);
    if (number % 10 === 0) await orders.stop(id);
    else if (number % 10 === 1) await Promise.all([orders.wait(id), call('refused')]);
    else if (expires) return void (await call(site.noise(valueBytes)));
    else await Promise.all([orders.wait(id), call(site.noise(valueBytes))]);
    await orders.delete(id);
  }

  let started = 0;
  return async () => {
    await repeat(values, 32, async () => {
      const number = started++;
      await through(number).start(keyOf(number), { item: site.noise(valueBytes) });
      if (number >= values) await end(number - values);
    });
    await until(async () => {
      const { running, finished } = await through(0).counts();
      return running + finished === 0;
    });
  };
}
