import type { Value } from '../../../runtime/tla/index.ts';
import { TlaEvaluationError, asEvaluationError, sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Program } from '../../model/internals.ts';
import { force, noInitialState } from '../../model/internals.ts';
import type { BoundEvent, Change } from '../binding/bound-event.ts';
import { isReadingStart } from '../binding/bound-event.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import type { ProcessVariable } from '../binding/process-variables.ts';
import { variablesOf } from '../binding/process-variables.ts';
import { localMismatch, resumedMismatch } from './locals.ts';
import type { Mismatch } from './mismatch.ts';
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
  /** A copy of `state` that sections write to. */
  private readonly next: Value[] = [];
  readonly machine: ScriptedMachine;
  restarts: RestartModel | undefined = undefined;
  acceptsKnownDifferences = false;
  private readonly script = new Script();
  private readonly ownSlots: readonly (readonly number[])[];
  private readonly pcSlots: readonly number[];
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
  }

  /** The `deferred` processes get their variables later, so each takes only the first choices that work here. */
  initialStates(deferred: ReadonlySet<number> = new Set()): readonly (readonly Value[])[] {
    const states: (readonly Value[])[] = [];
    this.script.begin(undefined);
    this.sections.deferred = deferred;
    this.sections.initialStates((state) => states.push(state.slice()));
    this.sections.deferred = new Set();
    return states;
  }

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

  private stepOutcomes(
    event: BoundEvent,
    isLenient: boolean,
    report?: (mismatch: Mismatch) => void,
  ): readonly Change[] {
    const { script, machine, sections, next, state } = this;
    script.begin(event, isLenient);
    machine.beginRun();
    const label = this.labelOf(event.process, state);
    const step = sections.stepAt(event.process, label);
    const early: Mismatch | undefined =
      step === undefined || (step !== event.step && !event.isAssumed)
        ? { kind: 'label', when: 'before', found: label }
        : (resumedMismatch(event, state) ?? localMismatch(event.localAccesses, state));
    if (early !== undefined) {
      report?.(early);
      return [];
    }
    const { slotInDoubt, logged } = event;
    const outcomes: Change[] = logged.isUnconfirmed === true ? [this.changeOf([])] : [];
    if (outcomes.length > 0 && slotInDoubt === undefined) return outcomes;
    const { process, own } = sections.prepare(step as number);
    const isAborted = logged.isAborted && slotInDoubt === undefined;
    const isWaiting = logged.isWaiting === true;
    machine.state = state;
    machine.next = next;
    machine.choices.reset();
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
      // A resource may abort an attempt anywhere after its last logged access.
      if (isAborted && script.isComplete && (!isWaiting || script.mismatch === undefined))
        add(outcomes, this.changeOf([]));
      else if (!isMatch) report?.(script.mismatch ?? { kind: 'blocked' });
      for (const slot of own.writes) next[slot] = state[slot] as Value;
    } while (machine.choices.advance() && !(isAborted && outcomes.length > 0));
    return outcomes;
  }

  private restartOutcomes(
    event: BoundEvent,
    isLenient: boolean,
    report?: (mismatch: Mismatch) => void,
  ): readonly Change[] {
    const { script, machine, state } = this;
    const outcomes: Change[] = [];
    const unfit: Change[] = [];
    script.begin(isReadingStart(event) ? event : undefined, isLenient);
    for (const outcome of (this.restarts as RestartModel).statesAfter(event, state, this.initial)) {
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
          if (shown === undefined || resumedMismatch(shown, next) === undefined) add(outcomes, change);
          else unfit.push(change);
          return true;
        });
        if (!isMatch) report?.(script.mismatch ?? { kind: 'blocked' });
      } while (machine.choices.advance());
    }
    // If none fits, the next event shows the difference.
    return outcomes.length > 0 ? outcomes : unfit.slice(0, 1);
  }

  /** May throw `noInitialState`. */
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

  private mismatchAfter(event: BoundEvent, pcSlot: number): Mismatch | undefined {
    const { next, localAccesses, logged, slotInDoubt } = event;
    const { missing } = this.script;
    if (missing !== undefined) return { kind: 'missing', access: missing };
    if (logged.isAborted && slotInDoubt === undefined) return { kind: 'enabled' };
    const label = this.next[pcSlot] as string;
    if (next !== undefined && next !== label) return { kind: 'label', when: 'after', found: label };
    return localMismatch(localAccesses, this.state, this.next);
  }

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

function add(outcomes: Change[], change: Change): void {
  const isKnown = outcomes.some(
    ({ slots, values }) =>
      slots.length === change.slots.length &&
      slots.every(
        (slot, index) =>
          slot === change.slots[index] && sameValue(values[index] as Value, change.values[index] as Value),
      ),
  );
  if (!isKnown) outcomes.push(change);
}
