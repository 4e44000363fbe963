/** The module of the settings gives `version` and `migrate`, to the run and to the check of its deployment. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { itInBulk } from '../bulk.ts';
import { folderWith } from '../cli/check-spec.ts';
import { root } from '../docs/pages.ts';
import { Run } from './run.ts';
import { specOf } from './specs.ts';

const words = 's.tla --settings s.yaml';
const settings = (durable: string): string => `module: m.mjs\narchetypes: { A: { durable: ${durable} } }`;
const migration = `export const version = 2;
  export const migrate = (stored) => ({ ...stored, variables: { cents: 100 * stored.variables.total } });`;

function counter(name: string, step: number): string {
  return specOf(`archetype A(ref api) variables ${name} = 0; {
      a: while (TRUE) with (c = api) { ${name} := ${name} + ${step}; api := [id |-> c.id, reply |-> ${name}] } }
    process (P = 1) == instance A(NewEndpoint({1}, 1)) mapping @1 via Endpoint;`)['s.tla'];
}

itInBulk(
  'the messages of a changed spec name the module, whose migrate is checked and then run',
  async () => {
    const first = counter('total', 1);
    const folder = folderWith({ 's.tla': first, 's.yaml': settings('true'), 'm.mjs': '' });
    cpSync(join(folder, 's.tla'), join(folder, 'v1/s.tla'));
    const advice = 'A run takes version and migrate from m.mjs.';
    await new Run(folder, words).ends(0, '{"call":1}');
    writeFileSync(join(folder, 's.tla'), counter('total', 2));
    expect((await new Run(folder, words).ends(0, '{"call":1}')).error).toContain(advice);

    const check = (): Run =>
      new Run(folder, `check ${words} --from v1/s.tla --from-version 1 --no-deadlock`, [
        join(root, 'dist/cli/main.js'),
      ]);
    writeFileSync(join(folder, 's.tla'), counter('cents', 100));
    expect((await new Run(folder, words).ends(1, '')).error).toContain(advice);
    writeFileSync(join(folder, 'm.mjs'), migration);
    expect((await check().ends(0, '')).out).toMatch(/resume in version 2, with migrate/);
    expect((await new Run(folder, words).ends(0, '{"call":1}')).values).toEqual([400]);
    expect((await new Run(folder, words).ends(0, '{"call":1}')).values).toEqual([500]);
  },
);

for (const [durable, module, message] of [
  ['{ version: 3 }', migration, 's.yaml:2: the module exports another version'],
  ['{ migrate: m.mjs }', '', 'migrate must be a function. A run takes version and migrate from m.mjs'],
  ['true', 'export const A = { migrate() {} };', 'migrate is no parameter of A. A run takes version'],
  ['true', 'export const version = "2";', 'm.mjs: version is not a whole number'],
] as const)
  itInBulk(`a misplaced version or migrate is refused: ${message}`, async () => {
    const folder = folderWith({ 's.tla': counter('total', 1), 's.yaml': settings(durable), 'm.mjs': module });
    expect((await new Run(folder, words).ends(1, '')).error).toContain(message);
  });
