/**
 * A check proves that the capacity in the settings has room for the messages of each sender. But the processes of one node
 * share their buffer for a mailbox, so one of them may block because of another's messages.
 */
import { grouped } from '../../../compiler/internals.ts';
import { capacitiesOf, isInBytes } from '../../model/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function sharedBufferNotes(program: CheckedProgram): readonly Note[] {
  const { lowered, parts } = program.model;
  const { settings } = lowered;
  if (settings === undefined || !parts.waiting.checksProgress) return [];
  for (const argument of program.parametersWith('TcpMailbox')) {
    const capacity = capacitiesOf(argument, settings).find((one) => !isInBytes(one));
    if (capacity === undefined) continue;
    const senders = program.startedWritersOf(argument).find(({ length }) => length > 1);
    if (senders === undefined) continue;
    const names = `${grouped(senders.length)} processes of ${[...new Set(senders)].join(', ')}`;
    const text = `Assumed: each sender to ${argument.variable.name} has the ${capacity.option} ${capacity.most} (${capacity.place}) to itself, but ${names} run on one node and share it. Accept this if it has room for the messages of them all`;
    return [note('backlog', text)];
  }
  return [];
}
