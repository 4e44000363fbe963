/**
 * A step that changes nothing is no step to a fairness condition. So the model must take the second branch here:
 *
 *     poll: either { goto poll } or { text := files["settings"] }
 *
 * A program waits only briefly for the file, and then takes the first branch. With a slow disk, it does that for ever. So
 * the properties are checked once more on the same graph, while a process may idle at such a label.
 */
import { checkOnGraph } from './explore.ts';
import type { ExploreOptions } from './explore.ts';
import { RAN } from './model/branches.ts';
import { ExecutableModel } from './model/executable-model.ts';
import { leavesOf } from './model/formula.ts';
import { changesSpec, withChanges } from './model/index.ts';
import type { Model, State } from './model/index.ts';
import { programFactsOf } from './report/assumed/index.ts';
import type { SlowAccess } from './report/assumed/slow-accesses.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { effectOf, inSilence } from './report/outside-search.ts';
import { stepText } from './report/unreached/scout.ts';
import { safetyChecksOf, unguarded } from './search/index.ts';
import type { SearchOutcome, StateGraph } from './search/index.ts';
import { isIdle } from './search/state-graph.ts';

/** @param outcome That of the search which has found no violation. */
export async function slowBranchNotes(
  model: Model,
  outcome: SearchOutcome,
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { graph } = outcome;
  if (!(model instanceof ExecutableModel) || graph === undefined) return [];
  const accesses = model.parts.waiting.checksLiveness === true ? programFactsOf(model)?.slowAccesses() : [];
  if (accesses === undefined || accesses.length === 0) return [];

  const idling = stepsThatIdle(graph);
  const contested = accesses.filter(({ step }) => idling.has(step));
  const likely = contested.filter(({ isLikely }) => isLikely);
  if (await mayMatter(likely, model, outcome, options)) return [note('slow-branch', textOf(model, likely))];
  const others = contested.filter(({ isLikely }) => !isLikely);
  if (others.length === 0 || !(await mayMatter(contested, model, outcome, options))) return [];
  return [note('host', textOf(model, others))];
}

/** The steps that can change nothing in some state. */
function stepsThatIdle(graph: StateGraph): ReadonlySet<number> {
  const steps = new Set<number>();
  for (let state = 0; state < graph.stateCount; state += 1) {
    const from = graph.firstEdge[state] as number;
    const to = from + (graph.edgeCount[state] as number);
    for (let edge = from; edge < to; edge += 1)
      if (isIdle(graph, state, edge)) steps.add(graph.edgeSteps[edge] as number);
  }
  return steps;
}

/** False only if the properties are known to hold while the steps with these accesses idle. */
async function mayMatter(
  accesses: readonly SlowAccess[],
  model: ExecutableModel,
  outcome: SearchOutcome,
  options: ExploreOptions,
): Promise<boolean> {
  if (accesses.length === 0) return false;
  if (!canBeTested(model)) return true;
  const weaker = withChanges(model, { isUnforced: (state, step) => mayIdle(model, accesses, state, step) });
  const { guard = unguarded } = options;
  const quietly: ExploreOptions = { ...options, guard: (work) => inSilence(model, () => guard(work)) };
  const finding = await checkOnGraph(weaker, safetyChecksOf(model).temporal, outcome, quietly);
  return finding.result !== 'ok';
}

/** Steps with effects must not run again. And fairness cannot be weakened if it has become a formula on actions. */
function canBeTested(model: ExecutableModel): boolean {
  return effectOf(model) === undefined && leavesOf(model.assumedFormulas, 'action').length === 0;
}

/** True if the step can change nothing, and each of its runs that does change something makes a slow access. */
function mayIdle(model: Model, accesses: readonly SlowAccess[], state: State, step: number): boolean {
  const own = accesses.filter((access) => access.step === step);
  if (own.length === 0) return false;
  const before = state.slice();
  const runs: { readonly isIdle: boolean; readonly isSlow: boolean }[] = [];
  model.successorsOf(before, step, (next, _, branches = RAN) => {
    runs.push({
      isIdle: !changesSpec(model, before, next),
      isSlow: own.some((access) => access.isAlong(branches)),
    });
  });
  return runs.some((run) => run.isIdle) && runs.every((run) => run.isIdle || run.isSlow);
}

function textOf(model: ExecutableModel, accesses: readonly SlowAccess[]): string {
  const uses = new Set(accesses.map(({ step, parameter }) => `${parameter} in ${stepText(model, step)}`));
  return [
    `Assumed: a choice that uses ${[...uses].join(' or ')} gets its turn`,
    'If that resource is slow, as files and nested archetypes can be, a choice that changes nothing may win each time',
    ...(canBeTested(model) ? [] : ['The check could not test whether a property depends on that']),
    'Remove that choice, or make the two the branches of an either with the comment `\\* @fair`',
  ].join('. ');
}
