import { describe, expect, it } from 'vitest';
import { parseConfig, withConstants } from '../../../checker/config/index.ts';
import { Source } from '../../../compiler/index.ts';

const text = `\\* Max = 7 is too much
CONSTANTS
  Max = 3
  Nodes = {n1, n2}
  Twice <- Double
INVARIANT Inv`;

const overridden = (...constants: readonly string[]): string =>
  withConstants(new Source('Spec.cfg', text), constants);

describe('overriding constants in a configuration', () => {
  it('without overrides the text is unchanged', () => {
    expect(overridden()).toBe(text);
  });

  it('an existing constant is replaced in place', () => {
    expect(overridden('Max=4', 'Twice = 2')).toBe(
      text.replace('Max = 3', 'Max=4').replace('Twice <- Double', 'Twice = 2'),
    );
  });

  it('a new constant is appended', () => {
    expect(overridden('Min <- Zero')).toBe(`${text}\nCONSTANT Min <- Zero`);
  });

  it('the last override of a constant wins', () => {
    expect(overridden('Max=4', 'Max = 5')).toBe(text.replace('Max = 3', 'Max = 5'));
    const twice = new Source('Spec.cfg', 'CONSTANT Max = 1\nCONSTANT Max <- [M] Other\nINVARIANT Inv');
    const { value, diagnostics } = parseConfig(new Source('New.cfg', withConstants(twice, ['Max = 2'])));
    expect(diagnostics).toEqual([]);
    expect([value.values.length, value.replacements.length]).toEqual([1, 0]);
  });
});
