/** Finds out whether a spec gives an input to a task when it starts from its own initial states. */
import { toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { Work } from '../liveness/index.ts';
import { ownStepCount, unlessStepFails } from '../model/index.ts';
import type { State } from '../model/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { inputOf } from './processes.ts';
import type { Release } from './release.ts';

/** A breadth-first search that goes only as far as the questions need. */
export class OwnInputs {
  private readonly release: Release;
  private readonly found = new Set<string>();
  private readonly search: Work<void>;

  constructor(release: Release) {
    this.release = release;
    this.search = this.searching();
  }

  /** `slot` is the variable of the task. */
  *has(slot: number, input: Value): Work<boolean> {
    const wanted = `${slot} ${toTlaString(input)}`;
    while (!this.found.has(wanted) && this.search.next().done !== true) yield;
    return this.found.has(wanted);
  }

  private *searching(): Work<void> {
    const { model, initial, processes } = this.release;
    const seen = new Set<string>();
    let next: SlotValues[] = [];
    const reach = (state: State): void => {
      const key = this.release.keyOf(state);
      if (!seen.has(key)) next.push(model.valuesOf(state));
      seen.add(key);
    };
    for (const values of initial) reach(model.stateOf(values));
    while (next.length > 0) {
      const level = next;
      next = [];
      for (const values of level) {
        for (const task of processes.flatMap((process) => [...process.tasksIn(values).values()])) {
          const input = inputOf(task.value);
          if (input !== undefined) this.found.add(`${task.slot} ${toTlaString(input)}`);
        }
        for (const successor of this.successorsOf(model.stateOf(values))) reach(successor);
        yield;
      }
    }
  }

  /** Within the constraints, and without crashes or failing steps. */
  private successorsOf(state: State): readonly State[] {
    const { model } = this.release;
    if (model.constraints.some((each) => !each.holds(state))) return [];
    const found: State[] = [];
    for (let step = 0; step < ownStepCount(model); step += 1)
      unlessStepFails(undefined, () => model.successorsOf(state, step, (next) => found.push(next.slice())));
    return found.filter((next) => model.actionConstraints.every((each) => each.holds(state, next)));
  }
}
