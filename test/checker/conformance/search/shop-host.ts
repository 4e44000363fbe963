import { newHashMap, newLocalSharedVariable, openNode } from 'mpcal-ts/runtime';
import type { Endpoint, MPCalContext } from 'mpcal-ts/runtime';
import { seededRandom } from '../../../seeded-random.ts';

const ordersOf = { 100: [1, 2, 3, 4], 110: [11, 12] } as const;

/** The module that shop.tla compiles to. */
export type Compiled = Record<
  'newAOrder' | 'newAClerk',
  (bindings: { self: number; params: object }) => MPCalContext
>;

interface Shop {
  readonly id: keyof typeof ordersOf;
  readonly directory: string;
  /** The orders that the host need not start again. It outlives a crash. */
  readonly finished: { has(order: number): boolean; add(order: number): unknown };
  readonly random: () => number;
}

/**
 * Runs a node of shop.tla until its orders have finished. Each start decides anew whether
 * there is a clerk, when each order starts, and whether a finished one runs again.
 */
export async function runShop(
  { newAOrder, newAClerk }: Compiled,
  { id, directory, finished, random }: Shop,
): Promise<void> {
  const node = await openNode({ self: id, directory });
  const sales = await node.persistent('sales', 0);
  const shared = { sales: newHashMap([[id, sales]]), visits: newHashMap([[id, newLocalSharedVariable(0)]]) };
  // The maps would otherwise close with the first order that ends.
  for (const map of Object.values(shared)) map.close = () => Promise.resolve();
  const callLater = (endpoint: Endpoint): void =>
    void node
      .sleep(30 * random())
      .then(() => endpoint.call(0))
      .catch(() => undefined);
  const runOrder = async (self: number): Promise<void> => {
    if (random() < 0.5) await node.sleep(100 * random());
    const api = node.endpoint();
    const charge = node.task(async () => {
      await node.sleep(10 * random());
      if (random() < 0.3) throw new Error('declined');
      return true;
    });
    callLater(api);
    await node.run(newAOrder, {
      self,
      durable: { name: `order ${self}` },
      params: { api, charge, ...shared },
    });
    finished.add(self);
    if (random() < 0.2) await runOrder(self);
  };
  if (random() < 0.6) {
    const desk = node.endpoint();
    node.run(newAClerk, { self: id, params: { desk } }).catch(() => undefined);
    for (let calls = 0; calls < 8; calls += 1) callLater(desk);
  }
  await Promise.all(ordersOf[id].filter((self) => !finished.has(self) || random() < 0.3).map(runOrder));
  await node.close();
}

/** Runs both shops in a forked process, which reports each finished order. The arguments are FOLDER SEED FINISHED... */
export async function runProgram(compiled: Compiled): Promise<void> {
  const [folder, seed, ...known] = process.argv.slice(2);
  const random = seededRandom(Number(seed));
  const finished = {
    has: (order: number) => known.includes(String(order)),
    add: (order: number) => process.send?.(order),
  };
  await Promise.all(
    ([100, 110] as const).map((id) =>
      runShop(compiled, { id, directory: `${folder}/${id}`, finished, random }),
    ),
  );
  process.disconnect?.();
}
