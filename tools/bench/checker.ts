/**
 * `make bench-checker` times the built `mpcal-ts check` on every large model of the oracle, and on raftkvs. If
 * TLA2TOOLS_JAR is set, TLC runs too, and a run without options rewrites its table in docs/reference/performance.md. So
 * does `--long` alone, in tools/bench/README.md.
 *
 *     --only TEXT     the models whose configuration contains the text
 *     --workers 1,2   the numbers of workers, which take turns
 *     --runs 3        the median of this many runs counts
 *     --base COMMIT   compares one worker with that commit instead; `make bench-checker BASE=commit` passes it
 *     --profile       prints the hottest functions
 *     --long          searches of five seconds and more instead, with the gain from more workers
 *     --large         a hundred million states instead
 */
import { parseArgs } from 'node:util';
import { compareWith } from './checker/comparison.ts';
import type { Run } from './checker/runs.ts';
import { inTemporaryFolder, runCheck, runTlc } from './checker/runs.ts';
import type { Search } from './checker/searches.ts';
import { hardSearches, hugeSearches, longSearches, searches, titleOf } from './checker/searches.ts';
import { publish, tableHead, tableRow } from './page.ts';
import { topOfProfiles } from './raftkvs/profile.ts';

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    workers: { type: 'string', default: '1,2' },
    base: { type: 'string' },
    runs: { type: 'string' },
    long: { type: 'boolean', default: false },
    large: { type: 'boolean', default: false },
    profile: { type: 'boolean', default: false },
  },
});
const workerCounts = values.workers.split(',').map(Number);
const rounds = Number(values.runs ?? (values.large || values.profile ? 1 : 3));
const jar = process.env['TLA2TOOLS_JAR'] ?? '';
const hasPeer = jar !== '' && !values.long && !values.large;

function median(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[(numbers.length - 1) >> 1] ?? NaN;
}

function measure(search: Search, workers: number): Run {
  if (!values.profile) return runCheck(search, workers);
  return inTemporaryFolder((folder) => {
    const run = runCheck(search, workers, { nodeArguments: ['--cpu-prof', `--cpu-prof-dir=${folder}`] });
    console.log(`${topOfProfiles(folder, 20)}\n`);
    return run;
  });
}

const lines: string[] = [];

function print(line: string): void {
  lines.push(line);
  console.log(line);
}

function measureAll(chosen: readonly Search[]): void {
  const heads = [
    'model',
    'states',
    'MB',
    'start',
    ...workerCounts.map((count) => (count === 1 ? '1 worker' : `${count} workers`)),
    ...(hasPeer ? ['TLC', 'ratio'] : ['speed-up']),
  ];
  tableHead(heads).forEach(print);
  const ratios: number[] = [];
  for (const search of chosen) {
    const { config, tlc } = search;
    // The first run of a command line writes the code cache.
    const start = Math.min(...[1, 2].map(() => runCheck({ ...search, depth: 1 }, 1).seconds));
    const runs = Array.from({ length: rounds }, () =>
      workerCounts.map((workers) => measure(search, workers)),
    );
    const seconds = workerCounts.map((_, column) =>
      median(runs.map((round) => (round[column] as Run).seconds)),
    );
    const { distinct, megabytes } = runs[0]?.[0] as Run;
    if (runs.flat().some((run) => run.distinct !== distinct)) throw new Error(`${config}: the runs disagree`);
    const peer = hasPeer && tlc !== undefined ? runTlc(search, jar) : undefined;
    const ratio = peer && peer / (seconds[0] as number);
    if (ratio !== undefined) ratios.push(ratio);
    print(
      tableRow([
        titleOf(search),
        distinct.toLocaleString('en'),
        megabytes.toFixed(0),
        ...[start, ...seconds].map((time) => time.toFixed(2)),
        ...(hasPeer
          ? [peer?.toFixed(1) ?? '', ratio?.toFixed(1) ?? '']
          : [((seconds[0] as number) / (seconds.at(-1) as number)).toFixed(2)]),
      ]),
    );
  }
  if (ratios.length > 0) {
    print(
      `\nThe median ratio is ${median(ratios).toFixed(1)}, and the lowest is ${Math.min(...ratios).toFixed(1)}.`,
    );
  }

  if (hasPeer && process.argv.length === 2) publish('checker', lines);
  if (values.long && process.argv.length === 3) publish('workers', lines);
}

const usual = values.base === undefined ? searches : [...hardSearches, ...searches];
const all = values.large ? hugeSearches : values.long ? longSearches : usual;
const chosen = all.filter(({ config }) => config.includes(values.only));
if (chosen.length === 0) {
  const configs = all.map(({ config }) => config).join('\n');
  throw new Error(`No configuration contains "${values.only}". These exist:\n${configs}`);
}
if (values.base === undefined) measureAll(chosen);
else compareWith(values.base, chosen, rounds);
