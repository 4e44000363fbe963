import type { Model } from '../model/index.ts';
import type { Path } from '../trace/index.ts';
import { starvedBy, stopsEarly } from '../trace/index.ts';

/** Names the fairness that rules out a counterexample: of a spec without any, of a branch of an archetype, or of a resource. */
export function starvationNotes(model: Model, path: Path | undefined): readonly string[] {
  if (
    path !== undefined &&
    model.fairness.length + model.assumedFormulas.length === 0 &&
    stopsEarly(model, path)
  ) {
    const remedy =
      model.processes.length > 0
        ? 'write `fair process` or `--fair algorithm`'
        : 'add WF_vars(Next) to the SPECIFICATION';
    return [`The spec assumes no fairness, so it may stop at any time. To assume that it goes on, ${remedy}`];
  }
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
