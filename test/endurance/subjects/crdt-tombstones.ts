/** A CRDT set whose elements are always new. Each removal leaves a tombstone, whose size the manual states. */
import { chooseSize } from '../load.ts';
import { runReplicas } from '../replicas.ts';
import type { Subject } from '../subject.ts';

const cause = 'three replicas keep a digest of each removed element (docs/resources/crdts.md#types)';

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 200, bytes: 2e6 });
  const replace = await runReplicas(site);
  let present: string[] = [];
  return {
    async turnOver() {
      const next = Array.from({ length: values }, () => site.noise(valueBytes));
      await replace(present, next);
      present = next;
    },
    growsByDesign: [{ measure: 'heap', place: 'the host', perTurnover: 3 * values * 300, cause }],
  };
};
