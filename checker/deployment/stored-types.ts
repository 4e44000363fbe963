/**
 * A model tests the type of a `ref` parameter at each access. A stored value may break a narrower type, and yet never be read
 * after the deployment, because the earlier release has used up the calls of the model. So this file tests it on arrival.
 */
import { sameValue, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { elementsOf } from '../model/machine/callers.ts';
import type { Release } from './release.ts';
import type { StoredCopy } from './stored-copies.ts';

/**
 * Describes the first part of a stored variable that its annotation does not allow. An initial value such as `Nil` may lie
 * outside the type on purpose, so a part that still has it is not tested.
 * @param first The initial state of the release.
 */
export function misfitOf(
  { binding, model, keys, users }: StoredCopy,
  { model: { parts, engine }, processes }: Release,
  values: SlotValues,
  first: SlotValues,
): string | undefined {
  const { typeSets } = parts.program;
  if (typeSets === undefined || (model !== 'Persistent' && model !== 'Replicated')) return undefined;
  const { slot, variable } = binding;
  const isInCopy = ([index]: readonly Value[]): boolean =>
    index === undefined || (keys?.some((key) => sameValue(key, index)) ?? true);
  for (const { self, bindings, declaration } of processes) {
    if (!users.some((user) => sameValue(user, self))) continue;
    for (const { name, arity } of bindings.filter((one) => one.slot === slot)) {
      const initial = new Map(
        elementsOf(first[slot] as Value, arity).map(([indices, value]) => [textOf(indices), value]),
      );
      for (const [indices, value] of elementsOf(values[slot] as Value, arity)) {
        const fresh = initial.get(textOf(indices));
        if (!isInCopy(indices) || (fresh !== undefined && sameValue(fresh, value))) continue;
        const problem = engine.machine
          .typeChecks(typeSets)
          .problemOfRead(`${declaration.body.name}.${name}`, value, variable.name + textOf(indices));
        if (problem !== undefined) return problem;
      }
    }
  }
  return undefined;
}

function textOf(indices: readonly Value[]): string {
  return indices.map((index) => `[${toTlaString(index)}]`).join('');
}
