/**
 * Follows the `call` statements of a spec: which procedures a body can reach, and where its ref parameters are passed.
 * Conditions are ignored.
 */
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

/** A `ref` parameter, and the parameters of the procedures that the bodies pass it on to. */
export function withPassedOn(parameter: object, bodies: readonly LoweredArchetype[]): ReadonlySet<object> {
  const steps = stepsWithin(bodies.flatMap(({ sections }) => sections.flatMap(({ body }) => body)));
  const calls = steps.filter((step) => step.kind === 'call');
  const reached = new Set([parameter]);
  // Iterating over a Set also visits the elements added on the way.
  for (const symbol of reached)
    for (const { procedure, args } of calls) {
      const params =
        bodies.find(({ kind, name }) => kind === 'procedure' && name === procedure)?.params ?? [];
      for (const [position, target] of params.entries()) {
        const argument = args[position];
        if (argument?.kind === 'reference' && argument.parameter === symbol) reached.add(target);
      }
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
