/**
 * Some rules need to see values, such as the messages in a mailbox. They look at the first states of a depth-first search,
 * which soon gets to the end of a behaviour. It expands a fixed number of states, so all machines see the same ones.
 */
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import { classKeyOf, isInsideConstraints } from '../../model/index.ts';
import type { SlotValues, State } from '../../model/index.ts';
import { isFailureOfSpec } from '../../model/reduction/visibility.ts';
import { outsideSearch } from '../outside-search.ts';

const MOST_STATES = 1000;

export interface Vertex {
  readonly values: SlotValues;
  readonly predecessors: Vertex[];
  /** Undefined unless all of them are known. Some may lie beyond the search, or beyond a constraint. */
  successors: readonly Vertex[] | undefined;
}

/**
 * Gives no states for a spec whose steps have effects.
 * @param slot The variable of interest, if there is one. States that differ in it stay apart, even if a VIEW hides it.
 * @param mostGenerated Replaces the usual limit. The search ends once it has generated so many states, equal ones included.
 */
export function firstStates(
  model: ExecutableModel,
  slot?: number,
  mostGenerated?: number,
): readonly Vertex[] {
  const vertices = new Map<string, Vertex>();
  const pending: (readonly [State, Vertex])[] = [];
  let generated = 0;

  const vertexOf = (state: State): Vertex => {
    const values = model.valuesOf(state).slice();
    const ofInterest = slot === undefined ? false : (values[slot] ?? false);
    const key = model.hasView ? `${classKeyOf(model, state)} ${toTlaString(ofInterest)}` : state.join();
    const known = vertices.get(key);
    if (known !== undefined) return known;
    const vertex = { values, predecessors: [], successors: undefined };
    vertices.set(key, vertex);
    pending.push([state, vertex]);
    return vertex;
  };

  const expand = (state: State, vertex: Vertex): void => {
    const states: State[] = [];
    model.successors(state, (next) => states.push(next.slice()));
    generated += states.length;
    const inside = states.filter((next) => isInsideConstraints(model, state, next));
    const successors = inside.map(vertexOf);
    for (const successor of successors) successor.predecessors.push(vertex);
    if (inside.length === states.length) vertex.successors = successors;
  };

  const mayGoOn = (expanded: number): boolean =>
    mostGenerated === undefined ? expanded < MOST_STATES : generated < mostGenerated;

  const search = (): void => {
    const starts: State[] = [];
    model.initialStates((state) => {
      if (starts.length < MOST_STATES) starts.push(state.slice());
    });
    for (const state of starts) vertexOf(state);
    for (let count = 0; mayGoOn(count) && pending.length > 0; count += 1)
      expand(...(pending.pop() as readonly [State, Vertex]));
  };

  try {
    outsideSearch(model, search);
  } catch (error) {
    // With a VIEW or a SYMMETRY, this search may meet states that the check has not.
    if (!isFailureOfSpec(error)) throw error;
  }
  return [...vertices.values()];
}

/**
 * The states from which no later step takes away an item, such as a message in a queue.
 * @param counts The items in each state. A missing state has none.
 * @param isFinal Judges a state whose successors are unknown. Unless it is final, a later step may take an item.
 */
export function strandedIn(
  vertices: readonly Vertex[],
  counts: ReadonlyMap<Vertex, number>,
  isFinal: (vertex: Vertex) => boolean,
): readonly Vertex[] {
  const countIn = (vertex: Vertex): number => counts.get(vertex) ?? 0;
  const mayShrink = new Set(
    vertices.filter(
      (vertex) => vertex.successors?.some((next) => countIn(next) < countIn(vertex)) ?? !isFinal(vertex),
    ),
  );
  // Iterating over a Set also visits the elements added on the way.
  for (const { predecessors } of mayShrink) for (const vertex of predecessors) mayShrink.add(vertex);
  return vertices.filter((vertex) => !mayShrink.has(vertex));
}

/** The most items that wait in one of those states. */
export function mostStranded(
  vertices: readonly Vertex[],
  counts: ReadonlyMap<Vertex, number>,
  isFinal: (vertex: Vertex) => boolean,
): number {
  return strandedIn(vertices, counts, isFinal).reduce(
    (most, vertex) => Math.max(most, counts.get(vertex) ?? 0),
    0,
  );
}
