import { describe, expect, it } from 'vitest';
import { DirectCache } from '../../../../checker/model/words/direct-cache.ts';
import type { ExpressionCache } from '../../../../checker/model/words/expression-cache.ts';
import { Heap } from '../../../../checker/model/words/heap.ts';
import { StackedCache } from '../../../../checker/model/words/stacked-cache.ts';
import { ABSENT } from '../../../../checker/model/words/word.ts';
import { Random } from '../../../../checker/model/index.ts';

const GAIN = 30;
const WIDTH = 5;

/** Uses a cache as packed code does. The value of each key is its double. */
interface User {
  readonly cache: ExpressionCache;
  /** Returns true for a hit. */
  ask(key: number): boolean;
}

function directUser(): User {
  const cache = new DirectCache(new Heap(), GAIN);
  const ask = (key: number): boolean => {
    const value = cache.get(key >> 8, key & 255, 7);
    if (value === ABSENT) cache.set(key >> 8, key & 255, 7, 2 * key);
    else if (value !== 2 * key) throw new Error(`${key} has the value ${value}`);
    return value !== ABSENT;
  };
  return { cache, ask };
}

function stackedUser(): User {
  const heap = new Heap();
  const cache = new StackedCache(heap, WIDTH, GAIN);
  const ask = (key: number): boolean => {
    if (cache.skips()) return false;
    const start = heap.top;
    for (const word of [1, key >> 8, 2, 3, key & 255]) heap.push(word);
    const value = cache.find(heap, start);
    if (value === ABSENT) cache.store(heap, start, 2 * key);
    else if (value !== 2 * key) throw new Error(`${key} has the value ${value}`);
    if (heap.top !== start) throw new Error('the keys are still on the stack');
    return value !== ABSENT;
  };
  return { cache, ask };
}

/** The share of hits, and the most memory that the cache took. */
function run(
  { cache, ask }: User,
  count: number,
  keyAt: (index: number) => number,
): { hits: number; bytes: number } {
  let hits = 0;
  let bytes = 0;
  for (let index = 0; index < count; index += 1) {
    if (ask(keyAt(index))) hits += 1;
    bytes = Math.max(bytes, cache.bytes);
  }
  return { hits: hits / count, bytes };
}

describe.each([
  ['few', directUser],
  ['many', stackedUser],
])('a cache with %s keys', (_, newUser) => {
  it('grows while its keys come back', () => {
    const random = new Random(1);
    expect(run(newUser(), 400_000, () => random.below(20_000)).hits).toBeGreaterThan(0.94);
  });

  it('stays small if only recent keys come back, and keeps those hits', () => {
    const { hits, bytes } = run(newUser(), 400_000, (index) => index >> 1);
    expect(hits).toBeGreaterThan(0.49);
    expect(bytes).toBeLessThan(100_000);
  });

  it('rests if no key comes back, and tries again later', () => {
    const user = newUser();
    expect(run(user, 100_000, (index) => index).bytes).toBeLessThan(100_000);
    expect(run(user, 2000, (index) => index % 1000).hits).toBeLessThan(0.2);
    expect(run(user, 1_000_000, (index) => index % 1000).hits).toBeGreaterThan(0.9);
  });
});
