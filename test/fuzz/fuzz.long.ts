import { describe, expect, it } from 'vitest';
import { seededRandom } from '../seeded-random.ts';
import { inputOf, problemOf } from './campaign.ts';
import { corpus } from './corpus.ts';
import { mutated, mutatedBy, mutationNames, wordsOf } from './mutate.ts';
import { subjects } from './subjects.ts';

/** A short run of `make fuzz`. It has no time limit per input, since timing depends on the machine's load. */
const count = 400;

const seeds = await corpus();
const inputs = Array.from({ length: count }, (_, index) => inputOf(index + 1, seeds));

describe('a mutated input', () => {
  it(`gives a result or diagnostics, never an exception (${count} inputs)`, async () => {
    const problems: { readonly seed: number; readonly what: string | undefined }[] = [];
    for (const [index, input] of inputs.entries())
      problems.push({ seed: index + 1, what: await problemOf(input) });
    expect(problems.filter(({ what }) => what !== undefined)).toEqual([]);
  });

  it('the inputs cover every subject', () => {
    expect(new Set(inputs.map(({ subject }) => subject))).toEqual(new Set(Object.keys(subjects)));
  });

  it('the same seed gives the same input', () => {
    expect(inputOf(7, seeds)).toEqual(inputOf(7, seeds));
  });
});

describe('a mutation', () => {
  const words = wordsOf('Next == /\\ x = 1\n        /\\ y = (2 + z)');
  const other = wordsOf('Init == <<x, y>> \\in S');

  it.each(mutationNames)('changes most texts: %s', (name) => {
    const changed = Array.from({ length: 20 }, (_, seed) =>
      mutatedBy(name, words, other, seededRandom(seed)),
    );
    expect(changed.filter((text) => text !== words.join('')).length).toBeGreaterThan(10);
  });

  it('accepts empty texts', () => {
    for (const name of mutationNames)
      for (let seed = 0; seed < 5; seed++)
        expect(typeof mutatedBy(name, [], [], seededRandom(seed))).toBe('string');
  });

  it('does not modify its input', () => {
    const before = [...words];
    mutated(words, other, seededRandom(3));
    expect(words).toEqual(before);
  });
});
