/**
 * Searches for an order of the logged events that is a behaviour of the spec.
 *
 * Logs order the events of one process, and their clocks order some events of different processes. All other orders are
 * open, and there are exponentially many. The search is depth-first, with three ways to avoid most of them:
 *
 * - *Partial-order reduction.* Only events that conflict on a part of the state are tried in several orders
 *   (event-order.ts). The candidates at each point are a persistent set.
 * - *Conflict-directed backjumping.* An event that fails blames some parts. The search jumps back to the last choice
 *   that affects those parts, and skips the alternatives in between.
 * - *Nogood learning.* A dead end is remembered by the contents of the blamed parts alone (dead-ends.ts).
 *
 * For example, A and B each append to one queue, and C later receives B's message first:
 *
 *   A sends, B sends, ...500 events on other parts..., C receives   fails, and blames the queue
 *   B sends, A sends, ...                                           is tried next; the 500 are not reordered
 *
 * The problem stays exponential in the worst case, so the search has a budget of attempts. Its result is `undecided`
 * when that runs out.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { sameValue } from '../../../runtime/tla/index.ts';
import type { BoundEvent, Change } from '../binding/bound-event.ts';
import type { StuckPrefix, FurthestPrefixes } from './furthest-prefixes.ts';
import { DeadEnds, leadsTo } from './dead-ends.ts';
import { EventOrder } from './event-order.ts';
import type { Parts } from '../binding/parts.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';

/** An explained event, linked to those before it. */
export interface Move {
  readonly event: BoundEvent;
  readonly change: Change;
  readonly previous: Move | undefined;
}

/** A point at which the search got stuck, with the moves that led there. */
export interface SearchPrefix extends StuckPrefix {
  readonly last: Move | undefined;
}

export type SearchResult =
  | { readonly kind: 'explained'; readonly last: Move | undefined }
  | { readonly kind: 'unexplained'; readonly blamed: ReadonlySet<number> }
  | { readonly kind: 'undecided' };

/** A point on the current path, with its alternatives. */
interface ChoicePoint {
  /** The events to try here. If any order explains the rest of the logs, then one that starts with a candidate does. */
  readonly candidates: BoundEvent[];
  /** The index of the current candidate, or -1 before the first. */
  index: number;
  /** The outcomes of the current candidate. */
  outcomes: readonly Change[];
  /** The index of the current outcome. */
  outcome: number;
  /** The inverse of the current outcome. It is set exactly while that outcome is applied to the state. */
  undo: Change | undefined;
  /** The parts that ruled out the alternatives tried so far. */
  readonly blamed: Set<number>;
}

/** One search from one initial state. It changes the replayer's state as it goes. */
export class Search {
  private readonly replayer: EventReplayer;
  private readonly order: EventOrder;
  private readonly deadEnds: DeadEnds;
  /** The number of events to explain. Assumed steps are optional, so neither this nor `count` includes them. */
  private readonly total: number;
  /** The number of events that the current path explains. */
  private count = 0;
  private budget = { attempts: 0 };
  private last: Move | undefined = undefined;
  /** All processes, the most recently stuck first. Trying those first finds a repeated failure early. */
  private readonly recentlyStuck: number[];
  private readonly prefixes: FurthestPrefixes<SearchPrefix>;
  /** The parts that the last dead end blamed. */
  private lastBlamed: ReadonlySet<number> | undefined;
  private readonly parts: Parts;
  /** The processes whose local variables depend on a choice that the logs do not show. `deadEnds` shares this set. */
  private readonly undetermined = new Set<number>();

  constructor(
    replayer: EventReplayer,
    events: readonly (readonly BoundEvent[])[],
    parts: Parts,
    prefixes: FurthestPrefixes<SearchPrefix>,
  ) {
    this.prefixes = prefixes;
    this.replayer = replayer;
    this.parts = parts;
    this.order = new EventOrder(events);
    this.deadEnds = new DeadEnds(this.order, parts, replayer, this.undetermined);
    this.total = events.flat().filter(({ isAssumed }) => !isAssumed).length;
    this.recentlyStuck = events.map((_, process) => process);
  }

  /** Starts in the replayer's state. Each event tried takes one attempt from the budget. */
  run(budget: { attempts: number }): SearchResult {
    this.budget = budget;
    const path: ChoicePoint[] = [];
    while (this.count < this.total) {
      path.push(this.newChoicePoint());
      // Take one more event, backtracking as often as necessary.
      for (;;) {
        const point = path.at(-1) as ChoicePoint;
        if (budget.attempts <= 0) {
          this.noteStuck();
          return { kind: 'undecided' };
        }
        const blamed = this.advance(point);
        if (this.replayer.restartBudget.exceededAt !== undefined) {
          this.noteStuck();
          return { kind: 'undecided' };
        }
        if (blamed === undefined) break;
        this.lastBlamed = blamed;
        path.pop();
        if (!this.backtrack(path, blamed)) return { kind: 'unexplained', blamed };
      }
    }
    return { kind: 'explained', last: this.last };
  }

  /**
   * Takes the next alternative of a choice point: another outcome of its current event, or else another event. Returns
   * undefined on success, and the blamed parts if no alternative is left.
   */
  private advance(point: ChoicePoint): ReadonlySet<number> | undefined {
    for (;;) {
      const event = point.candidates[point.index];
      const change = point.outcomes[point.outcome];
      // Apply the current outcome, unless it leads to a known dead end.
      if (event !== undefined && change !== undefined) {
        this.take(point, event, change);
        const known = this.deadEnds.find(event, this.count);
        if (known === undefined) return undefined;
        this.undo(point, event);
        if (this.canJumpOver(point, event, known)) return known;
        for (const part of known) point.blamed.add(part);
        point.outcome += 1;
        continue;
      }
      // All outcomes of this event have failed. Another event helps only if it can change the blamed parts first.
      if (event !== undefined && point.outcomes.length > 0 && this.isInevitable(event, point.blamed))
        return point.blamed;
      point.index += 1;
      const next = point.candidates[point.index];
      if (next === undefined) {
        this.noteStuck();
        return point.blamed;
      }
      this.budget.attempts -= 1;
      point.outcomes = this.outcomesOf(next);
      point.outcome = 0;
      if ((point.outcomes[0]?.known?.length ?? 0) > 0 && point.candidates.indexOf(next) === point.index) {
        // Another order may not need the known difference, so this event goes last.
        point.candidates.push(next);
        point.outcomes = [];
        continue;
      }
      if (point.outcomes.length > 1) this.noteUndetermined(next, point.outcomes);
      if (point.outcomes.length > 0) continue;
      // The spec rules this event out in the current state.
      const blamed = next.isAssumed ? new Set(next.touched.map(({ part }) => part)) : this.replayer.blamed;
      this.markStuck(next.process);
      if (this.isInevitable(next, blamed)) {
        this.noteStuck();
        return blamed;
      }
      for (const part of blamed) point.blamed.add(part);
    }
  }

  /** An assumed step is useful only if it changes shared state. */
  private outcomesOf(event: BoundEvent): readonly Change[] {
    const outcomes = this.replayer.outcomesOf(event);
    if (!event.isAssumed) return outcomes;
    return outcomes.filter(({ slots }) => slots.some((slot) => this.parts.isPart(slot)));
  }

  /** Backtracks to the last choice point with an alternative that may help. Returns false if there is none. */
  private backtrack(path: ChoicePoint[], blamed: ReadonlySet<number>): boolean {
    for (let point = path.at(-1); point !== undefined; point = path.at(-1)) {
      const event = point.candidates[point.index] as BoundEvent;
      // The blamed parts have not changed since this event, so the dead end began here.
      if (leadsTo(event, blamed)) this.deadEnds.add(blamed, this.count);
      this.undo(point, event);
      if (!this.canJumpOver(point, event, blamed)) {
        for (const part of blamed) point.blamed.add(part);
        point.outcome += 1;
        return true;
      }
      path.pop();
    }
    return false;
  }

  /** True if neither another outcome of an event nor another order can change the blamed parts. */
  private canJumpOver({ outcomes }: ChoicePoint, event: BoundEvent, blamed: ReadonlySet<number>): boolean {
    const mayOtherOutcomeHelp =
      outcomes.length > 1 &&
      (this.undetermined.has(event.process) ||
        event.touched.some(({ part, isWritten }) => isWritten && blamed.has(part)));
    return !mayOtherOutcomeHelp && this.isInevitable(event, blamed);
  }

  /** True if the event must happen, and nothing can come before it that conflicts on these parts. */
  private isInevitable(event: BoundEvent, parts: ReadonlySet<number>): boolean {
    return !event.isAssumed && this.order.conflictingProcesses(event, parts).length === 0;
  }

  /** Logged reads usually determine the local variables. If they do not, dead ends must include those variables. */
  private noteUndetermined(
    { process, restarted = [process] }: BoundEvent,
    outcomes: readonly Change[],
  ): void {
    if (this.undetermined.has(process)) return;
    if (outcomes.some((other) => differsInLocals(other, outcomes[0] as Change, this.parts)))
      for (const free of restarted) this.undetermined.add(free);
  }

  private take(point: ChoicePoint, event: BoundEvent, change: Change): void {
    point.undo = this.replayer.apply(change);
    this.last = { event, change, previous: this.last };
    (this.order.explained[event.process] as number) += 1;
    if (!event.isAssumed) this.count += 1;
  }

  private undo(point: ChoicePoint, event: BoundEvent): void {
    if (point.undo !== undefined) this.replayer.apply(point.undo);
    point.undo = undefined;
    this.last = this.last?.previous;
    (this.order.explained[event.process] as number) -= 1;
    if (!event.isAssumed) this.count -= 1;
  }

  /** Moves a process to the front of `recentlyStuck`. */
  private markStuck(process: number): void {
    const index = this.recentlyStuck.indexOf(process);
    this.recentlyStuck.copyWithin(1, 0, index);
    this.recentlyStuck[0] = process;
  }

  /** Offers the current point to `prefixes`, from which a rejection is explained. */
  private noteStuck(): void {
    const { count, last } = this;
    const { explained } = this.order;
    const { state } = this.replayer;
    this.prefixes.add({ explained, count, state }, () => ({
      explained: explained.slice(),
      count,
      state: state.slice(),
      last,
    }));
  }

  // --- candidates ---

  private newChoicePoint(): ChoicePoint {
    return {
      candidates: [...this.candidates()],
      index: -1,
      outcomes: [],
      outcome: 0,
      undo: undefined,
      blamed: new Set(),
    };
  }

  /** The events to try next: one without a conflict if there is one, and otherwise the smallest persistent set. */
  private candidates(): readonly BoundEvent[] {
    const { order } = this;
    const ready: BoundEvent[] = [];
    for (const process of this.recentlyStuck) {
      const event = order.nextEventOf(process);
      if (event === undefined || event.isAssumed || order.awaitedProcess(event) !== undefined) continue;
      if (this.touchesLastBlamed(event))
        return order.isConflictFree(event) ? [event] : this.likeliestFirst(this.persistentSet(process));
      ready.push(event);
    }
    const alone = ready.find((event) => order.isConflictFree(event));
    if (alone !== undefined) return [alone];
    let smallest: readonly BoundEvent[] | undefined;
    for (const { process } of ready) {
      const found = this.persistentSet(process);
      if (smallest === undefined || found.length < smallest.length) smallest = found;
    }
    if (smallest === undefined) throw new Error('conformance: no event is ready');
    return this.likeliestFirst(smallest);
  }

  /** After a dead end, events on the blamed parts go first. This soon shows whether the new order helps. */
  private touchesLastBlamed({ touched }: BoundEvent): boolean {
    const { lastBlamed } = this;
    const [furthest] = this.prefixes.furthest;
    return (
      lastBlamed !== undefined &&
      this.count <= (furthest?.count ?? 0) &&
      touched.some(({ part }) => lastBlamed.has(part))
    );
  }

  /**
   * A persistent set: the next event of a process, those of the processes that it conflicts with, and so on. An event
   * that must wait for a cause is left out, and the process of that cause joins instead.
   */
  private persistentSet(first: number): readonly BoundEvent[] {
    const { order } = this;
    const processes = [first];
    const found: BoundEvent[] = [];
    for (const process of processes) {
      const event = order.nextEventOf(process);
      if (event === undefined) continue;
      const awaitedProcess = order.awaitedProcess(event);
      const others = awaitedProcess === undefined ? order.conflictingProcesses(event) : [awaitedProcess];
      for (const other of others) if (!processes.includes(other)) processes.push(other);
      if (awaitedProcess === undefined) found.push(event);
    }
    return found;
  }

  /** Sorts the likely events first: readers, then the writers that others learn of soonest. */
  private likeliestFirst(events: readonly BoundEvent[]): readonly BoundEvent[] {
    const ranked = events.map((event) => ({
      event,
      isWriter: event.shared.every(({ kind }) => kind === 'write'),
      isAssumed: event.isAssumed,
      accessesUntilSeen: this.order.accessesUntilSeen(event),
      time: event.logged.time,
    }));
    // Processes that share a clock or an endpoint must have read it in the order of real time.
    const isTimed = events.some((event) =>
      event.shared.some(
        ({ isModelled, part }) =>
          isModelled === true && this.order.conflictingProcesses(event, new Set([part])).length > 0,
      ),
    );
    ranked.sort(
      (a, b) =>
        Number(a.isAssumed) - Number(b.isAssumed) ||
        (isTimed ? compare(a.time, b.time) : 0) ||
        Number(a.isWriter) - Number(b.isWriter) ||
        compare(a.accessesUntilSeen, b.accessesUntilSeen) ||
        compare(a.time, b.time),
    );
    return ranked.map(({ event }) => event);
  }
}

/** True if two outcomes differ in local variables. */
function differsInLocals(a: Change, b: Change, parts: Parts): boolean {
  const own = ({ slots, values }: Change): ReadonlyMap<number, Value> =>
    new Map(slots.flatMap((slot, index) => (parts.isPart(slot) ? [] : [[slot, values[index] as Value]])));
  const inA = own(a);
  const inB = own(b);
  return (
    inA.size !== inB.size ||
    [...inA].some(([slot, value]) => !inB.has(slot) || !sameValue(value, inB.get(slot) as Value))
  );
}

function compare(a: number, b: number): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
