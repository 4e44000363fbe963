import * as fc from 'fast-check';
import { compare } from 'mpcal-ts/runtime';
import { expect, it } from 'vitest';
import { pairOf, rangeOf } from '../../../systems/raftkvs/client/pairs.ts';
import type { Keys } from '../../../systems/raftkvs/client/pairs.ts';
import { byteLengthOf, bytesOf, isStoredForm, storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import { keyBehind } from '../../../systems/raftkvs/protocol/listing.ts';

const runs = { seed: 43, numRuns: 1_000 };

/** Characters and bytes at the edges of UTF-8, so that random strings often share a start. */
const pieces = [
  ...[
    '\0',
    'a',
    '\x7f',
    '\x80',
    '\u07ff',
    '\u0800',
    '\ud7ff',
    '\ue000',
    '\uffff',
    '\u{10000}',
    '\u{103ff}',
    '\u{10ffff}',
  ].map((character) => Buffer.from(character)),
  ...[0x80, 0x8f, 0x90, 0xa0, 0xbf, 0xc0, 0xc2, 0xdf, 0xe0, 0xed, 0xef, 0xf0, 0xf4, 0xf5, 0xff].map((byte) =>
    Buffer.of(byte),
  ),
];
const bytes = fc.array(fc.constantFrom(...pieces), { maxLength: 4 }).map((parts) => Buffer.concat(parts));

it('all bytes survive their stored form, and text stands for itself', async () => {
  const survives = (given: Uint8Array): void => {
    const stored = storedForm(given);
    expect(bytesOf(stored).equals(given)).toBe(true);
    expect([byteLengthOf(stored), isStoredForm(stored)]).toEqual([given.length, true]);
    expect(keyBehind(stored)).toBe(storedForm(Buffer.of(...given, 0)));
  };
  await fc.assert(fc.property(fc.oneof(bytes, fc.uint8Array()), survives), runs);
  const text = fc
    .array(fc.integer({ min: 0, max: 0x10_ffff }))
    .map((points) => String.fromCodePoint(...points).toWellFormed())
    .map((rest) => `\ufeff${rest}`);
  await fc.assert(
    fc.property(text, (given) => storedForm(Buffer.from(given)) === given),
    runs,
  );
});

it('stored forms sort like their bytes', async () => {
  const sortAlike = (start: Buffer, left: Buffer, right: Buffer): boolean => {
    const a = Buffer.concat([start, left]);
    const b = Buffer.concat([start, right]);
    return Math.sign(compare(storedForm(a), storedForm(b))) === a.compare(b);
  };
  await fc.assert(fc.property(bytes, bytes, bytes, sortAlike), { ...runs, numRuns: 5_000 });
});

it('no two strings are stored forms of the same bytes', async () => {
  const unit = fc.constantFrom('a', '\x7f', '\x80', '\xff', '\u0100', '\ud800', '\udbff', '\udc00', '\udfff');
  const isUnique = (text: string): boolean => isStoredForm(text) === (storedForm(bytesOf(text)) === text);
  await fc.assert(fc.property(fc.string({ unit, maxLength: 5 }), isUnique), runs);
  expect(['\udfff', 'a\udfffb', '\ud800', '\x7f\udfff\u0180'].filter(isStoredForm)).toEqual([]);
});

it('the range of a prefix has exactly the keys that begin with its bytes', async () => {
  const matches = (start: Buffer, rest: Buffer, other: Buffer): boolean => {
    const prefix = Buffer.concat([start, rest]);
    const key = Buffer.concat([start, other]);
    const {
      key: from,
      end: [end = ''],
    } = rangeOf({ prefix });
    const isInside = compare(storedForm(key), from) >= 0 && (end === '' || compare(storedForm(key), end) < 0);
    return isInside === key.subarray(0, prefix.length).equals(prefix);
  };
  await fc.assert(fc.property(bytes, bytes, bytes, matches), { ...runs, numRuns: 3_000 });
});

it('a misspelt or undefined bound is refused, and an empty upper bound selects nothing', () => {
  const wrong = [
    {},
    null,
    undefined,
    1,
    { prefix: undefined },
    { from: 'a', to: 'b' },
    { from: 'a', before: undefined },
    { prefix: 'a', from: 'b' },
    '\ud800',
  ];
  for (const keys of wrong)
    expect(() => rangeOf(keys as Keys)).toThrow(expect.objectContaining({ code: 'RAFTKVS_BAD_REQUEST' }));
  const { key, end } = rangeOf({ before: '' });
  expect([key === '', end]).toEqual([false, [key]]);
});

it('a pair refuses to show other bytes as text', () => {
  const revisions = { created: 2, modified: 3, version: 2 };
  expect(pairOf({ key: 'k', value: 'é', lease: '', ...revisions })).toEqual({
    key: 'k',
    value: 'é',
    ...revisions,
  });
  const pair = pairOf({ key: 'k', value: storedForm(Buffer.of(0xff)), lease: '', ...revisions });
  expect([pair.key, [...pair.valueBytes]]).toEqual(['k', [0xff]]);
  expect(() => pair.value).toThrow('the value of the key "k" is not UTF-8 text: read valueBytes');
  expect(() => JSON.stringify(pair)).toThrow(expect.objectContaining({ code: 'RAFTKVS_NOT_TEXT' }));
});
