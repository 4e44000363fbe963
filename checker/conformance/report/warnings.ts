/**
 * Some findings, such as a violated invariant, fail a validation only with `strict`. They all pass through `Warnings`,
 * which either collects them or makes them fail.
 */
import type { LogPlace } from '../logs/log.ts';
import { LogProblem, placeText } from '../logs/log.ts';
import type { Violation } from './report.ts';

/** Collects the findings that fail only a strict validation. */
export class Warnings {
  readonly texts: string[] = [];
  readonly isStrict: boolean;

  constructor(isStrict = false) {
    this.isStrict = isStrict;
  }

  /** Throws LogProblem if the validation is strict. */
  add(place: LogPlace | string, message: string): void {
    if (this.isStrict) throw new LogProblem(place, message);
    this.texts.push(`${typeof place === 'string' ? place : placeText(place)}: ${message}`);
  }

  /** Returns the violation if the validation is strict, and otherwise warns of it. */
  violationIfStrict(violation: Violation | undefined): Violation | undefined {
    if (this.isStrict || violation === undefined) return violation;
    const causes = violation.reasons.map(({ message }) => message);
    this.add(violation, `${[violation.summary, ...causes].join(': ')}.`);
    return undefined;
  }
}
