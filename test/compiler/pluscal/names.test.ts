import { describe, expect, test } from 'vitest';
import { pluscalOf } from '../../../compiler/pluscal/index.ts';
import { Source } from '../../../compiler/source/index.ts';
import { formOfAlgorithm, found, foundInBoth, moduleWith } from './forms.ts';

/** The distinct words of a text that have one of the given stems, in order. */
function namesIn(text: string, stems: readonly string[]): readonly string[] {
  const words = text.match(/\w+/g) ?? [];
  return [...new Set(words.filter((word) => stems.includes(word.split('_')[0] ?? word)))];
}

/** The warnings about names whose meaning changes in the PlusCal form. */
function warningsOf(algorithm: string, units: string): readonly string[] {
  const source = new Source('Test.tla', moduleWith(algorithm, units));
  return pluscalOf(source, { findModule: () => undefined })
    .diagnostics.filter(({ code }) => code === 'MP907')
    .map(({ span, message }) => `${source.text.slice(span.start, span.end)}: ${message}`);
}

describe('clashing names are disambiguated as in pcal.trans', () => {
  test('a global variable keeps its name', () => {
    const text = formOfAlgorithm(`--mpcal Test {
    archetype A(ref p) variables x = 1; { l: p := x; }
    variables x = 2;
    process (P = 1) == instance A(ref x);
}`);
    expect(text).toContain('x_ = 1;');
    expect(text).toContain('x := x_;');
  });

  test('a label called Terminating is renamed, because pcal.trans defines that name', () => {
    const text = formOfAlgorithm(`--mpcal Test {
    archetype A() { Terminating: skip; }
    process (P = 1) == instance A();
}`);
    expect(namesIn(text, ['Terminating'])).toEqual(['Terminating_']);
  });

  test('the last process keeps a shared name, and the others get suffixes', () => {
    const text = formOfAlgorithm(`--mpcal Test {
    archetype A() variables a = 1; { l: a := 2; }
    process (Pat = 1) == instance A();
    process (Pot = 2) == instance A();
    process (Pit = 3) == instance A();
}`);
    expect(namesIn(text, ['a'])).toEqual(['a_', 'a_P', 'a']);
    expect(namesIn(text, ['l'])).toEqual(['l_', 'l_P', 'l']);
  });

  test('parameters win over procedure variables, and those over process variables', () => {
    const text = formOfAlgorithm(`--mpcal Test {
    procedure One(v) variables w = 1; { o: v := w; return; }
    procedure Two(w) { t: w := 1; return; }
    archetype A() variables v = 1, w = 2; { l: v := w; call One(v); m: call Two(w); }
    process (P = 1) == instance A();
}`);
    expect(text).toContain('procedure One(v)\n    variables\n        w_O = 1;');
    expect(text).toContain('procedure Two(w)');
    expect(text).toContain('v_ = 1;\n        w_ = 2;');
  });

  test('a label wins over a variable, because it is a value of pc', () => {
    const text = formOfAlgorithm(`--mpcal Test {
    archetype A() variables l = 1; { l: l := 2; }
    process (P = 1) == instance A();
}`);
    expect(text).toContain('l:\n        l_ := 2;');
  });
});

describe('units after the algorithm', () => {
  const clashing = `--mpcal Test {
    procedure Add(n) variables k = 5; { s: n := n + k; return; }
    archetype A() variables k = 1; { l: k := 2; call Add(k); }
    archetype B(n) variables j = n; { m: j := 3; }
    process (P = 1) == instance A();
    process (Q = 2) == instance B(7);
}`;

  test('later units refer to the same variables in both forms', async () => {
    // Procedure variables are functions of processes, but the variables of A and B are not.
    const states = await foundInBoth(
      clashing,
      'Inv == k[1] = 5 /\\ k[2] = 5 /\\ n[1] \\in {defaultInitValue, 2, 7} /\\ j \\in {7, 3}',
      'SPECIFICATION Spec\nINVARIANT Inv',
    );
    expect(states).toMatchObject({ result: 'ok', initial: 1 });
  });

  test('later units resolve variables as they would for a PlusCal algorithm', async () => {
    const plain = `--algorithm Test {
    procedure Add(n) variables k = 5; { s: n := n + k; return; }
    process (P = 1) variables k = 1; { l: k := 2; call Add(k); }
    process (Q = 2) variables n = 7, j = n; { m: j := 3; }
}`;
    const units = 'Inv == k[1] = 5 /\\ n[1] \\in {defaultInitValue, 2, 7}';
    const text = moduleWith(plain, `\\* BEGIN TRANSLATION\n\\* END TRANSLATION\n${units}`);
    const config = 'SPECIFICATION Spec\nINVARIANT Inv';
    expect(await found(text, config)).toMatchObject({ result: 'ok' });
    expect(await foundInBoth(clashing, units, config)).toMatchObject({ result: 'ok' });
  });

  const twice = `--mpcal Test {
    archetype A() variables a = 1; { l: a := 2; }
    process (P = 1) == instance A();
    process (Q \\in 2..3) == instance A();
}`;

  test('mentioning a variable that is split in the PlusCal form gets a warning', () => {
    expect(warningsOf(twice, 'Inv == a[1] < 3 /\\ a[2] < 3')).toEqual([
      'a: The PlusCal form renames the variable a of P to a_.',
    ]);
  });

  test('mentioning a label that is renamed in the PlusCal form gets a warning', () => {
    expect(warningsOf(twice, 'Inv == pc[1] # "l"')).toEqual([
      '"l": The PlusCal form renames the label l of P to l_.',
    ]);
  });

  test('renaming an unmentioned name gets no warning', () => {
    expect(warningsOf(twice, 'Inv == pc[1] # "Done"')).toEqual([]);
  });
});

test('formulas see same-named locals and ref expressions alike in both forms', async () => {
  const states = await foundInBoth(
    `--mpcal Test {
    archetype A(ref steps) variables n = 1; { a: while (steps < 2) { steps := steps + n; n := 1; } }
    archetype B() variables n = 5, x = 1; { b: n := 6; x := 3; }
    variables x = 0;
    process (P \\in 1..2) == instance A(0);
    process (Q = 3) == instance B();
    procedure Late(i) { l: x := x + i; mine := x; return; }
    process (R = 4) variables mine = 0; { r: call Late(2); s: assert mine = 2; }
}`,
    'Inv == /\\ \\A p \\in 1..2 : steps[p] <= 2 /\\ n[p] = 1\n       /\\ n_ \\in 5..6 /\\ x_ \\in {1, 3} /\\ mine <= 2',
    'SPECIFICATION Spec\nINVARIANT Inv',
  );
  expect(states).toMatchObject({ result: 'ok', initial: 1 });
});

test('only processes that are given an expression by reference have a variable for it', async () => {
  const states = await foundInBoth(
    `--mpcal Test {
    archetype A(ref x) { a: x := x + 1; }
    variables g = 0;
    process (P \\in 1..2) == instance A(ref g);
    process (Q \\in 3..4) == instance A(0);
}`,
    'Inv == DOMAIN x = 3..4 /\\ x[3] <= 1 /\\ g <= 2',
    'SPECIFICATION Spec\nINVARIANT Inv',
  );
  expect(states).toMatchObject({ result: 'ok', initial: 1 });
});
