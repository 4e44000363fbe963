import { abbreviate } from '../errors.ts';
import { TlaObject } from '../value.ts';
import type { Value } from '../value.ts';

/** The host program supplied something that is not a TLA+ value. */
export class TlaValueError extends TypeError {
  readonly code = 'not-a-value';
  /** Leads from the supplied value to the refused part, such as `.items[2].price`. Empty if the whole was refused. */
  readonly path: string;
  /** Completes a sentence about the refused part, and gives the remedy. */
  readonly problem: string;

  constructor(place: string, path: string, problem: string) {
    super(`${place}: ${complaintOf({ path, problem })}`);
    this.name = 'TlaValueError';
    this.path = path;
    this.problem = problem;
  }
}

/** The message of a TlaValueError without its place. */
export function complaintOf({ path, problem }: Pick<TlaValueError, 'path' | 'problem'>): string {
  return `the value${path === '' ? '' : ` at ${path}`} ${problem}`;
}

/** True for booleans, safe integers, strings and our own objects, whose parts are not examined. -0 counts as 0. */
export function isValue(given: unknown): given is Value {
  if (typeof given === 'number') return Number.isSafeInteger(given);
  return typeof given === 'string' || typeof given === 'boolean' || given instanceof TlaObject;
}

/** Returns `given` if it passes `isValue`, and throws otherwise. `key` is its argument in the enclosing function. */
export function admit(given: unknown, place: string, key?: Value): Value {
  if (isValue(given)) return given;
  throw new TlaValueError(place, key === undefined ? '' : stepTo(key), problemWith(given));
}

/** One step of a path, in TLA+ notation. */
export function stepTo(key: Value): string {
  return typeof key === 'string' && /^[A-Za-z_]\w*$/u.test(key) ? `.${key}` : `[${abbreviate(key)}]`;
}

/** Explains why something is not a value. See TlaValueError. */
export function problemWith(given: unknown): string {
  if (typeof given === 'number') return `is ${given}, ${problemWithNumber(given)}`;
  if (typeof given === 'bigint')
    return `is the bigint ${given}. Convert it with Number, or with String if it is beyond 2^53 - 1.`;
  if (given === null || given === undefined)
    return `is ${given}, which TLA+ lacks. Leave it out, or use a marker such as defaultInitValue.`;
  if (Array.isArray(given)) return 'is a JavaScript array. Convert it with toValue.';
  if (given instanceof Promise) return 'is a promise. Await it first, because a section cannot.';
  return `is a JavaScript ${typeof given}. Use a boolean, an integer or a string, or convert plain data with toValue.`;
}

function problemWithNumber(given: number): string {
  if (!Number.isFinite(given)) return 'which is not an integer. Check the computation that produced it.';
  return Number.isInteger(given)
    ? 'but integers are exact only up to 2^53 - 1. Use a larger unit or a string.'
    : 'which is not an integer. Round it, or use a smaller unit or a string.';
}
