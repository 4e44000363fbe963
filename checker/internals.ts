/** The parts of the checker that the command line and the simulation need, or that were once public. No entry exports this file. */
export { replayDeployment } from './replay-deployment.ts';
export { parseSettings, startWorkers } from './check-files.ts';
export { traceExpressions } from './check.ts';
export { hasOwnConfig, withConstants } from './config/index.ts';
export { accessName, counted, historiesOf, loggedText } from './conformance/index.ts';
export { pageMark } from './diagram/index.ts';
export { generatePaths, itfFiles, stepLogFiles } from './driver/index.ts';
export { NotSaveable } from './explore.ts';
export { logSourcesIn, megabytesOfKeptSteps, readSources } from './log-files.ts';
export { StepFailure } from './model/index.ts';
export type { Formula, Model, ModelProcess, ModelStep, State } from './model/index.ts';
export type { StepFairness, TemporalProperty } from './model/index.ts';
export { BlockStoreFailure, FileBlockStore, MemoryGuard, WorkerFailure } from './parallel/index.ts';
export { automaticWorkers, hasSpareProcessors, spillPlanFor } from './parallel/index.ts';
export type { SpillPlan } from './parallel/index.ts';
export { filesOf } from './parallel/recipe.ts';
export { threadOnSources } from './parallel/thread.ts';
export { explainedVerdict } from './report/explanation-text.ts';
export { nothingClaimed } from './report/limits-of-verdict.ts';
export { doubtKinds, firstDoubt, note, noted, notesOfKind, withNotes } from './report/notes.ts';
export { replayReport } from './report/replay-report.ts';
export {
  CheckpointMismatch,
  DamagedCheckpoint,
  OUTSIDE,
  OutOfMemory,
  safetyChecksOf,
} from './search/index.ts';
export type { BlockStore, Spill, StateGraph } from './search/index.ts';
export { firstWalk } from './simulate-model.ts';
export { transitionGraphOf } from './test-against-model.ts';
export { minimize, plainPainter, TraceFormatError, traceOf, writtenBy } from './trace/index.ts';
export type { Path, WritableTrace } from './trace/index.ts';
export { loadValidation } from './validate-trace.ts';
export type { ReadLogsOptions } from './validate-options.ts';
export { configBeside, counterpartOf, findConfig } from './find-config.ts';
export { optionsFor } from './sibling-options.ts';
