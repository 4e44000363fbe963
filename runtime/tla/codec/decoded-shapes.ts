import type { RecordShape } from '../functions/record.ts';

/** Every message spells out the field names of its records. This small cache recognises them by their bytes, without making a string. */

interface Known {
  readonly bytes: Uint8Array;
  readonly shape: RecordShape;
}

const SLOTS = 256;
const LONGEST_KEY_BYTES = 512;

const known = new Array<Known | undefined>(SLOTS).fill(undefined);

function slotOf(bytes: Uint8Array, start: number, length: number): number {
  return (length * 31 + (bytes[start + (length >> 1)] ?? 0) * 7 + (bytes[start + length - 1] ?? 0)) % SLOTS;
}

/** Looks up the cached shape for these bytes. */
export function recognisedShape(bytes: Uint8Array, start: number, length: number): RecordShape | undefined {
  const candidate = known[slotOf(bytes, start, length)];
  if (candidate?.bytes.length !== length) return undefined;
  const expected = candidate.bytes;
  for (let i = 0; i < length; i++) if (expected[i] !== bytes[start + i]) return undefined;
  return candidate.shape;
}

export function rememberShape(bytes: Uint8Array, start: number, length: number, shape: RecordShape): void {
  if (length > LONGEST_KEY_BYTES) return;
  known[slotOf(bytes, start, length)] = {
    bytes: new Uint8Array(bytes.subarray(start, start + length)),
    shape,
  };
}
