/**
 * `NewMailboxes` has no capacity, but a real sender blocks once about two thousand of its messages are unread. That is harmless
 * while the reader reads on. The program hangs if the reader needs the sender to leave its loop first. In this example the
 * worker blocks at the boss's mailbox, and then the boss at the worker's:
 *
 *     send:    while (sent < Jobs) { sent := sent + 1; net[worker] := sent };     work: while (TRUE) { net[boss] := net[self] }
 *     collect: while (got < Jobs) { got := got + 1; sum := sum + net[self] };
 *
 * sending-loops.ts finds the loops that send without reading, and message-routes.ts finds the loops that must go on for their
 * readers to read. The rule doubts a burst if these lead back to its sender. It also doubts one if a reader on the way waits
 * for the end of the burst (barriers.ts), or leaves messages unread for ever.
 *
 * Reading in another branch of the loop helps only if that branch does not send. Two peers that acknowledge each other's
 * messages can both block at an acknowledgement. And a process that sends itself two messages for each that it reads
 * blocks at its own mailbox.
 *
 * A loop that reads before each send is no safer, if its messages or their answers are read only after its end. Many such
 * loops send only now and then, so they are doubted only if the model shows the messages piling up.
 *
 * A spec with none of these forms gets the note of surplus.ts, unless that can show that its mailboxes stay short.
 */
import { coreNodes, stepsWithin } from '../../../compiler/internals.ts';
import type { ReadStep, Section, Step } from '../../../compiler/internals.ts';
import { isFunctionLike, sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { nodesBehind } from '../../model/plan/time-uses.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import { Barriers } from './barriers.ts';
import { isInput, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow, stepsBeside } from './control-flow.ts';
import { isComparison, operandsOf } from './data-flow.ts';
import { MessageRoutes, constantIndexOf, hasId, mayMeet, readsIn, takesMessages } from './message-routes.ts';
import type { Downstream } from './message-routes.ts';
import { hasReader } from './readers.ts';
import { conditionsAmong, pacesSender, resourcesReadBeside } from './sending-loops.ts';
import type { Burst, SendingLoop } from './sending-loops.ts';
import { channelSurplusNotes, surplusNotes } from './surplus.ts';

/** A loop that sends to a mailbox, and the reason why it may block for ever. */
interface Backlog {
  readonly loop: SendingLoop;
  readonly obstacle: string;
}

export function backlogNotes(program: CheckedProgram): readonly Note[] {
  const routes = new MessageRoutes(program);
  const texts = routes.queues
    .flatMap((sender) =>
      isMailbox(sender) ? backlogsOf(program, routes, sender) : backlogsBehind(program, routes, sender),
    )
    .map(
      ({ loop: { sender, body, section }, obstacle }) =>
        `Assumed: ${sender.variable.name} holds all that the loop at ${body.name}.${section.label} (${placeTextOf(section.span)}) sends, while ${obstacle}. A real sender blocks at a full mailbox. Limit the messages that are under way, or read in a branch that sends nothing`,
    );
  // A hang breaks no invariant, so a check of invariants alone is right. Its user should still hear of the loop.
  const { checksProgress } = program.model.parts.waiting;
  if (texts.length > 0) return notesOfKind(checksProgress ? 'backlog' : 'scope', [...new Set(texts)]);
  if (!checksProgress) return [];
  const ofBursts = channelNotes(program, routes);
  return [...(ofBursts.length > 0 ? ofBursts : channelSurplusNotes(program)), ...surplusNotes(program)];
}

/**
 * A channel has its real capacity in the model, so the check is right for its constants. But a burst that fits with
 * `Jobs = 3` may not fit in the program. This is no doubt, since the capacity may be `Jobs` too.
 */
function channelNotes(program: CheckedProgram, routes: MessageRoutes): readonly Note[] {
  const texts = program
    .parametersWith('Channel')
    .filter(({ mapping }) => mapping.claim === undefined)
    .flatMap((channel) => routes.burstsOf(channel))
    .flatMap((burst) => {
      const obstacle = obstacleOf(program, routes, burst);
      if (obstacle === undefined) return [];
      return `Assumed: the loop at ${labelOf(burst)} (${placeTextOf(burst.section.span)}) sends no more than in the model. A longer one may block at the full channel ${burst.sender.variable.name}, while ${obstacle}. Check it with more messages than its channels hold`;
    });
  return notesOfKind('scope', [...new Set(texts)]);
}

function isMailbox({ model }: ProgramParameter): boolean {
  return model === 'TcpMailbox';
}

function backlogsOf(
  program: CheckedProgram,
  routes: MessageRoutes,
  sender: ProgramParameter,
): readonly Backlog[] {
  const relays = routes.relaysOf(sender.declaration).filter((relay) => relay.sender === sender);
  const multiplying = relays.filter(sendsItselfTwice);
  const paced = relays.filter(({ send }) => routes.burstsOf(sender).every((burst) => burst.send !== send));
  return [
    ...routes.burstsOf(sender).flatMap((loop) => {
      const obstacle = obstacleOf(program, routes, loop);
      return obstacle === undefined ? [] : [{ loop, obstacle }];
    }),
    ...paced.flatMap((loop) => {
      const obstacle = obstacleOfRelay(program, routes, loop);
      return obstacle === undefined ? [] : [{ loop, obstacle }];
    }),
    ...multiplying.map((loop) => ({ loop, obstacle: 'it may send itself more messages than it reads' })),
  ];
}

/** A channel is as small in the model as in the program. But the answers to a burst into it may pile up in a mailbox. */
function backlogsBehind(
  program: CheckedProgram,
  routes: MessageRoutes,
  channel: ProgramParameter,
): readonly Backlog[] {
  return routes
    .burstsOf(channel)
    .filter(({ readsMeanwhile }) => !readsMeanwhile)
    .flatMap((burst) => {
      const { relays, isCircle } = downstreamOf(program, routes, burst);
      const loop = isCircle ? relays.findLast(({ sender }) => isMailbox(sender)) : undefined;
      return loop === undefined
        ? []
        : [{ loop, obstacle: `${labelOf(burst)} fills a channel instead of reading` }];
    });
}

function obstacleOf(program: CheckedProgram, routes: MessageRoutes, burst: Burst): string | undefined {
  const { sender } = burst;
  const readers = routes.readersOf(burst);
  const { relays, bursts, isCircle } = downstreamOf(program, routes, burst);
  if (burst.readsMeanwhile) {
    const answering = relays.find(
      (relay) =>
        relay.sender.declaration === sender.declaration && answersInCircle(program, routes, relay, burst),
    );
    return answering && `it stops reading whenever its send at ${placeTextOf(answering.send.span)} blocks`;
  }
  const loops = [burst, ...relays, ...bursts];
  const wait =
    readers.flatMap((reader) => waitsInstead(program, reader, burst))[0] ??
    barrierAmong(program, routes, burst, loops);
  if (wait !== undefined) return `its reader waits at ${wait}`;
  return (
    replyTo(routes, sender, relays) ??
    (isCircle ? `its reader still sends at ${labelOf(bursts[0] ?? burst)}` : undefined) ??
    lastingBacklogAmong(program, [burst, ...relays]) ??
    unreadChannelAmong(program, routes, relays) ??
    readerWithoutLoop(program, readers, burst)
  );
}

/** Describes a mailbox that fills up while the relay runs, because its reader waits for the end of the relay's loop. */
function obstacleOfRelay(
  program: CheckedProgram,
  routes: MessageRoutes,
  relay: SendingLoop,
): string | undefined {
  const { declaration } = relay.sender;
  const flow = new ControlFlow(program.bodiesOf(declaration));
  const loop = flow.loopThrough(relay.section);
  const after = flow.reachedFrom(relay.section.body).filter((one) => !loop.includes(one));
  if (after.length === 0) return undefined;
  const burst = { ...relay, loop, readsMeanwhile: false };
  const barriers = new Barriers(program, burst);
  const others = downstreamOf(program, routes, relay).relays.filter(
    ({ sender }) => sender.declaration !== declaration && isMailbox(sender),
  );
  for (const source of [relay, ...others])
    for (const reader of routes.readersOf(source)) {
      const isTaking = (section: Section): boolean => takesMessages(program, reader, section, source.send);
      if (reader.declaration === declaration) {
        if (!loop.some(isTaking) && after.some(isTaking) && pilesUp(program, burst, source, reader))
          return `the messages from ${labelOf(source)} stay unread`;
      } else {
        const wait = barriers.labelBefore(reader, isTaking);
        if (wait !== undefined && pilesUp(program, burst, source, reader))
          return `its reader waits at ${wait}`;
      }
    }
  return undefined;
}

/** True if the model has a state within the burst in which the reader has several messages from one process of `source`. */
function pilesUp(
  program: CheckedProgram,
  burst: Burst,
  source: SendingLoop,
  reader: ProgramParameter,
): boolean {
  const labels = burst.loop.map(({ label }) => label);
  const runners = program.processesOf(burst.sender.declaration);
  return program
    .queuesOf(source.sender)
    .filter(({ sender }) => hasId(program, source.sender.declaration, sender))
    .filter(({ mailbox }) => hasId(program, reader.declaration, mailbox))
    .some((queue) => runners.some((process) => queue.mostWhile(process, labels) > 1));
}

/** For all the processes that run the loop. */
function downstreamOf(program: CheckedProgram, routes: MessageRoutes, loop: SendingLoop): Downstream {
  const all = program
    .processesOf(loop.sender.declaration)
    .map((process) => routes.downstreamOf(loop, process));
  return {
    relays: [...new Set(all.flatMap(({ relays }) => relays))],
    bursts: [...new Set(all.flatMap(({ bursts }) => bursts))],
    isCircle: all.some(({ isCircle }) => isCircle),
  };
}

function labelOf({ body, section }: SendingLoop): string {
  return `${body.name}.${section.label}`;
}

/** The label at which a reader of one of the loops waits for the end of the burst, before it reads the first message. */
function barrierAmong(
  program: CheckedProgram,
  routes: MessageRoutes,
  burst: Burst,
  loops: readonly SendingLoop[],
): string | undefined {
  const barriers = new Barriers(program, burst);
  return loops
    .flatMap((loop) =>
      routes
        .readersOf(loop)
        .filter((reader) => routes.isReaderOf(loop, reader))
        .map((reader) =>
          barriers.labelBefore(reader, (section) => takesMessages(program, reader, section, loop.send)),
        ),
    )
    .find((label) => label !== undefined);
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
  if (target === undefined || isBounded(program, sender) || !hasReader(program, sender, target))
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

/** True if the model's mailboxes, or its array of channels, have a capacity, so that a sender blocks there too. */
function isBounded(program: CheckedProgram, sender: ProgramParameter): boolean {
  const initial = program.initialElementsOf(sender, 1);
  return initial.every(([, mailbox]) => isFunctionLike(mailbox) && mailbox.get('capacity') !== undefined);
}

/** True if the relay keeps the sender of the burst from reading on, and if its messages can come back to that sender. */
function answersInCircle(
  program: CheckedProgram,
  routes: MessageRoutes,
  relay: SendingLoop,
  burst: Burst,
): boolean {
  const { sender, section, send } = relay;
  const holdsUpReading =
    section !== burst.section ||
    resourcesReadBeside(program, sender.declaration, section, send).some(pacesSender);
  return holdsUpReading && replyTo(routes, sender, downstreamOf(program, routes, relay).relays) !== undefined;
}

function sendsItselfTwice({ section, send }: SendingLoop): boolean {
  const isToSelf = (step: Step): boolean =>
    step.kind === 'write' &&
    step.parameter === send.parameter &&
    step.indices.some((index) => index.kind === 'name' && index.symbol.kind === 'self');
  return isToSelf(send) && stepsBeside(section.body, send).filter(isToSelf).length > 1;
}

function lastingBacklogAmong(program: CheckedProgram, loops: readonly SendingLoop[]): string | undefined {
  return loops.map((loop) => lastingBacklog(program, loop)).find((text) => text !== undefined);
}

/**
 * Describes a relay that blocks for ever once it has filled a channel. The model's constants may be too small to show that.
 * This counts only with settings, because a released program may read the channel in its host.
 */
function unreadChannelAmong(
  program: CheckedProgram,
  routes: MessageRoutes,
  relays: readonly SendingLoop[],
): string | undefined {
  if (!program.hasSettings) return undefined;
  const relay = relays.find((one) => one.sender.model === 'Channel' && routes.readersOf(one).length === 0);
  return relay && `${labelOf(relay)} fills ${relay.sender.variable.name}, which no archetype reads`;
}

/** Describes a mailbox whose reader stops before the sender does. */
function lastingBacklog(program: CheckedProgram, { sender, send, later }: SendingLoop): string | undefined {
  const ids = program
    .processesOf(sender.declaration)
    .map((one) => program.model.processes[one]?.self ?? false);
  const target = constantIndexOf(program, send);
  if (!isMailbox(sender) || isBounded(program, sender)) return undefined;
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

/** Describes a statement that sends the messages of a burst back to its sender, if there is any. */
function replyTo(
  routes: MessageRoutes,
  sender: ProgramParameter,
  relays: readonly SendingLoop[],
): string | undefined {
  const relay = relays.find((one) =>
    routes.readersOf(one).some(({ declaration }) => declaration === sender.declaration),
  );
  return relay && `the messages from ${labelOf(relay)} stay unread`;
}

/** The labels at which a reader waits for the end of the loop, for many messages or for a failure, before it reads the first. */
function waitsInstead(
  program: CheckedProgram,
  reader: ProgramParameter,
  { send, later }: SendingLoop,
): readonly string[] {
  const { declaration } = reader;
  const flow = new ControlFlow(program.bodiesOf(declaration));
  const isTaking = (section: Section): boolean => takesMessages(program, reader, section, send);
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
    if (awaitsMany(section) || awaitsSuspicion(program, declaration, section)) return true;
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
        .filter((one) => waits(one) && !isTaking(one) && flow.reachedFrom(one.body).some(isTaking))
        .map(({ label }) => `${body.name}.${label}`),
    );
}

/**
 * True for `await fd[primary]`, which need not pass while that peer lives. This counts only with settings, because the loop
 * may be short, and released checks of such a spec must still pass.
 */
function awaitsSuspicion(program: CheckedProgram, declaration: number, section: Section): boolean {
  if (!program.hasSettings) return false;
  const isAwaited = (read: ReadStep): boolean =>
    section.body.some(
      (step) =>
        step.kind === 'await' &&
        step.condition.kind === 'temporary' &&
        step.condition.temporary === read.temporary,
    );
  return program
    .readBy(readsIn(section).filter(isAwaited), declaration)
    .some(({ model }) => model === 'FailureDetector');
}
