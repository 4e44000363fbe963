/**
 * A loop such as `free := free \ {n}` over an infinite or very large set builds one lazy set on top of another. A test of
 * membership descends through them all, and would overflow the stack. This file finds such a chain, so that it can be
 * replaced by one removal between two additions.
 */
import { DeferredSet } from './deferred-set.ts';
import { EnumeratedSet } from './enumerated-set.ts';
import { CombinedSet } from './infinite-sets.ts';
import type { TlaSet } from './set.ts';

/** Shorter chains keep their form, and so the order in which a test of membership meets their operands. */
const LONG_CHAIN = 32;

/** A change of `base` by elements that are listed already. A range is not listed. */
interface Edit {
  readonly base: TlaSet;
  /** The side of a union matters: a test of membership that succeeds on the left spares the right, where it may fail. */
  readonly kind: 'remove' | 'add left' | 'add right';
  readonly elements: TlaSet;
}

/** The last edits that have built a set, the earliest first. Undefined unless they form a long chain. */
export function longChainOf(set: TlaSet): readonly [Edit, ...Edit[]] | undefined {
  const edits: Edit[] = [];
  for (let edit = lastEditOf(set); edit !== undefined; edit = lastEditOf(edit.base)) {
    if (edits.length === LONG_CHAIN - 1) return [edit, ...edits.reverse()];
    edits.push(edit);
  }
  return undefined;
}

function lastEditOf(set: TlaSet): Edit | undefined {
  const [operator, left, right] = operationOf(set) ?? [];
  if (left === undefined || right === undefined || (operator !== '\\' && operator !== '\\cup'))
    return undefined;
  if (right instanceof EnumeratedSet)
    return { base: left, kind: operator === '\\' ? 'remove' : 'add right', elements: right };
  return operator === '\\cup' && left instanceof EnumeratedSet
    ? { base: right, kind: 'add left', elements: left }
    : undefined;
}

function operationOf(set: TlaSet): readonly [operator: string, ...operands: TlaSet[]] | undefined {
  if (set instanceof CombinedSet) return [set.constructedBy, ...(set.parts as readonly TlaSet[])];
  return set instanceof DeferredSet ? set.combines : undefined;
}
