/**
 * Finds what one release has, a later one lacks, and a still later one has again, as in a rollback. Disks and the outside world
 * keep it all the while, but the models lose it on the way. Each function gives one sentence for each such gap.
 */
import { isFunctionLike, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { elementsOf } from '../model/machine/callers.ts';
import { hasEffects, tasksOf } from './lost-effects.ts';
import type { Binding } from './processes.ts';
import type { Release } from './release.ts';
import type { DeploymentStep } from './step.ts';
import { crdtKindOf, isSameCrdtKind, mayContinue } from './stored-copies.ts';
import type { StoredCopy } from './stored-copies.ts';

/**
 * The gaps in stored variables.
 * @param releases The oldest first.
 */
export function returningVariables(releases: readonly Release[]): readonly string[] {
  const gaps = releases.flatMap((later, position) =>
    later.copies.flatMap((to) => {
      if (crdtKindOf(later, to.binding)?.isDurable === false) return [];
      const without = firstGap(releases.slice(0, position), (earlier) => storesAlike(earlier, later, to));
      if (without === undefined) return [];
      const { name } = to.binding.variable;
      return `${later.name} would find an outdated value of ${name}, which ${without.name} leaves on the disk. Rename the variable to start it anew. To check that value instead, let your copy of ${without.name} map and read ${name}`;
    }),
  );
  return [...new Set(gaps)];
}

/**
 * The gaps in files, and in the effects of tasks.
 * @param steps The deployments of the new release, from the oldest one first.
 */
export function returningResources(steps: readonly DeploymentStep[]): readonly string[] {
  const { later } = steps[0] as DeploymentStep;
  const gaps = lastingResourcesOf(later).flatMap(({ binding: { name, slot }, elements }) => {
    // The whole parameter comes first, so an element is named only if the release has the others.
    for (const indices of [[], ...elements]) {
      const without = firstGap(steps, (step) => carriesElement(step, slot, indices))?.earlier;
      if (without === undefined) continue;
      const part = name + indices.map((index) => `[${toTlaString(index)}]`).join('');
      return `The model forgets what ${part} did before ${without.name}, which lacks it. To follow that, let your copy of ${without.name} keep it`;
    }
    return [];
  });
  return [...new Set(gaps)];
}

/** The first item that lacks something although an earlier item has it. */
function firstGap<Item>(items: readonly Item[], has: (item: Item) => boolean): Item | undefined {
  const first = items.findIndex(has);
  return first < 0 ? undefined : items.slice(first).find((item) => !has(item));
}

/** True if `earlier` stores the data that `later` opens as `to`. */
function storesAlike(earlier: Release, later: Release, to: StoredCopy): boolean {
  return earlier.copies.some(
    (from) =>
      mayContinue(from, to) &&
      usualName(from) === usualName(to) &&
      isSameCrdtKind(crdtKindOf(earlier, from.binding), crdtKindOf(later, to.binding)),
  );
}

/** A host that chooses a name is taken to keep it for as long as the spec does. */
function usualName({ name, defaultName }: StoredCopy): string {
  return name ?? defaultName;
}

/** True if the earlier model has what the new one keeps at these indices of `slot`. */
function carriesElement(
  { environment, earlier }: DeploymentStep,
  slot: number,
  indices: readonly Value[],
): boolean {
  const from = environment.slotBefore(slot);
  if (from === undefined) return false;
  let part = earlier.initial[0]?.[from];
  for (const index of indices)
    part = part !== undefined && isFunctionLike(part) ? part.get(index) : undefined;
  return part !== undefined;
}

/** A parameter with files, or with tasks that have effects. `elements` has the indices of each of those. */
interface LastingResource {
  readonly binding: Binding;
  readonly elements: readonly (readonly Value[])[];
}

function lastingResourcesOf(release: Release): readonly LastingResource[] {
  return release.processes.flatMap((process) => {
    const withEffects = [...tasksOf(release, process).values()].filter(hasEffects);
    return process.bindings.flatMap((binding) => {
      const { macro, slot, arity } = binding;
      const elements =
        macro === 'FileSystem'
          ? elementsOf(release.initial[0]?.[slot] as Value, arity).map(([indices]) => indices)
          : withEffects.filter((task) => task.slot === slot).map(({ indices }) => indices);
      return elements.length === 0 ? [] : { binding, elements };
    });
  });
}
