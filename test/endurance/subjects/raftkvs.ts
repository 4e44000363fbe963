/** Puts, deletes and reads of raftkvs. */
import { startCluster } from '../cluster.ts';
import { chooseSize, keyOf, repeat } from '../load.ts';
import type { Subject } from '../subject.ts';

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 5_000, bytes: 30e6 });
  const { store, turnoverOf } = await startCluster(site);
  const isQueue = site.choose('keys:', ['overwritten', 'always new']) === 'always new';
  let written = 0;

  async function write(): Promise<void> {
    const number = written++;
    await store.put(keyOf(isQueue ? number : number % values), site.noise(valueBytes));
    if (isQueue && number >= values) await store.delete(keyOf(number - values));
  }

  return {
    turnOver: turnoverOf(async () => {
      await repeat(values, Math.min(256, values / 20), write);
      await store.read({ prefix: 'key/' }, { limit: values / 10 });
    }),
  };
};
