/** Times whole runs of `check` with one worker: on logs of Raft, and on the large plain specifications beside TLC's recorded seconds. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { JsonReport } from '../checker/index.ts';
import { ndjson, raftEvents } from '../test/checker/raft-log/events.ts';

interface Entry {
  readonly spec: string;
  readonly distinct: number;
  readonly seconds: number;
  readonly large?: boolean;
}

function secondsOf(args: readonly string[], distinct: number, env = process.env): number {
  const begin = performance.now();
  const command = ['dist/cli/main.js', 'check', ...args, '--json', '--workers', '1'];
  const report = JSON.parse(
    execFileSync(process.execPath, command, { env, encoding: 'utf8', stdio: 'pipe' }),
  ) as JsonReport;
  if (report.distinct !== distinct)
    throw new Error(`${args.join(' ')}: ${report.distinct} states, not ${distinct}`);
  return (performance.now() - begin) / 1000;
}

const folder = mkdtempSync(join(tmpdir(), 'raft-log-'));
try {
  const env = { ...process.env, LOG: join(folder, 'raft.ndjson') };
  for (const count of [400, 2500, 5000]) {
    writeFileSync(env.LOG, ndjson(raftEvents(count)));
    const seconds = secondsOf(['test/checker/raft-log/ReplicasLog.tla'], count + 1, env);
    console.log(`${`${count} events of Raft`.padEnd(24)}${seconds.toFixed(1)} s`);
  }
} finally {
  rmSync(folder, { recursive: true });
}

const entries = JSON.parse(readFileSync('test/oracle/tla/expected.json', 'utf8')) as readonly Entry[];
for (const { spec, distinct, seconds } of entries.filter(({ large }) => large === true)) {
  const ours = secondsOf([`test/oracle/tla/${spec}`], distinct);
  console.log(
    `${spec.padEnd(24)}${ours.toFixed(1)} s, TLC ${seconds} s: ${(seconds / ours).toFixed(1)} times`,
  );
}
