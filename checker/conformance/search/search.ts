import type { Value } from '../../../runtime/tla/index.ts';
import { sameValue } from '../../../runtime/tla/index.ts';
import type { BoundEvent, Change } from '../binding/bound-event.ts';
import type { StuckPrefix, FurthestPrefixes } from './furthest-prefixes.ts';
import { DeadEnds, leadsTo } from './dead-ends.ts';
import { Order } from './event-order.ts';
import type { Parts } from '../binding/parts.ts';
import type { StepRunner } from '../replay/event-replayer.ts';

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
interface Node {
  /** If any order explains the rest of the logs, then one that starts with a candidate does. */
  readonly candidates: BoundEvent[];
  index: number;
  /** The outcomes of the current candidate. */
  outcomes: readonly Change[];
  outcome: number;
  undo: Change | undefined;
  /** The parts that ruled out the alternatives tried so far. */
  readonly reasons: Set<number>;
}

/**
 * Searches depth-first for an order of all events that is a behaviour of the spec. Only conflicting events are tried in several orders. A dead end
 * blames parts of the state, and the search jumps back to the last choice that affects them.
 */
export class Search {
  private readonly runner: StepRunner;
  private readonly order: Order;
  private readonly deadEnds: DeadEnds;
  private readonly total: number;
  private count = 0;
  private budget = { attempts: 0 };
  private last: Move | undefined = undefined;
  /** All processes, the most recently stuck first. */
  private readonly suspects: number[];
  private readonly prefixes: FurthestPrefixes<SearchPrefix>;
  /** The parts that decided the last dead end. */
  private focus: ReadonlySet<number> | undefined;
  private readonly parts: Parts;
  /** Processes whose local variables the logs do not determine. */
  private readonly undetermined = new Set<number>();

  constructor(
    runner: StepRunner,
    events: readonly (readonly BoundEvent[])[],
    parts: Parts,
    prefixes: FurthestPrefixes<SearchPrefix>,
  ) {
    this.prefixes = prefixes;
    this.runner = runner;
    this.parts = parts;
    this.order = new Order(events);
    this.deadEnds = new DeadEnds(this.order, parts, runner, this.undetermined);
    this.total = events.flat().filter(({ isAssumed }) => !isAssumed).length;
    this.suspects = events.map((_, process) => process);
  }

  /** Starts in the runner's state. Each event tried takes one attempt from the budget. */
  run(budget: { attempts: number }): SearchResult {
    this.budget = budget;
    const path: Node[] = [];
    while (this.count < this.total) {
      path.push(this.newNode());
      for (;;) {
        const node = path.at(-1) as Node;
        if (budget.attempts <= 0) {
          this.noteImpasse();
          return { kind: 'undecided' };
        }
        const reasons = this.advance(node);
        if (reasons === undefined) break;
        this.focus = reasons;
        path.pop();
        if (!this.backtrack(path, reasons)) return { kind: 'unexplained', blamed: reasons };
      }
    }
    return { kind: 'explained', last: this.last };
  }

  /** Takes the next alternative of a node. Returns the blamed parts if none is left. */
  private advance(node: Node): ReadonlySet<number> | undefined {
    for (;;) {
      const event = node.candidates[node.index];
      const change = node.outcomes[node.outcome];
      if (event !== undefined && change !== undefined) {
        this.take(node, event, change);
        const known = this.deadEnds.find(event, this.count);
        if (known === undefined) return undefined;
        this.undo(node, event);
        if (this.canJumpOver(node, event, known)) return known;
        for (const part of known) node.reasons.add(part);
        node.outcome += 1;
        continue;
      }
      if (event !== undefined && node.outcomes.length > 0 && this.isInevitable(event, node.reasons))
        return node.reasons;
      node.index += 1;
      const next = node.candidates[node.index];
      if (next === undefined) {
        this.noteImpasse();
        return node.reasons;
      }
      this.budget.attempts -= 1;
      node.outcomes = this.outcomesOf(next);
      node.outcome = 0;
      if ((node.outcomes[0]?.known?.length ?? 0) > 0 && node.candidates.indexOf(next) === node.index) {
        // Another order may not need the known difference, so this event goes last.
        node.candidates.push(next);
        node.outcomes = [];
        continue;
      }
      if (node.outcomes.length > 1) this.noteUndetermined(next, node.outcomes);
      if (node.outcomes.length > 0) continue;
      const blamed = next.isAssumed ? new Set(next.touched.map(({ part }) => part)) : this.runner.blamed;
      this.suspect(next.process);
      if (this.isInevitable(next, blamed)) {
        this.noteImpasse();
        return blamed;
      }
      for (const part of blamed) node.reasons.add(part);
    }
  }

  /** An assumed step is useful only if it changes shared state. */
  private outcomesOf(event: BoundEvent): readonly Change[] {
    const outcomes = this.runner.outcomesOf(event);
    if (!event.isAssumed) return outcomes;
    return outcomes.filter(({ slots }) => slots.some((slot) => this.parts.isPart(slot)));
  }

  /** Backtracks to the last node with an alternative that may help. Returns false if there is none. */
  private backtrack(path: Node[], reasons: ReadonlySet<number>): boolean {
    for (let node = path.at(-1); node !== undefined; node = path.at(-1)) {
      const event = node.candidates[node.index] as BoundEvent;
      // The blamed parts have not changed since this event.
      if (leadsTo(event, reasons)) this.deadEnds.add(reasons, this.count);
      this.undo(node, event);
      if (!this.canJumpOver(node, event, reasons)) {
        for (const part of reasons) node.reasons.add(part);
        node.outcome += 1;
        return true;
      }
      path.pop();
    }
    return false;
  }

  /** True if neither another outcome of an event nor another order can change the blamed parts. */
  private canJumpOver({ outcomes }: Node, event: BoundEvent, reasons: ReadonlySet<number>): boolean {
    const mayOtherOutcomeHelp =
      outcomes.length > 1 &&
      (this.undetermined.has(event.process) ||
        event.touched.some(({ part, isWritten }) => isWritten && reasons.has(part)));
    return !mayOtherOutcomeHelp && this.isInevitable(event, reasons);
  }

  /** True if the event must happen, and nothing can come before it that conflicts on these parts. */
  private isInevitable(event: BoundEvent, parts: ReadonlySet<number>): boolean {
    return !event.isAssumed && this.order.rivals(event, parts).length === 0;
  }

  /** Logged reads usually determine the local variables. If they do not, dead ends must include those variables. */
  private noteUndetermined(
    { process, restarted = [process] }: BoundEvent,
    outcomes: readonly Change[],
  ): void {
    if (this.undetermined.has(process)) return;
    if (outcomes.some((other) => differsPrivately(other, outcomes[0] as Change, this.parts)))
      for (const free of restarted) this.undetermined.add(free);
  }

  private take(node: Node, event: BoundEvent, change: Change): void {
    node.undo = this.runner.apply(change);
    this.last = { event, change, previous: this.last };
    (this.order.explained[event.process] as number) += 1;
    if (!event.isAssumed) this.count += 1;
  }

  private undo(node: Node, event: BoundEvent): void {
    if (node.undo !== undefined) this.runner.apply(node.undo);
    node.undo = undefined;
    this.last = this.last?.previous;
    (this.order.explained[event.process] as number) -= 1;
    if (!event.isAssumed) this.count -= 1;
  }

  private suspect(process: number): void {
    const index = this.suspects.indexOf(process);
    this.suspects.copyWithin(1, 0, index);
    this.suspects[0] = process;
  }

  private noteImpasse(): void {
    const { count, last } = this;
    const { explained } = this.order;
    const { state } = this.runner;
    this.prefixes.add({ explained, count, state }, () => ({
      explained: explained.slice(),
      count,
      state: state.slice(),
      last,
    }));
  }

  // --- candidates ---

  private newNode(): Node {
    return {
      candidates: [...this.candidates()],
      index: -1,
      outcomes: [],
      outcome: 0,
      undo: undefined,
      reasons: new Set(),
    };
  }

  private candidates(): readonly BoundEvent[] {
    const { order } = this;
    const ready: BoundEvent[] = [];
    for (const process of this.suspects) {
      const event = order.frontier(process);
      if (event === undefined || event.isAssumed || order.awaited(event) !== undefined) continue;
      if (this.isInFocus(event))
        return order.isAlone(event) ? [event] : this.likeliestFirst(this.persistentSet(process));
      ready.push(event);
    }
    const alone = ready.find((event) => order.isAlone(event));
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
  private isInFocus({ touched }: BoundEvent): boolean {
    const { focus } = this;
    const [furthest] = this.prefixes.furthest;
    return (
      focus !== undefined &&
      this.count <= (furthest?.count ?? 0) &&
      touched.some(({ part }) => focus.has(part))
    );
  }

  /** A persistent set: the next event of a process, those of its rivals, and so on. */
  private persistentSet(first: number): readonly BoundEvent[] {
    const { order } = this;
    const processes = [first];
    const found: BoundEvent[] = [];
    for (const process of processes) {
      const event = order.frontier(process);
      if (event === undefined) continue;
      const awaited = order.awaited(event);
      const others = awaited === undefined ? order.rivals(event) : [awaited];
      for (const other of others) if (!processes.includes(other)) processes.push(other);
      if (awaited === undefined) found.push(event);
    }
    return found;
  }

  /** Sorts the likely events first: readers, then the writers that others learn of soonest. */
  private likeliestFirst(events: readonly BoundEvent[]): readonly BoundEvent[] {
    const ranked = events.map((event) => ({
      event,
      isWriter: event.shared.every(({ kind }) => kind === 'write'),
      isAssumed: event.isAssumed,
      urgency: this.order.urgency(event),
      time: event.logged.time,
    }));
    // Processes that share a clock or an endpoint must have read it in the order of real time.
    const isTimed = events.some((event) =>
      event.shared.some(
        ({ isModelled, part }) => isModelled === true && this.order.rivals(event, new Set([part])).length > 0,
      ),
    );
    ranked.sort(
      (a, b) =>
        Number(a.isAssumed) - Number(b.isAssumed) ||
        (isTimed ? compare(a.time, b.time) : 0) ||
        Number(a.isWriter) - Number(b.isWriter) ||
        compare(a.urgency, b.urgency) ||
        compare(a.time, b.time),
    );
    return ranked.map(({ event }) => event);
  }
}

/** True if two outcomes differ in local variables. */
function differsPrivately(a: Change, b: Change, parts: Parts): boolean {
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
