import { describe, expect, it } from 'vitest';
import { moduleOf, resolve, shown } from './helpers.ts';
import { withoutMessages } from '../without-messages.ts';

const further = '---- MODULE Further ----\nEXTENDS Naturals\nCONSTANT K\nPlus(x) == x + K\n====\n';

describe('a module after the main one in the same file', () => {
  it('a later module in the same file is found', () => {
    const text = `${moduleOf('I == INSTANCE Further WITH K <- 1\nV == I!Plus(2)')}notes\n\n${further}`;
    expect(shown(resolve(text).diagnostics)).toEqual([]);
  });

  it('a separate file takes priority over a later module', () => {
    const text = `${moduleOf('I == INSTANCE Further\nV == I!Other')}${further}`;
    const { diagnostics } = resolve(text, { Further: '---- MODULE Further ----\nOther == 1\n====\n' });
    expect(shown(diagnostics)).toEqual([]);
  });

  it('a commented-out module is not found', () => {
    const text = `${moduleOf('I == INSTANCE Further WITH K <- 1')}\\*---- MODULE Further ----\n\\*====\n`;
    expect(withoutMessages(shown(resolve(text).diagnostics))).toEqual(['MP204 «Further»']);
  });

  it('errors in a later module have the right position', () => {
    const text = `${moduleOf('I == INSTANCE Further')}---- MODULE Further ----\nA == missing\n====\n`;
    expect(withoutMessages(shown(resolve(text).diagnostics))).toEqual(['MP201 «missing»']);
  });

  it('the algorithm and markers of a later module do not affect the main one', () => {
    const text = `${moduleOf('A == 1')}---- MODULE Further ----\n(* --mpcal Other { } *)\n\\* END TRANSLATION\n====\n`;
    const { spec, diagnostics } = resolve(text);
    expect(shown(diagnostics)).toEqual([]);
    expect(spec.algorithm).toBeUndefined();
  });
});

describe('an instance of a module that extends another', () => {
  const base = '---- MODULE Base ----\nEXTENDS Naturals\nCONSTANT K\nVARIABLE x\nIs == x = K\n====\n';
  const user = '---- MODULE User ----\nEXTENDS Base\nMore(n) == x + K + n\n====\n';

  it('an instance substitutes inherited constants and variables in both modules', () => {
    const text = moduleOf('VARIABLE y\nI == INSTANCE User WITH K <- 1, x <- y\nV == I!Is /\\ I!More(1) = 2');
    expect(shown(resolve(text, { Base: base, User: user }).diagnostics)).toEqual([]);
  });

  it('inherited names are substituted for each argument of the instance', () => {
    const text = moduleOf(
      'VARIABLE y\nI(k) == INSTANCE User WITH K <- k, x <- y + k\nV == I(1)!More(1) = I(2)!More(3)',
    );
    expect(shown(resolve(text, { Base: base, User: user }).diagnostics)).toEqual([]);
  });

  it('substituted names are not members of the instance', () => {
    const text = moduleOf('VARIABLE y\nI == INSTANCE User WITH K <- 1, x <- y\nV == I!x');
    expect(withoutMessages(shown(resolve(text, { Base: base, User: user }).diagnostics))).toEqual([
      'MP201 «x»',
    ]);
  });
});

describe('a comment that mentions an algorithm', () => {
  it('a mention of an algorithm without a body is just a comment', () => {
    const { spec, diagnostics } = resolve(moduleOf('(* What an --algorithm is for. *)\nInit == TRUE'));
    expect(shown(diagnostics)).toEqual([]);
    expect(spec.algorithm).toBeUndefined();
  });
});
