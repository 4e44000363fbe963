import type { FindModule, ModelSection, PhaseResult, Source } from '../../compiler/internals.ts';
import { errorAt } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { makeSet } from '../../runtime/tla/index.ts';
import type { Config } from '../config/index.ts';
import type { LoadedProgram, MachineSpec, Population, ProcessPlace, Program } from '../model/internals.ts';
import { CompiledSpec, FrontEnd, populationOf } from '../model/internals.ts';
import { withNarrowedReads, withRangeMacros, withValidateOperators } from './search/yielded-choices.ts';

/** The algorithm that recorded logs come from, compiled to the sections that the checker runs. */
export interface LoggedSpec extends MachineSpec {
  readonly name: string;
  readonly sections: readonly ModelSection[];
  readonly program: Program;
  readonly population: Population;
  readonly constantsByName: ReadonlyMap<string, Value>;
  /** Compiles a state function. Throws ExpressionProblem. */
  expression(text: string): (state: readonly Value[]) => Value;
  /** Compiles the sections again, to report their choices, their false conditions and their blocked accesses. */
  detailed(): LoadedProgram;
}

export interface SpecToCompile {
  readonly source: Source;
  readonly findModule: FindModule;
  readonly config: Config;
}

/** Compiles the algorithm of a spec. Invariants and properties of the configuration play no part. Pure. */
export function compileSpec(spec: SpecToCompile): PhaseResult<LoggedSpec | undefined> {
  const front = new FrontEnd(spec);
  const { value: bound, diagnostics } = front.bound([]);
  if (bound === undefined) return { value: undefined, diagnostics };
  const { algorithm, moduleName: name } = bound.spec;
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
  const compiled = new CompiledSpec(bound, { source: spec.source, front });
  const { layout, sections, constants, runtime } = compiled;
  const loaded = compiled.program({ layout: withRangeMacros(layout) });
  if (loaded.value === undefined)
    return { value: undefined, diagnostics: [...diagnostics, ...loaded.diagnostics] };
  const program = withNarrowedReads(loaded.value.program, layout);
  const { value: population, diagnostics: ofIds } = instancesOf(compiled, program);
  const wrongTypes = population === undefined ? [] : compiled.wrongTypes(program);
  if (wrongTypes.length > 0) return { value: undefined, diagnostics: [...diagnostics, ...wrongTypes] };
  return {
    value: population && {
      ...{ name, layout, sections, program, constants, runtime, population },
      constantsByName: new Map([...bound.values].map(([symbol, value]) => [symbol.name, value])),
      expression: (text) => {
        const evaluate = compiled.expression(text, { program, population });
        return (state) => evaluate(state, state);
      },
      detailed: () => {
        const { value } = compiled.program({ notesChoices: true, notesRefusals: true });
        if (value === undefined) throw new Error('conformance: the detailed program does not compile');
        return { ...value, program: withValidateOperators(value.program) };
      },
    },
    diagnostics: [...diagnostics, ...ofIds],
  };
}

/** Evaluates the ids of each declaration separately. Logs name the archetype too, so different archetypes may share an id. */
function instancesOf(spec: MachineSpec, program: Program): PhaseResult<Population | undefined> {
  const { layout } = spec;
  if (layout.isSequential) return populationOf(spec, program);
  const places: ProcessPlace[] = [];
  let base = layout.sharedSize;
  for (const [number, declaration] of layout.declarations.entries()) {
    const own = populationOf(
      { ...spec, layout: { ...layout, declarations: [declaration] } },
      { ...program, ids: [program.ids[number]] },
    );
    if (own.value === undefined) return own;
    for (const { self } of own.value.places) {
      places.push({ declaration: number, base, self });
      base += declaration.size;
    }
  }
  return { value: { places, procSet: makeSet(places.map(({ self }) => self as Value)) }, diagnostics: [] };
}
