import { describe, expect, it } from 'vitest';
import { modelOf } from './specs.ts';

const module = (name: string, body: string): string => `\n---- MODULE ${name} ----\n${body}\n====\n`;
const inner = module('Inner', 'Val == K + Twice(1)');
const scaled = module('Inner', 'CONSTANT C\nVal == K + C');
const mid = (body: string): string => module('Mid', body);
const top = 'M == INSTANCE Mid\nTop == M!Got';
const topInLet = 'Top == LET M == INSTANCE Mid IN M!Got';

describe('a nested module in an instance with parameters', () => {
  it.each([
    ['one deep', `${inner} I == INSTANCE Inner\nTop == I!Val`],
    ['two deep', mid(`${inner} I == INSTANCE Inner\nGot == I!Val`) + top],
    ['three deep', mid(`${module('Low', `${inner} INSTANCE Inner`)} L == INSTANCE Low\nGot == L!Val`) + top],
    ['beside another', inner + mid('I == INSTANCE Inner\nGot == I!Val') + top],
    ['that is extended', inner + mid('EXTENDS Inner\nGot == Val') + top],
    ['without a name', `${mid(`${inner} INSTANCE Inner`)} INSTANCE Mid\nTop == Val`],
    [
      'with parameters at each level',
      `${mid(`CONSTANT D ${scaled} I(c) == INSTANCE Inner WITH C <- c + D\nGot == I(K)!Val`)}
       M(d) == INSTANCE Mid WITH D <- d - 1\nTop == M(11)!Got`,
    ],
    ['in a LET', mid(`${inner} I == INSTANCE Inner\nGot == I!Val`) + topInLet],
    [
      'in two LETs',
      mid(`${scaled} Got == LET I(c) == INSTANCE Inner WITH C <- c IN I(Twice(1))!Val`) + topInLet,
    ],
    ['in a LET that substitutes by name', `${scaled} C == Twice(1)\nTop == LET I == INSTANCE Inner IN I!Val`],
    [
      'that is recursive',
      mid('RECURSIVE F(_)\nF(n) == IF n = 0 THEN 0 ELSE K + F(n - 1)\nGot == F(3)') + top,
    ],
  ])('sees the names around it: %s', (_, body) => {
    const outer = module('Outer', `CONSTANT K\nTwice(m) == 2 * K * m ${body}`);
    const spec = module(
      'Spec',
      `EXTENDS Integers ${outer} O(k) == INSTANCE Outer WITH K <- k\nASSUME O(10)!Top = 30`,
    );
    expect(modelOf({ spec, config: '' }).violatedAssumption()).toBeUndefined();
  });
});

describe('an override of an outer definition', () => {
  it.each([
    ['Near = 2 Far <- Two', '<<2, 2, 1>>'],
    ['Near <- [Spec] Two Far <- [Lib] Two', '<<2, 2, 2>>'],
  ])('reaches nested modules, as in TLC: %s', (constants, expected) => {
    const seen = '<<Near, Far, L!Far>>';
    const nested = module('Mid', `Mine == ${seen} ${module('Low', `Deep == ${seen}`)} INSTANCE Low`);
    const spec = module(
      'Spec',
      `EXTENDS Lib\nNear == 1\nTwo == 2\nL == INSTANCE Lib ${nested} M == INSTANCE Mid
       ASSUME M!Mine = ${expected} /\\ M!Deep = ${expected}`,
    );
    const modules = { Lib: module('Lib', 'Far == 1') };
    expect(modelOf({ spec, modules, config: `CONSTANTS ${constants}` }).violatedAssumption()).toBeUndefined();
  });
});
