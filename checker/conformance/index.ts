/**
 * Validates the logs of programs against a spec. README.md follows one log from its lines to the verdict, and says
 * where to add things.
 */

/**
 * Validates the logs of programs against a spec.
 *
 * logs/ parses the lines. For recorded logs, search/ resolves names and looks for an order of the events, and report/
 * explains a failure; judgement.ts joins them, and broken-invariant.ts judges the behaviour. validate.ts does that for
 * the whole run, or for each group of instances/. Step logs have their own
 * search in steps/. Add a log format to logs/formats/ and to `LineParser`, a kind of mismatch to search/mismatch.ts and
 * report/reasons.ts, a caveat to report/notes.ts, and a finding that only `strict` fails on to a `Warnings`.
 */
export { parseAssumptions } from '../config/assumptions.ts';
export type { Assumptions, KnownDifference, RestartRules } from '../config/assumptions.ts';
export { SpecCompiler, compileSpec } from './logged-spec.ts';
export type { LoggedSpec } from './logged-spec.ts';
export { compareDecimals } from './logs/decimals.ts';
export { historiesOf } from './logs/histories.ts';
export { LogProblem, accessName, loggedText, placeText, splitName, stepsOf } from './logs/log.ts';
export type { Log, LogPlace, LoggedAccess, LoggedStep } from './logs/log.ts';
export { assertConforms, conformanceMatchers } from './report/matchers.ts';
export { fileNotes } from './report/notes.ts';
export type { ValidationOptions } from './options.ts';
export { LogReader, isStepRun } from './logs/read-log.ts';
export type { LogReaderOptions } from './logs/read-log.ts';
export type { StepLine } from './logs/formats/steps.ts';
export { isLogName, rotatedTogether } from './logs/rotation.ts';
export { conformanceText, differenceLines } from './report/report-text.ts';
export { counted } from './report/report.ts';
export type {
  ConformanceReport,
  ConformanceResult,
  Difference,
  LabelEvents,
  Reason,
} from './report/report.ts';
export { elementAt, entryFor, keyText, matchesJson, pathOf } from './steps/json-values.ts';
export { validateSteps } from './steps/validate-steps.ts';
export { timelineOf } from './logs/timeline.ts';
export type { TimelineEvent } from './logs/timeline.ts';
export { validateLogs, validateRecordings } from './validate.ts';
export { withLoggedStrings } from './logged-strings.ts';
