/**
 * The model keeps a TCP message until it is read, also after its sender has finished. With `run --node`, a finished node
 * tries for a minute, and then exits. It cannot wait for ever, because it cannot tell a receiver that starts late from one
 * that has finished too.
 *
 * Only nodes with addresses can start separately, so other settings get no note.
 */
import { stepsWithin } from '../../../compiler/internals.ts';
import type { Section } from '../../../compiler/internals.ts';
import type { Placement, Resource } from '../../model/machine/placement.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { isFinish } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow, stepsAfter } from './control-flow.ts';

export function lastMessageNotes(program: CheckedProgram): readonly Note[] {
  const { placement } = program.model;
  if (placement?.settings?.hasAddresses !== true) return [];
  const sender = placement.resources.find((one) => mayLeaveMessage(program, placement, one));
  if (sender === undefined) return [];
  const text =
    `Assumed: the last message of ${program.processName(sender.process)} arrives, although its node has finished. ` +
    'With run --node, that node gives up if the receiver is away for a minute. Start it with --until stopped, and accept this doubt';
  return [note('last-message', text)];
}

function mayLeaveMessage(
  program: CheckedProgram,
  { nodes, resources }: Placement,
  { process, parameter }: Resource,
): boolean {
  if (parameter.model !== 'TcpMailbox' || !parameter.mapping.uses.includes('w')) return false;
  const home = nodes.find((node) => node.includes(process)) ?? [];
  const isOnNode = (node: readonly number[], isWanted: (one: Resource['parameter']) => boolean): boolean =>
    resources.some((one) => node.includes(one.process) && isWanted(one.parameter));
  // A node with a replica serves its peers until it is stopped.
  const staysOpen = isOnNode(home, ({ model }) => model === 'Replicated' || model === 'Crdt');
  if (staysOpen || !home.every((one) => program.mayFinish(one))) return false;
  const isReader = ({ variable, mapping }: Resource['parameter']): boolean =>
    variable === parameter.variable && mapping.uses.includes('r');
  const receivers = nodes.filter((node) => node !== home && isOnNode(node, isReader));
  // With several, an answer may come from another node than the one that lacks a message.
  return receivers.length > 1 || (receivers.length === 1 && mayFinishUnanswered(program, parameter));
}

/** True if the process can get from a send to its end without a later step that reads its mailbox. */
function mayFinishUnanswered(
  program: CheckedProgram,
  { declaration, variable }: Resource['parameter'],
): boolean {
  const bodies = program.bodiesOf(declaration);
  const flow = new ControlFlow(bodies);
  const readsNothing = ({ body }: Section): boolean =>
    program.readBy(body, declaration).every((one) => one.variable !== variable);
  return bodies
    .flatMap(({ sections }) => sections)
    .some(({ body }) =>
      stepsWithin(body)
        .filter((step) => step.kind === 'write')
        .filter((step) => program.writtenBy([step], declaration).some((one) => one.variable === variable))
        .map((send) => stepsAfter(body, send))
        .some((rest) => {
          const later = flow.reachedFrom(rest, readsNothing).filter(readsNothing);
          return stepsWithin([...rest, ...later.flatMap((section) => section.body)]).some(isFinish);
        }),
    );
}
