/**
 * A model carries a variable from one release to the next. A disk has more than that: it knows what each name has stood
 * for, and it keeps the variables that no program opens. This file words the differences for the verdict.
 */
import type { Release } from './release.ts';
import { haveCommonUser, mayContinue, mayShareName } from './stored-copies.ts';
import type { StoredCopy } from './stored-copies.ts';

/**
 * One sentence for each stored variable that the new program cannot simply open. These are no failures, because a host
 * may pass options that the check does not see. `registerName` in runtime/node/binding/stored-names.ts is the node's side.
 */
export function openingCaveats(earlier: Release, later: Release): readonly string[] {
  return later.copies.flatMap((to) =>
    earlier.copies
      .filter((from) => from.name !== undefined && to.name !== undefined && mayShareName(from, to))
      .flatMap((from) => openingCaveat(from, to, earlier.model.name, later.model.name) ?? []),
  );
}

function openingCaveat(
  from: StoredCopy,
  to: StoredCopy,
  oldModule: string,
  newModule: string,
): string | undefined {
  const { name } = to.binding.variable;
  const isGuarded = from.isNamedByNode && to.isNamedByNode;
  const problem = `A node that has stored ${name} ${isGuarded ? 'refuses to start' : 'cannot read it'}`;
  const partOf = ({ isOwnElement }: StoredCopy): string =>
    isOwnElement ? `${name}[self]` : `all of ${name}`;
  if (from.model !== to.model)
    return `${problem}, because ${from.model} is now ${to.model}. It assumes that the program starts it anew, under another name`;
  if (from.isOwnElement !== to.isOwnElement)
    return `${problem}, because it holds ${partOf(from)}, and now needs ${partOf(to)}. It assumes that a host converts the value`;
  if (isGuarded && oldModule !== newModule)
    return `${problem}, because the module ${oldModule} is now ${newModule}. It assumes that the program gives it the option name`;
  if (!haveCommonUser(from, to))
    return `The processes that use ${name} now have other ids. It assumes that their node keeps the earlier data directory`;
  return undefined;
}

/**
 * One sentence for each variable that a release stores, a later one drops, and a still later one opens again, as in a
 * rollback. The node then finds the old value, but the model has lost it on the way.
 * @param releases The oldest first.
 */
export function returningVariables(releases: readonly Release[]): readonly string[] {
  const gaps = releases.flatMap((later, position) =>
    later.copies.flatMap((to) => {
      const isSame = (from: StoredCopy): boolean =>
        mayContinue(from, to) && usualName(from) === usualName(to);
      const before = releases.slice(0, position);
      const first = before.findIndex(({ copies }) => copies.some(isSame));
      if (first < 0) return [];
      const without = before.slice(first).find(({ copies }) => !copies.some(isSame));
      if (without === undefined) return [];
      const { name } = to.binding.variable;
      return `${later.name} would find an outdated value of ${name}, which ${without.name} leaves on the disk. Rename the variable to start it anew. To check that value instead, let your copy of ${without.name} map and read ${name}`;
    }),
  );
  return [...new Set(gaps)];
}

/** A host that chooses a name is taken to keep it for as long as the spec does. */
function usualName({ name, defaultName }: StoredCopy): string {
  return name ?? defaultName;
}
