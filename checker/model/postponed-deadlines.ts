/**
 * A read of the model's clock may leap to any deadline, so a step that awaits one is always enabled, and fairness forces it. A
 * real deadline never comes while something keeps moving it:
 *
 *     edit: while (TRUE) { await change; due := clock + Quiet }
 *     save: await clock >= due
 *
 * So under a clock without an end, a step that moves a deadline before it has come counts as the turn of the step that
 * awaits it. A branch with `@fair` is owed no turn while time passes before its deadline. Either can go on for ever only if
 * the deadline keeps moving.
 */
import { except } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { DID_NOT_RUN } from './branches.ts';
import type { ExecutableModel } from './executable-model.ts';
import { timesIn, withClocks } from './machine/clocks.ts';
import type { Alternative, State, StateChange, StepAlternatives } from './model.ts';
import { once } from './once.ts';

/** The time of each clock of a state, in a fixed order. */
type Readings = readonly number[];

export class PostponedDeadlines {
  private readonly model: ExecutableModel;
  private readonly clockSlots: readonly number[];
  private readonly differsOnlyInClocks: (before: State, after: State) => boolean;
  /** For each clock, the event that its time passes. */
  private readonly ticks: Alternative[] = [];

  constructor(
    model: ExecutableModel,
    clockSlots: readonly number[],
    differsOnlyInClocks: PostponedDeadlines['differsOnlyInClocks'],
  ) {
    this.model = model;
    this.clockSlots = clockSlots;
    this.differsOnlyInClocks = differsOnlyInClocks;
  }

  /** True if the waiters need more time, and the change may make them need still more before that time has come. */
  postpones(waiters: ReadonlySet<number>, { before, step, after }: StateChange): boolean {
    const movesIn = (state: State): readonly State[] =>
      [...waiters].flatMap((waiter) => this.movesOf(state, waiter));
    const present = this.readingsOf(before);
    const times = movesIn(before).map((next) => this.readingsOf(next));
    const deadlines = present.map((_, clock) =>
      Math.min(...times.map((readings) => readings[clock] as number)),
    );
    const awaited = [...present.keys()].filter((clock) => deadlines[clock] !== present[clock]);
    if (times.length === 0 || awaited.length === 0) return false;

    const later = this.readingsOf(after);
    if (awaited.some((clock) => (later[clock] as number) > (deadlines[clock] as number))) return false;
    // Times are whole ticks. A step that reads the very deadline stands for one that comes a moment sooner, unless it had to
    // wait too. It may move the deadline at once or in a later step. One that stays is reached only once.
    if (awaited.some((clock) => later[clock] === deadlines[clock]))
      return this.canRun(this.endingAt(before, justBefore(present, later)), step);

    const ends = later.map((time, clock) => Math.max(time, deadlines[clock] as number));
    return movesIn(this.endingAt(after, ends)).length === 0;
  }

  /**
   * Returns a function that revises the alternatives on the way to each successor of a step. An offer that needs more time
   * is also met if its clock moves.
   */
  reviserOf(before: State, step: number): (alternatives: StepAlternatives, after: State) => StepAlternatives {
    const earlier = this.readingsOf(before);
    const ownTicks = once(
      () =>
        new Set(
          this.movesOf(before, step).flatMap((next) => this.ticksBetween(earlier, this.readingsOf(next))),
        ),
    );
    const known = new Map<string, ReadonlySet<Alternative>>();
    const dueBy = (ends: Readings): ReadonlySet<Alternative> => {
      const due = known.get(ends.join()) ?? this.alternativesIn(this.endingAt(before, ends), step);
      known.set(ends.join(), due);
      return due;
    };
    return ({ offered, taken }, after) => {
      const later = this.readingsOf(after);
      const withTicks = [...taken, ...this.ticksBetween(earlier, later)];
      if (offered.length === 0) return { offered, taken: withTicks };
      // A branch that had to wait for the new time meets every deadline up to it. Any other may have come a moment sooner.
      const sooner = dueBy(justBefore(earlier, later));
      const due = taken.some((one) => one.step === step && sooner.has(one)) ? sooner : dueBy(later);
      return {
        offered: offered.map((offer) => (due.has(offer[0]) ? offer : [...offer, ...ownTicks()])),
        taken: withTicks,
      };
    };
  }

  /** Those with which a step can complete. */
  private alternativesIn(state: State, step: number): ReadonlySet<Alternative> {
    const successors: State[] = [];
    this.model.successorsOf(state, step, (next) => void successors.push(next.slice()));
    const alternativesOnWayTo = this.model.alternativesOf(state, step);
    return new Set(successors.flatMap((next) => alternativesOnWayTo?.(next).taken ?? []));
  }

  /** A run that changes nothing counts too, but not a wait. */
  private canRun(state: State, step: number): boolean {
    let canRun = false;
    this.model.successorsOf(state, step, (_next, _step, branches) => {
      canRun ||= branches !== DID_NOT_RUN;
    });
    return canRun;
  }

  /** The successors in which more has changed than the time. */
  private movesOf(state: State, step: number): readonly State[] {
    const moves: State[] = [];
    this.model.successorsOf(state, step, (next) => {
      if (!this.differsOnlyInClocks(state, next)) moves.push(next.slice());
    });
    return moves;
  }

  /** The state with other ends for its clocks. */
  private endingAt(state: State, ends: Readings): State {
    const values = this.model.valuesOf(state).slice();
    let clock = 0;
    for (const slot of this.clockSlots)
      values[slot] = withClocks(values[slot] as Value, (value) =>
        except(value, 'end', ends[clock++] as number),
      );
    return this.model.stateOf(values).slice();
  }

  private ticksBetween(earlier: Readings, later: Readings): readonly Alternative[] {
    return earlier.flatMap((time, clock) =>
      later[clock] === time
        ? []
        : [(this.ticks[clock] ??= { text: 'let time pass', isFair: true, step: undefined })],
    );
  }

  private readingsOf(state: State): Readings {
    const values = this.model.valuesOf(state);
    return this.clockSlots.flatMap((slot) => timesIn(values[slot] as Value).map(({ now }) => now));
  }
}

/** The last times before the later ones. A clock that has not moved keeps its time. */
function justBefore(earlier: Readings, later: Readings): Readings {
  return earlier.map((time, clock) => Math.max(time, (later[clock] as number) - 1));
}
