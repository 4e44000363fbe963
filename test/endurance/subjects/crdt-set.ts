/** A CRDT set whose elements leave and come back, so that nothing may grow. */
import { chooseSize } from '../load.ts';
import { runReplicas } from '../replicas.ts';
import type { Subject } from '../subject.ts';

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 200, bytes: 2e6 });
  const replace = await runReplicas(site);
  const elements = (): string[] => Array.from({ length: values }, () => site.noise(valueBytes));
  let present = elements();
  let absent = elements();
  return {
    async turnOver() {
      await replace(present, absent);
      const removed = present;
      present = absent;
      absent = removed;
    },
  };
};
