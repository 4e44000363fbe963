/**
 * `mpcal-ts/checker`: the model checker, the simulator and the log validator.
 *
 * Start reading at `check` in check-files.ts. It compiles a spec (`prepareModel`), explores it (explore.ts) and builds
 * a report (report/). The files in this folder connect the subfolders, which do the work. Add an option to
 * `CheckOptions` in check.ts, a report field to report/report.ts, and a caveat on an `ok` to limits-of-verdict.ts there.
 */

// Entry points.
export { check, startWorkers } from './check-files.ts';
export {
  /** @deprecated Use `startWorkers`. */
  startWorkers as startCrew,
} from './check-files.ts';
export type { CheckFilesOptions } from './check-files.ts';
export { checkModel, traceExpressions } from './check.ts';
export { prepareModel, SpecProblem } from './prepare.ts';
export type { CheckOptions, Checked } from './check.ts';
export type { PreparedModel, SpecTexts } from './prepare.ts';
export { memorySurroundings } from './memory-surroundings.ts';
export { simulateModel } from './simulate-model.ts';
export type { SimulateOptions } from './simulate-model.ts';
export { placeText, reportToJson } from './report/report.ts';
export { nothingClaimed } from './report/limits-of-verdict.ts';
export { replayReport } from './report/replay-report.ts';
export type { CheckReport, CheckResult, JsonReport, LabelCoverage } from './report/report.ts';

// Log validation.
export { validateRun, validateTrace, withAssumptions } from './validate-trace.ts';
export type { TraceSpec, ValidateTraceOptions } from './validate-trace.ts';
export { readLogs } from './log-files.ts';
export { diagramOfLogs, diagramOfTrace, diagramPage, pageMark } from './diagram/index.ts';
export type { Diagram } from './diagram/index.ts';
export {
  LogProblem,
  LogReader,
  accessName,
  assertConforms,
  conformanceMatchers,
  conformanceText,
  counted,
  historiesOf,
  loggedText,
  parseAssumptions,
} from './conformance/index.ts';
export type {
  Assumptions,
  ConformanceReport,
  ConformanceResult,
  Difference,
  KnownDifference,
  LabelEvents,
  Log,
  Reason,
  RestartRules,
  ValidationOptions,
} from './conformance/index.ts';

// Configuration files.
export { hasOwnConfig, withConstants } from './config/index.ts';
export { initialConfigText, requirementsOf } from './model/index.ts';

// Models.
export { StepFailure, listenToWarnings } from './model/index.ts';
export type {
  Formula,
  Model,
  ModelProcess,
  ModelStep,
  State,
  StepFairness,
  TemporalProperty,
} from './model/index.ts';

// Searches.
export { NotSaveable } from './explore.ts';
export {
  CheckpointMismatch,
  DamagedCheckpoint,
  OUTSIDE,
  OutOfMemory,
  safetyChecksOf,
} from './search/index.ts';
export type {
  BlockStore,
  Checkpoint,
  CheckpointPieces,
  SearchStatistics,
  Spill,
  StateGraph,
  TimedProgress,
} from './search/index.ts';

export {
  BlockStoreFailure,
  FileBlockStore,
  WorkerFailure,
  automaticWorkers,
  hasSpareProcessors,
} from './parallel/index.ts';
export type { SpillPlan } from './parallel/index.ts';

// Counterexamples.
export {
  TraceFormatError,
  minimize,
  plainPainter,
  readTrace,
  renderTrace,
  replay,
  traceOf,
  traceToItf,
  traceToJson,
  traceToModule,
  writtenBy,
} from './trace/index.ts';
export type { Painter, Path, RecordedTrace, ReplayOutcome, Trace, TraceModule } from './trace/index.ts';
