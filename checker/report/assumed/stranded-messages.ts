/**
 * Finds the messages that stay in a mailbox for ever, whatever happens next. A model holds them for free. A program drops
 * them if the mailbox has no reader, and otherwise keeps them in a buffer that can fill up.
 *
 * The search is depth-first, so that it soon gets to the end of a behaviour, and it expands a fixed number of states. A state
 * beyond those, or beyond a constraint, is taken to read every mailbox.
 */
import { elements, fieldOf, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import { isInsideConstraints } from '../../model/index.ts';
import type { State } from '../../model/index.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isFailureOfSpec } from '../../model/reduction/visibility.ts';
import { outsideSearch } from '../outside-search.ts';

const MOST_STATES = 1000;

/** The messages from one process to one mailbox. */
export interface Queue {
  readonly mailbox: Value;
  readonly sender: Value;
  /** True if some state has messages in it that no later step can read. */
  readonly isStranded: boolean;
}

interface Vertex {
  readonly state: State;
  /** For each queue that has messages, their number. */
  readonly lengths: ReadonlyMap<string, number>;
  readonly predecessors: Vertex[];
  /** Undefined unless all of them are known. */
  successors: readonly Vertex[] | undefined;
}

/** The queues that have a message in some state. None for a macro of the user's, whose state may have any form. */
export function queuesOf(model: ExecutableModel, { variable, mapping }: ProgramParameter): readonly Queue[] {
  if (mapping.claim !== undefined) return [];
  const slot = model.slots.findIndex((one) => one.variable === variable.name);
  try {
    return outsideSearch(model, () => new QueueSearch(model, slot).result()) ?? [];
  } catch (error) {
    // With a VIEW or a SYMMETRY, this search may meet states that the check has not.
    if (isFailureOfSpec(error)) return [];
    throw error;
  }
}

class QueueSearch {
  private readonly model: ExecutableModel;
  private readonly slot: number;
  private readonly vertices = new Map<string, Vertex>();
  private readonly pending: Vertex[] = [];
  private readonly queues = new Map<string, Omit<Queue, 'isStranded'>>();

  constructor(model: ExecutableModel, slot: number) {
    this.model = model;
    this.slot = slot;
  }

  result(): readonly Queue[] {
    const starts: State[] = [];
    this.model.initialStates((state) => {
      if (starts.length < MOST_STATES) starts.push(state.slice());
    });
    for (const state of starts) this.vertexOf(state);
    for (let count = 0; count < MOST_STATES && this.pending.length > 0; count += 1)
      this.expand(this.pending.pop() as Vertex);
    return [...this.queues].map(([key, queue]) => ({ ...queue, isStranded: this.isStranded(key) }));
  }

  private expand(vertex: Vertex): void {
    const { model } = this;
    const states: State[] = [];
    model.successors(vertex.state, (next) => states.push(next.slice()));
    const inside = states.filter((next) => isInsideConstraints(model, vertex.state, next));
    const successors = inside.map((next) => this.vertexOf(next));
    for (const successor of successors) successor.predecessors.push(vertex);
    if (inside.length === states.length) vertex.successors = successors;
  }

  private vertexOf(state: State): Vertex {
    const key = state.join();
    const known = this.vertices.get(key);
    if (known !== undefined) return known;
    const vertex = { state, lengths: this.lengthsIn(state), predecessors: [], successors: undefined };
    this.vertices.set(key, vertex);
    this.pending.push(vertex);
    return vertex;
  }

  private lengthsIn(state: State): ReadonlyMap<string, number> {
    const lengths = new Map<string, number>();
    for (const [indices, contents] of elementsOf(this.model.valuesOf(state)[this.slot] as Value, 1))
      for (const queue of elements(fieldOf(contents, 'unread'))) {
        const mailbox = indices[0] as Value;
        const sender = fieldOf(queue, 'from');
        const key = `${toTlaString(sender)} to ${toTlaString(mailbox)}`;
        this.queues.set(key, { mailbox, sender });
        lengths.set(key, elementsOf(fieldOf(queue, 'messages'), 1).length);
      }
    return lengths;
  }

  private isStranded(queue: string): boolean {
    const lengthIn = ({ lengths }: Vertex): number => lengths.get(queue) ?? 0;
    const all = [...this.vertices.values()];
    const mayRead = new Set(
      all.filter((vertex) => vertex.successors?.some((next) => lengthIn(next) < lengthIn(vertex)) ?? true),
    );
    // Iterating over a Set also visits the elements added on the way.
    for (const { predecessors } of mayRead) for (const vertex of predecessors) mayRead.add(vertex);
    return all.some((vertex) => lengthIn(vertex) > 0 && !mayRead.has(vertex));
  }
}
