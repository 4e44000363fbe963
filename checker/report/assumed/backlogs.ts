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
 */
import { anyCore, stepsWithin } from '../../../compiler/internals.ts';
import type {
  Core,
  LoweredArchetype,
  ReadStep,
  Section,
  Step,
  WriteStep,
} from '../../../compiler/internals.ts';
import { isFunctionLike, sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { constantOf } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { isInput, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow } from './control-flow.ts';
import { operatorOf } from './data-flow.ts';
import { hasReader } from './readers.ts';

export function backlogNotes(program: CheckedProgram): readonly Note[] {
  if (!program.model.parts.waiting.checksProgress) return [];
  const mailboxes = program.parametersWith('TcpMailbox');
  const texts = new Set<string>();
  for (const sender of mailboxes)
    for (const burst of burstsOf(program, sender)) {
      const { body, section } = burst;
      const readers = readersOf(program, mailboxes, burst.send, sender);
      const [wait] = readers.flatMap((reader) => waitsInstead(program, reader, burst));
      const relays = relaysBehind(program, mailboxes, readers);
      const obstacle =
        wait === undefined
          ? (replyTo(sender, relays) ?? lastingBacklogAmong(program, [burst, ...relays]))
          : `its reader waits at ${wait}`;
      if (obstacle === undefined) continue;
      texts.add(
        `Assumed: ${sender.variable.name} holds all that the loop at ${body.name}.${section.label} (${placeTextOf(section.span)}) sends, while ${obstacle}. A real sender blocks at a full mailbox. Read while you send, or limit the messages that are under way`,
      );
    }
  return [...texts].map((text) => note('backlog', text));
}

function lastingBacklogAmong(program: CheckedProgram, loops: readonly SendingLoop[]): string | undefined {
  return loops.map((loop) => lastingBacklog(program, loop)).find((text) => text !== undefined);
}

/** Describes a mailbox whose reader stops before the sender does. A bounded one blocks the sender in the model too. */
function lastingBacklog(program: CheckedProgram, { sender, send, later }: SendingLoop): string | undefined {
  const ids = program
    .processesOf(sender.declaration)
    .map((one) => program.model.processes[one]?.self ?? false);
  const target = constantIndexOf(program, send);
  const initial = elementsOf(program.initialValueOf(sender) ?? false, 1);
  if (initial.every(([, mailbox]) => isFunctionLike(mailbox) && mailbox.get('capacity') !== undefined))
    return undefined;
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

function writesIn(steps: readonly Step[]): readonly WriteStep[] {
  return stepsWithin(steps).filter((step) => step.kind === 'write');
}

/** A statement in a loop that sends through the argument `sender`. */
interface SendingLoop {
  readonly sender: ProgramParameter;
  readonly body: LoweredArchetype;
  readonly section: Section;
  readonly send: WriteStep;
  /** The writes of the sender after the loop. */
  readonly later: readonly { readonly variable: ProgramParameter['variable']; readonly write: WriteStep }[];
}

function writesAfter(
  program: CheckedProgram,
  declaration: number,
  flow: ControlFlow,
  section: Section,
  loop: readonly Section[],
): SendingLoop['later'] {
  return flow
    .reachedFrom(section.body)
    .filter((one) => !loop.includes(one))
    .flatMap(({ body }) => writesIn(body))
    .flatMap((write) => program.writtenBy([write], declaration).map(({ variable }) => ({ variable, write })));
}

/** A burst is a loop that sends to one mailbox without waiting for another process. */
function burstsOf(program: CheckedProgram, sender: ProgramParameter): readonly SendingLoop[] {
  const { declaration } = sender;
  const isOwnPace = ({ body }: Section): boolean => !program.readBy(body, declaration).some(pacesSender);
  const flow = new ControlFlow(program.bodiesOf(declaration));
  const bursts: SendingLoop[] = [];
  for (const body of program.bodiesOf(declaration))
    for (const section of body.sections) {
      const loop = flow.loopThrough(section, isOwnPace);
      const send = writesIn(section.body).find(
        (step) => program.writtenBy([step], declaration).includes(sender) && !variesIn(loop, step),
      );
      if (loop.length === 0 || send === undefined) continue;
      bursts.push({
        sender,
        body,
        section,
        send,
        later: writesAfter(program, declaration, flow, section, loop),
      });
    }
  return bursts;
}

/** A loop that reads a mailbox or a channel waits for other processes. One that takes the host's inputs may run far ahead. */
function pacesSender(argument: ProgramParameter): boolean {
  return isInput(argument) && argument.model !== 'Endpoint' && argument.model !== 'InputChannel';
}

/** True if the loop sends to each mailbox in turn, as a broadcast does. An index such as `n % 2` comes again. */
function variesIn(loop: readonly Section[], send: WriteStep): boolean {
  const steps = loop.flatMap(({ body }) => stepsWithin(body));
  const changed = new Set<object>(steps.flatMap((step) => (step.kind === 'set' ? step.target : [])));
  const varies = (core: Core): boolean =>
    anyCore(core, (node) => node.kind === 'name' && changed.has(node.symbol));
  const comesAgain = (core: Core): boolean => anyCore(core, (node) => operatorOf(node) === '%');
  // A `with` comes before the statements inside it.
  for (const step of steps) {
    if (step.kind === 'choose') changed.add(step.symbol);
    if (step.kind === 'bind' && varies(step.value) && !comesAgain(step.value)) changed.add(step.symbol);
  }
  return !send.indices.some(comesAgain) && send.indices.some(varies);
}

/** The labels at which a reader waits for something that follows the loop, before it reads the loop's messages. */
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
  const waits = (section: Section): boolean => {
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
