/**
 * Gives the spec the data that a program had stored before its logs begin.
 *
 * A program stores a label, variables by name, and the plain values of its resources. The spec has slots, and a mapping
 * macro may keep a value in any form. The translation works for the forms that it knows. For any other, it returns
 * false or undefined, and the report says that the data could not be used.
 */
import type { StoredState } from '../../../runtime/kernel/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import {
  domain,
  elements,
  except,
  exceptPath,
  isFunctionLike,
  isRecord,
  isTuple,
  toTlaString,
} from '../../../runtime/tla/index.ts';
import type { ProcessPlace } from '../../model/internals.ts';
import { setFrames } from '../../model/machine/frames.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import type { LogPlace, LoggedAccess } from '../logs/log.ts';
import { Digest, LogProblem, splitName } from '../logs/log.ts';
import { elementOf } from '../replay/locals.ts';
import type { SharedVariable } from '../binding/process-variables.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';

/** A process of a spec, and the log that has its state. */
export interface ProcessToRestore {
  readonly spec: LoggedSpec;
  readonly replayer: EventReplayer;
  readonly process: number;
  readonly place: LogPlace;
  /** True if its events use this element of a variable, and no others do. */
  usesAlone(slot: number, index: Value): boolean;
}

/** The library's macros whose variable is the stored value itself. */
export const plainMacros = ['Persistent', 'SharedVariable'];

/**
 * Sets the label, the variables, the stack and the tasks of a process. Returns false if the spec cannot express all of
 * that. Throws LogProblem for a name that the spec lacks.
 */
export function restoreProcess(state: Value[], stored: StoredState<Value>, owner: ProcessToRestore): boolean {
  const { spec, process } = owner;
  const { layout, population } = spec;
  // A tail call has left a variable behind, and the spec's stack has no frame for it.
  if (stored.calls.some(({ variables }) => Object.keys(variables).some((name) => name.startsWith('&'))))
    return false;
  const lacking = setFrames(state, layout, population.places[process] as ProcessPlace, stored);
  if (lacking !== undefined) throw unknown(lacking, owner);
  return restoreTasks(state, stored.tasks, owner);
}

/** Sets parameters and locals of an archetype or a procedure. Throws LogProblem. */
export function setVariables(
  state: Value[],
  routine: string,
  values: readonly (readonly [name: string, value: Value])[],
  owner: ProcessToRestore,
): void {
  for (const [name, value] of values) {
    const variable = owner.replayer.variables[owner.process]?.get(`${routine}.${name}`);
    if (variable === undefined || variable.kind === 'shared')
      throw unknown(`the variable ${routine}.${name}`, owner);
    state[variable.slot] = value;
  }
}

/** The value of a variable whose durable resource was opened as `found` says. Undefined if the spec models it otherwise. */
export function withFound(
  whole: Value,
  { macro }: SharedVariable,
  { indices, value }: LoggedAccess,
): Value | undefined {
  const old = elementOf(whole, indices);
  if (old === undefined || value instanceof Digest) return undefined;
  const stored = storedForm(macro, old, value);
  if (stored === undefined) return undefined;
  return indices.length === 0 ? stored : exceptPath(whole, indices, () => stored);
}

/** The macro's state for the value of its resource. A log's value is a record with `entries` and `dropped`. */
function storedForm(macro: SharedVariable['macro'], old: Value, value: Value): Value | undefined {
  if (macro === undefined || plainMacros.includes(macro.name)) return value;
  const [entries, dropped] = ['entries', 'dropped'].map((field) => elementOf(value, [field]));
  const isLog = entries !== undefined && dropped !== undefined;
  // A macro of the user's whose read gives its whole state has the resource's value as that.
  const [first] = macro.read;
  if (first?.kind === 'yield' && first.value.kind === 'special' && first.value.name === 'variable')
    return isLog && isTuple(old) ? entries : value;
  if (macro.name !== 'PersistentLog' || !isLog || !isRecord(old)) return undefined;
  return except(except(old, 'entries', entries), 'dropped', dropped);
}

/** Interrupts the named tasks, and makes the process's others idle. Returns false if the macro Task lacks one of them. */
function restoreTasks(state: Value[], names: readonly string[], owner: ProcessToRestore): boolean {
  const missing = new Set(names);
  const restored = (value: Value, name: string, isOwn: (key: Value) => boolean): Value => {
    if (isRecord(value) && value.get('results') !== undefined)
      return except(value, 'status', missing.delete(name) ? 'interrupted' : 'idle');
    let whole = value;
    for (const key of isFunctionLike(value) ? elements(domain(value)) : []) {
      const element = `${name}[${toTlaString(key)}]`;
      if (isOwn(key) || names.some((each) => each.startsWith(element)))
        whole = except(
          whole,
          key,
          restored(elementOf(value, [key]) as Value, element, () => true),
        );
    }
    return whole;
  };
  for (const [name, variable] of owner.replayer.variables[owner.process] ?? []) {
    if (variable.kind !== 'shared' || variable.macro?.name !== 'Task') continue;
    const { slot } = variable;
    state[slot] = restored(state[slot] as Value, splitName(name)[1], (key) => owner.usesAlone(slot, key));
  }
  return missing.size === 0;
}

function unknown(what: string, { spec, place }: ProcessToRestore): LogProblem {
  return new LogProblem(
    place,
    `The log begins with ${what}, which ${spec.name} does not have. Check that the program was built from this version of the spec.`,
  );
}
