/** A stored variable comes back whole, so it lacks the keys that a later spec has added to its initial value. */
import { StoredStateError } from '../../kernel/index.ts';
import type { Resource } from '../../kernel/index.ts';
import { PersistentVariable } from '../../resources/durable/persistent-variable.ts';
import { TlaEvaluationError, domain, elements, isFunctionLike, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { elementsOf } from './plan.ts';
import type { Plan, Start } from './plan.ts';

const mostKeysShown = 5;

/**
 * The warning for a parameter such as `ref counts[_]`, which can neither add nor remove a key, or one that is only written
 * with EXCEPT. Through any other parameter, a step may have removed a key on purpose.
 * @param initial That of the resource. For `x[self]`, it is the element.
 */
export function missingKeysWarning(
  start: Start,
  { parameter, mapping }: Plan,
  initial: Value,
  resource: Resource,
): StoredStateError | undefined {
  if (!(resource instanceof PersistentVariable) || !resource.wasOnDisk) return undefined;
  const isOwnElement = mapping.isOwnElement === true;
  const hasFixedKeys = mapping.hasFixedKeys === true;
  const depth = hasFixedKeys ? 1 : (mapping.arity ?? 0) - Number(isOwnElement);
  const missing = listableMissingPaths(initial, resource.value, depth);
  if (missing.length === 0) return undefined;
  // Other nodes may store the other elements.
  const used = hasFixedKeys ? undefined : usedKeysOf(start, mapping);
  const name = (mapping.variable ?? parameter) + (isOwnElement ? `[${toTlaString(start.iface.self)}]` : '');
  const lacking = missing
    .filter(([key]) => used?.includes(key as string) ?? true)
    .map((path) => `${name}[${path.join('][')}] is missing`);
  if (lacking.length === 0) return undefined;
  const more = lacking.length - mostKeysShown;
  const whole = hasFixedKeys && isOwnElement ? `${parameter}[self]` : parameter;
  return new StoredStateError(
    `${mapping.place}: the stored value of ${name} lacks keys that its initial value has:`,
    [...lacking.slice(0, mostKeysShown), ...(more > 0 ? [`and ${more} more`] : [])],
    `A read of such a key fails, and a write is lost. ${hasFixedKeys ? 'Add' : 'Pass the variable without [_], and add'} the keys in a first step, ` +
      `as in ${whole} := ${whole} @@ INITIAL. See "New keys" in docs/hosting/changing.md.`,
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

/** An initial value such as `[n \in Nat |-> 0]` cannot be listed, and that must not prevent the start. */
function listableMissingPaths(initial: Value, stored: Value, depth: number): ReturnType<typeof missingPaths> {
  try {
    return missingPaths(initial, stored, depth);
  } catch (error) {
    if (error instanceof TlaEvaluationError) return [];
    throw error;
  }
}

/** Each path is a list of keys as text, and is at most `depth` long. */
function missingPaths(initial: Value, stored: Value, depth: number): readonly (readonly string[])[] {
  if (depth <= 0 || !isFunctionLike(initial) || !isFunctionLike(stored)) return [];
  return elements(domain(initial)).flatMap((key) => {
    const found = stored.get(key);
    const below = found === undefined ? [[]] : missingPaths(initial.get(key) as Value, found, depth - 1);
    return below.map((path) => [toTlaString(key), ...path]);
  });
}
