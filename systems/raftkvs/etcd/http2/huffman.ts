/** The Huffman code of HPACK (RFC 7541, appendix B). It is canonical, so the lengths of its words determine it. */
import { Violation } from './wire.ts';

/** The bits of each byte's word, and of the word that no string may have. */
const lengths = [
  13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28,
  28, 28, 28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7,
  8, 15, 6, 12, 10, 13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19,
  13, 14, 6, 15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13,
  28, 20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21,
  22, 23, 22, 23, 23, 24, 22, 21, 20, 22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23,
  22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23, 26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25,
  19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25,
  25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27, 27, 27, 26, 30,
];

const symbolsOfLength = Array.from({ length: 31 }, (_, length) =>
  [...lengths.keys()].filter((symbol) => lengths[symbol] === length),
);

/** Returns the bytes as Latin-1. */
export function decodeHuffman(bytes: Buffer, start: number, end: number): string {
  const text = Buffer.allocUnsafe(2 * (end - start));
  let count = 0;
  // The bits that were read of the present word, and their place among the words and prefixes of that length.
  let length = 0;
  let rank = 0;
  for (let bit = 8 * start; bit < 8 * end; bit += 1) {
    length += 1;
    rank = 2 * rank + (((bytes[bit >> 3] as number) >> (7 - (bit & 7))) & 1);
    const symbols = symbolsOfLength[length] as number[];
    if (rank >= symbols.length) rank -= symbols.length;
    else if (symbols[rank] === 256) break;
    else {
      text[count++] = symbols[rank] as number;
      length = rank = 0;
    }
  }
  const padding = (1 << length) - 1;
  if (length > 7 || ((bytes[end - 1] as number) & padding) !== padding)
    throw new Violation('compression', 'a Huffman string has a wrong end');
  return text.toString('latin1', 0, count);
}
