/**
 * While another process flips `x`, this step can set `done` in every state. So the model's fairness forces that:
 *
 *     \* @fair
 *     poll: while (~done) either { if (x = 1) { done := TRUE } } or { if (x = 0) { done := TRUE } }
 *
 * A program takes the two branches in strict turns. If it moves in step with that process, each branch always finds its test
 * false. This file finds the cycles of the other processes, and fair-turns.ts says whether a label can waste its turns in one.
 */
import { branchesOf, stepsWithin } from '../compiler/internals.ts';
import type { Section, Step } from '../compiler/internals.ts';
import { wastefulAmong } from './fair-turns.ts';
import type { FairWay, Turns } from './fair-turns.ts';
import type { Idling } from './idle-steps.ts';
import { inRounds } from './liveness/index.ts';
import type { Work } from './liveness/index.ts';
import { DID_NOT_RUN, RAN } from './model/branches.ts';
import type { Branches } from './model/branches.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { changesSpec } from './model/index.ts';
import type { State } from './model/index.ts';
import { stepsWithFairBranches } from './model/machine/alternatives.ts';
import type { ProgramFacts } from './report/assumed/index.ts';
import type { SlowAccess } from './report/assumed/slow-accesses.ts';
import { effectOf } from './report/outside-search.ts';
import { stepText } from './report/unreached/scout.ts';
import { supervised } from './search/index.ts';
import type { StateGraph, Supervision } from './search/index.ts';
import { OUTSIDE } from './search/state-graph.ts';
import { strongComponents } from './search/strong-components.ts';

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
    const tied = branchesAfterPlainChoice(sectionOf(model, steps));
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

function sectionOf({ steps, parts }: ExecutableModel, [step]: readonly number[]): Section {
  const span = steps[step as number]?.span;
  return parts.sections.find(({ section }) => section.span === span)?.section as Section;
}

/** The numbers of the fair branches that come after a `with` or a plain `either` in the text of a label. */
function branchesAfterPlainChoice(section: Section): ReadonlySet<number> {
  const statements = stepsWithin(section.body);
  const firstPlain = statements.findIndex(
    (one) => one.kind === 'choose' || (one.kind === 'either' && !one.isFair),
  );
  const later = firstPlain === -1 ? [] : statements.slice(firstPlain);
  return new Set(
    fairBranchesOf(section)
      .filter(([, either]) => later.includes(either))
      .map(([number]) => number),
  );
}

/** Each with its number, and in that order. */
function fairBranchesOf(section: Section): readonly (readonly [number: number, either: Step])[] {
  return branchesOf(section).all.flatMap(({ statement }, index) =>
    statement.kind === 'either' && statement.isFair ? [[index + 1, statement] as const] : [],
  );
}

/** Stands for the turns of a step that can change nothing at all, so that no fairness forces it. */
const unforced: Turns = { idle: [], changing: [] };

/** These stand in place of the number of a step. */
const NONE = -1;
const SEVERAL = -2;

/**
 * A label with a fair `either`, in one process. A SYMMETRY may swap processes from one state of a cycle to the next, so then it
 * stands for all of them.
 */
class FairLabel {
  readonly steps: readonly number[];
  private readonly model: ExecutableModel;
  private readonly section: Section;
  private readonly slow: readonly SlowAccess[];
  private readonly tied: ReadonlySet<number>;
  /** Many states have the same turns. They share one object. */
  private readonly known = new Map<string, Turns>();

  /** @param tied See `wastefulAmong`. */
  constructor(
    model: ExecutableModel,
    steps: readonly number[],
    slow: readonly SlowAccess[],
    tied: ReadonlySet<number> = new Set(),
  ) {
    this.model = model;
    this.steps = steps;
    this.section = sectionOf(model, steps);
    this.slow = slow;
    this.tied = tied;
  }

  /** Finds the turns with which the label may idle for ever, although fairness forces it. */
  *wasteful(graph: StateGraph): Work<ReadonlySet<Turns>> {
    const turnsAt = (state: number, step: number): Turns =>
      edgesOf(graph, state).some((edge) => graph.edgeSteps[edge] === step)
        ? this.turnsIn(graph.stateAt(state), step)
        : unforced;
    // For each state, the one step that fairness forces there.
    const forcedSteps = new Int32Array(graph.stateCount);
    yield* inRounds(forcedSteps, (state) => {
      const [step = NONE, ...others] = this.steps.filter((one) => turnsAt(state, one) !== unforced);
      forcedSteps[state] = others.length > 0 ? SEVERAL : step;
    });
    const found = new Set<Turns>();
    // Most labels are harmless whichever states follow each other.
    if (wastefulAmong([...this.known.values()], this.tied).length === 0) return found;

    // The steps of the others, while this process stays forced. On any other cycle, the model lets it idle too.
    const successorsOf = (state: number): readonly number[] =>
      edgesOf(graph, state)
        .filter((edge) => forcedSteps[state] !== NONE && forcedSteps[state] !== graph.edgeSteps[edge])
        .map((edge) => graph.edgeTargets[edge] as number)
        .filter((target) => target !== OUTSIDE);
    for (const component of strongComponents(graph.stateCount, successorsOf)) {
      const turns = new Set<Turns>();
      yield* inRounds(component, (index) => {
        for (const step of this.steps) turns.add(turnsAt(component[index] as number, step));
      });
      for (const one of wastefulAmong([...turns], this.tied)) found.add(one);
    }
    return found;
  }

  turnsIn(state: State, step: number): Turns {
    const { model } = this;
    const before = state.slice();
    const runs: { readonly branches: Branches; readonly isIdle: boolean }[] = [];
    model.successorsOf(before, step, (next, _, branches = RAN) => {
      if (branches !== DID_NOT_RUN) runs.push({ branches, isIdle: !changesSpec(model, before, next) });
    });
    if (runs.every(({ isIdle }) => isIdle)) return unforced;
    const isSlow = (branches: Branches): boolean =>
      this.slow.some((access) => access.step === step && access.isAlong(branches));
    const turns = {
      idle: this.fairWaysOf(runs.filter(({ isIdle }) => isIdle)),
      changing: this.fairWaysOf(runs.filter(({ isIdle, branches }) => !isIdle && !isSlow(branches))),
    };
    const key = JSON.stringify(turns);
    if (!this.known.has(key)) this.known.set(key, turns);
    return this.known.get(key) as Turns;
  }

  /** Equal sets of ways give equal lists. */
  private fairWaysOf(runs: readonly { readonly branches: Branches }[]): readonly FairWay[] {
    const ways = runs.map(({ branches }) => this.fairWayOf(branches));
    const distinct = new Map(ways.map((way) => [way.join(), way]));
    return [...distinct.keys()].sort().map((key) => distinct.get(key) as FairWay);
  }

  private fairWayOf(branches: Branches): FairWay {
    const { all } = branchesOf(this.section);
    const way: number[] = [];
    for (let bits = BigInt(branches), bit = 0; bits > 0n; bits >>= 1n, bit += 1) {
      // The branches of a procedure have one set of numbers for each of its callers.
      const number = bit % (all.length + 1);
      const statement = all[number - 1]?.statement;
      if ((bits & 1n) === 1n && statement?.kind === 'either' && statement.isFair) way.push(number);
    }
    return way;
  }
}

function edgesOf(graph: StateGraph, state: number): readonly number[] {
  const first = graph.firstEdge[state] as number;
  return Array.from({ length: graph.edgeCount[state] as number }, (_, offset) => first + offset);
}
