/**
 * A persistent variable has no schema unless the host gives it one, because testing each write would cost too much. Nor has
 * a replica that is passed with `[_]`. But a stored value may stem from a spec with a wider type, and no check of the
 * present spec has seen that value.
 */
import { StoredStateError } from '../../kernel/index.ts';
import type { Schema } from '../../schema/index.ts';
import { domain, elements, isFunctionLike, sameValue, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { FoundVariable } from './found-variable.ts';
import type { Plan, Start } from './plan.ts';

/** The warning for a stored value that the parameter's annotation does not allow. Released programs run with such values. */
export function storedTypeWarning(
  { iface, archetype }: Start,
  { parameter, mapping }: Plan,
  found: FoundVariable,
): StoredStateError | undefined {
  if (mapping.stored === undefined) return undefined;
  let problem: string | undefined;
  try {
    problem = firstProblem(mapping.stored(iface), found, found.arity);
  } catch {
    // The type may need a constant that the program does not, so its failure must not prevent the start.
    return undefined;
  }
  if (problem === undefined) return undefined;
  return new StoredStateError(
    `${mapping.place}: the stored value of ${found.name} does not have the type of ${archetype.name}.${parameter}:`,
    [problem],
    `The program runs with that value, which no check of this spec has tried. Widen the type, and let a step convert the value${found.isReplica ? '' : ', or give the variable the options schema and migrate'}.`,
  );
}

/** A stored variable, or one of its elements. */
interface Part {
  readonly name: string;
  readonly value: Value;
  readonly initial: Value | undefined;
}

/**
 * An initial value such as `Nil` may lie outside the type on purpose, so a part that still has it is not tested.
 * @param depth The number of indices that lead to a value of the type.
 */
function firstProblem(
  type: Schema<unknown>,
  { name, value, initial }: Part,
  depth: number,
): string | undefined {
  if (depth <= 0) {
    const isRight = type.accepts(value) || (initial !== undefined && sameValue(value, initial));
    return isRight ? undefined : type.problemWith(value, name)?.message;
  }
  if (!isFunctionLike(value)) return undefined;
  for (const key of elements(domain(value))) {
    const element = {
      name: `${name}[${toTlaString(key)}]`,
      value: value.get(key) as Value,
      initial: initial !== undefined && isFunctionLike(initial) ? initial.get(key) : undefined,
    };
    const problem = firstProblem(type, element, depth - 1);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
