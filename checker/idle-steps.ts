/**
 * A step that changes nothing is no step to a fairness condition. So the model must take the second branch here:
 *
 *     poll: either { goto poll } or { done := TRUE }
 *
 * A program does not know which of its choices change nothing. It only gives each a turn, and in two cases that is too little:
 * a branch is slow (slow-branches.ts), or fair branches get their turns at the wrong moments (wasted-turns.ts). So the
 * properties are checked once more on the same graph, while a process may idle at such a label.
 */
import { grouped } from '../compiler/internals.ts';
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
import { checkVariant } from './second-search.ts';
import { slowBranchIdling } from './slow-branches.ts';
import { WastedTurns } from './wasted-turns.ts';

/**
 * A search without the SYMMETRY may generate this many states for each of the first, but at least `FEWEST_STATES`. Nobody has
 * asked for it, and with ten symmetric processes it could be a million times as large.
 */
const STATES_PER_STATE = 10;
const FEWEST_STATES = 500_000;
const hiddenBySymmetry =
  'The SYMMETRY hides whether that can happen to one process, and a search without it did not finish. Check without the SYMMETRY to find out';

/** True if the program may idle in this state, although the step could change something. */
type IdleTest = (state: State, step: number) => boolean;

/** A reason why a program may take only choices that change nothing. */
export interface Idling {
  readonly assumption: string;
  readonly reason: string;
  readonly remedy: string;
  /** Undefined if the rule could not find out. */
  readonly mayIdle: IdleTest | undefined;
  /** True if the rule may have taken the turns of two processes for those of one, because a SYMMETRY swaps them. */
  readonly confusesProcesses?: boolean;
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
  const wasted = new WastedTurns(model, graph, idling, likely, supervisionOf(model, quietly));
  const rules: readonly (readonly [NoteKind, () => Promise<Idling | undefined> | Idling | undefined])[] = [
    ['slow-branch', () => slowBranchIdling(model, likely, likely)],
    ['wasted-turn', () => wasted.inStep()],
    ['wasted-turn', () => wasted.behindLocks(() => facts.lockedChoices().filter(({ isLikely }) => isLikely))],
    ['host', () => wasted.behindLocks(() => facts.lockedChoices().filter(({ isLikely }) => !isLikely))],
    ['host', () => slowBranchIdling(model, others, contested)],
  ];

  // A property may fail only if two processes idle, each for its own reason. So each check keeps the earlier reasons.
  const tests: IdleTest[] = [];
  let isConfused = false;
  for (const [kind, rule] of rules) {
    const suspect = await rule();
    if (suspect === undefined) continue;
    if (suspect.mayIdle === undefined || !canBeTested(model)) return [note(kind, textOf(suspect, false))];
    tests.push(suspect.mayIdle);
    isConfused ||= suspect.confusesProcesses === true;
    if (!(await mayMatter(tests, model, outcome, quietly))) continue;
    // A note that is no doubt is not worth a second search.
    if (!isConfused || kind === 'host') return [note(kind, textOf(suspect, true))];
    const unsure = { ...suspect, reason: `${suspect.reason}. ${hiddenBySymmetry}` };
    return (await withoutSymmetry(model, outcome, options)) ?? [note(kind, textOf(unsure, true))];
  }
  return [];
}

/** The notes of a search that tells the processes apart. Undefined if that has not passed, for example because it is too large. */
async function withoutSymmetry(
  model: ExecutableModel,
  first: SearchOutcome,
  options: ExploreOptions,
): Promise<readonly Note[] | undefined> {
  const variant = withChanges(model.withoutSymmetry() as ExecutableModel, {
    invariants: [],
    possible: [],
    properties: safetyChecksOf(model).temporal,
    // A collection would free the states of the first search, which the caller may still hold.
    newCollector: () => (slice) => slice(),
  });
  const mostStates = Math.max(FEWEST_STATES, STATES_PER_STATE * first.statistics.generated);
  const { finding, outcome } = await checkVariant(variant, { model, first, mostStates, options });
  if (finding.result !== 'ok') return undefined;
  const text = `The SYMMETRY hides when each process gets its fair turns, so a second search without it visited ${grouped(outcome.statistics.distinct)} states`;
  return [note('search', text), ...(await idleStepNotes(variant, outcome, options))];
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

/** False only if the properties are known to hold while steps idle wherever a test allows it. */
async function mayMatter(
  tests: readonly IdleTest[],
  model: ExecutableModel,
  outcome: SearchOutcome,
  options: ExploreOptions,
): Promise<boolean> {
  const weaker = withChanges(model, {
    isUnforced: (state, step) => tests.some((mayIdle) => mayIdle(state, step)),
  });
  const finding = await checkOnGraph(weaker, safetyChecksOf(model).temporal, outcome, options);
  return finding.result !== 'ok';
}

/** Steps with effects must not run again. And fairness cannot be weakened if it has become a formula on actions. */
function canBeTested(model: ExecutableModel): boolean {
  return effectOf(model) === undefined && leavesOf(model.assumedFormulas, 'action').length === 0;
}

function textOf({ assumption, reason, remedy }: Idling, isTested: boolean): string {
  return [
    `Assumed: ${assumption}`,
    reason,
    ...(isTested ? [] : ['The check could not test whether a property depends on that']),
    remedy,
  ].join('. ');
}
