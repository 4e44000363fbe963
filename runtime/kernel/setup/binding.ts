/**
 * Binds a host's constants and parameters to a new context.
 *
 * A host gives them by name, as plain data. Generated code expects TLA+ values, at fixed positions and in the fields of
 * a frame, and checks nothing. So this file converts them, and reports missing and unknown names before any section
 * runs.
 */
import { lenient } from '../../option-faults.ts';
import type { Schema } from '../../schema/index.ts';
import { isValue } from '../../tla/host/refusal.ts';
import { ModelValue, TlaValueError, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import type { Frame, MPCalArchetype } from '../archetype.ts';
import type { ConstantOperator, ContextSettings, PlainOperator } from '../config.ts';
import type { DurableStore } from '../durability/durable-store.ts';
import { ContextConfigError, reasonOf } from '../errors.ts';
import { checkConstantNames } from './options.ts';
import type { Resource } from '../resource.ts';

/** `AServer.net` -> `net` */
export function shortName(qualified: string): string {
  return qualified.slice(qualified.indexOf('.') + 1);
}

function namesOrNone(names: readonly string[]): string {
  return names.length === 0 ? 'none' : names.join(', ');
}

/** Calls `bind` for each required parameter that is given. Adds the missing and the unknown ones to `problems`. */
function bindAll<T>(
  archetype: MPCalArchetype,
  what: string,
  required: readonly string[],
  given: ReadonlyMap<string, T>,
  bind: (name: string, value: T) => void,
  problems: string[],
): void {
  const names = required.map(shortName);
  for (const name of names) {
    const value = given.get(name);
    if (value === undefined) problems.push(`${what} ${name} is not bound`);
    else bind(name, value);
  }
  for (const name of given.keys()) {
    if (!names.includes(name)) {
      problems.push(`${archetype.name} has no ${what} ${name} (it has: ${namesOrNone(names)})`);
    }
  }
}

/** Converts plain data, or throws a ContextConfigError with a TlaValueError as its cause. */
export function boundValue(
  archetype: Pick<MPCalArchetype, 'name'>,
  place: string,
  given: Plain,
  schema?: Schema<unknown>,
): Value {
  try {
    return schema === undefined ? toValue(given, place) : schema.toValue(given, place);
  } catch (cause) {
    // A schema may read another constant, which may be missing or wrong.
    if (cause instanceof ContextConfigError) throw cause;
    throw new ContextConfigError(`${archetype.name}: ${reasonOf(cause)}`, { cause });
  }
}

/** Creates the archetype's frame and binds its parameters. Reports all missing and unknown parameters in one error. */
export function bindParameters(archetype: MPCalArchetype, settings: ContextSettings): Frame {
  const frame = archetype.newFrame();
  // Generated frame classes have a field per parameter, named as in the spec or as `fieldNames` says.
  const fields = frame as unknown as Record<string, unknown>;
  const problems: string[] = [];
  const bind = (name: string, value: unknown): void => {
    fields[archetype.fieldNames?.[name] ?? name] = value;
  };
  bindAll(archetype, 'reference parameter', archetype.requiredRefParams, settings.refParams, bind, problems);
  const home = settings.durableState;
  // An instance that resumes takes its value parameters from its stored state.
  const isResumingInstance = home?.instance !== undefined && home.variable.value !== false;
  const required = isResumingInstance ? [] : archetype.requiredValParams;
  bindAll(archetype, 'value parameter', required, settings.valueParams, bind, problems);
  if (problems.length > 0) throw new ContextConfigError(`${archetype.name}: ${problems.join('; ')}`);
  for (const [name, value] of settings.valueParams)
    bind(name, boundValue(archetype, `the parameter ${name}`, value));
  return frame;
}

/**
 * Orders the module's constants as generated code expects. Unknown constants are allowed, because one configuration may
 * serve several archetypes.
 */
export function bindConstants(
  archetype: MPCalArchetype,
  settings: ContextSettings,
): { readonly constants: readonly Value[]; readonly constantOperators: readonly ConstantOperator[] } {
  const { module, optionalConstantNames = module.optionalConstantNames } = archetype;
  const operators: ReadonlyMap<string, PlainOperator> =
    module.defaultOperators === undefined
      ? settings.constantOperators
      : new Map([...Object.entries(module.defaultOperators), ...settings.constantOperators]);
  const missing = [
    ...module.constantNames.filter((name) => !settings.constants.has(name)),
    ...module.constantOperatorNames.filter((name) => !operators.has(name)),
  ].filter((name) => optionalConstantNames?.includes(name) !== true);
  checkSpelling(archetype, settings, missing);
  if (missing.length > 0) throw missingConstants(archetype, missing);
  // An optional constant that is not given leaves a hole, which this archetype never reads.
  const constants = module.constantNames.map((name) => {
    if (!settings.constants.has(name)) return undefined;
    return boundValue(archetype, `the constant ${name}`, settings.constants.get(name) as Plain);
  });
  const constantOperators = module.constantOperatorNames.map((name) =>
    operators.has(name) ? bindOperator(archetype, name, operators.get(name)) : undefined,
  );
  return { constants: constants as Value[], constantOperators: constantOperators as ConstantOperator[] };
}

/**
 * Looks for unknown names that resemble a constant without a value. Such a name is an error if the archetype needs that
 * constant, or would silently take its default. Otherwise it gets a warning.
 */
function checkSpelling(
  { name, module }: MPCalArchetype,
  settings: ContextSettings,
  missing: readonly string[],
): void {
  const { constants, constantOperators, scheduler } = settings;
  const declared = [...module.constantNames, ...module.constantOperatorNames];
  const open = declared.filter((one) => !constants.has(one) && !constantOperators.has(one));
  const hasUnknownNames = declared.length - open.length !== constants.size + constantOperators.size;
  if (open.length === 0 || !hasUnknownNames) return;
  const unknown = [...constants, ...constantOperators].filter(([one]) => !declared.includes(one));
  const isVital = (one: string): boolean =>
    missing.includes(one) || module.defaultOperators?.[one] !== undefined;
  const rules = Object.fromEntries(open.map((one) => [one, { isVital: isVital(one) }]));
  checkConstantNames(name, Object.fromEntries<unknown>(unknown), rules, lenient, scheduler?.environment);
}

export function missingConstants(
  { name, module }: MPCalArchetype,
  missing: readonly string[],
): ContextConfigError {
  return new ContextConfigError(
    `${name}: no value for constant ${missing.join(', ')} of ${module.name}: give it in the option constants, or with defineConstantValue or defineConstantOperator`,
  );
}

/** Wraps a host's function for a constant operator. The wrapper checks each result, and converts plain data. */
export function bindOperator(
  archetype: Pick<MPCalArchetype, 'name'>,
  name: string,
  operator: PlainOperator | undefined,
): ConstantOperator {
  if (typeof operator !== 'function')
    throw new ContextConfigError(
      `${archetype.name}: the constant ${name} has parameters, so give it a function`,
    );
  return (...args) => {
    try {
      const result = operator(...args);
      // toValue knows the model values that a program has as strings.
      return isValue(result) && !(result instanceof ModelValue) ? result : toValue(result);
    } catch (cause) {
      if (!(cause instanceof TlaValueError)) throw cause;
      throw new TlaValueError(`the constant operator ${name}`, cause.path, cause.problem);
    }
  };
}

/**
 * Picks a context's store: the given one, or else that of its first durable resource. Throws if a resource uses a
 * different database, because a crash could then keep only half of a section.
 */
export function bindStore(
  archetype: MPCalArchetype,
  given: DurableStore | undefined,
  resources: Iterable<readonly [name: string, resource: Resource]>,
): DurableStore | undefined {
  let store = given;
  for (const [name, resource] of resources) {
    for (const { durableStorage, dependsOnStores } of durableResources(resource)) {
      store ??= dependsOnStores?.find(({ storage }) => storage === durableStorage);
      if (store === undefined || store.storage === durableStorage) continue;
      const other = given === undefined ? 'another durable resource of the context' : 'withDurability';
      throw new ContextConfigError(
        `${archetype.name}: ${name} was opened in another database than ${other}; open all durable resources of a context in one store`,
      );
    }
  }
  return store;
}

/** The resource and its inner resources, as far as they are durable. */
export function* durableResources(resource: Resource): Generator<Resource> {
  if (resource.durableStorage !== undefined) yield resource;
  for (const inner of resource.innerResources()) yield* durableResources(inner);
}
