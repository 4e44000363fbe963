// Released exports of `mpcal-ts/checker` that programs should no longer use. See tools/bundling/deprecations.ts.

/** @deprecated Use the option `minimize`, `traceExpressions` or `constants` of `check`. */
export { minimize, traceExpressions, withConstants } from './internals.ts';
/** @deprecated Use `availableParallelism` of `node:os`. */
export { automaticWorkers } from './internals.ts';
/** @deprecated It is the default of `renderTrace`, so leave it out. */
export { plainPainter } from './internals.ts';
/** @deprecated Use the option `workers` alone. */
export { startWorkers as startCrew } from './internals.ts';
/** @deprecated Use `CheckerError` with the code SPILL_FAILED. */
export { BlockStoreFailure } from './internals.ts';
/** @deprecated Use `CheckerError` with the code CHECKPOINT_MISMATCH. */
export { CheckpointMismatch } from './internals.ts';
/** @deprecated Use `CheckerError` with the code CHECKPOINT_DAMAGED. */
export { DamagedCheckpoint } from './internals.ts';
/** @deprecated Use `CheckerError` with the code CHECKPOINT_UNSUPPORTED. */
export { NotSaveable } from './internals.ts';
/** @deprecated Use `CheckerError` with the code OUT_OF_MEMORY. */
export { OutOfMemory } from './internals.ts';
/** @deprecated Use `CheckerError` with the code STEP_FAILED. */
export { StepFailure } from './internals.ts';
/** @deprecated Use `CheckerError` with the code TRACE_INVALID. */
export { TraceFormatError } from './internals.ts';
/** @deprecated Use `CheckerError` and its `code`. */
export { WorkerFailure } from './internals.ts';
/** @deprecated Use `check`, which spills by itself. */
export { FileBlockStore, type BlockStore, type Spill, type SpillPlan } from './internals.ts';
/** @deprecated Internal, with no replacement. */
export {
  accessName, counted, hasOwnConfig, hasSpareProcessors, historiesOf, loggedText, nothingClaimed, OUTSIDE,
  pageMark, replayReport, safetyChecksOf, traceOf, writtenBy, type Formula, type Model, type ModelProcess,
  type ModelStep, type Path, type State, type StateGraph, type StepFairness, type TemporalProperty,
} from './internals.ts'; // prettier-ignore
