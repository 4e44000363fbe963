/**
 * The model of a relaxed mailbox may lose any message, so a smaller capacity in the settings breaks no invariant. But a
 * `@fair` send arrives in the end, and that needs room. A reader that waits for three messages never goes on with
 * `receiveChanSize: 2`.
 */
import { defaultMailboxCapacity } from '../../../runtime/load-limits.ts';
import { capacitiesOf, isInBytes } from '../../model/index.ts';
import { withMailboxes } from '../../model/machine/mailboxes.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { safetyChecksOf } from '../../search/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function relaxedCapacityNotes(program: CheckedProgram): readonly Note[] {
  const { settings } = program.model.lowered;
  if (settings === undefined || safetyChecksOf(program.model).temporal.length === 0) return [];
  for (const argument of program.parametersWith('RelaxedMailbox')) {
    for (const { option, most, place } of capacitiesOf(argument, settings).filter((one) => !isInBytes(one))) {
      const needed = Math.min(
        defaultMailboxCapacity,
        roomOfSender(argument, program) * sendersSharing(option, argument, program),
      );
      if (most >= needed) continue;
      const text = `Assumed: the temporal properties hold although ${place} gives ${argument.name} less room than the model has for all senders together. Raise ${option} to ${needed}, or give the model a smaller bound with NewBoundedMailboxes`;
      return [note('other-program', text)];
    }
  }
  return [];
}

/**
 * The bound of a model is for each sender, but they all share the receiver's buffer. Any of them may send to any mailbox.
 * A sender's `receiveChanSize` counts too, since it applies to its whole node, and is the default of `sendChanSize`.
 */
function sendersSharing(option: string, argument: ProgramParameter, program: CheckedProgram): number {
  return option === 'receiveChanSize' ? Math.max(1, program.writersOf(argument).length) : 1;
}

/** A model without a bound stands for mailboxes of the default size. */
function roomOfSender(argument: ProgramParameter, program: CheckedProgram): number {
  let room = 0;
  withMailboxes(program.initialValueOf(argument) ?? false, (mailbox) => {
    const capacity = mailbox.get('capacity');
    room = Math.max(room, typeof capacity === 'number' && capacity > 0 ? capacity : defaultMailboxCapacity);
    return mailbox;
  });
  return room;
}
