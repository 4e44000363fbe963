import { memberOf } from '../../tla/index.ts';
import type { ArchetypeInterface, MPCalSystem, ProcessDeclaration } from '../archetype.ts';

/** The declarations that the process `iface.self` may belong to. A program's ids need not be those of the model. */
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

export function unlessFailing<Result>(compute: () => Result): Result | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}
