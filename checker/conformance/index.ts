/**
 * Validates the logs of programs against a spec.
 *
 * read-log.ts parses the lines. For recorded logs, validate.ts resolves names (bind-logs.ts), searches for an order of
 * the events (search.ts) and explains a failure (diagnosis.ts). Step logs have their own search in steps/. Add a log
 * format to formats/ and to `LineParser`, a kind of mismatch to mismatch.ts and reasons.ts, and a caveat to notes.ts.
 */
export { parseAssumptions } from './assumptions.ts';
export type { Assumptions, KnownDifference, RestartRules } from './assumptions.ts';
export { compileSpec } from './logged-spec.ts';
export type { LoggedSpec, SpecToCompile } from './logged-spec.ts';
export { historiesOf } from './logs/histories.ts';
export { LogProblem, accessName, loggedText, placeText, splitName } from './logs/log.ts';
export type { Log, LogPlace, LoggedAccess } from './logs/log.ts';
export { assertConforms, conformanceMatchers } from './report/matchers.ts';
export { fileNotes } from './report/notes.ts';
export type { ValidationOptions } from './options.ts';
export { LogReader, isStepRun } from './logs/read-log.ts';
export { conformanceText, differenceLines } from './report/report-text.ts';
export { counted } from './report/report.ts';
export type {
  ConformanceReport,
  ConformanceResult,
  Difference,
  LabelEvents,
  Reason,
} from './report/report.ts';
export { validateSteps } from './steps/validate-steps.ts';
export { timelineOf } from './logs/timeline.ts';
export type { TimelineEvent } from './logs/timeline.ts';
export { validateLogs } from './validate.ts';
