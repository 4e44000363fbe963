/** What a user's project needs besides our own files. */
import { execSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { folderWith } from '../cli/check-spec.ts';
import { captures, pages, read, root } from '../docs/pages.ts';
import { manifest, named } from './manifest.ts';

it('the template tells pnpm about every install script', () => {
  const { packages } = JSON.parse(read('package-lock.json')) as {
    packages: Record<string, Record<string, unknown>>;
  };
  const scripted = Object.entries(packages)
    .filter(([path, { hasInstallScript, dev }]) => path !== '' && hasInstallScript === true && dev !== true)
    .map(([path]) => path.split('node_modules/').at(-1));
  const { allowBuilds } = parse(read('tools/template/pnpm-workspace.yaml')) as { allowBuilds: object };
  expect(Object.keys(allowBuilds).sort()).toEqual(scripted.sort());
});

it('the declarations of the entries import only packages that users install', () => {
  const files = new Set(named.filter((file) => file.endsWith('.d.ts')));
  const libraries = new Set<string>();
  for (const file of files)
    for (const target of captures(
      readFileSync(join(root, file), 'utf8'),
      /(?:^(?:import|export) .* from |import\()['"]([^'"]+)/gmu,
    ))
      if (target.startsWith('.')) files.add(join(dirname(file), target.replace(/\.[jt]s$/u, '.d.ts')));
      else if (!/^(node:|mpcal-ts)/u.test(target)) libraries.add(target);
  expect(libraries).toContain('level');
  expect([...libraries].filter((name) => !(name in (manifest.dependencies as object)))).toEqual([]);
});

const host = `
import * as compiler from 'mpcal-ts';
import * as checker from 'mpcal-ts/checker';
import { openPostgresStorage } from 'mpcal-ts/postgres';
import * as raftkvs from 'mpcal-ts/raftkvs';
import { openNode } from 'mpcal-ts/runtime';
import * as testing from 'mpcal-ts/testing';
console.log([compiler, checker, raftkvs, testing].map((entry) => Object.keys(entry).length));
const node = await openNode({ self: 1 });
console.log(await node.metrics());
await node.close();
// This folder has no socket.
await openPostgresStorage({ host: process.cwd() }).catch(({ message }) => console.log(message));
`;

it("the manual's bundle loads every entry, the metrics and pg without node_modules", () => {
  const [command] = pages.flatMap((page) =>
    captures(read(page).replaceAll('\\\n', ' '), /^npx (esbuild main\.ts .*main\.mjs.*)$/gmu),
  );
  const cwd = folderWith({ 'main.ts': host });
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(root, join(cwd, 'node_modules/mpcal-ts'));
  execSync(`node_modules/mpcal-ts/node_modules/.bin/${command} --log-level=error`, { cwd });
  rmSync(join(cwd, 'node_modules'), { recursive: true });
  const out = execSync('node main.mjs', { cwd, encoding: 'utf8' });
  expect(out).toContain('# TYPE mpcal_');
  expect(out).toMatch(/the PostgreSQL database .*ENOENT/u);
});
