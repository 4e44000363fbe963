/**
 * While another process flips `x`, this step can set `done` in every state. So the model's fairness forces that:
 *
 *     \* @fair
 *     poll: while (~done) either { if (x = 1) { done := TRUE } } or { if (x = 0) { done := TRUE } }
 *
 * A program takes the two branches in strict turns. If it moves in step with that process, each branch always finds its test
 * false. fair-label.ts finds the states in which that can happen.
 */
import { FairLabel } from './fair-label.ts';
import type { IdleStates } from './fair-label.ts';
import type { Idling } from './idle-steps.ts';
import type { Work } from './liveness/index.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { classKeyOf } from './model/index.ts';
import { stepsWithFairBranches } from './model/machine/alternatives.ts';
import type { LockedChoice } from './report/assumed/locked-choices.ts';
import type { SlowAccess } from './report/assumed/slow-accesses.ts';
import { stepsHaveEffects } from './report/outside-search.ts';
import { stepText } from './report/unreached/scout.ts';
import { supervised } from './search/index.ts';
import type { StateGraph, Supervision } from './search/index.ts';

type Explanation = Pick<Idling, 'reason' | 'remedy'>;

const inStep: Explanation = {
  reason: 'A program takes these branches in a fixed order, so each may always run when it changes nothing',
  remedy: 'Let a branch block if it would change nothing, for example with `await` in place of `if`',
};
const behindLocks: Explanation = {
  reason:
    'It follows another choice, and at each of its turns a slow commit may lock the alternative that it needs',
  remedy: 'Let a branch block if it would change nothing, or put the fair either before the other choice',
};

const noBranches: ReadonlySet<number> = new Set();

/** The rules on wasted turns. Each gives undefined if it finds no such label. */
export class WastedTurns {
  private readonly model: ExecutableModel;
  private readonly supervision: Supervision;
  /** Those that can change nothing in some state. */
  private readonly labels: readonly FairLabel[];

  /**
   * @param idling The steps with a self-loop in the graph.
   * @param slow Runs with these accesses may never get a turn.
   */
  constructor(
    model: ExecutableModel,
    graph: StateGraph,
    idling: ReadonlySet<number>,
    slow: readonly SlowAccess[],
    supervision: Supervision,
  ) {
    const steps = stepsWithFairBranches(model.parts.sections, model.steps).filter(
      (step) => model.steps[step]?.isOfArchetype === true,
    );
    // A run that only uses up the expiry of a timer changes nothing either, but it is no self-loop.
    const hasTimers = model.onlyRemovesMarks !== undefined;
    this.model = model;
    this.supervision = supervision;
    this.labels = [...Map.groupBy(steps, (step) => model.steps[step]?.span).values()]
      .filter((label) => hasTimers || label.some((step) => idling.has(step)))
      .map((label) => new FairLabel(model, graph, label, slow));
  }

  inStep(): Promise<Idling | undefined> {
    return this.idlingAmong(this.labels, () => noBranches, inStep);
  }

  /** @param lockedChoices Gives the steps in which a lock may decide a choice. Finding those of a large spec takes time. */
  async behindLocks(lockedChoices: () => readonly LockedChoice[]): Promise<Idling | undefined> {
    const tiedIn = (label: FairLabel): ReadonlySet<number> => label.runs.branchesAfterPlainChoice();
    const choosing = this.labels.filter((label) => tiedIn(label).size > 0);
    if (choosing.length === 0) return undefined;
    const locked = new Set(lockedChoices().map(({ step }) => step));
    const labels = choosing.filter(({ steps }) => steps.some((step) => locked.has(step)));
    return this.idlingAmong(labels, tiedIn, behindLocks);
  }

  private async idlingAmong(
    labels: readonly FairLabel[],
    tiedIn: (label: FairLabel) => ReadonlySet<number>,
    explanation: Explanation,
  ): Promise<Idling | undefined> {
    if (labels.length === 0) return undefined;
    const { model } = this;
    const found = stepsHaveEffects(model)
      ? undefined
      : await supervised(this.idleStatesOf(labels, tiedIn), this.supervision);
    if (found?.size === 0) return undefined;
    const suspects = labels.filter(({ steps }) => steps.some((step) => found?.has(step) ?? true));
    const places = new Set(suspects.flatMap(({ steps }) => steps.map((step) => stepText(model, step))));
    return {
      ...explanation,
      assumption: `a fair branch in ${[...places].join(' or ')} gets its turn when it can change something`,
      confusesProcesses: suspects.some((label) => label.confusesProcesses),
      mayIdle: found && ((state, step) => found.get(step)?.has(classKeyOf(model, state)) === true),
    };
  }

  /** Gives undefined as soon as a stop is requested. The check of the properties may have used up the time that a stop allows. */
  private *idleStatesOf(
    labels: readonly FairLabel[],
    tiedIn: (label: FairLabel) => ReadonlySet<number>,
  ): Work<IdleStates | undefined> {
    const found: IdleStates = new Map();
    for (const label of labels) {
      const work = label.idleStates(tiedIn(label));
      let next = work.next();
      for (; next.done !== true; next = work.next()) {
        if (this.supervision.stopIsRequested?.() === true) return undefined;
        yield;
      }
      for (const [step, states] of next.value) found.set(step, states);
    }
    return found;
  }
}
