import { expect, it } from 'vitest';
import { bytesOfText, textOfBytes } from '../../../../runtime/resources/files/file-text.ts';

const characters = ['', 'a', 'é', '\ud7ff', '\ud800', '\udbff', '\udc00', '\udfff', '\ufffd', '\ufeff', '😀'];
const texts = characters.flatMap((a) => characters.flatMap((b) => characters.map((c) => a + b + c)));

it('gives every text back', () => {
  expect(texts.map((text) => textOfBytes(bytesOfText(text)))).toEqual(texts);
});

it('writes a well-formed text as UTF-8', () => {
  const wellFormed = texts.filter((text) => text.isWellFormed());
  expect(wellFormed.map(bytesOfText)).toEqual(wellFormed.map((text) => Buffer.from(text)));
});

it.each([
  ['Latin-1', '636166e9'],
  ['half of an encoded surrogate', 'eda0'],
  ['a pair that is encoded as two surrogates', 'eda0bdedb880'],
  ['a wrong byte beside a surrogate', 'eda0bdff'],
])('reads no text from %s', (_, hex) => {
  expect(textOfBytes(Buffer.from(hex, 'hex'))).toBeUndefined();
});
