/** A spec with a configuration as something to explore: states, steps, predicates and formulas. */
export {
  NOBODY,
  StepFailure,
  awaitsCrash,
  needsStep,
  ownStepCount,
  readsUnsent,
  unlessStepFails,
} from './model.ts';
export type {
  ActionPredicate,
  SlotValues,
  ViewAnalysis,
  Alternative,
  Fault,
  Fingerprint,
  MergeListener,
  Model,
  SearchLedger,
  ModelProcess,
  ModelStep,
  Possibility,
  Postcondition,
  State,
  StateCollector,
  StateMessage,
  StatePredicate,
  Offer,
  StepAlternatives,
  StepFairness,
  ViolatedAssumption,
  SuccessorSink,
  TemporalProperty,
} from './model.ts';
export { changesSpec, classKeyOf, haveSameView, isInsideConstraints, sameState } from './states.ts';
export { leavesOf, partsOfFormula } from './formula.ts';
export type { Formula } from './formula.ts';
export { withChanges } from './with-changes.ts';
export { buildModel } from './build.ts';
export type { BuiltModel, ModelOverrides } from './build.ts';
export { ExpressionProblem } from './compiled-spec.ts';
export {
  readsStatistics,
  statisticOf,
  isExitRequested,
  prints,
  retracing,
  setsRegisters,
  uses,
  withHooks,
} from './tlc-statistics.ts';
export type { TlcStatistics } from './tlc-statistics.ts';
export { counterExampleValue, recordOfState, recordOfStep } from './reflection.ts';
export { Random, seedOfWalk } from './random.ts';
export { initialConfigText, requirementsOf } from './plan/initial-config.ts';
export { ProfiledModel } from './profiled-model.ts';
export { Phase, during, formulaActivity, newProfileMemory, stepActivity } from './profiler.ts';
export type { Activity, ProfileMemory, SlowCause, SlowReason } from './profiler.ts';
export { adoptedField } from './machine/calls.ts';
export type { Placement } from './machine/placement.ts';
export { capacitiesOf, isInBytes } from './plan/capacities.ts';
export { changesMemory } from './plan/program-plan.ts';
export { replacedValues } from './plan/replaced-values.ts';
export { settingsError } from './plan/settings-names.ts';
export { partsOf } from './plan/names.ts';
export { durableNames, optionSpan } from './plan/restart-plan.ts';
export { listenToWarnings } from './plan/warnings.ts';
export { reductionOf } from './reduction/index.ts';
export type { Move, Reduction } from './reduction/index.ts';
export { collectorOf } from './model.ts';
export { fromPortable, toPortable } from './handover.ts';
export type { PortableModel } from './handover.ts';
export type { LoweredModel, Tuning } from './model-parts.ts';
