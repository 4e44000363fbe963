import { lstatSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { causeOf, InputProblem } from '../../failures.ts';
import { removeIfPossible } from '../../files.ts';
import { jsonText } from '../../inputs.ts';
import { packageManifest, packageRoot } from '../../own-package.ts';
import { packSelf } from './pack-self.ts';

type Files = Map<string, string | Uint8Array>;

/** Writes the starter project and returns the names of its files. Throws InputProblem, and writes nothing, if any of them exists. */
export function createProject(folder: string): readonly string[] {
  const tarball = `vendor/mpcal-ts-${packageManifest().version}.tgz`;
  const template = join(packageRoot(), 'tools', 'template');
  const files: Files = new Map(
    readdirSync(template).map((name) => [name, readFileSync(join(template, name))]),
  );
  files.set('package.json', manifestText(tarball));
  // npm leaves .gitignore out of packages, so it cannot be in the template.
  files.set('.gitignore', 'node_modules/\ndist/\ndata/\ntickets.data/\ntickets.ts\ntickets.ts.map\n');
  try {
    refuseExisting(folder, [...files.keys(), tarball]);
    files.set(tarball, packSelf());
    writeAll(folder, files);
  } catch (error) {
    if (error instanceof InputProblem) throw error;
    throw new InputProblem(`cannot create a project in ${folder}: ${causeOf(error)}`, { cause: error });
  }
  return [...files.keys()].sort();
}

function manifestText(tarball: string): string {
  const { devDependencies, engines } = packageManifest();
  const manifest = {
    name: 'tickets',
    private: true,
    type: 'module',
    engines,
    scripts: {
      check: 'mpcal-ts check tickets.tla --require-coverage',
      build: 'mpcal-ts compile tickets.tla && tsc',
      desk: 'node dist/cli.js desk',
      customer: 'node dist/cli.js customer',
      test: 'npm run build && node dist/tickets.test.js',
    },
    dependencies: { 'mpcal-ts': `file:${tarball}` },
    devDependencies: Object.fromEntries(
      ['@types/node', 'typescript'].map((name) => [name, devDependencies[name]]),
    ),
  };
  return jsonText(manifest);
}

function refuseExisting(folder: string, names: readonly string[]): void {
  const existing = names.filter((name) => lstatSync(join(folder, name), { throwIfNoEntry: false }));
  if (existing.length === 0) return;
  throw new InputProblem(
    [
      'init would overwrite these files, so it wrote nothing:',
      ...existing.map((name) => `  ${name}`),
      'Name a new folder, as in: mpcal-ts init my-project',
    ].join('\n'),
  );
}

/** Removes the files it has written if one fails, so that `init` can be run again. */
function writeAll(folder: string, files: Files): void {
  const written: string[] = [];
  try {
    for (const [name, content] of files) {
      const path = join(folder, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content, { flag: 'wx' });
      written.push(path);
    }
  } catch (error) {
    written.forEach(removeIfPossible);
    throw error;
  }
}
