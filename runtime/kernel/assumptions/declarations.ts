/**
 * Finds the `instance` lines of the spec that describe a context.
 *
 * A spec may instantiate one archetype several times, with different mappings. A context knows only its archetype and
 * its `self`, and a program's ids need not be those of the model. So the answer may be several declarations.
 */
import { memberOf } from '../../tla/index.ts';
import type { ArchetypeInterface, MPCalSystem, ProcessDeclaration } from '../archetype.ts';

/**
 * The declarations whose ids contain `iface.self`. Failing that, those whose ids are unknown, and failing that, all.
 */
export function declarationsOf(
  system: MPCalSystem | undefined,
  archetype: string,
  iface: ArchetypeInterface,
): readonly ProcessDeclaration[] {
  const all = system?.processes.filter((one) => one.archetype === archetype) ?? [];
  if (all.length < 2) return all;
  const answers = all.map(({ ids }) => ids && unlessFailing(() => memberOf(iface.self, ids(iface))));
  const best = [true, undefined].map((answer) => all.filter((_, position) => answers[position] === answer));
  return best.find(({ length }) => length > 0) ?? all;
}

/** The result of `compute`, or undefined if it throws. */
export function unlessFailing<Result>(compute: () => Result): Result | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}
