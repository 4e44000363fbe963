/**
 * `make bench-editor` times the language service, bundled as it is shipped. Each round changes the spec as a keystroke
 * does, and every other round has a mistake, which the diagnostics must show. The pause before diagnostics is not included.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundleModule } from '../bundling/program.ts';
import { diskFiles } from '../../cli/commands/lsp/disk-files.ts';
import type * as Editor from '../editor/index.ts';

const rounds = 30;
const warmUpRounds = 10;

const folder = mkdtempSync(join(tmpdir(), 'bench-'));
await bundleModule('tools/editor/index.ts', join(folder, 'editor.cjs'));
const { LanguageService } = createRequire(import.meta.url)(join(folder, 'editor.cjs')) as typeof Editor;
rmSync(folder, { recursive: true });

function timed(work: () => void): number {
  const began = performance.now();
  work();
  return performance.now() - began;
}

function summary(milliseconds: readonly number[]): string {
  const warm = milliseconds.slice(warmUpRounds).sort((a, b) => a - b);
  const [first, median, most] = [milliseconds[0], warm[warm.length >> 1], warm.at(-1)].map((one) =>
    one?.toFixed(0),
  );
  return `${median} ms (at most ${most}; ${first} the first time)`;
}

function measure(path: string, extraLines: (lines: number) => number): void {
  const { href: uri } = new URL(`../../${path}`, import.meta.url);
  const written = readFileSync(path, 'utf8');
  const end = written.search(/^====/m);
  const filler = Array.from(
    { length: extraLines(written.split('\n').length) },
    (_, index) => `Filler${index}(S) == {<<x, ${index}>> : x \\in S}\n`,
  );
  const head = written.slice(0, end) + filler.join('');
  const position = { line: head.split('\n').length - 1, character: 9 };
  const service = new LanguageService(diskFiles);
  const times = { diagnostics: [] as number[], hover: [] as number[], completion: [] as number[] };
  for (let round = 0; round < rounds; round += 1) {
    service.workspace.open(
      uri,
      `${head}Typed == ${round % 2 === 0 ? 'Len(<<>>)' : 'Len(<<>>'}\n${written.slice(end)}`,
    );
    times.diagnostics.push(
      timed(() => {
        const errors = [...service.diagnostics().values()].flat().filter(({ severity }) => severity === 1);
        if (errors.length !== round % 2)
          throw new Error(`${path} has ${errors.length} errors in round ${round}`);
      }),
    );
    times.hover.push(timed(() => service.hover(uri, position)));
    times.completion.push(timed(() => service.completions(uri, position)));
  }
  console.log(`${path}, ${position.line + 2} lines`);
  for (const [name, milliseconds] of Object.entries(times))
    console.log(`  ${name}: ${summary(milliseconds)}`);
}

console.log(`the median of ${rounds - warmUpRounds} keystrokes, after ${warmUpRounds}`);
measure('specs/jobqueue/jobqueue.tla', (lines) => Math.max(0, 200 - lines));
measure('specs/raftkvs/raftkvs.tla', () => 0);
