import type { PhaseResult, Span } from '../../compiler/internals.ts';
import { emptyConfig } from '../config/index.ts';
import type { Config } from '../config/index.ts';
import type { BuildModelOptions } from '../model/build.ts';
import { buildModel } from '../model/index.ts';
import type { BuiltModel } from '../model/index.ts';

/** The invariants and properties of a configuration, and those that the caller has added. */
interface Claims {
  readonly config: Pick<Config, 'invariants' | 'properties' | 'checkDeadlock'>;
  readonly overrides: { readonly invariants: readonly string[]; readonly properties: readonly string[] };
}

const noClaims: Claims = {
  config: { invariants: [], properties: [], checkDeadlock: false },
  overrides: { invariants: [], properties: [] },
};

/**
 * Builds an earlier spec, by default without claims, since the new one may mend a violation. It gets no SYMMETRY or VIEW,
 * because `migrate` can distinguish the states that those merge. Constants that it lacks are meant for the new spec.
 */
export function earlierModel(
  options: BuildModelOptions,
  claims = noClaims,
): PhaseResult<BuiltModel | undefined> {
  const { source, values, replacements, specification, init, next, constraints, actionConstraints } =
    options.config;
  const kept = { source, values, specification, init, next, constraints, actionConstraints };
  const build = (unknown: readonly Span[]): PhaseResult<BuiltModel | undefined> =>
    buildModel({
      ...options,
      config: {
        ...emptyConfig,
        ...kept,
        ...claims.config,
        replacements: replacements.filter(({ name }) => !unknown.includes(name.span)),
      },
      overrides: {
        ...options.overrides,
        ...claims.overrides,
        constants: (options.overrides?.constants ?? []).filter((text) =>
          unknown.every((span) => span.source.text !== text || text.slice(0, span.start).trim() !== ''),
        ),
      },
    });
  const first = build([]);
  const unknown = first.diagnostics.flatMap(({ code, span }) => (code === 'MP201' ? [span] : []));
  return first.value === undefined && unknown.length > 0 ? build(unknown) : first;
}

/** Builds an earlier spec with those claims that it can express. The others are meant for the new spec. */
export function earlierModelWithClaims(options: BuildModelOptions): BuiltModel | undefined {
  const { invariants, properties, checkDeadlock } = options.config;
  const withClaims = (isWanted: (claim: unknown) => boolean): BuiltModel | undefined =>
    earlierModel(options, {
      config: {
        invariants: invariants.filter(isWanted),
        properties: properties.filter(isWanted),
        checkDeadlock,
      },
      overrides: {
        invariants: options.overrides?.invariants?.filter(isWanted) ?? [],
        properties: options.overrides?.properties?.filter(isWanted) ?? [],
      },
    }).value;
  return (
    withClaims(() => true) ?? withClaims((claim) => withClaims((other) => other === claim) !== undefined)
  );
}
