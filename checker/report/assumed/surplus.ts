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
 * Many right programs have a surplus, such as each broadcast and each pipeline. So the note names the assumption, but does
 * not doubt the verdict. real-constants.ts asks the same of the other buffers, and doubts a surplus if the program has
 * other constants than the search.
 */
import { blocksOf, grouped } from '../../../compiler/internals.ts';
import type { Section, Step } from '../../../compiler/internals.ts';
import { defaultMailboxCapacity } from '../../../runtime/load-limits.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { accessesOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow, endsSection } from './control-flow.ts';

/** A step from one label to the next. `surplus` is the most messages that it sends beyond those that it reads. */
interface Edge {
  readonly from: Section;
  readonly to: Section;
  readonly surplus: number;
}

/** The resources that hold messages or calls until a step takes or answers them. */
type BufferKind = 'TcpMailbox' | 'RelaxedMailbox' | 'Channel' | 'Endpoint';

export interface LoopWithSurplus {
  /** Such as `ABoss.send (s.tla:7:5)`. */
  readonly place: string;
  /** An argument whose buffer it may fill. */
  readonly parameter: ProgramParameter;
}

export function surplusNotes(program: CheckedProgram): readonly Note[] {
  const places = new Set(loopsWithSurplus(program, 'TcpMailbox').map(({ place }) => place));
  if (places.size === 0) return [];
  const text = `Assumed: no sender waits for ever at a full mailbox. A real one holds ${grouped(defaultMailboxCapacity)} messages by default, and a loop may send more than it reads at ${[...places].join(', ')}`;
  return [note('scope', text)];
}

/** Finds one such loop in each process declaration that has any. It counts all buffers of one kind together. */
export function loopsWithSurplus(program: CheckedProgram, buffer: BufferKind): readonly LoopWithSurplus[] {
  const users = program.parametersWith(buffer);
  return [...new Set(users.map(({ declaration }) => declaration))].flatMap((declaration) => {
    const section = senderInLoopWithSurplus(edgesOf(program, declaration, buffer));
    const body = program.bodiesOf(declaration).find(({ sections }) => section && sections.includes(section));
    if (section === undefined || body === undefined) return [];
    const place = `${body.name}.${section.label} (${placeTextOf(section.span)})`;
    const filled = isFilledByWrites(buffer)
      ? program.writtenBy(section.body, declaration)
      : program.readBy(section.body, declaration);
    return filled.filter(({ model }) => model === buffer).map((parameter) => ({ place, parameter }));
  });
}

/** A call stays open from its read to the write of its answer. */
function isFilledByWrites(buffer: BufferKind): boolean {
  return buffer !== 'Endpoint';
}

function edgesOf(program: CheckedProgram, declaration: number, buffer: BufferKind): readonly Edge[] {
  const bodies = program.bodiesOf(declaration);
  const flow = new ControlFlow(bodies);
  const edges: Edge[] = [];

  /** Adds an edge for each way out of the statements. Returns the surplus at their end, or -Infinity if no way gets there. */
  const follow = (from: Section, steps: readonly Step[], before: number): number => {
    let surplus = before;
    for (const step of steps) {
      if (endsSection(step)) {
        edges.push(...flow.after([step]).map((to) => ({ from, to, surplus })));
        return -Infinity;
      }
      surplus += surplusOf(program, declaration, step, buffer);
      const afterBlocks = blocksOf(step).map((block) => follow(from, block, surplus));
      if (afterBlocks.length > 0) surplus = Math.max(...afterBlocks);
    }
    return surplus;
  };

  for (const section of bodies.flatMap(({ sections }) => sections)) follow(section, section.body, 0);
  return edges;
}

/**
 * Counts each access that may fill a buffer, and a statement that is sure to empty one. A procedure may get a buffer from
 * only some callers.
 */
function surplusOf(program: CheckedProgram, declaration: number, step: Step, buffer: BufferKind): number {
  const isBuffer = ({ model }: ProgramParameter): boolean => model === buffer;
  const filling = accessesOf(step).filter(
    (access) =>
      access.isWrite === isFilledByWrites(buffer) && program.targetsOf(access, declaration).some(isBuffer),
  );
  const isAccess = step.kind === 'read' || step.kind === 'write';
  const targets = isAccess ? program.targetsOf({ symbol: step.parameter }, declaration) : [];
  const empties =
    (step.kind === 'read') === isFilledByWrites(buffer) && targets.length > 0 && targets.every(isBuffer);
  return filling.length - Number(empties);
}

/**
 * Finds a cycle with a surplus, by the algorithm of Bellman and Ford, and returns a section on it that sends. Without such a
 * cycle, the largest surplus on the way to each section stops growing after one round for each section.
 */
function senderInLoopWithSurplus(edges: readonly Edge[]): Section | undefined {
  const sections = new Set(edges.flatMap(({ from, to }) => [from, to]));
  const largest = new Map<Section, number>();
  const arrivals = new Map<Section, Edge>();
  let grown: Edge | undefined;
  for (let round = 0; round <= sections.size; round += 1) {
    grown = undefined;
    for (const edge of edges) {
      const surplus = (largest.get(edge.from) ?? 0) + edge.surplus;
      if (surplus <= (largest.get(edge.to) ?? 0)) continue;
      largest.set(edge.to, surplus);
      arrivals.set(edge.to, edge);
      grown = edge;
    }
    if (grown === undefined) return undefined;
  }

  // The last edge may lie behind the cycle. Going back from it leads there.
  const wayBack: Edge[] = [];
  let edge = grown as Edge;
  while (!wayBack.includes(edge)) {
    wayBack.push(edge);
    edge = arrivals.get(edge.from) as Edge;
  }
  return wayBack.slice(wayBack.indexOf(edge)).find(({ surplus }) => surplus > 0)?.from;
}
