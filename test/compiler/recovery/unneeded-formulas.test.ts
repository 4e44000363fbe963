import { describe, expect, it } from 'vitest';
import { compile } from '../../../compiler/compile.ts';
import { Source } from '../../../compiler/source/index.ts';

/** Compiles a block. Returns its diagnostics as `severity CODE marked text`, and the exported functions. */
function compiled(
  after: string,
  body = 'a: out := 1',
  { before = '', define = '' } = {},
): { readonly found: readonly string[]; readonly exported: readonly string[] } {
  const text = `---- MODULE Test ----
EXTENDS Naturals
${before}
(* --mpcal Test {
archetype A(ref out) { ${body} }
define { ${define} }
variables x = 0;
process (P = 1) == instance A(ref x);
} *)
${after}
====
`;
  const { value, diagnostics } = compile(new Source('Test.tla', text), {
    fileName: 'Test.ts',
    findModule: () => undefined,
  });
  return {
    found: diagnostics.map(
      ({ severity, code, span }) => `${severity} ${code} ${text.slice(span.start, span.end)}`,
    ),
    exported: [...(value?.typescript ?? '').matchAll(/^export function (?!model\b)(\w+)/gm)]
      .map(([, name]) => name ?? '')
      .sort(),
  };
}

describe('compiling drops faulty formulas', () => {
  it('a faulty formula and its users are dropped with a warning', () => {
    expect(compiled('Good(n) == n + 1\nBad == y = 0\nWorse(n) == n + Bad\nLast(n) == Good(n)')).toEqual({
      found: ['warning MP201 y'],
      exported: ['good', 'last', 'newA'],
    });
  });

  it('a formula with a syntax error is dropped', () => {
    expect(compiled('Good(n) == n\nBad == (1 +\nLast(n) == Good(n)')).toEqual({
      found: ['warning MP103 +'],
      exported: ['good', 'last', 'newA'],
    });
  });

  it('faulty formulas are dropped above the algorithm and in its define section', () => {
    const beside = { before: 'Good == 1\nBad == y\nASSUME Bad = 1', define: 'Worse == z' };
    expect(compiled('', 'a: out := Good', beside)).toEqual({
      found: ['warning MP201 y', 'warning MP201 z'],
      exported: ['good', 'newA'],
    });
  });

  it('a faulty formula that the algorithm needs is an error', () => {
    const beside = { before: 'Bad == y', define: 'Worse == Bad' };
    expect(compiled('', 'a: out := Worse', beside)).toEqual({ found: ['error MP201 y'], exported: [] });
  });

  it('a duplicate definition above the algorithm is an error', () => {
    expect(compiled('', 'a: out := 3', { before: 'Nat == 1' })).toEqual({
      found: ['error MP203 Nat'],
      exported: [],
    });
  });

  it('nothing is dropped if the algorithm has errors too', () => {
    expect(compiled('Bad == y = 0', 'a: out := z')).toEqual({
      found: ['error MP201 z', 'error MP201 y'],
      exported: [],
    });
  });
});

it.each(['\\* BEGIN TRANSLATION', '\\* END TRANSLATION', '\\* BEGIN PLUSCAL TRANSLATION'])(
  'a marker without its counterpart is a warning beside an algorithm: %s',
  (marker) => {
    expect(compiled(`${marker}\nGood(n) == n`)).toEqual({
      found: [`warning MP107 ${marker}`],
      exported: ['good', 'newA'],
    });
  },
);
