import { TlaFunction } from '../tla/functions/function.ts';
import { TlaFunctionLike, TlaRecord, TlaSet, hashOf } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';

/** Larger collections are sampled. Hashing a whole database in every event would make recording quadratic. */
const mostHashedElements = 64;

/**
 * A 32-bit checksum that stands for a long value in a log, such as `#1a2b3c4d`. Equal values have equal digests. A large collection contributes its
 * size and its first, middle and last element.
 */
export function digestOf(value: Value): string {
  const sum = checksum(value);
  // Numbers above 2^31 convert to text slowly.
  return `#${(sum >>> 16).toString(16)}${(sum & 0xffff).toString(16).padStart(4, '0')}`;
}

/** Like `digestOf`, but over all elements: `##1a2b3c4d`. */
export function fullDigestOf(value: Value): string {
  return `##${(hashOf(value) >>> 0).toString(16)}`;
}

function checksum(given: Value): number {
  if (typeof given !== 'object') return hashOf(given);
  const value = given instanceof TlaFunctionLike ? given.evaluated() : given;
  if (value instanceof TlaSet)
    return value.size <= mostHashedElements
      ? hashOf(value)
      : sampled(value.size, (index) => hashOf(value.elementAt(index)));
  if (!(value instanceof TlaFunctionLike)) return hashOf(value);
  const { size } = value;
  if (size > mostHashedElements)
    return sampled(size, (index) => {
      if (!(value instanceof TlaFunction)) return hashOf(value.valueAt(index));
      const entry = value.entryAt(index);
      return combined(hashOf(entry.key), hashOfSample(entry.value));
    });
  if (!(value instanceof TlaRecord)) return hashOf(value);
  // The fields of a record may be large collections.
  let sum = size;
  for (let index = 0; index < size; index += 1)
    sum = combined(combined(sum, value.shape.nameHash(index, 0)), checksum(value.valueAt(index)));
  return sum;
}

/** Successive versions of a collection have mostly the same samples, and a long string does not cache its hash. */
const sampleHashes = new Map<string, number>();
const mostSampleHashes = 16;

function hashOfSample(value: Value): number {
  if (typeof value !== 'string') return hashOf(value);
  let hash = sampleHashes.get(value);
  if (hash === undefined) {
    if (sampleHashes.size === mostSampleHashes) sampleHashes.clear();
    sampleHashes.set(value, (hash = hashOf(value)));
  }
  return hash;
}

function sampled(size: number, hashAt: (index: number) => number): number {
  return combined(combined(combined(size, hashAt(0)), hashAt(size >> 1)), hashAt(size - 1));
}

function combined(sum: number, hash: number): number {
  return (Math.imul(sum ^ (sum >>> 15), 0x01000193) + hash) | 0;
}
