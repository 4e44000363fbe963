import { describe, expect, it } from 'vitest';
import { makeTupleFrom, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { parseTlaValue } from '../../../runtime/tla/parse.ts';
import { VariableText, digestOf } from '../../../runtime/tracing/index.ts';

function logged(variable: VariableText, value: Value, mayBeInput: boolean): unknown {
  return (JSON.parse(`[${variable.of([], value, mayBeInput)}`) as unknown[])[2];
}

describe('a logged value', () => {
  it.each([
    '-3',
    String.raw`"a\"b\\c\nü"`,
    '<<>>',
    '[a |-> <<1, {TRUE}>>, b |-> m]',
    '("no name" :> 1)',
    '(0 :> "x")',
  ])('reads back as %s', (text) => {
    const value = parseTlaValue(text);
    expect(logged(new VariableText('A.x'), value, false)).toBe(toTlaString(value));
  });

  it('is a digest if it is long, except at the first read of an input', () => {
    const long = makeTupleFrom(Array.from({ length: 500 }, (_, place) => place));
    const input = new VariableText('A.x');
    expect([logged(input, long, true), logged(input, long, true)]).toEqual([
      toTlaString(long),
      digestOf(long),
    ]);
    expect(logged(new VariableText('A.x'), long, false)).toBe(digestOf(parseTlaValue(toTlaString(long))));
  });
});
