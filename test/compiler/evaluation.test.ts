import { describe, expect, it } from 'vitest';
import { compileExpression } from '../../compiler/evaluation.ts';
import { Source } from '../../compiler/source/index.ts';

const spec = new Source(
  'Test.tla',
  `---- MODULE Test ----
EXTENDS Naturals
CONSTANTS N, Op(_)
VARIABLE v
Def == N + 1
Uses == Def * 2
State == v + 1
Two(x, y) == x + y
F[x \\in 1..2] == x
====
`,
);

const compiled = (text: string, given: readonly string[]): ReturnType<typeof compileExpression> =>
  compileExpression(new Source('expression', text), { spec, given, findModule: () => undefined });

/** The diagnostics, as `CODE message`. */
const problems = (given: readonly string[]): readonly string[] =>
  compiled('N', given).diagnostics.map(({ code, message }) => `${code} ${message}`);

describe('a name that is given a value', () => {
  const constantsOf = (text: string, given: readonly string[]): readonly string[] | undefined =>
    compiled(text, given).value?.constants.map(({ name }) => name);

  it('a constant is required whether or not it is listed as given', () => {
    expect(constantsOf('Uses + N', ['N'])).toEqual(['N']);
    expect(constantsOf('Uses + N', [])).toEqual(['N']);
  });

  it('an overridden definition becomes a constant everywhere', () => {
    expect(constantsOf('Uses', ['N', 'Def'])).toEqual(['Def']);
  });

  it('an overridden state-level definition can be evaluated', () => {
    expect(compiled('State', []).diagnostics.map(({ code }) => code)).toEqual(['MP801']);
    expect(constantsOf('State', ['State'])).toEqual(['State']);
  });

  it('an unknown name cannot be set, except defaultInitValue', () => {
    expect(problems(['defaultInitValue', 'Nope'])).toEqual([
      'MP201 The spec has no constant or definition Nope.',
    ]);
  });

  it('a configuration cannot change defaultInitValue', () => {
    const span = { source: spec, start: 0, end: 0 };
    const codesFor = (value: string): readonly string[] =>
      compileExpression(new Source('expression', '1'), {
        findModule: () => undefined,
        defaultInitValue: 'default',
        constants: {
          values: [{ name: { text: 'defaultInitValue', span }, value, module: undefined, span }],
          replacements: [],
        },
      }).diagnostics.map(({ code }) => code);
    expect(codesFor('default')).toEqual([]);
    expect(codesFor('other')).toEqual(['MP110']);
  });

  it('a definition with parameters can be given a value, as in TLC, but a constant with parameters cannot', () => {
    expect(problems(['Op', 'Two'])).toEqual(['MP110 Op takes 1 argument, so it cannot have a value.']);
  });

  it('a function definition can be given a value', () => {
    expect(constantsOf('F[1]', ['F'])).toEqual(['F']);
  });
});
