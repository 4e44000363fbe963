import { describe, expect, it } from 'vitest';
import { check, compile, formatSpec, pluscalOf, Source } from '../../../compiler/index.ts';
import { mpcal } from '../resolve/helpers.ts';
import { listed } from './helpers.ts';

const alone = { findModule: () => undefined };
const allow = '\\* mpcal-ts-allow';

function problemsOf(text: string): readonly string[] {
  return listed(check(new Source('Test.tla', text), alone).diagnostics);
}

function codesOf(block: string): readonly string[] {
  return problemsOf(mpcal(block)).map((problem) => problem.slice(0, 5));
}

const unused = 'archetype A(ref n,\n  limit) { a: n := 1; }';
const allowed = mpcal(
  `${allow} MP901: the host binds limit\n${unused}\nprocess (P = 1) == instance A(0, 1);`,
);

describe('an mpcal-ts-allow comment', () => {
  it('is mentioned in the hint of the warning', () => {
    const [warning] = check(new Source('Test.tla', mpcal(unused)), alone).diagnostics;
    expect(warning?.hint).toContain(`${allow} MP901`);
  });

  it.each([
    ['a parameter list', `${allow} MP901\n${unused}`],
    ['a declaration after other comments', `(* mpcal-ts-allow MP901: a reason *)\n\\* More.\n${unused}`],
    ['a variable', `archetype A(ref n) variables\n${allow} MP901\nx = 1; { a: n := 1; }`],
    ['a label', `archetype A(ref n) { a: goto a;\n${allow} MP902\nb: n := 1; }`],
    ['two codes', `archetype A(ref n) { a: goto a;\n${allow} MP902, MP903\nb: either { n := 1; }; }`],
  ])('acknowledges %s', (_, block) => {
    expect(codesOf(block)).toEqual([]);
  });

  it.each([
    ['a variable inside', `${allow} MP901\narchetype A(ref n, limit) variables x = 1; { a: n := 1; }`],
    ['the declaration after the next', `${allow} MP901\n${unused}\narchetype B(ref n, k) { b: n := 1; }`],
  ])('does not cover %s', (_, block) => {
    expect(codesOf(block)).toEqual(['MP901']);
  });

  it.each([
    [' MP902', 'This comment allows MP902, but the code below it has no such warning.'],
    [' MP201', 'MP201 is an error, so it cannot be allowed.'],
    [' MP999', 'There is no code MP999.'],
    [' MP911', 'MP911 cannot be allowed.'],
    ['', 'This comment names no warning.'],
  ])('is reported if its codes are "%s"', (codes, message) => {
    const [reported, kept] = problemsOf(mpcal(`${allow}${codes}\n${unused}`));
    expect(reported).toBe(`MP911 «${allow}${codes}»: ${message}`);
    expect(kept).toMatch(/^MP901/);
  });

  it('is reported if nothing follows it', () => {
    expect(codesOf(`${unused}\n${allow} MP901`)).toEqual(['MP901', 'MP911']);
  });

  it('hides no error, and is not called needless beside one', () => {
    expect(codesOf(`archetype A(ref n) {\n${allow} MP201, MP903\na: n := nothing; }`)).toEqual([
      'MP911',
      'MP201',
    ]);
  });

  it('works in an extended module', () => {
    const root = new Source('Root.tla', '---- MODULE Root ----\nEXTENDS Test\n====');
    expect(check(root, { findModule: () => new Source('Test.tla', allowed) }).diagnostics).toEqual([]);
  });

  it('works for the PlusCal form', () => {
    expect(pluscalOf(new Source('Test.tla', allowed), alone).diagnostics).toEqual([]);
  });

  it('still works after formatting', () => {
    const formatted = formatSpec(new Source('Test.tla', allowed)).value ?? '';
    expect(formatted).toContain(`${allow} MP901: the host binds limit`);
    expect(problemsOf(formatted)).toEqual([]);
  });

  it("is not part of an operator's documentation", () => {
    const body = `EXTENDS Naturals, Functions\n\\* Adds.\n${allow} MP910\nSums == Pointwise(+, <<1>>, <<2>>)`;
    const source = new Source('Test.tla', `---- MODULE Test ----\n${body}\n====`);
    const { value, diagnostics } = compile(source, { ...alone, fileName: 'Test.ts' });
    expect(diagnostics).toEqual([]);
    expect(value?.typescript).toContain('Adds.');
    expect(value?.typescript).not.toContain('mpcal-ts-allow');
  });
});
