/** Validates the logs of programs against a spec. */
export { parseAssumptions } from './assumptions.ts';
export type { Assumptions, KnownDifference, RestartRules } from './assumptions.ts';
export { compileSpec } from './compiled-spec.ts';
export type { CompiledSpec, SpecToCompile } from './compiled-spec.ts';
export { historiesOf } from './histories.ts';
export { LogProblem, accessName, loggedText, placeText, splitName } from './log.ts';
export type { Log, LogPlace, LoggedAccess } from './log.ts';
export { assertConforms, conformanceMatchers } from './matchers.ts';
export { fileNotes } from './notes.ts';
export type { ValidationOptions } from './options.ts';
export { LogReader, isStepRun } from './read-log.ts';
export { conformanceText, differenceLines } from './report-text.ts';
export { counted } from './report.ts';
export type { ConformanceReport, ConformanceResult, Difference, LabelEvents, Reason } from './report.ts';
export { validateSteps } from './steps/validate-steps.ts';
export { timelineOf } from './timeline.ts';
export type { TimelineEvent } from './timeline.ts';
export { validateLogs } from './validate.ts';
