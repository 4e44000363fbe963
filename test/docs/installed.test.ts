/** Each command of the manual works in a project that has the package, or says that it needs a clone. */
import { expect, it } from 'vitest';
import { blocksOf } from '../package/tutorial.ts';
import { captures, pages, read } from './pages.ts';

const { files } = JSON.parse(read('package.json')) as { readonly files: readonly string[] };

function isShipped(path: string): boolean {
  const covers = (entry: string): boolean =>
    new RegExp(`^${entry.replace('!', '').replaceAll('*', '[^/]*')}(?:/|$)`, 'u').test(path);
  return files.findLast(covers)?.startsWith('!') === false;
}

/** Our Makefile, tsx, or a path from the root of the repository. A project has a folder `dist` of its own. */
const onlyInClone =
  /(?:^|[\s(])(?:make|tsx)(?:\s|$)|(?:^|[\s='"])(?:\.\/)?(?:generated|specs|systems|tools\/(?:bench|template)|test|dist\/(?:cli|systems))\//u;

function needsClone(command: string): boolean {
  return onlyInClone.test(command) || !captures(command, /\/mpcal-ts\/([^\s'"]+)/gu).every(isShipped);
}

const proseOf = (section: string): string => section.replace(/^```[^]*?^```$/gmu, '');

function commandsIn(section: string): readonly string[] {
  const lines = blocksOf(section).flatMap(({ language, text }) => {
    if (language === 'console') return captures(text, /^\$ (.*)$/gmu);
    return language === 'sh' ? text.replace(/(?:^| )# .*/gmu, '').split('\n') : [];
  });
  const inline = captures(proseOf(section), /`([^`]+)`/gu).filter((code) =>
    /^(?:\w+=\S+\s+|time\s+)*(?:make|node|np[mx]|cp|mpcal-ts|raftkvs-\w+)\s/u.test(code),
  );
  return [...lines, ...inline];
}

/** The commands that need a clone, although neither their section nor the whole page says so. */
function unannounced(text: string): readonly string[] {
  if (/this\s+page\s+need\s+a\s+clone/u.test(text)) return [];
  return text
    .split(/^##+ /mu)
    .filter((section) => !/\ba\s+clone\b/u.test(proseOf(section)))
    .flatMap(commandsIn)
    .filter(needsClone);
}

it.each(pages.filter((page) => page.startsWith('docs/')))(
  'every command in %s works from an installed package, or says that it needs a clone',
  (page) => expect(unannounced(read(page))).toEqual([]),
);

it.each([
  'make run',
  'SEED=1 npx tsx main.ts',
  'npx mpcal-ts check specs/locksvc/locksvc.tla',
  'node dist/systems/locksvc/server.js',
  'cp node_modules/mpcal-ts/systems/cart/host.ts .',
  'cp node_modules/mpcal-ts/specs/locksvc/mutants/a.tla .',
])('%s needs a clone, and only its own section can say so', (command) => {
  for (const form of [
    `\`${command}\``,
    `\`\`\`sh\n${command}\n\`\`\``,
    `\`\`\`console\n$ ${command}\n\`\`\``,
  ]) {
    expect(unannounced(`In a clone.\n## Next\n${form}`)).toEqual([command]);
    expect(unannounced(`## Next\nIn a clone:\n${form}`)).toEqual([]);
  }
});
