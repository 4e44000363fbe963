/** `NewBoundedMailboxes` cuts off the runs in which a sender gets far ahead. Only a short random search tries those. */
import { isMailbox } from '../../../compiler/internals.ts';
import { defaultMailboxCapacity } from '../../../runtime/load-limits.ts';
import { smallestCapacityOf } from '../../model/plan/capacities.ts';
import type { CheckedProgram } from './checked-program.ts';

/** The names of the variables whose mailboxes hold less in the model than in a program, by default or with the settings. */
export function smallMailboxesOf(program: CheckedProgram): readonly string[] {
  const { settings } = program.model.lowered;
  const users = program.parameters.filter(({ model }) => isMailbox(model));
  const small = users.filter((user) => {
    const sharers = users.filter(({ variable }) => variable === user.variable);
    const room =
      settings === undefined
        ? defaultMailboxCapacity
        : smallestCapacityOf(sharers, settings, 'receiveChanSize', defaultMailboxCapacity);
    return program.boundsOfMailboxes(user).some((bound) => bound < room);
  });
  return [...new Set(small.map(({ variable }) => variable.name))];
}
