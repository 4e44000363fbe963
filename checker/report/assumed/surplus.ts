/**
 * backlogs.ts doubts the loops that it can show to block at a full mailbox, and no list of such forms is complete. This file
 * asks the opposite question: can we show that the mailboxes stay short, however long the program runs?
 *
 * They do if every loop of every archetype reads at least as many TCP messages as it sends. The number of unread messages
 * then depends only on the text and on the number of processes. Any other loop has a *surplus*:
 *
 *     while (TRUE) { net[server] := request; reply := net[self] }      none
 *     while (todo # <<>>) { net[Head(todo)] := job; todo := Tail(todo) }      one message in each round
 *
 * The same count holds for relaxed mailboxes and channels, and for the calls that an endpoint has open.
 *
 * Many right programs have a surplus, such as each broadcast and each pipeline. So the note names the assumption, but does
 * not doubt the verdict. A check with settings is about one program, and there real-load.ts doubts a surplus that this
 * program may use.
 */
import { grouped, stepsWithin } from '../../../compiler/internals.ts';
import type { Step } from '../../../compiler/internals.ts';
import { defaultMailboxBytes, defaultMailboxCapacity } from '../../../runtime/load-limits.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { Access, CheckedProgram } from './checked-program.ts';
import { sectionInGrowingLoop } from './growing-loops.ts';
import { foreignLoad } from './load-sources.ts';
import { SteadyReaders } from './steady-readers.ts';

/** The resources that hold messages or calls until a step takes or answers them. */
type BufferKind = 'TcpMailbox' | 'RelaxedMailbox' | 'Channel' | 'Endpoint';

export interface LoopWithSurplus {
  /** Such as `ABoss.send (s.tla:7:5)`. */
  readonly place: string;
  /** An argument whose buffer it may fill. */
  readonly parameter: ProgramParameter;
}

export function surplusNotes(program: CheckedProgram): readonly Note[] {
  const loops = loopsWithSurplus(program, 'TcpMailbox');
  if (loops.length === 0) return [];
  const room = `${grouped(defaultMailboxCapacity)} messages or ${bytesText(defaultMailboxBytes)}`;
  const text = `Assumed: no sender waits for ever at a full mailbox. A real one holds ${room} by default, and a loop may send more than it reads at ${placesOf(loops)}`;
  return [note('scope', text)];
}

/** A channel has its real capacity in the model, but a few inputs may never fill it. */
export function channelSurplusNotes(program: CheckedProgram): readonly Note[] {
  const readers = new SteadyReaders(program);
  const loops = loopsWithSurplus(program, 'Channel').filter(
    ({ parameter }) => !readers.takeAllOf(parameter.declaration),
  );
  if (loops.length === 0 || foreignLoad(program).length === 0) return [];
  const text = `Assumed: no sender waits for ever at a full channel. A run may get more load than the model has, and a loop may send more than it reads at ${placesOf(loops)}`;
  return [note('scope', text)];
}

/** Such as `16 MiB` or `1,000 bytes`. */
export function bytesText(bytes: number): string {
  const mebibytes = bytes / 2 ** 20;
  return Number.isInteger(mebibytes) ? `${grouped(mebibytes)} MiB` : `${grouped(bytes)} bytes`;
}

function placesOf(loops: readonly LoopWithSurplus[]): string {
  return [...new Set(loops.map(({ place }) => place))].join(', ');
}

/** Finds one such loop in each process declaration that has any. It counts all buffers of one kind together. */
export function loopsWithSurplus(program: CheckedProgram, kind: BufferKind): readonly LoopWithSurplus[] {
  const users = program.parametersWith(kind);
  return [...new Set(users.map(({ declaration }) => declaration))].flatMap((declaration) => {
    const bodies = program.bodiesOf(declaration);
    const section = sectionInGrowingLoop(bodies, (step) => surplusOf(program, declaration, step, kind));
    const body = bodies.find(({ sections }) => section && sections.includes(section));
    if (section === undefined || body === undefined) return [];
    const place = `${body.name}.${section.label} (${placeTextOf(section.span)})`;
    return stepsWithin(section.body)
      .flatMap((step) => program.accessesOf(step))
      .filter((access) => fills(access, kind))
      .flatMap((access) => program.targetsOf(access, declaration))
      .filter(({ model }) => model === kind)
      .map((parameter) => ({ place, parameter }));
  });
}

/**
 * Counts each access that may fill a buffer, and a statement that is sure to empty one. A procedure may get a buffer from
 * only some callers.
 */
function surplusOf(program: CheckedProgram, declaration: number, step: Step, kind: BufferKind): number {
  const isBuffer = ({ model }: ProgramParameter): boolean => model === kind;
  const filling = program
    .accessesOf(step)
    .filter((access) => fills(access, kind))
    .filter((access) => program.targetsOf(access, declaration).some(isBuffer));
  if (step.kind !== 'read' && step.kind !== 'write') return filling.length;
  const own = { symbol: step.parameter, isWrite: step.kind === 'write' };
  const targets = program.targetsOf(own, declaration);
  const empties = !fills(own, kind) && targets.length > 0 && targets.every(isBuffer);
  return filling.length - Number(empties);
}

/** A call stays open from its read to the write of its answer. */
function fills({ isWrite }: Pick<Access, 'isWrite'>, kind: BufferKind): boolean {
  return kind === 'Endpoint' ? !isWrite : isWrite;
}
