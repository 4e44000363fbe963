import { describe, expect, it } from 'vitest';
import { Decisions, UNKNOWN } from '../../../../checker/model/rows/decisions.ts';
import { seededRandom } from '../../../seeded-random.ts';

describe('decisions', () => {
  it('a decision diagram returns only results that it has learned', () => {
    const decisions = new Decisions(3);
    const root = decisions.add();
    expect(decisions.find(root, [5, 6, 7], [])).toBe(UNKNOWN);
    expect(decisions.learn(root, [2, 0], [7, 5], 41)).toBe(true);
    expect(decisions.find(root, [5, 999, 7], [])).toBe(41);
    expect(decisions.find(root, [6, 6, 7], [])).toBe(UNKNOWN);
  });

  it('a decision diagram caches a result that reads nothing', () => {
    const decisions = new Decisions(1);
    const root = decisions.add();
    expect(decisions.learn(root, [], [], 0)).toBe(true);
    expect(decisions.find(root, [1], [])).toBe(0);
  });

  it('a decision diagram can read a second row', () => {
    const decisions = new Decisions(2);
    const root = decisions.add();
    decisions.learn(root, [1, 2], [8, 9], 3);
    expect(decisions.find(root, [0, 8], [9, 0])).toBe(3);
    expect(decisions.find(root, [0, 8], [8, 0])).toBe(UNKNOWN);
  });

  it.each([
    { what: 'reads another part after the same values', parts: [0, 2], found: [1, 3], answer: 1 },
    { what: 'returns a different result', parts: [0, 1], found: [1, 2], answer: 2 },
    { what: 'reads fewer parts', parts: [0], found: [1], answer: 1 },
    { what: 'reads more parts', parts: [0, 1, 2], found: [1, 2, 3], answer: 1 },
  ])('a decision diagram detects an inconsistent computation that $what', ({ parts, found, answer }) => {
    const decisions = new Decisions(3);
    const root = decisions.add();
    expect(decisions.learn(root, [0, 1], [1, 2], 1)).toBe(true);
    expect(decisions.learn(root, parts, found, answer)).toBe(false);
  });

  it('forgetting one root keeps the others', () => {
    const decisions = new Decisions(1);
    const first = decisions.add();
    const second = decisions.add();
    decisions.learn(first, [0], [4], 1);
    decisions.learn(second, [0], [4], 2);
    decisions.forget(first);
    expect(decisions.find(first, [4], [])).toBe(UNKNOWN);
    expect(decisions.find(second, [4], [])).toBe(2);
  });

  it('a large decision diagram agrees with the function it learned', () => {
    const random = seededRandom(5);
    const number = (): number => Math.floor(random() * 40);
    // Looks at part 1, or at parts 0 and 2, as part 3 says.
    const run = (row: readonly number[]): { parts: number[]; answer: number } => {
      const [a = 0, b = 0, c = 0, d = 0] = row;
      return d % 3 === 0 ? { parts: [3, 1], answer: b } : { parts: [3, 0, 2], answer: a * 100 + c };
    };
    const decisions = new Decisions(4);
    const root = decisions.add();
    let found = 0;
    for (let i = 0; i < 30_000; i += 1) {
      const row = [number(), number(), number(), number()];
      const { parts, answer } = run(row);
      const known = decisions.find(root, row, []);
      if (known === UNKNOWN)
        expect(
          decisions.learn(
            root,
            parts,
            parts.map((part) => row[part] as number),
            answer,
          ),
        ).toBe(true);
      else {
        found += 1;
        expect(known).toBe(answer);
      }
    }
    expect(found).toBeGreaterThan(5000);
  });
});
