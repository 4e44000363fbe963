/** `npx tsx bench/optimisations.ts` switches off each of the checker's optimisations in turn, and times the search alone. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseConfig } from '../checker/config/index.ts';
import type { Model, Tuning } from '../checker/model/index.ts';
import { buildModel } from '../checker/model/index.ts';
import { Search } from '../checker/search/index.ts';
import { Source } from '../compiler/index.ts';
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
if (spec === undefined) {
  for (const search of searches.filter((each) => /MC_small|RingTermination|CrateSlide/u.test(each.config))) {
    // Each variant gets a fresh process, so that none profits from another's warm-up.
    const times = switches.map(
      (name) =>
        `${name} ${execFileSync(process.execPath, [...process.execArgv, script, search.spec, search.config, name], { encoding: 'utf8' })}`,
    );
    console.log(`${basename(search.config)}, seconds without:\n  ${times.join(', ')}`);
  }
} else {
  const { value } = buildModel({
    source: sourceOf(spec),
    findModule: (name) => sourceIfThere(join(dirname(spec), `${name}.tla`)),
    config: parseConfig(sourceOf(config)).value,
    tuning: { [off]: false },
  });
  const search = new Search(value as Model);
  const begin = performance.now();
  while (!search.advance(64));
  process.stdout.write(((performance.now() - begin) / 1000).toFixed(1));
}
