/**
 * The model appends to an output in the step that writes it. Real processes have a queue for each output, so the writes of
 * two queues may reach their hosts in another order. host-views.ts tests the invariants on those orders. For the formulas
 * that it cannot decide, uses-of-order.ts tells whether they can see the order at all.
 */
import { stepExpressions } from '../../../compiler/internals.ts';
import type { Core } from '../../../compiler/internals.ts';
import { bodyOf } from '../../model/plan/plan.ts';
import { safetyChecksOf } from '../../search/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { outsideSearch } from '../outside-search.ts';
import { allStepsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { searchHostViews } from './host-views.ts';
import type { ViewResult } from './host-views.ts';
import { firstUseOfOrder } from './uses-of-order.ts';

const remedy =
  'Only the writes of one process to one output keep their order. Let one process write them all to one output';

export function outputOrderNotes(program: CheckedProgram): readonly Note[] {
  const { broken, isComplete } = viewsOfInvariants(program);
  const remedyForAnswers =
    program.parametersWith('Endpoint').length === 0
      ? ''
      : '. If an answer must follow an output, let the process that answers write it';
  if (broken !== undefined)
    return [
      note(
        'output-order',
        `Assumed: the hosts get the outputs in the order of their steps, or else ${broken} fails. ${remedy}${remedyForAnswers}`,
      ),
    ];
  const { bound } = program.model.spec;
  const definitions = [...bound.spec.operators, ...bound.added].map(({ definition }) => definition);
  const texts = new Set<string>();
  for (const output of program.parametersWith('OutputChannel')) {
    const { argument, parameter, variable } = output;
    if (argument.kind !== 'name' || program.writersOf(output).length < 2) continue;
    const use = firstUseOfOrder(
      observersOf(program, !isComplete),
      definitions,
      argument.symbol,
      parameter.arity,
    );
    if (use === undefined) continue;
    texts.add(
      `Assumed: the hosts get the outputs in ${variable.name} in the order of their steps, which a formula reads (${placeTextOf(use)}). ${remedy}`,
    );
  }
  return [...texts].map((text) => note('output-order', text));
}

/** Searches only if an invariant reads the writes of several queues, or an output and an endpoint. */
function viewsOfInvariants(program: CheckedProgram): ViewResult {
  const { model } = program;
  const global = program
    .parametersWith('OutputChannel')
    .filter(({ mapping }) => mapping.variable !== undefined);
  const distinct = [...new Map(global.map((one) => [one.variable, one])).values()];
  const { always } = safetyChecksOf(model);
  const endpoints = program
    .parametersWith('Endpoint')
    .filter(({ variable }) => always.some(({ reads }) => reads?.has(variable.name) === true));
  const answers = {
    variables: endpoints.map(({ variable }) => variable.name),
    processes: endpoints.flatMap(({ declaration }) => program.processesOf(declaration)),
  };
  const invariants = always.filter(({ reads }) => {
    const read = distinct.filter(({ variable }) => reads?.has(variable.name) ?? true);
    const readsAnswers = answers.variables.some((name) => reads?.has(name) === true);
    return (
      read.length > (readsAnswers ? 0 : 1) ||
      read.some((one) => one.parameter.arity > 0 || program.writersOf(one).length > 1)
    );
  });
  if (invariants.length === 0) return { broken: undefined, isComplete: true };
  const outputs = distinct.map(({ variable: { name }, parameter: { arity } }) => ({
    name,
    arity,
    slot: model.slots.findIndex(({ variable }) => variable === name),
  }));
  return (
    outsideSearch(model, () => searchHostViews(model, outputs, answers, invariants)) ?? {
      broken: undefined,
      isComplete: false,
    }
  );
}

/** The properties, the code of the processes that stand for the environment, and perhaps the invariants. */
function observersOf({ model }: CheckedProgram, withInvariants: boolean): readonly Core[] {
  const { bound } = model.spec;
  const claims = bound.added.filter((_, position) => {
    const role = model.lowered.roles[position]?.role;
    return role === 'property' || (role === 'invariant' && withInvariants);
  });
  const environment = (bound.spec.algorithm?.processes ?? []).flatMap(allStepsOf);
  return [...claims.map(bodyOf), ...environment.flatMap(stepExpressions)];
}
