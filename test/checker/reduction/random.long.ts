import { expect, it } from 'vitest';
import { drawFrom } from '../model/rows/random-algorithms.ts';
import { Comparison } from './compare.ts';
import type { RandomSpec } from './random-spec.ts';
import { randomSpec } from './random-spec.ts';

const first = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? 100);

/** The counts of states without and with the reduction. */
async function compare(texts: RandomSpec): Promise<readonly [number, number] | undefined> {
  const comparison = new Comparison(texts);
  const reduced = comparison.expectSameSightings();
  await comparison.expectSameVerdict();
  return comparison.expected && [comparison.expected.states, reduced ?? comparison.expected.states];
}

it(
  'a reduced search sees what the full one sees, in random specs',
  { timeout: 60_000 + 1000 * count },
  async () => {
    const counts: (readonly [number, number])[] = [];
    for (let seed = first; seed < first + count; seed += 1) {
      const texts = randomSpec(drawFrom(seed));
      const compared = await compare(texts).catch((cause: unknown) => {
        throw new Error(
          `SEED=${seed} COUNT=1\n${JSON.stringify({ ...texts, spec: undefined })}\n${texts.spec}`,
          { cause },
        );
      });
      if (compared !== undefined) counts.push(compared);
    }
    const fewer = counts.filter(([full, reduced]) => reduced < full).length;
    console.log(
      `${counts.length} of ${count} specs were small enough to compare, and ${fewer} had fewer states`,
    );
    if (count >= 100) expect(fewer).toBeGreaterThan(count / 2);
  },
);
