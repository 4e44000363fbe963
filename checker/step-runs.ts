import { RAN } from './model/branches.ts';
import type { Branches } from './model/branches.ts';
import { changesSpec } from './model/index.ts';
import type { Model, State } from './model/index.ts';

/** The runs of one step in one state. Each is given by the branches that it takes, and none is listed twice. */
export interface StepRuns {
  /** Those that change nothing. */
  readonly idle: readonly Branches[];
  readonly changing: readonly Branches[];
}

/** The state graph does not record the branches of an edge, so this runs the step again. */
export function runsOf(model: Model, state: State, step: number): StepRuns {
  const before = state.slice();
  const idle: Branches[] = [];
  const changing: Branches[] = [];
  model.successorsOf(before, step, (next, _, branches = RAN) => {
    const runs = changesSpec(model, before, next) ? changing : idle;
    if (!runs.includes(branches)) runs.push(branches);
  });
  return { idle, changing };
}
