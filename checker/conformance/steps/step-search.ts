import type { Model, State } from '../../model/index.ts';
import { StepFailure } from '../../model/index.ts';
import type { StuckPrefix } from '../search/furthest-prefixes.ts';
import { FurthestPrefixes } from '../search/furthest-prefixes.ts';
import type { ExplainedEvent } from '../report/report.ts';
import type { BoundStep, BoundSteps } from './bind-steps.ts';
import { contradicted } from './bind-steps.ts';

/** A state that explains a prefix of each file. */
export interface Point extends StuckPrefix {
  readonly event: ExplainedEvent | undefined;
  readonly previous: Point | undefined;
  /** The number of unlogged steps on the way here. */
  readonly inferred: number;
}

/** A state after some unlogged steps. */
interface Reached {
  readonly state: State;
  readonly depth: number;
}

/** Searches depth-first for a behaviour that explains step logs. Before each line it tries the fewest unlogged steps first. */
export class StepSearch {
  readonly prefixes = new FurthestPrefixes<Point>();
  /** The bound on unlogged steps has cut off a path. */
  wasBounded = false;
  /** The files whose lines were all explained on some path. */
  readonly finishedLanes = new Set<number>();
  attemptsLeft: number;
  private readonly model: Model;
  private readonly bound: BoundSteps;
  private readonly maxUnlogged: number;
  private readonly isLenient: boolean;
  /** Maps a state and file positions to the fewest unlogged steps with which the search reached them. */
  private readonly visited = new Map<string, number>();

  /** A lenient search accepts known differences. */
  constructor(model: Model, bound: BoundSteps, maxUnlogged: number, maxAttempts: number, isLenient: boolean) {
    this.model = model;
    this.bound = bound;
    this.maxUnlogged = maxUnlogged;
    this.attemptsLeft = maxAttempts;
    this.isLenient = isLenient;
  }

  /** The end of a behaviour that explains every line, if the search finds one. */
  run(): Point | undefined {
    const total = this.bound.lanes.reduce((sum, lane) => sum + lane.length, 0);
    const explained = new Int32Array(this.bound.lanes.length);
    const initial: Point[] = [];
    this.model.initialStates((state) =>
      initial.push({
        explained,
        count: 0,
        state: state.slice(),
        event: undefined,
        previous: undefined,
        inferred: 0,
      }),
    );
    const stack: Iterator<Point>[] = [initial.values()];
    for (let top = stack.at(-1); top !== undefined && this.attemptsLeft > 0; top = stack.at(-1)) {
      const next = top.next();
      if (next.done === true) {
        stack.pop();
        continue;
      }
      if (next.value.count === total) return next.value;
      this.prefixes.add(next.value, () => next.value);
      stack.push(this.continuations(next.value));
    }
    return undefined;
  }

  /** The lines that may come next, with their files. */
  ready({ explained }: Point): readonly (readonly [lane: number, line: BoundStep])[] {
    const heads = this.bound.lanes.flatMap((lines, lane) => {
      const line = lines[explained[lane] as number];
      return line === undefined ? [] : [[lane, line] as const];
    });
    const least = Math.min(...heads.map(([, { nextSequence }]) => nextSequence));
    const share = (lane: number): number =>
      (explained[lane] as number) / (this.bound.lanes[lane] as readonly BoundStep[]).length;
    // The files cover the same time, so the one that lags is most likely next.
    return heads
      .filter(([, { logged }]) => (logged.sequence ?? least) === least)
      .sort(([a], [b]) => share(a) - share(b));
  }

  /** The unvisited states within the bound on unlogged steps, breadth-first. */
  *reachable({ state: start, explained }: Point): Generator<Reached> {
    const queue: Reached[] = [];
    const keyOf = (state: State): string => {
      const fingerprint = { low: 0, high: 0 };
      this.model.fingerprint(state, fingerprint);
      return [fingerprint.low, fingerprint.high, ...explained].join();
    };
    const visit = (state: State, depth: number): void => {
      const key = keyOf(state);
      if ((this.visited.get(key) ?? Infinity) <= depth) return;
      if (depth > this.maxUnlogged) {
        this.wasBounded = true;
        return;
      }
      this.visited.set(key, depth);
      queue.push({ state, depth });
    };
    visit(start, 0);
    for (const reached of queue) {
      if (this.attemptsLeft <= 0) return;
      yield reached;
      for (const step of this.bound.unlogged)
        for (const state of this.successors(reached.state, step)) visit(state, reached.depth + 1);
    }
  }

  /** Returns the successors of a step. If it fails, those found before the failure still count. */
  successors(state: State, step: number, onFailure?: (failure: StepFailure) => void): readonly State[] {
    const found: State[] = [];
    try {
      this.model.successorsOf(state, step, (next) => found.push(next.slice()));
    } catch (error) {
      if (!(error instanceof StepFailure)) throw error;
      onFailure?.(error);
    }
    this.attemptsLeft -= found.length;
    return found;
  }

  private *continuations(point: Point): Generator<Point> {
    for (const [lane, { length }] of this.bound.lanes.entries())
      if (point.explained[lane] === length) this.finishedLanes.add(lane);
    const ready = this.ready(point);
    const excused: Point[] = [];
    for (const { state: before, depth } of this.reachable(point))
      for (const [lane, line] of ready)
        for (const step of line.steps)
          for (const state of this.successors(before, step)) {
            const wrong = contradicted(line, state);
            const known = this.isLenient ? wrong.flatMap((observation) => observation.known ?? []) : [];
            if (known.length < wrong.length) continue;
            const next: Point = {
              explained: point.explained.with(lane, (point.explained[lane] as number) + 1),
              count: point.count + 1,
              state,
              event: { place: line.logged.place, step, known },
              previous: point,
              inferred: point.inferred + depth,
            };
            if (known.length === 0) yield next;
            else excused.push(next);
          }
    yield* excused;
  }
}
