/**
 * Decides, field by field, whether a migrated input contradicts the state around it.
 *
 * An input can differ from the one that the new spec would pass for two reasons. If `migrate` has converted the variable
 * that a field was made from, the field must follow. If the spec has changed, as with a new price, a repeated call rightly
 * keeps the old value, in whatever unit, and no model says what that is. One release may do both.
 */
import { defaultInitValue, isRecord, isTuple, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { Frames } from '../model/machine/frames.ts';
import { fieldsOf } from './processes.ts';

/** The texts of the values inside records and sequences, by paths such as `.items[1].cents`. */
type Leaves = ReadonlyMap<string, string>;

/** Why a value differs between two releases: the spec computes it differently, `migrate` has converted its source, or both. */
type Cause = 'spec' | 'migrate' | 'both';

/** A change that `migrate` makes to a variable, or to a field of one. */
export interface Change {
  readonly path: string;
  readonly from: string;
  readonly to: string;
}

/** The new spec's counterpart of a step that made an input. */
export interface NewForms {
  /** Its inputs from the migrated state. There is at least one. */
  readonly inputs: readonly Value[];
  /** Its inputs if `migrate` had kept the values of the variables. */
  readonly withoutMigrate: readonly Value[];
  /** The changes to the state after the earlier step. That step may have set the variable that it passed. */
  readonly changes: readonly Change[];
}

/** The changes to the variables of the archetype and of its procedures, except `Retry`. */
export function changesBetween(stored: Frames, migrated: Frames): readonly Change[] {
  const after = variablesIn(migrated);
  return [...variablesIn(stored)].flatMap(([path, from]) => {
    const to = after.get(path) ?? from;
    return to === from ? [] : { path, from, to };
  });
}

/** A change to a value that the input holds too. */
export function changeOfCopy(input: Value, changes: readonly Change[]): Change | undefined {
  const values = new Set(leavesOf(input).values());
  return changes.find(({ from }) => values.has(from));
}

/**
 * The reason why the new spec passes `form` instead of `stored`. It is 'spec' if any field differs for that reason alone,
 * since converting the amount does not excuse another payee.
 */
export function causeOfForm(form: Value, stored: Value, forms: NewForms): Cause {
  const earlier = leavesOf(stored);
  const leaves = leavesOf(form);
  const causes: Cause[] = [];
  for (const [path, text] of leaves)
    if (text !== earlier.get(path)) causes.push(causeOf(path, stored, forms));
  // Beside a new field, a lost one counts as renamed.
  if ([...leaves.keys()].every((path) => earlier.has(path)))
    for (const path of earlier.keys())
      if (!leaves.has(path)) causes.push(textsAt(path, forms.withoutMigrate).length > 0 ? 'migrate' : 'spec');
  if (causes.includes('spec')) return 'spec';
  return causes.includes('both') ? 'both' : 'migrate';
}

/** True if `migrate` cannot be right to turn `stored` into `input`. `all` has the forms of each step that makes `stored`. */
export function contradicts(input: Value, stored: Value, all: readonly NewForms[]): boolean {
  const expected = all.flatMap(({ inputs }) => inputs);
  if (!expected.some((each) => hasSameFields(each, input))) return true;
  const earlier = leavesOf(stored);
  const leaves = leavesOf(input);
  const hasLostField = [...earlier.keys()].some((path) => !leaves.has(path));
  return [...leaves].some(([path, text]) => {
    if (textsAt(path, expected).includes(text)) return false;
    // A new field has no earlier value to keep, unless it replaces another.
    if (!earlier.has(path) && !hasLostField) return true;
    if (all.every((forms) => isUnaffected(path, stored, forms)) && !hasChangeTo(text, earlier.get(path), all))
      return true;
    const causes = all.map((forms) => causeOf(path, stored, forms));
    return causes.includes('migrate') || (causes.includes('both') && text === earlier.get(path));
  });
}

/** True if the new spec passes the stored value of a field, so that nothing calls for another. */
function isUnaffected(path: string, stored: Value, { inputs }: NewForms): boolean {
  const earlier = leavesOf(stored).get(path);
  return inputs.every((input) => leavesOf(input).get(path) === earlier);
}

/** True if `migrate` makes this change to some variable. A model may set that from the same small constant in both releases. */
function hasChangeTo(text: string, earlier: string | undefined, all: readonly NewForms[]): boolean {
  return all.some(({ changes }) => changes.some(({ from, to }) => from === earlier && to === text));
}

/** The reason for any difference between a field of `stored` and that of its new forms. */
function causeOf(path: string, stored: Value, forms: NewForms): Cause {
  const earlier = leavesOf(stored).get(path);
  const expected = textsAt(path, forms.inputs);
  if (forms.changes.some(({ from, to }) => from === earlier && expected.includes(to))) return 'migrate';
  // The step cannot be taken without a renamed variable, so we do not know whether its formula has changed.
  if (forms.withoutMigrate.length === 0) return 'both';
  const asStored = textsAt(path, forms.withoutMigrate);
  if (expected.every((text) => asStored.includes(text))) return 'spec';
  const known = asStored.filter((text) => text !== toTlaString(defaultInitValue));
  const isOfRenamedVariable = known.length === 0;
  const isFormulaKept = known.some((text) => [...leavesOf(stored).values()].includes(text));
  return isOfRenamedVariable || isFormulaKept ? 'migrate' : 'both';
}

function hasSameFields(one: Value, other: Value): boolean {
  if (!isRecord(one) || !isRecord(other)) return typeof one === typeof other;
  const fields = Object.entries(fieldsOf(one));
  const others = fieldsOf(other);
  return (
    fields.length === Object.keys(others).length &&
    fields.every(([name, value]) => name in others && hasSameFields(value, others[name] as Value))
  );
}

function textsAt(path: string, inputs: readonly Value[]): readonly string[] {
  return inputs.flatMap((input) => leavesOf(input).get(path) ?? []);
}

function variablesIn({ variables, calls }: Frames): Leaves {
  const named = Object.entries(variables);
  for (const call of calls.filter(({ procedure }) => procedure !== 'Retry'))
    for (const [name, value] of Object.entries(call.variables))
      named.push([`${call.procedure}.${name}`, value]);
  return new Map(named.flatMap(([name, value]) => [...leavesOf(value, name)]));
}

function leavesOf(value: Value, path = ''): Leaves {
  if (isTuple(value) && value.length > 0)
    return new Map([...value].flatMap((item, position) => [...leavesOf(item, `${path}[${position + 1}]`)]));
  if (!isRecord(value)) return new Map([[path, toTlaString(value)]]);
  const fields = Object.entries(fieldsOf(value));
  return new Map(fields.flatMap(([name, field]) => [...leavesOf(field, `${path}.${name}`)]));
}
