import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { CheckOptions, CheckpointPieces } from '../../../checker/index.ts';
import { checkModel } from '../../../checker/index.ts';
import type { Reduction } from '../../../checker/model/index.ts';
import { reductionOf } from '../../../checker/model/index.ts';
import { parallelSearch } from '../../../checker/parallel/index.ts';
import { prepared } from './compare.ts';

/** The reader's step looks independent until the counters have gone far, and the writer moves. */
const late = (most: number, assertion = 'TRUE', optimize = true): ReturnType<typeof prepared> =>
  prepared({
    spec: String.raw`---- MODULE Spec ----
EXTENDS Naturals, TLC
(* --algorithm Spec { variables x = 0, n = [p \in 1..3 |-> 0];
  process (Counter \in 1..3) { count: while (n[self] < ${most}) { n[self] := n[self] + 1; pause: skip; } }
  process (Reader = 4) { start: skip; read: assert x = 0 \/ ${assertion}; }
  process (Writer = 5) { write: await \A p \in 1..3 : n[p] = ${most}; x := 1; } } *)
====`,
    config: 'SPECIFICATION Spec',
    optimize,
  });

describe('several threads', () => {
  it('share what they learn, and find the states of one', { timeout: 120_000 }, async () => {
    const spec = late(12);
    const reduction = reductionOf(spec.model) as Reduction;
    const supervision = { now: () => performance.now(), pause: () => sleep(1) };
    const search = (): ReturnType<typeof parallelSearch> =>
      parallelSearch(reduction.model, spec.recipe, { workers: 2, waitsForAll: true }, supervision);
    await search();
    expect(reduction.ledger.isContradicted).toBe(true);
    reduction.restart();
    const { statistics } = await search();
    expect(reduction.ledger.isContradicted).toBe(false);
    expect(statistics.distinct).toBe((await checkModel(spec, { reduce: true })).report.distinct);
  });

  it('find a violation that a wrong shortcut had hidden', async () => {
    const { report } = await checkModel(late(12, 'FALSE'), { reduce: true, workers: 2 });
    expect(report.result).toBe('assert');
  });
});

describe('a saved search', () => {
  async function saved(options: CheckOptions): Promise<Uint8Array[]> {
    const kept: Uint8Array[] = [];
    const save = async (pieces: CheckpointPieces): Promise<void> => {
      for await (const piece of pieces) kept.push(piece.slice());
    };
    const checkpoint = { save, resumed: undefined };
    const { report } = await checkModel(late(6, 'FALSE'), {
      ...options,
      checkpoint,
      signal: AbortSignal.abort(),
    });
    expect(report.result).toBe('incomplete');
    return kept;
  }

  const resumed = (pieces: readonly Uint8Array[], options: CheckOptions): ReturnType<typeof checkModel> =>
    checkModel(late(6, 'FALSE'), { ...options, checkpoint: { save: undefined, resumed: pieces.values() } });

  it.each([1, 2])('remembers its shortcuts, with %i workers', async (workers) => {
    const { report } = await resumed(await saved({ reduce: true, workers }), { reduce: true, workers });
    expect(report.result).toBe('assert');
  });

  it.each([true, false])('is refused without optimisations, if reduce is %s', async (reduce) => {
    const checkpoint = { save: undefined, resumed: (await saved({ reduce })).values() };
    await expect(checkModel(late(6, 'FALSE', false), { reduce, checkpoint })).rejects.toThrow(
      '--no-optimize',
    );
  });

  it.each([
    [true, 'with --reduce'],
    [false, 'without --reduce'],
  ])('is refused if reduce was %s and is no longer', async (reduce, message) => {
    await expect(resumed(await saved({ reduce }), { reduce: !reduce })).rejects.toThrow(message);
  });
});
