import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { buildSync } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { compile, hasErrors, renderDiagnostics, Source } from '../../compiler/index.ts';
import * as resources from '../../runtime/resources/index.ts';
import { itInBulk } from '../bulk.ts';
import { pages, read } from './pages.ts';

/** The folder is inside the project, so that `mpcal-ts/runtime` resolves to the sources. */
const folder = mkdtempSync(fileURLToPath(new URL('.programs-', import.meta.url)));
const startFolder = process.cwd();

beforeAll(() => process.chdir(folder));
afterAll(() => {
  process.chdir(startFolder);
  rmSync(folder, { recursive: true });
});

interface Example {
  /** Its position, such as `docs/resources/crdts.md:12`. */
  readonly place: string;
  readonly text: string;
}

/** A page's code blocks in one language, without the fences. */
function blocks(page: string, language: string): readonly Example[] {
  const lines = readFileSync(new URL(`../../docs/${page}`, import.meta.url), 'utf8').split('\n');
  return lines.flatMap((line, index) => {
    if (line !== `\`\`\`${language}`) return [];
    const text = lines.slice(index + 1, lines.indexOf('```', index)).join('\n');
    return [{ place: `docs/${page}:${index + 1}`, text }];
  });
}

/** Compiles a page's specs into the examples' folder. */
function compileSpecs(page: string): void {
  for (const { place, text } of blocks(page, 'tla')) {
    const name = /MODULE (\w+)/.exec(text)?.[1] ?? '';
    const { value, diagnostics } = compile(new Source(`${name}.tla`, text), {
      fileName: `${name}.ts`,
      findModule: () => undefined,
    });
    if (value === undefined || hasErrors(diagnostics))
      throw new Error(`${place}: ${renderDiagnostics(diagnostics, { color: false })}`);
    writeFileSync(`${folder}/${name}.ts`, value.typescript);
    writeFileSync(`${folder}/${name}.ts.map`, value.sourceMap);
  }
}

let written = 0;

/** Runs a program. Returns its output, and the output that its `// =>` comments predict. */
async function run(text: string): Promise<{ readonly printed: string; readonly announced: string }> {
  const lines: string[] = [];
  const log = vi.spyOn(console, 'log').mockImplementation((...values) => void lines.push(values.join(' ')));
  written += 1;
  writeFileSync(`${folder}/example-${written}.ts`, text);
  try {
    await import(`${folder}/example-${written}.ts`);
  } finally {
    log.mockRestore();
  }
  const announced = [...text.matchAll(/\/\/ => (.*)$/gm)].map((match) => match[1]);
  return { printed: lines.join('\n'), announced: announced.join('\n') };
}

describe.each([
  'hosting/host-programs.md',
  'hosting/assumptions.md',
  'hosting/types.md',
  'hosting/durability.md',
  'hosting/contexts.md',
  'resources/channels.md',
  'resources/crdts.md',
  'resources/mailboxes.md',
  'resources/storage.md',
  'hosting/monitoring.md',
  'resources/nested.md',
  'resources/replicated.md',
  'hosting/values.md',
])('docs/%s', (page) => {
  compileSpecs(page);
  it.each(blocks(page, 'ts'))('the program at $place prints its documented output', async ({ text }) => {
    const { printed, announced } = await run(text);
    expect(printed).toBe(announced);
    expect(announced).not.toBe('');
  });
});

describe('docs/testing/simulation.md', () => {
  const [test, program] = blocks('testing/simulation.md', 'ts');

  it("shows the template's test, which test/package runs", () => {
    expect(readFileSync(new URL('../../tools/template/tickets.test.ts', import.meta.url), 'utf8')).toContain(
      test?.text,
    );
  });

  it('the history prints its documented output', async () => {
    const { printed, announced } = await run(program?.text ?? '');
    expect(printed).toBe(announced);
    expect(announced).not.toBe('');
  });
});

it('docs/resources describes every resource factory', () => {
  const text = pages
    .filter((page) => page.startsWith('docs/resources/'))
    .map(read)
    .join('');
  const factories = Object.keys(resources).filter((name) => /^(new|mailbox)/.test(name));
  expect(factories.filter((name) => !new RegExp(`\\b${name}\\b`, 'u').test(text))).toEqual([]);
});

describe('docs/resources/your-own.md', () => {
  compileSpecs('resources/your-own.md');
  const [resource = '', program = '', durable = '', ...tests] = blocks('resources/your-own.md', 'ts').map(
    ({ text }) => text,
  );
  writeFileSync(`${folder}/publisher.ts`, resource);

  it.each([
    ['publisher', program],
    ['invoice numbers', durable],
  ])('the program with the %s prints its documented output', async (_, text) => {
    const { printed, announced } = await run(text);
    expect(printed).toBe(announced);
    expect(announced).not.toBe('');
  });

  itInBulk('the resource passes its tests under node:test', async () => {
    // Not named *.test.ts, or a concurrent run of vitest would collect it.
    writeFileSync(`${folder}/publisher-tests.ts`, tests.join('\n'));
    // The other tests of crashes only take time.
    const quick = '^(?!.*( map,|rollback))';
    writeFileSync(`${folder}/news.tla`, blocks('resources/your-own.md', 'tla')[0]?.text ?? '');
    buildSync({ entryPoints: [`${folder}/publisher*.ts`], outdir: folder });
    const { stdout } = await promisify(execFile)(
      process.execPath,
      ['--test-reporter=tap', `--test-name-pattern=${quick}`, 'publisher-tests.js'],
      { cwd: folder },
    );
    expect(stdout).toMatch(/ok \d+ - a publisher sends committed values in order/);
    expect(stdout).toMatch(/ok \d+ - a publisher does what Topic allows: alone[^#\n]*$/m);
    expect(stdout).toContain('# fail 0');
  });
});
