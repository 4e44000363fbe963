import { describe, expect, it } from 'vitest';
import { inArchetype, inBlock, inPluscal, listed, problemsOf } from './helpers.ts';
import { mpcal, pluscal } from '../resolve/helpers.ts';
import { withoutMessages } from '../without-messages.ts';

describe('misplaced statements', () => {
  it('return is allowed only in procedures', () => {
    expect(inArchetype('a: return;')).toEqual(['MP306 «return»: Only a procedure can return.']);
  });

  it('yield is allowed only in mapping macros', () => {
    expect(inArchetype('a: yield 1;')).toEqual(['MP306 «yield 1»: Only a mapping macro can yield.']);
  });

  it.each([
    ['goto a', 'MP306 «goto a»: A mapping macro is part of a step and cannot jump.'],
    ['return', 'MP306 «return»: A mapping macro is part of a step and cannot return.'],
    ['call P()', 'MP306 «call P()»: A mapping macro is part of a step and cannot call a procedure.'],
  ])('%s is not allowed in a mapping macro', (statement, problem) => {
    expect(inBlock(`mapping macro M { read { ${statement}; yield 1 } write { yield $value } }`)).toEqual([
      problem,
    ]);
  });

  it('while is not allowed in a mapping macro', () => {
    expect(
      inBlock('mapping macro M { read { while (TRUE) { skip }; yield 1 } write { yield $value } }'),
    ).toEqual(['MP306 «while (TRUE) { skip }»: A mapping macro is part of a step and cannot loop.']);
  });
});

describe('assignment targets', () => {
  it.each([
    ['with (i \\in {1}) { i := 2 }', 'i', 'a name bound by with'],
    ['N := 2', 'N', 'a constant'],
    ['self := 2', 'self', 'the identity of the process'],
    ['Len := 2', 'Len', 'an operator'],
    ['defaultInitValue := 2', 'defaultInitValue', 'part of the translation'],
  ])('assigning to a non-variable is reported: %s', (statement, name, what) => {
    expect(inArchetype(`a: ${statement};`)).toEqual([
      `MP501 «${name}»: ${name} is ${what}, which cannot be assigned to.`,
    ]);
  });

  it('an operator cannot be assigned', () => {
    expect(inBlock('define { Op == 1 }\narchetype A() { a: Op := 2 }')).toEqual([
      'MP501 «Op»: Op is an operator, which cannot be assigned to.',
    ]);
  });

  it('$value cannot be assigned', () => {
    expect(inBlock('mapping macro M { read { yield 1 } write { $value := 2; yield 1 } }')).toEqual([
      'MP501 «$value»: $value cannot be assigned to.',
    ]);
  });

  it('every kind of algorithm variable can be assigned', () => {
    expect(inArchetype('a: u := 1; n := 2; x := 3; f[1] := 4; v[1].g := 5;')).toEqual([]);
  });

  it('a module VARIABLE cannot be assigned', () => {
    expect(listed(problemsOf(pluscal('{ a: m := 1 }', 'VARIABLE m')))).toEqual([
      'MP501 «m»: m is a VARIABLE of the module, which cannot be assigned to.',
    ]);
  });
});

describe('assigning twice', () => {
  const once = (body: string): readonly string[] => inPluscal(body, false);

  it('two assignments in a step are reported when multiple writes are off', () => {
    expect(once('a: x := 1; x := 2;')).toEqual(['MP502 «x»: x is assigned twice in one step.']);
  });

  it('MPCal allows two assignments in a step when multiple writes are on', () => {
    expect(inArchetype('a: u := 1; u := 2;')).toEqual([]);
  });

  it('two assignments on one path are reported', () => {
    expect(once('a: if (x = 1) { x := 1 }; x := 2;')).toEqual([
      'MP502 «x»: x is assigned twice in one step.',
    ]);
  });

  it('assignments on separate paths are allowed', () => {
    expect(once('a: if (x = 1) { x := 1 } else { x := 2 };')).toEqual([]);
  });

  it('assignments in separate steps are allowed', () => {
    expect(once('a: x := 1; b: x := 2;')).toEqual([]);
  });

  it('assignments in and after a loop are in separate steps', () => {
    expect(once('a: while (x = 1) { x := 2 }; x := 3;')).toEqual([]);
  });

  it('one statement can assign several elements of a variable', () => {
    expect(once('a: x[1] := 1 || x[2] := 2;')).toEqual([]);
  });

  it('one statement can never assign a whole variable and assign it again', () => {
    expect(inPluscal('a: x := 1 || x := 2;')).toEqual(['MP502 «x»: x is assigned twice in one statement.']);
  });
});

describe('reserved names', () => {
  it.each(['pc', 'stack', 'self'])('%s is reserved', (name) => {
    expect(inBlock(`procedure P() { p: return }\narchetype A(${name}) { a: call P() }`)).toEqual([
      `MP208 «${name}»: ${name} is a reserved name in this algorithm.`,
    ]);
  });

  it.each(['stack', 'self', 'ProcSet', 'Termination'])(
    '%s is not reserved if the translation omits it',
    (name) => {
      const text = pluscal(`variable ${name} = 1;\n{ a: while (TRUE) { ${name} := ${name} + 1 } }`);
      expect(listed(problemsOf(text))).toEqual([]);
    },
  );

  it('a PlusCal variable cannot be called Init', () => {
    expect(withoutMessages(listed(problemsOf(pluscal('variables Init = 1;\n{ a: Init := 2 }'))))).toEqual([
      'MP208 «Init»',
    ]);
  });

  it('an archetype local can be called Next', () => {
    expect(inBlock('archetype A() variables Next = 1; { a: Next := 2 }')).toEqual([]);
  });
});

describe('unused names', () => {
  const warnings = (text: string): readonly string[] => listed(problemsOf(text));

  it('unused parameters, locals and globals are reported', () => {
    expect(warnings(mpcal('archetype A(ref x, n) variables v = 1; { a: skip }\nvariables g = 1;'))).toEqual([
      'MP901 «x»: Parameters x, n of archetype A are never used.',
      'MP901 «v»: Variable v of archetype A is never used.',
      'MP901 «g»: Variable g is never used.',
    ]);
  });

  it('unused macro parameters are reported', () => {
    expect(warnings(mpcal('macro m(e) { skip }\narchetype A() { a: m(1) }'))).toEqual([
      'MP901 «e»: Parameter e of macro m is never used.',
    ]);
  });

  it('a leading underscore suppresses the unused warning', () => {
    expect(warnings(mpcal('archetype A(_n) { a: skip }'))).toEqual([]);
  });

  it('a variable that only an invariant mentions counts as used', () => {
    expect(warnings(mpcal('archetype A() { a: skip }\nvariables g = 1;', '', 'Inv == g = 1'))).toEqual([]);
  });

  it('a variable that is only assigned counts as used', () => {
    expect(warnings(mpcal('archetype A(ref x) { a: x := 1 }'))).toEqual([]);
  });
});

describe('choices without alternatives', () => {
  it('choosing from the empty set is reported', () => {
    expect(inPluscal('a: with (i \\in {}) { x := i };')).toEqual([
      'MP903 «{}»: The set to choose from is empty, so this step can never be taken.',
    ]);
  });
});

describe('locals of other bodies', () => {
  it('using a local of another body gets a warning', () => {
    expect(
      listed(
        problemsOf(
          pluscal(
            'process (p \\in {1}) variables n = 1; { a: n := 2 }\nprocess (q \\in {2}) { b: await n = 1 }',
          ),
        ),
      ),
    ).toEqual(['MP904 «n»: n is a local of another process or procedure.']);
  });
});

describe('analysis as a whole', () => {
  it('all problems are reported together, in source order', () => {
    expect(withoutMessages(inArchetype('u := 1; a: goto nowhere; N := 1; b: return;'))).toEqual([
      'MP301 «u := 1»',
      'MP304 «nowhere»',
      'MP301 «N := 1»',
      'MP501 «N»',
      'MP306 «return»',
    ]);
  });

  it('a valid module without an algorithm has no diagnostics', () => {
    expect(listed(problemsOf('---- MODULE Test ----\nA == 1\n====\n'))).toEqual([]);
  });
});

describe('a fair process that calls a procedure from a macro', () => {
  const unfairIn = (body: string, fairness = 'fair'): readonly string[] =>
    problemsOf(
      pluscal(`macro Start() { call Outer() }
procedure Inner() { i: return }
procedure Outer() { o: call Inner(); p: return }
procedure Starter() { s: Start(); t: return }
${fairness} process (P = 1) { ${body} }`),
    ).flatMap(({ code, message }) => (code === 'MP913' ? [message] : []));

  it.each([
    ['a: Start()', ['Outer', 'Inner']],
    ['a: if (TRUE) { either { skip } or { Start() } }', ['Outer', 'Inner']],
    ['a: call Starter()', ['Outer', 'Inner']],
    ['a: Start(); b: call Inner()', ['Outer']],
    ['a: Start(); b: call Outer()', []],
    ['a: call Outer()', []],
  ])('with %s, it is not fair in %j', (body, procedures) => {
    expect(unfairIn(body)).toEqual(
      procedures.map(
        (name) => `Process P is not fair in procedure ${name}, because pcal.trans overlooks calls in macros.`,
      ),
    );
  });

  it('an unfair process has no fairness to lose', () => {
    expect(unfairIn('a: Start()', '')).toEqual([]);
  });
});
