/**
 * Compiles a spec for the replay of recorded logs.
 *
 * The result has the checker's own sections and mapping macros, with hooks that make them follow a log. It also finds a
 * process by the name that logs give it, such as `AClient(1)`.
 *
 * Compiling costs more than validating a short run, and a simulation validates many runs with different ids. So the
 * code is kept apart from the processes, and `withIds` gives the same code another population.
 */
import type { FindModule, LoweredSpec, ModelSection, PhaseResult, Source } from '../../compiler/internals.ts';
import { checkWithUnits, errorAt, specDigest } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { makeSet, toTlaString } from '../../runtime/tla/index.ts';
import type { Config } from '../config/index.ts';
import type {
  CompiledSafety,
  LoadedProgram,
  MachineSpec,
  Population,
  ProcessPlace,
  Program,
} from '../model/internals.ts';
import { CompiledSpec, FrontEnd, populationOf } from '../model/internals.ts';
import type { LoggedContext } from './logs/log.ts';
import { withMacroHooks, withRangeMacros, withValidateOperators } from './replay/macro-hooks.ts';

/** The algorithm that recorded logs come from, compiled to the sections that the checker runs. */
export interface LoggedSpec extends MachineSpec {
  readonly name: string;
  readonly sections: readonly ModelSection[];
  readonly program: Program;
  readonly population: Population;
  /** The population, as logs name it. */
  readonly processes: readonly { readonly archetype: string; readonly self: Value }[];
  /** The index of a process, or -1 if the spec has no such process. */
  processOf(context: LoggedContext): number;
  readonly config: Config;
  readonly compiled: CompiledSpec;
  /** The `specDigest` of code that is up to date. */
  digest(): string;
  readonly constantsByName: ReadonlyMap<string, Value>;
  /** Compiles a state function. Throws ExpressionProblem. */
  expression(text: string): (state: readonly Value[]) => Value;
  /** See `CompiledSpec.safety`. */
  safety(text: string): CompiledSafety;
  /** Compiles the sections again, to report their choices, their false conditions and their blocked accesses. */
  detailed(): LoadedProgram;
  /** The same code with other values for constants that the configuration sets. This compiles nothing. */
  withIds(ids: ReadonlyMap<string, Value>): PhaseResult<LoggedSpec | undefined>;
}

export interface SpecToCompile {
  readonly source: Source;
  readonly findModule: FindModule;
  readonly config: Config;
}

const mostKeptConfigs = 16;

/** Compiles one spec with one configuration file, and keeps the results for further runs with the same constants. */
export class SpecCompiler {
  private readonly kept = new Map<string, PhaseResult<LoggedSpec | undefined>>();
  private written: LoweredSpec | undefined;

  /** The spec without its configuration. Undefined if it has errors. */
  lowered(spec: SpecToCompile): LoweredSpec | undefined {
    return (this.written ??= checkWithUnits(spec.source, spec, []).value?.spec);
  }

  /**
   * Compiles the spec, or reuses the code of an earlier call.
   * @param ids Those values of the configuration that change from run to run. They are not part of the cache's key.
   */
  compile(
    spec: SpecToCompile,
    ids: ReadonlyMap<string, Value> = new Map(),
  ): PhaseResult<LoggedSpec | undefined> {
    const key = spec.config.values
      .map(({ name: { text }, value }) => (ids.has(text) ? text : `${text}=${toTlaString(value)}`))
      .join();
    const result = this.kept.get(key) ?? compileSpec(spec);
    if (this.kept.size >= mostKeptConfigs) this.kept.clear();
    if (result.value !== undefined || ids.size === 0) this.kept.set(key, result);
    return ids.size === 0 ? result : (result.value?.withIds(ids) ?? result);
  }
}

/** Compiles the algorithm of a spec. Pure. */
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
  const loaded = compiled.program({ layout: withRangeMacros(compiled.layout) });
  if (loaded.value === undefined)
    return { value: undefined, diagnostics: [...diagnostics, ...loaded.diagnostics] };
  const program = withMacroHooks(loaded.value.program, compiled.layout);
  let digest: string | undefined;
  let detailed: LoadedProgram | undefined;
  const code: Code = {
    name,
    program,
    config: spec.config,
    digest: () => (digest ??= specDigest(front.written ?? bound.spec)),
    detailed: () => {
      if (detailed !== undefined) return detailed;
      const { value } = compiled.program({ notesChoices: true, notesRefusals: true });
      if (value === undefined) throw new Error('conformance: the detailed program does not compile');
      return (detailed = { ...value, program: withValidateOperators(value.program) });
    },
    withIds: (ids) => populated(code, compiled.withValues(ids), ids),
  };
  const { value, diagnostics: ofIds } = populated(code, compiled, new Map());
  return { value, diagnostics: [...diagnostics, ...ofIds] };
}

/** The parts of a spec that do not depend on the ids of its processes. */
type Code = Pick<LoggedSpec, 'name' | 'program' | 'config' | 'digest' | 'detailed' | 'withIds'>;

/** Adds the processes, and all that depends on them, to the compiled code. */
function populated(
  code: Code,
  compiled: CompiledSpec,
  ids: ReadonlyMap<string, Value>,
): PhaseResult<LoggedSpec | undefined> {
  const { layout, sections, constants, runtime, bound } = compiled;
  const { program } = code;
  const { value: population, diagnostics } = instancesOf(compiled, program);
  if (population === undefined) return { value: undefined, diagnostics };
  const wrongTypes = compiled.wrongTypes(program);
  if (wrongTypes.length > 0) return { value: undefined, diagnostics: wrongTypes };
  const expressions = new Map<string, ReturnType<CompiledSpec['expression']>>();
  const properties = new Map<string, CompiledSafety>();
  const processes = population.places.map(({ declaration, self = false }) => ({
    archetype: layout.declarations[declaration]?.body.name ?? '',
    self,
  }));
  const numbers = new Map<string, number>(
    processes
      .map(({ archetype, self }, process) => [`${archetype}(${toTlaString(self)})`, process] as const)
      .reverse(),
  );
  const value: LoggedSpec = {
    ...code,
    layout,
    sections,
    constants,
    runtime,
    population,
    processes,
    compiled,
    processOf: ({ name }) => numbers.get(name) ?? -1,
    constantsByName: new Map([...[...bound.values].map(([{ name }, one]) => [name, one] as const), ...ids]),
    expression: (text) => {
      const evaluate = expressions.get(text) ?? compiled.expression(text, { program, population });
      expressions.set(text, evaluate);
      return (state) => evaluate(state, state);
    },
    safety: (text) => {
      const safety = properties.get(text) ?? compiled.safety(text, { program, population });
      properties.set(text, safety);
      return safety;
    },
  };
  return { value, diagnostics };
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
  try {
    return { value: { places, procSet: makeSet(places.map(({ self }) => self as Value)) }, diagnostics: [] };
  } catch {
    // The checker's own message has the place and the remedy.
    return populationOf(spec, program);
  }
}
