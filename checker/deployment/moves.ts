/** Small searches through one release, which keep their states in memory. */
import { isInsideConstraints, unlessStepFails } from '../model/index.ts';
import type { State } from '../model/index.ts';
import type { SlotValues } from '../model/internals.ts';
import type { Release } from './release.ts';

/** Such a search expands only so many states beyond its starts. */
export const mostFurtherStates = 20_000;

export interface Move {
  readonly process: number;
  readonly values: SlotValues;
  /** False if a constraint excludes it. */
  readonly isInside: boolean;
}

/** Leaves out crashes, since a process must not need one to go on. Undefined if a step fails. */
export function movesFrom({ model }: Release, values: SlotValues): readonly Move[] | undefined {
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

/** Lists the first states that a release reaches from its own start. */
export function* ownStatesOf(release: Release): Generator<SlotValues> {
  const states = new Map<string, SlotValues>();
  const add = (values: SlotValues): void =>
    void states.set(release.keyOf(release.model.stateOf(values)), values);
  release.initial.forEach(add);
  // Iterating over a Map also visits the entries added on the way.
  for (const values of states.values().take(states.size + mostFurtherStates)) {
    yield values;
    for (const move of movesFrom(release, values) ?? []) if (move.isInside) add(move.values);
  }
}
