import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { check } from '../../checker/index.ts';
import type { CheckReport } from '../../checker/index.ts';

/** TLC's result for a specification without an algorithm (test/oracle/tla/expected.json). */
interface PlainEntry {
  readonly spec: string;
  readonly cfg: string;
  readonly result: string;
  readonly violated?: string;
  readonly distinct?: number;
  readonly depth?: number;
  readonly traceLength?: number;
  readonly large?: boolean;
}

const root = fileURLToPath(new URL('../oracle/tla/', import.meta.url));
const entries = JSON.parse(readFileSync(`${root}expected.json`, 'utf8')) as readonly PlainEntry[];

/** `make oracle` runs all entries. Otherwise, one small entry of each specification runs. */
const isLong = process.env['ORACLE'] === 'all';
const small = entries.filter(({ distinct, large }) => large !== true && (distinct ?? 0) <= 100);
const named = entries
  .filter((entry) => isLong || small.find(({ spec }) => spec === entry.spec) === entry)
  .map((entry) => [entry.cfg, entry] as const);

/** Log paths are relative to the folder of the specification. */
function constantsOf({ cfg }: PlainEntry): readonly string[] {
  const file = /File = "(.*)"/.exec(readFileSync(root + cfg, 'utf8'))?.[1];
  return file === undefined ? [] : [`File = ${JSON.stringify(`${dirname(root + cfg)}/${file}`)}`];
}

function observed(entry: PlainEntry, { result, violated, distinct, depth, path }: CheckReport): unknown {
  const all = { result, violated, distinct, depth, traceLength: path?.states.length };
  return Object.fromEntries(
    Object.entries(all).filter(([key]) => entry[key as keyof typeof all] !== undefined),
  );
}

describe('plain specifications', () => {
  it.each(named)('the result matches TLC: %s', async (_, entry) => {
    const report = await check({
      spec: root + entry.spec,
      config: root + entry.cfg,
      constants: constantsOf(entry),
    });
    const { result, violated, distinct, depth, traceLength } = entry;
    const expected = JSON.parse(
      JSON.stringify({ result, violated, distinct, depth, traceLength }),
    ) as unknown;
    expect(observed(entry, report)).toEqual(expected);
  });
});
