/** The inputs inside a value, and where they are once an expression has taken that value apart or put it into another. */
import type { Core } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { toKey } from './input-parts.ts';
import type { Part, Path, PathStep } from './input-parts.ts';

/** A part of what a read of an endpoint, an input channel or a task gives. */
export interface Input extends Part {
  readonly source: ProgramParameter;
}

/** A value has this input at this path. */
export interface Passed {
  readonly input: Input;
  readonly path: Path;
}

/** `tree := [left |-> tree, right |-> tree]` would give an input ever more paths. A set keeps this many for each. */
const mostPaths = 16;

export class PassedSet {
  private readonly members: Passed[] = [];
  /** The JSON of the paths of each input. */
  private readonly paths = new Map<Input, Set<string>>();

  constructor(members: readonly Passed[] = []) {
    for (const one of members) this.add(one);
  }

  /** Returns true if it is new. */
  add(passed: Passed): boolean {
    const paths = this.paths.get(passed.input) ?? new Set<string>();
    if (paths.size === mostPaths) return false;
    const key = JSON.stringify(passed.path);
    if (paths.has(key)) return false;
    this.paths.set(passed.input, paths.add(key));
    this.members.push(passed);
    return true;
  }

  toArray(): readonly Passed[] {
    return [...this.members];
  }
}

/** The step that `f[indices]` takes. */
export function stepTo([index, ...others]: readonly Core[]): PathStep {
  if (others.length > 0) return {};
  if (index?.kind === 'integer') return { key: Number(index.value) };
  return index?.kind === 'string' ? { key: index.value } : {};
}

/** The inputs of a larger value, which has this one at `prefix`. */
export function below(prefix: Path, passed: readonly Passed[]): readonly Passed[] {
  return passed.map(({ input, path }) => ({ input, path: [...prefix, ...path] }));
}

/** The inputs of the field, the element or the key to which the step may lead. */
export function at({ key, isToKey }: PathStep, passed: readonly Passed[]): readonly Passed[] {
  return passed.flatMap(({ input, path: [first, ...rest] }) => {
    if (first === undefined || first.isToKey !== isToKey) return [];
    return key === undefined || (first.key ?? key) === key ? { input, path: rest } : [];
  });
}

/** One update of an EXCEPT. It may change a tag, so the records lose theirs. */
export function updated(base: readonly Passed[], place: Path, value: readonly Passed[]): readonly Passed[] {
  const isReplaced = ({ path }: Passed): boolean =>
    place.every(({ key }, depth) => key !== undefined && path[depth]?.key === key);
  const kept = base
    .filter((one) => !isReplaced(one))
    .map(({ input, path }) => ({ input, path: path.map(({ tags: _, ...step }) => step) }));
  return [...kept, ...below(place, value)];
}

/** The inputs in the result of a built-in operator. Any operator that is not listed computes a new value. */
export function passedThrough(
  operator: string,
  operands: readonly Core[],
  passedIn: (operand: Core) => readonly Passed[],
): readonly Passed[] {
  const [first, second] = operands as readonly [Core, Core];
  const elementsOf = (collection: Core): readonly Passed[] => at({}, passedIn(collection));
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
