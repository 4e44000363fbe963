import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { compile, hasErrors, renderDiagnostics, Source } from '../../compiler/index.ts';

/** The folder is inside the project, so that `mpcal-ts/runtime` resolves to the sources. */
const folder = mkdtempSync(fileURLToPath(new URL('.programs-', import.meta.url)));
const startFolder = process.cwd();
process.chdir(folder);

afterAll(() => {
  process.chdir(startFolder);
  rmSync(folder, { recursive: true });
});

interface Example {
  /** Its position, such as `docs/resources.md:12`. */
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

describe('the page on host programs', () => {
  compileSpecs('host-programs.md');
  it.each(blocks('host-programs.md', 'ts'))(
    'has a program that does what it says: $place',
    async ({ text }) => {
      const { printed, announced } = await run(text);
      expect(printed).toBe(announced);
      expect(announced).not.toBe('');
    },
  );
});

describe('the page on resources', () => {
  compileSpecs('resources.md');
  const [beginning, ...examples] = blocks('resources.md', 'ts');
  it.each(examples)('has an example that does what it says: $place', async ({ text }) => {
    const { printed, announced } = await run(`${beginning?.text ?? ''}\n${text}`);
    expect(printed).toBe(announced);
    expect(announced).not.toBe('');
  });
});
