/** The second half of building a model, which every thread runs: it plans the formulas, and generates and loads the code. */
import type {
  Core,
  LoweredOperator,
  ModelImpurities,
  ModelProgram,
  Source,
} from '../../compiler/internals.ts';
import { errorAt, levelOf } from '../../compiler/internals.ts';
import { TlaEvaluationError, asEvaluationError } from '../../runtime/tla/index.ts';
import type { SpecSettings } from './compiled-spec.ts';
import { CompiledSpec } from './compiled-spec.ts';
import { ExecutableModel } from './executable-model.ts';
import { constantEvaluator, placeProgram } from './machine/placement.ts';
import { populationOf } from './machine/processes.ts';
import { loadProgram } from './machine/program.ts';
import { RestartProblem } from './machine/restart-problem.ts';
import { SymmetryProblem } from './machine/symmetry.ts';
import type { LoweredModel, ModelParts } from './model-parts.ts';
import { once } from './once.ts';
import { Expressions } from './plan/expressions.ts';
import { LiveCode } from './plan/live-code.ts';
import { Planner } from './plan/plan.ts';
import type { FilledRole, NamedRole, Plan } from './plan/plan.ts';
import { planProgram } from './plan/program-plan.ts';
import { purityOf } from './plan/purity.ts';
import { Reads } from './plan/reads.ts';
import { planRestarts } from './plan/restart-plan.ts';
import { checksLiveness, watchesCalls, watchesTime } from './plan/time-uses.ts';
import { timersOf } from './plan/timer-uses.ts';
import type { Problems } from './problems.ts';
import { ProfiledModel } from './profiled-model.ts';
import { Profiler } from './profiler.ts';

/** Plans the configuration's formulas. It evaluates nothing. */
export function planned(
  { bound, layout, levels, unfolding }: CompiledSpec,
  roles: readonly NamedRole[],
  problems: Problems,
): {
  readonly expressions: Expressions;
  readonly filled: readonly FilledRole[];
  readonly plan: Plan | undefined;
} {
  const expressions = new Expressions();
  const filled = roles.map((role, index) => ({
    ...role,
    definition: bound.added[index] as LoweredOperator,
  }));
  const plan = problems.taken(new Planner(bound, filled, expressions, levels, unfolding, layout).plan());
  const cores = [...expressions.all, ...expressions.transitions].map(({ core }) => core);
  problems.add(...unfolding.warningsAbout(cores));
  return { expressions, filled, plan };
}

/** Returns undefined after adding an error to `problems`. */
export function assemble(
  lowered: LoweredModel,
  problems: Problems,
  settings: Pick<SpecSettings, 'context' | 'front' | 'notedActions'> = {},
): ExecutableModel | undefined {
  const { source, roles, bigIntegers, tuning } = lowered;
  const hasRestarts = lowered.restarts !== undefined;
  const spec = new CompiledSpec(lowered.bound, { source, bigIntegers, hasRestarts, ...settings });
  const { bound, layout, unfolding } = spec;
  const { expressions, filled, plan } = planned(spec, roles, problems);
  const restarts =
    lowered.restarts &&
    problems.taken(
      planRestarts(lowered.restarts, spec, filled, expressions, tuning.remembers, lowered.settings),
    );
  if (hasRestarts && restarts === undefined) return undefined;
  // A verdict depends on the nodes that hold the replicas of a variable, that share a clock, or that read a mailbox. It
  // also depends on the resources that a nested archetype shares.
  const macros = layout.declarations.flatMap(({ instance }) => instance?.mappings ?? []);
  const needsNodes =
    hasRestarts ||
    lowered.settings !== undefined ||
    ['Replicated', 'Clock', 'TcpMailbox', 'RelaxedMailbox', 'Nested'].some((macro) => macros.includes(macro));
  const programPlan = needsNodes ? planProgram(bound.spec, layout, lowered.settings, expressions) : undefined;
  const { all, transitions } = expressions;
  // Packed code usually evaluates all that depends on a state, and then the generated code for it is never needed.
  const defers = (core: Core): boolean => tuning.packs !== false && spec.levels.of(core) > levelOf.constant;
  const loaded = problems.taken(spec.program({ expressions: all, transitions, defers }));
  if (plan === undefined || loaded === undefined) return undefined;
  const { program, impurities, analysis } = loaded;
  const purity = purityOf(expressions, unfolding, impurities, layout.pc !== undefined);
  const reads = new Reads(layout, [...bound.spec.operators, ...bound.added]);
  const population = problems.taken(populationOf(spec, program));
  if (population === undefined) return undefined;
  const wrongTypes = spec.wrongTypes(program);
  problems.add(...wrongTypes);
  if (wrongTypes.length > 0) return undefined;
  return evaluated(source, problems, () =>
    newModel({
      lowered,
      spec,
      layout,
      sections: spec.sections,
      program,
      population,
      plan,
      restarts,
      placement:
        programPlan &&
        placeProgram(
          programPlan,
          layout,
          population.places,
          constantEvaluator(spec.newMachine({ population, program }), program),
        ),
      waiting: {
        checksProgress: lowered.checksDeadlock || plan.properties.length > 0,
        checksLiveness: checksLiveness(plan),
        watchesTime: watchesTime(spec, plan, all),
        watchesCalls: watchesCalls(spec, plan, all),
        timers: checksLiveness(plan) ? timersOf(spec, lowered.settings) : undefined,
      },
      reads: (part, index) => {
        const core = all[index]?.core;
        if (core === undefined || !purity.ofExpression(index)) return undefined;
        if (part === 'whole') return reads.of(core);
        return part === 'body' ? reads.ofBody(core) : reads.ofSubscript(core);
      },
      impurities: liveImpurities(spec, loaded, expressions, plan, lowered.drawn),
      observedProgram: once(() => loadProgram(loaded, spec.runtime)),
      recordingProgram: once(() => {
        const { value } = spec.program({ transitions, notesChoices: true });
        if (value === undefined) throw new Error('model: the steps do not compile a second time');
        return value;
      }),
      analysis,
      tuning,
      profiler: tuning.profiles === true ? new Profiler() : undefined,
      expressions: all,
      purity,
      transitions,
    }),
  );
}

export function newModel(parts: ModelParts): ExecutableModel {
  return parts.profiler === undefined ? new ExecutableModel(parts) : new ProfiledModel(parts, parts.profiler);
}

/** A model with states of its own, whose work an enumeration meter can count. Packed code has loops that no meter sees. */
export function unpackedCopyOf({ parts }: ExecutableModel): ExecutableModel {
  return newModel({ ...parts, tuning: { ...parts.tuning, packs: false }, profiler: undefined });
}

/** The impure uses that the constants do not switch off. A constant that was drawn counts among the initial values. */
function liveImpurities(
  spec: CompiledSpec,
  { impurities, analysis }: ModelProgram,
  expressions: Expressions,
  { specification }: Plan,
  allDrawn: LoweredModel['drawn'],
): ModelImpurities {
  const { initialValues, steps, formulas, once } = impurities;
  const drawn = allDrawn.filter(({ symbol, uses }) => uses.length > 0 && analysis.definitions.has(symbol));
  if (drawn.length + initialValues.length + steps.length + formulas.length === 0) return impurities;
  const live = new LiveCode(
    spec,
    expressions,
    drawn.map(({ symbol }) => symbol),
    specification.initial !== undefined || specification.actions.length > 0,
  );
  const isLive = live.has.bind(live);
  return {
    initialValues: [
      ...drawn.flatMap(({ symbol, uses }) => (live.uses(symbol) ? uses : [])),
      ...initialValues.filter(isLive),
    ],
    steps: steps.filter(isLive),
    formulas: formulas.filter(isLive),
    once,
  };
}

/** What is evaluated while the model is made: the sets that formulas are quantified over, symmetries. */
function evaluated<T>(source: Source, problems: Problems, make: () => T): T | undefined {
  try {
    return make();
  } catch (error) {
    if (error instanceof SymmetryProblem) {
      problems.add(
        errorAt('MP110', error.span, error.message, {
          hint: 'Write Permutations(S), where S is a set of model values.',
        }),
      );
      return undefined;
    }
    if (error instanceof RestartProblem) {
      problems.add(errorAt('MP110', error.span, error.message, { hint: error.hint }));
      return undefined;
    }
    const failure = asEvaluationError(error);
    if (!(failure instanceof TlaEvaluationError)) throw failure;
    const span = { source, start: 0, end: Math.min(1, source.text.length) };
    problems.add(
      errorAt('MP211', span, `A formula of the configuration cannot be evaluated: ${failure.message}`, {
        hint: 'Evaluate its parts with mpcal-ts eval to see which one fails.',
      }),
    );
    return undefined;
  }
}
