/**
 * Sessions of raftkvs. By design, a cluster keeps 10,000 before it ends the idle ones
 * (docs/raftkvs/README.md#guests-and-configured-clients). So each turnover leaves a quarter as many behind.
 */
import { startCluster } from '../cluster.ts';
import { keyOf, repeat } from '../load.ts';
import type { Subject } from '../subject.ts';

const keptSessions = 10_000;
const sessionsPerConnection = 250;

export const start: Subject = async (site) => {
  const { connect, turnoverOf } = await startCluster(site, { settings: { snapshotEntries: 1_000 } });

  /** Range deletes are not packed, so each that is under way has its own session. */
  async function visit(): Promise<void> {
    const store = await connect({ concurrentRequests: sessionsPerConnection });
    await repeat(sessionsPerConnection, sessionsPerConnection, (index) =>
      store.transaction({ then: [{ delete: { prefix: keyOf(index) } }] }),
    );
    await store.close();
  }

  return {
    turnOver: turnoverOf(async () => {
      await repeat(keptSessions / 4 / sessionsPerConnection, 1, visit);
    }),
  };
};
