import type { Model, State, StepFairness } from '../model/index.ts';
import { StepFailure, changesSpec } from '../model/index.ts';

/** The part of a model that liveness checking needs. */
export type CheckedModel = Pick<
  Model,
  | 'steps'
  | 'properties'
  | 'fairness'
  | 'isUnforced'
  | 'countsAsTurn'
  | 'assumedFormulas'
  | 'assumesOnlyFairSteps'
  | 'hasSymmetry'
  | 'hasView'
  | 'context'
  | 'successorsOf'
  | 'onlyRemovesMarks'
  | 'hasFairChoices'
  | 'alternativesOf'
>;

/**
 * Runs the steps on the model and returns true if one changes the state. A step that fails to evaluate counts as
 * enabled.
 */
export function isEnabled(model: CheckedModel, state: State, { steps }: StepFairness): boolean {
  let changes = false;
  for (const step of steps) {
    try {
      model.successorsOf(state, step, (next) => {
        changes ||= changesSpec(model, state, next);
      });
    } catch (error) {
      if (error instanceof StepFailure) return true;
      throw error;
    }
    if (changes) return true;
  }
  return false;
}
