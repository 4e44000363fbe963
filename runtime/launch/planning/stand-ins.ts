/**
 * A configuration uses model values for ids, but a real program has strings for them: in its settings, its lines and
 * its module. Yet some model values must stay, because the spec relies on their differing from every string. So there
 * are two kinds:
 *
 *     Servers = {s1, s2}          a *stand-in*: the program has the strings "s1" and "s2"
 *     Nil = Nil, Nobody = none    a *marker*: the program has that model value
 *
 * This file tells the two apart, and registers the stand-ins with tla/stand-ins.ts. Those strings then compare, sort
 * and print as the model values did, so the program computes what was checked. The rule is a heuristic, and the kind of
 * a name can change with the configuration. stored-ids.ts guards stored data against that.
 */
import type { MPCalArchetype } from '../../kernel/archetype.ts';
import { withConstants } from '../../kernel/setup/typed-bindings.ts';
import type { Schema } from '../../schema/index.ts';
import { abbreviate } from '../../tla/errors.ts';
import { warn } from '../../tla/hooks.ts';
import { defaultInitValue, isModelValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { modelValueNamesIn, stringsIn, withStrings } from '../../tla/leaves.ts';
import { newStandIns } from '../../tla/new-stand-ins.ts';
import type { Site } from '../../tla/site.ts';
import { setStandIns, withMixedKinds } from '../../tla/stand-ins.ts';
import type { StandIns } from '../../tla/stand-ins.ts';

type Values = Readonly<Record<string, Value>>;

/** The names of the stand-ins among the values of a configuration. */
export function standInsAmong(values: Values, { module, schemas }: MPCalArchetype): ReadonlySet<string> {
  if (Object.values(values).flatMap(modelValueNamesIn).length === 0) return new Set();
  const known = Object.entries(values).filter(([name]) => module.constantNames.includes(name));
  const scope = withConstants(module, Object.fromEntries(known));
  const ids = (module.system?.().processes ?? []).flatMap(
    ({ ids }) => unlessUnknown(() => ids?.(scope)) ?? [],
  );
  return standInsOf(values, module.constantNames, ids, () => schemas?.(scope));
}

/**
 * The rule itself, which the checker shares. A model value is a marker if it has the name of a constant, or if it only
 * occurs as the whole value of one. But it is a stand-in after all if it is part of a process's id, or of a constant
 * whose type rejects it. All other model values are stand-ins, except `defaultInitValue`.
 * @param ids Those of the processes that run.
 * @param schemas Gives the types of the program's constants, by name.
 */
export function standInsOf(
  values: Values,
  constantNames: readonly string[],
  ids: readonly Value[],
  schemas: () => Readonly<Record<string, Schema<unknown>>> | undefined,
): ReadonlySet<string> {
  const all = new Set(Object.values(values).flatMap(modelValueNamesIn));
  const typedAsStrings = Object.entries(values).flatMap(([name, value]) =>
    unlessUnknown(() => schemas()?.[name]?.accepts(value)) === false ? [value] : [],
  );
  const knownIds = new Set([...ids, ...typedAsStrings].flatMap(modelValueNamesIn));
  const wholes = Object.values(values).flatMap((value) => (isModelValue(value) ? value.name : []));
  const parts = Object.values(values).flatMap((value) =>
    isModelValue(value) ? [] : modelValueNamesIn(value),
  );
  const standsAlone = (name: string): boolean => wholes.includes(name) && !parts.includes(name);
  const isMarker = (name: string): boolean =>
    name === defaultInitValue.name ||
    (!knownIds.has(name) && (constantNames.includes(name) || standsAlone(name)));
  return new Set([...all].filter((name) => !isMarker(name)));
}

/**
 * The model values that a program has kept, and that a text of the same name therefore means. Usually there are none,
 * since its ids are strings by now. With `keepsAll`, the markers count too.
 */
export function keptAmong(values: Values, archetype: MPCalArchetype, keepsAll: boolean): ReadonlySet<string> {
  return keepsAll
    ? new Set(Object.values(values).flatMap(modelValueNamesIn))
    : standInsAmong(values, archetype);
}

/** The strings that a check had as model values, as plain data. See `StandIns`. */
export interface StandInNames {
  readonly names: readonly string[];
  readonly records: readonly string[];
}

export const noStandIns: StandInNames = { names: [], records: [] };

/**
 * Registers the stand-ins for this whole operating system process, replacing any earlier ones. Only the names that
 * occur in `values` count, and those are returned.
 */
export function adoptStandIns({ names, records }: StandInNames, values: Values): readonly string[] {
  const strings = new Set(Object.values(values).flatMap(stringsIn));
  const used = names.filter((name) => strings.has(name));
  // The check may compare a model value with anything, as in `leader = 0`, so the program may do that with a string. It
  // gets a warning only if the string is in no constant. That may be a caller's mistake, such as "0" for 0.
  const onMixedKinds: StandIns['onMixedKinds'] = (a, b, at) => {
    if (strings.has((typeof a === 'string' ? a : b) as string)) return;
    const remedy = 'If an input had the wrong kind, give it a type with @reads.';
    warn(() => `${abbreviate(a)} and ${abbreviate(b)} are of different kinds, and so unequal. ${remedy}`, at);
  };
  const standIns = { ...newStandIns(new Set(used), records), onMixedKinds, onTestForString };
  setStandIns(names.length === 0 ? undefined : standIns);
  return used;
}

/**
 * `s1 \in STRING` is false in the check, and true in the program. We only warn, because false is not always right
 * either: the configuration may have replaced STRING by a set with that model value.
 */
function onTestForString(name: string, at: Site): void {
  warn(
    () =>
      `"${name}" is in STRING, but the model value ${name} of the check is not. If the spec relies on that, test for the set of ids instead. If not, write "${name}" in the configuration.`,
    at,
  );
}

/** Replaces these model values by the strings of their names. */
export function withoutStandIns(values: Values, standIns: ReadonlySet<string>): Record<string, Value> {
  const entries = Object.entries(values);
  return Object.fromEntries(
    entries.map(([name, one]) => [name, withMixedKinds(() => withStrings(one, standIns))]),
  );
}

/** The expression may need a constant that only the settings give. The planner reports any other fault. */
function unlessUnknown<Result>(compute: () => Result): Result | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}
