/**
 * The usual macro for a mailbox is one queue: a write appends, and a read takes the head. That gives one order to the
 * messages of all senders, whereas a real mailbox only keeps the order of each sender.
 *
 *     net[store] := "put"; net[reader] := "go"      \* the writer
 *     await net[self] = "go"; net[store] := "get"   \* the reader, whose "get" may reach the store first
 *
 * Such a macro loses nothing either, whereas a relaxed mailbox does. This rule finds both among the claims of the settings.
 * A macro that makes a choice may well model the real mailbox, so it gets no doubt.
 */
import { isMailbox, isSelf, makesChoice } from '../../../compiler/internals.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { idsOf, receiversOf, writesOf } from './addressees.ts';
import type { CheckedProgram } from './checked-program.ts';

export function claimedMailboxNotes(program: CheckedProgram): readonly Note[] {
  if (!program.hasSettings) return [];
  const texts = new Set<string>();
  for (const reader of program.parameters) {
    const { model, mapping, variable } = reader;
    if (!isMailbox(model) || mapping.claim === undefined || !mapping.uses.includes('r')) continue;
    if (makesChoice(program.macroOf(reader)?.read ?? [])) continue;

    const senders = sendersTo(program, reader);
    if (maySeeOvertaking(program, reader, senders))
      texts.add(
        `Assumed: ${variable.name} delivers the messages of different senders in the order in which they were sent, as ${mapping.claim} does. A real ${model} only keeps the order of each sender. Map through ${model} to check that, or let the read choose among the messages`,
      );
    const losesNothing = (sender: ProgramParameter): boolean =>
      !makesChoice(program.macroOf(sender)?.write ?? []);
    if (model === 'RelaxedMailbox' && senders.some(losesNothing))
      texts.add(
        `Assumed: ${variable.name} loses no message, as in ${mapping.claim}. A real RelaxedMailbox may lose any. Map through RelaxedMailbox to check that, or claim TcpMailbox`,
      );
  }
  return [...texts].map((text) => note('claim', text));
}

/** The arguments through which a message may get to the reader. */
function sendersTo(program: CheckedProgram, reader: ProgramParameter): readonly ProgramParameter[] {
  return program.parameters
    .filter(({ variable, model }) => variable === reader.variable && isMailbox(model))
    .filter((sender) =>
      writesOf(program, sender).some((send) => receiversOf(program, sender, send).includes(reader)),
    );
}

/**
 * Two messages have an order only if one sender can learn that the other has sent. Clients that talk to nobody but their
 * server cannot: one learns of another only from the server, which has read the message by then.
 */
function maySeeOvertaking(
  program: CheckedProgram,
  reader: ProgramParameter,
  senders: readonly ProgramParameter[],
): boolean {
  const count = senders.reduce((sum, sender) => sum + partnerCount(program, sender, reader), 0);
  return count > 1 && senders.some((one) => hasSeveralAddressees(program, one) || hasOtherWays(program, one));
}

/** The number of the sender's processes in the real program that may write to one of the reader's. */
function partnerCount(program: CheckedProgram, sender: ProgramParameter, reader: ProgramParameter): number {
  const sendsToItself = writesOf(program, sender).some(({ indices }) => indices.some(isSelf));
  const isOwnPartner = sender.declaration === reader.declaration && !sendsToItself;
  return program.startedCountOf(sender) - Number(isOwnPartner);
}

function hasSeveralAddressees(program: CheckedProgram, sender: ProgramParameter): boolean {
  const knownIds = new Set<string>();
  const possibleReaders = new Set<ProgramParameter>();
  for (const send of writesOf(program, sender)) {
    const ids = idsOf(program, sender, send);
    if (ids === undefined) for (const one of receiversOf(program, sender, send)) possibleReaders.add(one);
    else for (const id of ids) knownIds.add(toTlaString(id));
  }
  const counts = [...possibleReaders].map((reader) => partnerCount(program, reader, sender));
  return counts.reduce((sum, count) => sum + count, knownIds.size) > 1;
}

/** True if the sender's process can tell another one something without these mailboxes, or if a clock orders the two. */
function hasOtherWays(program: CheckedProgram, sender: ProgramParameter): boolean {
  const isReadBySomeone = ({ variable }: ProgramParameter): boolean =>
    program.parameters.some((one) => one.variable === variable && one.mapping.uses.includes('r'));
  return program.parameters
    .filter(({ declaration, variable }) => declaration === sender.declaration && variable !== sender.variable)
    .filter(({ mapping }) => mapping.variable !== undefined && mapping.isOwnElement !== true)
    .some((one) => one.model === 'Clock' || (one.mapping.uses.includes('w') && isReadBySomeone(one)));
}
