/**
 * Single-threaded search of a model's states. The caller supplies files, clocks and signals.
 *
 * explorer.ts shows the loop, and is the place for a new check on states or steps. search.ts decides the order. Add a
 * statistic to statistics.ts, and a kind of verdict to outcome.ts.
 */
export type {
  IncompleteReason,
  SearchOutcome,
  SearchProgress,
  SearchStatistics,
  Snapshot,
  StatePath,
  StepCoverage,
  Verdict,
} from './outcome.ts';
export type { SafetyChecks, StateCheck } from './safety.ts';
export type { SearchOptions } from './search.ts';
export type { BlockStore, Spill } from './state-deque.ts';
export type { StateGraph } from './state-graph.ts';
export type { GraphMonitor, Guard, Supervised, Supervision, TimedProgress } from './supervise.ts';
export type { Checkpoint, CheckpointPieces } from './checkpoint.ts';
export { CheckpointMismatch, saveAtEnd } from './checkpoint.ts';
export { NondeterministicModel } from './counterexample.ts';
export { OutOfMemory, isAllocationFailure, isShortage, shortageOf, describingOutOfMemory } from './memory.ts';
export { DamagedCheckpoint, wordsOf } from './pieces.ts';
export { Inputs, watched } from './inputs.ts';
export type { InputListener } from './inputs.ts';
export type { InputDigests } from './checkpoint.ts';
export { allHold, conjunctsOf, isOfEachStep, isStatePredicate, safetyChecksOf } from './safety.ts';
export { Search, search } from './search.ts';
export { NO_PARENT, OUTSIDE, expandedPart } from './state-graph.ts';
export { runSlice, supervise, supervised, unguarded } from './supervise.ts';

/** Building blocks for checker/parallel. */
export type { Exclusion, FingerprintMemory } from './fingerprint-set.ts';
export type { CounterData } from './statistics.ts';
export { Ancestry, NumberList } from './ancestry.ts';
export type { CheckpointHead } from './checkpoint.ts';
export {
  foundPieces,
  lastPiece,
  modeOf,
  readHead,
  restoreFound,
  restoreGraph,
  restoreWaiting,
  waitingPieces,
} from './checkpoint.ts';
export { pathOfFinding, pathTo } from './counterexample.ts';
export { Explorer } from './explorer.ts';
export { FingerprintSet, newFingerprintMemory } from './fingerprint-set.ts';
export { StateDeque } from './state-deque.ts';
export { Counters, statisticsOf } from './statistics.ts';
export { blockCodecOf } from './block-codec.ts';
export { END_OF_EDGES, GraphBuilder, addEdges } from './graph-builder.ts';
export type { GraphRecorder } from './graph-builder.ts';
export { UNOPTIMIZED } from './checkpoint.ts';
export { GrowthWatch, growthAdvice } from './growth.ts';
export type { GrowingVariable } from './growth.ts';
