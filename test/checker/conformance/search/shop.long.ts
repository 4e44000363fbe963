import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { simulate } from 'mpcal-ts/testing';
import type { SimulationOptions } from 'mpcal-ts/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { conformanceText, validateTrace } from '../../../../checker/index.ts';
import { compile, Source } from '../../../../compiler/index.ts';
import { seededRandom } from '../../../seeded-random.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import type { Compiled } from './shop-host.ts';
import { runShop } from './shop-host.ts';

const here = fileURLToPath(new URL('.', import.meta.url));
const spec = join(here, 'shop.tla');
const text = readFileSync(spec, 'utf8');
const compiled = (await loadCompiled('shop', text)) as Compiled;

/** Bundles the host for the built package, so that each of its lives starts quickly. */
function buildProgram(folder: string): string {
  const { value } = compile(new Source(spec, text), { fileName: 'shop.ts', findModule: () => undefined });
  const contents = `${value?.typescript}\nimport { runProgram } from './shop-host.ts';\nawait runProgram({ newAOrder, newAClerk });`;
  const outfile = join(folder, 'program.mjs');
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(join(here, '../../../..'), join(folder, 'node_modules/mpcal-ts'));
  buildSync({
    stdin: { contents, loader: 'ts', resolveDir: here },
    bundle: true,
    format: 'esm',
    platform: 'node',
    external: ['mpcal-ts'],
    outfile,
  });
  return outfile;
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-shop-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Even seeds put both shops into one process. Only validation judges a run. */
function simulateShops(options: Partial<SimulationOptions>): Promise<unknown> {
  return simulate({ spec, faultMilliseconds: 200, directory: newFolder(), ...options }, async (world) => {
    const finished = new Set<number>();
    const random = (): number => world.random();
    const groups = world.seed % 2 === 0 ? [[100, 110] as const] : [[100] as const, [110] as const];
    const machines = groups.map((ids) =>
      world.start(`shop${ids[0]}`, () =>
        Promise.all(ids.map((id) => runShop(compiled, { id, directory: `data${id}`, finished, random }))),
      ),
    );
    await Promise.all(machines.map((machine) => machine.result()));
  });
}

describe('nodes with one durable archetype for each order', () => {
  it('conform in every simulated run', async () => {
    let restarted = 0;
    await simulateShops({
      seeds: 80,
      faults: ['crash', 'slowDisk', 'fullDisk', 'pause'],
      onRun: ({ logs }) => (restarted += Number(Object.values(logs).join().includes('"resumed":true'))),
    });
    expect(restarted).toBeGreaterThan(20);
  });

  it('are rejected if their disks forget confirmed writes', async () => {
    await expect(simulateShops({ seeds: 80, faults: ['forgetfulDisk'] })).rejects.toThrow(
      'shop has no behaviour that explains this event',
    );
  });

  it('conform when their real process is killed again and again', async () => {
    const folder = newFolder();
    const random = seededRandom(1);
    const finished = new Set<unknown>();
    const program = buildProgram(folder);
    const kills = 6;
    for (let life = 0; life <= kills; life += 1) {
      const child = fork(program, [folder, life, ...finished].map(String), {
        execArgv: [],
        env: { ...process.env, MPCAL_TRACE_DIR: join(folder, 'logs') },
      });
      onTestFinished(() => void child.kill('SIGKILL'));
      const closed = once(child, 'close');
      child.on('message', (order) => finished.add(order));
      // The others are under way when the first order finishes.
      await Promise.race([once(child, 'message'), closed]);
      await setTimeout(5 * random());
      if (life < kills) child.kill('SIGKILL');
      expect([0, null]).toContain((await closed)[0]);
    }
    const report = await validateTrace({ spec, logs: join(folder, 'logs'), strict: true });
    expect(report.result, conformanceText(report)).toBe('conforms');
    expect(report.notes.join()).toMatch(/The run has \d+ restart/);
  });
});
