import { describe, expect, it } from 'vitest';
import { check } from '../../../compiler/compile.ts';
import { Source } from '../../../compiler/source/index.ts';
import { algorithmProblems, brief, moduleProblems } from './helpers.ts';
import { withoutMessages } from '../without-messages.ts';

const problems = (units: string): readonly string[] =>
  check(new Source('Test.tla', `---- MODULE Test ----\nEXTENDS Integers\n${units}\n====\n`), {
    findModule: () => undefined,
  }).diagnostics.map(brief);

describe('recovery in junction lists', () => {
  it('parsing resumes at the next item', () => {
    expect(
      withoutMessages(moduleProblems('A == /\\ x = (2 +\n     /\\ y = [a EXCEPT ![1] 3]\n     /\\ z = 1')),
    ).toEqual(['3:6 MP105', '3:28 MP103']);
  });

  it('parsing resumes in a nested list', () => {
    expect(
      withoutMessages(moduleProblems('A == /\\ \\/ x = 1 +\n        \\/ y = 2 *\n     /\\ z = 1')),
    ).toEqual(['3:9 MP105', '4:6 MP105']);
  });
});

describe('incomplete units', () => {
  it('a missing token is reported at the end of its unit, not at the next', () => {
    expect(moduleProblems('A == 1 +\nVARIABLE x')).toEqual(['2:8 MP103 Expected an expression after this.']);
  });
});

describe('a malformed statement', () => {
  it('a keyword later in its line starts no statement, and causes no second error', () => {
    expect(
      withoutMessages(algorithmProblems('--algorithm A {\n{ a: goto 10 if x > 0;\n  b: skip }\n}')),
    ).toEqual(['4:11 MP103']);
  });
});

describe('an `end` that closes an outer construct', () => {
  it('the unclosed statement is reported once', () => {
    expect(algorithmProblems('--algorithm A\nbegin a: if TRUE then skip;\nend algorithm')).toEqual([
      '5:1 MP103 Expected `end if`, but found `end`.',
    ]);
  });
});

describe('a warning does not hide a block that is left open', () => {
  it.each([
    ['--algorithm A\nbegin a: while TRUE do with (x = 1) do skip;\nend while; end algorithm', '4:29', '5:5'],
    ['--algorithm A\nbegin a: with (x = 1) do skip;\nend algorithm', '4:15', '5:1'],
    ['--algorithm A {\n{ a: if (TRUE) { }; b: while (TRUE) { skip;', '4:16', '4:43'],
  ])('%j', (text, warning, error) => {
    expect(withoutMessages(algorithmProblems(text))).toEqual([`${warning} MP908`, `${error} MP103`]);
  });
});

describe('problems of later phases in a text with syntax errors', () => {
  it('later phases still report errors after a syntax error', () => {
    expect(withoutMessages(problems('A == missing\nB == 1 +\nC == A(1)'))).toEqual([
      '3:6 MP201',
      '4:8 MP103',
      '5:6 MP202',
    ]);
  });

  it('names that unparsed text may declare are not reported', () => {
    expect(problems('VARIABLES x y, z\nA == x + y + z')).toEqual([
      '3:14 MP103 Expected `==`, but found `,`.',
    ]);
  });

  it('only bodies without syntax errors get further diagnostics', () => {
    expect(
      withoutMessages(
        problems(
          '(* --algorithm T {\n process (p = 1) { skip; a: x := ; }\n process (q = 2) { skip; goto nowhere }\n} *)',
        ),
      ),
    ).toEqual(['4:34 MP103', '5:20 MP301', '5:31 MP304']);
  });
});

describe('a line that has lost its end causes one or two errors', () => {
  const braced = `(* --mpcal T {
archetype A(ref x, n)
variables i = 0;
{
  a: while (i < n) {
    with (j = i, k = 1) {
      if (j > 0) {
        x := j;
      } else {
        x := k;
      };
      i := j + k;
    }
  }
}
variables y = 0;
process (P = 1) == instance A(ref y, 3);
} *)
Inv == y < i`;
  const wordy = `(* --algorithm T
variables x = 0;
process P = 1
variables i = 0;
begin
  a: while i < 3 do
    if i > 0 then
      x := i;
    else
      x := 1;
    end if;
    i := i + 1;
  end while;
end process;
end algorithm *)
Inv == x < i`;

  it.each([
    ...[
      'if (j▮ > 0) {',
      '} el▮se {',
      'with (j = i▮, k = 1) {',
      'wi▮th (j = i, k = 1) {',
      'while (i▮ < n) {',
    ].map((cut) => [cut, braced]),
    ...['A(ref x▮, n)', 'arche▮type A(ref x, n)', 'vari▮ables i = 0;', 'instance A(r▮ef y, 3);'].map(
      (cut) => [cut, braced],
    ),
    ...['i▮f i > 0 then', 'a: wh▮ile i < 3 do', 'en▮d if;', 'be▮gin', 'pro▮cess P = 1'].map((cut) => [
      cut,
      wordy,
    ]),
  ])('%s', (cut = '', text = '') => {
    expect(problems(text)).toEqual([]);
    expect(problems(text.replace(cut.replace('▮', ''), cut.replace(/▮.*/, ''))).length).toBeOneOf([1, 2]);
  });

  it('a brace that closes a body early is reported', () => {
    expect(
      problems(
        braced.replace('(i < n) {', '(i < n)').replace(/\}\n\}\nvariables/, '};\nb: skip\n}\nvariables'),
      ),
    ).toEqual(['16:3 MP103 This `}` closes the body, but statements follow it.']);
  });
});

describe('a lost declaration', () => {
  it('causes one error for each name, which points to further uses', () => {
    const text = '---- MODULE T ----\nA == <<x, y, x, x, x, x, x>>\n====\n';
    const { diagnostics } = check(new Source('T.tla', text), { findModule: () => undefined });
    expect(
      diagnostics.map(({ message, related }) => [message, ...related.map((use) => use.message)]),
    ).toEqual([
      ['x is not defined.', 'also used here', 'also used here', 'also used here, and 2 more below'],
      ['y is not defined.'],
    ]);
  });
});

describe('hints for likely mistakes', () => {
  const hint = (units: string): string | undefined =>
    check(new Source('Test.tla', `---- MODULE Test ----\n${units}\n====\n`), {
      findModule: () => undefined,
    }).diagnostics.find((diagnostic) => diagnostic.hint !== undefined)?.hint;

  it.each([
    ['A = 1', 'Write `==` to define and `=` to compare.'],
    ['A == 1 == 2', 'Write `=` to compare; `==` defines.'],
    ["A == 'text'", 'Write a string in double quotes: "text".'],
    ['A == !TRUE', 'Write `~` for "not", and `/=` or `#` for "not equal".'],
    ['A == if TRUE then 1 else 2', 'Did you mean `IF`?'],
    ['EXTEND Naturals', 'Did you mean `EXTENDS`?'],
    ['VARIABLE q\nA == q=<<1>>', 'Put a space after `=`, because `=<` is a single symbol.'],
    [
      '(* --algorithm A\nvariables q=<<1>>;\nbegin a: skip;\nend algorithm *)',
      'Put a space after `=`, because `=<` is a single symbol.',
    ],
    [
      '(* --algorithm A {\nvariable q; { a: q=<<1>> }\n} *)',
      'Put a space after `=`, because `=<` is a single symbol.',
    ],
  ])('%s', (units, expected) => {
    expect(hint(units)).toBe(expected);
  });
});

describe('a misspelt statement keyword', () => {
  it('a misspelt keyword is recognised even if it looks like a macro call', () => {
    const { diagnostics } = check(
      new Source('T.tla', '---- MODULE T ----\n(* --algorithm T {\n{ a: awiat(TRUE) }\n} *)\n====\n'),
      { findModule: () => undefined },
    );
    expect(diagnostics.map(({ code, hint }) => [code, hint])).toEqual([['MP401', 'Did you mean await?']]);
  });
});
