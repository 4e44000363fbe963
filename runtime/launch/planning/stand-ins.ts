/**
 * A configuration's model values are of two kinds. A *stand-in*, such as `s1` in `Servers = {s1, s2}`, stands for a string
 * of the program. A *marker*, such as `Nil = Nil` or `Nobody = none`, differs from every string, and stays.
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
 * The same for a model or a program.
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
  const telling = new Set([...ids, ...typedAsStrings].flatMap(modelValueNamesIn));
  const wholes = Object.values(values).flatMap((value) => (isModelValue(value) ? value.name : []));
  const parts = Object.values(values).flatMap((value) =>
    isModelValue(value) ? [] : modelValueNamesIn(value),
  );
  const standsAlone = (name: string): boolean => wholes.includes(name) && !parts.includes(name);
  const isMarker = (name: string): boolean =>
    name === defaultInitValue.name ||
    (!telling.has(name) && (constantNames.includes(name) || standsAlone(name)));
  return new Set([...all].filter((name) => !isMarker(name)));
}

/** The model values among a program's constants for which a text stands. With `keepsAll`, the markers are among them. */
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
 * Tells the values of this process which strings among a program's constants the check had as model values. Returns the
 * names that the constants have.
 */
export function adoptStandIns({ names, records }: StandInNames, values: Values): readonly string[] {
  const strings = new Set(Object.values(values).flatMap(stringsIn));
  const used = names.filter((name) => strings.has(name));
  // A string of the constants stands for a model value. Any other may be a caller's mistake, such as "0" for 0.
  const onMixedKinds: StandIns['onMixedKinds'] = (a, b, at) => {
    if (strings.has((typeof a === 'string' ? a : b) as string)) return;
    const remedy = 'If an input had the wrong kind, give it a type with @reads.';
    warn(() => `${abbreviate(a)} and ${abbreviate(b)} are of different kinds, and so unequal. ${remedy}`, at);
  };
  const standIns = { ...newStandIns(new Set(used), records), onMixedKinds, onTestForString };
  setStandIns(names.length === 0 ? undefined : standIns);
  return used;
}

/** Neither answer is always right: the configuration may have replaced STRING by a set with that model value. */
function onTestForString(name: string, at: Site): void {
  warn(
    () =>
      `"${name}" is in STRING, but the model value ${name} of the check is not. If the spec relies on that, test for the set of ids instead. If not, write "${name}" in the configuration.`,
    at,
  );
}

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
