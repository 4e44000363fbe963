/**
 * A model carries a variable from one release to the next. A disk has more than that: it knows what each name has stood
 * for, and it keeps the variables that no program opens. This file words the differences for the verdict.
 */
import { sameValue } from '../../runtime/tla/index.ts';
import { hasEffects, tasksOf } from './lost-effects.ts';
import type { Binding } from './processes.ts';
import { launchedIn } from './release.ts';
import type { Release } from './release.ts';
import type { DeploymentStep } from './step.ts';
import { crdtKindOf, haveCommonUser, haveSameUsers, mayContinue, mayShareName } from './stored-copies.ts';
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
  if (oldCrdt?.isDurable === true && (newCrdt?.isDurable !== true || oldCrdt.type !== newCrdt.type))
    return `The stored CRDT ${name} is not opened, because its type or its durability has changed. It assumes that the program starts it anew, under another name`;
  if (isGuarded && oldModule !== newModule)
    return `${problem}, because the module ${oldModule} is now ${newModule}. It assumes that the program gives it the option name`;
  if (!haveCommonUser(from, to))
    return `The processes that use ${name} now have other ids. It assumes that their node keeps the earlier data directory`;
  if (to.model === 'Replicated' && !haveSameUsers(from, to))
    return `Other processes now use ${name}, but a replica that has stored it refuses other replicas. It assumes that the nodes are still the same`;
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

/**
 * The same for files, and for the effects of a task. They are outside the program, and outlast a release that lacks them.
 * @param steps The deployments of the new release, from the oldest one first.
 */
export function returningResources(steps: readonly DeploymentStep[]): readonly string[] {
  const { later } = steps[0] as DeploymentStep;
  const gaps = lastingResourcesOf(later).flatMap(({ name, slot }) => {
    const first = steps.findIndex(({ environment }) => environment.isCarriedTo(slot));
    const without = steps.slice(first).find(({ environment }) => !environment.isCarriedTo(slot))?.earlier;
    if (first < 0 || without === undefined) return [];
    return `The model forgets what ${name} did before ${without.name}, which lacks it. To follow that, let your copy of ${without.name} keep the parameter`;
  });
  return [...new Set(gaps)];
}

function lastingResourcesOf(release: Release): readonly Binding[] {
  return release.processes.flatMap((process) => {
    const withEffects = [...tasksOf(release, process).values()].filter(hasEffects);
    return process.bindings.filter(
      ({ macro, slot }) => macro === 'FileSystem' || withEffects.some((task) => task.slot === slot),
    );
  });
}

/** A host that chooses a name is taken to keep it for as long as the spec does. */
function usualName({ name, defaultName }: StoredCopy): string {
  return name ?? defaultName;
}
