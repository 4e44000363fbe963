import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Answer } from './naive.ts';
import { coreOf, generatedAnswer, naiveAnswer } from './naive.ts';
import { ExpressionMaker } from './random-expressions.ts';

/** The results of both evaluators, or undefined if the naive one takes too long. */
function answers(text: string): { readonly naive: string; readonly generated: string } | undefined {
  const core = coreOf(text);
  if (core === undefined) throw new Error(`not an expression: ${text}`);
  const naive = naiveAnswer(core, 30_000);
  if (naive.kind === 'unfinished') return undefined;
  const generated = generatedAnswer(core);
  const shown = (answer: Answer): string =>
    answer.kind === 'value'
      ? answer.text
      : answer.kind === 'error'
        ? `error of ${answer.class}`
        : 'unfinished';
  return { naive: shown(naive), generated: shown(generated) };
}

/** Set COUNT=10000 for more cases, or SEED=7 for different ones. */
const runs = Number(process.env['COUNT'] ?? 150);
const firstSeed = Number(process.env['SEED'] ?? 1);

describe('generated code and the naive evaluator agree on random expressions', () => {
  it.each([
    [1, firstSeed],
    [2, firstSeed + 1],
    [3, firstSeed + 2],
    [4, firstSeed + 3],
  ])('the evaluators agree at height %i (seed %i)', async (depth, seed) => {
    let decided = 0;
    let values = 0;
    await fc.assert(
      fc.property(fc.array(fc.nat(1000), { minLength: 5, maxLength: 40 * depth }), (numbers) => {
        const text = new ExpressionMaker(numbers).expression(depth);
        const found = answers(text);
        if (found === undefined) return;
        decided += 1;
        if (!found.naive.startsWith('error')) values += 1;
        expect(found.generated, text).toBe(found.naive);
      }),
      { seed, numRuns: runs },
    );
    // Guard against a vacuous test that compares nothing, or only errors.
    expect(decided).toBeGreaterThan(runs / 2);
    expect(values).toBeGreaterThan(runs / 5);
  });
});
