/**
 * A process without fairness stands for one that may die. The model still delivers each TCP message that it has sent, but
 * a real node that dies takes its last messages with it:
 *
 *     tell: net[2] := news; net[3] := news      \* "if one hears the news, both do" holds only in the model
 *
 * A lost message looks like an earlier death, which the check has covered, unless somebody has seen a later effect. So the
 * rule passes over a node whose only effects are messages to one receiver. The restarts of a check model that loss.
 */
import { isReplica } from '../../../compiler/internals.ts';
import type { Resource } from '../../model/machine/placement.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { addresseesOf, argumentOf, writesOf } from './addressees.ts';
import type { CheckedProgram } from './checked-program.ts';

/** Its processes, by their numbers in the model. */
type Node = readonly number[];

export function deadSenderNotes(program: CheckedProgram): readonly Note[] {
  const { placement, parts } = program.model;
  if (parts.waiting.checksLiveness !== true || placement === undefined) return [];
  for (const node of placement.nodes) {
    if (!node.every((process) => program.mayDie(process)) || mayRestart(program, node)) continue;
    const resources = placement.resources.filter(({ process }) => node.includes(process));
    const sender = senderOfVisibleLoss(program, node, resources);
    if (sender === undefined) continue;
    const text =
      `Assumed: each message of ${program.processName(sender.process)} arrives, although it is not fair, and so may stop for good. ` +
      'A node that dies may lose its last messages to one receiver, while its later effects remain. Check with --restarts 1, or declare it fair';
    return [note(program.hasSettings ? 'last-message' : 'host', text)];
  }
  return [];
}

function mayRestart({ model: { crashes } }: CheckedProgram, node: Node): boolean {
  if (crashes === undefined || crashes.plan.request.most === 0) return false;
  return node.every((process) => crashes.nodes.some(({ processes }) => processes.includes(process)));
}

/** The TCP mailboxes through which the node writes to a fair process, if it has some other effect too. */
function senderOfVisibleLoss(
  program: CheckedProgram,
  node: Node,
  resources: readonly Resource[],
): Resource | undefined {
  const receiversOf = (resource: Resource): readonly Resource[] => {
    const argument = argumentOf(program, resource);
    return writesOf(program, argument)
      .flatMap((send) => addresseesOf(program, argument, send))
      .filter(({ process }) => !node.includes(process));
  };
  const hasOtherEffect =
    new Set(resources.flatMap(receiversOf)).size > 1 || resources.some((one) => outlivesNode(program, one));
  if (!hasOtherEffect) return undefined;
  return resources
    .filter(({ parameter }) => parameter.model === 'TcpMailbox')
    .find((resource) => receiversOf(resource).some(({ process }) => program.isFair(process)));
}

/** True if the process writes to a replica, or to something outside the program of which a formula speaks. */
function outlivesNode(program: CheckedProgram, { parameter: { model, mapping } }: Resource): boolean {
  if (!mapping.uses.includes('w')) return false;
  if (isReplica(model)) return true;
  const isOutside = ['OutputChannel', 'SingleOutputChannel', 'Endpoint', 'Task'].includes(model ?? '');
  return (
    isOutside &&
    program.formulas.some((node) => node.kind === 'name' && node.symbol.name === mapping.variable)
  );
}
