/**
 * A process without fairness stands for one that may die. The model keeps all effects of its steps, but a real node that
 * dies may keep some of its last ones, and take others with it:
 *
 *     tell: net[2] := news; net[3] := news      \* "if one hears the news, both do" holds only in the model
 *
 * A lost effect looks like an earlier death, which the check has covered, unless somebody sees another one. So the rule
 * passes over a node whose effects all take one route. The restarts of a check model such losses, except that a durable
 * CRDT comes back with all its writes.
 */
import { hasBehaviour, isMailbox, isReplica } from '../../../compiler/internals.ts';
import { isFunctionLike } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Resource } from '../../model/machine/placement.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { addresseesOf, argumentOf, writesOf } from './addressees.ts';
import type { CheckedProgram } from './checked-program.ts';

/** Its processes, by their numbers in the model. */
type Node = readonly number[];

/** A way by which a node's writes leave it, in their order. */
interface Route {
  /** The resource of a receiver, or a variable. */
  readonly target: object;
  readonly writer: Resource;
  /** True if the model lets somebody count on a write that a death may lose. */
  readonly isReliedOn: boolean;
}

export function dyingNodeNotes(program: CheckedProgram): readonly Note[] {
  const { placement, parts } = program.model;
  if (parts.waiting.checksLiveness !== true || placement === undefined) return [];
  for (const node of placement.nodes) {
    if (!node.every((process) => program.mayDie(process))) continue;
    const routes = placement.resources
      .filter(({ process, parameter }) => node.includes(process) && parameter.mapping.uses.includes('w'))
      .flatMap((writer) => routesOf(program, node, writer));
    const reliedOn = routes.filter(({ isReliedOn }) => isReliedOn).map(({ writer }) => writer);
    const hasRestarts = mayRestart(program, node);
    const lost = reliedOn.find((writer) => !hasRestarts || isDurableCrdt(program, writer));
    if (lost === undefined || new Set(routes.map(({ target }) => target)).size < 2) continue;
    const remedy = isDurableCrdt(program, lost)
      ? 'Declare the process fair if its node always comes back with its disk'
      : 'Check with --restarts 1, or declare the process fair';
    const text =
      `Assumed: each write of ${program.processName(lost.process)} to ${lost.parameter.variable.name} arrives, although that process is not fair, and so may stop for good. ` +
      `A node that dies may lose its last writes to one receiver, and keep those to another. ${remedy}`;
    return [note(program.hasSettings ? 'last-message' : 'host', text)];
  }
  return [];
}

function mayRestart({ model: { crashes } }: CheckedProgram, node: Node): boolean {
  if (crashes === undefined || crashes.plan.request.most === 0) return false;
  return node.every((process) => crashes.nodes.some(({ processes }) => processes.includes(process)));
}

function isDurableCrdt(program: CheckedProgram, { parameter }: Resource): boolean {
  const isDurable = (crdt: Value): boolean => isFunctionLike(crdt) && crdt.get('durable') === true;
  return parameter.model === 'Crdt' && program.initialValuesOf(parameter).some(isDurable);
}

function routesOf(program: CheckedProgram, node: Node, writer: Resource): readonly Route[] {
  const argument = argumentOf(program, writer);
  const { model, variable } = argument;
  if (isMailbox(model))
    return writesOf(program, argument)
      .flatMap((send) => addresseesOf(program, argument, send))
      .filter(({ process }) => !node.includes(process))
      .map((target) => ({
        target,
        writer,
        isReliedOn: model === 'TcpMailbox' && program.isFair(target.process),
      }));
  if (isReplica(model)) {
    // A step commits only once a majority has its write to a replicated variable.
    const isReliedOn = model === 'Crdt' && program.usersOf(argument).some((user) => program.isFair(user));
    return [{ target: variable, writer, isReliedOn }];
  }
  const isForHost = hasBehaviour(model, 'writesToHost');
  if (!isForHost && !hasBehaviour(model, 'survivesCrash')) return [];
  const isInProperty = program.isReadByClaim(variable, ['property']);
  // A step's writes are on the disk before anything else leaves its node.
  return isInProperty ? [{ target: variable, writer, isReliedOn: isForHost }] : [];
}
