import { describe, expect, it } from 'vitest';
import { mpcal, pluscal } from '../resolve/helpers.ts';
import { inBlock, listed, problemsOf } from './helpers.ts';

const inProcess = (body: string): readonly string[] =>
  listed(
    problemsOf(
      pluscal(
        `variables x = 0, y = 0;
        define { Seen == x  Behind == Seen + 1  Plus(n) == n + 1 }
        process (p = 1) { ${body} }`,
      ),
    ),
  );

const warning = (name: string): string =>
  `MP906 «${name}»: ${name} reads the old value of x, although this step has already assigned to it.`;

describe('an operator that reads a variable', () => {
  it('an operator that reads a variable assigned in the same step gets a warning', () => {
    expect(inProcess('a: x := 1; y := Seen;')).toEqual([warning('Seen')]);
  });

  it('a stale read through a second operator gets a warning', () => {
    expect(inProcess('a: x := 1; await y = Behind;')).toEqual([warning('Behind')]);
  });

  it('a stale read gets a warning even if only one path assigns', () => {
    expect(inProcess('a: if (y = 0) { x := 1 }; print Seen;')).toEqual([warning('Seen')]);
  });

  it('a stale read inside a branch gets one warning', () => {
    expect(inProcess('a: x := 1; either { y := Seen } or { skip };')).toEqual([warning('Seen')]);
  });

  it('an operator can be used before an assignment, in it, and after the next label', () => {
    expect(inProcess('a: y := Seen; x := Seen + y; b: y := Seen;')).toEqual([]);
  });

  it('an operator can read variables that the step has not assigned', () => {
    expect(inProcess('a: y := 1; print Seen;')).toEqual([]);
  });

  it('an assigned variable can be passed as an argument', () => {
    expect(inProcess('a: x := 1; y := Plus(x); print Plus(y);')).toEqual([]);
  });

  it('a loop condition can use an operator whose variable the body assigns', () => {
    expect(inProcess('a: while (Seen < 3) { x := x + 1 }; y := 1;')).toEqual([]);
  });
});

describe('an operator that reads a global variable', () => {
  const block = (declarations: string, instance = 'A(ref g)'): string =>
    `variables g = 0;\ndefine { Seen == g  Behind == Seen + 1 }\n${declarations}\nprocess (P = 1) == instance ${instance};`;
  const message = (name: string): string =>
    `MP209 «${name}»: ${name} reads g, which archetypes, procedures and mapping macros cannot see.`;

  it('an archetype cannot read a global through an operator', () => {
    expect(inBlock(block('archetype A(ref r) { a: r := Behind; }'))).toEqual([message('Behind')]);
  });

  it('a local initialiser cannot read a global through an operator', () => {
    expect(inBlock(block('archetype A(ref r) variables v = Seen; { a: r := v; }'))).toEqual([
      message('Seen'),
    ]);
  });

  it('a procedure cannot read a global through an operator', () => {
    expect(
      inBlock(
        block('procedure Q(ref r) { q: r := Seen; return; }\narchetype A(ref r) { a: call Q(ref r); }'),
      ),
    ).toEqual([message('Seen')]);
  });

  it('a mapping macro cannot read a global through an operator', () => {
    expect(
      inBlock(
        block(
          'mapping macro M { read { yield Seen } write { yield $value } }\narchetype A(ref r) { a: r := 1; }',
          'A(ref g) mapping g via M',
        ),
      ),
    ).toEqual([message('Seen')]);
  });

  it('processes and instance arguments can read globals through operators', () => {
    const text = mpcal(
      'variables g = 0;\ndefine { Seen == g }\narchetype A(n) { a: print n; }\nprocess (P = 1) == instance A(Seen);\nprocess (Q = 2) { q: print Seen; }',
    );
    expect(listed(problemsOf(text))).toEqual([]);
  });
});
