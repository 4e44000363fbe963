/** Watches of raftkvs: one that stays, one whose consumer never reads, and many that see one change and end. */
import { startCluster } from '../cluster.ts';
import { chooseSize, keyOf, repeat } from '../load.ts';
import type { Subject } from '../subject.ts';

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 100, bytes: 3e6 });
  const { store, turnoverOf } = await startCluster(site);
  const lasting = await store.watch({ prefix: 'key/' }, { previous: true });
  // Small values would need hundreds of turnovers to fill the queue of this one. So it sees the cluster's large fillers too.
  await store.watch({ from: 'filler', before: 'l' });
  let written = 0;

  async function watchOneChange(): Promise<void> {
    const key = keyOf(written++);
    const giveUp = new AbortController();
    const [watch] = await Promise.all([
      store.watch(key),
      store.watch(`quiet/${key}`, { signal: giveUp.signal }),
    ]);
    await store.put(key, site.noise(valueBytes));
    await watch.next();
    await watch.return();
    giveUp.abort();
    await store.delete(key);
    // The put and the delete, or those of another key.
    await lasting.next();
    await lasting.next();
  }

  return {
    turnOver: turnoverOf(async () => {
      await repeat(values, 16, watchOneChange);
    }),
  };
};
