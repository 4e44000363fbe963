/**
 * Stands in for Node's `assert`, which only yargs imports. Its search for a package.json fails an assertion in most
 * folders, and Node's error takes milliseconds to describe that.
 */

export function strictEqual(actual: unknown, expected: unknown): void {
  if (!Object.is(actual, expected)) throw new Error(`yargs: expected ${String(expected)}`);
}

export function notStrictEqual(actual: unknown, expected: unknown): void {
  if (Object.is(actual, expected)) throw new Error(`yargs: did not expect ${String(expected)}`);
}
