/**
 * Data from JSON, in which a text such as `"Nil"` may be a string or the model value of that name. The type decides for each
 * place, and prefers the string. With `[op: {Put}, val: STRING \cup {Nil}]`, the data `{"op": "Put", "val": "Nil"}` get a
 * model value in `op`, and a string in `val`.
 */
export class Ambiguous {
  /** The data with a string for each such text. */
  readonly withStrings: unknown;
  /** The data with a model value for each. */
  readonly withMarkers: unknown;
  /** For a list or an object, one whose parts may be ambiguous in turn. Undefined for a text. */
  readonly parts: object | undefined;

  constructor(withStrings: unknown, withMarkers: unknown, parts?: object) {
    this.withStrings = withStrings;
    this.withMarkers = withMarkers;
    this.parts = parts;
  }
}
