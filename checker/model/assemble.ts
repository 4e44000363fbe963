/** The second half of building a model, which every thread runs: it plans the formulas, and generates and loads the code. */
import type { LoweredOperator, Source } from '../../compiler/internals.ts';
import { Levels, emitModelProgram, errorAt, modelLayout, modelSections } from '../../compiler/internals.ts';
import { TlaEvaluationError, asEvaluationError } from '../../runtime/tla/index.ts';
import { ExecutableModel } from './executable-model.ts';
import type { Population } from './machine/processes.ts';
import { populationOf } from './machine/processes.ts';
import { loadProgram } from './machine/program.ts';
import type { StepOracle } from './machine/step-oracle.ts';
import { SymmetryProblem } from './machine/symmetry.ts';
import type { LoweredModel, ModelParts, Tuning } from './model-parts.ts';
import { Expressions } from './plan/expressions.ts';
import { planOf } from './plan/plan.ts';
import { purityOf } from './plan/purity.ts';
import { Reads } from './plan/reads.ts';
import { tlcIntegers } from './plan/tlc-integers.ts';
import { Unfolding } from './plan/unfold.ts';
import type { Problems } from './problems.ts';

interface Assembly {
  readonly problems: Problems;
  readonly tuning: Tuning;
  /** Compiles a trace expression, which takes the front end. */
  readonly expression: (
    text: string,
    population: Population,
    oracle: () => StepOracle | undefined,
  ) => ReturnType<ModelParts['expression']>;
}

/** Returns undefined after adding an error to `problems`. */
export function assemble(
  lowered: LoweredModel,
  { problems, tuning, expression }: Assembly,
): ExecutableModel | undefined {
  const { source, bound, roles, bigIntegers } = lowered;
  const layout = modelLayout(bound.spec.algorithm, bound.spec.variables);
  const expressions = new Expressions();
  const levels = new Levels([...bound.spec.operators, ...bound.added]);
  const filled = roles.map((role, place) => ({
    ...role,
    definition: bound.added[place] as LoweredOperator,
  }));
  const unfolding = new Unfolding(bound.spec.operators, levels);
  const plan = problems.taken(planOf(bound.spec, filled, expressions, levels, unfolding, layout));
  const request = {
    main: source,
    layout,
    constants: bound.constants,
    operators: unfolding.operators(bound.spec.operators),
    expressions: expressions.all,
    transitions: expressions.transitions,
    withBodies: true,
  };
  const program = problems.taken(emitModelProgram(request));
  if (plan === undefined || program === undefined) return undefined;
  const arithmetic = layout.pc === undefined && !bigIntegers ? tlcIntegers : {};
  const loaded = loadProgram(program, arithmetic);
  const purity = purityOf(expressions, unfolding, program.impurities, layout.pc !== undefined);
  const reads = new Reads(layout, [...request.operators, ...bound.added]);
  const values = program.constants.map((constant) => bound.values.get(constant) ?? false);
  const population = problems.taken(populationOf(layout, loaded, values));
  if (population === undefined) return undefined;
  const model: ExecutableModel | undefined = evaluated(
    source,
    problems,
    () =>
      new ExecutableModel({
        lowered,
        layout,
        sections: modelSections(layout),
        program: loaded,
        constants: values,
        population,
        plan,
        reads: (kind, place) => {
          const core = expressions.all[place]?.core;
          if (core === undefined || !purity.ofExpression(place)) return undefined;
          return kind === 'state' ? reads.of(core) : reads.ofSubscript(core);
        },
        impurities: program.impurities,
        loadAgain: () => loadProgram(program, arithmetic),
        analysis: program.analysis,
        tuning,
        expressions: expressions.all,
        purity,
        transitions: expressions.transitions,
        recording: () => {
          const { value } = emitModelProgram({
            ...request,
            expressions: [],
            notesChoices: true,
          });
          if (value === undefined) throw new Error('model: code that tells of its choices');
          return { program: loadProgram(value), choices: value.choices, guards: value.guards };
        },
        expression: (text) => expression(text, population, () => model?.engine.oracle()),
      }),
  );
  return model;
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
