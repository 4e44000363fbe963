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
import type { LoweredArchetype, ReadStep, Section, Step, WriteStep } from '../../../compiler/internals.ts';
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
      const obstacle =
        wait === undefined
          ? (replyTo(program, mailboxes, sender, readers) ?? lastingBacklog(program, sender, burst.send))
          : `its reader waits at ${wait}`;
      if (obstacle === undefined) continue;
      texts.add(
        `Assumed: ${sender.variable.name} holds all that the loop at ${body.name}.${section.label} (${placeTextOf(section.span)}) sends, while ${obstacle}. A real sender blocks at a full mailbox. Read while you send, or limit the messages that are under way`,
      );
    }
  return [...texts].map((text) => note('backlog', text));
}

/** Describes a mailbox whose reader stops before the sender does. A bounded one blocks the sender in the model too. */
function lastingBacklog(
  program: CheckedProgram,
  sender: ProgramParameter,
  send: WriteStep,
): string | undefined {
  const ids = program
    .processesOf(sender.declaration)
    .map((one) => program.model.processes[one]?.self ?? false);
  const target = constantIndexOf(program, send);
  const initial = elementsOf(program.initialValueOf(sender) ?? false, 1);
  if (initial.every(([, mailbox]) => isFunctionLike(mailbox) && mailbox.get('capacity') !== undefined))
    return undefined;
  const queue = program
    .queuesOf(sender)
    .filter(({ isStranded, mailbox }) => isStranded && hasReader(program, sender, mailbox))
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

/** Follows the messages from reader to reader. Describes a statement that sends one back to the sender, if there is any. */
function replyTo(
  program: CheckedProgram,
  mailboxes: readonly ProgramParameter[],
  sender: ProgramParameter,
  readers: readonly ProgramParameter[],
): string | undefined {
  const reached = new Set(readers.map(({ declaration }) => declaration));
  // Iterating over a Set also visits the elements added on the way.
  for (const declaration of reached)
    for (const { label, send } of sendsOfServer(program, declaration)) {
      const targets = program.writtenBy([send], declaration).filter((one) => mailboxes.includes(one));
      for (const next of targets.flatMap((target) => readersOf(program, mailboxes, send, target))) {
        if (next.declaration === sender.declaration) return `the messages from ${label} stay unread`;
        reached.add(next.declaration);
      }
    }
  return undefined;
}

/** The writes of a declaration that lie in a loop which also takes messages. A label looks like `AWorker.work`. */
function sendsOfServer(
  program: CheckedProgram,
  declaration: number,
): readonly { label: string; send: WriteStep }[] {
  const bodies = program.bodiesOf(declaration);
  const flow = new ControlFlow(bodies);
  const serves = (section: Section): boolean =>
    flow.loopThrough(section).some((one) => program.readBy(one.body, declaration).some(isInput));
  return bodies.flatMap(({ name, sections }) =>
    sections
      .filter(serves)
      .flatMap(({ label, body }) => writesIn(body).map((send) => ({ label: `${name}.${label}`, send }))),
  );
}

function writesIn(steps: readonly Step[]): readonly WriteStep[] {
  return stepsWithin(steps).filter((step) => step.kind === 'write');
}

/** A loop that sends to one mailbox without waiting for another process. */
interface Burst {
  readonly body: LoweredArchetype;
  readonly section: Section;
  readonly send: WriteStep;
  /** The writes of the sender after the loop. */
  readonly later: readonly { readonly variable: ProgramParameter['variable']; readonly write: WriteStep }[];
}

function burstsOf(program: CheckedProgram, sender: ProgramParameter): readonly Burst[] {
  const { declaration } = sender;
  const writtenIn = (sections: readonly Section[]): Burst['later'] =>
    sections
      .flatMap(({ body }) => writesIn(body))
      .flatMap((write) =>
        program.writtenBy([write], declaration).map(({ variable }) => ({ variable, write })),
      );
  const isOwnPace = ({ body }: Section): boolean => !program.readBy(body, declaration).some(pacesSender);
  const flow = new ControlFlow(program.bodiesOf(declaration));
  const bursts: Burst[] = [];
  for (const body of program.bodiesOf(declaration))
    for (const section of body.sections) {
      const loop = flow.loopThrough(section, isOwnPace);
      const send = writesIn(section.body).find(
        (step) => program.writtenBy([step], declaration).includes(sender) && !variesIn(loop, step),
      );
      if (loop.length === 0 || send === undefined) continue;
      const after = flow.reachedFrom(section.body).filter((one) => !loop.includes(one));
      bursts.push({ body, section, send, later: writtenIn(after) });
    }
  return bursts;
}

/** A loop that reads a mailbox or a channel waits for other processes. One that takes the host's inputs may run far ahead. */
function pacesSender(argument: ProgramParameter): boolean {
  return isInput(argument) && argument.model !== 'Endpoint' && argument.model !== 'InputChannel';
}

/** True if the loop sends to each mailbox in turn, as a broadcast does. An index such as `n % 2` comes again. */
function variesIn(loop: readonly Section[], send: WriteStep): boolean {
  const changed = new Set<object>(
    loop
      .flatMap(({ body }) => stepsWithin(body))
      .flatMap((step): object[] => {
        if (step.kind === 'set') return [step.target];
        return step.kind === 'choose' ? [step.symbol] : [];
      }),
  );
  if (send.indices.some((index) => anyCore(index, (node) => operatorOf(node) === '%'))) return false;
  return send.indices.some((index) =>
    anyCore(index, (node) => node.kind === 'name' && changed.has(node.symbol)),
  );
}

/** The labels at which a reader waits for something that follows the loop, before it reads the loop's messages. */
function waitsInstead(
  program: CheckedProgram,
  reader: ProgramParameter,
  { send, later }: Burst,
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
function mayMeet(program: CheckedProgram, write: WriteStep, read: ReadStep): boolean {
  const written = constantIndexOf(program, write);
  const wanted = constantIndexOf(program, read);
  return written === undefined || wanted === undefined || sameValue(written, wanted);
}

function constantIndexOf(
  { model }: CheckedProgram,
  { indices: [index] }: WriteStep | ReadStep,
): Value | undefined {
  return index?.kind === 'string' ? index.value : index && constantOf(model.spec, index);
}
