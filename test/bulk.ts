/** `make test` runs a part of each test that has many alike cases. `make test-bulk` runs the files that import this whole. */
const isWhole = process.env['MPCAL_TEST_BULK'] !== undefined;

/** The size of a test in `make test`, or else in `make test-bulk`. */
export function sized<T>(small: T, whole: T): T {
  return isWhole ? whole : small;
}

/** Every nth case in `make test`, and all of them in `make test-bulk`. */
export function oneIn<T>(n: number, cases: readonly T[], first = 0): readonly T[] {
  return cases.filter((_, position) => isWhole || position % n === first);
}
