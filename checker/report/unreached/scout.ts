/**
 * Makes short random depth-first searches that may pass the bounds of a model, and shows their steps to a lookout. The
 * seed is fixed, and nothing depends on how the real search went about it.
 *
 * Beyond its bounds, the steps of a spec may get ever more costly, as with `\A t \in 0..clock`. So the scout counts states,
 * recursive calls and the elements of the sets that it walks through, and gives the same result on every machine.
 */
import { withEnumerationMeter } from '../../../runtime/tla/enumeration-meter.ts';
import type { Branches } from '../../model/branches.ts';
import { DID_NOT_RUN, RAN } from '../../model/branches.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import type { ModelStep, State } from '../../model/index.ts';
import { Random, StepFailure } from '../../model/index.ts';
import type { SlotValues } from '../../model/model.ts';
import { isFailureOfSpec } from '../../model/reduction/visibility.ts';
import type { SearchStatistics } from '../../search/index.ts';
import { placeOf, placeText } from '../../trace/index.ts';
import type { Bound, ModelBound } from './bounds.ts';

export interface Effort {
  /** The number of states that may be generated. Each kind of bound other than a constraint adds twice as many. */
  readonly states: number;
  /** The depth of the real search. */
  readonly depth: number;
  /** Ends an evaluation whose cost the counts do not show, such as arithmetic on huge integers. */
  readonly endsWithin: (milliseconds: number, work: () => void) => boolean;
}

export interface Position {
  readonly state: State;
  /** The bounds that the way here has passed. */
  readonly passed: readonly ModelBound[];
}

export interface Move {
  readonly next: State;
  readonly step: number;
  readonly branches: Branches;
}

export interface Lookout {
  /** The bounds that apply, and those of them that the model itself has passed. */
  readonly bounds: readonly Bound[];
  readonly passed?: readonly ModelBound[];
  readonly isSatisfied?: boolean;
  /** Gets one initial state before the first trip. */
  begin?(start: State): void;
  /** For each trip of a round, the bounds that it may pass. */
  trips(round: number, random: Random): readonly (readonly Bound[])[];
  /** Gets the steps from a position, up to the first that fails. It may use the model. */
  see(position: Position, moves: readonly Move[], failure: StepFailure | undefined): void;
}

/** The scout may generate this many states, and one more for each thousand of the search. */
const FEWEST_STATES = 1200;
const MOST_SUCCESSORS = 256;
/** The search ends after visiting this many elements, which takes a second or two. */
const MOST_ELEMENTS = 20_000_000;
/** A step that would build a larger collection is left out, and the search goes on. */
const MOST_ELEMENTS_OF_SET = 1_000_000;
/** A hundred times what the counts allow on a usual machine. */
const HANG_MILLISECONDS = 120_000;
const ENOUGH = new Error('model: enough states');
const TOO_COSTLY = new Error('model: a costly step');

export function effortAfter(
  { generated, depth }: SearchStatistics,
  endsWithin: Effort['endsWithin'],
): Effort {
  return { states: FEWEST_STATES + generated / 1000, depth, endsWithin };
}

export class Scout {
  private readonly model: ExecutableModel;
  private readonly lookout: Lookout;
  private readonly effort: Effort;
  private readonly random = new Random(0);
  private statesLeft: number;
  private elementsLeft = MOST_ELEMENTS;
  private hasLeftOut = false;

  /** The model may be left in the middle of a step, so nothing else may use it. */
  constructor(model: ExecutableModel, lookout: Lookout, effort: Effort) {
    this.model = model;
    this.lookout = lookout;
    this.effort = effort;
    const widening = lookout.bounds.filter(({ widened }) => widened !== undefined);
    this.statesLeft = effort.states * (1 + 2 * new Set(widening.map(({ kind }) => kind)).size);
  }

  /** Returns false if it has left out steps which might have shown the lookout more. */
  search(): boolean {
    const hasEnded = withEnumerationMeter(
      (size) => this.count(size),
      () => this.effort.endsWithin(HANG_MILLISECONDS, () => this.makeTrips()),
    );
    return this.lookout.isSatisfied === true || (hasEnded && !this.hasLeftOut);
  }

  private count(elements: number): void {
    if (elements <= MOST_ELEMENTS_OF_SET) this.elementsLeft -= elements;
    if (elements <= MOST_ELEMENTS_OF_SET && this.elementsLeft > 0) return;
    this.hasLeftOut = true;
    throw TOO_COSTLY;
  }

  private makeTrips(): void {
    const { model, lookout, random } = this;
    const { passed = [] } = lookout;
    const starts: State[] = [];
    const add = (state: State): void => {
      if (starts.push(state.slice()) === MOST_SUCCESSORS) throw ENOUGH;
    };
    this.attempt(() => model.initialStates(add));
    if (starts.length === 0) return;
    this.attempt(() => lookout.begin?.(starts[0] as State));
    for (let round = 0; !this.isOver; round += 1) {
      for (const lifted of lookout.trips(round, random)) {
        const state = starts[random.below(starts.length)] as State;
        this.trip({ state, passed }, lifted, this.effort.depth + (16 << (round % 5)));
      }
    }
  }

  private get isOver(): boolean {
    return this.statesLeft <= 0 || this.elementsLeft <= 0 || this.lookout.isSatisfied === true;
  }

  private trip(start: Position, lifted: readonly Bound[], length: number): void {
    const { model } = this;
    const initial = model.valuesOf(start.state).slice();
    const seen = new Set<string>();
    const pending: (readonly [before: State | undefined, Position])[] = [[undefined, start]];
    while (pending.length > 0 && seen.size < length && !this.isOver) {
      const [before, next] = pending.pop() as (typeof pending)[number];
      this.statesLeft -= 1;
      this.attempt(() => {
        const position = this.entered(before, next, lifted, initial);
        if (position === undefined || seen.size === seen.add(position.state.join()).size) return;
        for (const state of this.successorsOf(position))
          pending.push([position.state, { ...position, state }]);
      });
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
    const met = this.lookout.bounds.filter(({ excludes }) => excludes?.(before, state) === true);
    if (met.some((bound) => !lifted.includes(bound))) return undefined;
    let wider = state;
    let values: SlotValues | undefined;
    for (const bound of lifted) {
      if (bound.widened === undefined) continue;
      values ??= model.valuesOf(wider);
      const changed = bound.widened(values, initial, this.random);
      if (changed === values) continue;
      wider = model.stateOf(changed);
      values = undefined;
      met.push(bound);
    }
    return { state: wider, passed: [...new Set([...passed, ...met])] };
  }

  /** In random order. The last is tried first, and is seldom a crash. */
  private successorsOf(position: Position): readonly State[] {
    const { model, random } = this;
    const found: (Move & { readonly rank: number })[] = [];
    const handicap = random.below(4) === 0 ? 0 : 1;
    const failure = this.attempt(() =>
      model.successors(position.state, (next, step, branches = RAN) => {
        const rank = random.fraction() - (model.steps[step]?.fault === undefined ? 0 : handicap);
        if (found.push({ next: next.slice(), step, branches, rank }) === MOST_SUCCESSORS) throw ENOUGH;
      }),
    );
    this.attempt(() =>
      this.lookout.see(position, found, failure instanceof StepFailure ? failure : undefined),
    );
    this.statesLeft -= found.length;
    return found.sort((a, b) => a.rank - b.rank).map(({ next }) => next);
  }

  /** Returns the failure. A RangeError is a value that grew too large. */
  private attempt(work: () => void): unknown {
    try {
      return void work();
    } catch (error) {
      const isOwn = error === ENOUGH || error === TOO_COSTLY;
      if (!isOwn && !isFailureOfSpec(error) && !(error instanceof RangeError)) throw error;
      return error;
    }
  }
}

/** The steps among the moves in which the code of an archetype ran. */
export function stepsOfArchetypes({ steps }: ExecutableModel, moves: readonly Move[]): ReadonlySet<number> {
  return new Set(
    moves.flatMap(({ step, branches }) =>
      branches !== DID_NOT_RUN && steps[step]?.isOfArchetype ? step : [],
    ),
  );
}

export function stepText({ steps }: ExecutableModel, step: number): string {
  const { owner, label, span } = steps[step] as ModelStep;
  return `${owner}.${label} (${placeText(placeOf(span))})`;
}
