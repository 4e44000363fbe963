import assert from 'node:assert';
import { inspect } from 'node:util';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import * as tla from '../../../runtime/tla/index.ts';
import {
  Nat,
  fromValue,
  hashOf,
  interval,
  parseTlaValue,
  sameValue,
  toValue,
} from '../../../runtime/tla/index.ts';
import type { Plain, Value } from '../../../runtime/tla/index.ts';
import { anyValue } from './values.ts';

const nested = (depth: number, inner: Plain): Plain => (depth === 0 ? inner : [nested(depth - 1, inner)]);

describe('plain data', () => {
  it.each<[string, Plain]>([
    ['[a |-> <<1, "x">>, b |-> {TRUE}]', { b: new Set([true]), a: [1, 'x'] }],
    ['(2 :> "b" @@ 3 :> <<>>)', new Map<number, Plain>([[2, 'b'], [3, []]])], // prettier-ignore
    ['("a b" :> Nil)', { 'a b': tla.modelValue('Nil') }],
    ['<<Nat>>', [Nat]],
  ])('%s goes both ways', (text, plain) => {
    expect(String(toValue(plain))).toBe(text);
    expect(inspect(fromValue(toValue(plain)), { sorted: true })).toBe(inspect(plain, { sorted: true }));
  });

  it('every value survives the round trip', async () => {
    await fc.assert(
      fc.property(anyValue, (value) => sameValue(toValue(fromValue(value)), value)),
      { seed: 1, numRuns: 300 },
    );
  });

  it('an object with many keys comes back as an object', () => {
    const wide = Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`k${i}`, i]));
    expect(fromValue(toValue(wide))).toStrictEqual(wide);
  });

  it('a value does not change with the data it came from, nor with the data it gave', () => {
    const plain = { items: [1] };
    const value = toValue(plain);
    plain.items.push(2);
    (fromValue(value) as typeof plain).items.push(3);
    expect(String(value)).toBe('[items |-> <<1>>]');
  });

  it('data may come from another realm', () => {
    const foreign = runInNewContext('({ a: [new Set([1]), new Map([[2, {}]])] })') as Plain;
    expect(String(toValue(foreign))).toBe('[a |-> <<{1}, (2 :> <<>>)>>]');
  });

  it('a huge lazy set is not listed', () => {
    const huge = interval(1, 2 ** 50);
    expect(fromValue(huge)).toBe(huge);
  });

  class Order {
    readonly id = 1;
  }
  const parent = { children: [] as unknown[] };
  parent.children.push({ parent });

  it.each<[unknown, string]>([
    [{ items: [{ price: 19.99 }] }, 'at .items[0].price is 19.99, which is not an integer'],
    [{ note: undefined }, 'at .note is undefined'],
    [{ when: new Date(0) }, 'at .when is a Date'],
    [[new Order()], 'at [0] is an instance of Order'],
    [{ 'a b': new Uint8Array(1) }, 'at ["a b"] is binary data'],
    [{ run: () => 1 }, 'at .run is a function'],
    [new Set([1, 'a']), 'has elements that TLA+ cannot compare'],
    [new Map([[[1], 1], [[1], 2]]), 'has two equal keys'], // prettier-ignore
    [new Map([[[0.5], 1]]), 'has a key that, at [0], is 0.5'],
    [{ tree: parent }, 'at .tree.children[0].parent refers back to an object that contains it'],
    [
      JSON.parse('['.repeat(5_000) + ']'.repeat(5_000)),
      `at ${'[0]'.repeat(8)} leads more than 240 levels deep`,
    ],
    [nested(200, toValue(nested(200, 1))), 'leads more than 240 levels deep'],
    [{ a: tla.makeTuple(0.5) }, 'at .a[1] is 0.5'],
    [structuredClone(toValue({ a: 1 })), 'is a copy of a TLA+ value'],
  ])('refusal %# gives the path and the reason', (given, message) => {
    expect(() => toValue(given as Plain)).toThrow(message);
  });
});

describe('values in tests and logs', () => {
  const value = parseTlaValue('[ids |-> {1, 2}, owner |-> Nil, seats |-> (2 :> <<"a">>)]');

  it('console.log shows the notation of TLA+', () => {
    expect(inspect({ value: toValue([1, new Set(['a'])]) })).toBe('{ value: <<1, {"a"}>> }');
  });

  it('JSON shows the contents', () => {
    expect(JSON.stringify([value, Nat])).toBe('[{"ids":[1,2],"owner":"Nil","seats":[[2,["a"]]]},"Nat"]');
  });

  it('a diff shows the contents, and tells a set from a sequence', () => {
    expect(value).toMatchInlineSnapshot(`
      {
        "ids": SetElements [
          1,
          2,
        ],
        "owner": "Nil",
        "seats": FunctionEntries [
          [
            2,
            [
              "a",
            ],
          ],
        ],
      }
    `);
  });

  const doubles = tla.makeRecursiveFunction(interval(2, 3), () => (x) => 2 * Number(x));
  it.each<[Value, string]>([
    [interval(1, 3), '{1, 2, 3}'],
    [tla.powerSet(interval(1, 1)), '{{}, {1}}'],
    [tla.makeTuple(doubles), '<<(2 :> 4 @@ 3 :> 6)>>'],
    [tla.makeRecursiveFunction(interval(1, 2), () => (x) => x), '<<1, 2>>'],
    [tla.makeRecursiveFunction(tla.makeSet(['a']), () => () => 1), '[a |-> 1]'],
  ])('toEqual ignores the representation of %s', (actual, text) => {
    expect(actual).toEqual(parseTlaValue(text));
    expect(actual).toStrictEqual(parseTlaValue(text));
  });

  it('toEqual agrees with sameValue, whether or not a hash is cached', async () => {
    await fc.assert(
      fc.property(anyValue, anyValue, (a, b) => {
        const copy = toValue(fromValue(a));
        hashOf(a);
        expect(a).toEqual(copy);
        if (sameValue(a, b)) return;
        expect(a).not.toEqual(b);
        assert.notDeepStrictEqual(a, b);
      }),
      { seed: 1, numRuns: 300 },
    );
  });

  it.each([
    ['(2 :> 1)', '(2 :> 2)'],
    ['<<1>>', '<<2>>'],
    ['<<1>>', '{1}'],
    ['<<>>', '{}'],
    ['[a |-> 1]', '[b |-> 1]'],
  ])('%s does not pass for %s', (a, b) => {
    expect(parseTlaValue(a)).not.toEqual(parseTlaValue(b));
    assert.notDeepStrictEqual(parseTlaValue(a), parseTlaValue(b));
  });
});
