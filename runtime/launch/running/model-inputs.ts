/**
 * Without a `@reads` type, only the model's own inputs say what a line should look like. For the instance argument
 * `NewEndpoint([op: {Get}, count: 1..2], 2)`, those are two records. We learn two things from them:
 *
 * - The text `"Get"` under `op` means the marker `Get`, and not a string (json-reader.ts).
 * - A line with `counts` but no `count` is probably misspelt, and gets a warning.
 *
 * They are only examples. A model often has `1` where the program has a whole document, so they never restrict the form
 * of a line.
 */
import { isNearMiss } from '../../../catalogue/near-misses.ts';
import {
  asSet,
  emptyTuple,
  isFunctionLike,
  isRecord,
  isSet,
  isTuple,
  makeRecordFromObject,
} from '../../tla/index.ts';
import type { TlaRecord, TlaSet, Value } from '../../tla/index.ts';
import { entriesOf } from '../../tla/leaves.ts';
import { isListable } from '../../tla/value.ts';
import type { BoundProcess, Reference } from '../planning/parameters.ts';

const mostExamples = 10_000;
/** One element of each infinite built-in set. */
const samples: Readonly<Record<string, Value>> = { Nat: 0, Int: 0, STRING: '' };

/** The initial state of a parameter's model, if the module has it. See `CompiledMapping.examples`. */
function modelStateOf({ iface }: BoundProcess, { mapping }: Reference): Value | undefined {
  try {
    return mapping.examples?.(iface);
  } catch {
    // It depends on a constant that only the model has.
    return undefined;
  }
}

/** The ids of a failure detector's model. Empty if they are unknown. */
export function watchedIdsOf(process: BoundProcess, reference: Reference): readonly Value[] {
  return entriesOf(modelStateOf(process, reference) ?? false).map(([id]) => id);
}

/** The mailboxes that a process without `elements` may read. Undefined if they are unknown or too many. */
export function mailboxIdsOf(process: BoundProcess, reference: Reference): readonly Value[] | undefined {
  const state = modelStateOf(process, reference) ?? false;
  if (isSet(state)) return [...state].flatMap((ids) => [...asSet(ids)]);
  return isFunctionLike(state) && isListable(state) && state.size <= mostExamples
    ? entriesOf(state).map(([id]) => id)
    : undefined;
}

/** The model's inputs for a parameter. Empty if they are unknown. */
export function examplesFor(process: BoundProcess, reference: Reference): readonly Value[] {
  const { mapping, stream } = reference;
  const state = modelStateOf(process, reference) ?? false;
  // A macro of the user's usually takes its inputs from a sequence.
  if (mapping.claim !== undefined) return isTuple(state) ? [...state] : [];
  const inputs = isRecord(state) ? state.get(stream === 'call' ? 'requests' : 'inputs') : undefined;
  if (inputs === undefined || !isSet(inputs)) return [];
  return formsIn(inputs) ?? [];
}

/**
 * A value of each form that the set has, or undefined if we cannot tell. A run lacks the model's bounds, so the set may
 * be infinite. We then sample it by its structure: `[key: STRING, n: Nat]` gives `[key |-> "", n |-> 0]`.
 */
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
  // This is a set of records, whose `parts` begin with the names of the fields.
  let records: Record<string, Value>[] = [{}];
  for (const [position, forms] of ofParts.entries()) {
    // One integer, one string and one Boolean are enough, and keep the product small.
    const byKind = new Map(forms.map((form) => [typeof form === 'object' ? form : typeof form, form]));
    const kinds = [...byKind.values()];
    records = records.flatMap((fields) =>
      kinds.map((form) => ({ ...fields, [parts[position] as string]: form })),
    );
    if (records.length > mostExamples) return undefined;
  }
  return records.map((fields) => makeRecordFromObject(fields));
}

/**
 * A warning if the value lacks a field that all examples have, and has a similar one, at any depth. The look-ahead
 * misses that mistake if the archetype only passes the line on. It is no refusal, because the line may be right, as
 * with `keys` where the model has only `key`.
 */
export function misspellingIn(value: Value, examples: readonly Value[]): string | undefined {
  const [first] = examples;
  if (first === undefined || !isRecord(first) || !isRecord(value)) return undefined;
  for (const field of fieldsOf(first)) {
    const given = value.get(field);
    if (given !== undefined && !isRecord(given)) continue;
    const parts = examples.map((example) => (isRecord(example) ? example.get(field) : undefined));
    if (!parts.every((part) => part !== undefined)) continue;
    if (given !== undefined) {
      const inner = misspellingIn(given, parts);
      if (inner !== undefined) return inner;
      continue;
    }
    const isKnown = (name: string): boolean =>
      examples.some((example) => isRecord(example) && example.get(name) !== undefined);
    const typo = fieldsOf(value).find((name) => isNearMiss(name, field) && !isKnown(name));
    if (typo !== undefined)
      return `the line has the field ${typo}, where all inputs of the model have ${field}. Correct the line, or give the parameter a type with @reads.`;
  }
  return undefined;
}

function fieldsOf(record: TlaRecord): string[] {
  return Array.from({ length: record.size }, (_, position) => record.keyAt(position) as string);
}
