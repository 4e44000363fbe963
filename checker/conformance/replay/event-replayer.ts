/**
 * Replays one logged event against the spec: is there a step from the current state that does what the event says?
 *
 * The event names a process and a label, so only one section has to run. It is the checker's own compiled code, but its
 * references follow a `Script` of the logged accesses, and the run stops at the first deviation. For example:
 *
 *   spec    take: with (m = net[self]) { sum := sum + m; };
 *   event   take -> take, received 1 from net["box"]
 *
 *   state                  the mapping macro    result
 *   boxes["box"] = <<1>>   yields 1             one outcome: the box becomes empty, and `sum` grows by 1
 *   boxes["box"] = <<2>>   yields 2             no outcome, and the part boxes["box"] is blamed
 *   boxes["box"] = <<>>    blocks               no outcome, and the same part is blamed
 *
 * The log does not have the choices inside mapping macros, so the section runs once for each combination of them. An
 * event can therefore have several outcomes: a lossy network may have kept a message, or dropped it.
 *
 * The replayer judges one event in one state. The order of the events is the job of search/search.ts.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import {
  TlaEvaluationError,
  asEvaluationError,
  hashOf,
  makeTupleFrom,
  sameValue,
  toTlaString,
} from '../../../runtime/tla/index.ts';
import type { Program } from '../../model/internals.ts';
import { force, noInitialState } from '../../model/internals.ts';
import type { BoundEvent, Change } from '../binding/bound-event.ts';
import { isReadingStart } from '../binding/bound-event.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import type { ProcessVariable } from '../binding/process-variables.ts';
import { variablesOf } from '../binding/process-variables.ts';
import { localMismatch, resumedMismatch } from './locals.ts';
import type { Mismatch } from './mismatch.ts';
import { RestartBudget } from './restart-budget.ts';
import type { RestartModel, RestartState } from './restart-model.ts';
import { Script } from './script.ts';
import { ScriptedMachine } from './scripted-machine.ts';
import { ScriptedSections } from './scripted-sections.ts';

/** Holds a state of the spec and computes the successors that match an event. */
export class EventReplayer {
  /** The variables that each process can name. */
  readonly variables: readonly ReadonlyMap<string, ProcessVariable>[];
  /** `AClient(1)` for each process. */
  readonly names: readonly string[];
  readonly sections: ScriptedSections;
  /** The current state. */
  readonly state: Value[] = [];
  /** A copy of `state` that sections write to. Between two runs of a section, the two are equal. */
  private readonly next: Value[] = [];
  readonly machine: ScriptedMachine;
  /** Must be set before a restart or an entry is replayed. It is built later, because it needs the bound logs. */
  restarts: RestartModel | undefined = undefined;
  /** If true, an event without a strict outcome is tried again with the user's known differences. */
  acceptsKnownDifferences = false;
  readonly restartBudget: RestartBudget;
  private readonly script = new Script();
  private readonly ownSlots: readonly (readonly number[])[];
  private readonly pcSlots: readonly number[];
  /** The state that `begin` was given. A restart resets volatile variables to their values in it. */
  private initial: readonly Value[] = [];

  constructor(spec: LoggedSpec, program: Program = spec.program) {
    const { layout, population, sections } = spec;
    this.variables = population.places.map((place) => variablesOf(place, layout));
    this.names = spec.processes.map(({ archetype, self }) => `${archetype}(${toTlaString(self)})`);
    this.machine = new ScriptedMachine(spec, this.script);
    this.machine.populate(population.places, population.procSet);
    this.sections = new ScriptedSections(
      this.machine,
      program,
      layout,
      sections,
      population.places,
      this.variables,
    );
    this.pcSlots = this.sections.pcSlots;
    this.ownSlots = population.places.map(({ declaration, base }, process) => {
      const size = layout.declarations[declaration]?.size ?? 0;
      // The variables of a process that is not one of a set have fixed slots.
      const locals = [...(this.variables[process]?.values() ?? [])].filter(({ kind }) => kind !== 'shared');
      return [
        ...new Set([
          ...Array.from({ length: size }, (_, at) => base + at),
          ...locals.map(({ slot }) => slot),
        ]),
      ];
    });
    this.restartBudget = new RestartBudget(layout.sharedSize + this.ownSlots.flat().length);
  }

  /**
   * The initial states of the spec. The `deferred` processes get their real variables from a later event, so each takes
   * only the first choices that work here.
   */
  initialStates(deferred: ReadonlySet<number> = new Set()): readonly (readonly Value[])[] {
    const states: (readonly Value[])[] = [];
    this.script.begin(undefined);
    this.sections.deferred = deferred;
    this.sections.initialStates((state) => states.push(state.slice()));
    this.sections.deferred = new Set();
    return states;
  }

  /** Makes `state` the current state, and the initial one for restarts. */
  begin(state: readonly Value[]): void {
    this.initial = state;
    state.forEach((value, slot) => {
      this.state[slot] = value;
      this.next[slot] = value;
    });
  }

  /** The slots of a process's label, local variables and stack. */
  slotsOf(process: number): readonly number[] {
    return this.ownSlots[process] as readonly number[];
  }

  /** Those of `slotsOf` that hold no resource. */
  localsOf(process: number): readonly number[] {
    const resources = [...(this.variables[process]?.values() ?? [])].filter(({ kind }) => kind === 'shared');
    return this.slotsOf(process).filter((slot) => resources.every((resource) => resource.slot !== slot));
  }

  labelOf(process: number, state: readonly Value[]): string {
    return state[this.pcSlots[process] as number] as string;
  }

  /** Applies a change and returns its inverse. */
  apply({ slots, values }: Change): Change {
    const before = slots.map((slot) => this.state[slot] as Value);
    slots.forEach((slot, index) => {
      const value = values[index] as Value;
      this.state[slot] = value;
      this.next[slot] = value;
    });
    return { slots, values: before };
  }

  /** The number of logged accesses that the last run made. */
  get progress(): number {
    return this.script.progress;
  }

  /** The parts whose contents ruled out the last event. */
  get blamed(): ReadonlySet<number> {
    return this.script.blamed;
  }

  /** The distinct outcomes of an event in the present state; none if the spec rules it out. `report` receives each mismatch. */
  outcomesOf(event: BoundEvent, report?: (mismatch: Mismatch) => void): readonly Change[] {
    this.restarts?.note(event, this.state);
    const outcomes = (isLenient: boolean): readonly Change[] =>
      event.restarted === undefined
        ? this.stepOutcomes(event, isLenient, report)
        : this.restartOutcomes(event, isLenient, report);
    const strict = outcomes(false);
    if (
      strict.length > 0 ||
      !this.acceptsKnownDifferences ||
      event.shared.every(({ known }) => known === undefined)
    )
      return strict;
    return outcomes(true);
  }

  /** Replays an attempt at a label. */
  private stepOutcomes(
    event: BoundEvent,
    isLenient: boolean,
    report?: (mismatch: Mismatch) => void,
  ): readonly Change[] {
    const { script, machine, sections, next, state } = this;
    script.begin(event, isLenient);
    machine.beginRun();
    // Before anything runs, the process must be at the logged label, with the logged values in its locals.
    const label = this.labelOf(event.process, state);
    const step = sections.stepAt(event.process, label);
    const mismatchBefore: Mismatch | undefined =
      step === undefined || (step !== event.step && !event.isAssumed)
        ? { kind: 'label', when: 'before', found: label }
        : (resumedMismatch(event, state) ?? localMismatch(event.localAccesses, state));
    if (mismatchBefore !== undefined) {
      report?.(mismatchBefore);
      return [];
    }
    const { slotInDoubt, logged } = event;
    // An unconfirmed attempt may have read stale values, so it is accepted without a run and changes nothing. If the
    // log ends with its proposal, that may still have committed, which the run below adds as a further outcome.
    const outcomes: Change[] = logged.isUnconfirmed === true ? [this.changeOf([])] : [];
    if (outcomes.length > 0 && slotInDoubt === undefined) return outcomes;
    const { process, own } = sections.prepare(step as number);
    const isAborted = logged.isAborted && slotInDoubt === undefined;
    const isWaiting = logged.isWaiting === true;
    machine.state = state;
    machine.next = next;
    machine.choices.reset();
    // Run the section once for each combination of the choices that the log leaves open.
    do {
      script.beginRun();
      machine.beginRun();
      const isMatch = this.attempt(() => {
        if (!sections.section(process, own)) return false;
        script.mismatch = this.mismatchAfter(event, process.pcSlot);
        if (script.mismatch !== undefined) return false;
        add(outcomes, this.changeOf(slotInDoubt === undefined ? own.writes : [slotInDoubt]));
        return true;
      });
      // An aborted attempt changes nothing, and a resource may abort it anywhere after its last logged access. But if
      // the program says that it waited for a condition, the spec must be blocked too.
      if (isAborted && script.isComplete && (!isWaiting || script.mismatch === undefined))
        add(outcomes, this.changeOf([]));
      else if (!isMatch) report?.(script.mismatch ?? { kind: 'blocked' });
      // Undo this run's writes for the next one.
      for (const slot of own.writes) next[slot] = state[slot] as Value;
    } while (machine.choices.advance() && !(isAborted && outcomes.length > 0));
    return outcomes;
  }

  /**
   * Replays a restart or an entry: `restarts` lists the possible states, and each starting process then computes its
   * initial values there.
   */
  private restartOutcomes(
    event: BoundEvent,
    isLenient: boolean,
    report?: (mismatch: Mismatch) => void,
  ): readonly Change[] {
    const { script, machine, state } = this;
    // A crash can lose any combination of messages, so there may be too many outcomes to compare each with all others.
    const outcomes = new ChangeSet();
    const unfit: Change[] = [];
    script.begin(isReadingStart(event) ? event : undefined, isLenient);
    const list = (): readonly RestartState[] =>
      (this.restarts as RestartModel).statesAfter(event, state, this.initial);
    for (const outcome of this.restartBudget.statesOf(event, list)) {
      const { lost, starting, given, next: shown } = outcome;
      machine.choices.reset();
      do {
        const next = outcome.state.slice();
        machine.state = next;
        machine.next = given === undefined ? next : keeping(next, given);
        script.beginRun();
        machine.beginRun();
        const isMatch = this.attempt(() => {
          this.startProcesses(event, outcome);
          const slots = [...next.keys()].filter((slot) => next[slot] !== state[slot]);
          const values = slots.map((slot) => machine.computed(next[slot] as Value));
          const { missing, known } = script;
          if (missing !== undefined && starting.length > 0) {
            script.mismatch = { kind: 'missing', access: missing };
            return false;
          }
          const change = { slots, values, lost, known };
          // With `x \in S`, there is a choice of initial values. The process's first event shows the one that it took.
          if (shown === undefined || resumedMismatch(shown, next) === undefined) outcomes.add(change);
          else unfit.push(change);
          return true;
        });
        if (!isMatch) report?.(script.mismatch ?? { kind: 'blocked' });
      } while (machine.choices.advance());
    }
    // If no state fits that event, keep one anyway. The event then fails, and the report names the wrong variable.
    return outcomes.all.length > 0 ? outcomes.all : unfit.slice(0, 1);
  }

  /** Computes the initial values of the starting processes. Throws `noInitialState` if one of them has none. */
  private startProcesses(event: BoundEvent, { starting, deferred = new Set() }: RestartState): void {
    const { sections } = this;
    sections.deferred = deferred;
    sections.followsScript = isReadingStart(event);
    try {
      for (const process of starting) sections.restart(process);
    } finally {
      sections.deferred = new Set();
      sections.followsScript = false;
    }
  }

  /** Runs code of the spec. A failed assertion or evaluation counts as false. */
  private attempt(run: () => boolean): boolean {
    try {
      return run();
    } catch (thrown) {
      if (thrown === noInitialState) return false;
      const error = asEvaluationError(thrown);
      if (!(error instanceof TlaEvaluationError)) throw error;
      this.script.failed(error);
      return false;
    }
  }

  /** Compares a completed run with the rest of the event: unmade accesses, the next label and the locals. */
  private mismatchAfter(event: BoundEvent, pcSlot: number): Mismatch | undefined {
    const { next, localAccesses, logged, slotInDoubt } = event;
    const { missing } = this.script;
    if (missing !== undefined) return { kind: 'missing', access: missing };
    if (logged.isAborted && slotInDoubt === undefined) return { kind: 'enabled' };
    const label = this.next[pcSlot] as string;
    if (next !== undefined && next !== label) return { kind: 'label', when: 'after', found: label };
    return localMismatch(localAccesses, this.state, this.next);
  }

  /** The slots among `writes` that the run has changed. Their lazy values are forced, so that an error shows now. */
  private changeOf(writes: readonly number[]): Change {
    const slots = writes.filter((slot) => this.next[slot] !== this.state[slot]);
    const values = slots.map((slot) => this.next[slot] as Value);
    for (const value of values) force(value);
    return { slots, values, known: this.script.known };
  }
}

/** A view of a state that ignores writes to some slots. */
function keeping(state: Value[], slots: ReadonlySet<number>): Value[] {
  return new Proxy(state, {
    set: (target, slot, value) => slots.has(Number(slot)) || Reflect.set(target, slot, value),
  });
}

/** Distinct changes, in the order in which they were added. */
class ChangeSet {
  readonly all: Change[] = [];
  private readonly byHash = new Map<number, Change[]>();

  add(change: Change): void {
    const hash = hashOf(makeTupleFrom([...change.values]));
    const similar = this.byHash.get(hash) ?? [];
    this.byHash.set(hash, similar);
    if (add(similar, change)) this.all.push(change);
  }
}

/** Adds a change unless an equal one is there, and returns true if it did. Different choices often lead to the same state. */
function add(outcomes: Change[], change: Change): boolean {
  const isKnown = outcomes.some(
    ({ slots, values }) =>
      slots.length === change.slots.length &&
      slots.every(
        (slot, index) =>
          slot === change.slots[index] && sameValue(values[index] as Value, change.values[index] as Value),
      ),
  );
  if (!isKnown) outcomes.push(change);
  return !isKnown;
}
