/**
 * Most of a step's cost lies in walking through sets, as `\A t \in 0..clock` does. A caller that must bound its work, and
 * come to the same result on every machine, counts their elements instead of the time. A recursive call counts as one.
 */

/**
 * Gets the number of elements that are about to be visited or copied. It may throw, which ends the evaluation.
 * `combinations` is the size of a comprehension over several sets, for a caller that must also bound its memory.
 */
export type EnumerationMeter = (size: number, combinations?: number) => void;

let meter: EnumerationMeter | undefined;

export function noteEnumeration(size: number): void {
  meter?.(size);
}

export function noteCombinations(count: number): void {
  meter?.(0, count);
}

export function withEnumerationMeter<T>(own: EnumerationMeter, evaluate: () => T): T {
  const outer = meter;
  meter = own;
  try {
    return evaluate();
  } finally {
    meter = outer;
  }
}
