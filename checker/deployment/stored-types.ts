/**
 * A model tests the type of a `ref` parameter at each access. A stored value may break a narrower type, and yet never be read
 * after the deployment, because the earlier release has used up the calls of the model. So this file tests it on arrival.
 */
import { sameValue, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { elementsOf } from '../model/machine/callers.ts';
import type { Process } from './processes.ts';
import type { Release } from './release.ts';
import type { StoredCopy } from './stored-copies.ts';

/** A parameter through which an archetype uses a stored variable. */
interface User {
  /** Such as `AShop.sold`. */
  readonly name: string;
  readonly arity: number;
  readonly isWriter: boolean;
}

/**
 * Describes the first part of a stored variable that a read must not give, and that the release cannot have stored itself.
 * Its initial value, such as `Nil`, and its `@writes` may lie outside the type of a read on purpose.
 * @param first The initial state of the release.
 */
export function misfitOf(
  copy: StoredCopy,
  release: Release,
  values: SlotValues,
  first: SlotValues,
): string | undefined {
  const { binding, model, keys } = copy;
  const { typeSets } = release.model.parts.program;
  if (typeSets === undefined || (model !== 'Persistent' && model !== 'Replicated')) return undefined;
  const types = release.model.engine.machine.typeChecks(typeSets);
  const users = usersOf(copy, release);
  const isInCopy = ([index]: readonly Value[]): boolean =>
    index === undefined || (keys?.some((key) => sameValue(key, index)) ?? true);
  for (const { name, arity } of users) {
    const initial = new Map(
      elementsOf(first[binding.slot] as Value, arity).map(([indices, value]) => [textOf(indices), value]),
    );
    for (const [indices, value] of elementsOf(values[binding.slot] as Value, arity)) {
      const fresh = initial.get(textOf(indices));
      if (!isInCopy(indices) || (fresh !== undefined && sameValue(fresh, value))) continue;
      const problem = types.problemOfRead(name, value, binding.variable.name + textOf(indices));
      const mayWrite = (user: User): boolean =>
        user.isWriter && (user.arity !== arity || types.allowsWrite(user.name, value));
      if (problem !== undefined && !users.some(mayWrite)) return problem;
    }
  }
  return undefined;
}

function usersOf({ binding, users }: StoredCopy, { model, processes }: Release): readonly User[] {
  return (model.placement?.resources ?? []).flatMap(({ process, parameter: { parameter, mapping } }) => {
    const { self, bindings, declaration } = processes[process] as Process;
    const isOfCopy =
      users.some((user) => sameValue(user, self)) &&
      bindings.some(({ name, slot }) => name === parameter.name && slot === binding.slot);
    if (!isOfCopy) return [];
    return {
      name: `${declaration.body.name}.${parameter.name}`,
      arity: parameter.arity,
      isWriter: mapping.uses.includes('w'),
    };
  });
}

function textOf(indices: readonly Value[]): string {
  return indices.map((index) => `[${toTlaString(index)}]`).join('');
}
