import type { TlaFunctionLike } from './functions/function-like.ts';
import type { Value } from './value.ts';
import { Kind, Rank } from './value.ts';

const isSet = (value: Value | undefined): boolean =>
  typeof value === 'object' && value.kind >> 4 === Rank.Set;
const isSequence = (value: Value | undefined): boolean =>
  typeof value === 'object' && value.kind === Kind.Tuple;

/** True for a function whose first element has the wanted type. A lazy function is not evaluated for that. */
function hasElement(value: Value | undefined, type: string): boolean {
  if (typeof value !== 'object' || value.kind >> 4 !== Rank.Function || value.kind === Kind.LazyFunction)
    return false;
  const f = value as TlaFunctionLike;
  return f.size > 0 && typeof f.valueAt(0) === type;
}

/** A host program has a string where its check had a model value, so it fails at a test such as `holder = 0`. */
function isIdAndNumber(id: Value | undefined, number: Value | undefined): boolean {
  return typeof id === 'string' && (number === 0 || number === -1);
}

const selectOne =
  'Select an element, as in x[id], or test all with \\A. A local of a process set has an element for each process.';

/** The remedy for an evaluation error that habits from other languages cause. `message` still has its placeholders. */
export function adviceOn(
  code: string,
  message: string,
  [value, other]: readonly Value[],
): string | undefined {
  const asksForSize = /"(?:length|size)"|cardinality|\bLen\b/.test(message);
  if (asksForSize && isSequence(value)) return 'Write Len(s) for the length of a sequence.';
  if (asksForSize && isSet(value) && code !== 'not-a-finite-set')
    return 'Write Cardinality(S), from FiniteSets, for the size of a set.';
  if (message.includes('of \\o should')) return 'Write Append(s, x) to add one element to a sequence.';
  if (/(?:Head|Tail) to the empty/.test(message))
    return 'Test first that the sequence is not <<>>, or await that.';
  switch (code) {
    case 'not-in-domain':
      if (message.includes('nonexistent field'))
        return 'Check the spelling. If only some records have the field, test "name" \\in DOMAIN r first.';
      if (!isSequence(value)) return undefined;
      if (other === 0) return 'Sequences start at 1: the first element of s is s[1].';
      if (typeof other === 'number' && other < 0) return 'The last element of s is s[Len(s)].';
      return isSet(other) ? 'Write SubSeq(s, from, to) for a part of a sequence.' : undefined;
    case 'incomparable':
      if (isIdAndNumber(value, other) || isIdAndNumber(other, value))
        return 'Only a model value may be compared with anything. If the number stands for "nobody", use a model value such as Nil.';
      return (typeof other !== 'object' && hasElement(value, typeof other)) ||
        (typeof value !== 'object' && hasElement(other, typeof value))
        ? selectOne
        : undefined;
    case 'not-a-function':
      if (typeof value !== 'object' && message.includes('which is not a function'))
        return 'Remove the index. A local of a single process has none.';
      return isSet(value)
        ? 'A set has no order and no fields. Pick an element with \\E x \\in S, or `with`.'
        : undefined;
    case 'not-a-boolean':
      if (hasElement(value, 'boolean')) return selectOne;
      return 'Only TRUE and FALSE are conditions. Write a comparison, such as x # 0 or q # <<>>.';
    case 'not-a-set':
      if (message.includes('[a : S]')) return 'Write a record as [a |-> 1]. [a : S] is a set of records.';
      if (isSequence(other ?? value)) return 'The elements of a sequence s are {s[i] : i \\in DOMAIN s}.';
      return /S \\(?:cup)? T/.test(message) ? 'Put a single element in braces: {x}.' : undefined;
    case 'not-an-integer':
      if (/ [+-] /.test(message) && isSet(value))
        return 'Write S \\cup {x} to add to a set, and S \\ {x} to remove from it.';
      if (message.includes(' + ') && (typeof value === 'string' || isSequence(value)))
        return 'Join strings or sequences with \\o.';
      return hasElement(value, 'number') ? selectOne : undefined;
    default:
      return undefined;
  }
}
