/** Reads the fields of JSON input: a file of assumptions, or a line of a log. */
import type { Value } from '../../runtime/tla/index.ts';
import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import { TlaParseError, parseTlaValue } from '../../runtime/tla/parse.ts';
import { CheckerError } from '../errors.ts';

/** A line of a log, from 1. */
export interface LogPlace {
  readonly file: string;
  readonly line: number;
}

export function placeText({ file, line }: LogPlace): string {
  return `${file}:${line}`;
}

/** Logs or assumptions that cannot be used. The message gives the place, the cause and the remedy. */
export class LogProblem extends CheckerError {
  /** A line, or the name of a file or an option. */
  readonly place: LogPlace | string;

  constructor(place: LogPlace | string, message: string) {
    super('LOG_INVALID', `${typeof place === 'string' ? place : placeText(place)}: ${message}`);
    this.place = place;
  }
}

export type Fields = Readonly<Record<string, unknown>>;

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

export function badField(field: string, expected: string, place: LogPlace | string): LogProblem {
  return new LogProblem(place, `"${field}" must be ${expected}.`);
}

export function listIn(value: unknown, field: string, place: LogPlace | string): readonly unknown[] {
  if (!Array.isArray(value)) throw badField(field, 'a list', place);
  return value;
}

export function textIn(value: unknown, field: string, place: LogPlace | string): string {
  if (typeof value !== 'string') throw badField(field, 'a string', place);
  return value;
}

export function valueIn(text: unknown, field: string, place: LogPlace | string): Value {
  try {
    return parseTlaValue(textIn(text, field, place));
  } catch (error) {
    if (!(error instanceof TlaParseError || error instanceof TlaEvaluationError)) throw error;
    throw new LogProblem(place, `"${field}" is not a value in TLA+ notation: ${error.message}`);
  }
}
