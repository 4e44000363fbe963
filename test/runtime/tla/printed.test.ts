/** A text that a spec can compute with depends on the value, and not on how that was built or stored. */
import { describe, expect, it } from 'vitest';
import { decodeValue, encodeValue, modelValue, toValue } from '../../../runtime/index.ts';
import * as tla from '../../../runtime/tla/index.ts';
import { newStandIns } from '../../../runtime/tla/new-stand-ins.ts';
import { setStandIns } from '../../../runtime/tla/stand-ins.ts';
import { checked } from '../../checker/checked.ts';
import { evaluate, outcome, spec } from '../../compiler/emit/harness.ts';

const raw = String.raw;
const modules = ['Integers', 'Sequences', 'FiniteSets', 'TLC', 'Json', 'GraphViz'];

function valueOf(text: string): tla.Value {
  const value = evaluate(text, modules);
  expect(value).not.toBe('!parse');
  return value;
}

describe('equal values have one text', () => {
  it.each([
    ['1..3', '{1, 2, 3}'],
    ['1..256', raw`{n + 1 : n \in 0..255}`],
    ['1..257', raw`{n + 1 : n \in 0..256}`],
    ['2..70000', raw`(1..70000) \ {1}`],
    ['DOMAIN <<7, 8>>', '{1, 2}'],
    ['SUBSET (1..13)', raw`{s : s \in SUBSET (1..13)}`],
    [raw`(1..70) \X (1..70)`, '[1..2 -> 1..70]'],
    ['[a : 1..5000]', raw`{[a |-> n] : n \in 1..5000}`],
    ['<<[a |-> {1..2}], (1..2) :> 3..4>>', '<<[a |-> {{1, 2}}], {1, 2} :> {3, 4}>>'],
    [raw`LET f[n \in 1..2] == IF n = 1 THEN 1..2 ELSE f[1] IN f`, '<<{1, 2}, {1, 2}>>'],
    [raw`[key \in {"a"} |-> 1..2]`, '[a |-> {1, 2}]'],
  ])('%s and %s, also after they were stored', (one, other) => {
    const text = tla.toStringOf(valueOf(one));
    expect(tla.toStringOf(valueOf(other))).toBe(text);
    expect(tla.toStringOf(decodeValue(encodeValue(valueOf(one))))).toBe(text);
    expect(tla.sameValue(tla.parseTlaValue(text), valueOf(one))).toBe(true);
  });

  it.each([
    ['Seq(1..2)', 'Seq({1, 2})'],
    [raw`Nat \ (1..2)`, raw`(Nat \ {1, 2})`],
    ['[a : 1..2, b : SUBSET Nat]', '[a : {1, 2}, b : SUBSET Nat]'],
    [raw`[1..2 -> Int \X STRING]`, raw`[{1, 2} -> (Int \X STRING)]`],
    [raw`{n \in Nat : n > 1}`, raw`{x \in Nat : ...}`],
    [raw`[n \in Seq(1..1) |-> n]`, raw`[x \in Seq({1}) |-> ...]`],
    [raw`SUBSET {n + 1 : n \in 0..299}`, 'SUBSET 1..300'],
    ['1..1000000000000', '1..1000000000000'],
  ])('%s is %s', (expression, text) => {
    expect(valueOf(`ToString(${expression})`)).toBe(text);
  });

  it.each([
    'ToJson(SET :> 0)',
    'DotDiGraph([node |-> {1}, edge |-> {}], LAMBDA node : SET, LAMBDA edge : 0)',
  ])('in %s', (expression) => {
    expect(valueOf(expression.replace('SET', '(1..2)'))).toBe(valueOf(expression.replace('SET', '{1, 2}')));
  });

  it('of a large lazy set with ids, in a program and in its check', () => {
    const pairs = (id: tla.Value): tla.Value =>
      tla.cartesianProduct([tla.makeSet([id]), tla.interval(1, 70000)]);
    const inCheck = tla.toStringOf(pairs(modelValue('s1')));
    const earlier = setStandIns(newStandIns(new Set(['s1'])));
    try {
      expect(tla.toStringOf(pairs('s1')) === inCheck).toBe(true);
    } finally {
      setStandIns(earlier);
    }
  });
});

it.each([true, false])(
  'a stored interval has one text in a program and in a model (optimize: %s)',
  async (optimize) => {
    const archetype =
      'archetype A(ref out) variables range = 1..3; { a: skip; b: out := <<ToString(range)>> }';
    const text = spec(`${archetype} variables result = <<>>; process (P = 1) == instance A(ref result);`, {
      after: raw`Listed == result \in {<<>>, <<"{1, 2, 3}">>}`,
    });
    expect((await checked(text, 'INVARIANT Listed', { optimize })).result).toBe('ok');
    expect(await outcome(archetype)).toEqual(toValue(['{1, 2, 3}']));
  },
);
