/**
 * Finds the bounds that cut code off, by short random depth-first searches that may pass some of them. A bound is named
 * only if such a behaviour has run the code. The seed is fixed, and nothing depends on how the real search went about it.
 */
import type { Branches } from '../../model/branches.ts';
import { RAN, hasBranch } from '../../model/branches.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import type { State } from '../../model/index.ts';
import { Random, StepFailure } from '../../model/index.ts';
import type { SlotValues } from '../../model/model.ts';
import { isFailureOfSpec } from '../../model/reduction/visibility.ts';
import type { Bound, ModelBound } from './bounds.ts';
import { boundsOf } from './bounds.ts';
import type { Gap } from './gaps.ts';
import { groupedBy } from './gaps.ts';

export interface Effort {
  /** The number of states that may be generated. Each kind of bound other than a constraint adds twice as many. */
  readonly states: number;
  /** The depth of the real search. */
  readonly depth: number;
  /** In milliseconds. Beyond its bounds, the steps of a spec may get ever more costly. */
  readonly now: () => number;
  /** One of them may not end at all, as with `\A t \in 0..clock`. */
  readonly endsWithin: (milliseconds: number, work: () => void) => boolean;
}

export interface Position {
  readonly state: State;
  /** The bounds that the way here has passed. */
  readonly passed: readonly ModelBound[];
}

const MOST_SUCCESSORS = 256;
/** A step that takes this long ends its trip, and a few of them end all trips. */
const SLOW_MILLISECONDS = 100;
const MOST_SLOW_STEPS = 5;
const MOST_MILLISECONDS = 3000;
const ENOUGH = new Error('model: enough states');

export class Scout {
  private readonly causes = new Map<Gap, readonly ModelBound[]>();
  protected readonly model: ExecutableModel;
  private readonly gaps: readonly Gap[];
  private readonly bounds: readonly Bound[];
  /** The bounds of the kind `raised`, which the model itself has passed. */
  private readonly passed: readonly ModelBound[];
  private readonly effort: Effort;
  private readonly marks: ReadonlyMap<number, readonly { readonly gap: Gap; readonly bit: number }[]>;
  private readonly random = new Random(0);
  private statesLeft: number;
  private slowSteps = 0;

  /** The model may be left in the middle of a step, so nothing else may use it. */
  constructor(model: ExecutableModel, gaps: readonly Gap[], effort: Effort, raised?: ModelBound['kind']) {
    this.model = model;
    this.gaps = gaps;
    this.bounds = this.boundsToTry().filter(
      ({ kind }) => raised === undefined || kind === raised || kind === 'constraint',
    );
    this.passed = this.bounds.filter(({ kind }) => kind === raised);
    this.effort = effort;
    const widening = this.bounds.filter(({ widened }) => widened !== undefined);
    this.statesLeft = effort.states * (1 + 2 * new Set(widening.map(({ kind }) => kind)).size);
    const marks = gaps.flatMap((gap) =>
      gap.marks.flatMap(({ steps, bit }) => steps.map((step) => ({ gap, bit, step }))),
    );
    this.marks = groupedBy(marks, ({ step }) => step);
  }

  /** The fewest bounds past which each gap was seen to run. */
  search(): ReadonlyMap<Gap, readonly ModelBound[]> {
    this.effort.endsWithin(MOST_MILLISECONDS, () => this.makeTrips());
    return this.causes;
  }

  protected get isDone(): boolean {
    return this.gaps.every((gap) => this.causes.get(gap)?.length === 1);
  }

  /** The constructor calls this. */
  protected boundsToTry(): readonly Bound[] {
    return boundsOf(this.model);
  }

  /** Gets one initial state before the first trip. */
  protected begin?(start: State): void;
  /** Gets each state of a trip, and the failure of a step from it. */
  protected inspect?(position: Position, failure: StepFailure | undefined): void;

  private makeTrips(): void {
    const { model, bounds, passed, random } = this;
    const starts: State[] = [];
    this.attempt(() =>
      model.initialStates((state) => {
        if (starts.push(state.slice()) === MOST_SUCCESSORS) throw ENOUGH;
      }),
    );
    if (starts.length === 0) return;
    this.attempt(() => this.begin?.(starts[0] as State));
    for (let round = 0; !this.isOver; round += 1) {
      const some = bounds.filter(() => round % 2 === 0 || random.below(2) === 0);
      // Where several bounds were passed, one of them may be needless.
      const fewer = [...this.causes.values()]
        .filter(({ length }) => length > 1)
        .slice(0, 1)
        .flatMap((all) =>
          all.map((spared) => bounds.filter((bound) => bound !== spared && all.includes(bound))),
        );
      for (const lifted of [...fewer, ...bounds.map((bound) => [bound]), some]) {
        const state = starts[random.below(starts.length)] as State;
        this.trip({ state, passed }, lifted, this.effort.depth + (16 << (round % 5)));
      }
    }
  }

  private get isOver(): boolean {
    return this.statesLeft <= 0 || this.slowSteps >= MOST_SLOW_STEPS || this.isDone;
  }

  private trip(start: Position, lifted: readonly Bound[], length: number): void {
    const { model, effort, slowSteps } = this;
    const initial = model.valuesOf(start.state).slice();
    const seen = new Set<string>();
    const pending: (readonly [before: State | undefined, Position])[] = [[undefined, start]];
    while (pending.length > 0 && seen.size < length && this.slowSteps === slowSteps && !this.isOver) {
      const [before, next] = pending.pop() as (typeof pending)[number];
      const begin = effort.now();
      this.statesLeft -= 1;
      this.attempt(() => {
        const position = this.entered(before, next, lifted, initial);
        if (position === undefined || seen.size === seen.add(position.state.join()).size) return;
        for (const state of this.successorsOf(position))
          pending.push([position.state, { ...position, state }]);
      });
      if (effort.now() - begin > SLOW_MILLISECONDS) this.slowSteps += 1;
    }
  }

  /** Undefined if a bound that is not lifted excludes the step. */
  private entered(
    before: State | undefined,
    { state, passed }: Position,
    lifted: readonly Bound[],
    initial: SlotValues,
  ): Position | undefined {
    const { model } = this;
    const met = this.bounds.filter(({ excludes }) => excludes?.(before, state) === true);
    if (met.some((bound) => !lifted.includes(bound))) return undefined;
    let wider = state;
    for (const bound of lifted) {
      if (bound.widened === undefined) continue;
      const values = model.valuesOf(wider);
      const changed = bound.widened(values, initial, this.random);
      if (changed === values) continue;
      wider = model.stateOf(changed);
      met.push(bound);
    }
    return { state: wider, passed: [...new Set([...passed, ...met])] };
  }

  /** In random order. The last is tried first, and is seldom a crash. */
  private successorsOf({ state, passed }: Position): readonly State[] {
    const { model, random } = this;
    const found: { readonly next: State; readonly rank: number }[] = [];
    const handicap = random.below(4) === 0 ? 0 : 1;
    const failure = this.attempt(() =>
      model.successors(state, (next, step, branches = RAN) => {
        this.note(step, branches, passed);
        const rank = random.fraction() - (model.steps[step]?.fault === undefined ? 0 : handicap);
        if (found.push({ next: next.slice(), rank }) === MOST_SUCCESSORS) throw ENOUGH;
      }),
    );
    if (failure instanceof StepFailure) this.note(failure.step, failure.branches, passed);
    this.statesLeft -= found.length;
    this.inspect?.({ state, passed }, failure instanceof StepFailure ? failure : undefined);
    return found.sort((a, b) => a.rank - b.rank).map(({ next }) => next);
  }

  private note(step: number, branches: Branches, passed: readonly ModelBound[]): void {
    for (const { gap, bit } of this.marks.get(step) ?? []) {
      const isFewer = passed.length > 0 && passed.length < (this.causes.get(gap)?.length ?? Infinity);
      if (isFewer && hasBranch(BigInt(branches), bit)) this.causes.set(gap, passed);
    }
  }

  /** Returns the failure. Outside the model, one says nothing about the spec. A RangeError is a value that grew too large. */
  private attempt(work: () => void): unknown {
    try {
      return void work();
    } catch (error) {
      if (error !== ENOUGH && !isFailureOfSpec(error) && !(error instanceof RangeError)) throw error;
      return error;
    }
  }
}
