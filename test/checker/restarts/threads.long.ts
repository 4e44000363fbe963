import { expect, it } from 'vitest';
import { simulateModel } from '../../../checker/index.ts';
import type { CheckReport } from '../../../checker/index.ts';
import type { Options } from './specs.ts';
import { labelsOf, mpcal, prepared, reportOf } from './specs.ts';

const spec = mpcal(
  `archetype ACount(ref disk[_], ref net[_]) variables seen = 0; {
     count: while (disk[self] < 2) { disk[self] := disk[self] + 1; tell: net[(self % 3) + 1] := self; };
     hear: seen := net[self];
   }
   variables disks = [i \\in 1..3 |-> 0], network = NewMailboxes(1..3);
   fair process (Count \\in 1..3) == instance ACount(ref disks[_], ref network[_])
     mapping disks[_] via Persistent mapping network[_] via TcpMailbox;`,
  '',
  ', Resources',
);
const options: Options = { restarts: 1, deadlock: false, assumptions: { restarts: { rollback: true } } };
const figuresOf = ({ result, distinct, generated, restarts }: CheckReport): unknown[] => [
  result,
  distinct,
  generated,
  restarts,
];

it('two threads and --no-optimize explore the same restarts as one thread', async () => {
  const expected = figuresOf(await reportOf(spec, options));
  const parallel = await reportOf(spec, { ...options, workers: 2 });
  expect([parallel.workers, ...figuresOf(parallel)]).toEqual([2, ...expected]);
  expect(figuresOf(await reportOf(spec, { ...options, optimize: false }))).toEqual(expected);
});

it('two threads find a deadlock that needs a crash, and the same walk as one thread', async () => {
  const report = await reportOf(spec, { restarts: 1, workers: 2 });
  expect([report.result, labelsOf(report).includes('(crash)')]).toEqual(['deadlock', true]);
  const walk = async (workers: number): Promise<readonly string[]> =>
    labelsOf(
      await simulateModel(prepared(spec, { restarts: 1 }), { walks: 500, depth: 40, seed: 3, workers }),
    );
  const alone = await walk(1);
  expect(alone).toContain('(crash)');
  expect(await walk(2)).toEqual(alone);
});

it('a saved search resumes with the same restarts only', async () => {
  let saved: readonly Uint8Array[] = [];
  const stopped = await reportOf(spec, {
    ...options,
    signal: AbortSignal.abort(),
    checkpoint: {
      resumed: undefined,
      save: async (pieces) => {
        const copies: Uint8Array[] = [];
        for await (const piece of pieces) copies.push(piece.slice());
        saved = copies;
      },
    },
  });
  expect(stopped.result).toBe('incomplete');
  const resumed = (changes: Options): Promise<CheckReport> =>
    reportOf(spec, { ...options, ...changes, checkpoint: { resumed: saved.values(), save: undefined } });
  expect(figuresOf(await resumed({ workers: 2 }))).toEqual(figuresOf(await reportOf(spec, options)));
  await expect(resumed({ restarts: 2 })).rejects.toThrow('the checkpoint does not fit');
});
