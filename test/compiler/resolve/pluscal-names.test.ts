import { describe, expect, it } from 'vitest';
import { labelsIn } from '../../../compiler/resolve/labels.ts';
import { codes, meanings, moduleOf, resolve } from './helpers.ts';

const clashing = (after: string): string =>
  moduleOf(`(* --algorithm A
variables g = 0;
procedure P(n) variables k = 0; begin a: k := n; return; end procedure;
procedure Q(n) variables k = 0; begin b: k := n; return; end procedure;
process one \\in {1} variables i = 0; begin a: i := 1; goto a; end process;
process two \\in {2} variables i = 0; begin a: i := 2; goto a; end process;
process g2 \\in {3} variables i = 0; begin c: i := 3; end process;
end algorithm *)
${after}`);

describe('names shared by several PlusCal bodies', () => {
  it('clashing locals get a suffix from their body, and the last keeps its name', () => {
    const resolved = resolve(clashing('Inv == ‹i_›[1] = 0 /\\ ‹i_t›[2] = 0 /\\ ‹i›[3] = 0'));
    expect(codes(resolved.diagnostics)).toEqual([]);
    expect(meanings(resolved)).toEqual(['variable i_ 7:31', 'variable i_t 8:31', 'variable i 9:30']);
  });

  it('procedure parameters and variables are disambiguated too', () => {
    const resolved = resolve(clashing('Inv == ‹n_›[1] = 0 /\\ ‹n›[2] = ‹k_›[1] /\\ ‹k›[1] = 1'));
    expect(codes(resolved.diagnostics)).toEqual([]);
    expect(meanings(resolved)).toEqual([
      'archetypeParameter n_ 5:13',
      'archetypeParameter n 6:13',
      'variable k_ 5:26',
      'variable k 6:26',
    ]);
  });

  it('a global variable keeps its name', () => {
    const hiding = clashing('Inv == ‹g› = ‹g_›[3]').replace('i = 0; begin c', 'g = 1; begin c');
    const resolved = resolve(hiding.replace('c: i := 3', 'c: g := 3'));
    expect(codes(resolved.diagnostics)).toEqual(['MP908 «g»']);
    expect(meanings(resolved)).toEqual(['variable g 4:11', 'variable g_ 9:30']);
  });

  it('clashing labels are renamed together with their gotos', () => {
    const { spec, diagnostics } = resolve(clashing('Steps == a_(1) \\/ a_o(1) \\/ a(2) \\/ b(1)'));
    expect(codes(diagnostics)).toEqual([]);
    const bodies = [...(spec.algorithm?.procedures ?? []), ...(spec.algorithm?.processes ?? [])];
    expect(bodies.map(({ body }) => labelsIn(body).map(({ text }) => text))).toEqual([
      ['a_'],
      ['b'],
      ['a_o'],
      ['a'],
      ['c'],
    ]);
    const gotos = bodies.flatMap(({ body }) =>
      body.flatMap((one) => (one.kind === 'goto' ? [one.target.text] : [])),
    );
    expect(gotos).toEqual(['a_o', 'a']);
  });

  it('each body still refers to its own locals', () => {
    const resolved = resolve(
      moduleOf(
        '(* --algorithm A\nprocess p \\in {1} variables i = 0; begin a: ‹i› := 1; end process;\nprocess q \\in {2} variables i = 0; begin b: ‹i› := ‹i_›; end process;\nend algorithm *)',
      ),
    );
    expect(codes(resolved.diagnostics)).toEqual([]);
    expect(meanings(resolved)).toEqual(['variable i_ 4:29', 'variable i 5:29', 'variable i_ 4:29']);
  });
});
