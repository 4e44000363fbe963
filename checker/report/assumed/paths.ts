/**
 * Places inside a value, and where they are once an expression has taken that value apart or put it into another. For
 * example, `<<1, x>>` has `x` at position 2, and `Append(queue, <<1, x>>)` has it at position 2 of some element.
 */
import type { Core, CoreFunction, Literal } from '../../../compiler/internals.ts';

/** The fields of a record that tell its kind, such as `op` in `[op: {"put"}, key: STRING]`, each with its possible values. */
export type Tags = readonly (readonly [name: string, values: readonly Literal[]])[];

/** One step into a value. */
export interface PathStep {
  /** The name of a field, or a position in a tuple. Undefined stands for any element of a set, a sequence or a table. */
  readonly key?: string | number;
  /** Those of the field's record. */
  readonly tags?: Tags;
  /** True for the step from a table to any of its keys. */
  readonly isToKey?: boolean;
}

export const toKey: PathStep = { isToKey: true };

export type Path = readonly PathStep[];

/** Something that a value has at this path. */
export interface Placed {
  readonly path: Path;
}

/** The step that `f[indices]` takes. */
export function stepTo([index, ...others]: readonly Core[]): PathStep {
  if (others.length > 0) return {};
  if (index?.kind === 'integer') return { key: Number(index.value) };
  return index?.kind === 'string' ? { key: index.value } : {};
}

/** Their places in a larger value, which has this one at `prefix`. */
export function below<T extends Placed>(prefix: Path, passed: readonly T[]): readonly T[] {
  return passed.map((one) => ({ ...one, path: [...prefix, ...one.path] }));
}

/** Their places in the field, the element or the key to which the step may lead. */
export function at<T extends Placed>({ key, isToKey }: PathStep, passed: readonly T[]): readonly T[] {
  return passed.flatMap((one) => {
    const [first, ...rest] = one.path;
    if (first === undefined || first.isToKey !== isToKey) return [];
    return key === undefined || (first.key ?? key) === key ? { ...one, path: rest } : [];
  });
}

/** The places among the keys of `[x \in S |-> e]`. */
export function keysOfFunction<T extends Placed>(
  { bounds }: CoreFunction,
  passedIn: (domain: Core) => readonly T[],
): readonly T[] {
  const domains = bounds.flatMap(({ patterns, set }) => patterns.map(() => set));
  // With several bound names, each key is a tuple.
  return domains.flatMap((domain, position) =>
    below(domains.length > 1 ? [toKey, { key: position + 1 }] : [toKey], at({}, passedIn(domain))),
  );
}

/** One update of an EXCEPT. It may change a tag, so the records lose theirs. */
export function updated<T extends Placed>(
  base: readonly T[],
  place: Path,
  value: readonly T[],
): readonly T[] {
  const isReplaced = ({ path }: T): boolean =>
    place.every(({ key }, depth) => key !== undefined && path[depth]?.key === key);
  const kept = base
    .filter((one) => !isReplaced(one))
    .map((one) => ({ ...one, path: one.path.map(({ tags: _, ...step }) => step) }));
  return [...kept, ...below(place, value)];
}

/** The places in the result of a built-in operator. Any operator that is not listed computes a new value. */
export function passedThrough<T extends Placed>(
  operator: string,
  operands: readonly Core[],
  passedIn: (operand: Core) => readonly T[],
): readonly T[] {
  const [first, second] = operands as readonly [Core, Core];
  const elementsOf = (collection: Core): readonly T[] => at({}, passedIn(collection));
  switch (operator) {
    case 'Head':
      return at({ key: 1 }, passedIn(first));
    case 'Last':
    case 'Min':
    case 'Max':
    case 'ChooseUnique':
      return elementsOf(first);
    case 'UNION':
    case 'FlattenSet':
    case 'FlattenSeq':
      return below([{}], at({}, elementsOf(first)));
    case 'Append':
    case 'Snoc':
      return [...passedIn(first), ...below([{}], passedIn(second))];
    case 'Cons':
      return below([{}], [...passedIn(first), ...elementsOf(second)]);
    case 'InsertAt':
    case 'ReplaceAt':
      return below([{}], [...elementsOf(first), ...operands.slice(2).flatMap(passedIn)]);
    case ':>':
      return [...below([stepTo([first])], passedIn(second)), ...below([toKey], passedIn(first))];
    case 'DOMAIN':
      return below([{}], at(toKey, passedIn(first)));
    case 'Restrict':
    case 'RestrictDomain':
    case 'RestrictValues':
      return passedIn(first);
    case 'Tail':
    case 'Front':
    case 'SubSeq':
    case 'SelectSeq':
    case 'Remove':
    case 'RemoveAt':
    case 'RemoveFirst':
    case 'RemoveFirstMatch':
    case 'Reverse':
    case 'SortSeq':
    case 'SetToSeq':
    case 'SetToSortSeq':
    case 'ToSet':
    case 'Range':
    case '\\':
      return below([{}], elementsOf(first));
    case '\\o':
    case '\\cup':
    case '\\cap':
    case 'Interleave':
    case 'SymDiff':
      return below([{}], operands.flatMap(elementsOf));
    case '@@': {
      const overridden = first.kind === 'record' ? first.fields.map(({ name }) => [{ key: name }]) : [];
      const rest = overridden.reduce((passed, place) => updated(passed, place, []), passedIn(second));
      return [...passedIn(first), ...rest];
    }
    default:
      return [];
  }
}
