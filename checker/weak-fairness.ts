/**
 * A spec may say `fair+` where `fair` would do. So before a note doubts its strong fairness, the properties are checked once
 * more on the same graph, with only the weak fairness that a program gets.
 */
import { checkOnGraph } from './explore.ts';
import type { ExploreOptions } from './explore.ts';
import { withChanges } from './model/index.ts';
import type { Model } from './model/index.ts';
import type { Note } from './report/notes.ts';
import { safetyChecksOf } from './search/index.ts';
import type { SearchOutcome } from './search/index.ts';

export async function withoutNeedlessStrongFairness(
  notes: readonly Note[],
  model: Model,
  outcome: SearchOutcome,
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const others = notes.filter(({ kind }) => kind !== 'strong-fairness');
  // Other formulas of the specification may have strong fairness too, and cannot be weakened here.
  if (others.length === notes.length || outcome.graph === undefined || model.assumedFormulas.length > 0)
    return notes;
  const fairness = model.fairness.map((one) => ({
    ...one,
    strong: one.strong && [...one.steps].every((step) => model.steps[step]?.isOfArchetype !== true),
  }));
  const weaker = withChanges(model, { fairness });
  const finding = await checkOnGraph(weaker, safetyChecksOf(model).temporal, outcome, options);
  return finding.result === 'ok' ? others : notes;
}
