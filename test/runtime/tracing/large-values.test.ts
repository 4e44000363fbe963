/** The size limits of a recording, and the digests of values that exceed them. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { newLocalSharedVariable, toValue } from '../../../runtime/index.ts';
import type { Plain } from '../../../runtime/index.ts';
import { digestOf, fullDigestOf } from '../../../runtime/tracing/digest.ts';
import { tracingOfEnvironment } from '../../../runtime/tracing/options.ts';
import { TraceFiles } from '../../../runtime/tracing/trace-files.ts';
import { project } from '../assumptions/specs.ts';

it.each<[string, (numbers: number[]) => Plain]>([
  ['set', (numbers) => new Set(numbers)],
  ['sequence in a record', (numbers) => ({ numbers })],
  ['domain', (numbers) => new Map(numbers.map((number) => [number, 0]))],
  ['function to strings', (numbers) => new Map(numbers.map((number, at) => [at, String(number)]))],
])('the digest of a large %s covers three elements, and a full digest covers all', (_, make) => {
  const covered = (digest: typeof digestOf, size: number): number[] => {
    const numbers = Array.from({ length: size }, (_unused, at) => 2 * at);
    const usual = digest(toValue(make(numbers)));
    return [0, 1, 32, size - 1].filter((at) => digest(toValue(make(numbers.with(at, 2 * at + 1)))) !== usual);
  };
  expect(covered(digestOf, 64)).toEqual([0, 1, 32, 63]);
  expect(covered(digestOf, 65)).toEqual([0, 32, 64]);
  expect(covered(fullDigestOf, 65)).toEqual([0, 1, 32, 64]);
});

it('a long local that many calls read by reference is logged as a digest in the end', async () => {
  const long = 'x'.repeat(100);
  const { newA, recorded, logs } = project(`procedure Show(ref from, ref to) { show: to := Len(from); return }
    procedure Fill(ref to) { fill: to := "${long}"; return }
    archetype A(ref out) variables text = "", n = 0; {
      first: call Fill(ref text);
      a: while (n < 300) { n := n + 1; call Show(ref text, ref out) } }`);
  const context = newA({ self: 1, params: { out: newLocalSharedVariable(0) } }, recorded);
  await context.run();
  await context.close();
  const [name = ''] = readdirSync(logs);
  const reads = readFileSync(join(logs, name), 'utf8').match(/(?<=\["read","A.text",\[\],")[^\]]*/g) ?? [];
  expect([reads.length, reads[0], reads.at(-1)]).toEqual([
    300,
    expect.stringContaining(long),
    `${digestOf(long)}"`,
  ]);
});

it('a line of many bytes is written in full', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mpcal-ts-lines-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const files = new TraceFiles({ directory }, 'log', 'header', { environment: {}, firstAtSliceEnd() {} });
  files.open();
  files.add(`${'€'.repeat(100_000)}\n`);
  files.add('next\n');
  files.close({});
  const lines = readdirSync(directory).flatMap((name) =>
    readFileSync(join(directory, name), 'utf8').split('\n'),
  );
  expect(lines.map(({ length }) => length)).toEqual([6, 100_000, 4, 2, 0]);
});

it('the environment gives the limits and the seed', () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('MPCAL_TRACE_DIR', 'logs');
  vi.stubEnv('MPCAL_TRACE_MAX_FILE_BYTES', '10');
  vi.stubEnv('MPCAL_TRACE_MAX_BYTES', '20');
  vi.stubEnv('MPCAL_DISRUPT_SEED', '0');
  expect(tracingOfEnvironment()).toEqual({
    directory: 'logs',
    maxFileBytes: 10,
    maxBytes: 20,
    disruptionSeed: 0,
  });
});
