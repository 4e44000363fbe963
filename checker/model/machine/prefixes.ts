import type { Site, Value } from '../../../runtime/tla/index.ts';
import { TlaTuple, equals, subSeq } from '../../../runtime/tla/index.ts';

/**
 * Compares prefixes of sequences. Invariants of replicated logs compare two logs up to every index in turn, which takes quadratic time unless each
 * comparison starts where the last one ended.
 */
export class Prefixes {
  private first: Value = false;
  private second: Value = false;
  /** The two sequences are known to agree on this many elements. */
  private agreed = 0;

  /** `SubSeq(first, 1, length) = SubSeq(second, 1, otherLength)`, with the same errors. */
  areEqual(
    first: Value,
    length: Value,
    second: Value,
    otherLength: Value,
    firstAt: Site,
    secondAt: Site,
    at: Site,
  ): boolean {
    const areTuples = first instanceof TlaTuple && second instanceof TlaTuple;
    if (
      !areTuples ||
      typeof length !== 'number' ||
      length !== otherLength ||
      length > Math.min(first.length, second.length)
    )
      return equals(subSeq(first, 1, length, firstAt), subSeq(second, 1, otherLength, secondAt), at);
    if (first !== this.first || second !== this.second) {
      this.first = first;
      this.second = second;
      this.agreed = first === second ? first.length : 0;
    }
    for (let position = this.agreed; position < length; position += 1)
      if (!equals(first.valueAt(position), second.valueAt(position), at)) return false;
    // A lazy element may have compared other sequences meanwhile.
    if (first === this.first && second === this.second) this.agreed = Math.max(this.agreed, length);
    return true;
  }
}
