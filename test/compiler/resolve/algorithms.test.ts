import { describe, expect, it } from 'vitest';
import { codes, meanings, mpcal, pluscal, resolve, shown } from './helpers.ts';
import { withoutMessages } from '../without-messages.ts';

describe('archetypes', () => {
  it('an archetype sees constants, operators and the define section', () => {
    const resolved = resolve(
      mpcal(
        'define { Two == 2 }\narchetype A(ref x) { a: x := ‹N› + ‹One› + ‹Two› }',
        'CONSTANT N\nLOCAL One == 1',
      ),
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['constant N 3:10', 'operator One 4:7', 'operator Two 7:10']);
  });

  it('an archetype cannot see global variables', () => {
    const { diagnostics } = resolve(mpcal('variables g = 1;\narchetype A(ref x) { a: x := g }'));
    expect(shown(diagnostics)).toEqual([
      'MP209 «g»: g is a global variable, which archetypes, procedures and mapping macros cannot see.',
    ]);
    expect(diagnostics[0]?.hint).toContain('Pass it as a parameter: ref g');
  });

  it('an archetype cannot see globals declared after it', () => {
    expect(codes(resolve(mpcal('archetype A() { a: g := 1 }\nvariables g = 1;')).diagnostics)).toEqual([
      'MP209 «g»',
    ]);
  });

  it('define operators that mention globals resolve in an archetype', () => {
    const resolved = resolve(
      mpcal('variables g = 1;\ndefine { Twice == ‹g› + g }\narchetype A(ref x) { a: x := Twice }'),
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['variable g 6:11']);
  });

  it('archetype parameters and locals can shadow globals and operators', () => {
    const resolved = resolve(
      mpcal('variables g = 1;\narchetype A(ref g, One) { a: g := ‹One› }', 'One == 1'),
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['archetypeParameter One 7:20']);
  });

  it('an archetype cannot see the locals of another', () => {
    expect(
      codes(
        resolve(mpcal('archetype A() variables n = 1; { a: n := 1 }\narchetype B() { b: await n = 1 }'))
          .diagnostics,
      ),
    ).toEqual(['MP201 «n»']);
  });

  it('using an archetype local in define gets an explanation', () => {
    const { diagnostics } = resolve(
      mpcal('define { Low == n < 3 }\narchetype A() variables n = 1; { a: n := 1 }'),
    );
    expect(shown(diagnostics)).toEqual(['MP209 «n»: n is a local of archetype A and is not visible here.']);
  });

  it('self is defined in an archetype', () => {
    const resolved = resolve(mpcal('archetype A(ref x[_]) { a: x[‹self›] := 1 }'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['self self']);
  });

  it('a local initialiser can use parameters and earlier locals', () => {
    const resolved = resolve(mpcal('archetype A(n) variables a = ‹n›, b = ‹a›; { l: a := b }'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['archetypeParameter n 6:13', 'variable a 6:26']);
  });

  it('a local initialiser cannot use later locals', () => {
    expect(shown(resolve(mpcal('archetype A() variables a = b, b = 1; { l: a := b }')).diagnostics)).toEqual([
      'MP209 «b»: b is declared later.',
    ]);
  });

  it('with binds its names in order', () => {
    const resolved = resolve(
      mpcal('archetype A(ref x) { a: with (i = 1, j \\in {‹i›}, i = ‹j›) { x := ‹i› } }'),
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['bound i 6:31', 'bound j 6:38', 'bound i 6:49']);
  });

  it('duplicate parameters and locals are reported', () => {
    expect(
      shown(resolve(mpcal('archetype A(x, x) variables x = 1, y = 1, y = 2; { a: skip }')).diagnostics),
    ).toContain('MP203 «x»: Name x is already declared.');
  });

  it('duplicate archetypes are reported', () => {
    expect(codes(resolve(mpcal('archetype A() { a: skip }\narchetype A() { a: skip }')).diagnostics)).toEqual(
      ['MP203 «A»'],
    );
  });
});

describe('global variables', () => {
  it('a global initialiser can use earlier globals and define operators', () => {
    const resolved = resolve(mpcal('define { Two == 2 + b }\nvariables a = ‹Two›, b = ‹a›;'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['operator Two 6:10', 'variable a 7:11']);
  });

  it('a global initialiser cannot use itself or later globals', () => {
    expect(
      withoutMessages(shown(resolve(pluscal('variables a = b + a, b = 1;\n{ l: a := b }')).diagnostics)),
    ).toEqual(['MP209 «b»', 'MP209 «a»']);
  });

  it('duplicate globals are reported', () => {
    expect(codes(resolve(pluscal('variables a = 1, a = 2;\n{ l: a := 1 }')).diagnostics)).toEqual([
      'MP203 «a»',
    ]);
  });
});

describe('mapping macros', () => {
  const macro = (read: string, write: string): string =>
    mpcal(`variables g = 1;\nmapping macro M { read { ${read} } write { ${write} } }`);

  it('$variable is defined in both bodies, and $value in the write body', () => {
    expect(
      resolve(macro('$variable := 1; yield $variable', 'await $value = 1; yield $variable + $value'))
        .diagnostics,
    ).toEqual([]);
  });

  it('$value is undefined in a read body', () => {
    expect(shown(resolve(macro('yield $value', 'yield $value')).diagnostics)).toEqual([
      'MP209 «$value»: $value is not available in a read body.',
    ]);
  });

  it('a mapping macro cannot see global variables', () => {
    expect(codes(resolve(macro('yield g', 'yield $value')).diagnostics)).toEqual(['MP209 «g»']);
  });

  it('$variable is undefined outside mapping macros', () => {
    expect(codes(resolve(mpcal('archetype A(ref x) { a: x := $variable }')).diagnostics)).toEqual([
      'MP209 «$variable»',
    ]);
  });
});

describe('instances', () => {
  const block = (instance: string): string =>
    mpcal(`archetype A(ref x[_], me) { a: x[self] := me }\nvariables f = 1, W = 2;\n${instance}`);

  it('the process name means self in instance arguments', () => {
    const resolved = resolve(block('process (P \\in {1, 2}) == instance A(ref f[_], ‹P› + ‹self›);'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['self P', 'self self']);
  });

  it('the process name shadows a global in instance arguments', () => {
    const resolved = resolve(block('process (W \\in {1, 2}) == instance A(ref f[_], ‹W›);'));
    expect(meanings(resolved)).toEqual(['self W']);
  });

  it('the process name is undefined in its own identity set', () => {
    expect(codes(resolve(block('process (P \\in {P}) == instance A(ref f[_], 1);')).diagnostics)).toEqual([
      'MP201 «P»',
    ]);
  });

  it('instance arguments can refer to globals', () => {
    const resolved = resolve(block('process (P = 1) == instance A(ref ‹f›[_], ‹f›);'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['variable f 7:11', 'variable f 7:11']);
  });
});

describe('PlusCal', () => {
  it('processes see globals, pc and stack', () => {
    const resolved = resolve(
      pluscal(
        'variables g = 1;\nprocess (p \\in {1}) variables n = ‹g›; { a: await ‹pc›[self] = n /\\ ‹stack› = n }',
      ),
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['variable g 6:11', 'translation pc', 'translation stack']);
  });

  it('a process with one identity has no self', () => {
    const { diagnostics } = resolve(pluscal('process (p = 1) { a: await self = 1 }'));
    expect(shown(diagnostics)).toEqual([
      'MP209 «self»: A process with a single identity, such as p, has no self.',
    ]);
  });

  it('a single-process algorithm has no self', () => {
    expect(codes(resolve(pluscal('{ a: await self = 1 }')).diagnostics)).toEqual(['MP201 «self»']);
  });

  it('with must not hide a variable', () => {
    expect(
      codes(resolve(pluscal('variables x = 1;\n{ a: with (x \\in {1}) { skip } }')).diagnostics),
    ).toEqual(['MP203 «x»']);
  });

  it('processes may use the locals of others', () => {
    const resolved = resolve(
      pluscal(
        'process (p \\in {1}) variables n = 1; { a: n := 2 }\nprocess (q \\in {2}) { b: await ‹n› = 1 }',
      ),
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['variable n 6:31']);
  });

  it('two processes may have locals of one name', () => {
    const resolved = resolve(
      pluscal(
        'process (p \\in {1}) variables n = 1; { a: ‹n› := 2 }\nprocess (q \\in {2}) variables n = 1; { b: ‹n› := 1 }',
      ),
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['variable n_ 6:31', 'variable n 7:31']);
  });

  it('a variable must not have the name of an operator', () => {
    expect(codes(resolve(pluscal('variables x = 1;\n{ a: x := 1 }', 'x == 1')).diagnostics)).toEqual([
      'MP203 «x»',
    ]);
  });

  it('procedures see globals, their parameters and self', () => {
    const resolved = resolve(
      pluscal(
        'variables g = 1;\nprocedure f(k = 1) variables n = ‹k›; { a: ‹g› := ‹n› + ‹self›; return }\nprocess (p \\in {1}) { b: call f(‹g›) }',
      ),
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual([
      'archetypeParameter k 7:13',
      'variable g 6:11',
      'variable n 7:30',
      'self self',
      'variable g 6:11',
    ]);
  });
});

describe('units between an algorithm and its translation markers', () => {
  const module = (units: string): string =>
    `---- MODULE Test ----\nEXTENDS Naturals\n(*\n--algorithm Test { variables x = Two; { a: x := Two } }\n*)\n${units}\n====\n`;
  const markers = '\\* BEGIN TRANSLATION\n\\* END TRANSLATION';

  it('the algorithm sees units above its translation markers', () => {
    expect(resolve(module(`Two == 2\n${markers}\nInv == x = Two`)).diagnostics).toEqual([]);
  });

  it('units above the translation markers cannot see the algorithm', () => {
    expect(codes(resolve(module(`Two == 2\nInv == x = Two\n${markers}`)).diagnostics)).toEqual(['MP201 «x»']);
  });

  it('without markers, later units come after the algorithm', () => {
    expect(codes(resolve(module('Two == 2')).diagnostics)).toEqual(['MP201 «Two»', 'MP201 «Two»']);
  });
});

describe('units after the algorithm', () => {
  it('later units see the variables and the names of the translation', () => {
    const resolved = resolve(
      pluscal(
        'variables g = 1;\nprocess (p \\in {1}) variables n = 1; { a: g := n }',
        '',
        'Inv == /\\ ‹g› = 1 /\\ ‹n›[1] = 1 /\\ ‹pc›[1] = "a" /\\ ‹ProcSet› = {1} /\\ ‹a›(1)\nLive == ‹Spec› => <>(‹Termination›)',
      ),
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual([
      'variable g 6:11',
      'variable n 7:31',
      'translation pc',
      'translation ProcSet',
      'translation a',
      'translation Spec',
      'translation Termination',
    ]);
  });

  it('later units see define operators', () => {
    const resolved = resolve(mpcal('define { Cap == 3 }\narchetype A() { a: skip }', '', 'Inv == ‹Cap› = 3'));
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['operator Cap 6:10']);
  });

  it('later units cannot rebind a variable name', () => {
    expect(
      codes(
        resolve(pluscal('variables g = 1;\n{ a: g := 2 }', '', 'Inv == \\E g \\in {1} : TRUE')).diagnostics,
      ),
    ).toEqual(['MP203 «g»']);
  });

  it('later units can bind the names of labels and archetype locals', () => {
    expect(
      resolve(
        mpcal(
          'archetype A() variables i = 1; { loop: i := 2 }',
          '',
          'Inv == \\A i, loop \\in {1} : i = loop',
        ),
      ).diagnostics,
    ).toEqual([]);
  });

  it('later units cannot redefine the names of the translation', () => {
    expect(codes(resolve(pluscal('{ a: skip }', '', 'Init == TRUE')).diagnostics)).toEqual(['MP203 «Init»']);
  });

  it('a module without an algorithm can define the names of the translation', () => {
    expect(
      resolve("---- MODULE Test ----\nVARIABLE x\nInit == x = 1\nNext == x' = x\n====\n").diagnostics,
    ).toEqual([]);
  });

  it('the argument count of a label action is checked', () => {
    expect(codes(resolve(pluscal('process (p \\in {1}) { a: skip }', '', 'Inv == a')).diagnostics)).toEqual([
      'MP202 «a»',
    ]);
  });

  it('a module sees the algorithm of a module that it extends', () => {
    const resolved = resolve('---- MODULE Test ----\nEXTENDS Base\nInv == ‹g› = 1\n====\n', {
      Base: pluscal('variables g = 1;\n{ a: g := 2 }').replace('MODULE Test', 'MODULE Base'),
    });
    expect(resolved.diagnostics).toEqual([]);
    expect(resolved.spec.algorithm?.name.text).toBe('Test');
    expect(meanings(resolved)).toEqual(['variable g 6:11']);
  });
});

describe('procedures', () => {
  const instance = 'process (P = 1) == instance A();';

  it('a procedure after the instances sees globals and process locals', () => {
    const resolved = resolve(
      mpcal(`archetype A() { a: skip }
variables g = 1;
${instance}
procedure Late() { l: ‹g› := ‹n›; return }
process (Q \\in 2..3) variables n = 1; { q: call Late() }`),
    );
    expect(codes(resolved.diagnostics)).toEqual([]);
    expect(meanings(resolved).map((meaning) => meaning.split(' ').slice(0, 2).join(' '))).toEqual([
      'variable g',
      'variable n',
    ]);
  });

  it('a procedure before the instances cannot see globals', () => {
    const block = `archetype A() { a: skip }\nvariables g = 1;\nprocedure Early() { l: g := 1; return }\n${instance}`;
    expect(codes(resolve(mpcal(block)).diagnostics)).toEqual(['MP209 «g»']);
  });
});

describe('formulas after Modular PlusCal', () => {
  const block = `archetype A(ref r, ref q) variables n = 1; { a: n := 1; r := 1; q := 1 }
archetype B(m) variables n = 1, g = 2; { b: n := m + g }
archetype Unused() variables u = 1; { c: u := 1 }
variables g = 1;
process (P \\in 1..2) == instance A(ref g, 7);
process (Q = 3) == instance B(4);`;

  it('formulas see locals by their trace names, and the first by its own name', () => {
    const resolved = resolve(mpcal(block, '', 'Inv == <<‹n›, ‹n_›, ‹q›, ‹m›, ‹g›, ‹g_›>>'));
    expect(codes(resolved.diagnostics)).toEqual([]);
    expect(meanings(resolved)).toEqual([
      'variable n 6:37',
      'variable n 7:26',
      'archetypeParameter q 6:24',
      'archetypeParameter m 7:13',
      'variable g 9:11',
      'variable g 7:33',
    ]);
  });

  it('a formula that names a non-variable gets an explanation', () => {
    expect(shown(resolve(mpcal(block, '', 'Inv == r = u')).diagnostics)).toEqual([
      'MP209 «r»: r is a ref parameter, which formulas cannot refer to.',
      'MP209 «u»: u is a local of an archetype that has no instance.',
    ]);
  });
});
