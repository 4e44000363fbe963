/** LevelDB knows the size of its files, but not how much of that is live. Nor does a deletion say how much it frees. */
import { crc32 } from 'node:zlib';
import { dataPrefix } from '../level-identity.ts';
import type { Piece } from './pieces.ts';

/** The sample has about one key for so many bytes. */
const bytesPerSample = 2 ** 17;
/** A table adds a sequence number, three lengths and a share of its filter. */
const bytesPerEntry = 16;

/** The size of an entry in a table, before compression. */
export function entryBytes(key: string, value?: Uint8Array): number {
  return bytesPerEntry + key.length + (value?.length ?? 0);
}

/**
 * Estimates the size of the live entries from a sample, as a heap profiler does. An entry's chance to be in the sample is
 * proportional to its size, so the estimate has no bias. Its standard error for 16 MB is at most 9 percent. The choice
 * depends only on the key and the size, so an entry may be reported twice.
 */
export class LiveBytes {
  total = 0;
  /** The bytes for which each sampled key stands. */
  private readonly weights = new Map<string, number>();

  put(key: string, bytes: number): void {
    this.delete(key);
    if (bytes <= thresholdOf(key)) return;
    const weight = Math.max(bytes, bytesPerSample);
    this.weights.set(key, weight);
    this.total += weight;
  }

  delete(key: string): void {
    const weight = this.weights.get(key);
    if (weight === undefined) return;
    this.weights.delete(key);
    this.total -= weight;
  }

  /** The live bytes of each of some consecutive pieces that cover all keys. */
  inEach(pieces: readonly Piece[]): number[] {
    const sums = pieces.map(() => 0);
    for (const [key, weight] of this.weights) {
      const position = positionOf(Buffer.from(dataPrefix + key), pieces);
      sums[position] = (sums[position] as number) + weight;
    }
    return sums;
  }
}

/** Evenly spread below `bytesPerSample`. The checksums of similar keys share bits, which the multiplication mixes. */
function thresholdOf(key: string): number {
  return ((Math.imul(crc32(key), 0x9e3779b1) >>> 0) / 2 ** 32) * bytesPerSample;
}

function positionOf(key: Buffer, pieces: readonly Piece[]): number {
  let low = 0;
  for (let high = pieces.length; high - low > 1;) {
    const middle = (low + high) >>> 1;
    if (key.compare((pieces[middle] as Piece).start) >= 0) low = middle;
    else high = middle;
  }
  return low;
}
