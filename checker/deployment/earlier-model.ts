import type { PhaseResult, Span } from '../../compiler/internals.ts';
import { emptyConfig } from '../config/index.ts';
import type { BuildModelOptions } from '../model/build.ts';
import { buildModel } from '../model/index.ts';
import type { BuiltModel } from '../model/index.ts';

/**
 * Builds the earlier spec without claims, since the new one may mend a violation. It gets no SYMMETRY or VIEW either,
 * because `migrate` can distinguish the states that those merge. Constants that it lacks are meant for the new spec.
 */
export function earlierModel(options: BuildModelOptions): PhaseResult<BuiltModel | undefined> {
  const { source, values, replacements, specification, init, next, constraints, actionConstraints } =
    options.config;
  const kept = { source, values, specification, init, next, constraints, actionConstraints };
  const build = (unknown: readonly Span[]): PhaseResult<BuiltModel | undefined> =>
    buildModel({
      ...options,
      config: {
        ...emptyConfig,
        ...kept,
        replacements: replacements.filter(({ name }) => !unknown.includes(name.span)),
        checkDeadlock: false,
      },
      overrides: {
        ...options.overrides,
        invariants: [],
        properties: [],
        constants: (options.overrides?.constants ?? []).filter((text) =>
          unknown.every((span) => span.source.text !== text || text.slice(0, span.start).trim() !== ''),
        ),
      },
    });
  const first = build([]);
  const unknown = first.diagnostics.flatMap(({ code, span }) => (code === 'MP201' ? [span] : []));
  return first.value === undefined && unknown.length > 0 ? build(unknown) : first;
}
