/**
 * The model of a relaxed mailbox may lose any message, so a smaller capacity in the settings breaks no invariant. But a
 * `@fair` send arrives in the end, and that needs room. A reader that waits for three messages never goes on with
 * `receiveChanSize: 2`.
 */
import { defaultMailboxCapacity } from '../../../runtime/load-limits.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';
import { capacitiesOf, isInBytes } from '../../model/index.ts';
import { withMailboxes } from '../../model/machine/mailboxes.ts';
import type { Resource } from '../../model/machine/placement.ts';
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
      const room = roomOfSender(argument, program);
      // A send buffer always keeps one message of each lane. `receiveChanSize` is the default of its size.
      const sharers = Math.max(sendersSharing(option, argument, program), room > 1 ? mostLanes(program) : 1);
      const needed = Math.min(defaultMailboxCapacity, room * sharers);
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
  if (option !== 'receiveChanSize') return 1;
  return Math.max(1, program.writersOf(argument).length, startedWritersOf(argument, program));
}

/** The constants of the settings may start more of them than the model has. */
function startedWritersOf({ variable }: ProgramParameter, program: CheckedProgram): number {
  const writing = program.parameters
    .filter((one) => one.variable === variable && one.mapping.uses.includes('w'))
    .map(({ instance }) => instance.name);
  const started = program.model.lowered.settings?.rehearsal?.started ?? [];
  return started.filter((name) => writing.includes(name)).length;
}

/** A node has one send buffer for each peer, with a lane for each of its processes and each mailbox there. */
function mostLanes(program: CheckedProgram): number {
  const { nodes = [], resources = [] } = program.model.placement ?? {};
  const usersOn = (node: readonly number[], use: string): readonly Resource[] =>
    resources.filter(
      ({ process, parameter }) =>
        node.includes(process) &&
        parameter.model === 'RelaxedMailbox' &&
        parameter.mapping.uses.includes(use),
    );
  const mailboxesOf = ({ parameter, indices }: Resource): readonly string[] =>
    (indices ?? program.keysOf(parameter)).map((id) => `${parameter.variable.name}[${toTlaString(id)}]`);
  const counts = nodes.map((node) => ({
    senders: new Set(usersOn(node, 'w').map(({ process }) => process)).size,
    mailboxes: new Set(usersOn(node, 'r').flatMap(mailboxesOf)).size,
  }));
  const laneCounts = counts.flatMap((from) =>
    counts.filter((to) => to !== from).map((to) => from.senders * to.mailboxes),
  );
  return laneCounts.reduce((most, count) => Math.max(most, count), 1);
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
