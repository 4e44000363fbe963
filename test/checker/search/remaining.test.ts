import { describe, expect, it } from 'vitest';
import { Search } from '../../../checker/search/index.ts';
import type { SearchOptions } from '../../../checker/search/index.ts';
import { counter, lattice, toyModel } from '../toy-models.ts';
import type { Toy } from '../toy-models.ts';

/** Records the depth before each expansion, with the actual and the estimated number of remaining states. */
function foreseen(
  toy: Toy,
  options: SearchOptions = {},
): readonly { readonly depth: number; readonly left: number; readonly thought: number | undefined }[] {
  const search = new Search(toyModel(toy), options);
  const seen: { depth: number; expanded: number; thought: number | undefined }[] = [];
  while (!search.advance(1)) {
    const { level: depth } = search;
    const { distinct, queued, left } = search.progress;
    seen.push({ depth, expanded: distinct - queued, thought: left });
  }
  const { distinct, queued } = search.progress;
  return seen.map(({ depth, expanded, thought }) => ({ depth, left: distinct - queued - expanded, thought }));
}

describe('the estimate of remaining states', () => {
  it('the estimate is within a tenth on a lattice once levels shrink steadily', () => {
    const seen = foreseen(lattice(5, 5));
    const told = seen.filter(({ thought }) => thought !== undefined);
    // Levels 13 and 14 are the largest. A forecast needs three sizes, and two more to confirm it.
    expect(told[0]?.depth).toBe(18);
    for (const { left, thought = 0 } of told) expect(Math.abs(thought - left)).toBeLessThan(5 + left / 10);
  });

  it('there is no estimate until levels shrink', () => {
    expect(foreseen(counter(50)).every(({ thought }) => thought === undefined)).toBe(true);
    const growing = foreseen(lattice(5, 5)).filter(({ depth }) => depth < 14);
    expect(growing.every(({ thought }) => thought === undefined)).toBe(true);
  });

  it('the estimate is exact on the last level before the depth limit', () => {
    const toy = lattice(4, 6);
    const seen = foreseen(toy, { maximumDepth: 8 });
    const last = seen.filter(({ depth }) => depth === 7);
    expect(last.length).toBeGreaterThan(80);
    // The states at the bound are taken from the queue without being expanded.
    const bound = seen.filter(({ depth }) => depth === 8).length;
    for (const { left, thought } of last) expect(thought).toBe(left - bound);
    expect(seen.at(-1)).toMatchObject({ depth: 8, thought: 0 });
    expect(seen.every(({ depth, thought }) => depth >= 7 || thought === undefined)).toBe(true);
  });

  it('there is no estimate for a depth-first search or one that keeps the graph', () => {
    for (const options of [{ order: 'depth-first' }, { recordGraph: true }] as const)
      expect(foreseen(lattice(5, 5), options).every(({ thought }) => thought === undefined)).toBe(true);
  });
});
