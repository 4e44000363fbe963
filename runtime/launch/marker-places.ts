/**
 * JSON has only texts, so `"Put"` may be a string or the marker `Put`. The type decides that for each place of a line. With
 * `[op: {Put}, val: STRING \cup {Nil}]`, the line `{"op": "Put", "val": "Nil"}` has a marker in `op`, and a string in `val`.
 */
import { TlaValueError } from '../tla/host/refusal.ts';
import type { Value } from '../tla/index.ts';

/** A text with the name of a marker, under a path of fields such as `.order.op`. The elements of a list share its path. */
export interface Place {
  readonly path: string;
  readonly text: string;
}

/** Reads the data with markers at the selected places. Throws if they then do not fit their type. */
type Reading = (isMarker: (place: Place) => boolean) => Value;

/** Each place costs a reading of the whole line. So with more than these, all places of one text are decided together. */
const mostPlaces = 32;

/**
 * Reads data that do not fit their type with strings alone, and gives markers only to the places that need them.
 * @param places Those of the data, each once.
 */
export function withNeededMarkers(places: readonly Place[], read: Reading): Value {
  const keyOf = ({ path, text }: Place): string => (places.length > mostPlaces ? text : `${path} ${text}`);
  const readWith = (keys: ReadonlySet<string>): Value => read((place) => keys.has(keyOf(place)));
  const errorWith = (keys: ReadonlySet<string>): unknown => {
    try {
      readWith(keys);
      return undefined;
    } catch (error) {
      return error;
    }
  };

  let chosen = new Set(places.map(keyOf));
  if (errorWith(chosen) !== undefined) {
    chosen = new Set();
    for (let error = errorWith(chosen); error !== undefined; error = errorWith(chosen)) {
      const path = error instanceof TlaValueError ? error.path.replace(/\[\d+\]/g, '') : undefined;
      const refused = places.find((place) => place.path === path && !chosen.has(keyOf(place)));
      // The error is at no text that could be a marker, so it is the user's mistake.
      if (refused === undefined) return readWith(chosen);
      chosen.add(keyOf(refused));
    }
  }
  for (const key of [...chosen]) {
    chosen.delete(key);
    if (errorWith(chosen) !== undefined) chosen.add(key);
  }
  return readWith(chosen);
}
