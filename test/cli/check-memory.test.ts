import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { MemoryGuard } from '../../checker/parallel/index.ts';
import { folderWith, jsonOf } from './check-spec.ts';
import { runIn } from './harness.ts';

const gigabyte = 2 ** 30;

/** Each state has six successors, so the frontier holds most of the 55,987 states. */
const tree = {
  'Tree.tla': `---- MODULE Tree ----
EXTENDS Naturals, Sequences
VARIABLE path
Init == path = <<>>
Next == Len(path) < 6 /\\ \\E k \\in 1..6 : path' = Append(path, [branch |-> k])
Many == path \\in 1..5000000
Ends == <>(Len(path) >= 0)
Grows == <>(Len(path) > 0)
====
`,
  'Many.cfg': 'INIT Many NEXT Next',
};
const check = ['check', 'Tree.tla', '--no-deadlock'] as const;

/** Puts the process into a container of one gigabyte, of which it seems to use `usedBytes`. */
function inContainer(usedBytes: number): void {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(gigabyte);
  vi.spyOn(process.memoryUsage, 'rss').mockReturnValue(usedBytes);
}

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

describe('a search that runs out of memory', () => {
  it.each(['1', '2'])('stops, prints its figures and can be resumed (--workers %s)', async (workers) => {
    const folder = folderWith(tree);
    inContainer(0.9 * gigabyte);
    const { code, out, error } = await runIn(folder, ...check, '--workers', workers, '--checkpoint', 'saved');
    expect([code, error]).toEqual([1, 'saved the search; continue with --resume saved\n']);
    expect(out).toMatch(
      / distinct, depth [^]*so far\n {2}The memory is nearly full: the process uses 922 MB/,
    );
    vi.restoreAllMocks();
    const { report } = await jsonOf(folder, ...check, '--resume', 'saved');
    expect(report).toMatchObject({ result: 'ok', distinct: 55_987 });
  });

  it.each(['1', '2'])('checks liveness on the states that it has (--workers %s)', async (workers) => {
    inContainer(0.9 * gigabyte);
    const { report } = await jsonOf(folderWith(tree), ...check, '--prop', 'Grows', '--workers', workers);
    expect(report).toMatchObject({ result: 'property', violated: 'Grows' });
    expect(report['distinct']).toBeLessThan(1000);
  });

  it.each(['1', '2'])('says so if there is no room for that (--workers %s)', async (workers) => {
    inContainer(0.93 * gigabyte);
    const { code, report } = await jsonOf(
      folderWith(tree),
      ...check,
      '--prop',
      'Grows',
      '--workers',
      workers,
    );
    expect([code, report['result']]).toEqual([1, 'incomplete']);
    expect(report['notes']).toEqual([expect.stringContaining('liveness was not checked')]);
    expect(report['checked']).toMatchObject({ skippedProperties: ['Grows'] });
  });

  it('stops while it looks for cycles', async () => {
    const watch = vi.spyOn(MemoryGuard.prototype, 'shortage');
    // Only the liveness check has no visited set.
    watch.mockImplementation((visitedBytes) => (visitedBytes === undefined ? 'It is full.' : undefined));
    const { code, report } = await jsonOf(folderWith(tree), ...check, '--prop', 'Ends');
    expect([code, report['result'], report['distinct']]).toEqual([1, 'incomplete', 55_987]);
    expect(report['notes']).toEqual([expect.stringContaining('liveness was not checked')]);
  });

  it('prints its figures if the initial states do not fit', async () => {
    inContainer(gigabyte);
    const { code, error } = await runIn(
      folderWith(tree),
      ...check,
      '-c',
      'Many.cfg',
      '--checkpoint',
      'saved',
    );
    expect(code).toBe(1);
    expect(error).toMatch(/out of memory: .*\nSo far: 1,025 states generated.*\n.*could not be saved/);
  });

  it("names the option that raises the limit of Node's heap", async () => {
    vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=1');
    const { code, out } = await runIn(folderWith(tree), ...check);
    expect([code, out]).toEqual([1, expect.stringContaining('NODE_OPTIONS=--max-old-space-size=')]);
  });
});

describe('a search whose queued states cannot spill', () => {
  function withoutDisk(): string {
    const folder = folderWith(tree);
    vi.stubEnv('TMPDIR', join(folder, 'Tree.tla', 'below'));
    return folder;
  }

  it('stops above --memory, and loses no state', async () => {
    const folder = withoutDisk();
    const { code, out } = await runIn(folder, ...check, '--memory', '1MB', '--checkpoint', 'saved');
    expect([code, out]).toEqual([
      1,
      expect.stringMatching(/cannot spill to .*below: not a directory.\n {2}Set TMPDIR/),
    ]);
    const { report } = await jsonOf(folder, ...check, '--resume', 'saved');
    expect(report).toMatchObject({ result: 'ok', distinct: 55_987 });
  });

  it('continues in memory by default', async () => {
    inContainer(0.3 * gigabyte);
    expect((await jsonOf(withoutDisk(), ...check)).report).toMatchObject({ result: 'ok', distinct: 55_987 });
  });
});

it.each([
  [0.2, false],
  [0.3, true],
])('with a share of %d of the memory in use, a search spills by default: %s', async (share, spills) => {
  const folder = folderWith(tree);
  // The folder is created with the spill file.
  vi.stubEnv('TMPDIR', join(folder, 'spill'));
  inContainer(share * gigabyte);
  expect((await jsonOf(folder, ...check)).report).toMatchObject({ result: 'ok', distinct: 55_987 });
  expect(existsSync(join(folder, 'spill'))).toBe(spills);
});
