/**
 * Finds the states in which a label with a fair `either` may idle for ever. See wasted-turns.ts for an example.
 *
 * While the label idles, only the other processes move, so the system ends up in one of their cycles. This file finds those
 * cycles in the state graph, and runs the label's step in their states. fair-turns.ts then judges each cycle.
 */
import { branchesOf, stepsWithin } from '../compiler/internals.ts';
import type { Section, Step } from '../compiler/internals.ts';
import { wastefulAmong } from './fair-turns.ts';
import type { FairWay, Turns } from './fair-turns.ts';
import { inRounds } from './liveness/index.ts';
import type { Work } from './liveness/index.ts';
import { DID_NOT_RUN, RAN } from './model/branches.ts';
import type { Branches } from './model/branches.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { changesSpec } from './model/index.ts';
import type { State } from './model/index.ts';
import type { SlowAccess } from './report/assumed/slow-accesses.ts';
import type { StateGraph } from './search/index.ts';
import { OUTSIDE } from './search/state-graph.ts';
import { strongComponents } from './search/strong-components.ts';

/** Stands for the turns of a step that can change nothing at all, so that no fairness forces it. */
const unforced: Turns = { idle: [], changing: [] };

/** These stand in place of the number of a step. */
const NONE = -1;
const SEVERAL = -2;

/**
 * A label with a fair `either`, in one process. A SYMMETRY may swap processes from one state of a cycle to the next, so then it
 * stands for all of them.
 */
export class FairLabel {
  readonly steps: readonly number[];
  private readonly model: ExecutableModel;
  /** Branch n is at index n - 1. */
  private readonly branches: readonly { readonly statement: Step }[];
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
    this.branches = branchesOf(sectionOf(model, steps)).all;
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
    const way: number[] = [];
    for (let bits = BigInt(branches), bit = 0; bits > 0n; bits >>= 1n, bit += 1) {
      // The branches of a procedure have one set of numbers for each of its callers.
      const number = bit % (this.branches.length + 1);
      if ((bits & 1n) === 1n && isFairEither(this.branches[number - 1]?.statement)) way.push(number);
    }
    return way;
  }
}

/** The numbers of the fair branches that come after a `with` or a plain `either` in the text of a label. */
export function branchesAfterPlainChoice(
  model: ExecutableModel,
  steps: readonly number[],
): ReadonlySet<number> {
  const section = sectionOf(model, steps);
  const statements = stepsWithin(section.body);
  const firstPlain = statements.findIndex(
    (one) => one.kind === 'choose' || (one.kind === 'either' && !one.isFair),
  );
  const later = firstPlain === -1 ? [] : statements.slice(firstPlain).filter(isFairEither);
  return new Set(
    branchesOf(section).all.flatMap(({ statement }, index) => (later.includes(statement) ? [index + 1] : [])),
  );
}

function isFairEither(statement: Step | undefined): boolean {
  return statement?.kind === 'either' && statement.isFair;
}

function sectionOf({ steps, parts }: ExecutableModel, [step]: readonly number[]): Section {
  const span = steps[step as number]?.span;
  return parts.sections.find(({ section }) => section.span === span)?.section as Section;
}

function edgesOf(graph: StateGraph, state: number): readonly number[] {
  const first = graph.firstEdge[state] as number;
  return Array.from({ length: graph.edgeCount[state] as number }, (_, offset) => first + offset);
}
