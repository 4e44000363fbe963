/**
 * Decides whether a stored state fits the spec, and lets the host repair one that does not.
 *
 * A new release may rename a label or add a variable while stored archetypes are in the middle of their work. Resuming
 * such a state blindly would fail much later, or do the wrong thing. So `fittingState` lists the *differences*, such as
 * "it is at the label paid, which AOrder lacks". If there are any, it calls the host's `migrate`, and checks the result
 * in the same way. If any remain, it throws, and the disk stays as it was.
 *
 * The checker runs the same code on the states of a model, so this file takes a `Resumer` and no context. It compares
 * names, types and return points, but cannot see what a value means.
 */
import type { Schema } from '../../schema/index.ts';
import { hashInLane } from '../../tla/hash.ts';
import {
  asString,
  defaultInitValue,
  fieldOf,
  fromValue,
  isRecord,
  sameValue,
  toTlaString,
  toValue,
} from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import type { Routine as RunningRoutine } from '../evaluation/activations.ts';
import type { MPCalModule } from '../archetype.ts';
import { reasonOf, StoredStateError, synchronous } from '../errors.ts';
import { pendingInputIn, refusalOfInput } from './pending-input.ts';
import type { ReturnPoints, ReturnProblem } from './return-points.ts';
import { storedStateOf } from './stored-state.ts';
import type { StoredCall, StoredState } from './stored-state.ts';
import { Interruptible } from './tasks.ts';
import { withoutUnreadTasks } from './unread-tasks.ts';
import type { MappedParameter } from './unread-tasks.ts';

/**
 * Tells a durable archetype how to resume a state that another version of its spec has stored. See
 * docs/hosting/changing.md.
 */
export interface DurableStateOptions {
  /** Raise it when the spec changes. A node warns if it resumes another spec's state under the same one. Default: 1. */
  readonly version?: number;
  /**
   * Called if the stored state does not fit the spec or has another version. Returns a state that fits. It replaces
   * the old state as soon as the archetype runs.
   */
  readonly migrate?: (stored: StoredState, differences: readonly string[]) => StoredState;
}

type Routine = Omit<RunningRoutine, 'newFrame' | 'fieldOf'>;

/** The process that wants to resume, in a program or in a model. */
export interface Resumer {
  readonly routines: { readonly main: Routine; readonly procedures: readonly Routine[] };
  readonly sections: readonly { readonly name: string }[];
  readonly returnPoints: ReturnPoints;
  /** The resource of each `ref` parameter. They are only compared by identity. */
  readonly resources: ReadonlyMap<string, unknown>;
  readonly self: Value;
  readonly version: number;
  /** The types of variables, under names such as `ABroker.jobs`. */
  readonly schemas: Readonly<Record<string, Schema<unknown>>>;
  /** See `digestOfTypes`. */
  readonly types: string | undefined;
  readonly tasks: { named(name: string): object | undefined };
  /** The mappings of the archetype's `ref` parameters. Empty if its module does not have them. */
  readonly mappings: () => readonly MappedParameter[];
  /**
   * True for one of a node's instances. All its value parameters are stored, and an older program may meet its state
   * during a rolling upgrade.
   */
  readonly isInstance: boolean;
  /** True for a process of `run`. Like an instance, it refuses a state of a higher version. */
  readonly isLaunched?: boolean | undefined;
  /** Replaces `migratedState` in a model whose values are not those of its program. */
  readonly migratedState?: typeof migratedState | undefined;
}

/** Marks a variable that a tail call has left behind, and that a `ref` parameter still points to. */
export const adoptedMark = '&';

/**
 * A digest that changes with the types of a module's variables, and with the constants in those types. Undefined if the
 * module has no types, or does not say.
 */
export function digestOfTypes(
  { variableTypes, constantNames }: Pick<MPCalModule, 'variableTypes' | 'constantNames'>,
  constants: readonly Value[],
): string | undefined {
  if (variableTypes === undefined) return undefined;
  const hashes = variableTypes.constants.map((name) => {
    const value = constants[constantNames.indexOf(name)];
    return value === undefined ? '' : hashInLane(toTlaString(value), 0);
  });
  return [variableTypes.digest, ...hashes].join();
}

/** A state from which the archetype can resume. */
export interface FittingState {
  readonly state: StoredState<Value>;
  readonly isMigrated: boolean;
  /** One sentence for each return point that could not be verified, and for tasks that `migrate` has dropped. */
  readonly doubts: readonly string[];
  /** The tasks that `migrate` has kept, but that `state` lacks because no step can read their results. */
  readonly unreadTasks?: readonly string[];
  /** A sentence for a warning. Present if `migrate` has lowered the state's version to ours. */
  readonly downgrade?: string;
}

/**
 * True if the state must be refused because a newer program stored it. Our `migrate` might return it unchanged. It
 * would then get our version, and the newer program would convert it a second time. A host's single archetype only gets
 * a warning, because its `migrate` may have been written to convert back.
 */
export function isTooNew({ version }: StoredState<Value>, resumer: Resumer): boolean {
  return version > resumer.version && (resumer.isInstance || resumer.isLaunched === true);
}

/** Returns the stored state, migrated if necessary. Throws a StoredStateError. */
export function fittingState(
  stored: Value,
  resumer: Resumer,
  migrate: DurableStateOptions['migrate'],
): FittingState {
  const state = storedStateOf(stored, (value) => value);
  // A program does not check the types of its assignments, so it must accept whatever it stored under the same types.
  const hasSameTypes =
    resumer.types !== undefined && isRecord(stored) && stored.get('types') === resumer.types;
  const isOwn = hasSameTypes && differencesOf(state, { ...resumer, schemas: {} }).length === 0;
  const differences = isOwn ? [] : differencesOf(state, resumer);
  const doubtsOf = (fitting: StoredState<Value>): readonly string[] =>
    returnProblems(fitting, resumer, false);
  if (differences.length === 0) return { state, isMigrated: false, doubts: doubtsOf(state) };
  const { name } = resumer.routines.main;
  const untouched = 'Nothing was changed.';
  if (isTooNew(state, resumer))
    throw new StoredStateError(
      `${name} cannot resume from its stored state:`,
      differences,
      `${untouched} Run the newer program, or give this one a version above ${state.version} and migrate.`,
      { asksForMigrate: true },
    );
  if (migrate === undefined) {
    const remedy = `${untouched} Convert it with the option migrate, or run the program that stored it.`;
    throw new StoredStateError(`${name} cannot resume from its stored state:`, differences, remedy, {
      asksForMigrate: true,
    });
  }
  let migrated: StoredState<Value>;
  try {
    migrated = (resumer.migratedState ?? migratedState)(stored, resumer, (plain) =>
      migrate(plain, differences),
    );
  } catch (cause) {
    const remedy = `migrate failed: ${reasonOf(cause)}\n${untouched}`;
    throw new StoredStateError(`${name} cannot resume from its stored state:`, differences, remedy, {
      cause,
    });
  }
  migrated = withSitesOf(state, migrated, resumer);
  const remaining = differencesOf(migrated, resumer);
  // The input of a pending retry must fit now. Once the state has our version, a corrected `migrate` would not see it.
  const pending = pendingInputIn(migrated.calls);
  const task = pending && resumer.tasks.named(pending.task);
  const refusal =
    pending && refusalOfInput(pending, task instanceof Interruptible ? task.inputType : undefined);
  if (refusal !== undefined) remaining.push(refusal);
  if (remaining.length > 0)
    throw new StoredStateError(
      `${name} cannot resume from the state that migrate returned:`,
      remaining,
      untouched,
    );
  const resumed = withoutUnreadTasks(state, migrated, resumer.mappings);
  return {
    state: resumed,
    isMigrated: true,
    doubts: [...doubtsOf(migrated), ...droppedTasks(state, migrated)],
    unreadTasks: migrated.tasks.filter((each) => !resumed.tasks.includes(each)),
    ...(state.version > resumer.version && {
      downgrade: `its version ${state.version} is lowered to ${resumer.version}, so a later migrate may convert it a second time`,
    }),
  };
}

/** Hands the state to `migrate` as plain data, and reads the result. */
export function migratedState(
  stored: Value,
  { schemas, version }: Pick<Resumer, 'schemas' | 'version'>,
  migrate: (stored: StoredState) => StoredState,
): StoredState<Value> {
  // The version is ours to set: a state that `migrate` has returned is of the present version.
  const result = { ...wholeState(synchronous(migrate(plainStateOf(stored, schemas)))), version };
  return storedStateOf(toValue(result as unknown as Plain, 'its result'), (value) => value);
}

/** Names the usual mistakes of a `migrate` in the host's terms, before its result becomes a TLA+ value. */
function wholeState(result: StoredState): StoredState {
  const requireFields = (part: unknown, place: string, fields: readonly string[]): void => {
    const lacking = fields.filter((field) => (Object(part) as Record<string, unknown>)[field] === undefined);
    if (lacking.length === 0) return;
    const fault = part === undefined ? 'is undefined' : `lacks ${lacking.join(', ')}`;
    throw new TypeError(`${place} ${fault}. Return the whole state, as in { ...stored, variables }.`);
  };
  requireFields(result, 'its result', ['archetype', 'self', 'label', 'variables', 'calls', 'tasks']);
  for (const [level, call] of Object.entries(result.calls))
    requireFields(call, `calls[${level}] of its result`, ['procedure', 'label', 'variables', 'references']);
  return result;
}

/**
 * Warns if `migrate` has dropped a task but kept the label, where the process may wait for that task's result. It
 * compares the numbers of tasks, so that a renamed one does not count.
 */
function droppedTasks(before: StoredState<Value>, after: StoredState<Value>): readonly string[] {
  const [from, to] = [before, after].map((state) => (state.calls.at(-1) ?? state).label);
  return from === to && to !== 'Done' && after.tasks.length < before.tasks.length
    ? [
        `migrate has dropped a running task, but kept the label ${to}. A read of its result would block for ever`,
      ]
    : [];
}

/**
 * Carries the sites of each call over to the migrated state. A return point that `migrate` has left alone must still
 * follow its call. One that `migrate` has changed is accepted: if it does not follow the call, its sites become empty.
 */
function withSitesOf(
  before: StoredState<Value>,
  after: StoredState<Value>,
  { returnPoints, resources }: Resumer,
): StoredState<Value> {
  const returnPoint = ({ label, calls }: StoredState<Value>, level: number): string | undefined =>
    calls[level] && (calls[level - 1]?.label ?? label);
  const calls = after.calls.map((given, level): StoredCall<Value> => {
    const sites = given.sites ?? before.calls[level]?.sites;
    const call = { ...given, ...(sites && { sites }) };
    if (returnPoint(before, level) === returnPoint(after, level)) return call;
    const problem = returnPoints.problemOf(
      { ...after, calls: after.calls.with(level, call) },
      level,
      resources,
    );
    return problem === undefined ? call : { ...call, sites: [] };
  });
  return { ...after, calls };
}

/** The texts of the return points that are certainly wrong, or of those that are only doubtful. */
function returnProblems(
  state: StoredState<Value>,
  { returnPoints, resources }: Resumer,
  isCertain: ReturnProblem['isCertain'],
): readonly string[] {
  return state.calls.flatMap((_, level) => {
    const problem = returnPoints.problemOf(state, level, resources);
    return problem?.isCertain === isCertain ? [problem.text] : [];
  });
}

/**
 * The state as plain data. A variable that fits its type takes that type's form, so that an empty function is `{}` and
 * not `[]`, for example.
 */
export function plainStateOf(stored: Value, schemas: Resumer['schemas']): StoredState {
  const archetype = asString(fieldOf(stored, 'archetype'));
  return storedStateOf(stored, (value, variable, owner = archetype) => {
    const schema = schemas[`${owner}.${variable}`];
    return schema?.accepts(value) === true ? (schema.fromValue(value) as Plain) : fromValue(value);
  });
}

/** One clause for each way in which the state does not fit. Empty if it fits. */
function differencesOf(state: StoredState<Value>, resumer: Resumer): string[] {
  const { routines, self, version } = resumer;
  const { main, procedures } = routines;
  const differences: string[] = [];
  if (state.archetype !== main.name) return [`it was stored by the archetype ${state.archetype}`];
  if (!sameValue(state.self, self))
    differences.push(`it was stored by process ${toTlaString(state.self)}, but self is ${toTlaString(self)}`);
  if (state.version !== version)
    differences.push(`it has version ${state.version}, but the program has version ${version}`);
  differences.push(...differencesIn(main, state, resumer.isInstance ? [] : main.valueParameters, resumer));
  for (const call of state.calls) {
    const routine = procedures.find(({ name }) => name === call.procedure);
    if (routine === undefined)
      differences.push(`it is in the procedure ${call.procedure}, which the spec lacks`);
    else
      differences.push(
        ...differencesIn(routine, call, [], resumer),
        ...lostReferences(routine, call, state, main),
      );
  }
  if (hasNamesOfStack(state, resumer)) differences.push(...returnProblems(state, resumer, true));
  // An archetype that has finished reads no result.
  for (const name of state.label === 'Done' && state.calls.length === 0 ? [] : state.tasks)
    if (resumer.tasks.named(name) === undefined)
      differences.push(`its task ${name} was under way, but ${main.name} has no such task`);
  return differences;
}

/**
 * True if the spec still has every procedure, label and target on the stack. Otherwise the return points are not
 * checked, because the missing name is a difference already, and explains why a call is not found.
 */
function hasNamesOfStack(state: StoredState<Value>, resumer: Resumer): boolean {
  const { main, procedures } = resumer.routines;
  const routines = [
    main,
    ...state.calls.map((call) => procedures.find(({ name }) => name === call.procedure)),
  ];
  const isDeclared = (target: string): boolean => {
    const [level, name] = target.split('.');
    return (
      name === undefined ||
      name.startsWith(adoptedMark) ||
      routines[Number(level)]?.variables.includes(name) === true
    );
  };
  return state.calls.every((call, level) => {
    const routine = routines[level + 1];
    const caller = state.calls[level - 1];
    return (
      routine !== undefined &&
      hasLabel(caller?.procedure ?? main.name, (caller ?? state).label, resumer.sections) &&
      lostReferences(routine, call, state, main).length === 0 &&
      routine.references.every((name) => isDeclared(call.references[name] as string))
    );
  });
}

function hasLabel(routine: string, label: string, sections: Resumer['sections']): boolean {
  return label === 'Done' || sections.some(({ name }) => name === `${routine}.${label}`);
}

/**
 * The differences in the label and the variables of one level of the stack. The `optional` variables may be missing.
 */
function differencesIn(
  routine: Routine,
  stored: Pick<StoredCall<Value>, 'label' | 'variables'>,
  optional: readonly string[],
  { sections, schemas }: Resumer,
): string[] {
  const { name, variables } = routine;
  const storedNames = Object.keys(stored.variables).filter((variable) => !variable.startsWith(adoptedMark));
  return [
    ...(hasLabel(name, stored.label, sections)
      ? []
      : [`it is at the label ${stored.label}, which ${name} lacks`]),
    ...storedNames
      .filter((variable) => !variables.includes(variable))
      .map((variable) => `it has the variable ${variable}, which ${name} lacks`),
    ...variables
      .filter((variable) => !storedNames.includes(variable) && !optional.includes(variable))
      .map((variable) => `it has no value for the variable ${variable} of ${name}`),
    ...wrongTypes(routine, stored.variables, schemas),
  ];
}

/** Names the first wrong part of each variable. A local that has no value yet fits any type. */
function wrongTypes(
  { name, variables, valueParameters }: Routine,
  values: Readonly<Record<string, Value>>,
  schemas: Resumer['schemas'],
): string[] {
  return Object.entries(values).flatMap(([variable, value]) => {
    const isUnset = value === defaultInitValue && !valueParameters.includes(variable);
    if (isUnset || !variables.includes(variable)) return [];
    const error = schemas[`${name}.${variable}`]?.problemWith(value, variable);
    if (error === undefined) return [];
    return [`the variable ${variable}${error.path} of ${name} ${error.problem.replace(/\.$/, '')}`];
  });
}

/** The `ref` parameters of a call whose targets are missing. */
function lostReferences(
  routine: Routine,
  call: StoredCall<Value>,
  state: StoredState<Value>,
  main: Routine,
): string[] {
  const levels = [state, ...state.calls];
  const exists = (target: string): boolean => {
    const [level, variable] = target.split('.');
    if (variable === undefined) return main.references.includes(target);
    const { variables = {} } = levels[Number(level)] ?? {};
    return Object.hasOwn(variables, variable) || (level === '0' && main.valueParameters.includes(variable));
  };
  return routine.references.flatMap((name) => {
    const target = Object.hasOwn(call.references, name) ? call.references[name] : undefined;
    if (target === undefined) return [`it has no target for the parameter ${name} of ${routine.name}`];
    return exists(target)
      ? []
      : [`the parameter ${name} of ${routine.name} points to ${target}, which is gone`];
  });
}
