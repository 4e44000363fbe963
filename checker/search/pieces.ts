import { CheckerError } from '../errors.ts';

/** A checkpoint, which is a sequence of byte arrays ("pieces"), is malformed or truncated. */
export class DamagedCheckpoint extends CheckerError {
  constructor(what: string) {
    super('CHECKPOINT_DAMAGED', `the checkpoint cannot be read: ${what}`);
  }
}

export function nextPiece(pieces: Iterator<Uint8Array>): Uint8Array {
  const next = pieces.next();
  if (next.done === true) throw new DamagedCheckpoint('it ends too early');
  return next.value;
}

/** Decodes a piece as 64-bit floats. */
export function numbersOf(piece: Uint8Array): number[] {
  if (piece.byteLength % 8 !== 0) throw new DamagedCheckpoint('a piece has a wrong length');
  return [...new Float64Array(piece.slice().buffer)];
}

/** Copies a piece as 32-bit integers. */
export function wordsOf(piece: Uint8Array): Uint32Array<ArrayBuffer> {
  return new Uint32Array(new Uint8Array(piece).buffer);
}
