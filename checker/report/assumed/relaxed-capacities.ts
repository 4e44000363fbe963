/**
 * The model of a relaxed mailbox may lose any message, so a smaller capacity in the settings breaks no invariant. But a
 * `@fair` send arrives in the end, and that needs room. A reader that waits for three messages never goes on with
 * `receiveChanSize: 2`.
 */
import { defaultMailboxCapacity } from '../../../runtime/load-limits.ts';
import type { Capacity, ProgramSettings } from '../../config/index.ts';
import { capacitiesOf, capacitiesOnAllNodes } from '../../model/plan/capacities.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { safetyChecksOf } from '../../search/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { absentDeclarationsOf } from './absent-processes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function relaxedCapacityNotes(program: CheckedProgram): readonly Note[] {
  const { settings } = program.model.lowered;
  if (settings === undefined || safetyChecksOf(program.model).temporal.length === 0) return [];
  for (const argument of program.parametersWith('RelaxedMailbox')) {
    const capacities = capacitiesOf(argument, settings);
    const ofMailbox = smallestOf(capacities, ['receiveChanSize']);
    const ofBuffer = smallestOf(capacities, optionsOfBuffer(argument, settings));
    const text =
      smallMailboxText(program, argument, ofMailbox) ?? smallBufferText(program, argument, ofBuffer);
    if (text !== undefined) return [note('other-program', text)];
  }
  return [];
}

/** Each node may have its own value. */
function smallestOf(capacities: readonly Capacity[], options: readonly string[]): Capacity | undefined {
  return capacities.filter(({ option }) => options.includes(option)).sort((a, b) => a.most - b.most)[0];
}

/** `receiveChanSize` is the default of `sendChanSize`, so it counts unless the settings give that for all nodes. */
function optionsOfBuffer(argument: ProgramParameter, settings: ProgramSettings): readonly string[] {
  const isGiven = capacitiesOnAllNodes(argument, settings).some(({ option }) => option === 'sendChanSize');
  return isGiven ? ['sendChanSize'] : ['sendChanSize', 'receiveChanSize'];
}

/**
 * The bound of a model is for each sender, but they all share the receiver's buffer. Any of them may send to any mailbox.
 * A sender's `receiveChanSize` counts too, since it applies to its whole node.
 */
function smallMailboxText(
  program: CheckedProgram,
  argument: ProgramParameter,
  capacity: Capacity | undefined,
): string | undefined {
  if (capacity === undefined) return undefined;
  // The constants of the settings may start more of them than the model has.
  const startedWriters = program.startedWritersOf(argument).flat();
  const senders = Math.max(1, program.writersOf(argument).length, startedWriters.length);
  // A model without a bound stands for mailboxes of the default size.
  const roomOfSender = program.boundOfMailboxes(argument) ?? defaultMailboxCapacity;
  const needed = Math.min(defaultMailboxCapacity, roomOfSender * senders);
  if (capacity.most >= needed) return undefined;
  return `Assumed: the temporal properties hold although ${capacity.place} gives ${argument.name} less room than the model has for all senders together. Raise receiveChanSize to ${needed}, or give the model a smaller bound with NewBoundedMailboxes`;
}

/**
 * The model has nothing like the send buffer. A node has one for each peer, which all its processes and sets of mailboxes
 * share. It drops the oldest message, where the model drops the newest. So no bound of the model tells which size suffices.
 */
function smallBufferText(
  program: CheckedProgram,
  argument: ProgramParameter,
  capacity: Capacity | undefined,
): string | undefined {
  if (capacity === undefined || capacity.most >= defaultMailboxCapacity) return undefined;
  if (!maySendToPeer(program, argument)) return undefined;
  const remedy =
    capacity.option === 'sendChanSize'
      ? `Raise sendChanSize to ${defaultMailboxCapacity}`
      : `Add sendChanSize: ${defaultMailboxCapacity} to its options under archetypes.${argument.instance.archetype}`;
  return `Assumed: the temporal properties hold although ${capacity.place} gives ${argument.name} a send buffer of ${capacity.most}, which may drop the same message of each burst. ${remedy}`;
}

/** True if a node with this argument writes its variable, and some process is not on that node. */
function maySendToPeer(program: CheckedProgram, argument: ProgramParameter): boolean {
  const nodes = program.startedNodes;
  if (nodes.length === 1 && absentDeclarationsOf(program).length === 0) return false;
  return program
    .startedWritersOf(argument)
    .some((writers, node) => writers.length > 0 && nodes[node]?.includes(argument.instance.name) === true);
}
