import { expect, it } from 'vitest';
import { validateRun } from '../../../../checker/index.ts';
import { parsed, specOf } from '../mail.ts';
import { jsonLines } from '../review.ts';

/** The result for a run that reads `value` from an element. */
function resultOf(macro: string, initial: string, indices: readonly string[], value: string): string {
  const blanks = '[_]'.repeat(indices.length);
  const spec = specOf(
    'maps',
    `---- MODULE maps ----
EXTENDS Resources
(* --mpcal maps {
  archetype A(ref r${blanks}) variables x; { a: x := r[${indices.join('][')}]; }
  variables v = ${initial};
  process (P = 1) == instance A(ref v${blanks}) mapping v${blanks} via ${macro};
} *)
====`,
  );
  const context = 'A(1)@a';
  const lines = [
    { format: 'mpcal-trace', version: 1, context, origin: 0, start: 0, constants: {} },
    {
      label: 'A.a',
      next: 'A.Done',
      choices: [],
      accesses: [['read', 'A.r', indices, value]],
      clock: { [context]: 1 },
      end: 1,
    },
  ];
  return validateRun(spec, parsed([['a.log', jsonLines(lines)]])).result;
}

it.each([
  ['<<>>', ['7']],
  ['<<>>', ['7', '8']],
  ['<<<<NewTimer>>>>', ['7', '8']],
])('the timers %s get the element %j that the run uses', (initial, indices) => {
  expect(resultOf('Timer', initial, indices, 'FALSE')).toBe('conforms');
});

it('an unknown index of any other map is a mismatch', () => {
  expect(['2', '3'].map((index) => resultOf('SharedVariable', '<<0, 0>>', [index], '0'))).toEqual([
    'conforms',
    'differs',
  ]);
});
