/**
 * A node cannot create a resource for a mapping macro of the user's own. So the settings may claim that a built-in
 * resource behaves like it, as in `macros: { ReliableFIFOLink: TcpMailbox }`. The compiled module then describes that
 * parameter as if the spec had the built-in macro. The model keeps the spec's.
 */
import { claimFor } from '../catalogue/resource-models.ts';
import type { Claim } from '../catalogue/resource-models.ts';
import type { LoweredAlgorithm, LoweredInstance, LoweredSpec } from './lower/index.ts';
import { isOfLibrary } from './resolve/index.ts';

export type { Claim };

/** The names under which a `ref` argument can be claimed. */
interface Claimable {
  readonly parameter: string;
  readonly variable: string | undefined;
  readonly macro: string | undefined;
}

/** The subjects that a claim may have in this spec. */
export function claimSubjects({ algorithm }: LoweredSpec): readonly string[] {
  const all = algorithm?.instances.flatMap((instance) => claimableArguments(instance, algorithm)) ?? [];
  const names = all.flatMap((one) => (one === undefined ? [] : [one.macro, one.variable, one.parameter]));
  return [...new Set(names.filter((name) => name !== undefined))];
}

/** A claim whose subject is none of `claimSubjects` has no effect. */
export function withClaims(spec: LoweredSpec, claims: readonly Claim[]): LoweredSpec {
  const { algorithm } = spec;
  if (algorithm === undefined || claims.length === 0) return spec;
  const instances = algorithm.instances.map((instance) => ({
    ...instance,
    claims: claimableArguments(instance, algorithm).map(
      (one) => one && claimFor(claims, one.parameter, one)?.model,
    ),
  }));
  return { ...spec, algorithm: { ...algorithm, instances } };
}

/** By position. A built-in macro names its resource already, but a variable in memory may become a stored one. */
function claimableArguments(
  instance: LoweredInstance,
  algorithm: LoweredAlgorithm,
): (Claimable | undefined)[] {
  const { params = [] } = algorithm.archetypes.find(({ name }) => name === instance.archetype) ?? {};
  return params.map(({ name, ref }, position) => {
    const macro = algorithm.mappingMacros.find((one) => one.name === instance.mappings[position]);
    const isBuiltIn = macro !== undefined && isOfLibrary(macro.span.source);
    if (!ref || (isBuiltIn && macro.name !== 'SharedVariable')) return undefined;
    const given = instance.args[position];
    return {
      parameter: `${instance.archetype}.${name}`,
      variable: given?.kind === 'variable' ? given.variable.name : undefined,
      macro: isBuiltIn ? undefined : macro?.name,
    };
  });
}
