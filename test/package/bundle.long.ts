import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { bundleOf, countdown } from './user-bundle.ts';

const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-bundle-'));
afterAll(() => rmSync(folder, { recursive: true }));

const program = `
import { readFileSync } from 'node:fs';
import { Source, check, compile } from 'mpcal-ts';
import * as checker from 'mpcal-ts/checker';
const source = new Source('Countdown.tla', readFileSync('Countdown.tla', 'utf8'));
const options = { findModule: () => undefined, fileName: 'Countdown.ts' };
const messageOf = (action) => Promise.resolve().then(action).catch(({ message }) => message);
async function main() {
  const { value } = checker.prepareModel({ source, ...options, invariants: ['n > 0'] });
  const { report } = await checker.checkModel(value);
  return {
    problems: check(source, options).diagnostics,
    typescript: compile(source, options).value.typescript,
    distinct: (await checker.check({ spec: 'Countdown.tla' })).distinct,
    page: checker.diagramPage(checker.diagramOfTrace(report.trace, report.message)),
    syntax: await messageOf(() => compile(source, { ...options, checksSyntax: true })),
    threads: await messageOf(() => checker.simulateModel(value, { workers: 2 })),
  };
}
main().then((result) => console.log(JSON.stringify(result)));`;

it.each([
  ['esm', 'main.mjs'],
  ['cjs', 'main.cjs'],
] as const)(
  'a bundle for Node in the format %s compiles and checks without node_modules',
  async (format, file) => {
    writeFileSync(join(folder, 'Countdown.tla'), countdown);
    writeFileSync(join(folder, file), await bundleOf(program, { platform: 'node', format, minify: true }));
    expect(
      JSON.parse(execFileSync(process.execPath, [file], { cwd: folder, env: {}, encoding: 'utf8' })),
    ).toEqual({
      problems: [],
      typescript: expect.stringContaining('export function newCount('),
      distinct: 5,
      page: expect.stringContaining('No event matches the filters.'),
      syntax: expect.stringContaining('In a bundle, leave it out.'),
      threads: expect.stringContaining('mark mpcal-ts as external'),
    });
  },
);
