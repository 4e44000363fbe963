/** Clients of raftkvs that connect, write, watch and leave. */
import { growthByGuests, startCluster } from '../cluster.ts';
import { chooseSize, keyOf, repeat } from '../load.ts';
import type { Subject } from '../subject.ts';

/** V8 compiles the code that runs once for each client only after thousands of them, and that looks like a leak. */
const warmingClients = 4_000;

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 60, bytes: 3e6 });
  const { connect, turnoverOf } = await startCluster(site);

  async function visit(index: number, bytes = valueBytes): Promise<void> {
    const store = await connect();
    await store.put(keyOf(index), site.noise(bytes));
    if (index % 2 === 0) await store.watch({ prefix: 'quiet/' });
    await store.close();
  }

  await repeat(warmingClients, 16, (index) => visit(index % values, 1));
  return {
    turnOver: turnoverOf(async () => {
      await repeat(values, 16, (index) => visit(index));
    }),
    growsByDesign: [growthByGuests(values)],
  };
};
