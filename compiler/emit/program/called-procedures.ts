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

/** Some `ref` parameters, and the parameters of the procedures that the bodies pass them on to. */
export function withPassedOn(
  parameters: readonly object[],
  bodies: readonly LoweredArchetype[],
): ReadonlySet<object> {
  const passings = Map.groupBy(passingsIn(bodies), ({ from }) => from);
  const reached = new Set(parameters);
  // Iterating over a Set also visits the elements added on the way.
  for (const parameter of reached) for (const { to } of passings.get(parameter) ?? []) reached.add(to);
  return reached;
}

/** A call passes a ref parameter on to a parameter of a procedure. */
interface Passing {
  readonly from: object;
  readonly to: object;
}

export function passingsIn(bodies: readonly LoweredArchetype[]): readonly Passing[] {
  const named = new Map(bodies.flatMap((body) => (body.kind === 'procedure' ? [[body.name, body]] : [])));
  return bodies
    .flatMap(({ sections }) => sections.flatMap(({ body }) => stepsWithin(body)))
    .filter((step) => step.kind === 'call')
    .flatMap(({ procedure, args }) =>
      args.flatMap((argument, position) => {
        const to = named.get(procedure)?.params[position];
        return argument.kind === 'reference' && to !== undefined ? [{ from: argument.parameter, to }] : [];
      }),
    );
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
