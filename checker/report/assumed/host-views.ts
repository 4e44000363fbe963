/**
 * Tests invariants on the outputs as the hosts may see them. Each process has a queue for each of its outputs, and the queues
 * drain independently. So if two processes write `"paid"` and then `"shipped"`, the hosts may see `<<"shipped">>` alone, and
 * later `<<"shipped", "paid">>`.
 *
 * An invariant that reads only outputs must hold in all such views. One that also reads other variables speaks of what has
 * been written, so it gets only the other orders. Callers are hosts too: one may have its answer before the output of
 * another process has arrived. A property of steps that reads only outputs must hold for each arrival of what one step
 * has written to one queue. No claim is tested while only a part of that has arrived.
 *
 * The search is breadth-first, and ends after a fixed amount of work.
 */
import { exceptPath, isTuple, makeTupleFrom, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { truthOf } from '../../claim-conjuncts.ts';
import type { Claim } from '../../claim-conjuncts.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import { awaitsCrash, isInsideConstraints } from '../../model/index.ts';
import type { ModelStep, State } from '../../model/index.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import { isFailureOfSpec } from '../../model/reduction/visibility.ts';

const MOST_STATES = 1000;
const MOST_VIEWS = 20_000;
/** Claims often compare each pair of outputs. So with more outputs than this, a view counts as several. */
const USUAL_OUTPUTS = 16;

/** A slot of a variable that is mapped via OutputChannel. It holds a sequence after `arity` indices. */
export interface Output {
  readonly name: string;
  readonly slot: number;
  readonly arity: number;
  /** The number of processes that share the slot and write it. */
  readonly writerCount: number;
}

/** The endpoints or tasks of a program. */
export interface Answers {
  /** The names of their variables. */
  readonly variables: readonly string[];
  /** The processes that answer. Their own outputs are in their channels by the time that a caller has its answer. */
  readonly processes: readonly number[];
}

export interface Claims {
  readonly invariants: readonly Claim[];
  /** Properties `[][A]_v`. */
  readonly actions: readonly Claim[];
}

interface Write {
  readonly process: number;
  readonly slot: number;
  readonly indices: readonly Value[];
  /** Names the process and the sequence. */
  readonly queue: string;
  readonly value: Value;
  /** The values that its step has written to that queue, and its own position among them. */
  readonly batch: readonly Value[];
  readonly position: number;
}

export interface ViewResult {
  /** The name of a claim that fails in a view. */
  readonly broken: string | undefined;
  /** False if the model has further states or views. */
  readonly isComplete: boolean;
}

export function readsOnly(variables: readonly string[], { reads }: Claim): boolean {
  return reads !== undefined && [...reads].every((name) => variables.includes(name));
}

export function searchHostViews(
  model: ExecutableModel,
  outputs: readonly Output[],
  answers: Answers,
  claims: Claims,
): ViewResult {
  try {
    return new ViewSearch(model, outputs, answers, claims).result();
  } catch (error) {
    // With a VIEW or a SYMMETRY, this search may meet states that the check has not.
    if (isFailureOfSpec(error)) return { broken: undefined, isComplete: false };
    throw error;
  }
}

class ViewSearch {
  private readonly model: ExecutableModel;
  private readonly outputs: readonly Output[];
  private readonly invariants: readonly Claim[];
  private readonly actions: readonly Claim[];
  private readonly ofOutputsOnly: readonly Claim[];
  private readonly ofOutputsAndAnswers: readonly Claim[];
  private readonly answers: Answers;
  private viewsLeft = MOST_VIEWS;

  constructor(
    model: ExecutableModel,
    outputs: readonly Output[],
    answers: Answers,
    { invariants, actions }: Claims,
  ) {
    this.model = model;
    this.outputs = outputs;
    this.invariants = invariants;
    this.actions = actions;
    this.answers = answers;
    const names = outputs.map(({ name }) => name);
    this.ofOutputsOnly = invariants.filter((one) => readsOnly(names, one));
    this.ofOutputsAndAnswers = invariants.filter((one) => readsOnly([...names, ...answers.variables], one));
  }

  result(): ViewResult {
    const { model } = this;
    const found = new Map<string, { readonly state: State; readonly writes: readonly Write[] }>();
    const add = (state: State, writes: readonly Write[]): void => {
      const key = state.join();
      if (!found.has(key) && found.size < MOST_STATES) found.set(key, { state: state.slice(), writes });
    };
    model.initialStates((state) => add(state, []));
    // Iterating over a Map also visits the entries added on the way.
    for (const { state, writes } of found.values()) {
      // A crash is about to lose some outputs of such a state, so an invariant need not hold there.
      const broken = awaitsCrash(model, state)
        ? undefined
        : this.brokenIn(model.valuesOf(state).slice(), writes);
      if (broken !== undefined || this.viewsLeft <= 0) return { broken, isComplete: false };
      const successors: (readonly [State, ModelStep])[] = [];
      model.successors(state, (next, step) =>
        successors.push([next.slice(), model.steps[step] as ModelStep]),
      );
      for (const [next, { process }] of successors)
        if (isInsideConstraints(model, state, next))
          add(next, [...writes, ...this.writesBetween(state, next, process)]);
    }
    return { broken: undefined, isComplete: found.size < MOST_STATES };
  }

  private writesBetween(before: State, after: State, process: number): readonly Write[] {
    const earlier = this.model.valuesOf(before).slice();
    const later = this.model.valuesOf(after);
    return this.outputs.flatMap(({ slot, arity }) => {
      const lengths = elementsOf(earlier[slot] as Value, arity).map(
        ([, sequence]) => itemsOf(sequence).length,
      );
      return elementsOf(later[slot] as Value, arity).flatMap(([indices, sequence], element) => {
        const queue = [process, slot, ...indices.map((index) => toTlaString(index))].join(' ');
        const batch = itemsOf(sequence).slice(lengths[element]);
        return batch.map((value, position) => ({ process, slot, indices, queue, value, batch, position }));
      });
    });
  }

  /** Takes all writes back, and then delivers them in every order that keeps each queue's. */
  private brokenIn(values: readonly Value[], writes: readonly Write[]): string | undefined {
    const hasAnswers = this.ofOutputsAndAnswers.length > this.ofOutputsOnly.length;
    if (new Set(writes.map(({ queue }) => queue)).size < (hasAnswers ? 1 : 2)) return undefined;
    const unsent = writes.reduce(
      (view, write) => changed(view, write, (items) => items.slice(0, -1)),
      values,
    );
    const seen = new Set<string>();
    const deliver = (view: readonly Value[], pending: readonly Write[]): string | undefined => {
      const state = this.model.stateOf(view).slice();
      const key = `${state.join()} ${pending.map((write) => writes.indexOf(write)).join()}`;
      if (seen.has(key) || this.viewsLeft <= 0) return undefined;
      seen.add(key);
      this.viewsLeft -= Math.max(1, this.outputs.length / USUAL_OUTPUTS) ** 2;
      const heads = pending.filter((write) => write === pending.find(({ queue }) => queue === write.queue));
      const isBetweenSteps = heads.every(({ position }) => position === 0);
      let broken = isBetweenSteps
        ? (firstBroken(this.invariantsFor(pending), state) ?? this.brokenByArrival(view, heads))
        : undefined;
      for (const next of heads)
        broken ??= deliver(
          changed(view, next, (items) => [...items, next.value]),
          pending.filter((write) => write !== next),
        );
      return broken;
    };
    return deliver(unsent, writes);
  }

  /** @param heads The next write of each queue. */
  private brokenByArrival(view: readonly Value[], heads: readonly Write[]): string | undefined {
    if (this.actions.length === 0) return undefined;
    const before = this.model.stateOf(view).slice();
    let broken: string | undefined;
    for (const head of heads) {
      const after = this.model.stateOf(changed(view, head, (items) => [...items, ...head.batch])).slice();
      broken ??= firstBroken(this.actions, before, after);
    }
    return broken;
  }

  /** The invariants that must hold while these writes are still under way. */
  private invariantsFor(pending: readonly Write[]): readonly Claim[] {
    if (pending.length === 0) return this.invariants;
    const isAnswererBehind = pending.some(({ process }) => this.answers.processes.includes(process));
    return isAnswererBehind ? this.ofOutputsOnly : this.ofOutputsAndAnswers;
  }
}

/** A claim such as `shipped[1] = paid[1]` also needs an order if a view leaves it without a value. */
function firstBroken(claims: readonly Claim[], ...states: readonly State[]): string | undefined {
  return claims.find((claim) => truthOf(claim.holds.bind(claim), states) !== true)?.name;
}

function itemsOf(sequence: Value): readonly Value[] {
  return isTuple(sequence) ? [...sequence] : [];
}

/** The values of a state in which the sequence of a write is changed. */
function changed(
  values: readonly Value[],
  { slot, indices }: Write,
  change: (items: readonly Value[]) => Value[],
): readonly Value[] {
  const replace = (sequence: Value): Value => makeTupleFrom(change(itemsOf(sequence)));
  const whole = values[slot] as Value;
  return values.with(slot, indices.length === 0 ? replace(whole) : exceptPath(whole, indices, replace));
}
