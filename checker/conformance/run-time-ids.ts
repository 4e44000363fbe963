import type { Core, LoweredSpec } from '../../compiler/internals.ts';
import { Source } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { TlaSet, makeSet, toTlaString } from '../../runtime/tla/index.ts';
import { suggestion } from '../config/assumptions.ts';
import type { SpecToCompile } from './logged-spec.ts';
import { SpecCompiler } from './logged-spec.ts';
import { LogProblem } from './logs/log.ts';
import { shortened } from './report/reasons.ts';

/** A declaration of processes whose ids are a constant or a definition: `process (Client \in Clients)`. */
export interface NamedIds {
  readonly name: string;
  readonly isSet: boolean;
  /** The name of the declaration, then that of its archetype if it has one. */
  readonly owners: readonly string[];
  readonly labels: readonly string[];
}

/** The ids that a kind of log has. */
export interface IdSource {
  /** The ids that the logs give to a constant, each once. */
  idsOf(name: string, declarations: readonly NamedIds[], spec: LoweredSpec): readonly Value[];
  /** True if the configured ids only stand in for those that the program chose. */
  areStandIns(configured: readonly Value[], logged: readonly Value[]): boolean;
  /** True for the ids of a node's instances. They replace whatever the spec or the configuration says. */
  areInstances?(declaration: NamedIds): boolean;
}

export interface LoggedIds {
  readonly spec: SpecToCompile;
  /** The constants that were set. */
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
  const declarations = namedIdsOf(written);
  const constants = written.constants.filter(({ arity }) => arity === 0).map(({ name }) => name);
  const known = [...constants, ...declarations.map(({ name }) => name)];
  const taken = new Map<string, Value>();
  const ofInstances = declarations.filter((each) => source.areInstances?.(each)).map(({ name }) => name);
  for (const name of new Set([...wanted, ...ofInstances, ...constants])) {
    const isWanted = wanted.includes(name);
    if (!known.includes(name) && !written.operators.some(({ symbol }) => symbol.name === name))
      throw new LogProblem('--ids', `The spec has no constant ${name}. ${suggestion(name, known)}`);
    const declaration = declarations.find((each) => each.name === name);
    const configured = config.values.find((each) => each.name.text === name)?.value;
    const isReplaced = config.replacements.some((each) => each.name.text === name);
    const isForced = isWanted || ofInstances.includes(name);
    if (!isForced && (isReplaced || (configured !== undefined && declaration === undefined))) continue;
    const ids = source.idsOf(name, declarations, written);
    const isSet = declaration?.isSet ?? true;
    if (ids.length === 0 || (!isSet && ids.length > 1)) {
      if (!isWanted) continue;
      throw new LogProblem('--ids', `The logs have ${ids.length} ids for ${name}. Set it with --const.`);
    }
    const given = isSet && configured instanceof TlaSet ? [...configured] : [configured as Value];
    if (isForced || configured === undefined || source.areStandIns(given, ids))
      taken.set(name, isSet ? makeSet([...ids]) : (ids[0] as Value));
  }
  if (taken.size === 0) return undefined;
  const span = { source: new Source('the logs', ''), start: 0, end: 0 };
  const values = [
    ...config.values.filter(({ name }) => !taken.has(name.text)),
    ...[...taken].map(([text, value]) => ({ name: { text, span }, value, module: undefined, span })),
  ];
  const replacements = config.replacements.filter(({ name }) => !taken.has(name.text));
  const texts = [...taken].map(([name, value]) => `${name} = ${shortened(toTlaString(value))}`);
  return {
    spec: { ...spec, config: { ...config, values, replacements } },
    taken,
    note: `Ids from the logs: ${texts.join(', ')}.`,
  };
}

function namedIdsOf({ algorithm }: LoweredSpec): readonly NamedIds[] {
  return [...(algorithm?.processes ?? []), ...(algorithm?.instances ?? [])].flatMap((declaration) => {
    const name = nameIn(declaration.id);
    const body =
      'archetype' in declaration
        ? algorithm?.archetypes.find((archetype) => archetype.name === declaration.archetype)
        : declaration;
    if (name === undefined || body === undefined) return [];
    const labels = body.sections.map(({ label }) => label);
    return [{ name, isSet: declaration.relation !== '=', owners: [declaration.name, body.name], labels }];
  });
}
