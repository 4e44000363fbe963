/**
 * The model appends to a shared output in the order of the steps. Real processes each have a queue of their own, so the
 * outputs of two may reach their hosts in another order. That matters only to a formula that can see the order.
 */
import { stepExpressions } from '../../../compiler/internals.ts';
import type { Core } from '../../../compiler/internals.ts';
import { bodyOf } from '../../model/plan/plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { allStepsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { firstUseOfOrder } from './uses-of-order.ts';

export function outputOrderNotes(program: CheckedProgram): readonly Note[] {
  const { spec } = program.model;
  const definitions = [...spec.bound.spec.operators, ...spec.bound.added].map(({ definition }) => definition);
  const texts = new Set<string>();
  for (const output of program.parametersWith('OutputChannel')) {
    const { argument, parameter, variable } = output;
    if (argument.kind !== 'name' || program.writersOf(output).length < 2) continue;
    const use = firstUseOfOrder(observersOf(program), definitions, argument.symbol, parameter.arity);
    if (use === undefined) continue;
    texts.add(
      `Assumed: the outputs that several processes write to ${variable.name} keep the order of their steps, which a formula reads (${placeTextOf(use)}). Only those of one process do. Let one process write them all, or give each its own output`,
    );
  }
  return [...texts].map((text) => note('output-order', text));
}

/** The invariants and properties, and the code of the processes that stand for the environment. */
function observersOf({ model }: CheckedProgram): readonly Core[] {
  const { bound } = model.spec;
  const claims = bound.added.filter((_, position) => {
    const role = model.lowered.roles[position]?.role;
    return role === 'invariant' || role === 'property';
  });
  const environment = (bound.spec.algorithm?.processes ?? []).flatMap(allStepsOf);
  return [...claims.map(bodyOf), ...environment.flatMap(stepExpressions)];
}
