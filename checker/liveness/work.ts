/** A long computation that yields at short intervals, so that its caller can pause or abandon it. */
export type Work<Result> = Generator<void, Result, void>;

/** The number of rounds between two yields, in a loop that may evaluate the spec. */
export const YIELD_INTERVAL = 256;

/**
 * Calls `visit` with each index of a list, which may grow meanwhile. Hot loops stay out of generators, whose optimised
 * code V8 may discard again and again.
 */
export function* inRounds(list: { readonly length: number }, visit: (index: number) => unknown): Work<void> {
  for (let from = 0; from < list.length;) {
    const to = Math.min(from + YIELD_INTERVAL, list.length);
    visitRange(from, to, visit);
    from = to;
    yield;
  }
}

function visitRange(from: number, to: number, visit: (index: number) => unknown): void {
  for (let index = from; index < to; index += 1) visit(index);
}
