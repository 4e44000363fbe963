/**
 * Follows a kind of value, such as a time, through the statements of an archetype. It ignores their order: a variable that
 * gets such a value anywhere counts as holding one everywhere.
 */
import type { Core, CoreArgument, Step } from '../../../compiler/internals.ts';
import type { CheckedProgram } from './checked-program.ts';

/** True if the expression gives such a value. `holders` has the names that are known to hold one. */
export type Carries = (core: Core, holders: ReadonlySet<object>) => boolean;

/** The variables, parameters, bound names and temporaries that may hold such a value, beginning with `sources`. */
export function holdersAmong(
  program: CheckedProgram,
  steps: readonly Step[],
  sources: readonly object[],
  carries: Carries,
): ReadonlySet<object> {
  const holders = new Set(sources);
  const assignments = steps.flatMap((step) => assignmentsOf(step, program));
  for (let known = -1; known < holders.size;) {
    known = holders.size;
    for (const step of steps)
      if (step.kind === 'read' && holders.has(step.parameter)) holders.add(step.temporary);
    for (const { target, value } of assignments) if (carries(value, holders)) holders.add(target);
  }
  return holders;
}

/** The variable, parameter, bound name or temporary that an expression is. */
export function holderIn(node: CoreArgument): object | undefined {
  if (node.kind === 'name') return node.symbol;
  if (node.kind === 'temporary') return node.temporary;
  return node.kind === 'nestedRead' ? node.parameter : undefined;
}

function assignmentsOf(step: Step, { model }: CheckedProgram): readonly { target: object; value: Core }[] {
  switch (step.kind) {
    case 'evaluate':
      return [{ target: step.temporary, value: step.value }];
    case 'set':
      return [{ target: step.target, value: step.value }];
    case 'write':
      return [{ target: step.parameter, value: step.value }];
    case 'bind':
      return [{ target: step.symbol, value: step.value }];
    case 'choose':
      return [{ target: step.symbol, value: step.set }];
    case 'call': {
      const params = model.spec.layout.procedures.find(({ name }) => name === step.procedure)?.params ?? [];
      return step.args.flatMap((argument, position) =>
        argument.kind === 'value' ? [{ target: params[position] as object, value: argument.value }] : [],
      );
    }
    default:
      return [];
  }
}
