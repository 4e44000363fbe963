import type { LoweredAlgorithm, LoweredArchetype } from '../../lower/index.ts';
import { stepsWithin } from '../definitions.ts';

/** The given bodies and all procedures that they call, directly or indirectly. */
export function withCalled(
  bodies: readonly LoweredArchetype[],
  procedures: readonly LoweredArchetype[],
): ReadonlySet<LoweredArchetype> {
  const reached = new Set(bodies);
  const named = new Map(procedures.map((procedure) => [procedure.name, procedure]));
  // Iterating over a Set also visits the elements added on the way.
  for (const { sections } of reached)
    for (const step of sections.flatMap(({ body }) => stepsWithin(body)))
      if (step.kind === 'call') {
        const procedure = named.get(step.procedure);
        if (procedure !== undefined) reached.add(procedure);
      }
  return reached;
}

/**
 * Drops the procedures that only plain processes can run. No archetype calls them, and they or their callees use
 * something that cannot be compiled, such as process variables.
 */
export function withoutProceduresOfProcesses(
  algorithm: LoweredAlgorithm,
  canRun: (body: LoweredArchetype) => boolean,
): LoweredAlgorithm {
  if (algorithm.archetypes.length === 0) return algorithm;
  const needed = withCalled(algorithm.archetypes, algorithm.procedures);
  const procedures = algorithm.procedures.filter(
    (procedure) => needed.has(procedure) || [...withCalled([procedure], algorithm.procedures)].every(canRun),
  );
  return { ...algorithm, procedures };
}
