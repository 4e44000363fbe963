/** Leases of raftkvs that are revoked, leases that expire after their client has left, and contended locks. */
import { RaftkvsError } from '../../../systems/raftkvs/index.ts';
import { growthByGuests, startCluster } from '../cluster.ts';
import { chooseSize, keyOf, repeat, until } from '../load.ts';
import type { Subject } from '../subject.ts';

const hourSeconds = 3_600;

/** On a slow machine, a short lease can expire before its grant is answered. */
function allowExpiry(error: unknown): void {
  if (!(error instanceof RaftkvsError && error.code === 'RAFTKVS_LEASE_ENDED')) throw error;
}

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 100, bytes: 3e6 });
  const { store, connect, turnoverOf } = await startCluster(site);
  const held: { revoke(): Promise<unknown> }[] = [];
  let written = 0;

  async function replaceLease(): Promise<void> {
    const lease = await store.lease(hourSeconds);
    await store.put(keyOf(written++), site.noise(valueBytes), { lease });
    if (held.push(lease) > values) await held.shift()?.revoke();
  }

  async function takeLock(index: number): Promise<void> {
    const lock = await store.lock(`lock-${index % 4}`, { ttlSeconds: hourSeconds });
    await lock.release();
  }

  return {
    turnOver: turnoverOf(async () => {
      const leaving = await connect({ concurrentRequests: 1 });
      await repeat(values / 10, 1, () => leaving.lease(1).catch(allowExpiry));
      await leaving.close();
      await repeat(values, 32, replaceLease);
      await repeat(values / 10, 8, takeLock);
      await until(async () => (await store.leases()).length === values);
    }),
    growsByDesign: [growthByGuests(1)],
  };
};
