/**
 * Finds the messages that stay in a mailbox for ever, whatever happens next. A model holds them for free. A program drops
 * them if the mailbox has no reader, and otherwise keeps them in a buffer that can fill up.
 */
import { elements, fieldOf, sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { mostStranded } from './first-states.ts';
import type { Vertex } from './first-states.ts';

/** The messages from one process to one mailbox. */
export interface Queue {
  readonly mailbox: Value;
  readonly sender: Value;
  /** The most messages that it has in a state from which no later step can read them. */
  readonly strandedCount: number;
  /** The most messages that it has while a process is at one of these labels. */
  readonly mostWhile: (process: number, labels: readonly Value[]) => number;
}

/** The queues that have a message in some state. None for a macro of the user's, whose state may have any form. */
export function queuesOf(
  model: ExecutableModel,
  argument: ProgramParameter,
  slot: number,
  firstStates: () => readonly Vertex[],
): readonly Queue[] {
  if (argument.mapping.claim !== undefined) return [];
  const vertices = firstStates();
  const queues = new Map<string, { mailbox: Value; sender: Value; lengths: Map<Vertex, number> }>();
  for (const vertex of vertices)
    for (const [indices, contents] of elementsOf(vertex.values[slot] as Value, 1))
      for (const queue of elements(fieldOf(contents, 'unread'))) {
        const mailbox = indices[0] as Value;
        const sender = fieldOf(queue, 'from');
        const key = `${toTlaString(sender)} to ${toTlaString(mailbox)}`;
        const known = queues.get(key) ?? { mailbox, sender, lengths: new Map<Vertex, number>() };
        known.lengths.set(vertex, elementsOf(fieldOf(queue, 'messages'), 1).length);
        queues.set(key, known);
      }
  return [...queues.values()].map(({ mailbox, sender, lengths }) => {
    const readers = readersOf(model, argument, mailbox);
    const hasFinished = ({ values }: Vertex): boolean =>
      readers?.every((reader) => labelOf(model, values, reader) === 'Done') ?? false;
    const mostWhile: Queue['mostWhile'] = (process, labels) =>
      [...lengths]
        .filter(([{ values }]) => labels.includes(labelOf(model, values, process) ?? false))
        .reduce((most, [, length]) => Math.max(most, length), 0);
    return { mailbox, sender, strandedCount: mostStranded(vertices, lengths, hasFinished), mostWhile };
  });
}

/**
 * The processes that read a mailbox. Undefined if some process runs on no node: it stands for a part that is written by hand,
 * and may read any mailbox.
 */
export function readersOf(
  { placement, processes }: ExecutableModel,
  { variable }: ProgramParameter,
  mailbox: Value,
): readonly number[] | undefined {
  if (placement === undefined || placement.nodes.flat().length < processes.length) return undefined;
  return placement.resources
    .filter(({ parameter }) => parameter.variable === variable && parameter.mapping.uses.includes('r'))
    .filter(({ indices }) => indices?.some((index) => sameValue(index, mailbox)) ?? true)
    .map(({ process }) => process);
}

function labelOf({ slots }: ExecutableModel, values: Vertex['values'], process: number): Value | undefined {
  return values[slots.findIndex((slot) => slot.variable === 'pc' && slot.process === process)];
}
