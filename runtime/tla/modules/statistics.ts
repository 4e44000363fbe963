/** The community module Statistics. */
import { asInteger, asString } from '../coerce.ts';
import { fail } from '../errors.ts';
import type { Site } from '../site.ts';
import type { Value } from '../value.ts';
import { valuesOf } from './functions.ts';

/**
 * `ChiSquare(expected, actual, "0.05")`: false if Pearson's test rejects, at that significance, that the actual counts
 * have the expected proportions.
 */
export function chiSquare(expected: Value, actual: Value, significance: Value, at?: Site): boolean {
  const countsOf = (f: Value): readonly number[] => valuesOf(f, at).map((count) => asInteger(count, at));
  const weights = countsOf(expected);
  const counts = countsOf(actual);
  const alpha = Number(asString(significance, at));
  const areCounts = weights.every((weight) => weight > 0) && counts.every((count) => count >= 0);
  if (!areCounts || counts.length < 2 || counts.length !== weights.length || !(alpha > 0 && alpha <= 0.5)) {
    const needs =
      'two or more positive expected counts, as many actual counts, and a significance above 0 and up to 0.5';
    const message = `ChiSquare needs ${needs}, but found {0}, {1} and {2}`;
    return fail('not-in-domain', message, [expected, actual, significance], at);
  }
  const scale = sum(counts) / sum(weights);
  const deviations = weights.map(
    (weight, i) => ((counts[i] as number) - scale * weight) ** 2 / (scale * weight),
  );
  // Without any observation, the probability is NaN and nothing is rejected.
  return !(upperTail(sum(deviations), counts.length - 1) < alpha);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, n) => total + n, 0);
}

/**
 * The probability that a chi-squared variable exceeds the statistic. With x for half the statistic, this is the
 * regularised gamma function Q(degrees / 2, x). It is summed with Q(a + 1, x) = Q(a, x) + x^a e^-x / Γ(a + 1).
 */
function upperTail(statistic: number, degrees: number): number {
  const x = statistic / 2;
  const isOdd = degrees % 2 === 1;
  let tail = isOdd ? upperTailOfOneDegree(x) : Math.exp(-x);
  let logGamma = isOdd ? Math.log(Math.PI) / 2 : 0;
  for (let a = isOdd ? 0.5 : 1; a < degrees / 2; a++) {
    logGamma += Math.log(a);
    tail += Math.exp(a * Math.log(x) - x - logGamma);
  }
  return tail;
}

/** Q(1/2, x). The same recurrence converges to 1, so this is the rest of its sum. */
function upperTailOfOneDegree(x: number): number {
  if (x > 40) return 0;
  let tail = 1;
  let term = 2 * Math.sqrt(x / Math.PI) * Math.exp(-x);
  for (let a = 1.5; a < 200; a++) {
    tail -= term;
    term *= x / a;
  }
  return tail;
}
