/** Tells from the text of a send who may read its message. */
import { isMailbox, isSelf } from '../../../compiler/internals.ts';
import type { WriteStep } from '../../../compiler/internals.ts';
import { sameValue } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Resource } from '../../model/machine/placement.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import type { CheckedProgram } from './checked-program.ts';
import { constantIndexOf } from './message-routes.ts';

/**
 * The processes that may read the message, each with its argument. An index such as `2`, `Worker` or `self` selects among
 * them. Any other may mean each reader, except the sender if its declaration starts only one process.
 */
export function addresseesOf(
  program: CheckedProgram,
  sender: ProgramParameter,
  send: WriteStep,
): readonly Resource[] {
  const readers = (program.model.placement?.resources ?? []).filter(
    ({ parameter: { variable, model, mapping } }) =>
      variable === sender.variable && isMailbox(model ?? mapping.macro) && mapping.uses.includes('r'),
  );
  const ids = idsOf(program, sender, send);
  if (ids !== undefined)
    return readers.filter(
      ({ indices }) => indices?.some((index) => ids.some((id) => sameValue(index, id))) ?? true,
    );
  return readers.filter(
    ({ parameter }) => sender.instance.relation === '\\in' || parameter.declaration !== sender.declaration,
  );
}

/** The arguments of those processes. */
export function receiversOf(
  program: CheckedProgram,
  sender: ProgramParameter,
  send: WriteStep,
): readonly ProgramParameter[] {
  return [...new Set(addresseesOf(program, sender, send).map((one) => argumentOf(program, one)))];
}

/** The mailboxes that the index of a send stands for. Undefined if only a run could tell. */
export function idsOf(
  program: CheckedProgram,
  sender: ProgramParameter,
  send: WriteStep,
): readonly Value[] | undefined {
  if (send.indices.some(isSelf))
    return program.processesOf(sender.declaration).map((one) => program.model.processes[one]?.self ?? false);
  const id = constantIndexOf(program, send);
  return id === undefined ? undefined : [id];
}

/** The statements that write an argument, in its archetype or in a procedure. */
export function writesOf(program: CheckedProgram, argument: ProgramParameter): readonly WriteStep[] {
  const symbols = program.symbolsOf(argument);
  return program.steps
    .filter((step) => step.kind === 'write')
    .filter(({ parameter }) => symbols.has(parameter));
}

/** The same argument among `program.parameters`. */
export function argumentOf(program: CheckedProgram, { parameter }: Resource): ProgramParameter {
  const { declaration, position } = parameter;
  return program.parameters.find(
    (one) => one.declaration === declaration && one.position === position,
  ) as ProgramParameter;
}
