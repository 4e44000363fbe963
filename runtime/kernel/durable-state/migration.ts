/** Decides whether a stored state fits the spec, and lets the host repair one that does not. */
import { sameValue, toTlaString, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import type { Routine, Routines } from '../activations.ts';
import type { MPCalJumpTable } from '../archetype.ts';
import { reasonOf, StoredStateError } from '../errors.ts';
import { plainStateOf, storedStateOf } from './stored-state.ts';
import type { StoredCall, StoredState } from './stored-state.ts';

export interface DurableStateOptions {
  /** Raise it when variables keep their names but change their shape or meaning. Default: 1. */
  readonly version?: number;
  /**
   * Called if the stored state does not fit the spec or has another version. Returns a state that fits. The old state
   * stays on disk until the first section commits.
   */
  readonly migrate?: (stored: StoredState, differences: readonly string[]) => StoredState;
}

/** The process that wants to resume. */
export interface Resumer {
  readonly routines: Routines;
  readonly sections: MPCalJumpTable;
  readonly self: Value;
  readonly version: number;
}

/** Marks a variable that a tail call has left behind, and that a `ref` parameter still points to. */
export const adoptedMark = '&';

/** Returns the stored state, migrated if necessary. Throws a StoredStateError. */
export function fittingState(
  stored: Value,
  resumer: Resumer,
  migrate: DurableStateOptions['migrate'],
): StoredState<Value> {
  const state = storedStateOf(stored, (value) => value);
  const differences = differencesOf(state, resumer);
  if (differences.length === 0) return state;
  const { name } = resumer.routines.main;
  const untouched = 'Nothing was changed.';
  if (migrate === undefined) {
    const remedy = `${untouched} Convert it with the option migrate, or run the program that stored it.`;
    throw new StoredStateError(`${name} cannot resume from its stored state:`, differences, remedy);
  }
  let migrated: StoredState<Value>;
  try {
    // The version is ours to set: a state that `migrate` has returned is of the present version.
    const result = { ...migrate(plainStateOf(stored), differences), version: resumer.version };
    migrated = storedStateOf(toValue(result as unknown as Plain, 'its result'), (value) => value);
  } catch (cause) {
    const remedy = `migrate failed: ${reasonOf(cause)}\n${untouched}`;
    throw new StoredStateError(`${name} cannot resume from its stored state:`, differences, remedy, {
      cause,
    });
  }
  const remaining = differencesOf(migrated, resumer);
  if (remaining.length === 0) return migrated;
  throw new StoredStateError(
    `${name} cannot resume from the state that migrate returned:`,
    remaining,
    untouched,
  );
}

function differencesOf(state: StoredState<Value>, resumer: Resumer): string[] {
  const { routines, self, version } = resumer;
  const { main, procedures } = routines;
  const differences: string[] = [];
  if (state.archetype !== main.name) return [`it was stored by the archetype ${state.archetype}`];
  if (!sameValue(state.self, self))
    differences.push(`it was stored by process ${toTlaString(state.self)}, but self is ${toTlaString(self)}`);
  if (state.version !== version)
    differences.push(`it has version ${state.version}, but the program has version ${version}`);
  differences.push(...differencesIn(main, state, main.valueParameters, resumer));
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
  return differences;
}

function differencesIn(
  { name, variables }: Routine,
  stored: Pick<StoredCall<Value>, 'label' | 'variables'>,
  optional: readonly string[],
  { sections }: Resumer,
): string[] {
  const hasLabel =
    stored.label === 'Done' || sections.some((section) => section.name === `${name}.${stored.label}`);
  const storedNames = Object.keys(stored.variables).filter((variable) => !variable.startsWith(adoptedMark));
  return [
    ...(hasLabel ? [] : [`it is at the label ${stored.label}, which ${name} lacks`]),
    ...storedNames
      .filter((variable) => !variables.includes(variable))
      .map((variable) => `it has the variable ${variable}, which ${name} lacks`),
    ...variables
      .filter((variable) => !storedNames.includes(variable) && !optional.includes(variable))
      .map((variable) => `it has no value for the variable ${variable} of ${name}`),
  ];
}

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
