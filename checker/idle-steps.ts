/**
 * A step that changes nothing is no step to a fairness condition. So the model must take the second branch here:
 *
 *     poll: either { goto poll } or { done := TRUE }
 *
 * A program does not know which of its choices change nothing. It only gives each a turn, and in two cases that is too little:
 * a branch is slow (slow-branches.ts), or fair branches get their turns at the wrong moments (wasted-turns.ts). So the
 * properties are checked once more on the same graph, while a process may idle at such a label.
 */
import { checkOnGraph, supervisionOf } from './explore.ts';
import type { ExploreOptions } from './explore.ts';
import { ExecutableModel } from './model/executable-model.ts';
import { leavesOf } from './model/formula.ts';
import { withChanges } from './model/index.ts';
import type { Model, State } from './model/index.ts';
import { programFactsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note, NoteKind } from './report/notes.ts';
import { effectOf, inSilence } from './report/outside-search.ts';
import { safetyChecksOf, unguarded } from './search/index.ts';
import type { SearchOutcome, StateGraph } from './search/index.ts';
import { isIdle } from './search/state-graph.ts';
import { slowBranchIdling } from './slow-branches.ts';
import { lockedTurnIdling, wastedTurnIdling } from './wasted-turns.ts';

/** A reason why a program may take only choices that change nothing. */
export interface Idling {
  readonly assumption: string;
  readonly reason: string;
  readonly remedy: string;
  /** True if the program may idle in this state, although the step could change something. */
  mayIdle(state: State, step: number): boolean;
}

/** @param outcome That of the search which has found no violation. */
export async function idleStepNotes(
  model: Model,
  outcome: SearchOutcome,
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { graph } = outcome;
  if (!(model instanceof ExecutableModel) || graph === undefined) return [];
  const facts = model.parts.waiting.checksLiveness === true ? programFactsOf(model) : undefined;
  if (facts === undefined) return [];

  const idling = stepsThatIdle(graph);
  const contested = facts.slowAccesses().filter(({ step }) => idling.has(step));
  const likely = contested.filter(({ isLikely }) => isLikely);
  const others = contested.filter(({ isLikely }) => !isLikely);
  const { guard = unguarded } = options;
  const quietly: ExploreOptions = { ...options, guard: (work) => inSilence(model, () => guard(work)) };
  const search = { graph, idling, slow: likely, supervision: supervisionOf(model, quietly) };
  const suspects: readonly (readonly [NoteKind, Idling | undefined])[] = [
    ['slow-branch', slowBranchIdling(model, likely, likely)],
    ['wasted-turn', await wastedTurnIdling(model, search)],
    // This rule does not know which resources are locked, so it may be wrong. See `CheckedProgram.hasSettings`.
    [facts.hasSettings ? 'wasted-turn' : 'host', await lockedTurnIdling(model, search, facts)],
    ['host', slowBranchIdling(model, others, contested)],
  ];

  // A property may fail only if two processes idle, each for its own reason. So each check keeps the earlier reasons.
  const assumed: Idling[] = [];
  for (const [kind, suspect] of suspects) {
    if (suspect === undefined) continue;
    assumed.push(suspect);
    if (await mayMatter(assumed, model, outcome, quietly)) return [note(kind, textOf(model, suspect))];
  }
  return [];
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

/** False only if the properties are known to hold while steps idle for these reasons. */
async function mayMatter(
  reasons: readonly Idling[],
  model: ExecutableModel,
  outcome: SearchOutcome,
  options: ExploreOptions,
): Promise<boolean> {
  if (!canBeTested(model)) return true;
  const weaker = withChanges(model, {
    isUnforced: (state, step) => reasons.some((reason) => reason.mayIdle(state, step)),
  });
  const finding = await checkOnGraph(weaker, safetyChecksOf(model).temporal, outcome, options);
  return finding.result !== 'ok';
}

/** Steps with effects must not run again. And fairness cannot be weakened if it has become a formula on actions. */
function canBeTested(model: ExecutableModel): boolean {
  return effectOf(model) === undefined && leavesOf(model.assumedFormulas, 'action').length === 0;
}

function textOf(model: ExecutableModel, { assumption, reason, remedy }: Idling): string {
  return [
    `Assumed: ${assumption}`,
    reason,
    ...(canBeTested(model) ? [] : ['The check could not test whether a property depends on that']),
    remedy,
  ].join('. ');
}
