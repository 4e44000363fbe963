import { describe, expect, it } from 'vitest';
import * as raftkvs from '../../../generated/raftkvs/raftkvs.ts';
import {
  calm,
  crashes,
  dataLosses,
  elections,
  everything,
  handOvers,
  failures,
  growth,
  partitions,
  serverChanges,
  snapshots,
  turmoil,
} from './profiles.ts';
import { Simulation } from './simulation.ts';

/** A longer campaign: COUNT=500 SEED=1000 npx vitest run --config vitest.long.config.ts schedules.long */
const firstSeed = Number(process.env['SEED'] ?? 1);
const seeds = Number(process.env['COUNT'] ?? 4);

describe('compiled servers under a random schedule keep the properties of Raft and answer every request', () => {
  const cases = [
    { what: 'one server', numServers: 1, events: calm },
    { what: 'one server that crashes', numServers: 1, events: crashes },
    { what: 'two servers that crash', numServers: 2, events: crashes },
    { what: 'three servers', numServers: 3, events: calm },
    { what: 'three servers that crash', numServers: 3, events: crashes },
    { what: 'three servers with partitions', numServers: 3, events: partitions },
    { what: 'three servers in turmoil', numServers: 3, events: turmoil },
    { what: 'four servers with partitions', numServers: 4, events: partitions },
    { what: 'five servers with partitions', numServers: 5, events: partitions },
    { what: 'five servers that elect all the time', numServers: 5, events: elections },
    { what: 'three servers before an upgrade', numServers: 3, events: turmoil, upgradeStep: Infinity },
    { what: 'three servers that are upgraded', numServers: 3, events: snapshots, upgradeStep: 4_000 },
    { what: 'three servers whose leader goes deaf', numServers: 3, events: calm, leavesLeaderDeaf: true },
    { what: 'two servers that lose their data', numServers: 2, events: dataLosses },
    { what: 'three servers that lose their data', numServers: 3, events: dataLosses },
    { what: 'five servers that lose their data', numServers: 5, events: dataLosses },
    { what: 'one server that is joined by others', numServers: 1, numSpares: 3, events: serverChanges },
    {
      what: 'one server that is joined by others and loses its data',
      numServers: 1,
      numSpares: 2,
      events: growth,
    },
    { what: 'three servers whose requests are refused or abandoned', numServers: 3, events: failures },
    { what: 'leaders that hand over', numServers: 3, numSpares: 2, events: handOvers },
    { what: 'servers that come, go and lose their data', numServers: 3, numSpares: 2, events: everything },
  ];
  for (const { what, ...cluster } of cases) {
    it(what, { timeout: 10_000 + seeds * 5_000 }, async () => {
      let [committed, answered, losses, voterSets] = [0, 0, 0, 0];
      for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
        const options = {
          seed,
          steps: 12_000,
          numClients: 3,
          maxAppendEntries: 3,
          maxApply: 2,
          ...cluster,
        };
        const summary = await new Simulation(raftkvs, options).run().catch((error: unknown) => {
          throw new Error(`seed ${seed}: ${String(error)}`, { cause: error });
        });
        committed += summary.committed;
        answered += summary.answered;
        losses += summary.dataLosses;
        voterSets = Math.max(voterSets, summary.voterSets);
      }
      // One run may kill every client before its response arrives, but not all runs can.
      expect(committed).toBeGreaterThan(0);
      expect(answered).toBeGreaterThan(0);
      expect(losses > 0).toBe(cluster.events.dataLoss > 0);
      expect(voterSets > 1).toBe(cluster.events.serverChange > 0);
    });
  }
});
