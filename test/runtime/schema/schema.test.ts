import { runInNewContext } from 'node:vm';
import { describe, expect, expectTypeOf, it } from 'vitest';
import { Nat, makeRecursiveFunction, schema } from '../../../runtime/generated.ts';
import {
  TlaValueError,
  interval,
  makeSet,
  modelValue,
  parseTlaValue,
  toTlaString,
} from '../../../runtime/index.ts';
import type { Schema } from '../../../runtime/index.ts';

const { any, boolean, integer, map, natural, object, oneOf, range, record, sequence, string } = schema;
const { subset, tuple, union, within } = schema;

const Nil = modelValue('Nil');
const Request = union(
  record({ op: oneOf('book'), id: string, seats: range(1, 4) }),
  record({ op: oneOf('tag'), tags: subset(string) }),
  record({ op: oneOf('status', 'cancel'), id: string }),
  record({ op: oneOf('status'), ids: sequence(string), verbose: boolean }),
);

function refusal(type: Schema<unknown>, input: unknown): string {
  try {
    type.toValue(input, 'x');
  } catch (error) {
    if (error instanceof TlaValueError) return error.message.replace('x: the value ', '');
    throw error;
  }
  return 'accepted';
}

describe('conversion', () => {
  it.each<[string, Schema<unknown>, unknown]>([
    ['[id |-> "a", op |-> "book", seats |-> 2]', Request, { op: 'book', id: 'a', seats: 2 }],
    ['[op |-> "tag", tags |-> {"a", "b"}]', Request, { op: 'tag', tags: new Set(['b', 'a']) }],
    ['[ids |-> <<>>, op |-> "status", verbose |-> TRUE]', Request, { op: 'status', ids: [], verbose: true }],
    ['<<>>', sequence(integer), []],
    ['<<>>', object(string, integer), {}],
    ['<<>>', map(integer, string), new Map()],
    ['<<"a">>', map(integer, string), new Map([[1, 'a']])],
    ['(<<1, "a">> :> TRUE)', map(tuple(integer, string), boolean), new Map([[[1, 'a'], true]])],
    ['Nil', union(string, oneOf(Nil)), Nil],
    ['[a |-> <<{1}>>]', record({ a: any }), { a: [new Set([1])] }],
    ['[a |-> 1, b |-> 2]', object(string, natural, makeSet(['a', 'b'])), { b: 2, a: 1 }],
  ])('%s goes both ways', (text, type, plain) => {
    const value = type.toValue(plain);
    expect(toTlaString(value)).toBe(text);
    expect(type.accepts(value)).toBe(true);
    expect(type.fromValue(value)).toStrictEqual(plain);
    expect(type.toValue(value)).toBe(value);
  });

  it('parse reads the JSON forms of sets and maps', () => {
    const type = record({ tags: subset(string), owners: map(integer, string) });
    expect(type.parse({ tags: ['a', 'a'], owners: [[7, 'x']] })).toStrictEqual({
      tags: new Set(['a']),
      owners: new Map([[7, 'x']]),
    });
  });

  it('an array is a sequence wherever a union allows one', () => {
    const type = record({ a: subset(integer), b: union(subset(integer), sequence(integer)) });
    expect(type.parse({ a: [2, 1], b: [2, 1] })).toStrictEqual({ a: new Set([1, 2]), b: [2, 1] });
  });

  it('__proto__ is an ordinary key', () => {
    const input: unknown = JSON.parse('{"__proto__": {"admin": true}}');
    const admin = record({ admin: boolean });
    for (const type of [object(string, admin), record({ ['__proto__']: admin }), any]) {
      const parsed = type.parse(input);
      expect(Object.getPrototypeOf(parsed)).toBe(Object.prototype);
      expect(JSON.stringify(parsed)).toBe('{"__proto__":{"admin":true}}');
    }
    expect(refusal(record({ constructor: any }), {})).toMatch('at .constructor is missing');
  });

  it('a record may be an instance of a class, or come from another realm', () => {
    class Status {
      op = 'status';
      id = 'a';
    }
    expect(Request.parse(new Status())).toStrictEqual({ op: 'status', id: 'a' });
    const foreign: unknown = runInNewContext('({ op: "tag", tags: new Set(["a"]) })');
    expect(Request.parse(foreign)).toStrictEqual({ op: 'tag', tags: new Set(['a']) });
  });

  it('a record may be a lazy function, or have more fields than a TlaRecord', () => {
    const lazyRecord = makeRecursiveFunction(makeSet(['op', 'id']), () => () => 'cancel');
    expect(Request.fromValue(lazyRecord)).toStrictEqual({ op: 'cancel', id: 'cancel' });
    const names = Array.from({ length: 40 }, (_, i) => `f${i}`);
    const wide = record(Object.fromEntries(names.map((name) => [name, natural])));
    const plain = Object.fromEntries(names.map((name, i) => [name, i]));
    expect(wide.fromValue(wide.toValue(plain))).toStrictEqual(plain);
  });

  it('a union has the type of a discriminated union', () => {
    const request = Request.parse({ op: 'book', id: 'a', seats: 1 });
    if (request.op === 'book')
      expectTypeOf(request).toEqualTypeOf<{ op: 'book'; id: string; seats: number }>();
    expect(request.op).toBe('book');
  });
});

describe('refusals', () => {
  const tags = '"book", "tag", "status" or "cancel"';
  const Client = within(integer, () => interval(1, 3), 'Clients');
  it.each<[Schema<unknown>, unknown, string]>([
    [
      Request,
      { op: 'book', id: 'a', seats: 'two' },
      'at .seats is "two", but must be an integer from 1 to 4.',
    ],
    [Request, { op: 'book', id: undefined, seats: 1 }, 'at .id is undefined, but must be a string.'],
    [Request, { op: 'book', id: 'a' }, 'at .seats is missing. It must be an integer from 1 to 4.'],
    [
      Request,
      { op: 'book', id: 'a', seat: 1 },
      'at .seat is in an unknown field. The record must have the fields op, id and seats.',
    ],
    [Request, { op: 'buy' }, `at .op is "buy", but must be ${tags}.`],
    [Request, {}, `at .op is missing. It must be ${tags}.`],
    [Request, { op: 'status', ids: ['a', 2], verbose: true }, 'at .ids[1] is 2, but must be a string.'],
    [Request, { op: 'status', ids: [] }, 'at .verbose is missing. It must be a boolean.'],
    [Request, null, 'is null, but must be a record.'],
    [Request, new Date(0), 'is an instance of Date, but must be a record.'],
    [union(Request, oneOf(Nil)), 3, 'is 3, but must be a record or Nil.'],
    [union(Request, oneOf(Nil)), { op: 'cancel', id: 3 }, 'at .id is 3, but must be a string.'],
    [integer, 1.5, 'is 1.5, but must be an integer.'],
    [natural, Number.NaN, 'is NaN, but must be an integer of at least 0.'],
    [
      natural,
      2 ** 53,
      'is 9007199254740992, but integers are exact only up to 2^53 - 1. Use a larger unit or a string.',
    ],
    [boolean, 'x'.repeat(1e6), `is "${'x'.repeat(40)}...", but must be a boolean.`],
    [sequence(integer), new Array(2 ** 32 - 1), 'at [0] is undefined, but must be an integer.'],
    [tuple(integer, string), [1], 'is an array of length 1, but must be a sequence of length 2.'],
    [tuple(integer, string), [1, 2], 'at [1] is 2, but must be a string.'],
    [subset(integer), interval(1, 2 ** 50), 'is a set that is too large to list.'],
    [subset(integer), Nat, 'is a set that is too large to list.'],
    [map(integer, string), { a: 'b' }, 'has a key that is "a", but must be an integer.'],
    [map(integer, string), [[1, 'a'], [1, 'b']], 'has two equal keys. Keep one of them.'], // prettier-ignore
    [map(Client, string, interval(1, 3)), new Map([[1, 'a']]), 'at [2] is missing. It must be a string.'],
    [
      object(string, natural, makeSet(['b'])),
      { a: 1, b: 1 },
      'at .a is outside the domain {"b"}. Remove it.',
    ],
    [Client, 4, 'is 4, but must be an element of Clients, which is 1..3.'],
    [within(any, Nat), 'a', 'is "a", but must be an element of Nat.'],
  ])('case %# names the path and the expected type', (type, input, message) => {
    expect(refusal(type, input)).toBe(message);
  });

  it('a union dispatches on tags that are known only at run time', () => {
    const tagged = (tag: number): Schema<number> => within(integer, () => makeSet([tag]));
    const type = union(record({ z: tagged(1), a: string }), record({ z: tagged(2), a: boolean }));
    expect(refusal(type, { z: 2, a: 3 })).toBe('at .a is 3, but must be a boolean.');
  });

  it('the path in a value counts from 1', () => {
    const value = parseTlaValue('[op |-> "status", ids |-> <<"a", 2>>, verbose |-> TRUE]');
    expect(Request.accepts(value)).toBe(false);
    expect(Request.problemWith(value, 'a message')?.message).toBe(
      'a message: the value at .ids[2] is 2, but must be a string.',
    );
    expect(() => Request.fromValue(value)).toThrow(TlaValueError);
  });
});

it('the Standard Schema interface returns the value, or an issue with its path', () => {
  const { validate } = Request['~standard'];
  expect(validate({ op: 'tag', tags: ['a'] })).toEqual({ value: { op: 'tag', tags: new Set(['a']) } });
  expect(validate({ op: 'tag', tags: [1] })).toEqual({
    issues: [{ message: 'the value at .tags[0] is 1, but must be a string.', path: ['tags', 0] }],
  });
});

describe('an error names the whole type', () => {
  const positive = schema.difference(schema.natural, schema.oneOf(0), 'Nat \\ {0}');
  const account = schema.within(schema.any, makeSet(['ada']), 'Account');

  it.each([1.5, 0, -1, '1', null])('for %j in a narrowed set', (wrong) => {
    const message = `the value is ${JSON.stringify(wrong)}, but must be an element of Nat \\ {0}.`;
    expect(() => positive.parse(wrong)).toThrow(message);
  });

  it('for a value that is checked without conversion', () => {
    expect(positive.problemWith('1', 'x')?.problem).toBe('is "1", but must be an element of Nat \\ {0}.');
  });

  it.each([null, 1.5])('for %j in a set of unknown structure', (from) => {
    expect(() => schema.record({ from: account }).parse({ from })).toThrow(
      `the value at .from is ${from}, but must be an element of Account, which is {"ada"}.`,
    );
  });

  it('for null in a required field, but advises leaving out a field that no type requires', () => {
    const box = schema.record({ contents: schema.any });
    expect(() => box.parse({ contents: null })).toThrow('.contents is null, but must be a TLA+ value.');
    expect(() => box.parse({ contents: { note: null } })).toThrow('Leave it out');
  });

  describe('for a record outside a listed set', () => {
    const setOf = (element: string) => makeSet([parseTlaValue(element)]);
    const done = within(record({ ok: oneOf(true), value: any }), setOf('[ok |-> TRUE, value |-> 1]'), 'Done');
    const failed = within(
      record({ ok: oneOf(false), error: any }),
      setOf('[ok |-> FALSE, error |-> "late"]'),
      'Failed',
    );

    it.each([union(done, failed), union(failed, done)])('and not the fields of another record', (type) => {
      const whole = /^is (an object|a record), but must be an element of .* or an element of /;
      expect(refusal(type, { ok: false, error: 'other' })).toMatch(whole);
      expect(type.problemWith(parseTlaValue('[ok |-> FALSE, error |-> "other"]'), 'x')?.problem).toMatch(
        whole,
      );
    });

    it('also inside another record', () => {
      const type = union(record({ result: done }), record({ result: failed }));
      expect(refusal(type, { result: { ok: false, error: 'other' } })).toMatch(/^at .result is .* Failed/);
    });

    it('unless another record has its fields, and can name the wrong one', () => {
      const counted = record({ ok: oneOf(true), value: natural });
      expect(refusal(union(done, counted), { ok: true, value: 'x' })).toContain('at .value is "x"');
    });

    it('unless the set has no known structure', () => {
      expect(refusal(union(account, record({ id: string })), { id: 1 })).toContain('at .id is 1');
    });
  });

  it('unless a part is wrong', () => {
    const list = schema.where(schema.sequence(schema.natural), () => true, 'Sorted');
    expect(() => list.parse([-1])).toThrow('at [0] is -1, but must be an integer of at least 0.');
  });
});
