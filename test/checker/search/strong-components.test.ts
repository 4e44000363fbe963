import { expect, it } from 'vitest';
import { Random } from '../../../checker/model/index.ts';
import { strongComponents } from '../../../checker/search/strong-components.ts';

it.each([1, 2, 3, 4, 5])('groups the nodes that reach each other, with the seed %i', (seed) => {
  const random = new Random(seed);
  const nodes = Array.from({ length: 40 }, (_, node) => node);
  const successors = nodes.map(() =>
    Array.from({ length: random.below(4) }, () => random.below(nodes.length)),
  );
  const reached = nodes.map((node) => {
    const found = new Set([node]);
    for (const one of found) for (const next of successors[one] ?? []) found.add(next);
    return found;
  });
  const expected = nodes.map((node) =>
    nodes.filter((other) => reached[node]?.has(other) && reached[other]?.has(node)),
  );
  const components = [...strongComponents(nodes.length, (node) => successors[node] ?? [])];
  expect(components.map((component) => component.toSorted((a, b) => a - b).join()).sort()).toEqual(
    [...new Set(expected.map((component) => component.join()))].sort(),
  );
});

it('follows a cycle that is longer than the stack is deep', () => {
  const length = 200_000;
  const components = [...strongComponents(length, (node) => [(node + 1) % length])];
  expect(components.map((component) => component.length)).toEqual([length]);
});
