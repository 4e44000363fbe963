/**
 * A durable archetype may store a call in one step, and fail on it in the next, at every start from then on. A `@reads`
 * type keeps a malformed call out. Without one, the calls of the model show the form that the check has covered: if all
 * are like `[amount |-> 1]`, a call needs an `amount` that is an integer.
 */
import { emptyTuple, isRecord, isSet, isTuple, makeRecordFromObject, toTlaString } from '../../tla/index.ts';
import type { TlaSet, Value } from '../../tla/index.ts';
import { isListable } from '../../tla/value.ts';
import type { BoundProcess, Reference } from '../planning/parameters.ts';

const mostExamples = 10_000;
const samples: Readonly<Record<string, Value>> = { Nat: 0, Int: 0, STRING: '' };

/** The model's inputs for a parameter. Empty if they are unknown. */
export function examplesFor({ iface }: BoundProcess, { mapping, stream }: Reference): readonly Value[] {
  let state: Value;
  try {
    state = mapping.examples?.(iface) ?? false;
  } catch {
    // They depend on a constant that only the model has.
    return [];
  }
  // A macro of the user's usually takes its inputs from a sequence.
  if (mapping.claim !== undefined) return isTuple(state) ? [...state] : [];
  const inputs = isRecord(state) ? state.get(stream === 'call' ? 'requests' : 'inputs') : undefined;
  return (inputs !== undefined && isSet(inputs) && formsIn(inputs)) || [];
}

/** A value of each form that the set has. It may be infinite, since the run lacks the bounds. Undefined if we cannot tell. */
function formsIn(set: TlaSet): readonly Value[] | undefined {
  if (isListable(set) && set.size <= mostExamples) return [...set];
  const { constructedBy, parts } = set;
  if (Object.hasOwn(samples, constructedBy)) return [samples[constructedBy] as Value];
  if (constructedBy === 'Seq') return [emptyTuple];
  const ofParts = parts.filter(isSet).map(formsIn);
  if (!ofParts.every((forms) => forms !== undefined)) return undefined;
  if (constructedBy === '\\cup') return ofParts.flat();
  if (constructedBy === '\\') return ofParts[0];
  if (constructedBy !== ':') return undefined;
  let records: Record<string, Value>[] = [{}];
  for (const [position, forms] of ofParts.entries()) {
    const kinds = [
      ...new Map(forms.map((form) => [typeof form === 'object' ? form : typeof form, form])).values(),
    ];
    records = records.flatMap((fields) =>
      kinds.map((form) => ({ ...fields, [parts[position] as string]: form })),
    );
    if (records.length > mostExamples) return undefined;
  }
  return records.map((fields) => makeRecordFromObject(fields));
}

/** Throws unless the value has the form of an example. `parameter` is such as `ATill.api`. */
export function requireForm(value: Value, examples: readonly Value[], parameter: string): void {
  const [first] = examples;
  if (first === undefined || examples.some((example) => hasForm(value, example))) return;
  throw new TypeError(
    `the line has another form than the model's inputs, such as ${toTlaString(first)}, and the run stores data. Correct the line, or give the parameter a type: \\* @reads ${parameter}: ...`,
  );
}

/** Further fields do no harm. Model values and collections, which JSON cannot tell apart, are not compared. */
function hasForm(value: Value, example: Value): boolean {
  if (typeof example !== 'object') return typeof value === typeof example;
  if (!isRecord(example) || example.size === 0) return true;
  if (!isRecord(value)) return false;
  for (let position = 0; position < example.size; position += 1) {
    const field = value.get(example.keyAt(position));
    if (field === undefined || !hasForm(field, example.valueAt(position))) return false;
  }
  return true;
}
