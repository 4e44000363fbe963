/** Finds the states from which no step ever starts a task or reads its result. The task is *frozen* there. */
import { applyFunction, sameValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { Work } from '../liveness/index.ts';
import { isInsideConstraints, unlessStepFails } from '../model/index.ts';
import type { State } from '../model/index.ts';
import type { SlotValues } from '../model/internals.ts';
import type { Process, Task } from './processes.ts';
import type { Release } from './release.ts';

/** The search keeps its states in memory, so it expands only so many beyond its starts. */
const mostFurtherStates = 20_000;

/** A state in which the task still has the value that it had in `start`. */
export interface Untouched<Start> {
  readonly values: SlotValues;
  readonly start: Start;
}

export interface Frozen<Start> {
  /** The nearest to a start come first. */
  readonly states: readonly Untouched<Start>[];
  /** Those of them in which the users of the task are stuck, and get no step whatever other processes do. */
  readonly hung: ReadonlySet<Untouched<Start>>;
  /** False if the search was cut short. The states that it has found are frozen all the same. */
  readonly isWhole: boolean;
}

interface Vertex<Start> extends Untouched<Start> {
  readonly predecessors: Vertex<Start>[];
}

/** A task, and the processes that use it. */
export interface UsedTask {
  readonly task: Task;
  /** One of the users. The search ends early where its next step is sure to use the task. */
  readonly owner: Process;
  readonly users: readonly Process[];
  /** True for a state in which all users wait for the task, or have finished. */
  readonly isStuck: (values: SlotValues) => boolean;
}

/**
 * Follows the behaviours from `starts` until the task changes. Beyond a constraint or the search's limit, the future is
 * unknown. A state that leads there counts as frozen only if its users are stuck, and get no step on the way.
 */
export function* frozenStates<Start extends { readonly values: SlotValues }>(
  release: Release,
  { task, owner, users, isStuck }: UsedTask,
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
  const mayChange = new Set<Vertex<Start>>();
  const withStepOfUser: Vertex<Start>[] = [];
  let expanded = 0;
  // Iterating over a Map also visits the entries added on the way.
  for (const vertex of vertices.values()) {
    yield;
    expanded += 1;
    const isTouched = (next: SlotValues): boolean =>
      !sameValue(valueIn(next, task), valueIn(vertex.values, task));
    const moves = expanded > mostExpanded ? undefined : movesFrom(release, vertex.values);
    if (moves?.some(({ process }) => users.some(({ number }) => number === process)) === true)
      withStepOfUser.push(vertex);
    const own = moves?.filter(({ process }) => process === owner.number) ?? [];
    if (own.length > 0 && own.every(({ values }) => isTouched(values))) {
      mayChange.add(vertex);
      continue;
    }
    if (moves === undefined || moves.some(({ isInside }) => !isInside)) mayChange.add(vertex);
    for (const { values, isInside } of moves ?? []) {
      if (isTouched(values)) mayChange.add(vertex);
      else if (isInside) vertexOf(values, vertex.start).predecessors.push(vertex);
    }
  }

  const all = [...vertices.values()];
  // Another process may end a wait without touching the task, as in `while (~stop) { result := task }`.
  const hung = new Set<Vertex<Start>>();
  for (const vertex of withoutWayTo(withStepOfUser, all)) {
    if (isStuck(vertex.values)) hung.add(vertex);
    yield;
  }
  const unchanging = new Set(withoutWayTo([...mayChange], all));
  const states = all.filter((vertex) => hung.has(vertex) || unchanging.has(vertex));
  return { states, hung, isWhole: expanded <= mostExpanded };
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

interface Move {
  readonly process: number;
  readonly values: SlotValues;
  /** False if a constraint excludes it. */
  readonly isInside: boolean;
}

/** Leaves out crashes, since a process must not need one to go on. Undefined if a step fails. */
function movesFrom({ model }: Release, values: SlotValues): readonly Move[] | undefined {
  const state = model.stateOf(values);
  const found: (readonly [process: number, next: State])[] = [];
  const takeSteps = (): readonly Move[] => {
    for (const [number, { process, fault }] of model.steps.entries())
      if (fault === undefined)
        model.successorsOf(state, number, (next) => found.push([process, next.slice()]));
    return found.map(([process, next]) => ({
      process,
      values: model.valuesOf(next),
      isInside: isInsideConstraints(model, state, next),
    }));
  };
  return unlessStepFails<readonly Move[] | undefined>(undefined, takeSteps);
}

function valueIn(values: SlotValues, { slot, indices }: Task): Value {
  return indices.reduce((part, index) => applyFunction(part, index), values[slot] as Value);
}
