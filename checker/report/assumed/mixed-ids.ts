/**
 * A model value may be compared with anything, so `holder = 0` works in a model with `Users = {u1, u2}`. A host program
 * passes strings as ids, and fails as soon as it compares "ann" with 0. Only `run` lets a string act as the model value did.
 *
 * The rule looks for a variable, or a field of one, that holds an id in some state and a number in another. It doubts
 * nothing, because the check does not know whether a host will run the spec.
 */
import { hasBehaviour } from '../../../compiler/internals.ts';
import { TlaRecord, TlaTuple, isFunctionLike, isModelValue, sameValue } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { entriesOf } from '../../../runtime/tla/leaves.ts';
import { isListable } from '../../../runtime/tla/value.ts';
import { standInsIn } from '../../model/program-constants.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

/** A larger table would take longer to read in each state than the whole check. */
const MOST_ENTRIES = 50;

export function mixedIdNotes(program: CheckedProgram): readonly Note[] {
  const { model } = program;
  // The settings are those of `run`.
  if (model.lowered.settings !== undefined) return [];
  const ids = standInsIn(
    model,
    model.processes.map(({ self }) => self ?? false),
  );
  if (ids.size === 0) return [];
  const numbers = new Map<string, number>();
  const placesWithId = new Set<string>();
  const states = program.firstStates();
  for (const [slot, variable] of slotsOfProgram(program)) {
    const values = states.map(({ values }) => values[slot] as Value);
    const changed = values.filter((value, at) => at === 0 || !sameValue(value, values[at - 1] as Value));
    for (const [place, value] of changed.flatMap((one) => placesIn(one, variable))) {
      if (typeof value === 'number') numbers.set(place, value);
      else if (isModelValue(value) && ids.has(value.name)) placesWithId.add(place);
    }
  }
  const place = [...placesWithId].find((one) => numbers.has(one));
  if (place === undefined) return [];
  const text = `Assumed: ids are model values, because ${place} holds both an id and the number ${numbers.get(place)}. A host program whose ids are strings fails if it compares the two, although mpcal-ts run does not. For "nobody", use a model value such as Nil`;
  return [note('host', text)];
}

/** The slots of the archetypes' locals and of their plain variables, each with the name of its variable. */
function slotsOfProgram(program: CheckedProgram): readonly (readonly [slot: number, variable: string])[] {
  const { slots, spec } = program.model;
  const locals = spec.layout.declarations
    .flatMap(({ instance, body }) => (instance === undefined ? [] : body.variables))
    .map(({ symbol }) => spec.layout.bySymbol.get(symbol));
  const shared = program.parameters
    .filter(({ model }) => model === undefined || hasBehaviour(model, 'holdsValue'))
    .map(({ variable }) => variable);
  const names = new Set([...locals, ...shared].map((variable) => variable?.name));
  return slots.flatMap(({ variable }, slot) => (names.has(variable) ? [[slot, variable] as const] : []));
}

/** The simple parts of a value, each with its place. The elements of a map share one, such as `votes[_].leader`. */
function placesIn(value: Value, place: string): readonly (readonly [place: string, value: Value])[] {
  if (isFunctionLike(value) && isListable(value) && value.size > MOST_ENTRIES) return [];
  const entries = entriesOf(value);
  if (entries.length === 0) return [[place, value]];
  const placeOf = (key: Value): string => {
    if (value instanceof TlaRecord) return `${place}.${key as string}`;
    // A pair such as `<<id, 0>>` mixes nothing.
    return value instanceof TlaTuple ? `${place}[${key as number}]` : `${place}[_]`;
  };
  return entries.flatMap(([key, part]) => placesIn(part, placeOf(key)));
}
