/** Compares the built checker with that of an earlier commit. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { tableHead, tableRow } from '../page.ts';
import { inTemporaryFolder, runCheck } from './runs.ts';
import type { Search } from './searches.ts';
import { titleOf } from './searches.ts';

/**
 * Prints a table. The two builds take turns, and the least user CPU time of each counts, because other load on the machine
 * can only add to it. Throws if they count different states.
 */
export function compareWith(commit: string, searches: readonly Search[], rounds: number): void {
  inTemporaryFolder((earlier) => {
    build(commit, earlier);
    console.log(tableHead(['model', 'states', commit, 'now', 'ratio']).join('\n'));
    const ratios = searches.map((search) => compareOn(search, earlier, rounds));
    const mean = Math.exp(ratios.reduce((sum, ratio) => sum + Math.log(ratio), 0) / ratios.length);
    console.log(
      `\nThe geometric mean is ${mean.toFixed(2)}, and the highest ratio is ${Math.max(...ratios).toFixed(2)}.`,
    );
  });
}

/** The commit gets its own dependencies, since it may not work with the versions of this checkout. */
function build(commit: string, folder: string): void {
  const archive = join(folder, 'commit.tar');
  execFileSync('git', ['archive', '--output', archive, commit]);
  execFileSync('tar', ['-xf', archive], { cwd: folder });
  execFileSync('npm', ['ci', '--ignore-scripts', '--silent'], { cwd: folder, stdio: 'inherit' });
  // Earlier commits have the folder at the top level.
  const bundling = existsSync(join(folder, 'tools')) ? 'tools/bundling' : 'bundling';
  execFileSync('npx', ['tsx', `${bundling}/bundle.ts`], { cwd: folder, stdio: 'inherit' });
}

function compareOn(search: Search, earlier: string, rounds: number): number {
  // The first run of a command line writes the code cache.
  for (const root of [earlier, '.']) runCheck({ ...search, depth: 1 }, 1, { root });
  const runs = Array.from({ length: rounds }, () => ({
    before: runCheck(search, 1, { root: earlier }),
    now: runCheck(search, 1),
  }));
  const counts = new Set(runs.flatMap(({ before, now }) => [before.distinct, now.distinct]));
  if (counts.size > 1)
    throw new Error(`${search.config}: the runs count ${[...counts].join(' and ')} states`);
  const before = Math.min(...runs.map((round) => round.before.userSeconds));
  const now = Math.min(...runs.map((round) => round.now.userSeconds));
  const figures = [before, now, now / before].map((figure) => figure.toFixed(2));
  console.log(tableRow([titleOf(search), [...counts].toLocaleString('en'), ...figures]));
  return now / before;
}
