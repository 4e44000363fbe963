/**
 * A model whose time never ends, and whose states can still repeat.
 *
 * A program cares how far apart its times are, and seldom how large they are. So when a clock reaches its end, this model
 * subtracts the same amount from the clocks and from every stored time, and goes on. With `NewClock(2)`:
 *
 *     now = 23002, deadline = 23003    becomes    now = 23000, deadline = 23001
 *
 * Nothing in a state marks a number as a time. So at its first end, a clock leaps to `EPOCH`, and from then on the times
 * are the numbers near it. Times from before the leap lie long in the past.
 */
import { except, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { ExecutableModel } from './executable-model.ts';
import { timesIn, withClocks } from './machine/clocks.ts';
import type { Times } from './machine/clocks.ts';
import { withParts } from './machine/parts-of-values.ts';
import type { Branches } from './branches.ts';
import type { Model, SlotValues, State, StepAlternatives, SuccessorSink, TemporalProperty } from './model.ts';
import { PostponedDeadlines } from './postponed-deadlines.ts';
import { asRow } from './rows/index.ts';
import { sameState } from './states.ts';
import { withChanges } from './with-changes.ts';

/** Any value serves that is larger than the numbers of a small model, and small enough for `0..clock` to be listed. */
const EPOCH = 23_000;
/** A number counts as a time if it is at most this far from `EPOCH`. */
const FARTHEST = 1000;
/** Replaces each time that is older than a clock can count, which would otherwise differ in each round. It never shifts again. */
const LONG_AGO = EPOCH / 2;

/**
 * What fairness does not force while its deadline keeps moving. See postponed-deadlines.ts. A wait for a remainder of the
 * time, such as a certain hour, looks like such a deadline too.
 */
export type Postponable = 'steps and branches' | 'steps' | 'nothing';

export class EndlessClock {
  private readonly model: ExecutableModel;
  private readonly clockSlots: readonly number[];
  /** The parts of a row that belong to no clock. */
  private readonly otherParts: readonly number[];
  private readonly bounded: (values: SlotValues) => SlotValues;

  /**
   * @param clockSlots The slots of the variables that hold clocks.
   * @param bounded Gets the state before each step, and may add bounds to it that keep the model finite.
   */
  constructor(
    model: ExecutableModel,
    clockSlots: readonly number[],
    bounded = (values: SlotValues): SlotValues => values,
  ) {
    this.model = model;
    this.clockSlots = clockSlots;
    this.otherParts = model.slots.flatMap((_, slot) =>
      clockSlots.includes(slot) ? [] : model.engine.rows.partsOf(slot),
    );
    this.bounded = bounded;
  }

  /**
   * The model, with these properties as its only claims. Invariants and constraints may speak of the times as numbers.
   */
  modelWith(properties: readonly TemporalProperty[], postponable: Postponable): Model {
    const { model } = this;
    const deadlines = new PostponedDeadlines(model, this.clockSlots, (before, after) =>
      this.differsOnlyInClocks(before, after),
    );
    const isSettled = settledTestOf(properties);
    const changes: Partial<Model> = {
      invariants: [],
      constraints: [],
      actionConstraints: [],
      possible: [],
      checksDeadlock: false,
      properties,
      successors: (state, sink) => {
        if (!isSettled(state)) this.take(state, sink, (start, collect) => model.successors(start, collect));
      },
      successorsOf: (state, step, sink) => {
        if (!isSettled(state))
          this.take(state, sink, (start, collect) => model.successorsOf(start, step, collect));
      },
      alternativesOf: (before, step) =>
        this.alternativesOf(before, step, postponable === 'steps and branches' ? deadlines : undefined),
      // A collection would free the states of the search before this one, which its caller may still hold.
      newCollector: () => (slice) => slice(),
    };
    if (postponable === 'nothing') return withChanges(model, changes);
    return withChanges(model, {
      ...changes,
      countsAsTurn: (steps, change) =>
        deadlines.postpones(steps, { ...change, before: this.startOfStep(change.before) }),
    });
  }

  /** True if a clock has reached its end, so that the next step begins by making room. */
  isAtEnd(state: State): boolean {
    return this.hasEnded(this.model.valuesOf(state));
  }

  private hasEnded(values: SlotValues): boolean {
    return this.clocksIn(values).some(({ now, end }) => now === end);
  }

  /**
   * A step may only let the time pass, as a process does that waits. That counts as a step for its fairness, and could now
   * go on for ever. So it is left out unless the process can do nothing else.
   *
   * A step that uses up all the new time may end in the very state from which the times were shifted. That would look like
   * stuttering, so it leads to the shifted state instead.
   */
  private take(state: State, sink: SuccessorSink, run: (start: State, collect: SuccessorSink) => void): void {
    const unshifted = this.isAtEnd(state) ? state.slice() : undefined;
    const start = this.startOfStep(state);
    const before = start.slice();
    const waits: { next: State; step: number; branches: Branches | undefined }[] = [];
    const progressing = new Set<number>();
    run(start, (next, step, branches) => {
      if (this.differsOnlyInClocks(before, next)) {
        waits.push({ next: next.slice(), step, branches });
      } else {
        progressing.add(step);
        sink(unshifted !== undefined && sameState(next, unshifted) ? before : next, step, branches);
      }
    });
    for (const { next, step, branches } of waits) if (!progressing.has(step)) sink(next, step, branches);
  }

  /** A fair `either` owes no turn to a branch whose time was already over when the step read the clock. */
  private alternativesOf(
    before: State,
    step: number,
    deadlines: PostponedDeadlines | undefined,
  ): ((after: State) => StepAlternatives) | undefined {
    const { model } = this;
    const start = this.startOfStep(before).slice();
    if (model.alternativesOf(start, step) === undefined) return undefined;
    const values = model.valuesOf(start).slice();
    const revise = deadlines?.reviserOf(start, step);
    // The successors with the same times share one run of the step.
    const byTimes = new Map<string, ReturnType<ExecutableModel['alternativesOf']>>();
    return (after) => {
      const later = model.valuesOf(after).slice();
      const key = this.clockSlots.map((slot) => toTlaString(later[slot] as Value)).join();
      const delayed = values.map((value, slot) =>
        this.clockSlots.includes(slot) ? (later[slot] as Value) : value,
      );
      const among = byTimes.get(key) ?? model.alternativesOf(model.stateOf(delayed).slice(), step);
      byTimes.set(key, among);
      const alternatives = (among as (state: State) => StepAlternatives)(after);
      return revise?.(alternatives, after.slice()) ?? alternatives;
    };
  }

  private differsOnlyInClocks(before: State, after: State): boolean {
    return this.otherParts.every((part) => asRow(before)[part] === asRow(after)[part]);
  }

  private startOfStep(state: State): State {
    const values = this.model.valuesOf(state).slice();
    const start = this.bounded(this.hasEnded(values) ? this.withTimeLeft(values) : values);
    return start === values ? state : this.model.stateOf(start).slice();
  }

  private withTimeLeft(values: SlotValues): SlotValues {
    const clocks = this.clocksIn(values);
    const hasLeapt = clocks.some(({ end }) => end >= EPOCH);
    const lengthOf = (end: number): number => (hasLeapt ? end - EPOCH : end);
    const shift = Math.max(...clocks.map(({ now, end }) => (now === end ? lengthOf(end) : 0)));
    const oldest = EPOCH - Math.max(...clocks.map(({ end }) => lengthOf(end)));

    const shifted = (value: Value): Value => {
      if (typeof value !== 'number') return withParts(value, shifted);
      if (Math.abs(value - EPOCH) > FARTHEST) return value;
      return value - shift < oldest ? LONG_AGO : value - shift;
    };
    const withRoom = (value: Value): Value =>
      withClocks(value, (clock, { now, end }) => {
        const later = except(clock, 'end', EPOCH + lengthOf(end));
        return except(later, 'now', Math.max(EPOCH, now - shift));
      });
    return values.map((value, slot) => {
      if (this.clockSlots.includes(slot)) return withRoom(value);
      return hasLeapt ? shifted(value) : value;
    });
  }

  private clocksIn(values: SlotValues): readonly Times[] {
    return this.clockSlots.flatMap((slot) => timesIn(values[slot] as Value));
  }
}

/** If each property has the form `<>P`, nothing that follows a state with all those P can violate one. */
function settledTestOf(properties: readonly TemporalProperty[]): (state: State) => boolean {
  return (state) =>
    properties.every(
      ({ formula }) =>
        formula.kind === 'eventually' && formula.operand.kind === 'state' && formula.operand.holds(state),
    );
}
