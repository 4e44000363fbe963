/**
 * The model of a file holds any string, but UTF-8 cannot express a lone surrogate, such as the `"\ud83d"` of an emoji that a
 * caller has cut in half. If that write failed, a durable process would fail on the same text at every start.
 *
 * So a lone surrogate gets the three bytes that UTF-8 would give to a character with its number. This extension is called
 * WTF-8. All other text is plain UTF-8.
 */
import { isUtf8 } from 'node:buffer';

/** The groups make `split` keep the separators, at the odd positions of its result. */
const loneSurrogate = /(\p{Surrogate})/u;
const encodedSurrogate = /(\xed[\xa0-\xbf][\x80-\xbf])/;

export function bytesOfText(text: string): Buffer {
  if (text.isWellFormed()) return Buffer.from(text);
  const pieces = text.split(loneSurrogate);
  return Buffer.concat(
    pieces.map((piece, position) => (position % 2 === 0 ? Buffer.from(piece) : bytesOfSurrogate(piece))),
  );
}

/** Undefined unless `bytesOfText` gives these bytes for some text. */
export function textOfBytes(bytes: Buffer): string | undefined {
  if (isUtf8(bytes)) return bytes.toString();
  // Latin-1 has one character for each byte, so a regular expression can search the bytes.
  const pieces = bytes.toString('latin1').split(encodedSurrogate);
  const text = pieces
    .map((piece) => Buffer.from(piece, 'latin1'))
    .map((piece, position) => (position % 2 === 0 ? piece.toString() : surrogateOf(piece)))
    .join('');
  return bytesOfText(text).equals(bytes) ? text : undefined;
}

function bytesOfSurrogate(surrogate: string): Buffer {
  const code = surrogate.charCodeAt(0);
  return Buffer.of(0xed, 0x80 | ((code >> 6) & 0x3f), 0x80 | (code & 0x3f));
}

function surrogateOf(bytes: Buffer): string {
  return String.fromCharCode(0xd000 | ((bytes.readUInt8(1) & 0x3f) << 6) | (bytes.readUInt8(2) & 0x3f));
}
