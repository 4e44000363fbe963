/** Copies a million waiting instances from LevelDB into a PostgreSQL server of its own. `--directory` keeps them for the next run. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startPostgres } from '../../test/postgres-server.ts';
import { starterIn } from './instances/measured.ts';

const { values } = parseArgs({ options: { count: { type: 'string' }, directory: { type: 'string' } } });
const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-copy-'));
const { directory = join(folder, 'data'), count = 1_000_000 } = values;
const meter = `process.on('exit', () => {
  const { maxRSS, userCPUTime, systemCPUTime } = process.resourceUsage();
  const [megabytes, cpu, all] = [maxRSS / 1024, (userCPUTime + systemCPUTime) / 1e6, process.uptime()].map(Math.round);
  console.log('%d MB at most, %d s of CPU, %d s in all', megabytes, cpu, all);
});`;
try {
  if (!existsSync(directory)) {
    const node = await (await starterIn(folder))({ role: 'sleepers', place: directory });
    await node.run({ operation: 'start', callers: 100, count: Number(count) }).finally(() => node.kill());
  }
  writeFileSync(join(folder, 'meter.cjs'), meter);
  // The server ends with this process.
  const { url } = await startPostgres();
  const args = [
    '--require',
    join(folder, 'meter.cjs'),
    'dist/cli/main.js',
    'postgres',
    'copy',
    directory,
    url,
  ];
  execFileSync(process.execPath, args, { stdio: 'inherit' });
} finally {
  rmSync(folder, { recursive: true });
}
