import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { compile, Source } from '../../../compiler/index.ts';

const folder = new URL('../../golden/', import.meta.url);
const path = (file: string): string => fileURLToPath(new URL(file, folder));
/** Set this to regenerate the expected files. See test/golden/README.md. */
const rewrites = process.env['MPCAL_REWRITE_GOLDEN'] !== undefined;

function compiled(name: string): string {
  const source = new Source(`test/golden/${name}.tla`, readFileSync(path(`${name}.tla`), 'utf8'));
  const { value, diagnostics } = compile(source, { fileName: `${name}.ts`, findModule: () => undefined });
  expect(diagnostics.filter(({ severity }) => severity === 'error')).toEqual([]);
  return value?.typescript ?? '';
}

describe('golden output of the compiler', () => {
  const names = readdirSync(folder)
    .filter((file) => file.endsWith('.tla'))
    .map((file) => file.replace(/\.tla$/, ''));

  it.each(names)('%s', (name) => {
    const text = compiled(name);
    if (rewrites) writeFileSync(path(`${name}.ts`), text);
    const stored = existsSync(path(`${name}.ts`)) ? readFileSync(path(`${name}.ts`), 'utf8') : '';
    expect(text, `test/golden/${name}.ts is stale. See test/golden/README.md`).toBe(stored);
  });

  it('has no file without a spec', () => {
    const outputs = readdirSync(folder).filter((file) => file.endsWith('.ts'));
    expect(outputs.filter((file) => !names.includes(file.slice(0, -3)))).toEqual([]);
  });

  it.each(names)('%s compiles to the same text every time', (name) => {
    expect(compiled(name)).toBe(compiled(name));
  });
});
