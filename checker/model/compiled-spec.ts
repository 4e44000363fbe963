/** The one way from a spec to machines that run it. Searches, trace expressions, explanations and log validation all take it. */
import type {
  Core,
  Diagnostic,
  LoweredOperator,
  ModelLayout,
  ModelProgram,
  ModelProgramRequest,
  ModelSection,
  PhaseResult,
} from '../../compiler/internals.ts';
import {
  Levels,
  Source,
  SpecTypes,
  emitModelProgram,
  errorAt,
  hasErrors,
  levelOf,
  modelLayout,
  modelSections,
  readyToEmit,
  withDistinctLabels,
} from '../../compiler/internals.ts';
import { EvaluationContext } from '../../runtime/tla/hooks.ts';
import { TlaEvaluationError, asEvaluationError } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { BoundedRunner } from './machine/bounded-runner.ts';
import type { MachineSpec } from './machine/machine.ts';
import type { LateReadPlaces } from './late-read-places.ts';
import { Machine } from './machine/machine.ts';
import type { Population } from './machine/processes.ts';
import type { Program } from './machine/program.ts';
import { loadProgram } from './machine/program.ts';
import type { Runtime } from './machine/runtime.ts';
import { runtimeIn } from './machine/runtime.ts';
import { SectionRunner } from './machine/section-runner.ts';
import { StepOracle } from './machine/step-oracle.ts';
import type { WaitSettings } from './machine/waits.ts';
import type { SlotValues } from './model.ts';
import { conjunctsOfPredicate } from './plan/conjuncts.ts';
import type { BoundSpec, FrontEnd } from './plan/front-end.ts';
import type { NotedActions } from './plan/noted-calls.ts';
import { bodyOf } from './plan/plan.ts';
import type { SafetyParts } from './plan/safety-parts.ts';
import { safetyParts } from './plan/safety-parts.ts';
import { constantsOfSteps } from './plan/time-uses.ts';
import { withTimersReplacedWhole } from './plan/timer-assignments.ts';
import { tlcIntegers } from './plan/tlc-integers.ts';
import { Unfolding } from './plan/unfold.ts';

/** An expression to be shown with states cannot be compiled. */
export class ExpressionProblem extends Error {
  readonly diagnostics: readonly Diagnostic[];

  constructor(text: string, diagnostics: readonly Diagnostic[]) {
    super(`${text}: ${diagnostics.map(({ message }) => message).join(' ')}`);
    this.name = 'ExpressionProblem';
    this.diagnostics = diagnostics;
  }
}

export interface SpecSettings {
  readonly source: Source;
  /** See `SpecTexts.bigIntegers`. */
  readonly bigIntegers?: boolean | undefined;
  /** Adds a `historySlot` to the layout. */
  readonly hasRestarts?: boolean;
  /** Default: a new context. */
  readonly context?: EvaluationContext | undefined;
  /** The actions whose applications a `ValueModel` reports. */
  readonly notedActions?: NotedActions | undefined;
  /** Compiles further expressions. Worker threads have none. */
  readonly front?: Pick<FrontEnd, 'bound' | 'expression'> | undefined;
}

/** The code to generate, and its instrumentation. The default is the algorithm alone. */
export type ProgramContents = Partial<Omit<ModelProgramRequest, 'constants' | 'operators'>>;

/** Generated code, both as the emitter describes it and loaded. */
export interface LoadedProgram extends ModelProgram {
  readonly program: Program;
}

/** The processes of a spec, and a program with their sections. */
export interface Processes {
  readonly population: Population;
  readonly program: Program;
  /** Only a check of temporal properties lets processes meet bounds, so that other checks count TLC's states. */
  readonly plan?: { readonly properties: readonly unknown[] };
  readonly waiting?: WaitSettings;
}

type Evaluate = (before: SlotValues, after: SlotValues) => Value;

export interface CompiledSafety extends Pick<SafetyParts, 'isWhole'> {
  readonly parts: readonly {
    readonly kind: SafetyParts['parts'][number]['kind'];
    readonly evaluate: Evaluate;
  }[];
}

/** A spec whose constants have values. */
export class CompiledSpec implements MachineSpec {
  readonly bound: BoundSpec;
  readonly layout: ModelLayout;
  readonly sections: readonly ModelSection[];
  readonly levels: Levels;
  readonly unfolding: Unfolding;
  /** The definitions as they are emitted. */
  readonly operators: readonly LoweredOperator[];
  readonly constants: readonly Value[];
  readonly context: EvaluationContext;
  readonly runtime: Runtime;
  readonly lateReads: LateReadPlaces = new Map();
  private readonly settings: SpecSettings;
  private readonly types: SpecTypes | undefined;
  /** See `withValues`. */
  private readonly changed: ReadonlyMap<string, Value> | undefined = undefined;
  /** The specs and the code of added formulas, by their texts. */
  private readonly formulas = new Map<string, { readonly spec: CompiledSpec; readonly core: Core }>();
  private readonly programs = new Map<string, Program>();
  private readonly constantCode = new WeakMap<Core, PhaseResult<LoadedProgram | undefined>>();

  constructor(given: BoundSpec, settings: SpecSettings) {
    const rewritten = withTimersReplacedWhole(withDistinctLabels(given.spec));
    const bound = { ...given, ...readyToEmit(rewritten, given.added) };
    const { algorithm, variables, operators } = bound.spec;
    this.bound = bound;
    this.settings = settings;
    this.types = bound.spec.annotations.length === 0 ? undefined : new SpecTypes(bound.spec);
    const layout = modelLayout(algorithm, variables);
    this.layout =
      settings.hasRestarts === true
        ? { ...layout, historySlot: layout.sharedSize, sharedSize: layout.sharedSize + 1 }
        : layout;
    this.sections = modelSections(this.layout);
    this.levels = new Levels([...operators, ...bound.added]);
    this.unfolding = new Unfolding(operators, this.levels, settings.notedActions);
    this.operators = this.unfolding.operators(operators);
    this.constants = bound.constants.flatMap((constant) =>
      constant.arity === 0 ? [bound.values.get(constant) ?? false] : [],
    );
    this.context = settings.context ?? new EvaluationContext();
    const hasTlcIntegers = algorithm === undefined && settings.bigIntegers !== true;
    this.runtime = { ...runtimeIn(this.context), ...(hasTlcIntegers ? tlcIntegers : {}) };
  }

  /** The same spec with other values for some constants that the configuration sets. Both run the same code. */
  withValues(changed: ReadonlyMap<string, Value>): CompiledSpec {
    const constants = this.bound.constants
      .filter(({ arity }) => arity === 0)
      .map(({ name }, position) => changed.get(name) ?? this.constants[position]);
    return Object.assign(Object.create(this) as CompiledSpec, { constants, changed });
  }

  /** Generates and loads code. Undefined, with diagnostics, if something in it cannot be evaluated. */
  program(contents: ProgramContents = {}): PhaseResult<LoadedProgram | undefined> {
    const { value, diagnostics } = emitModelProgram({
      layout: this.layout,
      constants: this.bound.constants,
      operators: this.operators,
      expressions: [],
      withBodies: true,
      types: contents.withBodies === false ? undefined : this.types,
      ...contents,
    });
    return { value: value && { ...value, program: loadProgram(value, this.runtime) }, diagnostics };
  }

  /** Evaluates an expression that reads no variable. Undefined if that fails. */
  constantValue(core: Core): Value | undefined {
    try {
      return this.evaluated(core);
    } catch (error) {
      if (asEvaluationError(error) instanceof TlaEvaluationError) return undefined;
      throw error;
    }
  }

  /** Like `constantValue`, but throws the failure. */
  evaluated(core: Core): Value {
    const loaded =
      this.constantCode.get(core) ?? this.program({ expressions: [{ core, bound: [] }], withBodies: false });
    this.constantCode.set(core, loaded);
    const code = loaded.value?.program.expressions[0];
    if (code === undefined)
      throw new TlaEvaluationError('no-value', loaded.diagnostics[0]?.message ?? '', []);
    const machine = new Machine(this, () => {
      throw new Error('model: a constant takes no steps');
    });
    return machine.evaluate(() => machine.computed(code(machine)), [], []);
  }

  /** Tests the annotated constants and process identities. */
  wrongTypes({ typeSets }: Program): readonly Diagnostic[] {
    if (typeSets === undefined) return [];
    const machine = new Machine(this, () => {
      throw new Error('model: a type mentions a step');
    });
    return this.bound.spec.annotations.flatMap(({ span }, position) => {
      const hint = 'Use a value of this type in the model, or widen the type.';
      try {
        const problem = machine.typeChecks(typeSets).problemOfGiven(position);
        return problem === undefined ? [] : [errorAt('MP216', span, `Wrong type of ${problem}`, { hint })];
      } catch (thrown) {
        const error = asEvaluationError(thrown);
        if (!(error instanceof TlaEvaluationError)) throw error;
        return [errorAt('MP216', span, `This type cannot be tested: ${error.message}`, { hint })];
      }
    });
  }

  newMachine(processes: Processes, oracle = this.newOracle(processes)): Machine {
    const machine = new Machine(this, oracle);
    machine.populate(processes.population.places, processes.population.procSet);
    return machine;
  }

  newRunner(
    { program, population, plan, waiting = { checksProgress: false, watchesTime: false } }: Processes,
    machine: Machine,
  ): SectionRunner {
    const hasBounds = program.mappings.some(({ 7: bound }) => bound !== undefined);
    const parts = [machine, program, this.layout, this.sections, population.places, waiting] as const;
    return hasBounds && (plan?.properties.length ?? 0) > 0
      ? new BoundedRunner((label) => constantsOfSteps(this, label), ...parts)
      : new SectionRunner(...parts);
  }

  /** An oracle runs sections on a machine of its own. Those may mention `Next` in turn, so that machine gets an oracle too. */
  newOracle(processes: Processes): () => StepOracle {
    let oracle: StepOracle | undefined;
    return () =>
      (oracle ??= new StepOracle(
        this.newRunner(processes, this.newMachine(processes)),
        this.layout,
        processes.population.places,
      ));
  }

  /** The same spec with an expression added to its root module. `option` names its source in messages. Throws ExpressionProblem. */
  withExpression(
    text: string,
    option = '--trace-expr',
  ): { readonly spec: CompiledSpec; readonly core: Core } {
    const { front } = this.settings;
    if (front === undefined) throw new Error('model: a worker cannot compile expressions');
    let formula = this.formulas.get(`${option} ${text}`);
    if (formula === undefined) {
      const unit = taken(text, front.expression(new Source(option, text)));
      const bound = taken(text, front.bound([unit]));
      const spec = new CompiledSpec(bound, { ...this.settings, context: this.context });
      formula = { spec, core: bodyOf(bound.added[0] as LoweredOperator) };
      if (this.changed !== undefined) this.formulas.set(`${option} ${text}`, formula);
    }
    return this.changed === undefined ? formula : { ...formula, spec: formula.spec.withValues(this.changed) };
  }

  /** Compiles a state function or an action. Throws ExpressionProblem. */
  expression(text: string, processes: Processes): Evaluate {
    const { spec, core } = this.withExpression(text);
    if (spec.levels.of(core) > levelOf.action)
      throw new ExpressionProblem(text, [
        errorAt('MP211', core.span, 'A temporal formula has no value in a state.', {
          hint: 'Use a state function or an action.',
        }),
      ]);
    return this.evaluators(text, spec, [core], processes)[0] as Evaluate;
  }

  /** Compiles the parts of a property that a finite behaviour can be tested for. Throws ExpressionProblem. */
  safety(text: string, processes: Processes): CompiledSafety {
    const { spec, core } = this.withExpression(text, '--prop');
    const { parts, isWhole } = safetyParts(core, spec.levels, spec.unfolding);
    const cores = parts.map((part) => part.core);
    const evaluators = parts.length === 0 ? [] : this.evaluators(text, spec, cores, processes);
    return {
      parts: parts.map(({ kind }, index) => ({ kind, evaluate: evaluators[index] as Evaluate })),
      isWhole,
    };
  }

  /**
   * Compiles each conjunct that a claim of this spec demands of all states, or of all steps. Throws ExpressionProblem and
   * UnfoldingTooLarge.
   * @param claim The definition of an invariant or a property.
   */
  conjunctsOf(
    claim: LoweredOperator,
    subject: 'states' | 'steps',
    processes: Processes,
  ): readonly { readonly core: Core; readonly evaluate: Evaluate }[] {
    const core = bodyOf(claim);
    const isInvariant = this.levels.of(core) <= levelOf.state;
    const ofStates = isInvariant ? 'initially' : 'always';
    const predicates = safetyParts(core, this.levels, this.unfolding)
      .parts.filter(({ kind }) => kind === (subject === 'states' ? ofStates : 'step'))
      .flatMap((part) => conjunctsOfPredicate(part.core, this.unfolding));
    const text = `the conjuncts of ${claim.symbol.name} on ${subject}`;
    const evaluators = this.evaluators(text, this, predicates, processes);
    return evaluators.map((evaluate, at) => ({ core: predicates[at] as Core, evaluate }));
  }

  private evaluators(
    text: string,
    spec: CompiledSpec,
    cores: readonly Core[],
    processes: Processes,
  ): readonly Evaluate[] {
    let program = spec.programs.get(text);
    if (program === undefined) {
      const expressions = cores.map((core) => ({ core: spec.unfolding.actions(core), bound: [] }));
      program = taken(text, spec.program({ expressions, withBodies: false })).program;
      spec.programs.set(text, program);
    }
    const machine = spec.newMachine(processes, this.newOracle(processes));
    return program.expressions.map((code) => (before, after) => machine.evaluate(code, before, after));
  }
}

function taken<T>(text: string, { value, diagnostics }: PhaseResult<T | undefined>): T {
  const errors = diagnostics.filter(({ severity }) => severity === 'error');
  if (value === undefined || hasErrors(errors)) throw new ExpressionProblem(text, errors);
  return value;
}
