/**
 * The store keeps keys and values as strings, in the order of their code points. That is the order of their UTF-8 bytes,
 * so text stands for itself. Other bytes get a string that is no text, and that sorts where the bytes do:
 *
 *     the longest start that is text, the last character that sorts before the rest, U+DFFF, the rest in Latin-1
 *
 * An unpaired U+DFFF sorts after every character.
 */
import { isUtf8 } from 'node:buffer';
import { RaftkvsError } from '../errors.ts';

const mark = '\udfff';
const unpaired = /\p{Surrogate}/u;
const lastCodePoint = 0x10_ffff;
const shownCharacters = 80;
const firstSurrogate = 0xd800;
const surrogateCount = 0x800;

/** The string that the store keeps for these bytes. */
export function storedForm(bytes: Uint8Array): string {
  const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  if (isUtf8(buffer)) return buffer.toString();
  const end = textLength(buffer);
  const before = characterBefore(buffer.subarray(end, end + 4));
  return `${buffer.toString('utf8', 0, end)}${before}${mark}${buffer.toString('latin1', end)}`;
}

/** The bytes of a stored key or value. */
export function bytesOf(stored: string): Buffer {
  if (stored.isWellFormed()) return Buffer.from(stored);
  const [text, rest] = partsOf(stored);
  return Buffer.concat([Buffer.from(text), Buffer.from(rest, 'latin1')]);
}

export function byteLengthOf(stored: string): number {
  if (stored.isWellFormed()) return Buffer.byteLength(stored);
  const [text, rest] = partsOf(stored);
  return Buffer.byteLength(text) + rest.length;
}

/** False for a string that no bytes give. */
export function isStoredForm(stored: string): boolean {
  return stored.isWellFormed() || storedForm(bytesOf(stored)) === stored;
}

/** True if the bytes of a stored key begin with a text. The character before the mark is not among them. */
export function hasPrefix(stored: string, text: string): boolean {
  return stored.startsWith(text) && stored[text.length] !== mark;
}

function partsOf(stored: string): readonly [text: string, rest: string] {
  const position = stored.search(unpaired);
  const width = (stored.codePointAt(position - 2) ?? 0) > 0xffff ? 2 : 1;
  return [stored.slice(0, Math.max(0, position - width)), stored.slice(position + 1)];
}

/** The position of the first byte that begins no character. */
function textLength(bytes: Buffer): number {
  let position = 0;
  for (;;) {
    const first = bytes[position] as number;
    const width = first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    if (width > 1 && !isUtf8(bytes.subarray(position, position + width))) return position;
    position += width;
  }
}

/** The last character whose bytes sort before `rest`, which begins with no character. */
function characterBefore(rest: Buffer): string {
  const nth = (n: number): number => (n < firstSurrogate ? n : n + surrogateCount);
  const bound =
    (rest[0] as number) * 2 ** 24 + (((rest[1] ?? 0) << 16) | ((rest[2] ?? 0) << 8) | (rest[3] ?? 0));
  let low = 0x7f;
  let high = lastCodePoint - surrogateCount;
  while (low < high) {
    const middle = (low + high + 1) >>> 1;
    if (paddedUtf8(nth(middle)) < bound) low = middle;
    else high = middle - 1;
  }
  return String.fromCodePoint(nth(low));
}

/** The bytes of a code point beyond ASCII, filled up to four with zeros, as a big-endian number. */
function paddedUtf8(point: number): number {
  const bits = (point & 0x3f) | ((point & 0xfc0) << 2) | ((point & 0x3_f000) << 4) | ((point >> 18) << 24);
  if (point < 0x800) return (0xc080 + bits) * 2 ** 16;
  return point < 0x1_0000 ? (0xe0_8080 + bits) * 2 ** 8 : 0xf080_8080 + bits;
}

/** Quotes the start of a stored key or value for a message. Bytes that are not text appear in hexadecimal. */
export function showStored(stored: string): string {
  const isText = stored.isWellFormed();
  const whole = isText ? stored : bytesOf(stored).toString('hex');
  const start =
    whole.length > shownCharacters ? `${whole.slice(0, shownCharacters).toWellFormed()}...` : whole;
  return isText ? JSON.stringify(start) : `0x${start}`;
}

/** Returns the key or the value of a stored pair. Throws RAFTKVS_NOT_TEXT if it is not text. */
export function textOf(
  pair: { readonly key: string; readonly value: string },
  name: 'key' | 'value',
  remedy: string,
): string {
  if (pair[name].isWellFormed()) return pair[name];
  const subject = `${name === 'value' ? 'the value of ' : ''}the key ${showStored(pair.key)}`;
  throw new RaftkvsError('RAFTKVS_NOT_TEXT', `${subject} is not UTF-8 text: ${remedy}`);
}
