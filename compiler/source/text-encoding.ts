/**
 * Converts between a file's bytes and its text.
 *
 * Some editors save UTF-16, or add a byte-order mark. The compiler should read such a spec, and a command that rewrites
 * the file should keep its encoding. So `decodeText` returns the encoding, and `encodeText` takes it back.
 *
 * Only UTF-8 and UTF-16 are supported.
 */

/** The encoding of a text file. */
export interface TextEncoding {
  readonly name: 'utf-8' | 'utf-16le' | 'utf-16be';
  /** True if the bytes begin with a byte-order mark, which is not part of the text. */
  readonly hasMark: boolean;
}

export interface DecodedText {
  readonly text: string;
  readonly encoding: TextEncoding;
}

const marks = { 'utf-8': [0xef, 0xbb, 0xbf], 'utf-16le': [0xff, 0xfe], 'utf-16be': [0xfe, 0xff] } as const;

/**
 * Decodes UTF-8, or UTF-16 if a byte-order mark or a zero byte in the first character indicates it. Returns a problem
 * for any other encoding, because guessing could make two different words equal.
 */
export function decodeText(bytes: Uint8Array): DecodedText | { readonly problem: string } {
  const encoding = encodingOf(bytes);
  const content = encoding.hasMark ? bytes.subarray(marks[encoding.name].length) : bytes;
  try {
    const text = new TextDecoder(encoding.name, { fatal: true, ignoreBOM: true }).decode(content);
    return text.includes('\0')
      ? { problem: 'it is not a text file: it contains NUL characters' }
      : { text, encoding };
  } catch {
    if (encoding.name !== 'utf-8') return { problem: 'it is not UTF-8 or UTF-16 text' };
    return { problem: notUtf8(content) };
  }
}

/** Encodes a text in the encoding that its file had. */
export function encodeText(text: string, { name, hasMark }: TextEncoding): Uint8Array {
  const marked = hasMark ? `\uFEFF${text}` : text;
  if (name === 'utf-8') return new TextEncoder().encode(marked);
  const bytes = new DataView(new ArrayBuffer(marked.length * 2));
  for (let index = 0; index < marked.length; index++)
    bytes.setUint16(index * 2, marked.charCodeAt(index), name === 'utf-16le');
  return new Uint8Array(bytes.buffer);
}

function encodingOf(bytes: Uint8Array): TextEncoding {
  for (const name of ['utf-8', 'utf-16le', 'utf-16be'] as const)
    if (marks[name].every((byte, index) => bytes[index] === byte)) return { name, hasMark: true };
  const [first, second] = bytes;
  if (first !== undefined && second !== undefined && (first === 0) !== (second === 0))
    return { name: first === 0 ? 'utf-16be' : 'utf-16le', hasMark: false };
  return { name: 'utf-8', hasMark: false };
}

/** Describes the first invalid byte. A lenient decoding replaces it, so encoding the result again reveals its place. */
function notUtf8(bytes: Uint8Array): string {
  const read = new TextEncoder().encode(new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes));
  const wrong = bytes.findIndex((byte, index) => byte !== read[index]);
  const line = bytes.subarray(0, wrong).reduce((count, byte) => (byte === 0x0a ? count + 1 : count), 1);
  const code = bytes[wrong]?.toString(16).toUpperCase().padStart(2, '0') ?? '';
  return `it is not valid UTF-8 (line ${line} has the byte ${code}); save it as UTF-8`;
}
