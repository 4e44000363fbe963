import { expect, it } from 'vitest';
import { Source, check } from '../../../compiler/internals.ts';

it.each([
  'for (s \\in S) { x := s }',
  'for (s \\in S)\n{ x := s }',
  'for s \\in S do x := s end for;',
  'forEach (s in S) x := s',
])('a loop over a set gets its PlusCal form as a hint: %j', (loop) => {
  const text = `---- MODULE M ----\nS == {1}\n(* --algorithm M { variables x = 0; {\na: ${loop}\n} } *)\n====`;
  const { diagnostics } = check(new Source('M.tla', text), { findModule: () => undefined });
  expect(diagnostics.map(({ hint }) => hint)).toEqual([expect.stringContaining('with (s \\in rest)')]);
});
