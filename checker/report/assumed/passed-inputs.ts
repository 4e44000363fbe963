/** The inputs inside a value, and where they are once an expression has taken that value apart or put it into another. */
import type { Core } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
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

/** The inputs of the field or the element to which the step may lead. */
export function at({ key }: PathStep, passed: readonly Passed[]): readonly Passed[] {
  return passed.flatMap(({ input, path: [first, ...rest] }) =>
    first !== undefined && (key === undefined || (first.key ?? key) === key) ? { input, path: rest } : [],
  );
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
    case 'UNION':
      return elementsOf(first);
    case 'Append':
      return [...passedIn(first), ...below([{}], passedIn(second))];
    case ':>':
      return below([stepTo([first])], passedIn(second));
    case 'Tail':
    case 'SubSeq':
    case 'SelectSeq':
    case '\\':
      return below([{}], elementsOf(first));
    case '\\o':
    case '\\cup':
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
