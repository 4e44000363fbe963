/**
 * The *roots* of a model are the expressions that it evaluates. Only the definitions that they reach are emitted, so a
 * definition that the checker cannot evaluate is no error unless the model uses it.
 */
import type { Core } from '../../lower/index.ts';
import { bodyExpressions, expressionsIn } from '../definitions.ts';
import type { ModelLayout } from './layout.ts';
import type { Transition } from './transitions.ts';

export function transitionRoots(transitions: readonly Transition[] = []): readonly Core[] {
  return transitions.flatMap(({ core, ranges }) => [...ranges.map(({ set }) => set), core]);
}

/** All expressions of the algorithm. */
export function bodyRoots(layout: ModelLayout): readonly Core[] {
  return [...initialRoots(layout), ...stepRoots(layout)];
}

/** The expressions that build the initial states. */
export function initialRoots(layout: ModelLayout): readonly Core[] {
  return [
    ...layout.globals.flatMap(({ initial }) => (initial === undefined ? [] : [initial.value])),
    ...layout.declarations.flatMap(({ body }) => bodyExpressions(body.variables, [])),
    ...layout.declarations.flatMap(({ id, instance }) => [
      ...(id === undefined ? [] : [id]),
      ...(instance?.args ?? []).flatMap((argument) => (argument.kind === 'value' ? [argument.value] : [])),
    ]),
  ];
}

/** The initial roots, plus the initial values of procedure parameters and variables. */
export function beginningRoots(layout: ModelLayout): readonly Core[] {
  return [
    ...initialRoots(layout),
    ...layout.procedures.flatMap(({ variables, paramInitials }) => [
      ...bodyExpressions(variables, []),
      ...paramInitials.flatMap((initial) => (initial === undefined ? [] : [initial.value])),
    ]),
  ];
}

/** The expressions that steps evaluate. A call also initialises the variables of its procedure. */
export function stepRoots(layout: ModelLayout): readonly Core[] {
  return [
    ...layout.declarations.flatMap(({ body }) => bodyExpressions([], body.sections)),
    ...layout.procedures.flatMap((body) => bodyExpressions(body.variables, body.sections)),
    ...[...layout.declarations.map(({ body }) => body), ...layout.procedures].flatMap((body) =>
      body.paramInitials.flatMap((initial) => (initial === undefined ? [] : [initial.value])),
    ),
    ...layout.mappingMacros.flatMap(
      ({ read, write, commit, restart, validate, fair, unsent, bound, refused }) =>
        expressionsIn(
          [read, write, commit, restart, validate, fair, unsent, bound, refused].flatMap(
            (steps = []) => steps,
          ),
        ),
    ),
  ];
}
