import { describe, expect, it } from 'vitest';
import { check } from '../../checker/index.ts';
import { constantsOf, plainEntries, plainRoot, recordedPart } from './plain-entries.ts';

/** One small entry of each specification. `make oracle` runs all entries. */
const small = plainEntries.filter(({ distinct, large }) => large !== true && (distinct ?? 0) <= 100);
const named = small
  .filter((entry) => small.find(({ spec }) => spec === entry.spec) === entry)
  .map((entry) => [entry.cfg, entry] as const);

describe('plain specifications', () => {
  it.each(named)('the result matches TLC: %s', async (_, entry) => {
    const report = await check({
      spec: plainRoot + entry.spec,
      config: plainRoot + entry.cfg,
      constants: constantsOf(entry),
    });
    const traceLength = report.path?.states.length;
    expect(recordedPart(entry, { ...report, traceLength })).toEqual(recordedPart(entry, entry));
  });
});
