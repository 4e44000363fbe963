/**
 * While another process flips `x`, this step can set `done` in every state. So the model's fairness forces that:
 *
 *     \* @fair
 *     poll: while (~done) either { if (x = 1) { done := TRUE } } or { if (x = 0) { done := TRUE } }
 *
 * A program takes the two branches in strict turns. If it moves in step with that process, each branch always finds its test
 * false. fair-label.ts finds the states in which that can happen.
 */
import { branchesAfterPlainChoice, FairLabel } from './fair-label.ts';
import type { Idling } from './idle-steps.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import type { State } from './model/index.ts';
import { stepsWithFairBranches } from './model/machine/alternatives.ts';
import type { ProgramFacts } from './report/assumed/index.ts';
import type { SlowAccess } from './report/assumed/slow-accesses.ts';
import { effectOf } from './report/outside-search.ts';
import { stepText } from './report/unreached/scout.ts';
import { supervised } from './search/index.ts';
import type { StateGraph, Supervision } from './search/index.ts';

/** The result of a search that has found no violation, and what is known of it. */
export interface SearchedModel {
  readonly graph: StateGraph;
  /** The steps that can change nothing in some state. */
  readonly idling: ReadonlySet<number>;
  /** Runs with these accesses may never get a turn. */
  readonly slow: readonly SlowAccess[];
  readonly supervision: Supervision;
}

/** Undefined if no label can waste all its turns. */
export function wastedTurnIdling(
  model: ExecutableModel,
  searched: SearchedModel,
): Promise<Idling | undefined> {
  const labels = fairLabelsThatIdle(model, searched).map(
    (steps) => new FairLabel(model, steps, searched.slow),
  );
  return idlingAmong(model, labels, searched, {
    reason: 'A program takes these branches in a fixed order, so each may always run when it changes nothing',
    remedy: 'Let such a branch block instead, for example with `await` in place of `if`',
  });
}

/** Like `wastedTurnIdling`, if locks may also decide the choices before a fair `either`. */
export async function lockedTurnIdling(
  model: ExecutableModel,
  searched: SearchedModel,
  facts: ProgramFacts,
): Promise<Idling | undefined> {
  const labels = fairLabelsThatIdle(model, searched).flatMap((steps) => {
    const tied = branchesAfterPlainChoice(model, steps);
    return tied.size === 0 ? [] : [new FairLabel(model, steps, searched.slow, tied)];
  });
  if (labels.length === 0 || !facts.hasSlowCommits()) return undefined;
  return idlingAmong(model, labels, searched, {
    reason:
      'It follows another choice, and at each of its turns a slow commit may lock the alternative that it needs',
    remedy:
      'Let such a branch block if it would change nothing, or put the fair either before the other choice',
  });
}

async function idlingAmong(
  model: ExecutableModel,
  labels: readonly FairLabel[],
  { graph, supervision }: SearchedModel,
  explanation: Pick<Idling, 'reason' | 'remedy'>,
): Promise<Idling | undefined> {
  const suspects = new Map<number, (state: State) => boolean>();
  for (const label of labels) {
    // Steps with effects must not run again. Then, as after a stop, the label may idle anywhere for all we know.
    const found =
      effectOf(model) === undefined ? await supervised(label.wasteful(graph), supervision) : undefined;
    // Without a run that changes something, only a slow access is at fault.
    if (found?.values().every(({ changing }) => changing.length === 0) === true) continue;
    for (const step of label.steps)
      suspects.set(step, (state) => found === undefined || found.has(label.turnsIn(state, step)));
  }
  if (suspects.size === 0) return undefined;
  const places = new Set(suspects.keys().map((step) => stepText(model, step)));
  return {
    ...explanation,
    assumption: `a fair branch in ${[...places].join(' or ')} gets its turn when it can change something`,
    mayIdle: (state, step) => suspects.get(step)?.(state) === true,
  };
}

/** Returns the steps of each `FairLabel` that is worth a look. */
function fairLabelsThatIdle(
  model: ExecutableModel,
  { idling }: SearchedModel,
): readonly (readonly number[])[] {
  const steps = stepsWithFairBranches(model.parts.sections, model.steps).filter(
    (step) => model.steps[step]?.isOfArchetype === true,
  );
  const labels = Map.groupBy(steps, (step) => (model.hasSymmetry ? model.steps[step]?.span : step));
  // A run that only uses up the expiry of a timer changes nothing either, but it is no self-loop of the graph.
  const hasTimers = model.onlyRemovesMarks !== undefined;
  return [...labels.values()].filter((label) => hasTimers || label.some((step) => idling.has(step)));
}
