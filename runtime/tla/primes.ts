/**
 * A lazy value reads variables when it is used, but it belongs to the state in which it was made. The two differ if it is
 * used under a prime:
 *
 *     \E S \in {{i \in Nat : i = x}} : (x \in S)'      the filter must read x, and not x'
 *
 * So it remembers how many primes were around it, and steps out of any later ones to compute. Only the checker has primes.
 */

/** Evaluates something in the states from before a prime. */
type Unprimed = <T>(evaluate: () => T) => T;

interface Prime {
  readonly depth: number;
  readonly outer: Prime | undefined;
  readonly unprimed: Unprimed;
}

let innermost: Prime | undefined;

/** The number of primes around the running evaluation. With ENABLED between them, there can be several. */
export function primeDepth(): number {
  return innermost?.depth ?? 0;
}

/** Evaluates the operand of a prime. The caller has already switched to the next state. */
export function underPrime<T>(evaluate: () => T, unprimed: Unprimed): T {
  return withInnermost({ depth: primeDepth() + 1, outer: innermost, unprimed }, evaluate);
}

/** Applies `compute` outside of all but the first `depth` primes. */
export function atPrimeDepth<A, T>(depth: number, compute: (argument: A) => T, argument: A): T {
  if (innermost === undefined || innermost.depth <= depth) return compute(argument);
  const { outer, unprimed } = innermost;
  return withInnermost(outer, () => unprimed(() => atPrimeDepth(depth, compute, argument)));
}

function withInnermost<T>(prime: Prime | undefined, evaluate: () => T): T {
  const before = innermost;
  innermost = prime;
  try {
    return evaluate();
  } finally {
    innermost = before;
  }
}
