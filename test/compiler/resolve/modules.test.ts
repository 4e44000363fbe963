import { describe, expect, it } from 'vitest';
import { resolveSpec } from '../../../compiler/resolve/index.ts';
import { Source } from '../../../compiler/source/index.ts';
import { parseModule } from '../../../compiler/syntax/index.ts';
import { codes, meanings, moduleOf, resolve, shown } from './helpers.ts';

const library =
  '---- MODULE Lib ----\nEXTENDS Naturals\nCONSTANT Base\nAdd(x) == x + Base\nLOCAL Hidden == 1\n====\n';

describe('EXTENDS', () => {
  it('EXTENDS imports definitions, constants and extended modules', () => {
    const resolved = resolve('---- MODULE Test ----\nEXTENDS Lib\nA == ‹Add›(1) + ‹Base›\n====\n', {
      Lib: library,
    });
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['operator Add 4:1', 'constant Base 3:10']);
    expect(resolved.spec.constants.map(({ name }) => name)).toEqual(['Base']);
    expect(resolved.spec.operators.map(({ name }) => name)).toEqual(['Add', 'Hidden', 'A']);
  });

  it('EXTENDS omits LOCAL definitions', () => {
    const { diagnostics } = resolve('---- MODULE Test ----\nEXTENDS Lib\nA == Hidden\n====\n', {
      Lib: library,
    });
    expect(codes(diagnostics)).toEqual(['MP201 «Hidden»']);
  });

  it('a module can use its own LOCAL definitions', () => {
    expect(resolve(moduleOf('LOCAL Own == 1\nA == Own')).diagnostics).toEqual([]);
  });

  it('a module extended along two paths is included once', () => {
    const resolved = resolve('---- MODULE Test ----\nEXTENDS Left, Right\nA == Top\n====\n', {
      Left: '---- MODULE Left ----\nEXTENDS Top\n====\n',
      Right: '---- MODULE Right ----\nEXTENDS Top\n====\n',
      Top: '---- MODULE Top ----\nTop == 1\n====\n',
    });
    expect(resolved.diagnostics).toEqual([]);
    expect(resolved.spec.operators.map(({ name }) => name)).toEqual(['Top', 'A']);
  });

  it('a missing module is reported without follow-on name errors', () => {
    expect(shown(resolve(moduleOf('A == Mystery(1)', 'Naturals, Libary')).diagnostics)).toEqual([
      'MP204 «Libary»: There is no module Libary.',
    ]);
  });

  it('a misspelt standard module gets a suggestion', () => {
    const { diagnostics } = resolve(moduleOf('A == 1', 'Sequence'));
    expect(diagnostics[0]?.hint).toBe('Did you mean Sequences?');
  });

  it('modules that extend each other are reported', () => {
    const { diagnostics } = resolve('---- MODULE Test ----\nEXTENDS One\n====\n', {
      One: '---- MODULE One ----\nEXTENDS Two\n====\n',
      Two: '---- MODULE Two ----\nEXTENDS One\n====\n',
    });
    expect(codes(diagnostics)).toEqual(['MP205 «One»']);
    expect(diagnostics[0]?.span.source.name).toBe('Two.tla');
    expect(diagnostics[0]?.hint).toBe('Break the cycle One -> Two -> One.');
  });

  it('a module that extends itself is reported', () => {
    expect(codes(resolve('---- MODULE Test ----\nEXTENDS Test\n====\n').diagnostics)).toEqual([
      'MP205 «Test»',
    ]);
  });

  it('circular instances of nested modules are reported', () => {
    const inner = (name: string, instance: string): string =>
      `---- MODULE ${name} ----\nI == INSTANCE ${instance}\n====\n`;
    const text = `---- MODULE Test ----\n${inner('A', 'A')}J == INSTANCE A\n====\n`;
    expect(codes(resolve(text).diagnostics)).toEqual(['MP205 «A»']);
    const deeper = `---- MODULE Test ----\n---- MODULE B ----\n${inner('C', 'B')}K == INSTANCE C\n====\nJ == INSTANCE B\n====\n`;
    const { diagnostics } = resolve(deeper);
    expect(codes(diagnostics)).toEqual(['MP205 «B»']);
    expect(diagnostics[0]?.hint).toBe('Break the cycle B -> C -> B.');
  });

  it('a module that depends on itself through its file name is reported', () => {
    const { diagnostics } = resolve('---- MODULE Test ----\nEXTENDS M\n====\n', {
      M: '---- MODULE Other ----\nEXTENDS M\n====\n',
    });
    expect(codes(diagnostics)).toEqual(['MP205 «M»', 'MP204 «M»']);
  });

  it('an operator used as a value in a parameterised instance is reported', () => {
    const inner = '---- MODULE Inner ----\nVARIABLE q\nPut(d) == q\nAll == {Put}\n====\n';
    const { diagnostics } = resolve(`---- MODULE Test ----\n${inner}I(q) == INSTANCE Inner\n====\n`);
    expect(codes(diagnostics)).toEqual(['MP207 «Put»']);
  });

  it('errors in an extended module point to its own file', () => {
    const { diagnostics } = resolve('---- MODULE Test ----\nEXTENDS Bad\n====\n', {
      Bad: '---- MODULE Bad ----\nA == missing\n====\n',
    });
    expect(diagnostics.map(({ code, span }) => `${code} ${span.source.name}`)).toEqual(['MP201 Bad.tla']);
  });

  it('two standard modules can define the same name', () => {
    expect(resolve(moduleOf('A == Range(<<1>>)', 'SequencesExt, Functions')).diagnostics).toEqual([]);
  });

  it('assumptions are collected from all modules', () => {
    const resolved = resolve('---- MODULE Test ----\nEXTENDS Lib\nASSUME Base = 1\n====\n', {
      Lib: '---- MODULE Lib ----\nCONSTANT Base\nASSUME Base # 2\n====\n',
    });
    expect(resolved.spec.assumptions).toHaveLength(2);
  });
});

describe('nested modules', () => {
  const inner = '---- MODULE Inner ----\nCONSTANT K\nPlus(x) == <<x, K, Own>>\n====\n';

  it('a nested module can extend an earlier one', () => {
    const outer = `Own == 1\n${inner}---- MODULE Outer ----\nEXTENDS Inner\nTwice(x) == Plus(Plus(x))\n====\n`;
    const { diagnostics } = resolve(
      moduleOf(
        `${outer}I == INSTANCE Outer WITH K <- 1\nJ(K) == INSTANCE Outer\nA == <<I!Twice(1), J(2)!Plus(3)>>`,
      ),
    );
    expect(diagnostics).toEqual([]);
  });

  it('a nested module cannot extend itself', () => {
    const units = '---- MODULE Inner ----\nEXTENDS Inner\n====\nI == INSTANCE Inner';
    expect(codes(resolve(moduleOf(units)).diagnostics)).toEqual(['MP205 «Inner»']);
  });

  it('extending a module makes its nested modules visible', () => {
    const { diagnostics } = resolve(
      '---- MODULE Test ----\nEXTENDS Lib\nI == INSTANCE Inner WITH K <- 2\nA == I!Plus(1)\n====\n',
      {
        Lib: `---- MODULE Lib ----\nOwn == 1\n${inner}====\n`,
      },
    );
    expect(diagnostics).toEqual([]);
  });
});

describe('INSTANCE', () => {
  const counter =
    '---- MODULE Counter ----\nEXTENDS Naturals\nCONSTANT Start, Step(_)\nFirst == Step(Start)\nNext(n) == Step(n) + First\n====\n';

  it('a bare name is substituted directly', () => {
    const resolved = resolve(
      moduleOf(
        'CONSTANT Zero\nTwice(x) == 2 * x\nI == INSTANCE Counter WITH Start <- Zero, Step <- Twice\nA == ‹I!Next›(1)',
      ),
      { Counter: counter },
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(resolved.spec.operators.map(({ name }) => name)).toEqual(['Twice', 'I!First', 'I!Next', 'A']);
  });

  it('M!Op resolves to the copy for that instance', () => {
    const resolved = resolve(
      moduleOf(
        'I == INSTANCE Lib WITH Base <- 1\nJ == INSTANCE Lib WITH Base <- 2\nA == I!Add(0) + J!Add(0)',
      ),
      { Lib: library },
    );
    expect(resolved.diagnostics).toEqual([]);
    const added = [...resolved.spec.bindings.references.values()].filter(({ name }) => name.endsWith('!Add'));
    expect(added.map(({ name }) => name)).toEqual(['I!Add', 'J!Add']);
    expect(new Set(added).size).toBe(2);
  });

  it('a substituted expression resolves at the INSTANCE statement', () => {
    const resolved = resolve(moduleOf('Own == 5\nI == INSTANCE Lib WITH Base <- ‹Own› + 1\nA == I!Add(0)'), {
      Lib: '---- MODULE Lib ----\nEXTENDS Naturals\nCONSTANT Base\nOwn == 7\nAdd(x) == x + Base + Own\n====\n',
    });
    expect(resolved.diagnostics).toEqual([]);
    expect(meanings(resolved)).toEqual(['operator Own 3:1']);
    expect(resolved.spec.operators.map(({ name }) => name)).toEqual(['Own', 'I!Base', 'I!Own', 'I!Add', 'A']);
  });

  it('an omitted substitution uses the same name from the outer scope', () => {
    const resolved = resolve(moduleOf('Base == 3\nINSTANCE Lib\nA == Add(0)'), { Lib: library });
    expect(resolved.diagnostics).toEqual([]);
    expect(resolved.spec.constants).toEqual([]);
  });

  it('a constant without a substitute is reported', () => {
    const { diagnostics } = resolve(moduleOf('I == INSTANCE Lib\nA == I!Add(0)'), { Lib: library });
    expect(shown(diagnostics)).toEqual([
      'MP201 «Lib»: Module Lib needs a substitution for Base, which is not defined here.',
    ]);
    expect(diagnostics[0]?.hint).toBe('Add `WITH Base <- ...`.');
  });

  it('a substitution for an undeclared name is reported', () => {
    expect(
      shown(resolve(moduleOf('I == INSTANCE Lib WITH Base <- 1, Bass <- 2'), { Lib: library }).diagnostics),
    ).toEqual(['MP201 «Bass»: Module Lib has no constant or variable Bass.']);
  });

  it.each(['K <- 1', 'K <- Own(1)', 'Z <- LAMBDA x : x', 'Z <- \\o'])(
    'substituting a value for an operator, or the reverse, is reported: %s',
    (substitution) => {
      const { diagnostics } = resolve(
        moduleOf(`Own(x) == x\nZ == 1\nK(x) == x\nI == INSTANCE Op WITH ${substitution}`),
        {
          Op: '---- MODULE Op ----\nCONSTANTS Z, K(_)\nA == K(Z)\n====\n',
        },
      );
      expect(diagnostics.map(({ code }) => code)).toEqual(['MP207']);
    },
  );

  it('an unknown member of an instance is reported', () => {
    expect(
      shown(
        resolve(moduleOf('I == INSTANCE Lib WITH Base <- 1\nA == I!Sub(1)'), { Lib: library }).diagnostics,
      ),
    ).toEqual(['MP201 «Sub»: Instance I has no Sub.']);
  });

  it('an instance hides LOCAL definitions', () => {
    expect(
      codes(
        resolve(moduleOf('I == INSTANCE Lib WITH Base <- 1\nA == I!Hidden'), { Lib: library }).diagnostics,
      ),
    ).toEqual(['MP201 «Hidden»']);
  });

  it('a named instance of a standard module prefixes its operators', () => {
    const resolved = resolve('---- MODULE Test ----\nS == INSTANCE Sequences\nA == S!Len(<<1>>)\n====\n');
    expect(resolved.diagnostics).toEqual([]);
  });

  it('a LOCAL INSTANCE is not exported', () => {
    const { diagnostics } = resolve('---- MODULE Test ----\nEXTENDS Mid\nA == 1 + 2\n====\n', {
      Mid: '---- MODULE Mid ----\nLOCAL INSTANCE Naturals\nB == 1 + 1\n====\n',
    });
    expect(codes(diagnostics)).toEqual(['MP201 «+»']);
  });

  it('instance parameters are prepended to every definition and passed on', () => {
    const resolved = resolve(
      moduleOf('I(b) == INSTANCE Lib WITH Base <- b + 1\nA == \\A i \\in {1} : I(i)!Twice(0) = 1'),
      {
        Lib: '---- MODULE Lib ----\nEXTENDS Naturals\nCONSTANT Base\nAdd(x) == x + Base\nTwice(x) == Add(Add(x))\n====\n',
      },
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(
      resolved.spec.operators.map((operator) =>
        operator.kind === 'operator'
          ? `${operator.name}(${operator.params.map(({ name }) => name).join()})`
          : '',
      ),
    ).toEqual(['I!Base(b)', 'I!Add(b,x)', 'I!Twice(b,x)', 'A()']);
  });

  it('the number of instance arguments is checked', () => {
    expect(
      shown(
        resolve(moduleOf('I(b) == INSTANCE Lib WITH Base <- b\nA == I!Add(1)'), { Lib: library }).diagnostics,
      )[0],
    ).toBe('MP202 «I»: Instance I takes 1 argument, but none is given.');
  });

  it('operators and functions can be passed as arguments in a parameterised instance', () => {
    const resolved = resolve(moduleOf('I(b) == INSTANCE Lib WITH Base <- b\nA == I(2)!Both'), {
      Lib: '---- MODULE Lib ----\nEXTENDS Naturals, Sequences\nCONSTANT Base\nBig(x) == x > Base\nf[n \\in Nat] == IF n = 0 THEN Base ELSE f[n - 1]\nx ## y == x + y + Base\nAp(Op(_, _)) == Op(1, 2)\nBoth == <<SelectSeq(<<1>>, Big), f[1], 1 ## 2, Ap(##)>>\n====\n',
    });
    expect(resolved.diagnostics).toEqual([]);
  });

  it('instance parameters reach the definitions of an inner unnamed instance', () => {
    const resolved = resolve(moduleOf('I(b) == INSTANCE Mid WITH Top <- b\nA == I(2)!Both(3)'), {
      Lib: '---- MODULE Lib ----\nEXTENDS Naturals\nCONSTANT Base\nAdd(x) == x + Base\nf[n \\in Nat] == n + Base\n====\n',
      Mid: '---- MODULE Mid ----\nCONSTANT Top\nLOCAL INSTANCE Lib WITH Base <- Top\nRECURSIVE Both(_)\nOne == Add(1)\nBoth(x) == IF x = One THEN 0 ELSE Both(f[x])\n====\n',
    });
    expect(resolved.diagnostics).toEqual([]);
  });

  it('instance parameters are passed on when RECURSIVE precedes the unnamed instance', () => {
    const resolved = resolve(
      moduleOf('I(b) == INSTANCE Mid WITH Top <- b\nA == <<I(2)!Both(3), I(2)!Each[3]>>'),
      {
        Lib: '---- MODULE Lib ----\nEXTENDS Naturals\nCONSTANT Base\nAdd(x) == x + Base\nf[n \\in Nat] == n + Base\n====\n',
        Mid: '---- MODULE Mid ----\nEXTENDS Naturals\nCONSTANT Top\nRECURSIVE Both(_)\nRECURSIVE Each\nINSTANCE Lib WITH Base <- Top\nBoth(x) == IF x = Add(1) THEN 0 ELSE Both(f[x])\nEach[n \\in Nat] == IF n = 0 THEN Add(n) ELSE Each[n - 1]\n====\n',
      },
    );
    expect(resolved.diagnostics).toEqual([]);
  });

  it('a bare name is substituted directly in a parameterised instance', () => {
    const resolved = resolve(
      moduleOf('VARIABLES n, b\nI(b1) == INSTANCE Lib WITH k <- b1, v <- n\nA == I(2)!Up /\\ I(3)!Stays'),
      {
        Lib: "---- MODULE Lib ----\nEXTENDS Naturals\nCONSTANT k\nVARIABLES v, b\nUp == v' = v + k\nStays == UNCHANGED <<v, b>>\n====\n",
      },
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(resolved.spec.operators.map(({ name }) => name)).toEqual(['I!k', 'I!Up', 'I!Stays', 'A']);
  });

  it('a nested module can be instantiated', () => {
    const resolved = resolve(
      moduleOf(
        'Outer == 1\n---- MODULE Inner ----\nCONSTANT C\nSum == Outer + C\n====\nI == INSTANCE Inner WITH C <- 2\nA == I!Sum',
      ),
    );
    expect(resolved.diagnostics).toEqual([]);
    expect(resolved.spec.operators.map(({ name }) => name)).toEqual(['Outer', 'I!C', 'I!Sum', 'A']);
  });

  it('an instance of a nested module does not clash with later definitions', () => {
    const inner = '---- MODULE Inner ----\nCONSTANT C\nTake(n) == n + C\n====\n';
    expect(
      resolve(moduleOf(`${inner}VARIABLE n\nI == INSTANCE Inner WITH C <- 2\nA == I!Take(n)`)).diagnostics,
    ).toEqual([]);
    const blind = '---- MODULE Inner ----\nUse == Below\n====\n';
    expect(
      codes(resolve(moduleOf(`${blind}Below == 1\nI == INSTANCE Inner\nA == I!Use`)).diagnostics),
    ).toEqual(['MP201 «Below»']);
  });

  it('a name resolves through two levels of instances', () => {
    const resolved = resolve(moduleOf('I == INSTANCE Mid\nA == I!L!Add(1)'), {
      Lib: library,
      Mid: '---- MODULE Mid ----\nL == INSTANCE Lib WITH Base <- 4\n====\n',
    });
    expect(resolved.diagnostics).toEqual([]);
    expect(resolved.spec.operators.map(({ name }) => name)).toEqual([
      'I!L!Base',
      'I!L!Add',
      'I!L!Hidden',
      'A',
    ]);
  });

  it('an instance cannot be used as a value', () => {
    expect(
      shown(resolve(moduleOf('I == INSTANCE Lib WITH Base <- 1\nA == I'), { Lib: library }).diagnostics),
    ).toEqual(['MP207 «I»: I is an instance of a module, not a value.']);
  });
});

describe('the units of a long module', () => {
  it('each unit is visited a bounded number of times', () => {
    const count = 1000;
    const text = moduleOf(Array.from({ length: count }, (_, i) => `A${i} == ${i}`).join('\n'));
    const module = parseModule(new Source('Test.tla', text)).value;
    let reads = 0;
    const units = new Proxy(module.units, {
      get: (target, key, receiver): unknown => {
        reads += 1;
        return Reflect.get(target, key, receiver);
      },
    });
    const { value } = resolveSpec({ ...module, units }, { findModule: () => undefined });
    expect(value.operators).toHaveLength(count);
    expect(reads).toBeLessThan(20 * count);
  });
});

describe('the name of an assumption or a theorem', () => {
  const units = `---- MODULE Inner ----
EXTENDS Naturals
CONSTANT c
F == c
ASSUME F > 0
ASSUME Given == F > 0 /\\ F < 3
LEMMA Stated == F = 1 \\/ F = 2
====
I(x) == INSTANCE Inner WITH c <- x
COROLLARY Plain == 1 < 2 /\\ 2 < 3
<1>1. 1 < 2 OBVIOUS
<1> QED BY <1>1
PROPOSITION Proved == ASSUME NEW x \\in Nat PROVE x >= 0
THEOREM Wrong == unknown
`;
  const codes = (use: string): readonly string[] =>
    resolve(moduleOf(`${units}Use == ${use}`)).diagnostics.map(({ code }) => code);

  it.each(['Plain', 'Plain!:', 'Plain!2', 'I(1)!Given', 'I(2)!Stated', 'I(2)!Stated!2'])(
    'a named assumption or theorem denotes its formula in %s',
    (use) => {
      expect(codes(use)).toEqual([]);
    },
  );

  it.each([
    '\n<1>1. TRUE\n<1> QED',
    '\n<*> TRUE\n<*> QED',
    '\n<+> QED',
    ' PROOF OMITTED',
    ' BY DEF Plain',
    ' OBVIOUS',
    ' OMITTED',
    '\n< 3',
    '\n< 3 + 1',
  ])('the statement of a theorem is found if it ends with %j', (rest) => {
    const text = moduleOf(`THEOREM Sum == 1 + 1${rest}\nUse == Sum!2`);
    expect(resolve(text).diagnostics.map(({ code }) => code)).toEqual([]);
  });

  it('using a theorem that is not a valid formula is reported', () => {
    expect([codes('Proved'), codes('Wrong'), codes('Plain!3')]).toEqual([['MP209'], ['MP201'], ['MP212']]);
  });
});
