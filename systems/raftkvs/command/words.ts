/** The words of a line for raftkvs-client, and their quoting. */
import { isUtf8 } from 'node:buffer';

/** Writes a key or value so that `splitWords` reads it back as one word. */
export function quoteWord(text: string): string {
  if (text !== '' && !/[\s"\\\p{Cc}]/u.test(text) && !text.startsWith('#')) return text;
  return JSON.stringify(text);
}

/** Like `quoteWord`. Bytes that are not text get `\x` escapes, which no text has, and which `splitWords` refuses. */
export function quoteBytes(bytes: Uint8Array): string {
  const buffer = Buffer.from(bytes);
  if (isUtf8(buffer)) return quoteWord(buffer.toString());
  const escaped = (byte: string): string => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`;
  return `"${buffer.toString('latin1').replace(/[^ -~]|["\\]/gu, escaped)}"`;
}

export function shorten(word: string): string {
  return word.length <= 40 ? word : `${word.slice(0, 37)}...`;
}

const escapes: Readonly<Record<string, string>> = {
  '"': '"',
  '\\': '\\',
  '/': '/',
  n: '\n',
  t: '\t',
  r: '\r',
  b: '\b',
  f: '\f',
};

/** Splits a line into words. Returns an error message if the quoting is invalid. */
export function splitWords(line: string): string[] | string {
  const words: string[] = [];
  let position = 0;
  while (position < line.length) {
    if (/\s/u.test(line[position] ?? '')) {
      position += 1;
      continue;
    }
    if (words.length === 0 && line[position] === '#') return [];
    const word = line[position] === '"' ? quotedWord(line, position) : bareWord(line, position);
    if (typeof word === 'string') return word;
    words.push(word.text);
    position = word.end;
  }
  return words;
}

interface Word {
  readonly text: string;
  readonly end: number;
}

function bareWord(line: string, start: number): Word | string {
  let end = start;
  while (end < line.length && !/\s/u.test(line[end] ?? '')) {
    if (line[end] === '"') return `a double quote inside a word at column ${end + 1}: quote the whole word`;
    end += 1;
  }
  return { text: line.slice(start, end), end };
}

function quotedWord(line: string, start: number): Word | string {
  const pieces: string[] = [];
  let position = start + 1;
  for (;;) {
    const plain = /[^"\\]*/uy;
    plain.lastIndex = position;
    const run = plain.exec(line)?.[0] ?? '';
    pieces.push(run);
    position += run.length;
    if (position >= line.length) return `the double quote at column ${start + 1} is not closed`;
    if (line[position] === '"') {
      const next = line[position + 1];
      if (next !== undefined && !/\s/u.test(next))
        return `expected a space after the double quote at column ${position + 1}`;
      return { text: pieces.join(''), end: position + 1 };
    }
    const escape = readEscape(line, position);
    if (escape === undefined)
      return `unknown escape ${line.slice(position, position + 2)} at column ${position + 1}`;
    pieces.push(escape.text);
    position = escape.end;
  }
}

function readEscape(line: string, position: number): Word | undefined {
  const unicode = /\\u(?:\{([0-9a-fA-F]{1,6})\}|([0-9a-fA-F]{4}))/uy;
  unicode.lastIndex = position;
  const match = unicode.exec(line);
  if (match !== null) {
    const code = Number.parseInt(match[1] ?? match[2] ?? '', 16);
    if (code > 0x10ffff) return undefined;
    const text = match[1] === undefined ? String.fromCharCode(code) : String.fromCodePoint(code);
    return { text, end: position + match[0].length };
  }
  const text = escapes[line[position + 1] ?? ''];
  return text === undefined ? undefined : { text, end: position + 2 };
}
