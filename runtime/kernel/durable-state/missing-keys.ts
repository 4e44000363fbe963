/**
 * A stored table comes back whole, so it lacks the keys that a later run has added to its initial value. `EXCEPT` cannot add
 * them. This file finds such keys, and words the warning.
 */
import { TlaEvaluationError, domain, elements, isFunctionLike, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { ArchetypeInterface, MPCalArchetype } from '../archetype.ts';
import { StoredStateError } from '../errors.ts';

const mostKeysShown = 5;

/** The keys, as text, that lead to an element. */
export type KeyPath = readonly string[];

/** A stored variable that lacks keys. */
export interface LackingTable {
  /** Such as `shop.tla:9`. */
  readonly place: string;
  readonly name: string;
  readonly missing: readonly KeyPath[];
}

/**
 * Each path is at most `depth` long. An initial value such as `[n \in Nat |-> 0]` cannot be listed. That must not prevent the
 * start, so it has no paths.
 */
export function missingPaths(initial: () => Value, stored: Value, depth: number): readonly KeyPath[] {
  try {
    return pathsOnlyIn(initial(), stored, depth);
  } catch (error) {
    if (error instanceof TlaEvaluationError) return [];
    throw error;
  }
}

function pathsOnlyIn(initial: Value, stored: Value, depth: number): readonly KeyPath[] {
  if (depth <= 0 || !isFunctionLike(initial) || !isFunctionLike(stored)) return [];
  return elements(domain(initial)).flatMap((key) => {
    const found = stored.get(key);
    const below = found === undefined ? [[]] : pathsOnlyIn(initial.get(key) as Value, found, depth - 1);
    return below.map((path) => [toTlaString(key), ...path]);
  });
}

/** @param remedy One sentence, without its full stop. */
export function lackingTableWarning(
  { place, name, missing }: LackingTable,
  remedy: string,
  options?: Pick<StoredStateError, 'asksForMigrate'>,
): StoredStateError {
  const shown = missing.slice(0, mostKeysShown).map((path) => `${name}[${path.join('][')}] is missing`);
  const more = missing.length - shown.length;
  return new StoredStateError(
    `${place}: the stored value of ${name} lacks keys that its initial value has:`,
    more > 0 ? [...shown, `and ${more} more`] : shown,
    `A read of such a key fails, and a write is lost. ${remedy}. See "New keys" in docs/hosting/changing.md.`,
    options,
  );
}

/**
 * The local variables of a durable archetype that lack keys.
 * @param given The value parameters that come from the host. Any other is stored, and a step may have changed it.
 */
export function lackingLocalsOf(
  { name: archetype, module }: MPCalArchetype,
  iface: ArchetypeInterface,
  stored: Readonly<Record<string, Value>>,
  given: ReadonlyMap<string, Value>,
): readonly LackingTable[] {
  const tables = module.system?.().processes.find((one) => one.archetype === archetype)?.tables ?? [];
  const argument = (name: string): Value => given.get(name) as Value;
  return tables.flatMap(({ name, place, parameters, outline }) => {
    if (!parameters.every((parameter) => given.has(parameter))) return [];
    const missing = missingPaths(() => outline(iface, argument), stored[name] as Value, 1);
    return missing.length === 0 ? [] : { place, name, missing };
  });
}
