import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import type { Value } from '../../../runtime/index.ts';
import * as tla from '../../../runtime/tla/index.ts';
import { nonValues } from './values.ts';

const one = rt.makeTuple(1);
const set = rt.makeSet([1]);
type Library = Pick<typeof rt, keyof typeof rt & keyof typeof tla>;

/** For each checked function, the path that it reports and a call that hands it `x`. */
const calls: Readonly<Record<string, readonly [string, (from: Library, x: Value) => Value]>> = {
  append: ['', (from, x) => from.append(one, x)],
  bagAdd: ['', (from, x) => from.bagAdd(one, x)],
  bagOfAll: ['[1]', (from, x) => from.bagOfAll(() => x, one)],
  canonicalFunction: ['.a', (from, x) => from.canonicalFunction(['a'], [x])],
  cons: ['', (from, x) => from.cons(x, one)],
  except: ['[1]', (from, x) => from.except(one, 1, x)],
  exceptPath: ['[1][1]', (from, x) => from.exceptPath(from.makeTuple(one), [1, 1], () => x)],
  insertAt: ['', (from, x) => from.insertAt(one, 1, x)],
  interval: ['.high', (from, x) => from.interval(1, x)],
  makeFunction: ['[1]', (from, x) => from.makeFunction(set, () => x)],
  makeFunctionFromEntries: ['[1]', (from, x) => from.makeFunctionFromEntries([[x, 1]])],
  makeFunctionMany: ['[<<1, 1>>]', (from, x) => from.makeFunctionMany([set, set], () => x)],
  makeRecord: ['.b', (from, x) => from.makeRecord(from.recordShape(['a', 'b']), [1, x])],
  makeRecordFromObject: ['["unit price"]', (from, x) => from.makeRecordFromObject({ 'unit price': x })],
  makeRecursiveFunction: [
    '[1]',
    (from, x) => from.asFunction(from.makeRecursiveFunction(set, () => () => x)),
  ],
  makeSet: ['[2]', (from, x) => from.makeSet([1, x])],
  makeTuple: ['[2]', (from, x) => from.makeTuple(1, x)],
  makeTupleFrom: ['[2]', (from, x) => from.makeTupleFrom([1, x])],
  pointwise: ['', (from, x) => from.pointwise(() => x, one, one)],
  recordMaker: ['.a', (from, x) => from.recordMaker(['b', 'a'])([1, x])],
  replaceAll: ['', (from, x) => from.replaceAll(one, 1, x)],
  replaceAt: ['', (from, x) => from.replaceAt(one, 1, x)],
  setMap: ['[1]', (from, x) => from.setMap(set, () => x)],
  setMapMany: ['[1][1]', (from, x) => from.setMapMany([set, set], () => x)],
  singletonFunction: ['.a', (from, x) => from.singletonFunction('a', x)],
  snoc: ['', (from, x) => from.snoc(one, x)],
  unionWith: ['', (from, x) => from.unionWith(set, x)],
};

const refusalAt = (path: string): Error => expect.objectContaining({ code: 'not-a-value', path }) as Error;

describe("the host's constructors", () => {
  it.each(Object.entries(calls))(
    '%s builds what the unchecked one builds, and refuses non-values',
    (_, [path, call]) => {
      expect(rt.toTlaString(call(rt, 7))).toBe(rt.toTlaString(call(tla, 7)));
      for (const given of nonValues) expect(() => call(rt, given), inspect(given)).toThrow(refusalAt(path));
    },
  );

  it('a value keeps its contents when its array changes', () => {
    const parts: Value[] = [1, 2];
    const names = ['a', 'b'];
    const made = [
      rt.makeTupleFrom(parts),
      rt.makeSet(parts),
      rt.makeRecord(rt.recordShape(names), parts),
      rt.recordMaker(names)(parts),
      rt.canonicalFunction(parts, parts),
    ];
    const before = made.map(rt.toTlaString);
    parts[0] = 0.5;
    names[0] = 'c';
    expect(made.map(rt.toTlaString)).toEqual(before);
  });

  it.each<readonly [string, () => unknown]>([
    ['a hole in an array', () => rt.makeTupleFrom(new Array<Value>(2))],
    ['a Set in place of an array', () => rt.makeTupleFrom(new Set([1]) as never)],
    ['a Map in place of an object', () => rt.makeRecordFromObject(new Map([['a', 1]]) as never)],
    ['a value in place of an object', () => rt.makeRecordFromObject(one as never)],
    ['a missing field', () => rt.makeRecord(rt.recordShape(['a', 'b']), [1])],
    ['a surplus field', () => rt.recordMaker(['b', 'a'])([1, 2, 3])],
    ['a surplus value', () => rt.canonicalFunction([1], [1, 2])],
    ['an entry that is not a pair', () => rt.makeFunctionFromEntries(['ab' as never])],
    ['a number as the name of a field', () => rt.recordShape([1 as never])],
    ['a number as the name of a model value', () => rt.modelValue(1 as never)],
  ])('%s is refused', (_, build) => {
    expect(build).toThrow(rt.TlaValueError);
  });
});

describe('requireValue', () => {
  it('gives the whole path to a part that bypassed the constructors', () => {
    for (const given of nonValues) {
      const order = rt.makeRecordFromObject({
        items: one.append(tla.makeRecordFromObject({ price: given })),
      });
      expect(() => rt.requireValue(order)).toThrow(refusalAt('.items[2].price'));
    }
  });

  it('refuses imitations and cycles', () => {
    const parts: Value[] = [1];
    parts[0] = rt.TlaTuple.of(parts);
    for (const given of [
      Object.create(rt.TlaTuple.prototype),
      new rt.ModelValue('a'),
      new rt.TlaRecord(rt.recordShape(['a']), []),
      parts[0],
    ])
      expect(() => rt.requireValue(given)).toThrow(rt.TlaValueError);
  });

  it('accepts 240 levels of shared parts quickly, and refuses 241', () => {
    let value: Value = 0;
    for (let level = 0; level < 240; level += 1) value = rt.makeTuple(value, value);
    expect(rt.requireValue(value) === value).toBe(true);
    expect(() => void rt.requireValue(rt.makeTuple(value))).toThrow('more than 240 levels');
  });

  it('accepts infinite and lazy values without evaluating them', () => {
    for (const value of [
      rt.seqSet(rt.Nat),
      rt.powerSet(rt.interval(1, 50)),
      rt.makeFunction(rt.Nat, (x) => x),
    ])
      expect(rt.requireValue(value)).toBe(value);
  });
});

describe('the encoder', () => {
  it('refuses everything that the decoder would reject or read differently', () => {
    const unreadable = [
      rt.interval(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
      rt.modelValue('m'.repeat(1025)),
      new rt.TlaRecord(rt.recordShape(['a', 'b']), [1]),
      new rt.TlaRecord(new rt.RecordShape(['b', 'a']), [1, 2]),
    ];
    for (const given of [...nonValues, ...unreadable])
      expect(() => rt.encodeValue(one.append(given)), inspect(given)).toThrow(rt.TlaCodecError);
  });

  it('keeps a field with an empty name after an empty record was built', () => {
    rt.makeRecordFromObject({});
    expect(rt.applyFunction(rt.decodeValue(rt.encodeValue(rt.makeRecordFromObject({ '': 5 }))), '')).toBe(5);
  });
});
