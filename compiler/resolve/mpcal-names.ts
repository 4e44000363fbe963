/**
 * In Modular PlusCal, each body has its own namespace. But formulas, traces and the PlusCal form need a distinct
 * module-level name for each local. A symbol keeps its written name, and has that one as `shown`.
 *
 * Among clashing locals, the first process's keeps its name, as in PGo. If the instances of `AClient` and then
 * `AServer` each have a local `msg`, formulas call them `msg` and `msg_`. As in pcal.trans, procedure parameters win
 * over procedure variables, and those over process variables.
 *
 * Archetypes without instances contribute no variables. The procedures of built-in modules come last, so they take no
 * name from the spec.
 */
import { byName } from '../syntax/index.ts';
import type {
  Algorithm,
  ArchetypeDefinition,
  Parameter,
  ProcedureDefinition,
  StateVariable,
} from '../syntax/index.ts';
import { disambiguate } from './disambiguate.ts';
import type { Declared } from './disambiguate.ts';
import type { ArchetypeParameterSymbol, VariableSymbol } from './symbols.ts';

type Declaration = Parameter | StateVariable;

interface Local extends Declared {
  readonly declaration: Declaration;
}

/** Chooses the module-level names. It never takes a name for which `isDefined` holds. */
export function mpcalNames(
  algorithm: Algorithm,
  isDefined: (name: string) => boolean,
): ReadonlyMap<Declaration, string> {
  const own = algorithm.procedures.filter(({ span }) => span.source === algorithm.span.source);
  const builtIn = algorithm.procedures.filter((procedure) => !own.includes(procedure));
  const locals = [
    ...own.flatMap(({ name, params }) => localsOf(name.text, params)),
    ...own.flatMap(({ name, variables }) => localsOf(name.text, variables)),
    ...processLocals(algorithm),
    ...builtIn.flatMap(({ name, params, variables }) => localsOf(name.text, [...params, ...variables])),
  ];
  const names = disambiguate(
    locals.toReversed(),
    (_, name) => isDefined(name),
    ({ written, owner }, isFree) => {
      for (let number = 2; ; number += 1)
        if (isFree(`${written}_${owner}${number}`)) return `${written}_${owner}${number}`;
    },
  );
  return new Map([...names].map(([{ declaration }, name]) => [declaration, name]));
}

/** A variable's module-level name. */
export function shownName({ name, shown }: VariableSymbol | ArchetypeParameterSymbol): string {
  return shown ?? name;
}

/** The locals of processes and instantiated archetypes, in the source order of the processes. */
function processLocals({ archetypes, processes, instances }: Algorithm): readonly Local[] {
  const named = byName(archetypes);
  const given = parametersGivenValues(named, instances);
  const running = [
    ...processes.map(({ name, span, variables }) => ({
      start: span.start,
      locals: localsOf(name.text, variables),
    })),
    ...instances.flatMap(({ span, archetype }) => {
      const definition = named.get(archetype.text);
      return definition === undefined
        ? []
        : [{ start: span.start, locals: archetypeLocals(definition, given) }];
    }),
  ].sort((a, b) => a.start - b.start);
  // Several instances may share an archetype. The first one decides the order of its locals.
  const distinct = new Map<Declaration, Local>();
  for (const local of running.flatMap(({ locals }) => locals))
    if (!distinct.has(local.declaration)) distinct.set(local.declaration, local);
  return [...distinct.values()];
}

/** The archetype parameters to which some instance passes a value. */
function parametersGivenValues(
  archetypes: ReadonlyMap<string, ArchetypeDefinition>,
  instances: Algorithm['instances'],
): ReadonlySet<Parameter> {
  const given = new Set<Parameter>();
  for (const { archetype, args } of instances)
    for (const [position, param] of (archetypes.get(archetype.text)?.params ?? []).entries())
      if (args[position]?.kind === 'valueArgument') given.add(param);
  return given;
}

/** An archetype's variables, and the parameters to which some instance passes a value. */
function archetypeLocals(
  { name, params, variables }: ArchetypeDefinition,
  given: ReadonlySet<Parameter>,
): readonly Local[] {
  return localsOf(name.text, [...params.filter((param) => given.has(param)), ...variables]);
}

function localsOf(owner: string, declarations: readonly Declaration[]): readonly Local[] {
  return declarations.map((declaration) => ({ written: declaration.name.text, owner, declaration }));
}

/**
 * True for a procedure declared after the instances, or in an algorithm without archetypes. Only plain processes call
 * it, so it sees the variables that they share.
 */
export function isPlusCalProcedure({ span }: ProcedureDefinition, algorithm: Algorithm): boolean {
  const [first] = algorithm.instances;
  if (first === undefined) return algorithm.archetypes.length === 0 && algorithm.processes.length > 0;
  return span.start > first.span.start;
}

/** The names of the variables that instances pass to a `ref` parameter. */
export function variablesPassedTo(param: Parameter, { archetypes, instances }: Algorithm): readonly string[] {
  const archetype = archetypes.find(({ params }) => params.includes(param));
  const position = archetype?.params.indexOf(param) ?? -1;
  const args = instances
    .filter((instance) => instance.archetype.text === archetype?.name.text)
    .map((instance) => instance.args[position]);
  return [
    ...new Set(args.flatMap((argument) => (argument?.kind === 'refArgument' ? [argument.name.text] : []))),
  ];
}
