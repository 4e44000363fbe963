import { describe, expect, it } from 'vitest';
import { except, interval, makeFunction, makeTupleFrom, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { parseTlaValue } from '../../../runtime/tla/parse.ts';
import { VariableText, digestOf } from '../../../runtime/tracing/index.ts';

function logged(variable: VariableText, value: Value, mayBeInput: boolean): unknown {
  const text = variable.format({ kind: mayBeInput ? 'input' : 'read', variable, indices: [], value });
  return (JSON.parse(text) as unknown[])[3];
}

describe('a logged value', () => {
  it.each([
    '<<-3, 0, 10, 2147483647, 9007199254740991>>',
    String.raw`"a\"b\\c\nü"`,
    '<<>>',
    '[a |-> <<1, {TRUE}>>, b |-> m]',
    '("no name" :> 1)',
    '(0 :> "x")',
  ])('reads back as %s', (text) => {
    const value = parseTlaValue(text);
    const variable = new VariableText('A.x');
    for (let repetition = 0; repetition < 8; repetition += 1)
      expect(logged(variable, value, false)).toBe(toTlaString(value));
  });

  it('has the same digest however a large function was built', () => {
    const built = except(
      makeFunction(interval(0, 200), () => 0),
      100,
      1,
    );
    expect(digestOf(built)).toBe(digestOf(makeFunction(interval(0, 200), (key) => (key === 100 ? 1 : 0))));
    expect(digestOf(built)).not.toBe(digestOf(except(built, 100, 2)));
  });

  it('becomes a digest after 256 identical reads, unless it is short', () => {
    const reads = (value: Value): unknown[] => {
      const variable = new VariableText('A.x');
      return Array.from({ length: 257 }, () => logged(variable, value, false)).slice(-2);
    };
    const text = 'x'.repeat(100);
    expect(reads(text)).toEqual([toTlaString(text), digestOf(text)]);
    expect(reads(7)).toEqual(['7', '7']);
  });

  it('is a digest if it is long, except at the first read of an input', () => {
    const long = makeTupleFrom(Array.from({ length: 500 }, (_, index) => index));
    const input = new VariableText('A.x');
    expect([logged(input, long, true), logged(input, long, true)]).toEqual([
      toTlaString(long),
      digestOf(long),
    ]);
    expect(logged(new VariableText('A.x'), long, false)).toBe(digestOf(parseTlaValue(toTlaString(long))));
  });
});
