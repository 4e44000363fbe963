/**
 * `NewMailboxes(ids)` has a mailbox for each id. A program has one only where a process reads it. It drops a message to any
 * other id, and `mpcal-ts run` fails for that loss.
 */
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';
import { readersOf } from './stranded-messages.ts';

export function readerNotes(program: CheckedProgram): readonly Note[] {
  const mailboxes = [...program.parametersWith('TcpMailbox'), ...program.parametersWith('RelaxedMailbox')];
  const written = mailboxes.filter(({ mapping }) => mapping.uses.includes('w'));
  return [...new Map(written.map((one) => [one.variable, one])).values()].flatMap((argument) => {
    const { name } = argument.variable;
    if (program.keysOf(argument).every((id) => hasReader(program, argument, id))) return [];
    const queue = program.queuesOf(argument).find(({ mailbox }) => !hasReader(program, argument, mailbox));
    if (queue === undefined) return [];
    const text = `Assumed: ${name}[${toTlaString(queue.mailbox)}] keeps the messages from process ${toTlaString(queue.sender)}, but no process reads it. A program drops them, and its run fails. Correct the id, or write to an output instead`;
    return [note('no-reader', text)];
  });
}

export function hasReader({ model }: CheckedProgram, argument: ProgramParameter, id: Value): boolean {
  return readersOf(model, argument, id)?.length !== 0;
}
