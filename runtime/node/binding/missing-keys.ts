/** A stored variable comes back whole, so it lacks the keys that a later spec has added to its initial value. */
import { lackingTableWarning, missingPaths } from '../../kernel/index.ts';
import type { StoredStateError } from '../../kernel/index.ts';
import { toTlaString } from '../../tla/index.ts';
import type { FoundVariable } from './found-variable.ts';
import { elementsOf } from './plan.ts';
import type { Plan, Start } from './plan.ts';

/**
 * The warning for a parameter such as `ref counts[_]`, which can neither add nor remove a key, or one that is only written
 * with EXCEPT. Through any other parameter, a step may have removed a key on purpose.
 */
export function missingKeysWarning(
  start: Start,
  { parameter, mapping }: Plan,
  { name, value, initial, arity }: FoundVariable,
): StoredStateError | undefined {
  const hasFixedKeys = mapping.hasFixedKeys === true;
  const paths = missingPaths(() => initial, value, hasFixedKeys ? 1 : arity);
  if (paths.length === 0) return undefined;
  // Other nodes may store the other elements.
  const used = hasFixedKeys ? undefined : usedKeysOf(start, mapping);
  const missing = paths.filter(([key]) => used?.includes(key as string) ?? true);
  if (missing.length === 0) return undefined;
  const whole = hasFixedKeys && mapping.isOwnElement === true ? `${parameter}[self]` : parameter;
  const remedy = `${hasFixedKeys ? 'Add' : 'Pass the variable without [_], and add'} the keys in a first step, as in ${whole} := ${whole} @@ INITIAL`;
  const lacksInnerKey = missing.some((path) => path.length > 1);
  return lackingTableWarning(
    { place: mapping.place, name, missing },
    lacksInnerKey ? `${remedy}. That adds only outer keys, so apply @@ to each inner table too` : remedy,
  );
}

/** Undefined if the process may use any key. */
function usedKeysOf(start: Start, mapping: Plan['mapping']): readonly string[] | undefined {
  try {
    return elementsOf(start, mapping)?.map((key) => toTlaString(key));
  } catch {
    // The process may never reach that access, so the failure must not prevent its start.
    return undefined;
  }
}
