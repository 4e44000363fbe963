/**
 * Sets the spec's sets of process ids to the ids that a run has used.
 *
 * A configuration has a few made-up ids, but a program often chooses its own when it starts:
 *
 *   process (Customer \in Customers) == instance ACustomer(...)
 *   configuration   Customers = {1, 2}
 *   logs            ACustomer(17), ACustomer(40)
 *   validation      Customers = {17, 40}
 *
 * A constant is set if the user asks for that, if the configuration omits it, or if its configured ids only stand in
 * for the real ones. With `Members \cup Guests`, the logs do not say which set has an id. One set then gets all ids
 * that the others lack, and a tie is an error.
 */
import type { Core, LoweredSpec } from '../../compiler/internals.ts';
import { Source } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { ModelValue, TlaSet, makeSet, toTlaString } from '../../runtime/tla/index.ts';
import { suggestion } from '../config/assumptions.ts';
import type { SpecToCompile } from './logged-spec.ts';
import { SpecCompiler } from './logged-spec.ts';
import { LogProblem } from './logs/log.ts';
import { shortened } from './report/reasons.ts';

/** A constant or a definition that has ids of processes, as both do in `process (Client \in Members \cup Guests)`. */
export interface NamedIds {
  readonly name: string;
  readonly isSet: boolean;
  /** The declaration consists of this name. */
  readonly isDirect: boolean;
  /** It is defined by other names, which are listed too. */
  readonly hasParts: boolean;
  /** Another declaration of the archetype, or another operand of a union, has further ids. */
  readonly isShared: boolean;
  /** The name of the declaration, then that of its archetype if it has one. */
  readonly owners: readonly string[];
  readonly labels: readonly string[];
}

/** Finds the ids in one kind of log. Recordings and step logs each have their own. */
export interface IdSource {
  /** The ids that the logs give to a constant or to the sets that it shares its processes with, each once. */
  idsOf(name: string, declarations: readonly NamedIds[], spec: LoweredSpec): readonly Value[];
  /** True if the configured ids only stand in for those that the program chose. */
  areStandIns(configured: readonly Value[], logged: readonly Value[]): boolean;
  /** True for the ids of a node's instances. They replace whatever the spec or the configuration says. */
  areInstances?(declaration: NamedIds): boolean;
}

export interface LoggedIds {
  readonly spec: SpecToCompile;
  /** The constants that were set, with their values. */
  readonly taken: ReadonlyMap<string, Value>;
  readonly note: string;
}

/** The name of a constant or of a definition without parameters, if the expression is one. */
export function nameIn(core: Core | undefined): string | undefined {
  if (core?.kind === 'name' && core.symbol.kind === 'constant') return core.symbol.name;
  return core?.kind === 'apply' && core.args.length === 0 ? core.operator.name : undefined;
}

/**
 * Sets constants to the ids in the logs: those in `wanted`, those that the configuration omits, and the ids of
 * processes for which it has only stand-ins. Returns undefined if there are none. Throws LogProblem.
 */
export function withLoggedIds(
  spec: SpecToCompile,
  source: IdSource,
  wanted: readonly string[],
  compiler = new SpecCompiler(),
): LoggedIds | undefined {
  const { config } = spec;
  const written = compiler.lowered(spec);
  if (written === undefined) return undefined;
  const declarations = namedIdsOf(
    written,
    [...config.values, ...config.replacements].map(({ name }) => name.text),
  );
  const constants = written.constants.filter(({ arity }) => arity === 0).map(({ name }) => name);
  const known = [...constants, ...declarations.map(({ name }) => name)];
  const taken = new Map<string, Value>();
  const shared: SharedSet[] = [];
  const ofInstances = declarations
    .filter((each) => each.isDirect && !each.isShared && source.areInstances?.(each))
    .map(({ name }) => name);
  const overridden = config.values.map(({ name }) => name.text).filter((name) => known.includes(name));
  for (const name of new Set([...wanted, ...ofInstances, ...constants, ...overridden])) {
    const isWanted = wanted.includes(name);
    if (!known.includes(name) && !written.operators.some(({ symbol }) => symbol.name === name))
      throw new LogProblem('--ids', `The spec has no constant ${name}. ${suggestion(name, known)}`);
    const uses = declarations.filter((each) => each.name === name);
    const declaration = uses.find(({ isShared }) => !isShared) ?? uses[0];
    const configured = config.values.find((each) => each.name.text === name)?.value;
    const isReplaced = config.replacements.some((each) => each.name.text === name);
    const isForced = isWanted || ofInstances.includes(name);
    if (!isForced && (isReplaced || (configured !== undefined && declaration === undefined))) continue;
    const ids = source.idsOf(name, declarations, written);
    const isSet = declaration?.isSet ?? true;
    const given = isSet && configured instanceof TlaSet ? [...configured] : [configured as Value];
    const isNeeded = isForced || configured === undefined;
    if (!isNeeded && !source.areStandIns(given, ids)) continue;
    if (declaration?.isShared === true) {
      const rank = [isWanted, isNeeded, given.length === 0, true].indexOf(true);
      shared.push({ name, ids, isNeeded, rank, bodies: uses.map(({ owners }) => owners.at(-1)) });
    } else if (isSet ? ids.length > 0 : ids.length === 1)
      taken.set(name, isSet ? makeSet([...ids]) : (ids[0] as Value));
    else if (isWanted)
      throw new LogProblem('--ids', `The logs have ${ids.length} ids for ${name}. Set it with --const.`);
  }
  for (const [name, ids] of sharesOf(shared, spec, taken, compiler)) taken.set(name, ids);
  if (taken.size === 0) return undefined;
  const texts = [...taken].map(([name, value]) => `${name} = ${shortened(toTlaString(value))}`);
  return { spec: withValues(spec, taken), taken, note: `Ids from the logs: ${texts.join(', ')}.` };
}

/** A set that may get some of an archetype's ids. */
interface SharedSet {
  readonly name: string;
  readonly bodies: readonly (string | undefined)[];
  readonly ids: readonly Value[];
  /** It gets a value even if no id is left for it. */
  readonly isNeeded: boolean;
  /**
   * The set with the lowest rank gets the ids: 0 if the user names it, 1 if it has no value, 2 if it is empty, and 3 if
   * it has stand-ins.
   */
  readonly rank: number;
}

/** Gives each set the ids that the rest of the spec has no process for. Throws LogProblem if two have the same claim. */
function sharesOf(
  sets: readonly SharedSet[],
  spec: SpecToCompile,
  taken: ReadonlyMap<string, Value>,
  compiler: SpecCompiler,
): readonly (readonly [name: string, ids: Value])[] {
  if (sets.length === 0) return [];
  const emptied = new Map([...taken, ...sets.map(({ name }) => [name, makeSet([])] as const)]);
  // With all these sets empty, the spec has exactly the processes that come from elsewhere.
  const rest = compiler.compile(withValues(spec, emptied), emptied).value;
  const keyOf = (id: Value): string => toTlaString(id instanceof ModelValue ? toTlaString(id) : id);
  return sets.flatMap(({ name, bodies, ids, isNeeded, rank }) => {
    const others = rest?.processes.filter(({ archetype }) => bodies.includes(archetype));
    const placed = new Set(others?.map(({ self }) => keyOf(self)));
    const competitors = sets.filter(
      (one) => one.rank <= rank && one.bodies.some((body) => bodies.includes(body)),
    );
    const left = competitors.some((one) => one.rank < rank) ? [] : ids.filter((id) => !placed.has(keyOf(id)));
    if (left.length > 0 && (competitors.length > 1 || (rest === undefined && rank === 0)))
      throw new LogProblem(
        spec.source.name,
        `The logs do not say which of the ids ${shortened(toTlaString(makeSet(left)))} are in ${competitors.map((one) => one.name).join(', and which in ')}. List those of ${name} with --const '${name}={...}'${rank === 0 ? ` instead of --ids ${name}` : `, or give it all with --ids ${name}`}.`,
      );
    return rest !== undefined && (isNeeded || left.length > 0) ? [[name, makeSet(left)] as const] : [];
  });
}

function withValues(spec: SpecToCompile, taken: ReadonlyMap<string, Value>): SpecToCompile {
  const { config } = spec;
  const span = { source: new Source('the logs', ''), start: 0, end: 0 };
  const values = [
    ...config.values.filter(({ name }) => !taken.has(name.text)),
    ...[...taken].map(([text, value]) => ({ name: { text, span }, value, module: undefined, span })),
  ];
  const replacements = config.replacements.filter(({ name }) => !taken.has(name.text));
  return { ...spec, config: { ...config, values, replacements } };
}

/** The names for which `--ids` would give an archetype further processes. */
export function idNamesOf(spec: LoweredSpec, archetype: string): readonly string[] {
  const own = namedIdsOf(spec, []).filter(({ owners, hasParts }) => owners.at(-1) === archetype && !hasParts);
  return [...new Set(own.map(({ name }) => name))];
}

/**
 * The names in the id expressions of all declarations. It follows unions and definitions, except the `overridden` ones.
 */
function namedIdsOf(
  { algorithm, operators }: LoweredSpec,
  overridden: readonly string[],
): readonly NamedIds[] {
  const instances = algorithm?.instances ?? [];
  return [...(algorithm?.processes ?? []), ...instances].flatMap((declaration) => {
    const body =
      'archetype' in declaration
        ? algorithm?.archetypes.find((archetype) => archetype.name === declaration.archetype)
        : declaration;
    if (body === undefined) return [];
    const labels = body.sections.map(({ label }) => label);
    const isSet = declaration.relation !== '=';
    const owners = [declaration.name, body.name];
    const within = (
      core: Core | undefined,
      isShared: boolean,
      closed: readonly string[],
    ): readonly NamedIds[] => {
      const name = nameIn(core);
      if (isShared && !isSet) return [];
      if (name === undefined) return operandsOfUnion(core).flatMap((part) => within(part, true, closed));
      const defined = operators.find(({ symbol }) => core?.kind === 'apply' && symbol === core.operator);
      const parts = closed.includes(name)
        ? []
        : within(defined?.definition.body, isShared, [...closed, name]);
      const isDirect = core === declaration.id;
      const hasParts = parts.length > 0;
      return [{ name, isSet, isDirect, hasParts, isShared, owners, labels }, ...parts];
    };
    return within(
      declaration.id,
      instances.filter(({ archetype }) => archetype === body.name).length > 1,
      overridden,
    );
  });
}

function operandsOfUnion(core: Core | undefined): readonly Core[] {
  if (core?.kind !== 'primitive') return [];
  if (core.operator === 'UNION' && core.args[0]?.kind === 'set') return core.args[0].elements;
  return core.operator === '\\cup' ? core.args : [];
}
