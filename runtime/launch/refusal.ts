import { reasonOf } from '../kernel/errors.ts';
import { nearestWord } from '../option-faults.ts';

/** A user's mistake. Each line has a place, a cause and a remedy. It never leaves the launcher. */
export class Refusal extends Error {
  readonly exitCode: number;

  constructor(message: string, exitCode = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** Turns whatever `compute` throws into a refusal. */
export function at<Result>(place: string, compute: () => Result, remedy = ''): Result {
  try {
    return compute();
  } catch (error) {
    if (error instanceof Refusal) throw error;
    throw new Refusal(
      `${place}: ${reasonOf(error)
        .replace(/\s+/g, ' ')
        .replace(/(?<![.?])$/, '.')} ${remedy}`.trim(),
    );
  }
}

/**
 * @param what Such as `archetype of pay`.
 * @param options With `mayRemove`, the name may be left over from an earlier spec, and needs no replacement.
 */
export function requireAmong(
  name: string,
  names: readonly string[],
  what: string,
  place: string,
  { mayRemove = false } = {},
): void {
  if (names.includes(name)) return;
  const near = nearestWord(name, names);
  const choice =
    names.length === 0 ? 'Remove it.' : `${mayRemove ? 'Remove it, or use' : 'Use'} ${listed(names)}.`;
  throw new Refusal(
    `${place}: ${name} is no ${what}. ${near === undefined ? choice : `Did you mean ${near}?`}`,
  );
}

export function listed(names: readonly string[], most = 12): string {
  const all = [...new Set(names)];
  return all.slice(0, most).join(', ') + (all.length > most ? ` and ${all.length - most} more` : '');
}

/** The text as one word of a shell's command. */
export function shellWord(text: string): string {
  return /^[\w./][\w./-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

export function say(text: string): void {
  process.stderr.write(`${text}\n`);
}

/** Prints a refusal, and returns its exit code. Throws any other error again. */
export function reportRefusal(error: unknown): number {
  if (!(error instanceof Refusal)) throw error;
  say(error.message);
  return error.exitCode;
}
