import { describe, expect, it } from 'vitest';
import { seededRandom } from '../seeded-random.ts';
import { watch } from './harness.ts';
import { report } from './report.ts';
import { levelsOff } from './rule.ts';
import type { Measure } from './rule.ts';
import { SeededSite } from './site.ts';
import type { DesignedGrowth } from './subject.ts';

type Shape = (turnover: number) => number;

const twenty = (shape: Shape): number[] => Array.from({ length: 20 }, (_, turnover) => shape(turnover));

/** Watches a workload whose rows follow a shape. */
function watchRows(shape: Shape, growsByDesign: readonly DesignedGrowth[] = []): ReturnType<typeof watch> {
  let turnover = -1;
  const turnOver = async (): Promise<void> => void (turnover += 1);
  return watch({ turnOver, growsByDesign }, async () => [['rows', 'orders', shape(turnover)]], 20);
}

describe('the rule', () => {
  const leaks: [Measure, number][] = [
    ['disk', 3e6],
    ['heap', 50e3],
    ['handles', 1],
    ['timers', 1],
    ['rows', 1],
  ];

  it.each(leaks)('finds that the %s gain %d in each turnover, whatever their size', (measure, leak) => {
    expect(
      levelsOff(
        measure,
        twenty((turnover) => 1e9 + leak * turnover),
      ),
    ).toBe(false);
  });

  it('passes a cache that fills in the first half', () => {
    expect(
      levelsOff(
        'rows',
        twenty((turnover) => 1_000 * Math.min(turnover, 9)),
      ),
    ).toBe(true);
  });

  it('passes every sawtooth of fewer than 15 turnovers, in every phase', () => {
    for (let period = 1; period < 15; period += 1)
      for (let phase = 0; phase < period; phase += 1) {
        const readings = twenty((turnover) => 1_000 * ((turnover + phase) % period));
        expect(levelsOff('rows', readings), readings.join(' ')).toBe(true);
      }
  });

  it('finds a leak under a sawtooth', () => {
    expect(
      levelsOff(
        'rows',
        twenty((turnover) => 1_000 * (turnover % 4) + 600 * turnover),
      ),
    ).toBe(false);
  });

  it('refuses to judge a few readings', () => {
    expect(() => levelsOff('rows', [1, 2, 3])).toThrow('3 readings are too few');
  });
});

describe('a run', () => {
  it('ends after its turnovers if all is level', async () => {
    expect(await watchRows(() => 7)).toMatchObject({ turnovers: 20, growing: [] });
  });

  it('goes on after a single step, and then passes', async () => {
    expect(await watchRows((turnover) => (turnover < 12 ? 0 : 1_000))).toMatchObject({
      turnovers: 40,
      growing: [],
    });
  });

  it('passes a sawtooth of 59 turnovers', async () => {
    expect(await watchRows((turnover) => 1_000 * (turnover % 59))).toMatchObject({
      turnovers: 80,
      growing: [],
    });
  });

  it('passes a thousand series of noise', async () => {
    for (let seed = 1; seed <= 1_000; seed += 1) {
      const random = seededRandom(seed);
      expect((await watchRows(() => 1e6 * random())).growing, `seed ${seed}`).toEqual([]);
    }
  });

  it('fails with the subject, the measure, its series and the command', async () => {
    const outcome = { choices: ['size: 9'], ...(await watchRows((turnover) => turnover)) };
    expect(report('shop', outcome, 'make again').split('\n')).toEqual([
      'shop, size: 9. The second half of 80 turnovers had:',
      '  rows of orders: 40 to 79',
      'FAILED: shop does not level off in the rows of orders. After each turnover:',
      `  ${Array.from({ length: 80 }, (_, turnover) => turnover).join(' ')}`,
      'To repeat it: make again',
    ]);
  });

  it('names growth by design, and fails on any more', async () => {
    const designed = [{ measure: 'rows', place: 'orders', perTurnover: 100, cause: 'receipts' }] as const;
    const outcome = { choices: [], ...(await watchRows((turnover) => 100 * turnover, designed)) };
    expect(report('shop', outcome, '').split('\n').slice(-2)).toEqual([
      'By design, each turnover may add 100 to the rows of orders: receipts.',
      'shop levels off, apart from that.',
    ]);
    expect((await watchRows((turnover) => 101 * turnover, designed)).growing).toHaveLength(1);
  });
});

it('consecutive seeds make every combination of choices', () => {
  const combinations = [40, 41, 42, 43, 44, 45].map((seed) => {
    const site = new SeededSite(seed, '', []);
    return site.choose('size:', ['a', 'b', 'c']) + site.choose('kind:', ['x', 'y']);
  });
  expect(combinations.sort()).toEqual(['ax', 'ay', 'bx', 'by', 'cx', 'cy']);
});
