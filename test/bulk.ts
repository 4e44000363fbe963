/** `make test` leaves out the bulk of the files that import this. `make test-bulk` runs them whole, and so does CI. */
import { it } from 'vitest';
import type { TestFunction } from 'vitest';

const isWhole = process.env['MPCAL_TEST_BULK'] !== undefined;

/** The size of a test in `make test`, or else in `make test-bulk`. */
export function sized<T>(small: T, whole: T): T {
  return isWhole ? whole : small;
}

/** Every nth case in `make test`, and all of them in `make test-bulk`. */
export function oneIn<T>(n: number, cases: readonly T[], first = 0): readonly T[] {
  return cases.filter((_, position) => isWhole || position % n === first);
}

/** A test that only `make test-bulk` runs, because it needs a large size or programs with real time limits. */
export function itInBulk(title: string, test: TestFunction): void {
  if (isWhole) it(title, test);
}
