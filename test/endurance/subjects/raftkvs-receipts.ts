/**
 * Writes to raftkvs with idempotency keys. By design, the cluster remembers 100,000 to 200,000 keys
 * (docs/raftkvs/README.md#repeating-a-write). So the subject first writes 100,000, and each turnover a quarter as many.
 */
import { startCluster } from '../cluster.ts';
import { keyOf, repeat } from '../load.ts';
import type { Subject } from '../subject.ts';

const keptReceipts = 100_000;

export const start: Subject = async (site) => {
  const keyLength = site.choose('characters per idempotency key:', [36, 255]);
  const { store, turnoverOf } = await startCluster(site, { settings: { snapshotEntries: 5_000 } });
  const write = (index: number): Promise<unknown> =>
    store.put(keyOf(index % 1_000), site.noise(100), { idempotencyKey: site.noise(keyLength) });

  await repeat(keptReceipts, 256, write);
  return {
    turnOver: turnoverOf(async () => {
      await repeat(keptReceipts / 4, 256, write);
    }),
  };
};
