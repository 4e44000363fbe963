import { describe, expect, it } from 'vitest';
import { resolveExpression } from '../../../compiler/resolve/index.ts';
import { Source } from '../../../compiler/source/index.ts';
import { parseExpression } from '../../../compiler/syntax/index.ts';
import { codes } from './helpers.ts';

function problems(text: string, modules: readonly string[]): readonly string[] {
  const parsed = parseExpression(new Source('expression', text));
  return codes([...parsed.diagnostics, ...resolveExpression(parsed.value, modules).diagnostics]);
}

describe('standalone expressions', () => {
  it('an expression can use the given modules', () => {
    expect(problems('Len(<<1>>) + 1', ['Naturals', 'Sequences'])).toEqual([]);
  });

  it('an expression cannot use other modules', () => {
    expect(problems('Len(<<1>>)', ['Naturals'])).toEqual(['MP201 «Len»']);
  });

  it('an expression can define its own operators', () => {
    expect(problems('LET f(x) == x + 1 IN f(f(3))', ['Naturals'])).toEqual([]);
  });

  it('an expression can reuse a name of a community module, but not of a core module', () => {
    expect(problems('LET Max(a, b) == a IN Max(1, 2)', ['FiniteSetsExt'])).toEqual([]);
    expect(problems('LET Len(a, b) == a IN 1', ['Sequences'])).toEqual(['MP203 «Len»']);
  });

  it('an unknown module is reported', () => {
    expect(problems('1', ['Naturalz'])[0]).toMatch(/^MP204/);
  });
});
