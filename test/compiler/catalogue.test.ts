import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { builtInModules } from '../../catalogue/index.ts';
import {
  unimplementedModules,
  unimplementedOperators,
} from '../../compiler/resolve/unimplemented-modules.ts';
import { libraryModules } from '../../compiler/resolve/library.ts';
import * as runtime from '../../runtime/tla/index.ts';

const modules = Object.entries(builtInModules);

function markdownTable(): string {
  const rows = Object.keys({ ...builtInModules, ...libraryModules }).map((module) => {
    const { operators = [], extends: extended = [] } = builtInModules[module] ?? {};
    const text = libraryModules[module] ?? '';
    const names = [...operators.map(({ name }) => name), ...(text.match(/^\w+(?=(\(.*?\))? ==)/gm) ?? [])];
    const bases = [...extended, ...(text.match(/(?<=^EXTENDS ).*/gm) ?? [])];
    return `| ${module} | ${names.map((name) => `\`${name}\``).join(' ')} | ${bases.join(', ')} |\n`;
  });
  return `| module | operators | extends |\n| --- | --- | --- |\n${rows.join('')}`;
}

describe('the catalogue of standard operators', () => {
  it('every row names an export of the runtime', () => {
    const rows = modules.flatMap(([, { operators }]) => operators.flatMap((row) => [row, row.former ?? row]));
    expect(rows.filter((row) => !(row.function in runtime))).toEqual([]);
  });

  it('built-in modules extend only built-in modules', () => {
    const extended = modules.flatMap(([, module]) => module.extends);
    expect(extended.filter((name) => !(name in builtInModules || name in libraryModules))).toEqual([]);
  });

  it.each(modules)('no operator of %s is listed twice, or also as unimplemented', (module, { operators }) => {
    const names = [
      ...operators.map(({ name }) => name),
      ...Object.keys(unimplementedOperators[module] ?? {}),
    ];
    expect(names).toEqual([...new Set(names)]);
    expect(unimplementedModules).not.toHaveProperty(module);
  });

  it('the table in the docs is current (MPCAL_REWRITE_GOLDEN=1 rewrites it)', () => {
    const page = new URL('../../docs/language/modules.md', import.meta.url);
    const table = /^\| module \|.*\n(?:\|.*\n)+/m;
    if (process.env['MPCAL_REWRITE_GOLDEN'] === '1')
      writeFileSync(page, readFileSync(page, 'utf8').replace(table, markdownTable));
    expect(table.exec(readFileSync(page, 'utf8'))?.[0]).toBe(markdownTable());
  });
});
