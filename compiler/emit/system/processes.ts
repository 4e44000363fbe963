/**
 * Lists the `ref` arguments of a spec's `instance` lines, each with the variable and the mapping macro that the model
 * gives it. The list only restates the spec, and the checker, log validation and the warnings read it too. bindings.ts
 * draws the conclusions for a node.
 */
import type { Mapping } from '../../../catalogue/resource-models.ts';
import type { Core, LoweredAlgorithm, LoweredArchetype, LoweredInstance } from '../../lower/index.ts';
import { isOfLibrary } from '../../resolve/index.ts';
import type { ArchetypeParameterSymbol } from '../../resolve/index.ts';
import { placeOf } from '../text/spans.ts';
import { withPassedOn } from '../program/called-procedures.ts';
import { directionsIn } from '../types/directions.ts';

/** One `ref` parameter of one `instance` line. */
export interface MappedParameter {
  readonly instance: LoweredInstance;
  readonly parameter: ArchetypeParameterSymbol;
  /** The global variable, or the expression from which each process gets its own. */
  readonly argument: Core;
  readonly mapping: Mapping;
}

export function archetypeOf(instance: LoweredInstance, { archetypes }: LoweredAlgorithm): LoweredArchetype {
  return archetypes.find(({ name }) => name === instance.archetype) as LoweredArchetype;
}

/** The `ref` parameters of all `instance` lines. */
export function mappedParameters(algorithm: LoweredAlgorithm): readonly MappedParameter[] {
  const { reads, writes } = directionsIn([...algorithm.archetypes, ...algorithm.procedures]);
  return algorithm.instances.flatMap((instance) =>
    archetypeOf(instance, algorithm).params.flatMap((parameter, position) => {
      const given = instance.args[position];
      if (!parameter.ref || given === undefined) return [];
      const macro = algorithm.mappingMacros.find(({ name }) => name === instance.mappings[position]);
      const mapping: Mapping = {
        place: placeOf(instance.mappingSpans[position] ?? given.span),
        ...macroFields(macro, instance.claims?.[position]),
        ...(given.kind === 'variable' && { variable: given.variable.name }),
        ...(parameter.arity > 0 && { arity: parameter.arity }),
        uses: `${reads.has(parameter) ? 'r' : ''}${writes.has(parameter) ? 'w' : ''}`,
      };
      const argument: Core =
        given.kind === 'value' ? given.value : { kind: 'name', symbol: given.variable, span: given.span };
      return [{ instance, parameter, argument, mapping }];
    }),
  );
}

/** The parameters to which some instance applies a mapping macro, and those of procedures that they are passed to. */
export function parametersWithMacros(
  instances: readonly LoweredInstance[],
  bodies: readonly LoweredArchetype[],
): ReadonlySet<object> {
  const mapped = instances.flatMap(({ archetype, mappings }) => {
    const params = bodies.find(({ name }) => name === archetype)?.params ?? [];
    return params.filter((_, position) => mappings[position] !== undefined);
  });
  return withPassedOn(mapped, bodies);
}

/**
 * The fields of a mapping that name its macro. A *claim* in the settings says that a built-in resource stands behind
 * the user's macro. The mapping then names the built-in macro, and keeps the user's as `claim`.
 */
function macroFields(
  macro: LoweredAlgorithm['mappingMacros'][number] | undefined,
  claimed: string | undefined,
): Pick<Mapping, 'macro' | 'isOwnMacro' | 'claim'> {
  const isOwnMacro = macro !== undefined && !isOfLibrary(macro.span.source);
  if (claimed !== undefined) return { macro: claimed, claim: isOwnMacro ? macro.name : '' };
  if (macro === undefined) return {};
  return isOwnMacro ? { macro: macro.name, isOwnMacro } : { macro: macro.name };
}
