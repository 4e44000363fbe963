import { describe, expect, test } from 'vitest';
import { sameTree } from '../../../compiler/print/same-tree.ts';
import { module } from '../syntax/helpers.ts';

const inAlgorithm = (statements: string): string => `(* --algorithm A { { ${statements} } } *)`;

describe("the formatter's proof", () => {
  test.each([
    ['A == 1+2', '\n\nA   ==  1 + 2 \\* three'],
    ['A == /\\ a\n     /\\ b', 'A ==\n  /\\ a\n  /\\ b'],
    ['\\* BEGIN TRANSLATION\n\\* END TRANSLATION', '\n\\* BEGIN TRANSLATION\n\\* END TRANSLATION'],
    [
      '\\* BEGIN PLUSCAL TRANSLATION\n\\* END PLUSCAL TRANSLATION',
      '\n\\* BEGIN PLUSCAL TRANSLATION\n\\* END PLUSCAL TRANSLATION',
    ],
    [inAlgorithm('a:x:=1'), inAlgorithm('\na:\n  x := 1;\n')],
  ])('accepts %j as %j', (before, after) => {
    expect(sameTree(module(before), module(after))).toBe(true);
  });

  test.each([
    ['A == 1', 'B == 1'],
    ['A == 1', 'A == 2'],
    ['A == a + b', 'A == a - b'],
    ['A == <<1>>', 'A == <<1, 1>>'],
    ['A == <<1>>', 'A == {1}'],
    ['A == /\\ a\n     /\\ b \\/ c', 'A == /\\ a\n     /\\ b\n  \\/ c'],
    [inAlgorithm('a: skip'), inAlgorithm('skip')],
    [inAlgorithm('a: skip'), inAlgorithm('a:+ skip')],
    [inAlgorithm('if (a) { skip }; skip'), inAlgorithm('if (a) { skip; skip }')],
  ])('tells %j from %j', (one, other) => {
    expect([sameTree(module(one), module(other)), sameTree(module(other), module(one))]).toEqual([
      false,
      false,
    ]);
  });
});
