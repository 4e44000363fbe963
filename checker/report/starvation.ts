import type { Model } from '../model/index.ts';
import type { Path } from '../trace/index.ts';
import { starvedBy } from '../trace/index.ts';

/** Names the comment that rules out a counterexample, if its loop is unfair to a branch of an archetype or to a resource. */
export function starvationNotes(model: Model, path: Path | undefined): readonly string[] {
  const starved = path === undefined ? [] : starvedBy(model, path);
  // A plain process models the environment, which may well be unfair.
  const branch = starved.find(({ step }) => model.steps[step ?? -1]?.isOfArchetype === true);
  const first = branch ?? starved.find(({ step }) => step === undefined);
  if (first === undefined) return [];
  const remedy =
    branch === undefined
      ? 'To assume that resources are fair, put the comment `\\* @fair` above the statement that uses it'
      : 'To give each branch its turn, in the model and in the program, put the comment `\\* @fair` above the either';
  return [`The loop could ${first.text}, but never does. ${remedy}`];
}
