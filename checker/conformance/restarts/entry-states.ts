/**
 * Computes the state in which one context begins, if that is neither the spec's initial state nor a restart of its
 * node.
 *
 * A host starts an instance whenever it likes, drops it from memory, and loads it again. A run may also begin with data
 * that an unrecorded program has stored. The spec has no step for any of these. So the timeline has an *entry* before
 * the first event of such a context (see `Entry`), and this file gives its effect. A context with logged reads in its
 * initial values gets such an event too.
 *
 * To the spec, the end of a stay is a crash of the instance alone. It affects only the resources that closed with it.
 */
import { hasInitialReads } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import {
  domain,
  elements,
  except,
  isFunctionLike,
  mergeFunctions,
  sameValue,
  singletonFunction,
} from '../../../runtime/tla/index.ts';
import type { SlotValues } from '../../model/internals.ts';
import { afterModelledCrashes, modelledCrashes } from '../../model/internals.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import { valueIn } from '../logs/formats/fields.ts';
import type { History } from '../logs/history.ts';
import type { Entry, LoggedAccess, LoggedStart } from '../logs/log.ts';
import { Digest, splitName } from '../logs/log.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import type { BoundEvent } from '../binding/bound-event.ts';
import type { MessageUses } from './message-uses.ts';
import type { SharedVariable } from '../binding/process-variables.ts';
import { elementOf } from '../replay/locals.ts';
import type { RestartState } from '../replay/restart-model.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';
import type { ProcessToRestore } from './stored-state.ts';
import { restoreProcess, setVariables, withFound } from './stored-state.ts';

/** The facts about the whole run that `Restarts` shares with `EntryStates`. */
interface RestartFacts {
  /** The processes that touch each part. */
  readonly users: readonly ReadonlySet<number>[];
  /** The slots that the assumptions call durable. */
  readonly assumedDurable: readonly number[];
  readonly messageUses: MessageUses;
}

/** The value with which a durable resource was opened, before any logged event had used it. */
export interface FoundValue {
  readonly variable: SharedVariable;
  readonly access: LoggedAccess;
  /** The history whose log has the value. */
  readonly history: History;
}

/** Most public sets record what had to be assumed, for the notes of the report. */
export class EntryStates {
  /** The processes whose first state comes from an entry, or from logged reads. */
  readonly deferred = new Set<number>();
  /** The histories that have started from data which the spec could not be given. */
  readonly incomplete = new Set<History>();
  /** The instances whose initial values read resources, in a log of an earlier release, which lacks those reads. */
  readonly unchecked = new Set<History>();
  /** The histories that found no stored state, although no crash can have lost it. Their processes keep that state. */
  readonly stillStored = new Set<History>();
  /** The stored values that the spec has been given. */
  readonly adopted = new Set<FoundValue>();
  /** The stored values that the spec could not be given, because their macros keep them in another form. */
  readonly ignored = new Set<FoundValue>();
  private readonly spec: LoggedSpec;
  private readonly bound: BoundLogs;
  private readonly replayer: EventReplayer;
  private readonly facts: RestartFacts;
  private readonly found: readonly FoundValue[];
  /** The parts that each process touches. */
  private readonly used: number[][];

  /** Sets the parts that each entry touches. */
  constructor(spec: LoggedSpec, bound: BoundLogs, replayer: EventReplayer, facts: RestartFacts) {
    this.spec = spec;
    this.bound = bound;
    this.replayer = replayer;
    this.facts = facts;
    this.used = spec.processes.map(() => []);
    facts.users.forEach((users, part) => users.forEach((process) => this.used[process]?.push(part)));
    for (const [process, [first]] of bound.lives)
      if ((first?.start?.entry ?? first?.initial) !== undefined) this.deferred.add(process);
    this.found = bound.histories.flatMap((history) =>
      (history.start?.found ?? []).flatMap((access) => {
        const variable = replayer.variables[spec.processOf(history.context)]?.get(access.variable);
        return variable?.kind === 'shared' ? [{ variable, access, history }] : [];
      }),
    );
    for (const event of bound.timeline) {
      if (event.entered === undefined) continue;
      const slots = this.renewed(event).map(({ slot }) => slot);
      const reset = (this.used[event.process] ?? []).filter(
        (part) => this.isOwn(part) || slots.includes(bound.parts.slotOf(part)),
      );
      event.touched = [
        ...reset.map((part) => ({ part, isWritten: true })),
        ...event.touched.filter(({ part }) => !reset.includes(part)),
      ];
    }
  }

  /** An initial state with the data that were stored before the logs begin. Throws LogProblem. */
  withStoredData(initial: SlotValues): SlotValues {
    const state = initial.slice();
    const givenSlots = new Set<number>();
    for (const found of this.found) {
      const { slot } = found.variable;
      const value = withFound(state[slot] as Value, found.variable, found.access);
      (value === undefined ? this.ignored : this.adopted).add(found);
      if (value === undefined) continue;
      const isFurtherCopy = givenSlots.has(slot) && found.access.indices.length === 0;
      state[slot] = isFurtherCopy
        ? this.withCurrentElements(found, value, state[slot] as Value, initial[slot] as Value)
        : value;
      givenSlots.add(slot);
    }
    for (const slot of givenSlots)
      for (const node of this.nodesWithoutData(slot))
        state[slot] = this.withNewKeys(slot, node, initial[slot] as Value, state[slot] as Value);
    for (const process of this.deferred) {
      const first = this.bound.lives.get(process)?.[0] as History;
      if (first.start?.entry !== undefined) this.restore(state, first.start.entry, process, first);
    }
    return state;
  }

  /** The possible states after an entry. Throws LogProblem. */
  statesAfter(event: BoundEvent, present: SlotValues, initial: SlotValues): readonly RestartState[] {
    const { process, position } = event;
    const history = event.entered as History;
    const start = history.start as LoggedStart;
    const { entry } = start;
    const following = this.bound.events[process]?.[position + 1];
    const next = following?.logged.context === history.context ? following : undefined;
    if (entry === undefined)
      return [{ state: present, lost: 0, starting: this.stillStored.has(history) ? [] : [process], next }];
    const isNew = entry.kind === 'started' || entry.kind === 'assumed';
    const states = isNew ? [this.asNew(event, present, initial)] : this.afterStay(event, present, initial);
    return states.map((state) => {
      this.restore(state, entry, process, history);
      if (entry.kind !== 'started') return { state, lost: 0, starting: [] };
      const variables = this.replayer.variables[process];
      const given = new Set(
        [...(start.params?.keys() ?? [])].map((name) => variables?.get(name)?.slot ?? -1),
      );
      return { state, lost: 0, starting: this.start(state, event, next) ? [] : [process], given, next };
    });
  }

  /**
   * Nodes that use different elements of a variable each store all of it, but only their own elements are current:
   *
   *     east: [tea |-> 7, milk |-> 10]    west: [tea |-> 10, milk |-> 9]    the spec: [tea |-> 7, milk |-> 9]
   *
   * Returns `earlier` with those elements of a node's `copy` that only this node uses. An element that no event uses
   * comes from the node that has changed it.
   */
  private withCurrentElements(found: FoundValue, copy: Value, earlier: Value, initial: Value): Value {
    if (!isFunctionLike(copy) || !isFunctionLike(earlier)) return earlier;
    const { slot } = found.variable;
    const { node } = found.history;
    let whole: Value = earlier;
    for (const index of elements(domain(earlier))) {
      const own = copy.get(index);
      const other = earlier.get(index) as Value;
      if (own === undefined || sameValue(own, other)) continue;
      const isCurrent =
        this.isUsedOnlyOn(node, slot, index) ?? sameValue(other, elementOf(initial, [index]) ?? own);
      if (isCurrent) whole = except(whole, index, own);
    }
    return this.withNewKeys(slot, node, copy, whole);
  }

  /**
   * A node that has joined later may have keys that the older copies lack. Returns `earlier` with those further keys of
   * the node's `copy` that no other node uses.
   */
  private withNewKeys(slot: number, node: History['node'], copy: Value, earlier: Value): Value {
    if (!isFunctionLike(copy) || !isFunctionLike(earlier)) return earlier;
    let whole: Value = earlier;
    for (const index of elements(domain(copy)))
      if (earlier.get(index) === undefined && this.isUsedOnlyOn(node, slot, index) !== false)
        whole = mergeFunctions(whole, singletonFunction(index, copy.get(index) as Value));
    return whole;
  }

  /** Undefined if no event uses the element. */
  private isUsedOnlyOn(node: History['node'], slot: number, index: Value): boolean | undefined {
    const { parts, lives } = this.bound;
    const users = this.facts.users[parts.find(slot, [index]) ?? -1];
    return users && [...users].every((process) => lives.get(process)?.every((life) => life.node === node));
  }

  /** The nodes that store a variable, and have found nothing of it on disk. Their copy is the initial value. */
  private nodesWithoutData(slot: number): ReadonlySet<History['node']> {
    const nodes = new Set<History['node']>();
    for (const [process, [first]] of this.bound.lives) {
      if (first?.start === undefined || first.start.stay !== undefined) continue;
      const variables = this.replayer.variables[process];
      if (first.start.stored?.some((name) => variables?.get(name)?.slot === slot) === true)
        nodes.add(first.node);
    }
    for (const { variable, history } of this.found) if (variable.slot === slot) nodes.delete(history.node);
    return nodes;
  }

  /** Gives the spec the stored state of an entry, if it has one. */
  private restore(state: Value[], entry: Entry, process: number, history: History): void {
    if ('state' in entry && !restoreProcess(state, entry.state, this.ownerOf(process, history)))
      this.incomplete.add(history);
  }

  /**
   * Sets the value parameters of a new instance. The log of an earlier release lacks the reads of initial values. If
   * the archetype has such reads, this also takes its locals from the log, and returns true.
   */
  private start(state: Value[], { process, entered }: BoundEvent, next: BoundEvent | undefined): boolean {
    const history = entered as History;
    const { start, context, place } = history;
    const owner = this.ownerOf(process, history);
    const params = [...(start?.params ?? [])].map(
      ([name, text]) => [splitName(name)[1], valueIn(text, 'params', place)] as const,
    );
    setVariables(state, context.archetype, params, owner);
    const { layout, population } = this.spec;
    const { variables = [], sections } =
      layout.declarations[population.places[process]?.declaration ?? -1]?.body ?? {};
    if (!hasInitialReads({ variables }) || history.initial !== undefined) return false;
    this.unchecked.add(history);
    const label = sections?.[0]?.label ?? 'Done';
    const { archetype, self } = context;
    restoreProcess(state, { version: 0, archetype, self, label, variables: {}, calls: [], tasks: [] }, owner);
    for (const { slot, value } of next?.locals ?? []) if (!(value instanceof Digest)) state[slot] = value;
    return true;
  }

  /** The state for a new instance, whose resources keep nothing of an earlier instance with its id. */
  private asNew(event: BoundEvent, present: SlotValues, initial: SlotValues): Value[] {
    const state = present.slice();
    for (const { slot } of this.renewed(event)) this.reset(slot, event, initial, state);
    return state;
  }

  /**
   * The states after the previous stay has ended: its own resources crash as their macros say, or are reset if
   * volatile.
   */
  private afterStay(event: BoundEvent, present: SlotValues, initial: SlotValues): readonly Value[][] {
    const { layout, program, population } = this.spec;
    const { parts } = this.bound;
    const { messageUses } = this.facts;
    const renewed = this.renewed(event);
    const crashes = modelledCrashes(
      { layout, program, places: population.places },
      [event.process],
      [event.process],
      (slot, indices) => messageUses.usesOf(slot, indices),
    )
      .filter((crash) => renewed.some(({ slot }) => slot === crash.slot))
      .map((crash) => messageUses.withLoggedUses(crash, event));
    const before = present.slice();
    for (const { slot, names } of renewed)
      if (
        event.entered?.start?.volatile?.includes(names[0]) === true &&
        !crashes.some((one) => one.slot === slot)
      )
        this.reset(slot, event, initial, before);
    return afterModelledCrashes(this.replayer.machine, before, crashes).map((after) => {
      const state = before.slice();
      for (const { part } of event.touched) parts.copy(part, after, state);
      return state;
    });
  }

  private reset(slot: number, { touched }: BoundEvent, initial: SlotValues, state: Value[]): void {
    const { parts } = this.bound;
    for (const { part } of touched)
      if (parts.slotOf(part) === slot && this.isOwn(part)) parts.copy(part, initial, state);
  }

  /** The parameters of a stay whose resources are new, and not on disk. */
  private renewed({ process, entered }: BoundEvent): readonly SharedVariable[] {
    const { stay, stored = [] } = entered?.start ?? {};
    if (stay === undefined) return [];
    return [...(this.replayer.variables[process]?.values() ?? [])].filter(
      (variable): variable is SharedVariable =>
        variable.kind === 'shared' &&
        ![...stay.shared, ...stored].includes(variable.names[0]) &&
        !this.facts.assumedDurable.includes(variable.slot) &&
        !this.bound.replicated.has(variable.slot),
    );
  }

  /** True if only one process touches the part. */
  private isOwn(part: number): boolean {
    return this.facts.users[part]?.size === 1;
  }

  private ownerOf(process: number, { place }: History): ProcessToRestore {
    const usesAlone = (slot: number, index: Value): boolean => {
      const part = this.bound.parts.find(slot, [index]) ?? -1;
      return this.isOwn(part) && this.facts.users[part]?.has(process) === true;
    };
    return { spec: this.spec, replayer: this.replayer, process, place, usesAlone };
  }
}
