/**
 * Throws if a condition that the kernel relies on is false. A kernel that continued after such a bug could release a
 * message too early or lose a wake-up, and nobody would see why.
 *
 * Assert only what holds whatever a user's resource does, because the error blames us. Pass a string literal as
 * `expectation`, so that a call allocates nothing.
 */
export function invariant(condition: boolean, expectation: string): void {
  if (!condition) throw brokenInvariant(expectation);
}

/** A function of its own keeps `invariant` small enough for V8 to inline. */
function brokenInvariant(expectation: string): Error {
  return new Error(`internal error in mpcal-ts, please report it: the kernel expects that ${expectation}`);
}
