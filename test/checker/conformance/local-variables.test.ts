import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../checker/index.ts';
import { logsOf } from './log-lines.ts';
import { parsed, specOf } from './mail.ts';
import { end, recordings } from './recordings.ts';

describe("a procedure call in PGo's log", () => {
  const spec = specOf(
    'calls',
    `---- MODULE calls ----
EXTENDS Naturals
(* --mpcal calls {
  procedure inner(ref cell, amount) { add: cell := cell + amount; leave: return }
  procedure outer(ref target) { pass: call inner(ref target, 2); back: return }
  archetype A(ref x, ref y) variables n = 0; { start: n := 1; call outer(ref x); finish: skip }
  variables first = 0, second = 0;
  process (P = 1) == instance A(ref first, ref second);
} *)
====`,
  );
  const stack = 'write stack = <<>>';

  function resultOf({ target = 'x', amount = 2, sum = 2, old = 0 }): string {
    const [text = ''] = logsOf([
      {
        of: 'A(1)',
        step: 'start -> outer.pass',
        does: ['write n = 1', stack, `write outer.target = "&A.${target}"`],
      },
      {
        of: 'A(1)',
        step: 'outer.pass -> inner.add',
        does: [stack, 'write inner.cell = "outer.target"', `write inner.amount = ${amount}`],
      },
      {
        of: 'A(1)',
        step: 'inner.add -> inner.leave',
        does: ['read inner.cell = 0', 'read inner.amount = 2', `write inner.cell = ${sum}`],
      },
    ]).values();
    const log = text
      .replaceAll('"stack","prefix":"A"', '".stack","prefix":""')
      .replace('"value":"1"', `"value":"1","oldValue":"${old}"`);
    return validateRun(spec, parsed([['a.log', log]])).result;
  }

  it('conforms if it passes a reference on to another procedure', () => {
    expect(resultOf({})).toBe('conforms');
  });

  it.each([
    ['reference', { target: 'y' }],
    ['argument', { amount: 3 }],
    ['result', { sum: 3 }],
    ['former value of a local', { old: 5 }],
  ])('is rejected with a wrong %s', (_, change) => {
    expect(resultOf(change)).toBe('differs');
  });
});

it('the initial values of an instance come from the log only if one reads a resource', () => {
  const resultsWith = (initial: string): string[] => {
    const spec = specOf(
      'starts',
      `---- MODULE starts ----
(* --mpcal starts {
  archetype A(ref x) variables n = ${initial}; { show: x := n }
  variables shared = 0;
  process (P \\in {1}) == instance A(ref shared);
} *)
====`,
    );
    const header = { node: 'a', durable: true, instance: true, fresh: true, shared: ['A.x'] };
    return [7, 0].map((shown) => {
      const lines = [{ locals: { 'A.n': '7' } }, `show -> Done: write x = ${shown}`, end];
      return validateRun(spec, recordings([{ of: 'A(1)@a_s1', header, lines }])).result;
    });
  };
  expect(resultsWith('x')).toEqual(['conforms', 'differs']);
  expect(resultsWith('0')).toEqual(['differs', 'differs']);
});
