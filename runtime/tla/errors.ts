import { adviceOn } from './advice.ts';
import type { Site } from './site.ts';
import type { Value } from './value.ts';
import { isStackOverflow, textOf } from './value.ts';

const MAX_SHOWN_LENGTH = 400;

/** Formats a value for a message in TLC's notation, truncating long ones. */
export function abbreviate(v: Value): string {
  const text = textOf(v);
  if (text.length <= MAX_SHOWN_LENGTH) return text;
  return `${text.slice(0, MAX_SHOWN_LENGTH)}... (${text.length} characters)`;
}

function locate(at: Site): string {
  return `at ${at.text.replace(/\s+/g, ' ')} (${at.file}:${at.line}:${at.column})`;
}

/** Evaluating a TLA+ expression failed. `code` is stable, but the message may change. */
export class TlaEvaluationError extends Error {
  readonly code: string;
  readonly site: Site | undefined;
  readonly values: readonly Value[];

  constructor(code: string, message: string, values: readonly Value[], at?: Site, options?: ErrorOptions) {
    super(at === undefined ? message : `${message}\n  ${locate(at)}`, options);
    this.name = new.target.name;
    this.code = code;
    this.site = at;
    this.values = values;
    if (at !== undefined && this.stack !== undefined) {
      const head = `${this.name}: ${this.message}`;
      const frames = this.stack.slice(this.stack.indexOf(this.message) + this.message.length);
      this.stack = `${head}\n    ${locate(at)}${frames}`;
    }
  }
}

/** `assert` or `Assert` found its condition FALSE. */
export class TlaAssertionError extends TlaEvaluationError {}

/** Recognises an error of a resource, whose class this folder cannot import. */
export function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}

/**
 * Throws a TlaEvaluationError. `{0}`, `{1}`, ... in the message stand for the values; values that the message
 * does not mention are listed at its end.
 */
export function fail(code: string, message: string, values: readonly Value[] = [], at?: Site): never {
  const mentioned = new Set<number>();
  const text = message.replace(/\{(\d+)\}/g, (placeholder, digits: string) => {
    const value = values[Number(digits)];
    if (value === undefined) return placeholder;
    mentioned.add(Number(digits));
    return abbreviate(value);
  });
  const others = values.filter((_, index) => !mentioned.has(index)).map(abbreviate);
  const suffix = others.length === 0 ? '' : ` [values: ${others.join(', ')}]`;
  const advice = adviceOn(code, message, values);
  throw new TlaEvaluationError(
    code,
    text + suffix + (advice === undefined ? '' : `\n  ${advice}`),
    values,
    at,
  );
}

/** Throws a TlaAssertionError that lists the values the condition read. */
export function failAssertion(message: string, values: readonly Value[] = [], at?: Site): never {
  const suffix = values.length === 0 ? '' : ` [values: ${values.map(abbreviate).join(', ')}]`;
  throw new TlaAssertionError('assertion-failed', message + suffix, values, at);
}

/**
 * Converts a RangeError into an evaluation error. JavaScript throws one when recursion overflows the stack or a value
 * grows too large. Other errors are returned unchanged.
 */
export function asEvaluationError(error: unknown): unknown {
  if (!(error instanceof RangeError)) return error;
  return isStackOverflow(error)
    ? new TlaEvaluationError(
        'stack-overflow',
        'The evaluation is nested too deeply. Check for infinite recursion.',
        [],
        undefined,
        { cause: error },
      )
    : new TlaEvaluationError(
        'too-large',
        `A value is too large to represent (${error.message})`,
        [],
        undefined,
        { cause: error },
      );
}

/** The name of the value's type in TLC's messages. */
export function typeName(v: Value): string {
  switch (typeof v) {
    case 'number':
      return 'integer';
    case 'string':
      return 'string';
    case 'boolean':
      return 'boolean';
    default:
      return ['model value', '', '', '', 'function', 'set'][v.kind >> 4] ?? 'value';
  }
}

export function failIncomparable(a: Value, b: Value, at?: Site): never {
  return fail(
    'incomparable',
    `Attempted to check equality of the ${typeName(a)} {0} with the ${typeName(b)} {1}`,
    [a, b],
    at,
  );
}
