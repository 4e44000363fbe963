/**
 * `npx tsx tools/bench/optimisations.ts [SPEC CONFIG]` switches off each of the checker's optimisations in turn, and measures the
 * CPU time of the search alone. An optimisation that gains less than 3 % on every model should be removed.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseConfig } from '../../checker/config/index.ts';
import type { Model, Tuning } from '../../checker/model/index.ts';
import { buildModel } from '../../checker/model/index.ts';
import { Search } from '../../checker/search/index.ts';
import { Source } from '../../compiler/index.ts';
import { searches } from './checker/searches.ts';

const switches: readonly (keyof Tuning | 'nothing')[] = [
  'nothing',
  'packs',
  'remembers',
  'splits',
  'skipsUntouched',
];
const sourceOf = (path: string): Source => new Source(path, readFileSync(path, 'utf8'));
const sourceIfThere = (path: string): Source | undefined => (existsSync(path) ? sourceOf(path) : undefined);

const [, script = '', spec, config = '', off = ''] = process.argv;
if (spec === undefined || off === '') {
  const usual = searches.filter((each) => /MC_small|RingTermination|CrateSlide/u.test(each.config));
  for (const search of spec === undefined ? usual : [{ spec, config }]) {
    // Each variant gets a fresh process, so that none profits from another's warm-up.
    const times = switches.map(
      (name) =>
        `${name} ${execFileSync(process.execPath, [...process.execArgv, script, search.spec, search.config, name], { encoding: 'utf8' })}`,
    );
    console.log(`${basename(search.config)}, CPU seconds without:\n  ${times.join(', ')}`);
  }
} else {
  const { value } = buildModel({
    source: sourceOf(spec),
    findModule: (name) => sourceIfThere(join(dirname(spec), `${name}.tla`)),
    config: parseConfig(sourceOf(config)).value,
    tuning: { [off]: false },
  });
  const search = new Search(value as Model);
  const begin = process.cpuUsage();
  while (!search.advance(64));
  const { user, system } = process.cpuUsage(begin);
  process.stdout.write(((user + system) / 1e6).toFixed(2));
}
