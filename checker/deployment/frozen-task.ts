/** Finds the states from which no step ever starts a task or reads its result. The task is *frozen* there. */
import { applyFunction, sameValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { Work } from '../liveness/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { mostFurtherStates, movesFrom } from './moves.ts';
import type { Move } from './moves.ts';
import type { Process, Task } from './processes.ts';
import type { Release } from './release.ts';

/** A state in which the task still has the value that it had in `start`. */
export interface Untouched<Start> {
  readonly values: SlotValues;
  readonly start: Start;
}

export interface Frozen<Start> {
  /** The search has found no way from these to a change of the task. The nearest to a start come first. */
  readonly states: readonly Untouched<Start>[];
  /** Those of them whose whole future it has seen. The others lead beyond a constraint, or beyond its limit. */
  readonly fullyExplored: ReadonlySet<Untouched<Start>>;
  /** False if it has reached its limit. */
  readonly isWhole: boolean;
}

interface Vertex<Start> extends Untouched<Start> {
  readonly predecessors: Vertex<Start>[];
}

/**
 * Follows the behaviours from `starts` until the task changes.
 * @param owner A process that uses the task. The search ends early where its next step is sure to do so.
 */
export function* frozenStates<Start extends { readonly values: SlotValues }>(
  release: Release,
  owner: Process,
  task: Task,
  starts: readonly Start[],
): Work<Frozen<Start>> {
  const { model } = release;
  const vertices = new Map<string, Vertex<Start>>();
  const vertexOf = (values: SlotValues, start: Start): Vertex<Start> => {
    const key = release.keyOf(model.stateOf(values));
    const vertex = vertices.get(key) ?? { values, start, predecessors: [] };
    vertices.set(key, vertex);
    return vertex;
  };
  for (const start of starts) vertexOf(start.values, start);

  const mostExpanded = vertices.size + mostFurtherStates;
  const changing: Vertex<Start>[] = [];
  const atFrontier: Vertex<Start>[] = [];
  let expanded = 0;
  // Iterating over a Map also visits the entries added on the way.
  for (const vertex of vertices.values()) {
    yield;
    expanded += 1;
    const isTouched = ({ values }: Move): boolean =>
      !sameValue(valueIn(values, task), valueIn(vertex.values, task));
    const moves = expanded > mostExpanded ? undefined : movesFrom(release, vertex.values);
    if (moves === undefined || moves.some(({ isInside }) => !isInside)) atFrontier.push(vertex);
    if (moves === undefined) continue;
    if (moves.some(isTouched)) changing.push(vertex);

    const own = moves.filter(({ process }) => process === owner.number);
    if (own.length > 0 && own.every(isTouched)) continue;
    for (const move of moves)
      if (move.isInside && !isTouched(move)) vertexOf(move.values, vertex.start).predecessors.push(vertex);
  }

  const states = withoutWayTo(changing, [...vertices.values()]);
  const fullyExplored = new Set(withoutWayTo(atFrontier, states));
  return { states, fullyExplored, isWhole: expanded <= mostExpanded };
}

function withoutWayTo<Start>(
  goals: readonly Vertex<Start>[],
  among: readonly Vertex<Start>[],
): readonly Vertex<Start>[] {
  const leading = new Set(goals);
  // Iterating over a Set also visits the elements added on the way.
  for (const { predecessors } of leading) for (const vertex of predecessors) leading.add(vertex);
  return among.filter((vertex) => !leading.has(vertex));
}

function valueIn(values: SlotValues, { slot, indices }: Task): Value {
  return indices.reduce((part, index) => applyFunction(part, index), values[slot] as Value);
}
