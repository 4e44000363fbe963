/** Lays out the VS Code extension in a folder, from dist/. `make vsix` then packs that folder. */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { configGrammar, injectionGrammar, specGrammar } from '../editor/grammar/index.ts';
import { bundleForBrowsers } from './browser.ts';
import { bundleModule, licencesOf } from './program.ts';

const folder = 'tmp/vsix';
const readJson = (path: string): Record<string, unknown> => JSON.parse(readFileSync(path, 'utf8'));

rmSync(folder, { recursive: true, force: true });
mkdirSync(join(folder, 'syntaxes'), { recursive: true });
for (const grammar of [specGrammar, configGrammar, injectionGrammar])
  writeFileSync(join(folder, 'syntaxes', `${grammar.scopeName}.json`), JSON.stringify(grammar));
for (const name of ['README.md', 'language.json']) cpSync(join('tools/vscode', name), join(folder, name));
// The extension starts the command for the server and for compiling, and the explorer's threads beside itself.
const programs = ['main.cjs', 'compile.cjs', 'lsp.cjs', 'explore.cjs', 'LICENSES.txt'].map(
  (name) => `dist/programs/${name}`,
);
for (const path of ['LICENSE', 'dist/cli/main.js', 'dist/cli/package.json', ...programs])
  cpSync(path, join(folder, path));
const inputs = [
  ...(await bundleModule('tools/vscode/extension.ts', join(folder, 'dist/programs/extension.cjs'))),
  ...(await bundleForBrowsers('tools/web/pages/panel.ts', join(folder, 'media/panel.js'), {
    isCompact: true,
  })),
];
writeFileSync(join(folder, 'LICENSES.txt'), licencesOf(inputs));
const { version, license } = readJson('package.json');
writeFileSync(
  join(folder, 'package.json'),
  JSON.stringify({ ...readJson('tools/vscode/manifest.json'), version, license }),
);
writeFileSync(join(folder, '.vscodeignore'), '**/*.map\n');
