import type {
  FindModule,
  ModelLayout,
  ModelProgram,
  ModelSection,
  PhaseResult,
  Source,
} from '../../compiler/internals.ts';
import { Levels, emitModelProgram, errorAt, modelLayout, modelSections } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { Config } from '../config/index.ts';
import { makeSet } from '../../runtime/tla/index.ts';
import { compileExpression } from '../model/expression.ts';
import type { ProcessPlace } from '../model/machine/machine.ts';
import { FrontEnd } from '../model/plan/front-end.ts';
import type { Population } from '../model/machine/processes.ts';
import { populationOf } from '../model/machine/processes.ts';
import type { Program } from '../model/machine/program.ts';
import { loadProgram } from '../model/machine/program.ts';
import { Unfolding } from '../model/plan/unfold.ts';
import { withNarrowedReads, withRangeMacros } from './yielded-choices.ts';

/** A spec under a configuration, compiled to the sections that the checker runs. */
export interface CompiledSpec {
  readonly name: string;
  readonly layout: ModelLayout;
  readonly sections: readonly ModelSection[];
  readonly program: Program;
  readonly constants: readonly Value[];
  readonly population: Population;
  readonly constantsByName: ReadonlyMap<string, Value>;
  /** Compiles a state function. Throws ExpressionProblem. */
  expression(text: string): (state: readonly Value[]) => Value;
  /** Compiles the sections again for explanations. */
  detailed(): DetailedProgram;
}

/** Sections that report their choices, their false conditions and their blocked accesses. */
export interface DetailedProgram extends Pick<ModelProgram, 'choices' | 'waits' | 'refusals'> {
  readonly program: Program;
}

export interface SpecToCompile {
  readonly source: Source;
  readonly findModule: FindModule;
  readonly config: Config;
}

/** Compiles the algorithm of a spec. Invariants and properties of the configuration play no part. Pure. */
export function compileSpec(spec: SpecToCompile): PhaseResult<CompiledSpec | undefined> {
  const front = new FrontEnd(spec);
  const { value: bound, diagnostics } = front.bound([]);
  if (bound === undefined) return { value: undefined, diagnostics };
  const { algorithm, operators, variables, moduleName: name } = bound.spec;
  if (algorithm === undefined) {
    const span = { source: spec.source, start: 0, end: Math.min(1, spec.source.text.length) };
    const missing = errorAt(
      'MP801',
      span,
      `Module ${name} has no algorithm, but the logs are from archetypes.`,
      {
        hint: 'Name the module that has the algorithm.',
      },
    );
    return { value: undefined, diagnostics: [...diagnostics, missing] };
  }
  const layout = modelLayout(algorithm, variables);
  const request = {
    main: spec.source,
    layout,
    constants: bound.constants,
    operators: new Unfolding(operators, new Levels(operators)).operators(operators),
    expressions: [],
    withBodies: true,
  };
  const emitted = emitModelProgram({ ...request, layout: withRangeMacros(layout) });
  if (emitted.value === undefined)
    return { value: undefined, diagnostics: [...diagnostics, ...emitted.diagnostics] };
  const program = withNarrowedReads(loadProgram(emitted.value), layout);
  const constants = emitted.value.constants.map((constant): Value => bound.values.get(constant) ?? false);
  const population = instancesOf(layout, program, constants);
  return {
    value: population.value && {
      name,
      layout,
      sections: modelSections(layout),
      program,
      constants,
      population: population.value,
      constantsByName: new Map([...bound.values].map(([symbol, value]) => [symbol.name, value])),
      expression: (text) => {
        const evaluate = compileExpression(text, front, population.value as Population, () => undefined);
        return (state) => evaluate(state, state);
      },
      detailed: () => {
        const { value } = emitModelProgram({ ...request, notesChoices: true, notesRefusals: true });
        if (value === undefined) throw new Error('conformance: the detailed program does not compile');
        return { ...value, program: loadProgram(value) };
      },
    },
    diagnostics: [...diagnostics, ...population.diagnostics],
  };
}

/** Evaluates the ids of each declaration separately. Logs name the archetype too, so different archetypes may share an id. */
function instancesOf(
  layout: ModelLayout,
  program: Program,
  constants: readonly Value[],
): PhaseResult<Population | undefined> {
  if (layout.isSequential) return populationOf(layout, program, constants);
  const places: ProcessPlace[] = [];
  let base = layout.sharedSize;
  for (const [number, declaration] of layout.declarations.entries()) {
    const own = populationOf(
      { ...layout, declarations: [declaration] },
      { ...program, ids: [program.ids[number]] },
      constants,
    );
    if (own.value === undefined) return own;
    for (const { self } of own.value.places) {
      places.push({ declaration: number, base, self });
      base += declaration.size;
    }
  }
  return { value: { places, procSet: makeSet(places.map(({ self }) => self as Value)) }, diagnostics: [] };
}
