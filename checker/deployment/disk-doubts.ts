/**
 * A model carries a variable from one release to the next. A disk has more than that: it knows what each name has stood
 * for. This file words the differences for the verdict.
 */
import { sameValue } from '../../runtime/tla/index.ts';
import { launchedIn } from './release.ts';
import type { Release } from './release.ts';
import { crdtKindOf, haveCommonUser, haveSameUsers, isSameCrdtKind, mayShareName } from './stored-copies.ts';
import type { StoredCopy } from './stored-copies.ts';

/**
 * One sentence for each stored variable that the new program cannot simply open. These are no failures, because a host
 * may pass options that the check does not see. `registerName` in runtime/node/binding/stored-names.ts is the node's side.
 */
export function openingCaveats(earlier: Release, later: Release): readonly string[] {
  const ofVariables = later.copies.flatMap((to) =>
    earlier.copies
      .filter((from) => from.name !== undefined && to.name !== undefined && mayShareName(from, to))
      .flatMap((from) => openingCaveat(from, to, earlier, later) ?? []),
  );
  return [...ofVariables, ...renamedArchetypeCaveats(earlier, later)];
}

/** `run` finds a state by the name of its archetype, so `migrate` never gets to rename that. */
function renamedArchetypeCaveats(earlier: Release, later: Release): readonly string[] {
  return later.processes.flatMap(({ self, declaration: { body } }) => {
    const from = earlier.processes.find((each) => each.isDurable && sameValue(each.self, self));
    const oldName = from?.declaration.body.name ?? body.name;
    if (oldName === body.name || !launchedIn(later.model).includes(body.name)) return [];
    return `mpcal-ts run refuses to start, because the archetype ${oldName} is now ${body.name}. It assumes that a host of your own gives the earlier name in the option durable`;
  });
}

function openingCaveat(
  from: StoredCopy,
  to: StoredCopy,
  earlier: Release,
  later: Release,
): string | undefined {
  const oldModule = earlier.model.name;
  const newModule = later.model.name;
  const { name } = to.binding.variable;
  const isGuarded = from.isNamedByNode && to.isNamedByNode;
  const problem = `A node that has stored ${name} ${isGuarded ? 'refuses to start' : 'cannot read it'}`;
  const partOf = ({ isOwnElement }: StoredCopy): string =>
    isOwnElement ? `${name}[self]` : `all of ${name}`;
  if (from.model !== to.model)
    return `${problem}, because ${from.model} is now ${to.model}. It assumes that the program starts it anew, under another name`;
  if (from.isOwnElement !== to.isOwnElement)
    return `${problem}, because it holds ${partOf(from)}, and now needs ${partOf(to)}. It assumes that a host converts the value`;
  const oldCrdt = crdtKindOf(earlier, from.binding);
  const newCrdt = crdtKindOf(later, to.binding);
  if (oldCrdt?.isDurable === true && !isSameCrdtKind(oldCrdt, newCrdt))
    return `The stored CRDT ${name} is not opened, because its type or its durability has changed. It assumes that the program starts it anew, under another name`;
  if (isGuarded && oldModule !== newModule)
    return `${problem}, because the module ${oldModule} is now ${newModule}. It assumes that the program gives it the option name`;
  if (!haveCommonUser(from, to))
    return `The processes that use ${name} now have other ids. It assumes that their node keeps the earlier data directory`;
  if (to.model === 'Replicated' && !haveSameUsers(from, to))
    return `Other processes now use ${name}, but a replica that has stored it refuses other replicas. It assumes that the nodes are still the same`;
  return undefined;
}
