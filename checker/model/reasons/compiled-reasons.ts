import type {
  Core,
  LoweredOperator,
  ModelExpression,
  ModelLayout,
  ModelProgram,
  Span,
} from '../../../compiler/internals.ts';
import { Levels, Source, emitModelProgram, modelLayout, modelSections } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { SectionRunner } from '../machine/section-runner.ts';
import type { FrontEndOptions } from '../plan/front-end.ts';
import { FrontEnd } from '../plan/front-end.ts';
import { Machine } from '../machine/machine.ts';
import { writtenExpression } from '../plan/names.ts';
import { bodyOf } from '../plan/plan.ts';
import type { Population } from '../machine/processes.ts';
import { populationOf } from '../machine/processes.ts';
import type { Program } from '../machine/program.ts';
import { loadProgram } from '../machine/program.ts';
import { StepOracle } from '../machine/step-oracle.ts';
import { Unfolding } from '../plan/unfold.ts';

/**
 * A spec compiled for explanations. Its steps report the conditions that block them, and any subformula can be
 * evaluated.
 */
export interface CompiledReasons {
  readonly population: Population;
  readonly operators: readonly LoweredOperator[];
  readonly unfolding: Unfolding;
  /** The blocking statements, indexed by the number that sections report. */
  readonly waits: ModelProgram['waits'];
  /** The formula to explain. */
  readonly formula: Core | undefined;
  newMachine(): Machine;
  newRunner(machine: Machine): SectionRunner;
  /** Compiles expressions; undefined if one of them cannot be evaluated. */
  expressions(expressions: readonly ModelExpression[]): Program | undefined;
}

/** A formula from the configuration or the command line, or an assumption identified by its position. */
export type Explicable =
  | { readonly formula: string }
  | { readonly assumption: { readonly file: string; readonly line: number; readonly column: number } };

/** Recompiles a spec that has already been built as a model. Returns undefined if that fails. */
export function compileReasons(
  options: FrontEndOptions,
  wanted: Explicable | undefined,
): CompiledReasons | undefined {
  const front = new FrontEnd(options);
  const written =
    wanted !== undefined && 'formula' in wanted
      ? writtenExpression(new Source('--inv', wanted.formula), 0)
      : undefined;
  const units = written?.expression === undefined ? [] : [written.expression.unit];
  const bound = front.bound(units).value;
  if (bound === undefined) return undefined;
  const layout: ModelLayout = modelLayout(bound.spec.algorithm, bound.spec.variables);
  const unfolding = new Unfolding(
    bound.spec.operators,
    new Levels([...bound.spec.operators, ...bound.added]),
  );
  const request = {
    main: options.source,
    layout,
    constants: bound.constants,
    operators: unfolding.operators(bound.spec.operators),
    expressions: [],
  };
  const { value: recording } = emitModelProgram({ ...request, withBodies: true, notesChoices: true });
  if (recording === undefined) return undefined;
  const program = loadProgram(recording);
  const constants = recording.constants.map((constant): Value => bound.values.get(constant) ?? false);
  const population = populationOf(layout, program, constants).value;
  if (population === undefined) return undefined;
  const sections = modelSections(layout);
  const newRunner = (machine: Machine): SectionRunner =>
    new SectionRunner(machine, program, layout, sections, population.places);
  const newMachine = (): Machine => {
    let oracle: StepOracle | undefined;
    const machine = new Machine(layout, constants, () => {
      oracle ??= new StepOracle(newRunner(newMachine()), layout, population.places);
      return oracle;
    });
    machine.populate(population.places, population.procSet);
    return machine;
  };
  const [added] = bound.added;
  const assumption =
    wanted !== undefined && 'assumption' in wanted
      ? bound.spec.assumptions.find(({ span }) => stands(span, wanted.assumption))
      : undefined;
  return {
    population,
    operators: request.operators,
    unfolding,
    waits: recording.waits,
    formula: added === undefined ? assumption : bodyOf(added),
    newMachine,
    newRunner,
    expressions: (expressions) => {
      const { value } = emitModelProgram({ ...request, expressions, withBodies: false });
      return value && loadProgram(value);
    },
  };
}

function stands(
  { source, start }: Span,
  { file, line, column }: { readonly file: string; readonly line: number; readonly column: number },
): boolean {
  const position = source.positionAt(start);
  return source.name === file && position.line === line && position.column === column;
}
