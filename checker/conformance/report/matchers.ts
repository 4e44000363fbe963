/**
 * Assertions on a report, for users' tests. They fail with the full explanation, and never pass for a missing verdict.
 */
import { CheckerError } from '../../errors.ts';
import { conformanceText } from './report-text.ts';
import type { ConformanceReport } from './report.ts';

/** Throws an error with the full explanation unless the logs conform. Works with any test runner. */
export function assertConforms(report: ConformanceReport): void {
  requireReport(report);
  if (report.result !== 'conforms') throw new CheckerError('NOT_CONFORMING', conformanceText(report));
}

/** For `expect.extend` of vitest or jest. `.not.toConform()` passes only for a rejection, not for a missing verdict. */
export const conformanceMatchers = {
  toConform(report: ConformanceReport): { pass: boolean; message: () => string } {
    requireReport(report);
    if (report.result !== 'differs') assertConforms(report);
    return { pass: report.result === 'conforms', message: () => conformanceText(report) };
  },
};

function requireReport(report: ConformanceReport | undefined): void {
  if (report?.result === undefined)
    throw new TypeError('Expected a report. Write `await validateTrace(...)`.');
}
