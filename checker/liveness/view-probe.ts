/**
 * Tests a VIEW on the states that the search has merged away. It walks through the states without VIEW and SYMMETRY, and
 * compares those that have the same view: their predicates must agree, and their steps must lead to the same views.
 * A hidden counter may make the walk endless, so it stops after a number of states.
 */
import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { Fingerprint, Formula, Model, SlotValues, State } from '../model/index.ts';
import {
  StepFailure,
  classKeyOf,
  isInsideConstraints,
  leavesOf,
  retracing,
  sameState,
} from '../model/index.ts';
import { FingerprintSet } from '../search/fingerprint-set.ts';
import type { Work } from './work.ts';

/** The number of states between two yields. */
const STATES_PER_TURN = 16;

export class ViewProbe {
  /** True once two states with the same view have differed. */
  hasFoundDifference = false;
  /** True once a constraint has excluded a state or a step. */
  isCut = false;
  /** True if a search without VIEW and SYMMETRY ends: the walk has seen all states, or an evaluation that fails. */
  hasEnded = false;
  /** The number of states that the walk has expanded. */
  expanded = 0;
  private readonly viewed: Model;
  private readonly unmerged: Model;
  private readonly predicates: readonly Extract<Formula, { kind: 'state' }>[];
  private readonly actions: readonly Extract<Formula, { kind: 'action' }>[];
  private readonly visited = new FingerprintSet();
  /** For each view, the future of its first state. */
  private readonly futures = new Map<string, string>();
  /** These are values, because the model may collect its garbage between two turns. */
  private frontier: SlotValues[] = [];
  private nextFrontier: SlotValues[] = [];
  private level = 0;

  /** `viewed` has the VIEW but no SYMMETRY, and `unmerged` has neither. */
  constructor(viewed: Model, unmerged: Model, formulas: readonly Formula[]) {
    this.viewed = viewed;
    this.unmerged = unmerged;
    this.predicates = leavesOf(formulas, 'state');
    this.actions = leavesOf(formulas, 'action');
  }

  /** Walks on until it has ended, or has expanded this many states in all. */
  *walk(mostStates: number): Work<void> {
    while (!this.hasEnded && this.expanded < mostStates) {
      try {
        this.advance();
      } catch (error) {
        if (!(error instanceof StepFailure || error instanceof TlaEvaluationError)) throw error;
        this.hasFoundDifference = true;
        this.hasEnded = true;
      }
      if (this.expanded % STATES_PER_TURN === 0) yield;
    }
  }

  private advance(): void {
    const { unmerged } = this;
    const values = this.frontier.pop();
    if (values !== undefined) {
      this.expanded += 1;
      retracing(unmerged, this.level, () => this.expand(unmerged.stateOf(values)));
      return;
    }
    if (this.level === 0)
      retracing(unmerged, 0, () => {
        const initial: State[] = [];
        unmerged.initialStates((state) => initial.push(state.slice()));
        for (const state of initial)
          this.visit(
            state,
            unmerged.constraints.every((each) => each.holds(state)),
          );
      });
    this.frontier = this.nextFrontier;
    this.nextFrontier = [];
    this.level += 1;
    this.hasEnded = this.frontier.length === 0;
  }

  private expand(state: State): void {
    const { unmerged } = this;
    const moves: Move[] = [];
    unmerged.successors(state, (next, step) => moves.push({ next: next.slice(), step }));
    if (!this.hasFoundDifference) {
      const view = classKeyOf(this.viewed, state);
      const future = this.futureOf(state, moves);
      if (!this.futures.has(view)) this.futures.set(view, future);
      this.hasFoundDifference = this.futures.get(view) !== future;
    }
    for (const { next } of moves) this.visit(next, isInsideConstraints(unmerged, state, next));
  }

  private visit(state: State, isInside: boolean): void {
    this.isCut ||= !isInside;
    if (!isInside) return;
    const fingerprint: Fingerprint = { low: 0, high: 0 };
    this.unmerged.fingerprint(state, fingerprint);
    if (this.visited.locate(fingerprint.low, fingerprint.high)) return;
    this.visited.insert();
    this.nextFrontier.push(this.unmerged.valuesOf(state));
  }

  /** A text with all that the formulas can see of a state and of its steps, including stuttering. */
  private futureOf(state: State, moves: readonly Move[]): string {
    const { fairness } = this.unmerged;
    const steps = [{ next: state, step: -1 }, ...moves].map(({ next, step }) => {
      const isChange = !sameState(state, next);
      const asked = this.actions.map((action) => truthOf(() => action.holds(state, next)));
      const fair = fairness.map((condition) => Number(isChange && condition.steps.has(step)));
      return `${classKeyOf(this.viewed, next)} ${asked.join('')}${fair.join('')}`;
    });
    const predicates = this.predicates.map((predicate) => truthOf(() => predicate.holds(state)));
    return [predicates.join(''), ...[...new Set(steps)].sort()].join();
  }
}

interface Move {
  readonly next: State;
  readonly step: number;
}

/** A predicate may fail to evaluate in a state where no formula needs it. */
export function truthOf(evaluate: () => boolean): 'T' | 'F' | '?' {
  try {
    return evaluate() ? 'T' : 'F';
  } catch (error) {
    if (error instanceof TlaEvaluationError) return '?';
    throw error;
  }
}
