/**
 * Computes the states that the spec may be in after a node restarts.
 *
 * A restart is not in the spec's code, and no log says what the crash has lost. A node commits steps in memory and
 * syncs them later, so its disk may lack the last few. For a durable counter:
 *
 *   count := 1    another node has received a message that depends on it
 *   count := 2    nobody has seen it
 *   count := 3    nobody has seen it
 *   crash         the counter may resume with 3, 2 or 1, but not with 0
 *
 * Before the search, each restart gets a `Plan`: the parts that survive, the parts that are reset, and the steps that
 * may be lost (unseen-writes.ts). During the search, `statesAfter` gives a state for each number of lost steps, and
 * keeps those that fit the next events of the resumed archetypes. The operators `M_Restart` of mapping macros then
 * apply, by the checker's own code.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaEvaluationError } from '../../../runtime/tla/index.ts';
import { noteEnumeration } from '../../../runtime/tla/enumeration-meter.ts';
import type { RestartRules } from '../../config/assumptions.ts';
import { suggestion } from '../../config/assumptions.ts';
import { ExpressionProblem } from '../../model/index.ts';
import type { ModelledCrash, SlotValues } from '../../model/internals.ts';
import { afterModelledCrashes, modelledCrashes, recovered } from '../../model/internals.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import type { History } from '../logs/history.ts';
import { LogProblem } from '../logs/log.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import type { BoundEvent, Change } from '../binding/bound-event.ts';
import { EntryStates } from './entry-states.ts';
import { resumedMismatch } from '../replay/locals.ts';
import { MessageUses } from './message-uses.ts';
import type { RestartedProcesses } from './restarted-processes.ts';
import { restartedProcesses } from './restarted-processes.ts';
import { unseenWrites } from './unseen-writes.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';
import type { RestartModel, RestartState } from '../replay/restart-model.ts';

/** The effect of one restart. */
interface Plan extends RestartedProcesses {
  /** The parts that only the restarted processes use, and that survive. */
  readonly durable: ReadonlySet<number>;
  /** The parts that only the restarted processes use, and that return to their initial values. A rerun has several alternatives. */
  readonly resets: readonly (readonly number[])[];
  /** The variables whose mapping macros define what a crash does. */
  readonly crashes: readonly ModelledCrash[];
  /** The durable steps that the crash may have lost, newest first. */
  readonly losable: readonly BoundEvent[];
  /** Those of `losable` that nobody has seen. That is all of them, unless the assumption `rollback` allows more. */
  readonly unseen: readonly BoundEvent[];
}

export class Restarts implements RestartModel {
  readonly entries: EntryStates;
  private readonly spec: LoggedSpec;
  private readonly bound: BoundLogs;
  private readonly replayer: EventReplayer;
  /** The user's `restarts.recovery`: a record with the values that a node computes from its disk when it starts. */
  private readonly recovery: ((state: SlotValues) => Value) | undefined;
  /** The slots that the assumptions call durable. */
  private readonly assumedDurable: readonly number[];
  private readonly messageUses: MessageUses;
  private readonly plans = new Map<BoundEvent, Plan>();
  /** For each history that finds no stored state and has `initial` reads, the restart that must lose that state. */
  private readonly losing = new Map<History, BoundEvent>();
  /** The state before each losable event, on the current path of the search. */
  private readonly before = new Map<BoundEvent, SlotValues>();

  /** Sets the parts that each restart touches. Throws LogProblem. */
  constructor(spec: LoggedSpec, bound: BoundLogs, replayer: EventReplayer, rules: RestartRules | undefined) {
    const { timeline } = bound;
    this.spec = spec;
    this.bound = bound;
    this.replayer = replayer;
    this.messageUses = new MessageUses(bound);
    this.assumedDurable = rules?.durable?.flatMap((name) => this.slotsOf(name)) ?? [];
    this.recovery = rules?.recovery === undefined ? undefined : this.compiled(rules.recovery);
    // By part, the processes that touch it.
    const users: Set<number>[] = [];
    for (const { process, touched } of timeline)
      for (const { part } of touched) (users[part] ??= new Set()).add(process);
    this.entries = new EntryStates(spec, bound, replayer, {
      users,
      assumedDurable: this.assumedDurable,
      messageUses: this.messageUses,
    });
    for (const [index, restart] of timeline.entries()) {
      if (restart.restarted === undefined || restart.entered !== undefined) continue;
      const node = new Set(restart.restarted);
      const plan = this.planOf(restart, users, rules);
      // The node's earlier events that changed something on its disk: a durable part, or a durable archetype's own
      // state.
      const writes = timeline
        .slice(0, index)
        // The restart of another node also touches the mailboxes that only this node uses.
        .filter(({ process, restarted = [process] }) => restarted.some((each) => node.has(each)))
        .filter(
          ({ touched, logged, process, restarted = [process] }) =>
            touched.some(({ part, isWritten }) => isWritten && plan.durable.has(part)) ||
            (!logged.isAborted && restarted.some((each) => plan.resumed.has(each))),
        );
      const unseen = unseenWrites(writes, restart, bound, plan.stored);
      const losable = rules?.rollback === true ? writes : unseen;
      for (const event of losable) this.before.set(event, []);
      this.noteFreshStarts(restart, plan, losable);
      const slots = [
        ...plan.crashes.map(({ slot }) => slot),
        ...restart.restarted.flatMap((each) => replayer.localsOf(each)),
      ];
      const others = slots.flatMap((slot) => (bound.parts.isPart(slot) ? bound.parts.partsOf(slot) : []));
      const touched = new Set([...plan.durable, ...plan.resets.flat(), ...others]);
      restart.touched = [...touched].map((part) => ({ part, isWritten: true }));
      this.plans.set(restart, { ...plan, losable: losable.toReversed(), unseen: unseen.toReversed() });
    }
  }

  /**
   * A durable archetype that finds no stored state must have lost all its steps. Notes the restart that has to lose
   * them, and marks the history as `stillStored` if that restart cannot.
   */
  private noteFreshStarts(
    restart: BoundEvent,
    { deferred, resumed }: RestartedProcesses,
    losable: readonly BoundEvent[],
  ): void {
    for (const [process, history] of deferred) {
      const mustUndo = resumed.get(process)?.mustUndo;
      if (mustUndo === undefined || this.losing.has(history)) continue;
      this.losing.set(history, restart);
      if (mustUndo.some((step) => !losable.includes(step))) this.entries.stillStored.add(history);
    }
  }

  /** `stored` has the slots that are on disk, according to the user or to the logs. */
  private planOf(
    restart: BoundEvent,
    users: readonly ReadonlySet<number>[],
    rules: RestartRules | undefined,
  ): Omit<Plan, 'losable' | 'unseen'> & { readonly stored: ReadonlySet<number> } {
    const { logged, restarted: node = [] } = restart;
    const { layout, program, population } = this.spec;
    const { parts, replicated } = this.bound;
    const processes = restartedProcesses(restart, this.bound, rules?.rollback === true);
    const { resumed, histories, isRepeated } = processes;
    const slotsCalled = (kind: 'stored' | 'volatile'): readonly number[] =>
      histories.flatMap(({ context, start }) => {
        const variables = this.replayer.variables[this.spec.processOf(context)];
        return start?.[kind]?.flatMap((name) => variables?.get(name)?.slot ?? []) ?? [];
      });
    const stored = new Set([...this.assumedDurable, ...slotsCalled('stored')]);
    const crashes = modelledCrashes(
      { layout, program, places: population.places },
      node,
      [...resumed.keys()],
      (slot, indices) => this.messageUses.usesOf(slot, indices),
    ).map((crash) => this.messageUses.withLoggedUses(crash, restart));
    if (rules === undefined && isRepeated && resumed.size + crashes.length === 0)
      throw new LogProblem(
        logged.place,
        `${logged.context.name} starts a second time. Record each run into its own folder. If the process restarted, describe "restarts" in a file for --assumptions.`,
      );
    // Programs that only follow each other may share a database, and nothing has told us what it keeps.
    const inMemory = isRepeated || rules !== undefined ? undefined : new Set(slotsCalled('volatile'));
    const kept = new Set([...stored, ...crashes.map(({ slot }) => slot)]);
    const survives = (part: number): boolean => kept.has(parts.slotOf(part));
    // A local that a procedure uses by reference is a part too, but it shares the fate of its process.
    const exempt = new Set([...replicated, ...node.flatMap((process) => this.replayer.localsOf(process))]);
    const members = new Set(node);
    const own = users.flatMap((partUsers, part) =>
      [...partUsers].every((process) => members.has(process)) && !exempt.has(parts.slotOf(part))
        ? [part]
        : [],
    );
    const volatile = own.filter((part) => !survives(part) && inMemory?.has(parts.slotOf(part)) !== false);
    const resets = restart.isRerun ? this.resetsInRerun(volatile, users) : [volatile];
    return { ...processes, durable: new Set(own.filter(survives)), resets, crashes, stored };
  }

  /**
   * No log says which variables the host has created anew for a rerun. We try all, those that no two processes share, and
   * none.
   */
  private resetsInRerun(volatile: readonly number[], users: readonly ReadonlySet<number>[]): Plan['resets'] {
    const { parts } = this.bound;
    const shared = new Set(users.flatMap(({ size }, part) => (size > 1 ? parts.slotOf(part) : [])));
    const unshared = volatile.filter((part) => !shared.has(parts.slotOf(part)));
    return [volatile, unshared, []].filter((reset, at, all) => reset.length !== all[at - 1]?.length);
  }

  /** True if the assumptions call this parameter of a process durable. */
  isAssumedDurable(process: number, variable: string): boolean {
    return this.assumedDurable.includes(this.replayer.variables[process]?.get(variable)?.slot ?? -1);
  }

  /** Call this with the state in which an event is tried. */
  note(event: BoundEvent, state: SlotValues): void {
    if (this.before.has(event)) this.before.set(event, state.slice());
  }

  /** Leaves out those that only `rollback` restores. They span all lives, so no two paths would share a dead end. */
  restorableStates(explained: ArrayLike<number>): readonly SlotValues[] {
    const isExplained = ({ process, position }: BoundEvent): boolean =>
      position < (explained[process] as number);
    const states: SlotValues[] = [];
    for (const [restart, { unseen }] of this.plans) {
      if (isExplained(restart)) continue;
      for (const event of unseen) if (isExplained(event)) states.push(this.before.get(event) as SlotValues);
    }
    return states;
  }

  /** The possible states after a restart, those that lose the fewest steps first. */
  statesAfter(restart: BoundEvent, present: SlotValues, initial: SlotValues): readonly RestartState[] {
    if (restart.entered !== undefined) return this.entries.statesAfter(restart, present, initial);
    const { durable, resets, crashes, resumed, starting, deferred, dropped, losable } = this.plans.get(
      restart,
    ) as Plan;
    const { parts, replicated } = this.bound;
    // `disks[n]` is the state with the last n losable steps undone.
    const disks = [present.slice()];
    for (const event of losable) {
      const state = (disks.at(-1) as Value[]).slice();
      const before = this.before.get(event) as SlotValues;
      for (const { part, isWritten } of event.touched)
        if (isWritten && durable.has(part)) parts.copy(part, before, state);
      for (const process of event.restarted ?? [event.process])
        if (resumed.has(process))
          for (const slot of this.replayer.slotsOf(process))
            // The argument of an instance is a slot of its process. If it is replicated, it keeps the write of a lost step.
            if (!replicated.has(slot)) state[slot] = before[slot] as Value;
      disks.push(state);
    }
    // A durable archetype that has lost all its steps starts afresh.
    const outcomes = disks.map((state, lost) => {
      const undone = new Set(losable.slice(0, lost));
      const fresh = [...resumed].filter(([, { mustUndo }]) => mustUndo?.every((step) => undone.has(step)));
      return { state, lost, starting: [...starting, ...fresh.map(([process]) => process)] };
    });
    // Each resumed archetype must be at the label, and have the variables, that its next event shows.
    const fitting = outcomes.filter(({ state, starting }) =>
      [...resumed].every(([process, { next, mustUndo }]) => {
        if (starting.includes(process)) return true;
        // A start replaces the state, so no later event would show that the state has survived.
        const history = mustUndo && deferred.get(process);
        if (history !== undefined && !this.entries.stillStored.has(history))
          return this.losing.get(history) !== restart;
        return (
          next === undefined ||
          (next.label === this.replayer.labelOf(process, state) && resumedMismatch(next, state) === undefined)
        );
      }),
    );
    let count = 0;
    // If no state fits, keep the one that loses nothing. The next event then fails, and the report names the
    // difference.
    return (fitting.length > 0 ? fitting : outcomes.slice(0, 1)).flatMap((outcome) =>
      resets.flatMap((reset) => {
        const state = outcome.state.slice();
        for (const part of reset) parts.copy(part, initial, state);
        for (const process of dropped)
          for (const slot of this.replayer.localsOf(process)) state[slot] = initial[slot] as Value;
        const states = afterModelledCrashes(this.replayer.machine, state, crashes);
        count += states.length;
        noteEnumeration(count);
        return states.map((after) => ({
          ...outcome,
          deferred: new Set(deferred.keys()),
          state: this.withRecovery(after, reset),
        }));
      }),
    );
  }

  /** For each context, the first step that an outcome of a restart has undone although nobody had seen it. */
  firstLost(restart: BoundEvent, { lost = 0 }: Change): readonly BoundEvent[] {
    const undone = this.plans.get(restart)?.unseen.slice(0, lost) ?? [];
    return [...new Map(undone.map((step) => [step.logged.context, step])).values()];
  }

  /** The state after recovery: of every node, as at their first start, or only of the `volatile` parts. */
  withRecovery(state: SlotValues, volatile?: readonly number[]): SlotValues {
    if (this.recovery === undefined) return state;
    const record = this.recovery(state);
    try {
      return recovered(
        state,
        record,
        this.spec.layout,
        volatile?.map((part) => this.bound.parts.placeOf(part)),
      );
    } catch (error) {
      throw error instanceof TlaEvaluationError ? new LogProblem('restarts.recovery', error.message) : error;
    }
  }

  /** Compiles `restarts.recovery`. Throws LogProblem. */
  private compiled(text: string): (state: SlotValues) => Value {
    try {
      return this.spec.expression(text);
    } catch (error) {
      throw error instanceof ExpressionProblem ? new LogProblem('restarts.recovery', error.message) : error;
    }
  }

  /** The slots of a name in `restarts.durable`, or none if it names an archetype. Throws LogProblem. */
  private slotsOf(name: string): readonly number[] {
    const { variables, declarations } = this.spec.layout;
    const archetypes = declarations.map(({ body }) => body.name);
    const globals = variables.flatMap(({ name, place }) =>
      place.kind === 'shared' ? [{ names: [name], ...place }] : [],
    );
    const parameters = this.replayer.variables.flatMap((own) =>
      [...own.values()].filter((variable) => variable.kind === 'shared'),
    );
    const all = [...globals, ...parameters];
    const slots = all.filter(({ names }) => names.includes(name)).map(({ slot }) => slot);
    if (slots.length > 0 || archetypes.includes(name)) return slots;
    const hint = suggestion(name, [...all.flatMap(({ names }) => names), ...archetypes]);
    throw new LogProblem('restarts.durable', `The spec has no global variable or archetype ${name}. ${hint}`);
  }
}
