/**
 * Locals of different processes and procedures may have the same name, but a model's variables share one namespace.
 * This file renames them as pcal.trans does, so that properties and traces mean the same with either tool.
 */
import type { Declared } from '../../resolve/index.ts';
import { disambiguate } from '../../resolve/index.ts';

/** The kinds of locals, lowest priority first. In a name clash the earlier kind is renamed, as in pcal.trans. */
const kinds = ['process variable', 'procedure variable', 'parameter', 'label'] as const;

export interface LocalName extends Declared {
  readonly kind: (typeof kinds)[number];
}

/**
 * Gives locals distinct TLA+ names, using `disambiguate` and then `x_owner2` and so on. `globals` keep their names. Both
 * `locals` and the result are in source order.
 */
export function distinctNames(globals: ReadonlySet<string>, locals: readonly LocalName[]): readonly string[] {
  const rankOf = ({ kind }: LocalName): number => kinds.indexOf(kind);
  const names = disambiguate(
    locals.toSorted((a, b) => rankOf(a) - rankOf(b)),
    (_, name) => globals.has(name),
    ({ written, owner }, isFree) => {
      for (let number = 2; ; number += 1)
        if (isFree(`${written}_${owner}${number}`)) return `${written}_${owner}${number}`;
    },
  );
  return locals.map((local) => names.get(local) ?? local.written);
}
