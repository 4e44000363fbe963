/**
 * The model keeps a TCP message until it is read, also after its sender has finished. With `run --node`, a finished node
 * tries for a minute, and then exits. It cannot wait for ever, because it cannot tell a receiver that starts late from one
 * that has finished too.
 *
 * Only nodes with addresses can start separately, so other settings get no note.
 */
import { blocksOf, endsSection, isMailbox, isReplica, stepsWithin } from '../../../compiler/internals.ts';
import type { Step, WriteStep } from '../../../compiler/internals.ts';
import type { Placement, Resource } from '../../model/machine/placement.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { absentDeclarationsOf } from './absent-processes.ts';
import { addresseesOf, argumentOf, idsOf, writesOf } from './addressees.ts';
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

function mayLeaveMessage(program: CheckedProgram, placement: Placement, sender: Resource): boolean {
  const { nodes, resources } = placement;
  const nodeOf = ({ process }: Resource): readonly number[] =>
    nodes.find((node) => node.includes(process)) ?? [];
  const home = nodeOf(sender);
  if (sender.parameter.model !== 'TcpMailbox' || !home.every((one) => program.mayFinish(one))) return false;
  // A node with a replica serves its peers until it is stopped.
  if (resources.some((one) => home.includes(one.process) && isReplica(one.parameter.model))) return false;

  const argument = argumentOf(program, sender);
  const destinationsOf = (send: WriteStep): readonly (readonly number[])[] =>
    addresseesOf(program, argument, send)
      .map(nodeOf)
      .filter((node) => node !== home);
  const absent = absentPartnersOf(program, placement, sender.process);
  const sends = writesOf(program, argument).filter(
    (send) => absent.length > 0 || destinationsOf(send).length > 0,
  );
  if (sends.length === 0) return false;
  // A later read shows that the receiver has started, but only if its message can come from nowhere else.
  const sources = resources.filter((one) => sendsTo(program, one, sender.process)).map(nodeOf);
  const partners = new Set([...sends.flatMap(destinationsOf), ...sources]);
  if (partners.size + absent.length > 1) return true;
  return sends.some((send) => mayFinishUnanswered(program, argument.declaration, send));
}

/** True if a statement may send through the resource to a mailbox that the process reads. */
function sendsTo(program: CheckedProgram, resource: Resource, process: number): boolean {
  if (!isMailbox(resource.parameter.model)) return false;
  const argument = argumentOf(program, resource);
  const readsVariable = program.parameters.some(
    ({ declaration, variable, mapping }) =>
      declaration === argument.declaration && variable === argument.variable && mapping.uses.includes('r'),
  );
  // `addresseesOf` presumes that an unknown index means another process.
  const mayBeToItself = (send: WriteStep): boolean =>
    resource.process === process && readsVariable && idsOf(program, argument, send) === undefined;
  return writesOf(program, argument).some(
    (send) =>
      mayBeToItself(send) ||
      addresseesOf(program, argument, send).some((reader) => reader.process === process),
  );
}

/** The processes that run elsewhere, if at all, and use one of this process's sets of mailboxes. */
function absentPartnersOf(
  program: CheckedProgram,
  { resources }: Placement,
  process: number,
): readonly number[] {
  const variables = resources
    .filter((one) => one.process === process && isMailbox(one.parameter.model))
    .map(({ parameter }) => parameter.variable);
  return absentDeclarationsOf(program)
    .filter(({ uses }) => uses.some(({ variable }) => variables.includes(variable)))
    .flatMap(({ processes }) => processes);
}

/** True if the process can get from the send to its end without a later step that reads a message. */
function mayFinishUnanswered(program: CheckedProgram, declaration: number, send: WriteStep): boolean {
  const bodies = program.bodiesOf(declaration);
  const flow = new ControlFlow(bodies);
  const first = bodies
    .flatMap(({ sections }) => sections)
    .find(({ body }) => stepsWithin(body).includes(send));
  if (first === undefined) return false;
  const readsMessage = (step: Step): boolean =>
    program
      .accessesOf(step)
      .some(
        (access) =>
          !access.isWrite && program.targetsOf(access, declaration).some(({ model }) => isMailbox(model)),
      );
  const exits = new Set(stepsWithin(stepsAfter(first.body, send)).filter(endsSection));
  // Iterating over a Set also visits the elements added on the way.
  for (const exit of exits)
    for (const { body } of flow.after([exit]))
      for (const next of waysAround(readsMessage, body).exits) exits.add(next);
  return [...exits].some((exit) => flow.mayFinishAt(exit));
}

/** The jumps, calls and returns that the statements can reach without an avoided one, and whether they can reach their own end. */
function waysAround(
  isAvoided: (step: Step) => boolean,
  steps: readonly Step[],
): { readonly exits: readonly Step[]; readonly goesOn: boolean } {
  const exits: Step[] = [];
  for (const step of steps) {
    if (isAvoided(step)) return { exits, goesOn: false };
    if (endsSection(step)) return { exits: [...exits, step], goesOn: false };
    const branches = blocksOf(step).map((block) => waysAround(isAvoided, block));
    exits.push(...branches.flatMap((branch) => branch.exits));
    if (branches.length > 0 && !branches.some(({ goesOn }) => goesOn)) return { exits, goesOn: false };
  }
  return { exits, goesOn: true };
}
