/**
 * Lets a spec with the user's own mapping macros run on built-in resources.
 *
 * A node cannot create a resource for a macro that it does not know. So the settings may *claim* that a built-in
 * resource behaves like it, as in `macros: { ReliableFIFOLink: TcpMailbox }`. The compiled module then describes that
 * parameter as if the spec had the built-in macro. The model keeps the user's macro, and nothing here checks that the
 * claim is true.
 */
import { claimFor, subjectsOf } from '../../catalogue/resource-models.ts';
import type { Claim } from '../../catalogue/resource-models.ts';
import { mappedParameters } from '../emit/index.ts';
import type { MappedParameter } from '../emit/index.ts';
import type { LoweredSpec } from '../lower/index.ts';

export type { Claim };

/** The names that may stand on the left of a claim for this spec: its mapping macros and its mapped parameters. */
export function claimSubjects({ algorithm }: LoweredSpec): readonly string[] {
  const all = algorithm === undefined ? [] : mappedParameters(algorithm);
  return [...new Set(all.flatMap((one) => subjectsOf(nameOf(one), one.mapping).toReversed()))];
}

/** Records the claims in the spec's instances. A claim whose subject is not among `claimSubjects` has no effect. */
export function withClaims(spec: LoweredSpec, claims: readonly Claim[]): LoweredSpec {
  const { algorithm } = spec;
  if (algorithm === undefined || claims.length === 0) return spec;
  const all = mappedParameters(algorithm);
  const instances = algorithm.instances.map((instance) => {
    const { params = [] } = algorithm.archetypes.find(({ name }) => name === instance.archetype) ?? {};
    const own = params.map((param) =>
      all.find((one) => one.instance === instance && one.parameter === param),
    );
    return {
      ...instance,
      claims: own.map((one) => one && claimFor(claims, nameOf(one), one.mapping)?.model),
    };
  });
  return { ...spec, algorithm: { ...algorithm, instances } };
}

function nameOf({ instance, parameter }: MappedParameter): string {
  return `${instance.archetype}.${parameter.name}`;
}
