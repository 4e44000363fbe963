import type { ModelLayout, ModelSection, ModelVariable } from '../../../compiler/internals.ts';
import { branchesOf, programCounter, slotOf } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { BLOCKED, DONE } from '../../../runtime/kernel/index.ts';
import {
  TlaEvaluationError,
  asEvaluationError,
  defaultInitValue,
  emptyTuple,
  fieldOf,
  head,
} from '../../../runtime/tla/index.ts';
import type { Branches } from '../branches.ts';
import { DID_NOT_RUN, callersOf, withBranch } from '../branches.ts';
import type { Machine, ProcessPlace } from './machine.ts';
import { MOVED, force, noInitialState } from './machine.ts';
import type { ModelStep, SlotValues } from '../model.ts';
import { StepFailure } from '../model.ts';
import type { Program, SectionBody } from './program.ts';
import { referencesOf } from './references.ts';
import type { RunnerStep, RunnerProcess } from './runner-process.ts';
import type { Wait, WaitSettings } from './waits.ts';
import { Waits } from './waits.ts';
import { writtenSlots } from './write-sets.ts';

/** Receives the values of a successor: the runner's own scratch array. */
export type SlotValuesSink = (next: SlotValues, step: number, branches?: Branches) => void;

/** Takes the steps of a model on the values of states. */
export interface Stepping {
  readonly steps: readonly ModelStep[];
  /** The slot of each process's pc. Steps without a process have none, and are tried in every state. */
  readonly pcSlots: readonly number[];
  /** The number of the step that a process takes at a label. Undefined if the process has no such label. */
  stepAt(process: number, label: string): number | undefined;
  /** The slots that a step may change. */
  writesOf(step: number): readonly number[];
  /** True if the step may do more than its code says: see `BoundedRunner`. */
  mayMeetBound?(step: number): boolean;
  /** `onDeclared` may change each state before the initial values of locals, which may read through mapping macros. */
  initialStates(visit: (state: SlotValues) => void, onDeclared?: (state: Value[]) => void): void;
  successorsOf(state: SlotValues, step: number, sink: SlotValuesSink): void;
}

/** Computes initial states and successors by running the sections of the processes under all choices. */
export class SectionRunner implements Stepping {
  readonly steps: readonly ModelStep[];
  protected readonly machine: Machine;
  private readonly program: Program;
  private readonly layout: ModelLayout;
  private readonly labels: readonly string[];
  protected readonly waits: Waits | undefined;
  readonly processes: readonly RunnerProcess[];
  private readonly size: number;
  private readonly scratch: Value[];

  /** Without `waiting`, a step does only what its code says. */
  constructor(
    machine: Machine,
    program: Program,
    layout: ModelLayout,
    sections: readonly ModelSection[],
    places: readonly ProcessPlace[],
    waiting?: WaitSettings,
  ) {
    this.machine = machine;
    this.program = program;
    this.layout = layout;
    this.labels = sections.map(({ section }) => section.label);
    machine.load(this.labels, program.initCalled);
    this.size = sizeOf(layout, places);
    this.scratch = new Array<Value>(this.size).fill(false);
    const steps: ModelStep[] = [];
    const everything = Array.from({ length: this.size }, (_, slot) => slot);
    this.processes = places.map((place, process): RunnerProcess => {
      const declaration = layout.declarations[place.declaration];
      const own = new Map<Value, RunnerStep>();
      sections.forEach((candidate, number) => {
        const { body, section } = candidate;
        if (body !== declaration?.body && !layout.procedures.includes(body)) return;
        const callers = [...callersOf(body, layout).keys()];
        const bits = branchesOf(section).all.length + 1;
        own.set(section.label, {
          number: steps.length,
          body: program.sections[number] as SectionBody,
          writes:
            waiting?.watchesTime === true || waiting?.watchesCalls === true
              ? everything
              : (writtenSlots(candidate, place, layout) ?? everything),
          firstBranches:
            callers.length === 0 ? undefined : new Map(callers.map((label, at) => [label, at * bits])),
        });
        const owner =
          body === declaration?.body && declaration.instance === undefined ? declaration.name : body.name;
        const isOfArchetype = declaration?.instance !== undefined;
        steps.push({ process, label: section.label, owner, span: section.span, isOfArchetype });
      });
      const pc = programCounter(layout);
      const pcSlot = slotOf(pc, place.base);
      return { ...place, pcSlot, ...referencesOf(place, layout, program), steps: own };
    });
    this.steps = steps;
    const mayRefuse = program.mappings.some(({ 8: refused }) => refused !== undefined);
    this.waits = waiting !== undefined && mayRefuse ? new Waits(machine, this.processes, waiting) : undefined;
  }

  // --- initial states ---

  initialStates(visit: (state: SlotValues) => void, onDeclared?: (state: Value[]) => void): void {
    const { machine, scratch } = this;
    const { choices } = machine;
    choices.reset();
    do {
      machine.state = scratch;
      machine.next = scratch;
      if (this.initialise(onDeclared)) visit(scratch);
    } while (choices.advance());
  }

  /** Sets the scratch state to the initial state for the current choices. Returns false if there is none. */
  private initialise(onDeclared: ((state: Value[]) => void) | undefined): boolean {
    const { machine, program, scratch } = this;
    // Without processes, the globals are the variables of the main body. Those of procedures may read them.
    const { isSequential } = this.layout;
    try {
      program.initShared(machine);
      for (const process of this.processes) {
        this.enter(process);
        if (!isSequential) this.initialiseProcedures();
        program.initArguments[process.declaration]?.(machine);
      }
      onDeclared?.(scratch);
      for (const process of this.processes) {
        this.enter(process);
        this.start(process);
      }
      if (isSequential) this.initialiseProcedures();
      for (const value of scratch) force(value);
      return true;
    } catch (error) {
      if (error === noInitialState) return false;
      throw asEvaluationError(error);
    }
  }

  /** The author of `variables twice = 2 * n` does not expect it to be evaluated before any call. */
  private initialiseProcedures(): void {
    try {
      this.program.initProcedures(this.machine);
    } catch (error) {
      if (error instanceof TlaEvaluationError && error.values.includes(defaultInitValue))
        error.message +=
          "\n  As in TLC, a procedure's variables get their initial values before any call too. Give each parameter that they use a default, as in P(n = 0).";
      throw error;
    }
  }

  /** Gives a process fresh locals, an empty stack and its first label in `machine.next`. May throw `noInitialState`. */
  restart(number: number): void {
    const process = this.processes[number] as RunnerProcess;
    this.enter(process);
    this.program.initProcedures(this.machine);
    this.start(process);
  }

  protected start({ declaration, base, pcSlot }: RunnerProcess): void {
    const { machine, layout } = this;
    machine.commits.clear();
    this.program.initOwn[declaration]?.(machine);
    // Time passes before the first step, so a clock or a timer must not keep its reading.
    for (const commit of machine.commits.values()) commit();
    if (layout.stack !== undefined) machine.next[slotOf(layout.stack, base)] = emptyTuple;
    machine.next[pcSlot] = layout.declarations[declaration]?.body.sections[0]?.label ?? 'Done';
  }

  protected enter(process: RunnerProcess): void {
    const { machine } = this;
    machine.base = process.base;
    machine.self = process.self ?? false;
    machine.references = process.references;
    machine.referencesByName = process.referencesByName;
  }

  // --- successors ---

  /** `allowed` selects steps by number. By default all are taken. */
  successors(state: SlotValues, sink: SlotValuesSink, allowed?: readonly boolean[]): void {
    this.begin(state);
    for (const process of this.processes) {
      const step = process.steps.get(state[process.pcSlot] as Value);
      if (step !== undefined && allowed?.[step.number] !== false) this.take(process, step, state, sink);
    }
  }

  successorsOf(state: SlotValues, step: number, sink: SlotValuesSink): void {
    const { process, own } = this.parts(step);
    if (
      process === undefined ||
      own === undefined ||
      process.steps.get(state[process.pcSlot] as Value) !== own
    )
      return;
    this.begin(state);
    this.take(process, own, state, sink);
  }

  isTerminated(state: SlotValues): boolean {
    return this.processes.every((process) => state[process.pcSlot] === 'Done');
  }

  get pcSlots(): readonly number[] {
    return this.processes.map(({ pcSlot }) => pcSlot);
  }

  stepAt(process: number, label: string): number | undefined {
    return this.processes[process]?.steps.get(label)?.number;
  }

  writesOf(step: number): readonly number[] {
    return this.parts(step).own?.writes ?? [];
  }

  protected parts(step: number): {
    readonly process: RunnerProcess | undefined;
    readonly own: RunnerStep | undefined;
  } {
    const known = this.steps[step];
    const process = known === undefined ? undefined : this.processes[known.process];
    return { process, own: known === undefined ? undefined : process?.steps.get(known.label) };
  }

  protected begin(state: SlotValues): void {
    const { machine, scratch } = this;
    for (let slot = 0; slot < scratch.length; slot += 1) scratch[slot] = state[slot] as Value;
    machine.state = state;
    machine.next = scratch;
  }

  protected take(process: RunnerProcess, step: RunnerStep, state: SlotValues, sink: SlotValuesSink): void {
    const { machine, scratch, waits } = this;
    const { choices } = machine;
    const { writes } = step;
    this.enter(process);
    choices.reset();
    waits?.begin();
    let hasMore: boolean;
    do {
      if (machine.noted.length > 0) machine.noted = [];
      const isComplete = this.run(process, step);
      if (isComplete) sink(scratch, step.number, machine.branches);
      hasMore = waits?.advance(isComplete, writes) ?? choices.advance();
      for (let position = 0; position < writes.length; position += 1) {
        const slot = writes[position] as number;
        scratch[slot] = state[slot] as Value;
      }
    } while (hasMore);
    if (waits === undefined) return;
    for (const wait of this.waitsOf(process, step)) {
      machine.noted = [];
      wait();
      sink(scratch, step.number, DID_NOT_RUN);
      this.begin(state);
    }
  }

  /** Call this after the last run of a step. */
  protected waitsOf(process: RunnerProcess, step: RunnerStep): readonly Wait[] {
    try {
      return this.waits?.end(process) ?? [];
    } catch (error) {
      throw failureOf(step.number, error);
    }
  }

  /** Runs a section under the current choices. Returns false if it blocks. */
  private run(process: RunnerProcess, step: RunnerStep): boolean {
    const { scratch } = this;
    const { writes } = step;
    try {
      if (!this.runBody(process, step)) return false;
      for (let position = 0; position < writes.length; position += 1) {
        const value = scratch[writes[position] as number] as Value;
        if (typeof value === 'object') force(value);
      }
      return true;
    } catch (error) {
      throw failureOf(step.number, error, this.machine.branches);
    }
  }

  /** Like `run`, but the machine's states are already set, and written values stay lazy. */
  protected runBody(process: RunnerProcess, step: RunnerStep): boolean {
    const { machine } = this;
    const { commits } = machine;
    if (commits.size > 0) commits.clear();
    machine.firstBranch = step.firstBranches?.get(this.returnLabel(process)) ?? 0;
    machine.branches = withBranch(DID_NOT_RUN, machine.firstBranch);
    const result = step.body(machine);
    if (result === BLOCKED) return false;
    if (commits.size > 0) for (const commit of commits.values()) commit();
    if (result !== MOVED)
      machine.next[process.pcSlot] = result === DONE ? 'Done' : (this.labels[result] as string);
    this.waits?.callers?.finish(process);
    return true;
  }

  private returnLabel({ base }: RunnerProcess): Value {
    return fieldOf(head(this.machine.state[slotOf(this.layout.stack as ModelVariable, base)] as Value), 'pc');
  }
}

/** Wraps an error in the spec as a failure of the step. Other errors pass unchanged. */
export function failureOf(step: number, error: unknown, branches?: Branches): unknown {
  const failure = asEvaluationError(error);
  return failure instanceof TlaEvaluationError ? new StepFailure(step, failure, branches) : failure;
}

/** The number of slots in a state. */
export function sizeOf(layout: ModelLayout, places: readonly ProcessPlace[]): number {
  const last = places.at(-1);
  if (last === undefined) return layout.sharedSize;
  return Math.max(layout.sharedSize, last.base + (layout.declarations[last.declaration]?.size ?? 0));
}
