/**
 * Two processes may each have a local `i`, but formulas and traces need one name for each variable. This is the
 * renaming scheme of pcal.trans. If the processes `one`, `two` and `three` each declare `i`:
 *
 *     owner      one     two     three
 *     name       i_      i_t     i
 *
 * pluscal-names.ts and mpcal-names.ts decide which declarations compete, and in which order.
 */

/** A declaration whose name may clash with another. */
export interface Declared {
  /** The name in the source. */
  readonly written: string;
  /** The process, archetype or procedure that it belongs to. */
  readonly owner: string;
}

/**
 * Gives each declaration the first free name among `x`, `x_`, and `x_` plus more and more letters of its owner's name.
 * `declared` is in ascending priority, so the last of several keeps its name. `isTaken` identifies reserved names, and
 * `otherwise` supplies a name when the letters run out.
 */
export function disambiguate<T extends Declared>(
  declared: readonly T[],
  isTaken: (one: T, name: string) => boolean,
  otherwise: (one: T, isFree: (name: string) => boolean) => string,
): ReadonlyMap<T, string> {
  const names = new Map(declared.map((one) => [one, one.written]));
  const uses = new Map<string, number>();
  const count = (name: string, change: number): void => {
    uses.set(name, (uses.get(name) ?? 0) + change);
  };
  for (const name of names.values()) count(name, 1);
  for (const one of declared) {
    const { written, owner } = one;
    const isFree = (name: string): boolean => (uses.get(name) ?? 0) === 0 && !isTaken(one, name);
    count(written, -1);
    const candidates = [
      written,
      ...Array.from({ length: owner.length + 1 }, (_, letters) => `${written}_${owner.slice(0, letters)}`),
    ];
    const chosen = candidates.find(isFree) ?? otherwise(one, isFree);
    names.set(one, chosen);
    count(chosen, 1);
  }
  return names;
}
