/**
 * Source texts, spans, positions and text encodings. Every phase imports this folder, so add only code that needs no
 * knowledge of TLA+.
 */
export { firstWhere } from './first-where.ts';
export { Source, isSamePlace, spanning, spanText, startsIn } from './source.ts';
export type { Position, Span } from './source.ts';
export { decodeText, encodeText } from './text-encoding.ts';
export type { DecodedText, TextEncoding } from './text-encoding.ts';
