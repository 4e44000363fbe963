/**
 * Searches for a behaviour that explains step logs, which may be longer than fits into memory.
 *
 * Three things are open at each point: the stream whose line comes next, the unlogged steps before that line, and the
 * values that the line omits. The search tries the fewest unlogged steps first.
 *
 * It begins depth-first, because the first guess is usually right, and forgets all but the last `windowLines` lines or
 * more. A wrong guess may show only much later, though:
 *
 *   line 1      the spec may choose x = 1 or x = 2, and the line does not say; the search takes 1
 *   line 5000   says that x = 2
 *
 * If the search fails after it has forgotten an alternative, it starts again breadth-first. That pass carries all
 * possible states from line to line, so it never has to go back.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { hashOf, secondHashOf } from '../../../runtime/tla/index.ts';
import { StepFailure } from '../../model/index.ts';
import type { Branch, SlotValues } from '../../model/internals.ts';
import type { Invariants } from '../invariants.ts';
import type { Decimal } from '../logs/decimals.ts';
import { compareDecimals } from '../logs/decimals.ts';
import type { ExplainedEvent } from '../report/tally.ts';
import { Tally } from '../report/tally.ts';
import type { StuckPrefix } from '../search/furthest-prefixes.ts';
import { FurthestPrefixes } from '../search/furthest-prefixes.ts';
import type { BoundStep, StepBinder } from './bind-steps.ts';
import { contradicted } from './bind-steps.ts';
import type { Survey } from './streams.ts';
import { StreamWindow } from './stream-window.ts';
import type { Unlogged } from './unlogged.ts';

/** A state that explains a prefix of each stream. */
export interface Point extends StuckPrefix {
  /** The line that led here. Undefined at the start. */
  readonly event: ExplainedEvent | undefined;
  /** The point before the event, or a summary of all events up to and including this one. */
  past: Point | Tally;
  /** No step has been taken yet. */
  readonly isInitial: boolean;
  /** The first state on the way that violates an invariant or a property, with the line that led to it. */
  readonly violation: (Arrival & { readonly line: BoundStep; readonly count: number }) | undefined;
}

/** A state with the one before it, which an initial state lacks. */
interface Arrival {
  readonly state: SlotValues;
  readonly before: SlotValues | undefined;
}

/** A point that the search could not leave, with the lines that may come next. */
export interface StuckPoint extends Point {
  readonly ready: readonly BoundStep[];
}

/** A state after some unlogged steps. */
export interface Reached {
  readonly state: SlotValues;
  /** The labels of those steps, in order. */
  readonly inferred: readonly string[];
  readonly previous: Reached | undefined;
}

export interface StepProblem {
  readonly binder: StepBinder;
  readonly survey: Survey;
  readonly unlogged: Unlogged;
  readonly invariants: Invariants;
}

export interface StepSearchSettings {
  readonly maxUnlogged: number;
  readonly maxAttempts: number;
  /** The most attempts without getting further in the logs. It bounds the memory. */
  readonly maxStalled: number;
  readonly acceptsKnownDifferences?: boolean;
  /** Looks only for behaviours that satisfy the invariants and the properties. */
  readonly keepsInvariants?: boolean;
}

/** The search can go back at least this many lines. Older ones are forgotten. */
export const windowLines = 1000;

/** Counts the events up to a point. The point then keeps only that tally, so that the earlier points can be freed. */
export function tallyUpTo(point: Point): Tally {
  const events: ExplainedEvent[] = [];
  let at = point;
  for (; !(at.past instanceof Tally); at = at.past) events.push(at.event as ExplainedEvent);
  const tally = new Tally(at.past);
  for (const event of events.reverse()) tally.add(event);
  point.past = tally;
  return tally;
}

/** One search with fixed limits. */
export class StepSearch {
  readonly settings: StepSearchSettings;
  readonly prefixes = new FurthestPrefixes<StuckPoint>();
  /** The bound on unlogged steps has cut off a path. */
  wasBounded = false;
  /** The streams whose lines were all explained on some path. */
  readonly finishedStreams = new Set<number>();
  attempts = 0;
  private readonly problem: StepProblem;
  private windows: readonly StreamWindow<BoundStep>[] = [];
  /**
   * By the number of explained lines, and then by state and positions in the streams: the fewest unlogged steps that
   * led there.
   */
  private readonly visited = new Map<number, Map<string, number>>();
  /** The most lines explained so far, and the value of `attempts` when that was reached. */
  private furthest = { count: 0, attempts: 0 };
  private hasForgottenAlternatives = false;

  constructor(problem: StepProblem, settings: StepSearchSettings) {
    this.problem = problem;
    this.settings = settings;
  }

  get hasGivenUp(): boolean {
    const { maxAttempts, maxStalled } = this.settings;
    return this.attempts >= maxAttempts || this.attempts - this.furthest.attempts >= maxStalled;
  }

  /** The end of a behaviour that explains every line, if the search finds one. */
  run(): Point | undefined {
    const end =
      this.depthFirst() ??
      (this.hasForgottenAlternatives && !this.hasGivenUp ? this.lineByLine() : undefined);
    this.visited.clear();
    this.windows = [];
    return end;
  }

  private begin(): readonly Point[] {
    const { binder, survey } = this.problem;
    this.windows = survey.streams.map((stream) => new StreamWindow(stream, binder.bind));
    this.visited.clear();
    this.furthest = { count: 0, attempts: this.attempts };
    const explained = new Int32Array(survey.streams.length);
    const start = { explained, count: 0, event: undefined, isInitial: true, violation: undefined };
    return binder.values
      .initialStates()
      .filter((state) => this.isAdmitted(state, undefined))
      .map((state) => ({ ...start, state, past: new Tally() }));
  }

  private depthFirst(): Point | undefined {
    const stack: { readonly point?: Point; readonly next: Iterator<Point> }[] = [
      { next: this.begin().values() },
    ];
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const next = this.hasGivenUp ? undefined : top.next.next();
      if (next === undefined || next.done === true) {
        if (top.point !== undefined) this.noteStuck(top.point);
        stack.pop();
        continue;
      }
      const point = next.value;
      if (point.count === this.problem.survey.total) return point;
      stack.push({ point, next: this.continuations(point) });
      if (stack.length < 2 * windowLines) continue;
      // Forget the older half of the path, and note whether it had an alternative left.
      for (const old of stack.splice(0, windowLines))
        this.hasForgottenAlternatives ||= old.next.next().done !== true;
      this.forgetBefore([stack[0]?.point as Point]);
    }
    return undefined;
  }

  /** The breadth-first pass. */
  private lineByLine(): Point | undefined {
    let points = this.begin();
    for (let count = 0; count < this.problem.survey.total && points.length > 0; count += 1) {
      if (count % 1000 === 0) this.forgetBefore(points);
      const next = points.flatMap((point) => [...this.continuations(point)]);
      if (next.length === 0) for (const point of points) this.noteStuck(point);
      this.visited.delete(count);
      points = next;
    }
    return points.find(({ violation }) => violation === undefined) ?? points[0];
  }

  /** Frees all that lies before some points, which must have explained the same number of lines. */
  private forgetBefore(points: readonly Point[]): void {
    points.forEach(tallyUpTo);
    for (const count of this.visited.keys()) if (count < (points[0]?.count ?? 0)) this.visited.delete(count);
    for (const [stream, window] of this.windows.entries())
      window.forgetBefore(
        points.reduce((least, { explained }) => Math.min(least, explained[stream] as number), Infinity),
      );
  }

  private noteStuck(point: Point): void {
    this.prefixes.add(point, () => ({ ...point, ready: this.ready(point).map(([, line]) => line) }));
  }

  /**
   * The lines that may come next, with their streams. A line with `seq` must wait while another stream has a lower one
   * ahead.
   */
  private ready({ explained }: Point): readonly (readonly [stream: number, line: BoundStep])[] {
    const heads: (readonly [number, BoundStep])[] = [];
    let least: Decimal = Infinity;
    this.windows.forEach((window, stream) => {
      const line = window.at(explained[stream] as number);
      if (line === undefined) this.finishedStreams.add(stream);
      else heads.push([stream, line]);
      const next = this.windows.length > 1 ? window.sequenceFrom(explained[stream] as number) : least;
      if (compareDecimals(next, least) < 0) least = next;
    });
    if (heads.length <= 1) return heads;
    const share = (stream: number): number =>
      (explained[stream] as number) / (this.windows[stream]?.stream.length ?? 1);
    // The files cover the same time, so the one that lags is most likely next.
    return heads
      .filter(([, { logged }]) => compareDecimals(logged.sequence ?? least, least) === 0)
      .sort(([a], [b]) => share(a) - share(b));
  }

  /** The unvisited states within the bound on unlogged steps, breadth-first. */
  *reachable({ state: start, explained, count }: StuckPrefix): Generator<Reached> {
    const { unlogged } = this.problem;
    const visited = this.visited.get(count) ?? new Map<string, number>();
    this.visited.set(count, visited);
    const positions = explained.length > 1 ? explained.join() : '';
    const queue: Reached[] = [];
    const visit = (reached: Reached): void => {
      const key = fingerprintOf(reached.state) + positions;
      const depth = reached.inferred.length;
      if ((visited.get(key) ?? Infinity) <= depth) return;
      if (reached.previous !== undefined && !this.isAdmitted(reached.state, reached.previous.state)) return;
      if (depth > this.settings.maxUnlogged) {
        this.wasBounded = true;
        return;
      }
      visited.set(key, depth);
      queue.push(reached);
    };
    visit({ state: start, inferred: [], previous: undefined });
    for (const previous of queue) {
      if (this.hasGivenUp) return;
      yield previous;
      for (const step of unlogged.steps)
        for (const branch of this.branches(previous.state, step)) {
          const label = unlogged.labelOf(step, branch);
          if (label !== undefined)
            visit({ state: branch.state, inferred: [...previous.inferred, label], previous });
        }
    }
  }

  /** Returns the branches of a step. If it fails, those found before the failure still count. */
  branches(state: SlotValues, step: number, onFailure?: (failure: StepFailure) => void): readonly Branch[] {
    const found: Branch[] = [];
    try {
      this.problem.binder.values.branchesOf(state, step, (branch) => found.push(branch));
    } catch (error) {
      if (!(error instanceof StepFailure)) throw error;
      onFailure?.(error);
    }
    this.attempts += found.length;
    return found;
  }

  private isAdmitted(state: SlotValues, before: SlotValues | undefined): boolean {
    return this.settings.keepsInvariants !== true || this.problem.invariants.hold(state, before);
  }

  /** The points that explain one more line. Those that need a known difference come last. */
  private *continuations(point: Point): Generator<Point> {
    if (point.count > this.furthest.count) this.furthest = { count: point.count, attempts: this.attempts };
    const ready = this.ready(point);
    const excused: Point[] = [];
    for (const reached of this.reachable(point))
      for (const [stream, line] of ready)
        for (const [step, state] of this.outcomes(point, reached, line)) {
          const wrong = contradicted(line, state);
          const known =
            this.settings.acceptsKnownDifferences === true ? wrong.flatMap(({ known }) => known ?? []) : [];
          if (known.length < wrong.length || !this.isAdmitted(state, reached.state)) continue;
          const { inferred } = reached;
          const next: Point = {
            explained: point.explained.with(stream, (point.explained[stream] as number) + 1),
            count: point.count + 1,
            state,
            event: { place: line.logged.place, step, known, inferred },
            past: point,
            isInitial: point.isInitial && inferred.length === 0 && step === undefined,
            violation: point.violation ?? this.violationOnWay(point, reached, line, state),
          };
          if (known.length === 0) yield next;
          else excused.push(next);
        }
    yield* excused;
  }

  /** The states after the steps that a line may stand for. A line without a label may also stand for no step. */
  private *outcomes(
    { isInitial }: Point,
    { state, inferred }: Reached,
    line: BoundStep,
  ): Generator<readonly [step: number | undefined, state: SlotValues]> {
    for (const step of line.kind.steps)
      for (const branch of this.branches(state, step))
        if (this.problem.binder.isAction(line, step, branch)) yield [step, branch.state];
    if (line.kind.isInitial ? isInitial && inferred.length === 0 : line.logged.label === undefined) {
      this.attempts += 1;
      yield [undefined, state];
    }
  }

  /** The first violation in the unlogged steps before a line, or in the line's own step. */
  private violationOnWay(
    { count }: Point,
    reached: Reached,
    line: BoundStep,
    last: SlotValues,
  ): Point['violation'] {
    const { invariants } = this.problem;
    if (invariants.isEmpty || this.settings.keepsInvariants === true) return undefined;
    const arrivals: Arrival[] = [{ state: last, before: reached.state }];
    for (let at: Reached | undefined = reached; at !== undefined; at = at.previous)
      if (at.previous !== undefined || count === 0)
        arrivals.unshift({ state: at.state, before: at.previous?.state });
    const wrong = arrivals.find(({ state, before }) => !invariants.hold(state, before));
    return wrong && { ...wrong, line, count };
  }
}

/** 64 bits in four characters. */
function fingerprintOf(state: readonly Value[]): string {
  let low = 0;
  let high = 0;
  for (const value of state) {
    low = Math.imul(low ^ (low >>> 15), 0x85ebca6b) + hashOf(value);
    high = Math.imul(high ^ (high >>> 13), 0xc2b2ae35) + secondHashOf(value);
  }
  return String.fromCharCode(low, low >>> 16, high, high >>> 16);
}
