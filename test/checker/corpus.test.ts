import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { check } from '../../checker/index.ts';
import { oneIn } from '../bulk.ts';
import { expectedReport, reported } from './oracle-entries.ts';
import type { OracleEntry } from './oracle-entries.ts';

/**
 * Small specs in the style of TLC users. The expected results do not come from the checker. Counts and shortest trace
 * lengths come from separate programs that reimplement every label, and liveness verdicts from reasoning about each
 * spec.
 */
const root = fileURLToPath(new URL('corpus/', import.meta.url));
const entries = JSON.parse(readFileSync(`${root}expected.json`, 'utf8')) as readonly OracleEntry[];
const named = entries.map((entry) => [entry.cfg, entry] as const);
/** Liveness verdicts do not depend on the search order. */
const inOrder = named.filter(
  ([cfg, { counterexample }]) => counterexample === undefined && !/HandFair/.test(cfg),
);
const withWorkers = named.filter(([cfg]) => /FastMutexP_tight|MatchC\.cfg/.test(cfg));

const filesOf = ({ spec, cfg }: OracleEntry): { readonly spec: string; readonly config: string } => ({
  spec: root + spec,
  config: root + cfg,
});

describe('the corpus', () => {
  it.each(named)('a breadth-first search gets the expected result: %s', async (_, entry) => {
    const report = await check(filesOf(entry));
    expect(reported(entry, report, true)).toEqual(expectedReport(entry, true));
  });

  it.each(oneIn(3, inOrder))('a depth-first search gets the expected result: %s', async (_, entry) => {
    const report = await check({ ...filesOf(entry), order: 'depth-first' });
    expect(reported(entry, report, false)).toEqual(expectedReport(entry, false));
  });

  it.each(withWorkers)('two workers get the expected result: %s', async (_, entry) => {
    const report = await check({ ...filesOf(entry), workers: 2 });
    expect(reported(entry, report, true)).toEqual(expectedReport(entry, true));
  });
});
