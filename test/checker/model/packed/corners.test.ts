import { afterEach, describe, expect, it, vi } from 'vitest';
import { setOutputHook } from '../../../../runtime/tla/index.ts';
import { walkBoth } from '../rows/same-walk.ts';
import { explore, modelOf } from '../specs.ts';
import { cornerSpecs, withValue } from './corner-specs.ts';

describe('packed code matches the generated code', () => {
  it.each(Object.entries(cornerSpecs))('on %s', (_, texts) => {
    const plain = modelOf({ ...texts, tuning: { packs: false, remembers: false } });
    const walk = vi.fn(() => walkBoth(modelOf(texts), plain, texts.modules === undefined ? 60 : 9).states);
    expect(walk).not.toThrow();
    expect(walk.mock.results[0]?.value).toBeGreaterThan(8);
  });
});

describe('packed code prints the same lines as the generated code', () => {
  afterEach(() => setOutputHook(undefined));

  it.each([
    ['a constant that prints', 'C', 'C == Print("c", 1)', 1],
    [
      'a constant that is never needed',
      'R(x, C)',
      'C == Print("c", 1) RECURSIVE R(_, _) R(n, a) == IF n >= 0 THEN 1 ELSE R(n + 1, a) + a',
      0,
    ],
    [
      'a constant set that prints at each test',
      'IF 1 \\in S THEN 0 ELSE 1',
      'S == {i \\in Nat : PrintT(i)}',
      9,
    ],
  ])('for %s', (_, expression, definitions, count) => {
    const [packed, plain] = [true, false].map((packs) => {
      const lines: string[] = [];
      setOutputHook((line) => lines.push(line));
      explore(modelOf({ ...withValue(expression, definitions), tuning: { packs, remembers: packs } }));
      return lines;
    });
    expect(packed).toEqual(plain);
    expect(packed).toHaveLength(count);
  });
});
