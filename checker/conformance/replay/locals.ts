/**
 * Compares the local variables of a process with a log.
 *
 * Sections use their locals directly, so a script cannot watch those accesses. Our recorder does not log them either,
 * since validation computes them. But PGo logs every access, and a durable archetype logs the values with which it
 * begins. Both are compared with the states before and after the section.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { exceptPath, isFunctionLike, sameValue } from '../../../runtime/tla/index.ts';
import { isLogged } from '../logs/log.ts';
import type { BoundEvent, LocalAccess } from '../binding/bound-event.ts';
import type { Mismatch } from './mismatch.ts';

/** `whole[i][j]`; undefined if there is no such element. */
export function elementOf(whole: Value, indices: readonly Value[]): Value | undefined {
  let value: Value | undefined = whole;
  for (const index of indices)
    value = value !== undefined && isFunctionLike(value) ? value.get(index) : undefined;
  return value;
}

/** Compares the variables with which a durable archetype began with the spec's state before its first event. */
export function resumedMismatch({ locals }: BoundEvent, state: readonly Value[]): Mismatch | undefined {
  const access = locals.find(({ slot, value }) => !isLogged(state[slot] as Value, value));
  return access && { kind: 'local', when: 'before', access, found: state[access.slot] };
}

/** Replays the logged accesses to local variables on `before`, and compares the result with `after` if that is given. */
export function localMismatch(
  accesses: readonly LocalAccess[],
  before: readonly Value[],
  after?: readonly Value[],
): Mismatch | undefined {
  if (accesses.length === 0) return undefined;
  const replayed = new Map<number, { readonly access: LocalAccess; readonly whole: Value }>();
  for (const access of accesses) {
    const { kind, slot, indices, old } = access;
    const value = access.value as Value;
    const whole = replayed.get(slot)?.whole ?? (before[slot] as Value);
    const found = elementOf(whole, indices);
    const expected = kind === 'read' ? value : old;
    if (found === undefined || (expected !== undefined && !sameValue(found, expected)))
      return { kind: 'local', when: 'before', access: { ...access, value: expected ?? value }, found };
    replayed.set(slot, {
      access,
      whole: indices.length === 0 ? value : exceptPath(whole, indices, () => value),
    });
  }
  for (const [slot, { access, whole }] of replayed) {
    const found = after?.[slot];
    if (found !== undefined && !sameValue(found, whole))
      return { kind: 'local', when: 'after', access: { ...access, indices: [], value: whole }, found };
  }
  return undefined;
}
