import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeText, encodeText, Source, spanning, spanText } from '../../../compiler/source/index.ts';

describe('a source', () => {
  const source = new Source('Test.tla', 'one\ntwo\r\nthree\rfour');

  it('lines and columns count from 1', () => {
    expect(source.positionAt(0)).toEqual({ line: 1, column: 1 });
    expect(source.positionAt(2)).toEqual({ line: 1, column: 3 });
    expect(source.positionAt(4)).toEqual({ line: 2, column: 1 });
  });

  it('\\n, \\r\\n and \\r each end a line', () => {
    expect(source.starts()).toEqual([0, 4, 9, 15]);
    expect([1, 2, 3, 4].map((line) => source.lineText(line))).toEqual(['one', 'two', 'three', 'four']);
  });

  it('a line terminator belongs to the line that it ends', () => {
    expect(source.positionAt(3)).toEqual({ line: 1, column: 4 });
    expect(source.positionAt(8)).toEqual({ line: 2, column: 5 });
  });

  it('the end of the text has a position', () => {
    expect(source.positionAt(source.text.length)).toEqual({ line: 4, column: 5 });
    expect(new Source('Empty.tla', '').positionAt(0)).toEqual({ line: 1, column: 1 });
  });

  it('a final newline starts an empty last line', () => {
    const ended = new Source('Test.tla', 'one\n');
    expect(ended.positionAt(4)).toEqual({ line: 2, column: 1 });
    expect(ended.lineText(2)).toBe('');
  });

  it('a line out of range has no text', () => {
    expect(source.lineText(0)).toBe('');
    expect(source.lineText(5)).toBe('');
  });

  it('positions agree with counting characters one by one', async () => {
    const characters = fc.constantFrom('a', 'ß', '∧', '😀', ' ', '\t', '\n', '\r', '\r\n');
    const texts = fc.array(characters, { maxLength: 60 }).map((parts) => parts.join(''));
    await fc.assert(
      fc.property(texts, fc.nat({ max: 80 }), (text, at) => {
        const offset = Math.min(at, text.length);
        expect(new Source('Test.tla', text).positionAt(offset)).toEqual(countedPosition(text, offset));
      }),
      { seed: 7, numRuns: 500 },
    );
  });
});

function countedPosition(text: string, offset: number): { readonly line: number; readonly column: number } {
  let line = 1;
  let column = 1;
  for (let index = 0; index < offset; index++) {
    const firstOfPair = text[index] === '\r' && text[index + 1] === '\n';
    if (text[index] === '\n' || (text[index] === '\r' && !firstOfPair)) {
      line += 1;
      column = 1;
    } else {
      column += 1;
    }
  }
  return { line, column };
}

describe('spans', () => {
  const source = new Source('Test.tla', 'first middle last');
  const first = { source, start: 0, end: 5 };
  const last = { source, start: 13, end: 17 };

  it('a span covers the text from its start to its end', () => {
    expect([spanText(first), spanText(last)]).toEqual(['first', 'last']);
  });

  it('spanning returns the smallest covering span, in either order', () => {
    expect(spanText(spanning(first, last))).toBe('first middle last');
    expect(spanText(spanning(last, first))).toBe('first middle last');
  });

  it('spanning nested spans returns the outer one', () => {
    const inner = { source, start: 1, end: 3 };
    expect(spanText(spanning(first, inner))).toBe('first');
  });
});

describe('the text of a file', () => {
  const text = '---- MODULE Größe ----';
  it.each([
    ['utf-8', false],
    ['utf-8', true],
    ['utf-16le', true],
    ['utf-16be', true],
    ['utf-16le', false],
  ] as const)('text round-trips in %s, with a byte-order mark: %s', (name, hasMark) => {
    const encoding = { name, hasMark };
    expect(decodeText(encodeText(text, encoding))).toEqual({ text, encoding });
  });

  it('an unsupported encoding is rejected, not guessed', () => {
    expect(decodeText(Uint8Array.of(0x41, 0x0a, 0x54, 0xfc, 0x72))).toEqual({
      problem: 'it is not valid UTF-8 (line 2 has the byte FC); save it as UTF-8',
    });
    expect(decodeText(Uint8Array.of(0x41, 0x42, 0))).toHaveProperty('problem');
  });
});
