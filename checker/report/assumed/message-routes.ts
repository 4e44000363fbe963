/**
 * Follows the messages of a loop from reader to reader, through TCP mailboxes and channels. A reader stops reading while one
 * of its own sends blocks. That send may pass the messages on, or belong to a burst that comes before the reader's loop.
 */
import { stepsWithin } from '../../../compiler/internals.ts';
import type { ReadStep, Section, WriteStep } from '../../../compiler/internals.ts';
import { sameValue } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { constantOf } from '../../model/plan/time-uses.ts';
import { isInput } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow } from './control-flow.ts';
import { burstsOf, writesAfter, writesIn } from './sending-loops.ts';
import type { Burst, SendingLoop } from './sending-loops.ts';
import { readersOf } from './stranded-messages.ts';

/** The loops that a sender depends on. If one of them blocks for ever, so may the sender. */
export interface Downstream {
  /** Loops that take messages and send others. They send as many as they get. */
  readonly relays: readonly SendingLoop[];
  /** Bursts that a reader must finish before it reads. */
  readonly bursts: readonly Burst[];
  /** True if the first loop is among them, in the same process. */
  readonly isCircle: boolean;
}

export class MessageRoutes {
  /** The arguments with a queue at which a real sender can block. */
  readonly queues: readonly ProgramParameter[];
  private readonly program: CheckedProgram;
  private readonly knownBursts = new Map<ProgramParameter, readonly Burst[]>();
  private readonly knownRelays = new Map<number, readonly SendingLoop[]>();

  constructor(program: CheckedProgram) {
    this.program = program;
    this.queues = [...program.parametersWith('TcpMailbox'), ...program.parametersWith('Channel')];
  }

  burstsOf(sender: ProgramParameter): readonly Burst[] {
    const bursts = this.knownBursts.get(sender) ?? burstsOf(this.program, sender);
    this.knownBursts.set(sender, bursts);
    return bursts;
  }

  relaysOf(declaration: number): readonly SendingLoop[] {
    const relays = this.knownRelays.get(declaration) ?? this.findRelays(declaration);
    this.knownRelays.set(declaration, relays);
    return relays;
  }

  /** The arguments through which processes may read what a loop sends. A constant index selects the process with that id. */
  readersOf({ sender, send }: Pick<SendingLoop, 'sender' | 'send'>): readonly ProgramParameter[] {
    // An interval channel reads the values that are written via `Channel`.
    const readers = [...this.queues, ...this.program.parametersWith('IntervalChannel')].filter(
      ({ variable, mapping }) => variable === sender.variable && mapping.uses.includes('r'),
    );
    const id = constantIndexOf(this.program, send);
    const addressed = readers.filter(
      ({ declaration }) => id !== undefined && hasId(this.program, declaration, id),
    );
    return addressed.length > 0 ? addressed : readers;
  }

  /** True if the model also shows a message on its way from the loop's archetype to this reader. */
  isReaderOf(loop: SendingLoop, reader: ProgramParameter): boolean {
    const { program } = this;
    return program
      .processesOf(loop.sender.declaration)
      .some((from) => program.processesOf(reader.declaration).some((to) => this.sendsTo(loop, from, to)));
  }

  /** @param process The one that runs the first loop. */
  downstreamOf(first: SendingLoop, process: number): Downstream {
    const { program } = this;
    const relays = new Set<SendingLoop>();
    const bursts = new Set<Burst>();
    const reached: (readonly [SendingLoop, number])[] = [[first, process]];
    let isCircle = false;
    const reach = (loop: SendingLoop, runner: number): void => {
      isCircle ||= loop === first && runner === process;
      if (!reached.some(([known, by]) => known === loop && by === runner)) reached.push([loop, runner]);
    };
    // Iterating over an array also visits the elements added on the way.
    for (const [loop, from] of reached)
      for (const reader of this.readersOf(loop)) {
        const processes = program.processesOf(reader.declaration);
        for (const relay of this.relaysOf(reader.declaration)) {
          relays.add(relay);
          for (const to of processes) reach(relay, to);
        }
        for (const burst of this.burstsBeforeReading(reader, loop))
          for (const to of processes.filter((one) => this.sendsTo(loop, from, one))) {
            bursts.add(burst);
            reach(burst, to);
          }
      }
    return { relays: [...relays], bursts: [...bursts], isCircle };
  }

  private burstsBeforeReading(reader: ProgramParameter, { send }: SendingLoop): readonly Burst[] {
    const { program } = this;
    const flow = new ControlFlow(program.bodiesOf(reader.declaration));
    const readsInLoop = (section: Section): boolean =>
      takesMessages(program, reader, section, send) && flow.loopThrough(section).length > 0;
    return this.queues
      .filter(({ declaration }) => declaration === reader.declaration)
      .flatMap((sender) => this.burstsOf(sender))
      .filter(
        ({ section, readsMeanwhile }) => !readsMeanwhile && flow.reachedFrom(section.body).some(readsInLoop),
      );
  }

  /**
   * The text of `net[worker] := job` does not say whether the boss also writes to itself. So this asks the first states of
   * the model. They say nothing about a channel, or about a macro of the user's.
   */
  private sendsTo({ sender }: SendingLoop, from: number, to: number): boolean {
    const { program } = this;
    const { model } = program;
    if (sender.model !== 'TcpMailbox' || sender.mapping.claim !== undefined) return true;
    const isIdOf = (process: number, id: Value): boolean =>
      sameValue(model.processes[process]?.self ?? false, id);
    return program
      .queuesOf(sender)
      .filter((queue) => isIdOf(from, queue.sender))
      .some(({ mailbox }) => readersOf(model, sender, mailbox)?.includes(to) ?? isIdOf(to, mailbox));
  }

  private findRelays(declaration: number): readonly SendingLoop[] {
    const { program } = this;
    const flow = new ControlFlow(program.bodiesOf(declaration));
    const relays: SendingLoop[] = [];
    for (const body of program.bodiesOf(declaration))
      for (const section of body.sections) {
        const loop = flow.loopThrough(section);
        if (!loop.some((one) => program.readBy(one.body, declaration).some(isInput))) continue;
        const later = writesAfter(program, declaration, flow, section, loop);
        for (const send of writesIn(section.body))
          for (const sender of program.writtenBy([send], declaration))
            if (this.queues.includes(sender)) relays.push({ sender, body, section, send, later });
      }
    return relays;
  }
}

/** True if the section may read, through `reader`, what the statement sends. */
export function takesMessages(
  program: CheckedProgram,
  reader: ProgramParameter,
  section: Section,
  send: WriteStep,
): boolean {
  return readsIn(section).some(
    (read) => program.readBy([read], reader.declaration).includes(reader) && mayMeet(program, send, read),
  );
}

export function readsIn({ body }: Section): readonly ReadStep[] {
  return stepsWithin(body).filter((step) => step.kind === 'read');
}

/** False if the two accesses have different constant indices. */
export function mayMeet(program: CheckedProgram, write: WriteStep, other: WriteStep | ReadStep): boolean {
  const written = constantIndexOf(program, write);
  const wanted = constantIndexOf(program, other);
  return written === undefined || wanted === undefined || sameValue(written, wanted);
}

export function constantIndexOf(
  { model }: CheckedProgram,
  { indices: [index] }: WriteStep | ReadStep,
): Value | undefined {
  return index?.kind === 'string' ? index.value : index && constantOf(model.spec, index);
}

/** True if a process of the declaration has this id. */
export function hasId(program: CheckedProgram, declaration: number, id: Value): boolean {
  return program
    .processesOf(declaration)
    .some((process) => sameValue(program.model.processes[process]?.self ?? false, id));
}
