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

export interface SearchPrefix extends StuckPrefix {
  readonly last: Move | undefined;
}

export type SearchResult =
  | { readonly kind: 'explained'; readonly last: Move | undefined }
  | { readonly kind: 'unexplained'; readonly blamed: ReadonlySet<number> }
  | { readonly kind: 'undecided' };

/** A point on the current path, with its alternatives. */
interface ChoicePoint {
  /** If any order explains the rest of the logs, then one that starts with a candidate does. */
  readonly candidates: BoundEvent[];
  index: number;
  /** The outcomes of the current candidate. */
  outcomes: readonly Change[];
  outcome: number;
  undo: Change | undefined;
  /** The parts that ruled out the alternatives tried so far. */
  readonly blamed: Set<number>;
}

/**
 * Searches depth-first for an order of all events that is a behaviour of the spec. Only conflicting events are tried in several orders. A dead end
 * blames parts of the state, and the search jumps back to the last choice that affects them.
 */
export class Search {
  private readonly replayer: EventReplayer;
  private readonly order: EventOrder;
  private readonly deadEnds: DeadEnds;
  private readonly total: number;
  private count = 0;
  private budget = { attempts: 0 };
  private last: Move | undefined = undefined;
  /** All processes, the most recently stuck first. */
  private readonly recentlyStuck: number[];
  private readonly prefixes: FurthestPrefixes<SearchPrefix>;
  /** The parts that decided the last dead end. */
  private lastBlamed: ReadonlySet<number> | undefined;
  private readonly parts: Parts;
  /** Processes whose local variables the logs do not determine. */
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

  /** Starts in the runner's state. Each event tried takes one attempt from the budget. */
  run(budget: { attempts: number }): SearchResult {
    this.budget = budget;
    const path: ChoicePoint[] = [];
    while (this.count < this.total) {
      path.push(this.newChoicePoint());
      for (;;) {
        const point = path.at(-1) as ChoicePoint;
        if (budget.attempts <= 0) {
          this.noteStuck();
          return { kind: 'undecided' };
        }
        const blamed = this.advance(point);
        if (blamed === undefined) break;
        this.lastBlamed = blamed;
        path.pop();
        if (!this.backtrack(path, blamed)) return { kind: 'unexplained', blamed };
      }
    }
    return { kind: 'explained', last: this.last };
  }

  /** Takes the next alternative of a node. Returns the blamed parts if none is left. */
  private advance(point: ChoicePoint): ReadonlySet<number> | undefined {
    for (;;) {
      const event = point.candidates[point.index];
      const change = point.outcomes[point.outcome];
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

  /** Backtracks to the last node with an alternative that may help. Returns false if there is none. */
  private backtrack(path: ChoicePoint[], blamed: ReadonlySet<number>): boolean {
    for (let point = path.at(-1); point !== undefined; point = path.at(-1)) {
      const event = point.candidates[point.index] as BoundEvent;
      // The blamed parts have not changed since this event.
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

  private markStuck(process: number): void {
    const index = this.recentlyStuck.indexOf(process);
    this.recentlyStuck.copyWithin(1, 0, index);
    this.recentlyStuck[0] = process;
  }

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

  /** A persistent set: the next event of a process, those of its rivals, and so on. */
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
