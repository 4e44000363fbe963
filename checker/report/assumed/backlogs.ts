/**
 * `NewMailboxes` has no capacity, but a real sender blocks once about two thousand of its messages are unread. That is harmless
 * while the reader reads on. The program hangs if the reader needs the sender to leave its loop first. In this example the
 * worker blocks at the boss's mailbox, and then the boss at the worker's:
 *
 *     send:    while (sent < Jobs) { sent := sent + 1; net[worker] := sent };     work: while (TRUE) { net[boss] := net[self] }
 *     collect: while (got < Jobs) { got := got + 1; sum := sum + net[self] };
 *
 * The rule looks for a loop that sends without reading. It then looks for a reader that sends back, directly or through
 * others, that waits for something which the sender provides after the loop, or that leaves messages unread for ever.
 * sending-loops.ts finds the loops.
 *
 * Reading in another branch of the loop helps only if that branch does not send. Two peers that acknowledge each other's
 * messages can both block at an acknowledgement. And a process that sends itself two messages for each that it reads
 * blocks at its own mailbox.
 */
import { coreNodes, stepsWithin } from '../../../compiler/internals.ts';
import type { ReadStep, Section, Step, WriteStep } from '../../../compiler/internals.ts';
import { isFunctionLike, sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { constantOf, nodesBehind } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { isInput, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow, stepsBeside } from './control-flow.ts';
import { isComparison, operandsOf } from './data-flow.ts';
import { hasReader } from './readers.ts';
import {
  burstsOf,
  conditionsAmong,
  pacesSender,
  resourcesReadBeside,
  writesAfter,
  writesIn,
} from './sending-loops.ts';
import type { Burst, SendingLoop } from './sending-loops.ts';

export function backlogNotes(program: CheckedProgram): readonly Note[] {
  if (!program.model.parts.waiting.checksProgress) return [];
  const mailboxes = program.parametersWith('TcpMailbox');
  const texts = new Set<string>();
  for (const sender of mailboxes)
    for (const { loop, obstacle } of obstaclesOf(program, mailboxes, sender)) {
      const { body, section } = loop;
      if (obstacle === undefined) continue;
      texts.add(
        `Assumed: ${sender.variable.name} holds all that the loop at ${body.name}.${section.label} (${placeTextOf(section.span)}) sends, while ${obstacle}. A real sender blocks at a full mailbox. Limit the messages that are under way, or read in a branch that sends nothing`,
      );
    }
  return [...texts].map((text) => note('backlog', text));
}

/** The loops that send through an argument, each with the reason why it may block for ever, if there is one. */
function obstaclesOf(
  program: CheckedProgram,
  mailboxes: readonly ProgramParameter[],
  sender: ProgramParameter,
): readonly { readonly loop: SendingLoop; readonly obstacle: string | undefined }[] {
  const multiplying = relaysOf(program, mailboxes, sender.declaration).filter(
    (relay) => relay.sender === sender && sendsItselfTwice(relay),
  );
  return [
    ...burstsOf(program, sender).map((loop) => ({ loop, obstacle: obstacleOf(program, mailboxes, loop) })),
    ...multiplying.map((loop) => ({ loop, obstacle: 'it may send itself more messages than it reads' })),
  ];
}

function obstacleOf(
  program: CheckedProgram,
  mailboxes: readonly ProgramParameter[],
  burst: Burst,
): string | undefined {
  const { sender, send } = burst;
  const readers = readersOf(program, mailboxes, send, sender);
  const relays = relaysBehind(program, mailboxes, readers);
  if (burst.readsMeanwhile) {
    const answering = relays.find(
      (relay) =>
        relay.sender.declaration === sender.declaration && answersInCircle(program, mailboxes, relay, burst),
    );
    return answering && `it stops reading whenever its send at ${placeTextOf(answering.send.span)} blocks`;
  }
  const [wait] = readers.flatMap((reader) => waitsInstead(program, reader, burst));
  if (wait !== undefined) return `its reader waits at ${wait}`;
  return (
    replyTo(sender, relays) ??
    lastingBacklogAmong(program, [burst, ...relays]) ??
    readerWithoutLoop(program, readers, burst)
  );
}

/**
 * `while (sent < Jobs)` leaves no message unread if `Jobs = 1` and the reader reads once. But a constant can be larger in the
 * program, and then only a reader with a loop keeps up.
 */
function readerWithoutLoop(
  program: CheckedProgram,
  readers: readonly ProgramParameter[],
  { sender, section, send }: Burst,
): string | undefined {
  const target = constantIndexOf(program, send);
  if (target === undefined || !hasReader(program, sender, target) || isBounded(program, sender))
    return undefined;
  const loop = new ControlFlow(program.bodiesOf(sender.declaration)).loopThrough(section);
  const conditions = conditionsAmong(loop.flatMap(({ body }) => stepsWithin(body)));
  const dependsOnConstant = nodesBehind(program.model.spec, conditions).some(
    (node) => node.kind === 'name' && node.symbol.kind === 'constant',
  );
  const readsInLoop = (reader: ProgramParameter): boolean => {
    const bodies = program.bodiesOf(reader.declaration);
    const flow = new ControlFlow(bodies);
    return bodies
      .flatMap(({ sections }) => sections)
      .some(
        (one) =>
          program.readBy(one.body, reader.declaration).includes(reader) && flow.loopThrough(one).length > 0,
      );
  };
  if (!dependsOnConstant || readers.length === 0 || readers.some(readsInLoop)) return undefined;
  return `the reader of ${sender.variable.name}[${toTlaString(target)}] has no loop`;
}

/** True if the model's mailboxes have a capacity, so that a sender blocks there too. */
function isBounded(program: CheckedProgram, sender: ProgramParameter): boolean {
  const initial = elementsOf(program.initialValueOf(sender) ?? false, 1);
  return initial.every(([, mailbox]) => isFunctionLike(mailbox) && mailbox.get('capacity') !== undefined);
}

/** True if the relay keeps the sender of the burst from reading on, and if its messages can come back to that sender. */
function answersInCircle(
  program: CheckedProgram,
  mailboxes: readonly ProgramParameter[],
  { sender, section, send, readers }: Relay,
  burst: Burst,
): boolean {
  const holdsUpReading =
    section !== burst.section ||
    resourcesReadBeside(program, sender.declaration, section, send).some(pacesSender);
  return holdsUpReading && replyTo(sender, relaysBehind(program, mailboxes, readers)) !== undefined;
}

function sendsItselfTwice({ section, send }: Relay): boolean {
  const isToSelf = (step: Step): boolean =>
    step.kind === 'write' &&
    step.parameter === send.parameter &&
    step.indices.some((index) => index.kind === 'name' && index.symbol.kind === 'self');
  return isToSelf(send) && stepsBeside(section.body, send).filter(isToSelf).length > 1;
}

function lastingBacklogAmong(program: CheckedProgram, loops: readonly SendingLoop[]): string | undefined {
  return loops.map((loop) => lastingBacklog(program, loop)).find((text) => text !== undefined);
}

/** Describes a mailbox whose reader stops before the sender does. */
function lastingBacklog(program: CheckedProgram, { sender, send, later }: SendingLoop): string | undefined {
  const ids = program
    .processesOf(sender.declaration)
    .map((one) => program.model.processes[one]?.self ?? false);
  const target = constantIndexOf(program, send);
  if (isBounded(program, sender)) return undefined;
  // An unread "done" after the loop fills no buffer.
  const lastCount = later.filter(
    ({ variable, write }) => variable === sender.variable && mayMeet(program, send, write),
  ).length;
  const queue = program
    .queuesOf(sender)
    .filter(({ strandedCount, mailbox }) => strandedCount > lastCount && hasReader(program, sender, mailbox))
    .filter(({ mailbox }) => target === undefined || sameValue(mailbox, target))
    .find((one) => ids.some((id) => sameValue(id, one.sender)));
  return queue && `the reader of ${sender.variable.name}[${toTlaString(queue.mailbox)}] has stopped reading`;
}

/** The arguments through which processes may read what a statement sends. A constant index selects the process with that id. */
function readersOf(
  program: CheckedProgram,
  mailboxes: readonly ProgramParameter[],
  send: WriteStep,
  { variable }: ProgramParameter,
): readonly ProgramParameter[] {
  const { model } = program;
  const readers = mailboxes.filter((one) => one.variable === variable && one.mapping.uses.includes('r'));
  const id = constantIndexOf(program, send);
  const addressed = readers.filter(({ declaration }) =>
    program
      .processesOf(declaration)
      .some((process) => id !== undefined && sameValue(model.processes[process]?.self ?? false, id)),
  );
  return addressed.length > 0 ? addressed : readers;
}

/** A loop that takes messages and sends others. It sends as many as it gets. */
interface Relay extends SendingLoop {
  readonly readers: readonly ProgramParameter[];
}

/** Follows the messages of a burst from reader to reader. */
function relaysBehind(
  program: CheckedProgram,
  mailboxes: readonly ProgramParameter[],
  firstReaders: readonly ProgramParameter[],
): readonly Relay[] {
  const relays: Relay[] = [];
  const reached = new Set(firstReaders.map(({ declaration }) => declaration));
  // Iterating over a Set also visits the elements added on the way.
  for (const declaration of reached)
    for (const relay of relaysOf(program, mailboxes, declaration)) {
      relays.push(relay);
      for (const reader of relay.readers) reached.add(reader.declaration);
    }
  return relays;
}

function relaysOf(
  program: CheckedProgram,
  mailboxes: readonly ProgramParameter[],
  declaration: number,
): readonly Relay[] {
  const flow = new ControlFlow(program.bodiesOf(declaration));
  const relays: Relay[] = [];
  for (const body of program.bodiesOf(declaration))
    for (const section of body.sections) {
      const loop = flow.loopThrough(section);
      if (!loop.some((one) => program.readBy(one.body, declaration).some(isInput))) continue;
      const later = writesAfter(program, declaration, flow, section, loop);
      for (const send of writesIn(section.body))
        for (const sender of program.writtenBy([send], declaration)) {
          if (!mailboxes.includes(sender)) continue;
          const readers = readersOf(program, mailboxes, send, sender);
          relays.push({ sender, body, section, send, later, readers });
        }
    }
  return relays;
}

/** Describes a statement that sends the messages of a burst back to its sender, if there is any. */
function replyTo(sender: ProgramParameter, relays: readonly Relay[]): string | undefined {
  const relay = relays.find(({ readers }) => readers.some((one) => one.declaration === sender.declaration));
  return relay && `the messages from ${relay.body.name}.${relay.section.label} stay unread`;
}

/** The labels at which a reader waits for the end of the loop or for many messages, before it reads the first. */
function waitsInstead(
  program: CheckedProgram,
  reader: ProgramParameter,
  { send, later }: SendingLoop,
): readonly string[] {
  const { declaration } = reader;
  const flow = new ControlFlow(program.bodiesOf(declaration));
  const readsIn = (section: Section): readonly ReadStep[] =>
    stepsWithin(section.body).filter((step) => step.kind === 'read');
  const takesMessages = (section: Section): boolean =>
    readsIn(section).some(
      (read) => program.readBy([read], declaration).includes(reader) && mayMeet(program, send, read),
    );
  // `await length[self] >= Batch` waits for more messages than a mailbox holds, if Batch is large.
  const awaitsMany = ({ body }: Section): boolean =>
    program
      .readBy(body, declaration)
      .some(({ model, variable }) => model === 'MailboxLength' && variable === reader.variable) &&
    coreNodes(conditionsAmong(stepsWithin(body).filter(({ kind }) => kind === 'await'))).some(
      (node) =>
        isComparison(node) &&
        operandsOf(node).some(({ kind }) => kind === 'temporary') &&
        operandsOf(node).every(({ kind }) => kind !== 'integer'),
    );
  const waits = (section: Section): boolean => {
    if (awaitsMany(section)) return true;
    const hasGuard = stepsWithin(section.body).some(({ kind }) => kind === 'await');
    return readsIn(section).some((read) =>
      program
        .readBy([read], declaration)
        .some(
          (source) =>
            (hasGuard || isInput(source)) &&
            later.some((one) => one.variable === source.variable && mayMeet(program, one.write, read)),
        ),
    );
  };
  return program
    .bodiesOf(declaration)
    .flatMap((body) =>
      body.sections
        .filter((one) => waits(one) && !takesMessages(one) && flow.reachedFrom(one.body).some(takesMessages))
        .map(({ label }) => `${body.name}.${label}`),
    );
}

/** False if the two accesses have different constant indices. */
function mayMeet(program: CheckedProgram, write: WriteStep, other: WriteStep | ReadStep): boolean {
  const written = constantIndexOf(program, write);
  const wanted = constantIndexOf(program, other);
  return written === undefined || wanted === undefined || sameValue(written, wanted);
}

function constantIndexOf(
  { model }: CheckedProgram,
  { indices: [index] }: WriteStep | ReadStep,
): Value | undefined {
  return index?.kind === 'string' ? index.value : index && constantOf(model.spec, index);
}
