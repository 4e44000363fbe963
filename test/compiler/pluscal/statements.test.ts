import { describe, expect, test } from 'vitest';
import { pluscalOf } from '../../../compiler/pluscal/index.ts';
import { Source } from '../../../compiler/source/index.ts';
import { oneIn } from '../../bulk.ts';
import { wholeSpec } from '../../specs/compiled-spec.ts';
import { formOf, formOfAlgorithm, foundInBoth, moduleWith, textOf } from './forms.ts';

/** The body of the process that runs an archetype, as text. */
function bodyOf(body: string, declarations = '', instance = ''): string {
  const text = formOfAlgorithm(`--mpcal Test {
    ${declarations}
    archetype A(ref p, ref q[_]) variables a = 0; b = 1; { ${body} }
    variables x = 1; f = [i \\in 0..1 |-> 0];
    process (P = 1) == instance A(ref x, ref f[_]) ${instance};
}`);
  return text.slice(text.indexOf('process (P = 1)')).split('\n').slice(4).join('\n');
}

/** The errors from translating an algorithm. */
function problemsOf(algorithm: string, units = ''): readonly string[] {
  const { value, diagnostics } = pluscalOf(new Source('Test.tla', moduleWith(algorithm, units)), {
    findModule: () => undefined,
  });
  expect(value).toBeUndefined();
  return diagnostics
    .filter(({ severity }) => severity === 'error')
    .map(({ code, message }) => `${code} ${message}`);
}

describe('several assignments in a step', () => {
  test('all assignments but the last become with bindings', () => {
    expect(bodyOf('l: a := a + 1; b := a; a := a + 2;')).toBe(`    {
    l:
        with (a1 = a + 1) {
            b := a1;
            a := a1 + 2;
        };
    }
}`);
  });

  test('branches that only compute are written as one value', () => {
    expect(bodyOf('l: if (b = 1) { a := 1; }; a := a + 1;')).toBe(`    {
    l:
        with (a1 = IF b = 1 THEN 1 ELSE a) { a := a1 + 1; };
    }
}`);
  });

  test('a condition is saved if its branches change it', () => {
    expect(bodyOf('l: if (b = 1) { a := 1; b := 2; }; a := a + 1;')).toBe(`    {
    l:
        with (condition = b = 1) {
            if (condition) { b := 2; };
            with (a1 = IF condition THEN 1 ELSE a) { a := a1 + 1; };
        };
    }
}`);
  });

  test('a branch without an assignment stores the pending value', () => {
    expect(bodyOf('l: a := 5; if (b = 1) { a := a + 1; };')).toBe(`    {
    l:
        if (b = 1) {
            a := 5 + 1;
        } else {
            a := 5;
        };
    }
}`);
  });

  test('statements after an either are copied into its branches', () => {
    expect(bodyOf('l: either { a := 1; } or { a := 2; }; a := a + b;')).toBe(`    {
    l:
        either { a := 1 + b; } or { a := 2 + b; };
    }
}`);
  });

  test('simultaneous assignments are not copied into the branches of a macro', () => {
    const coin =
      'mapping macro Coin { read { either { yield 0; } or { yield 1; }; } write { yield $value; } }';
    expect(bodyOf('l: a := p || b := a;', coin, 'mapping x via Coin').match(/b := a/g)).toHaveLength(1);
  });

  test('simultaneous assignments read the old values', () => {
    expect(bodyOf('l: a := b || b := a; a := a + 1;')).toBe(`    {
    l:
        with (a1 = b) {
            b := a;
            a := a1 + 1;
        };
    }
}`);
  });
});

describe('labels', () => {
  test('a label that would end up inside a with is reached by goto', () => {
    const text = bodyOf('l: a := b; a := a + 1; if (a = 1) { a := 0; m: b := 2; }; n: skip;');
    expect(text).toBe(`    {
    l:
        with (a1 = b, a2 = a1 + 1) {
            if (a2 = 1) {
                a := 0;
                goto m;
            } else {
                a := a2;
                goto n;
            };
        };
    m:
        b := 2;
        goto n;
    n:
        skip;
        goto Done;
    }
}`);
  });

  test('a loop whose condition reads through a choosing macro becomes gotos', () => {
    const coin =
      'mapping macro Coin { read { either { yield 0; } or { yield 1; }; } write { yield $value; } }';
    expect(bodyOf('l: while (p = 0) { a := 1; }; b := 2;', coin, 'mapping x via Coin')).toBe(`    {
    l:
        with (branch \\in 1..2) {
            if ((IF branch = 1 THEN 0 ELSE 1) = 0) {
                a := 1;
                goto l;
            } else {
                b := 2;
                goto Done;
            };
        };
    }
}`);
  });

  test('an endless loop that becomes gotos tests no condition', () => {
    expect(bodyOf('l: while (TRUE) { a := b; a := a + 1; if (a = 1) { a := 0; m: b := 2; }; };')).not.toMatch(
      /TRUE|while|Done/,
    );
  });

  // The first two assignments put the rest of their step inside a with, which must not contain a label.
  test.each([
    'l: while (TRUE) { a := b; a := 1 - a; if (a = 1) { a := 0; m: b := 1 - b } }',
    'l: while (b < 3) { a := b; a := a + 1; if (a = 1) { a := 5; m: b := 2 } else { b := 3 } }; a := 7',
    'l: a := b; a := a + 1; either { a := 2; m: b := 1; n: b := 2 } or { b := 3 }; o: a := a + b',
    'l: a := b; a := a + 1; if (a = 1) { a := 2; m: while (b < 2) { n: b := b + 1 } }; o: a := b',
    'l: a := b; a := a + 1; if (a = 1) { a := 2; m: call Add(ref b) }; n: call Add(ref a); o: b := a',
    'l: a := b; a := a + 1; if (a = 1) { a := 2; m: with (i \\in 1..2) { b := i; goto o } }; n: b := 9; o: a := b',
  ])('a body that becomes gotos has the same states: %s', async (body) => {
    const algorithm = `--mpcal Test {
    procedure Add(ref to) { add: to := to + 1; return }
    archetype A() variables a = 0, b = 0; { ${body} }
    process (P = 1) == instance A();
}`;
    expect(formOfAlgorithm(algorithm)).toContain('goto m;');
    expect(await foundInBoth(algorithm)).toMatchObject({ result: 'ok' });
  });

  test('label fairness is preserved', () => {
    expect(bodyOf('l:+ a := 1; m:- a := 2;')).toContain('l:+');
    expect(bodyOf('l:+ a := 1; m:- a := 2;')).toContain('m:-');
  });
});

describe('names', () => {
  test('a second instance has labels and locals of its own', () => {
    const text = formOfAlgorithm(`--mpcal Test {
    archetype A(n) variables a = n, b = a; { l: a := b; m: goto l; }
    process (P = 1) == instance A(3);
    process (Q \\in 2..3) == instance A(self);
}`);
    expect(text).toContain('variables\n        n_ = 3;\n        a_ = n_;\n        b_ = a_;');
    expect(text).toContain('l_:\n        a_ := b_;\n    m_:\n        goto l_;');
    expect(text).toContain('l:\n        a := b;\n    m:\n        goto l;');
  });

  test('a name bound in an archetype does not hide a variable of the PlusCal form', () => {
    expect(bodyOf('l: with (x \\in 0..1) { p := x; q[x] := 1; };')).toContain(
      'with (x1 \\in 0..1) {\n            x := x1;\n            f[x1] := 1;',
    );
    expect(bodyOf('l: p := Len([f \\in 1..2 |-> q[0]]);')).toContain('x := Len([f1 \\in 1..2 |-> f[0]]);');
  });

  test('a local is renamed if a later unit binds its name and none refers to it', () => {
    const algorithm = `--mpcal Test {
    archetype A() variables i = 0, j = 0; { l: i := 1; j := 2; }
    process (P = 1) == instance A();
}`;
    const text = formOfAlgorithm(algorithm, 'Odd == \\A i \\in 1..2 : i < 3\nSmall == j < 9');
    expect(text).toContain('i_ := 1;');
    expect(text).toContain('j := 2;');
  });

  test('self is replaced by the identity in a single process', () => {
    expect(bodyOf('l: a := self;')).toContain('a := 1;');
  });
});

test.each([
  ['(b) + ((1))', 'b + 1'],
  ['<<("s"), (TRUE), (<<b>>), ([k |-> b]), ({b})>>', '<<"s", TRUE, <<b>>, [k |-> b], {b}>>'],
  ['((b + 1)) * 2', '(b + 1) * 2'],
  ['[<<b>> EXCEPT ![1] = (@)]', '[<<b>> EXCEPT ![1] = @]'],
])('only the parentheses that may matter are kept in %s', (written, expected) => {
  expect(bodyOf(`l: a := ${written};`)).toContain(`a := ${expected};`);
});

test.each([
  ['if (b = 1) { a := 1 } else { skip }', 'if (b = 1) { a := 1; };'],
  ['skip; a := 1; skip', 'l: skip; a := 1; }'],
  ['with (i \\in 1..2) { with (j \\in 1..i) { a := j } }', 'with (i \\in 1..2, j \\in 1..i) { a := j; };'],
])('the form of %s is tidied', (written, expected) => {
  const text = bodyOf(`l: ${written};`).replace(/\s+/g, ' ');
  expect(text).toContain(expected);
  expect(text).not.toContain('else');
});

test('an else that holds only a labelled skip is a step, and stays', () => {
  expect(bodyOf('l: if (b = 1) { a := 1 } else { m: skip };')).toContain('m:');
});

describe('procedures', () => {
  test('a procedure is specialised per set of references, and keeps its tail calls', () => {
    const text = formOfAlgorithm(`--mpcal Test {
    procedure Add(ref to, n) { s: to := to + n; return; }
    procedure Twice(ref to) { t: call Add(ref to, 1); u: call Add(ref to, 1); return; }
    archetype A(ref p, ref q) { l: call Twice(ref p); m: call Add(ref q, 2); n: call Add(ref p, 3); }
    variables x = 0; y = 0;
    process (P = 1) == instance A(ref x, ref y);
}`);
    expect(text.match(/procedure \w+\(\w*\)/g)).toEqual([
      'procedure Twice()',
      'procedure Add(n_)',
      'procedure Add2(n_A)',
    ]);
    expect(text).toContain('call Add(1);\n        return;');
    expect(text).toContain('n:\n        call Add(3);');
  });

  test('values that a return restores are not written first', () => {
    const text = formOfAlgorithm(`--mpcal Test {
    procedure Count(ref to) variables k = 0; { s: k := k + 1; to := k; return; }
    archetype A(ref p) { l: call Count(ref p); }
    variables x = 0;
    process (P = 1) == instance A(ref x);
}`);
    expect(text).toContain('with (k1 = k + 1) {\n            x := k1;\n            return;\n        };');
  });

  test('a tail call does not save variables changed in its step', () => {
    const text = formOfAlgorithm(`--mpcal Test {
    procedure Down(n) { s: n := n - 1; if (n > 0) { call Down(n); return; } else { return; }; }
    archetype A() { l: call Down(3); }
    process (P = 1) == instance A();
}`);
    expect(text).toContain('with (n1 = n - 1) {\n            if (n1 > 0) {\n                call Down(n1);');
  });
});

describe('algorithms without a PlusCal form', () => {
  test('an algorithm without processes is rejected', () => {
    expect(problemsOf('--mpcal Test { archetype A() { l: skip; } }')).toEqual([
      'MP801 Test has no process, so it has no PlusCal form.',
    ]);
  });

  test('an initialiser whose read changes a variable is rejected', () => {
    expect(
      problemsOf(`--mpcal Test {
    mapping macro Spend { read { $variable := $variable - 1; yield $variable; } write { yield $value; } }
    archetype A(ref p) variables a = p; { l: p := a; }
    variables x = 3;
    process (P = 1) == instance A(ref x) mapping x via Spend;
}`),
    ).toEqual([
      'MP801 This initial value has no PlusCal equivalent: reading it does more than choose a value or wait.',
    ]);
  });

  test('a recursive tail call cannot pass a reference to its own local', () => {
    expect(
      problemsOf(`--mpcal Test {
    procedure Down(ref to) variables k = 0; { s: call Down(ref k); return; }
    archetype A(ref p) { l: call Down(ref p); }
    variables x = 0;
    process (P = 1) == instance A(ref x);
}`),
    ).toEqual(['MP801 This tail call discards the stack frame that holds k.']);
  });

  test('a tail call that lends a parameter to a callee that calls the lender again gets a warning', () => {
    const text = moduleWith(`--mpcal Test {
    procedure Borrow(ref n) { b: if (n > 0) { call Lend(n - 1); }; c: assert n >= 0; return; }
    procedure Lend(k) { s: call Borrow(ref k); return; }
    archetype A() { l: call Lend(2); }
    process (P = 1) == instance A();
}`);
    const { value, diagnostics } = pluscalOf(new Source('Test.tla', text), { findModule: () => undefined });
    expect([value !== undefined, diagnostics.map(({ code }) => code)]).toEqual([true, ['MP907']]);
  });

  test('later units cannot mention a variable kept in activation records', () => {
    expect(
      problemsOf(
        `--mpcal Test {
    procedure Down(n) { s: n := n - 1; if (n > 0) { call Down(n); } else { return; }; t: return; }
    archetype A() { l: call Down(3); }
    process (P = 1) == instance A();
}`,
        'Small == n[1] < 4',
      ),
    ).toEqual([
      'MP801 The PlusCal form stores n in activation records, so definitions after the algorithm cannot refer to it.',
    ]);
  });

  test('an algorithm that is already PlusCal is rejected', () => {
    expect(problemsOf('--algorithm Test { { l: skip; } }')).toEqual([
      'MP801 There is no Modular PlusCal in this module.',
    ]);
  });
});

const needy = moduleWith(`--mpcal Test {
    procedure Stay() { s: return; }
    archetype A() { l: assert TRUE; m: call Stay(); }
    process (P = 1) == instance A();
}`);

test.each([
  ['EXTENDS Naturals', 'EXTENDS Naturals, TLC, Sequences'],
  ['EXTENDS Naturals, Sequences', 'EXTENDS Naturals, Sequences, TLC'],
  ['EXTENDS FiniteSets', 'EXTENDS FiniteSets, TLC, Sequences'],
  ['CONSTANT N', 'EXTENDS TLC, Sequences\nCONSTANT N'],
])('a module that begins with %s gets the EXTENDS that the translation needs', (written, expected) => {
  const { spec, standalone } = formOf(needy.replace('EXTENDS Naturals, Sequences, TLC', written));
  for (const text of [spec, standalone])
    expect(text.startsWith(`---- MODULE Test ----\n${expected}\n(*`)).toBe(true);
});

test('a needed module that the spec cannot extend is reported', () => {
  const text = needy.replace('Sequences, TLC\n', 'Sequences\nAssert(a, b) == a\n');
  const { value, diagnostics } = pluscalOf(new Source('Test.tla', text), { findModule: () => undefined });
  expect(value?.spec).toContain('EXTENDS Naturals, Sequences\n');
  expect(diagnostics.map(({ code, hint }) => `${code} ${hint ?? ''}`)).toEqual([
    'MP905 Choose another name, and add TLC to EXTENDS.',
  ]);
});

test('a faulty define section is not dropped from the PlusCal form', () => {
  const text = needy.replace('--mpcal Test {', '--mpcal Test { define { Bad == nothing }');
  const { value, diagnostics } = pluscalOf(new Source('Test.tla', text), { findModule: () => undefined });
  expect(value).toBeUndefined();
  expect(diagnostics.map(({ code }) => code)).toEqual(['MP201']);
});

// raftkvs has nested macros, and one reply after many handlers, which the form must copy into each.
test.each(
  oneIn(2, [
    ['raftkvs1', 2, textOf('specs/raftkvs/v1/raftkvs1.tla')],
    ['raftkvs', 8, wholeSpec('raftkvs')],
  ] as const),
)('the form of %s is shorter than %i times its Modular PlusCal', (_, factor, text) => {
  const modular = text.slice(text.indexOf('--mpcal'), text.indexOf('\n}\n*)')).split('\n').length;
  const lines = formOf(text).algorithm.split('\n').length;
  expect(lines).toBeLessThan(factor * modular);
});
