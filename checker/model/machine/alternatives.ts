/**
 * The fairness of choices asks what a step could have done instead. The state graph does not record that, so the step runs
 * again here, and its runs are compared: the branches of an `either`, and the events that `M_Fair` names.
 *
 * A run that changes nothing is no edge of the graph, but a program counts it as the turn of its branch. So every step from
 * a state also takes the fair branches that can pass there without a change, such as `if (isIdle) { stop := TRUE }`.
 *
 * Timers need three more rules if restarts may hold one off (timer-restarts.ts), whether or not the spec says `@fair`.
 * The event "expire" of a timer stands for its restart too, as `Timer_Fair` says.
 *
 * - In `while (~stop) { lease := FALSE }` the restarts of `lease` end, because `stop` expires. So a timer that reads FALSE
 *   again and again owes that event.
 * - A restart may change nothing too. So every step from a state also takes the restarts that are possible there without a
 *   change.
 * - `await tick; tick := FALSE; either { skip } or { done := TRUE }` removes the mark of its own wait. The timer has expired
 *   then, and holds nothing off. So a run of a fair step that only does that owes progress, unless the progress needs a
 *   further timer, and something keeps restarting that one.
 */
import { stepsWithin } from '../../../compiler/internals.ts';
import type { ModelSection, NotedChoice, Step } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { elements, makeRecordFromObject, sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import { DID_NOT_RUN } from '../branches.ts';
import type { Alternative, ModelStep, Offer, SlotValues, StepAlternatives } from '../model.ts';
import { unlessStepFails } from '../model.ts';
import { isTimer } from '../plan/timer-uses.ts';
import type { Recorder } from './choice-recorder.ts';
import type { Machine } from './machine.ts';
import { sameStates } from './step-oracle.ts';
import { onlyRemovesMarks } from './timer-marks.ts';

type Noted = Machine['noted'][number];

/** A choice or an access, after particular earlier choices of the same step. */
interface Fork {
  /** The alternatives with which the step can complete. */
  readonly offers: Offer[];
  /** The alternatives with which it can change nothing. A behaviour does not show whether it takes these. */
  readonly idle: Set<Alternative>;
}

/** A read or write through a macro with `M_Fair`. */
interface Access {
  readonly isRead: boolean;
  readonly events: readonly Alternative[];
  /** The event that must happen if this access happens again and again: the expiry of a timer that reads FALSE. */
  readonly owed: Alternative | undefined;
}

/** One way through a step. */
interface Run {
  readonly next: SlotValues;
  readonly forks: readonly Fork[];
  readonly taken: readonly Alternative[];
  /** If this run is taken again and again, so must be an alternative of each of these. */
  readonly owed: readonly Offer[];
  /** The events of the timers that it has read as expired. */
  readonly expired: readonly Alternative[];
  readonly isWait: boolean;
}

/** Finds out which alternatives a step takes, and which ones it could take instead. */
export class Alternatives {
  private readonly recorder: Recorder;
  private readonly known = new Map<string, Alternative>();
  /** Accesses through a macro with `M_Fair` stand among the machine's noted choices. */
  private readonly accesses = new WeakMap<Noted, Access>();
  /** The slots with timers. Empty unless restarts may hold one off. */
  private readonly timerSlots: readonly number[];
  private readonly timerEvents = new Set<Alternative>();
  /** The steps whose idle runs count. */
  private readonly idlingSteps: readonly number[];
  /** The result of `takenIdlyIn` for the latest state, since callers ask about one state's steps in a row. */
  private latest: { readonly state: SlotValues; readonly taken: readonly Alternative[] } | undefined;

  /** @param fairlyBranching The result of `stepsWithFairBranches`. */
  constructor(recorder: Recorder, timerSlots: readonly number[], fairlyBranching: readonly number[]) {
    this.recorder = recorder;
    this.timerSlots = timerSlots;
    this.idlingSteps = timerSlots.length > 0 ? [...recorder.runner.steps.keys()] : fairlyBranching;
  }

  /**
   * Returns a function from the successors of a step to their alternatives. If several runs lead to one successor, it
   * takes what any of them takes, and is offered only what all of them are. `isAllowed` selects the successors that exist.
   */
  of(
    before: SlotValues,
    step: number,
    isAllowed: (next: SlotValues) => boolean,
    isStepFair: boolean,
  ): (isWanted: (next: SlotValues) => boolean) => StepAlternatives {
    const hasTimers = this.timerSlots.length > 0;
    const plain = this.runsOf(before, step, isAllowed);
    const runs = hasTimers && isStepFair ? this.withProgress(before, step, plain) : plain;
    const takenIdly = this.takenIdlyIn(before);
    return (isWanted) => {
      const wanted = runs.filter(({ next }) => isWanted(next));
      const [first = [], ...others] = wanted.map(offersOf);
      return {
        offered: first.filter((offer) => others.every((offers) => offers.some((one) => isSame(one, offer)))),
        taken: [...wanted.flatMap(({ taken }) => taken), ...takenIdly],
      };
    };
  }

  /** Adds an alternative that the runs with a real change take, and that those which only use up an expiry owe. */
  private withProgress(before: SlotValues, step: number, runs: readonly Run[]): readonly Run[] {
    const progress = this.one(`${step} progress`, { text: 'make progress', isFair: true, step });
    const changing = runs.filter(
      ({ next, isWait }) => !isWait && !onlyRemovesMarks(before, next, this.timerSlots),
    );
    const offersTo = ({ expired }: Run): readonly Offer[] =>
      changing.map((run) => [progress, ...run.expired.filter((event) => !expired.includes(event))]);
    return runs.map((run) => {
      if (changing.includes(run)) return { ...run, taken: [...run.taken, progress] };
      return run.expired.length > 0 ? { ...run, owed: [...run.owed, ...offersTo(run)] } : run;
    });
  }

  /** The fair branches that some step can take without changing the state, and the events of the timers that it can restart so. */
  private takenIdlyIn(state: SlotValues): readonly Alternative[] {
    const { layout } = this.recorder;
    if (this.latest === undefined || !sameStates(this.latest.state, state, layout)) {
      const isIdle = (next: SlotValues): boolean => sameStates(state, next, layout);
      const taken = this.idlingSteps
        .flatMap((step) => this.runsOf(state, step, isIdle))
        .flatMap((run) => run.taken)
        .filter((one) => this.timerEvents.has(one) || (one.isFair && one.step !== undefined));
      this.latest = { state: state.slice(), taken };
    }
    return this.latest.taken;
  }

  private runsOf(before: SlotValues, step: number, isAllowed: (next: SlotValues) => boolean): readonly Run[] {
    const { machine, runner } = this.recorder;
    const runs: Run[] = [];
    let previous: readonly Noted[] = [];
    machine.onAccess = (...access) => this.watch(...access);
    unlessStepFails(undefined, () =>
      runner.successorsOf(before, step, (next, _, branches) => {
        if (!isAllowed(next)) return;
        // Runs come in depth-first order. This one shares its forks with the last, up to its first different choice.
        const shared = machine.noted.findIndex(
          ({ value }, at) => !sameValue(value, previous[at]?.value ?? value),
        );
        const run = this.run(before, step, next, runs.at(-1)?.forks.slice(0, shared + 1) ?? []);
        runs.push({ ...run, isWait: branches === DID_NOT_RUN });
        previous = machine.noted;
      }),
    );
    machine.onAccess = undefined;
    return runs;
  }

  private run(
    before: SlotValues,
    step: number,
    next: SlotValues,
    inherited: readonly Fork[],
  ): Omit<Run, 'isWait'> {
    const { machine, layout } = this.recorder;
    const { noted } = machine;
    const isIdle = sameStates(before, next, layout);
    const accesses = noted.map((one) => this.accesses.get(one));
    const taken: Alternative[] = [];
    const forks = noted.map((one, at): Fork => {
      const fork = inherited[at] ?? { offers: [], idle: new Set() };
      // A branch that awaits a timer is not starved while something else keeps restarting that timer.
      const needed = accesses[at]
        ? []
        : accesses.slice(at).flatMap((later) => (later?.isRead ? later.events : []));
      for (const alternative of accesses[at]?.events ?? this.branch(step, one)) {
        const offer: Offer = [alternative, ...needed];
        taken.push(alternative);
        if (isIdle) fork.idle.add(alternative);
        else if (!fork.offers.some((other) => isSame(other, offer))) fork.offers.push(offer);
      }
      return fork;
    });
    const owed = accesses.flatMap((access): Offer[] => (access?.owed === undefined ? [] : [[access.owed]]));
    const expired = accesses
      .flatMap((access) => (access?.isRead === true ? access.events : []))
      .filter((event) => this.timerEvents.has(event));
    return { next: next.slice(), forks, taken, owed, expired };
  }

  /** A program keeps one order of branches for each `either`, label and process. */
  private branch(step: number, { number, value }: Noted): readonly Alternative[] {
    const { kind, span, isOfMacro, isFair = false } = this.recorder.choices[number] as NotedChoice;
    if (kind !== 'either' || isOfMacro === true) return [];
    const { line } = span.source.positionAt(span.start);
    const text = `take branch ${Number(value) + 1} of the either on line ${line}`;
    return [this.one(`${step} ${number} ${text}`, { text, isFair, step })];
  }

  /** An event of a resource is the same whichever step causes it. */
  private watch(...[name, part, reference, written]: Parameters<NonNullable<Machine['onAccess']>>) {
    const { 5: fair } = reference.bodies;
    if (fair === undefined) return undefined;
    const { machine, layout } = this.recorder;
    const mustExpire = this.timerSlots.length > 0 && isTimer(reference.builtIn);
    const eventOf = (event: Value): Alternative => {
      const text = `let ${name} ${typeof event === 'string' ? event : toTlaString(event)}`;
      const isFair = mustExpire || layout.fairMark !== undefined;
      const alternative = this.one(text, { text, isFair, step: undefined });
      if (mustExpire) this.timerEvents.add(alternative);
      return alternative;
    };
    const before = part.get(machine);
    const noted = { number: -1, value: true };
    machine.noted.push(noted);
    return (value: Value): void => {
      const kind = written ? 'write' : 'read';
      const access = makeRecordFromObject({ kind, value, self: machine.self, after: part.get(machine) });
      const events = elements(fair(machine, { get: () => before }, access)).map(eventOf);
      const owed = mustExpire && !written && value === false ? eventOf('expire') : undefined;
      this.accesses.set(noted, { isRead: !written, events, owed });
    };
  }

  private one(key: string, made: Alternative): Alternative {
    if (!this.known.has(key)) this.known.set(key, made);
    return this.known.get(key) as Alternative;
  }
}

export function isFairEither(statement: Step): boolean {
  return statement.kind === 'either' && statement.isFair;
}

/** True for a `with` that chooses, and for an `either` without `@fair`. */
export function isPlainChoice(statement: Step): boolean {
  return statement.kind === 'choose' || (statement.kind === 'either' && !statement.isFair);
}

/** The numbers of the steps that have an `either` with `@fair`. */
export function stepsWithFairBranches(
  sections: readonly ModelSection[],
  steps: readonly ModelStep[],
): readonly number[] {
  const spans = new Set(
    sections
      .filter(({ section }) => stepsWithin(section.body).some(isFairEither))
      .map(({ section }) => section.span),
  );
  return steps.flatMap(({ span }, step) => (spans.has(span) ? [step] : []));
}

function offersOf({ forks, owed }: Run): readonly Offer[] {
  return [...forks.flatMap(({ offers, idle }) => offers.filter(([one]) => !idle.has(one))), ...owed];
}

function isSame(a: Offer, b: Offer): boolean {
  return a.length === b.length && a.every((one, at) => one === b[at]);
}
