/**
 * Finds out which ref parameters are read and which are written. A factory needs this to ask for a `Readable` or a
 * `Writable` resource, and a mapping records it as its `uses`. It needs no annotations.
 *
 * If an archetype passes `ref out` to a procedure that writes it, `out` counts as written. Conditions are ignored.
 */
import { referencesIn } from '../../lower/index.ts';
import type { LoweredArchetype } from '../../lower/index.ts';
import { bodyExpressions, stepsWithin } from '../definitions.ts';
import { passingsIn } from '../program/called-procedures.ts';

/** The ref parameters that are read and that are written, also by the procedures that they are passed to. */
export interface Directions {
  readonly reads: ReadonlySet<object>;
  readonly writes: ReadonlySet<object>;
}

/** `bodies` are all archetypes and procedures. */
export function directionsIn(bodies: readonly LoweredArchetype[]): Directions {
  const reads = new Set<object>();
  const writes = new Set<object>();
  for (const { variables, sections } of bodies) {
    for (const node of referencesIn(bodyExpressions(variables, sections)))
      if (node.kind === 'nestedRead') reads.add(node.parameter);
    for (const step of sections.flatMap(({ body }) => stepsWithin(body)))
      if (step.kind === 'read' || step.kind === 'write')
        (step.kind === 'read' ? reads : writes).add(step.parameter);
  }
  const passings = Map.groupBy(passingsIn(bodies), ({ to }) => to);
  // Iterating over a Set also visits the elements added on the way.
  for (const used of [reads, writes])
    for (const parameter of used) for (const { from } of passings.get(parameter) ?? []) used.add(from);
  return { reads, writes };
}
