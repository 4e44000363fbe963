import { expect, it } from 'vitest';
import { columns, folded } from '../../../checker/trace/fold.ts';

it('a value that fits on a line is not wrapped', () => {
  expect(folded('<<1, 2, 3>>', 10)).toBe('<<1, 2, 3>>');
});

it('each long element gets its own line, aligned with the first', () => {
  const entry = '[term |-> 1, command |-> "put, get or {"]';
  expect(`log = ${folded(`<<${entry}, ${entry}>>`, 6)}`).toBe(`log = << ${entry},\n         ${entry} >>`);
});

it('short elements share lines within the width', () => {
  const text = folded(`{${Array.from({ length: 60 }, (_, i) => String(i)).join(', ')}}`, 8);
  expect(text.split('\n').every((line) => line.length <= columns)).toBe(true);
  expect(text.split('\n')).toHaveLength(4);
});

it('values inside functions and records are wrapped', () => {
  const set = `{${'"abcdefgh", '.repeat(9)}"z"}`;
  expect(folded(`(1 :> [names |-> ${set}, size |-> 10] @@ 2 :> [names |-> {}, size |-> 0])`, 6)).toBe(
    [
      '( 1 :> [ names |-> { "abcdefgh", "abcdefgh", "abcdefgh", "abcdefgh",',
      '                           "abcdefgh", "abcdefgh", "abcdefgh", "abcdefgh",',
      '                           "abcdefgh", "z" },',
      '               size |-> 10 ] @@',
      '        2 :> [names |-> {}, size |-> 0] )',
    ].join('\n'),
  );
});
