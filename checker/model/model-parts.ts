import type {
  ModelAnalysis,
  ModelExpression,
  ModelImpurities,
  ModelLayout,
  ModelSection,
  BoundSpec,
  Source,
  Transition,
} from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { CompiledSpec, LoadedProgram } from './compiled-spec.ts';
import type { DrawnDefinition } from './drawn-constants.ts';
import type { Population } from './machine/processes.ts';
import type { Program } from './machine/program.ts';
import type { WaitSettings } from './machine/waits.ts';
import type { NamedRole, Plan } from './plan/plan.ts';
import type { Purity } from './plan/purity.ts';
import type { ReadVariables } from './plan/reads.ts';
import type { ProgramSettings } from '../config/index.ts';
import type { Placement } from './machine/placement.ts';
import type { CapacityInvariant } from './plan/capacities.ts';
import type { RestartPlan, RestartRequest } from './plan/restart-plan.ts';
import type { Profiler } from './profiler.ts';
import type { HeapLimits } from './words/heap.ts';

/** Switches off optimisations, for a second opinion and for benchmarks. No result depends on it. */
export interface Tuning {
  readonly packs?: boolean;
  readonly remembers?: boolean;
  readonly splits?: boolean;
  readonly skipsUntouched?: boolean;
  readonly heap?: HeapLimits;
  /** Gives the model a profiler. */
  readonly profiles?: boolean;
}

/** The result of the front end for a spec and its configuration. `V` represents the values of constants. */
export interface LoweredModel<V = Value> {
  readonly source: Source;
  readonly bound: BoundSpec<V>;
  /** The role of each definition in `bound.added`. */
  readonly roles: readonly NamedRole[];
  readonly checksDeadlock: boolean;
  readonly bigIntegers: boolean;
  readonly tuning: Tuning;
  readonly drawn: readonly DrawnDefinition[];
  readonly restarts: RestartRequest | undefined;
  readonly settings?: ProgramSettings | undefined;
  /** The invariants among `roles` that the settings have added. */
  readonly capacities?: readonly CapacityInvariant[];
}

/** A compiled spec and configuration, from which a model is assembled. */
export interface ModelParts {
  readonly lowered: LoweredModel;
  readonly spec: CompiledSpec;
  readonly layout: ModelLayout;
  readonly sections: readonly ModelSection[];
  readonly expressions: readonly ModelExpression[];
  readonly transitions: readonly Transition[];
  readonly analysis: ModelAnalysis;
  readonly program: Program;
  readonly population: Population;
  readonly plan: Plan;
  readonly restarts: RestartPlan | undefined;
  /** See `BuiltModel`. */
  readonly placement: Placement | undefined;
  readonly waiting: WaitSettings;
  readonly impurities: ModelImpurities;
  readonly purity: Purity;
  readonly tuning: Tuning;
  readonly profiler: Profiler | undefined;
  /** The variables that an expression reads. Of an action `[A]_v`, the body is A and the subscript is v. */
  reads(part: 'whole' | 'body' | 'subscript', index: number): ReadVariables;
  // These two are made on first use. Generated code has no state of its own, so all copies of a model share them.
  /** A second copy of the program, which V8 optimises separately. */
  observedProgram(): Program;
  /** The steps, compiled again as code that notes its choices. */
  recordingProgram(): LoadedProgram;
}
