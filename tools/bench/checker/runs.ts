import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { JsonReport } from '../../../checker/index.ts';
import type { Search } from './searches.ts';

/** Time and peak memory are those of the whole process. */
export interface Run {
  readonly distinct: number;
  readonly seconds: number;
  readonly userSeconds: number;
  readonly megabytes: number;
}

interface RunOptions {
  /** The checkout whose build runs. Default: this one. */
  readonly root?: string;
  readonly nodeArguments?: readonly string[];
}

const reportUsage = fileURLToPath(new URL('report-usage.cjs', import.meta.url));

/** Runs the built `mpcal-ts check`. Throws if its count of states is not TLC's. */
export function runCheck(
  { spec, config, depth, tlc }: Search,
  workers: number,
  { root = '.', nodeArguments = [] }: RunOptions = {},
): Run {
  const limit = depth === undefined ? [] : ['--depth', String(depth)];
  const command = [
    join(root, 'dist/cli/main.js'),
    'check',
    spec,
    '-c',
    config,
    '--json',
    '--workers',
    String(workers),
    ...limit,
  ];
  const begin = performance.now();
  const { stdout, stderr } = spawnSync(
    process.execPath,
    ['--require', reportUsage, ...nodeArguments, ...command],
    { encoding: 'utf8' },
  );
  const seconds = (performance.now() - begin) / 1000;
  const { distinct } = JSON.parse(stdout || '{}') as Partial<JsonReport>;
  if (distinct === undefined || (depth === undefined && distinct !== (tlc?.distinct ?? distinct)))
    throw new Error(`${config}: unexpected result\n${stdout}${stderr}`);
  const [, microseconds, kilobytes] = /microseconds (\d+) kilobytes (\d+)\s*$/u.exec(stderr) ?? [];
  return { distinct, seconds, userSeconds: Number(microseconds) / 1e6, megabytes: Number(kilobytes) / 1024 };
}

/** The wall seconds of TLC with one worker, without the translation of an algorithm. */
export function runTlc({ spec, config }: Search, jar: string): number {
  return inTemporaryFolder((cwd) => {
    const java = (...args: readonly string[]): unknown =>
      execFileSync('java', ['-XX:+UseParallelGC', '-cp', resolve(jar), ...args, basename(spec)], { cwd });
    for (const file of [spec, config]) copyFileSync(file, join(cwd, basename(file)));
    if (/--(?:fair )?algorithm/u.test(readFileSync(spec, 'utf8'))) java('pcal.trans', '-nocfg');
    const begin = performance.now();
    java('tlc2.TLC', '-workers', '1', '-config', basename(config));
    return (performance.now() - begin) / 1000;
  });
}

export function inTemporaryFolder<T>(action: (folder: string) => T): T {
  const folder = mkdtempSync(join(tmpdir(), 'bench-'));
  try {
    return action(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
