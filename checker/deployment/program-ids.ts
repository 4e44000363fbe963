/**
 * A model has the id `a1` as a model value, and the program of a file of settings has the string `"a1"`. So a function on
 * ids would reach `migrate` as a Map in the check, but as an object in the run. This file gives it the program's data.
 */
import { recordsWithStandIns, variableTypesOf } from '../../compiler/internals.ts';
import { digestOfTypes, migratedState } from '../../runtime/kernel/durable-state/migration.ts';
import type { Resumer } from '../../runtime/kernel/durable-state/migration.ts';
import type { StoredState } from '../../runtime/kernel/index.ts';
import * as builders from '../../runtime/schema/builders.ts';
import { atFirstUse } from '../../runtime/schema/simple-types.ts';
import type { LateSet } from '../../runtime/schema/simple-types.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { modelValueNamesIn, withStrings } from '../../runtime/tla/leaves.ts';
import { newStandIns } from '../../runtime/tla/new-stand-ins.ts';
import { setStandIns } from '../../runtime/tla/stand-ins.ts';
import type { StandIns } from '../../runtime/tla/stand-ins.ts';
import type { SlotValues } from '../model/internals.ts';
import { TypeChecks } from '../model/machine/type-checks.ts';
import { constantsOf, schemasOf, standInsIn } from '../model/program-constants.ts';
import { taskName } from './processes.ts';
import type { Process } from './processes.ts';
import type { Release } from './release.ts';

/** The `migratedState` of a process, with the ids that `run` has. Undefined for a check without settings. */
export function migrationAsInRun(
  earlier: Release,
  later: Release,
  [from, to]: readonly [Process, Process],
): Resumer['migratedState'] {
  if (later.model.lowered.settings === undefined) return undefined;
  const releases = [earlier, later];
  const names = stringsInRun(earlier, later);
  const records = releases.flatMap(({ model }) => recordsWithStandIns(model.lowered.bound.spec, names));
  const standIns = newStandIns(names, records);
  const schemas = schemasOf(later.model, buildersWith(standIns));
  const tasks = [...taskNames(earlier, from, names), ...taskNames(later, to, names)];
  const inProgram = new Map(tasks);
  const inModel = new Map(tasks.map(([ofModel, ofProgram]) => [ofProgram, ofModel]));
  return (stored, { version }, migrate) => {
    const previous = setStandIns(standIns);
    try {
      const state = migratedState(withStrings(stored, names), { schemas, version }, (plain) =>
        migrate(withTaskNames(plain, inProgram)),
      );
      return withTaskNames(stateAsChecked(state, standIns), inModel);
    } finally {
      setStandIns(previous);
    }
  };
}

/**
 * The types by which `run` judges a stored state. A model lets the `none` of `Nobody = none` pass as a string, but a run
 * keeps that model value, and refuses it. Undefined for a check without settings, or a spec without types.
 */
export function typesAsInRun(
  earlier: Release,
  later: Release,
): Pick<Resumer, 'schemas' | 'types'> | undefined {
  const { lowered, parts, engine } = later.model;
  const { typeSets } = parts.program;
  if (lowered.settings === undefined || typeSets === undefined) return undefined;
  const given = lowered.settings.constants.flatMap(({ name }) =>
    [earlier, later].flatMap((release) => constantsOf(release.model)[name] ?? []),
  );
  const replaced = new Set([...stringsInRun(earlier, later), ...given.flatMap(modelValueNamesIn)]);
  const { schemas } = new TypeChecks(engine.machine, typeSets, ({ name }) => replaced.has(name));
  return { schemas, types: typesDigestOf(later) };
}

/** A program stores this with each state, and takes that state back untested while it stays the same. */
export function typesDigestOf(release: Release): string | undefined {
  const variableTypes = variableTypesOf(release.model.lowered.bound.spec);
  const constants = constantsOf(release.model);
  return digestOfTypes(
    { ...(variableTypes && { variableTypes }), constantNames: Object.keys(constants) },
    Object.values(constants),
  );
}

/** The constants whose ids the settings replace. The check cannot know the kind of the real ones. */
export function replacedIds(release: Release): readonly string[] {
  const values = constantsOf(release.model);
  const names = standInsOfRelease(release);
  const hasIds = (value: Value | undefined): boolean =>
    value !== undefined && modelValueNamesIn(value).some((name) => names.includes(name));
  return (
    release.model.lowered.settings?.constants.flatMap(({ name }) => (hasIds(values[name]) ? name : [])) ?? []
  );
}

/** The names of the model values that a run has as strings. */
function stringsInRun(earlier: Release, later: Release): ReadonlySet<string> {
  const keepsAll = later.model.lowered.settings?.keepsModelValues === true;
  return new Set(keepsAll ? [] : [earlier, later].flatMap(standInsOfRelease));
}

function standInsOfRelease({ model, processes }: Release): readonly string[] {
  const ids = processes.flatMap(({ node, self }) => (node === undefined ? [] : [self]));
  return [...standInsIn(model, ids)];
}

/** The sets and tests inside a type come from the model, but its schemas must judge the program's values. */
function buildersWith(standIns: StandIns): typeof builders {
  const inProgram = (domain: LateSet | undefined): LateSet | undefined =>
    domain === undefined ? undefined : () => withStrings(atFirstUse(domain)(), standIns.names);
  const where: typeof builders.where = (base, test, name) =>
    builders.where(base, (value) => test(standIns.asChecked(value)), name);
  return {
    ...builders,
    where,
    within(base, late, name = 'its set') {
      const set = atFirstUse(late);
      return where(base, (value) => set().has(value), name);
    },
    object: (key, result, domain) => builders.object(key, result, inProgram(domain)),
    map: (key, result, domain) => builders.map(key, result, inProgram(domain)),
  };
}

/** For example, the model's task `pay[a1]` is the program's `pay["a1"]`. */
function taskNames(
  { initial }: Release,
  process: Process,
  names: ReadonlySet<string>,
): readonly (readonly [ofModel: string, ofProgram: string])[] {
  return Array.from(process.tasksIn(initial[0] as SlotValues), ([name, { parameter, indices }]) => {
    const indicesInProgram = indices.map((index) => withStrings(index, names));
    return [name, taskName(parameter, indicesInProgram)];
  });
}

function withTaskNames<Data>(
  state: StoredState<Data>,
  names: ReadonlyMap<string, string>,
): StoredState<Data> {
  return { ...state, tasks: state.tasks.map((name) => names.get(name) ?? name) };
}

/** Converts only the values, since a label or a variable may have the name of an id. */
function stateAsChecked(state: StoredState<Value>, standIns: StandIns): StoredState<Value> {
  const checked = (variables: Readonly<Record<string, Value>>): Record<string, Value> =>
    Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, standIns.asChecked(value)]));
  return {
    ...state,
    self: standIns.asChecked(state.self),
    variables: checked(state.variables),
    calls: state.calls.map((call) => ({ ...call, variables: checked(call.variables) })),
  };
}
