/**
 * A map of tasks has an element for any index. So if a release renames the index "car" to "rental", and `migrate` leaves
 * `book["car"]` among the running tasks, the state still fits. But the archetype waits for `book["rental"]`, which nothing
 * starts. Only an `@indices` annotation can show that.
 */
import { makeTupleFrom } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { ArchetypeInterface, MPCalArchetype } from '../archetype.ts';
import { parseTaskName } from './tasks.ts';

/**
 * One sentence for each task of a migrated state whose indices break their type. These are no refusals, because a program
 * does not test its indices, and may work with any.
 */
export function taskIndexDoubts(
  { name: archetype, module }: MPCalArchetype,
  iface: ArchetypeInterface,
  tasks: readonly string[],
): readonly string[] {
  const mappings = module.system?.().processes.find((one) => one.archetype === archetype)?.mappings;
  return tasks.flatMap((name) => {
    try {
      const { parameter, indices } = parseTaskName(name);
      const type = mappings?.[parameter]?.indices?.(iface);
      const index = indices.length === 1 ? (indices[0] as Value) : makeTupleFrom([...indices]);
      if (type === undefined || type.accepts(index)) return [];
      return `migrate has kept the running task ${name}, which is outside the @indices of ${parameter}. A read under another index would block for ever, so rename it in tasks`;
    } catch {
      // The type may need a constant that the program does not, and a right host must get no warning for that.
      return [];
    }
  });
}
