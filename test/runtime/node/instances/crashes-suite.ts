/** Real processes that end again and again, on any storage. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { compile, Source } from '../../../../compiler/index.ts';
import type { Place } from './jobs-host.ts';

const here = fileURLToPath(new URL('.', import.meta.url));
const reasons = {
  exit: 'process.exit',
  throw: 'uncaught',
  reject: 'uncaught',
  heap: 'memory',
  section: 'memory',
  leak: 'memory',
};

export function crashesSuite(newPlace: () => Place, ids: readonly (keyof typeof reasons)[]): void {
  let folder: string;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-crashes-'));
    symlinkSync(join(here, '../../../../node_modules'), join(folder, 'node_modules'));
    const spec = new Source('jobs.tla', readFileSync(join(here, 'jobs.tla'), 'utf8'));
    const code = compile(spec, { fileName: 'jobs.ts', findModule: () => undefined }).value?.typescript ?? '';
    const contents = `${code.replaceAll('mpcal-ts/', '../../../../')}\nimport { main } from './jobs-host.ts'; await main(newAJob);`;
    await build({
      stdin: { contents, loader: 'ts', resolveDir: here },
      outfile: join(folder, 'host.mjs'),
      bundle: true,
      packages: 'external',
      platform: 'node',
      format: 'esm',
    });
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  /** Resolves with its output, which is empty after a crash. */
  const live = (place: Place, id: string): Promise<string> =>
    new Promise((resolve) => {
      const args = ['--max-old-space-size=96', 'host.mjs', JSON.stringify([place, id])];
      execFile(process.execPath, args, { cwd: folder, timeout: 60_000 }, (_, out) => resolve(out));
    });

  it.each(ids)(
    'an instance that ends each process is parked, and its neighbour is not: %s',
    { timeout: 300_000 },
    async (id) => {
      const place = newPlace();
      let out = '';
      let crashes = -1;
      for (; out === '' && crashes < 12; crashes += 1) out = await live(place, id);
      expect(crashes).toBeGreaterThanOrEqual(4);
      expect(JSON.parse(out || '[]')).toMatchObject([
        { status: 'failed', error: expect.stringContaining(reasons[id]) as string },
        { status: expect.stringMatching(/running|waiting/u) as string },
      ]);
    },
  );

  it('kills park nobody, even if each comes during the same task', { timeout: 300_000 }, async () => {
    const place = newPlace();
    for (let kills = 0; kills < 6; kills += 1) expect(await live(place, 'kill')).toBe('');
  });
}
