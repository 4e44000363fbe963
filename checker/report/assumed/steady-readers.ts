/**
 * A sender that blocks at a full buffer goes on as soon as its reader takes a message. So a loop may send any number of
 * messages to a *steady reader*, which nothing can keep from its next read:
 *
 *     while (TRUE) { job := net[self]; out := Result(job) }
 *
 * Such a process never stops, has one read in every round, and waits nowhere else. If it passes messages on, as a stage
 * of a pipeline does, then their readers must be steady too. No circle of processes is.
 */
import { endsSection, hasBehaviour } from '../../../compiler/internals.ts';
import type { ReadStep, Step, WriteStep } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { allStepsOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { sectionInGrowingLoop } from './growing-loops.ts';
import { MessageRoutes, constantIndexOf, hasId } from './message-routes.ts';

export class SteadyReaders {
  private readonly program: CheckedProgram;
  private readonly routes: MessageRoutes;
  /** By declaration. False while it is being worked out, so that a circle ends there. */
  private readonly steadiness = new Map<number, boolean>();

  constructor(program: CheckedProgram) {
    this.program = program;
    this.routes = new MessageRoutes(program);
  }

  /** True if they read all that a declaration sends to TCP mailboxes and channels. */
  takeAllOf(declaration: number): boolean {
    return this.stepsOf(declaration)
      .filter((step) => step.kind === 'write')
      .every((send) =>
        this.program
          .targetsOf({ symbol: send.parameter }, declaration)
          .filter((sender) => this.routes.queues.includes(sender))
          .every((sender) => this.take(sender, send)),
      );
  }

  private take(sender: ProgramParameter, send: WriteStep): boolean {
    const readers = this.routes.readersOf({ sender, send });
    return (
      readers.length > 0 &&
      readers.every(({ declaration }) => this.reaches(send, declaration) && this.isSteady(declaration))
    );
  }

  /** With other constants, a computed index or id may leave a buffer without a reader. So both must be literals. */
  private reaches(send: WriteStep, reader: number): boolean {
    const [index, ...further] = send.indices;
    if (index === undefined) return true;
    const { program } = this;
    const id = constantIndexOf(program, send);
    const areLiterals = [index, program.model.spec.layout.declarations[reader]?.id].every(
      (one) => one?.kind === 'integer' || one?.kind === 'string',
    );
    return areLiterals && further.length === 0 && id !== undefined && hasId(program, reader, id);
  }

  private isSteady(declaration: number): boolean {
    if (!this.steadiness.has(declaration)) {
      this.steadiness.set(declaration, false);
      this.steadiness.set(declaration, this.keepsReading(declaration) && this.takeAllOf(declaration));
    }
    return this.steadiness.get(declaration) === true;
  }

  private keepsReading(declaration: number): boolean {
    const { program } = this;
    const [read, ...otherWaits] = this.stepsOf(declaration).filter((step) => this.mayWait(step, declaration));
    if (read?.kind !== 'read' || otherWaits.length > 0 || !this.readsOneBuffer(read, declaration))
      return false;
    const mayStop = (process: number): boolean => program.mayDie(process) || program.mayFinish(process);
    if (program.processesOf(declaration).some(mayStop)) return false;

    // Each label counts for one, and the read outweighs them all. So only a loop that can avoid the read grows.
    const labelCount = program.bodiesOf(declaration).flatMap(({ sections }) => sections).length;
    const weightOf = (step: Step): number => (step === read ? -labelCount : Number(endsSection(step)));
    return sectionInGrowingLoop(program.bodiesOf(declaration), weightOf) === undefined;
  }

  private readsOneBuffer({ parameter, indices }: ReadStep, declaration: number): boolean {
    return (
      this.program.targetsOf({ symbol: parameter }, declaration).length === 1 &&
      indices.every((index) => index.kind === 'name' && index.symbol.kind === 'self')
    );
  }

  /** A `with` waits while its set is empty. */
  private mayWait(step: Step, declaration: number): boolean {
    if (step.kind === 'await' || step.kind === 'choose') return true;
    return this.program
      .accessesOf(step)
      .filter(({ isWrite }) => !isWrite)
      .flatMap((read) => this.program.targetsOf(read, declaration))
      .some(mayKeepWaiting);
  }

  private stepsOf(declaration: number): readonly Step[] {
    return this.program.bodiesOf(declaration).flatMap(allStepsOf);
  }
}

/** A task ends without the help of another process. A resource of the user's may wait for anything. */
function mayKeepWaiting({ model }: ProgramParameter): boolean {
  return model === undefined || (model !== 'Task' && hasBehaviour(model, 'waitsForDelivery'));
}
