/**
 * Finds the constants that a host must supply. Many constants serve only the model, such as a bound on the number of
 * messages, and a program should start without them. A constant is *needed* if the code or the types of an archetype
 * can read it.
 */
import type { CoreArgument, LoweredArchetype, LoweredSpec } from '../../lower/index.ts';
import { definitionChildren, operatorUsedBy, referencesIn } from '../../lower/index.ts';
import { bodyExpressions } from '../definitions.ts';
import { reachableOperators } from '../reachable-operators.ts';
import { isReference } from '../types/derive.ts';
import type { SpecTypes } from '../types/derive.ts';
import { expressionsOf } from '../types/spec-type.ts';

/** The constants that some archetypes and procedures read, and those that the types of their variables and constants read. */
export function neededConstants(
  bodies: readonly LoweredArchetype[],
  spec: LoweredSpec,
  { annotations }: SpecTypes,
): ReadonlySet<object> {
  const own = annotations.filter(
    ({ target }) => !isReference(target) && bodies.some(({ name }) => target.name.startsWith(`${name}.`)),
  );
  const code = bodies.flatMap(({ variables, sections }) => bodyExpressions(variables, sections));
  const needed = new Set(constantsIn([...code, ...expressionsOf(own.map(({ type }) => type))], spec));
  // Iterating over a Set also visits the elements added on the way.
  for (const constant of needed)
    for (const { target, type } of annotations)
      if (target.kind === 'constant' && target.symbol === constant)
        for (const other of constantsIn(expressionsOf([type]), spec)) needed.add(other);
  return needed;
}

/** The constants that expressions read, directly or through operators. */
export function constantsIn(cores: readonly CoreArgument[], { operators }: LoweredSpec): ReadonlySet<object> {
  if (cores.length === 0) return new Set();
  const bodies = reachableOperators(cores, operators).flatMap(({ definition }) =>
    definitionChildren(definition),
  );
  const symbols = referencesIn([...cores, ...bodies]).map((node) =>
    node.kind === 'name' ? node.symbol : operatorUsedBy(node),
  );
  return new Set(symbols.filter((symbol) => symbol?.kind === 'constant'));
}

/** The names of the constants that expressions read, in the order of their declaration. */
export function constantNamesIn(cores: readonly CoreArgument[], spec: LoweredSpec): readonly string[] {
  const read = constantsIn(cores, spec);
  return spec.constants.filter((constant) => read.has(constant)).map(({ name }) => name);
}

/** True if the expressions use a constant operator. A mere warning must not call one, since it may fail or count its calls. */
export function callsHost(expressions: readonly CoreArgument[], spec: LoweredSpec): boolean {
  const names = constantNamesIn(expressions, spec);
  return spec.constants.some(({ name, arity }) => arity > 0 && names.includes(name));
}
