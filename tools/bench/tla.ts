/** `make bench-tla` times a trace specification on Raft logs of several lengths. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ndjson, raftEvents } from '../../test/checker/raft-log/events.ts';
import { inTemporaryFolder, runCheck } from './checker/runs.ts';

const name = 'test/checker/raft-log/ReplicasLog';

inTemporaryFolder((folder) => {
  const log = join(folder, 'raft.ndjson');
  process.env['LOG'] = log;
  for (const count of [400, 5000, 10_000, 20_000]) {
    writeFileSync(log, ndjson(raftEvents(count)));
    const { distinct, seconds } = runCheck({ spec: `${name}.tla`, config: `${name}.cfg` }, 1);
    if (distinct !== count + 1) throw new Error(`${distinct} states for ${count} events`);
    console.log(`${count} events: ${seconds.toFixed(2)} s`);
  }
});
