import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { checkModel } from '../../checker/index.ts';
import { parallelSearch } from '../../checker/parallel/index.ts';
import { search } from '../../checker/search/index.ts';
import { oneIn } from '../bulk.ts';
import {
  expectedOf,
  expectedReport,
  foundBy,
  isLarge,
  modelOfEntry,
  oracleEntries,
  preparedEntry,
  reported,
} from './oracle-entries.ts';
import { expectReplay } from './reduction/compare.ts';

/** `make oracle-orders` adds the large specs, two workers on every spec, and full checks in every order. */
const isLong = process.env['ORACLE'] === 'all';
const named = oracleEntries
  .filter((entry) => isLong || !isLarge(entry))
  .map((entry) => [entry.cfg, entry] as const);
const withWorkers = named.filter(([cfg]) => isLong || /RiverP\.cfg|LockService/.test(cfg));

describe('the oracle', () => {
  it('more than forty oracle entries are searched', () => {
    expect(named.length).toBeGreaterThan(40);
    expect(withWorkers.length).toBeGreaterThan(1);
  });

  it.each(oneIn(4, named))('a breadth-first search matches TLC: %s', (_, entry) => {
    expect(foundBy(entry, search(modelOfEntry(entry).model), true)).toEqual(expectedOf(entry, true));
  });

  it.each(oneIn(4, named, 1))('a depth-first search matches TLC: %s', (_, entry) => {
    const outcome = search(modelOfEntry(entry).model, { order: 'depth-first' });
    expect(foundBy(entry, outcome, false)).toEqual(expectedOf(entry, false));
  });

  it.each(oneIn(4, named, 2))(
    "a reduced check has TLC's verdict, and a trace that replays: %s",
    async (_, entry) => {
      const prepared = preparedEntry(entry);
      const { report } = await checkModel(prepared, { reduce: true });
      expect([report.result, report.violated]).toEqual([entry.result, entry.violated]);
      if (report.isReduced === true) expectReplay(prepared, report);
    },
  );

  it.each(withWorkers)('a search with two workers matches TLC: %s', async (_, entry) => {
    const { model, recipe } = modelOfEntry(entry);
    const supervision = { now: () => performance.now(), pause: () => sleep(5) };
    const outcome = await parallelSearch(model, recipe, { workers: 2, waitsForAll: true }, supervision);
    expect(foundBy(entry, outcome, true)).toEqual(expectedOf(entry, true));
  });

  const ways = [1, 2].flatMap((workers) =>
    (['breadth-first', 'depth-first'] as const).map((order) => ({ workers, order })),
  );
  const wholeChecks = isLong ? ways : ways.filter(({ workers }) => workers === 1);

  describe.each(wholeChecks)('a full check, $order, with $workers workers', ({ workers, order }) => {
    it.each(isLong ? named : oneIn(2, withWorkers))('the report matches TLC: %s', async (_, entry) => {
      const { report } = await checkModel(preparedEntry(entry), { workers, order });
      const isBreadthFirst = order === 'breadth-first';
      expect(reported(entry, report, isBreadthFirst)).toEqual(expectedReport(entry, isBreadthFirst));
    });
  });
});
