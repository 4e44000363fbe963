import type { ModelLayout, ModelVariable } from '../../../compiler/internals.ts';
import { isSlotBeside, slotOf } from '../../../compiler/internals.ts';
import { BLOCKED, DONE } from '../../../runtime/kernel/index.ts';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import {
  TlaEvaluationError,
  TlaTuple,
  applyFunction,
  asEvaluationError,
  compare,
  elementAt,
  elementCount,
  except,
  exceptPath,
  hashOf,
  makeFunctionFromEntries,
  makeTupleFrom,
  sameValue,
  toTlaString,
} from '../../../runtime/tla/index.ts';
import { underSwitch } from '../../../runtime/tla/state-switches.ts';
import type { Branches } from '../branches.ts';
import { RAN, withBranch } from '../branches.ts';
import { addLateRead } from '../late-read-places.ts';
import type { LateReadPlaces } from '../late-read-places.ts';
import { placeOfSite } from '../sites.ts';
import type { PartialState } from './next-state.ts';
import { Actions } from './actions.ts';
import type { ActionMachine, AlgorithmSteps } from './actions.ts';
import { Calls } from './calls.ts';
import { Prefixes } from './prefixes.ts';
import { Odometer } from './odometer.ts';
import type { NamedValue } from './explanation.ts';
import type { MappedAccess, Reference, AccessListener, WaitRecorder } from './reference.ts';
import type { Runtime } from './runtime.ts';
import type { Target } from './target.ts';
import { partsOfArgument, passedThrough } from './reference.ts';
import { TypeChecks } from './type-checks.ts';
import type { TypeSets, TypeCheckMachine } from './type-checks.ts';

/** A per-process variable: its owners in canonical order, and their slots. */
export interface OwnedVariable {
  readonly keys: readonly Value[];
  readonly slots: readonly number[];
  readonly slotOfKey: ReadonlyMap<Value, number>;
}

/** The identity and first slot of a process. */
export interface ProcessPlace {
  readonly declaration: number;
  readonly base: number;
  readonly self: Value | undefined;
}

/** The parts of a compiled spec that all its machines share. */
export interface MachineSpec {
  readonly layout: ModelLayout;
  readonly constants: readonly Value[];
  readonly runtime: Runtime;
  /** Receives the late reads of its machines. Absent if no report needs them. */
  readonly lateReads?: LateReadPlaces;
}

/** Code that puts initial values into `machine.next`. */
export type Initialisation = (machine: Machine) => void;

/** Signals a choice of an initial value from an empty set. This path has no initial state. */
export const noInitialState: unique symbol = Symbol('no initial state');

/** The result of a section when the machine has already set `pc`. */
export const MOVED = -3;

/** The initial values of a procedure's locals belong to the step that calls it. So that step blocks if one of them does. */
function movedUnlessBlocked(call: () => void): number {
  try {
    call();
    return MOVED;
  } catch (error) {
    if (error === noInitialState) return BLOCKED;
    throw error;
  }
}

/**
 * The `iface` of generated code: two states, the constants and the running process. `state` is the source of a step, or
 * the state of a predicate. `next` is the successor.
 *
 * Its helpers do not import it. Each declares the part that it needs, as `RunningStep` and `ActionMachine` do.
 */
export class Machine implements ActionMachine, TypeCheckMachine {
  state: readonly Value[] = [];
  next: Value[] = [];
  /** The number of primes around the current expression. */
  primes = 0;
  base = 0;
  self: Value = false;
  /** The targets of the process's ref parameters, by position and by the name that is passed to procedures. */
  references: readonly (Reference | undefined)[] = [];
  referencesByName: ReadonlyMap<Value, Reference> = new Map();
  readonly prefixes = new Prefixes();
  readonly choices = new Odometer();
  /** Enumerates the successors of actions. */
  readonly actions: Actions;
  readonly constants: readonly Value[];
  /** Values of names that a formula's quantifiers bind. */
  bound: readonly Value[] = [];
  /** The choices that the current run of a section has recorded. */
  noted: { readonly number: number; readonly value: Value }[] = [];
  /** The branches of the current run of a section. Its bits begin at `firstBranch`. */
  branches: Branches = RAN;
  firstBranch = 0;
  /** Called before a mapping macro runs. Its result is called with the value read or written, unless the macro blocks. */
  onAccess: AccessListener | undefined;
  /** Called when the process whose slots start at `base` reads or writes a slot, or an element, through a reference. */
  onTouch: ((base: number, slot: number, key: Value | undefined) => void) | undefined;
  /** Says to which access the next touches belong. Its result is called when the macro has ended or blocked. */
  onMapped: ((access: MappedAccess) => (isDone: boolean) => void) | undefined;
  /** Called when a section blocks, with the values that the condition reads. */
  onWait: ((number: number, values: readonly unknown[]) => void) | undefined;
  /** Called after `onWait` if a mapping macro blocked, with the mapped variable or element. */
  onBlocked: ((variable: NamedValue) => void) | undefined;
  /** Called last if a read or a write blocked, with its number among the program's refusals. */
  onRefusal: ((number: number) => void) | undefined;
  /** The commit operators of the mapped variables and elements that the current run of a section has accessed. */
  readonly commits = new Map<string, () => void>();
  /** If set, it collects the accessed variables and elements whose macro has a bound. Each function evaluates that. */
  bounds: Map<string, () => readonly [part: Target, bound: Value]> | undefined;
  /** Follows the accesses of the step that is being taken, if it may have waits. */
  waits: WaitRecorder | undefined;
  /** Values of constant definitions. Machines that run the same program may share it. */
  memo: (Value | undefined)[] = [];
  /** The identities of all processes. */
  procSet: Value = false;
  readonly layout: ModelLayout;
  private readonly runtime: Runtime;
  private readonly lateReads: LateReadPlaces | undefined;
  private readonly calls: Calls;
  private readonly oracle: () => AlgorithmSteps;
  private checks: TypeChecks | undefined;
  private labels: readonly string[] = [];
  private initCalled: readonly Initialisation[] = [];
  private owned: readonly (OwnedVariable | undefined)[] = [];

  /** `oracle` lazily creates the evaluator of the names that pcal.trans defines. */
  constructor({ layout, constants, runtime, lateReads }: MachineSpec, oracle: () => AlgorithmSteps) {
    this.runtime = runtime;
    this.lateReads = lateReads;
    this.layout = layout;
    this.oracle = oracle;
    this.calls = new Calls(layout, (procedure) => this.initCalled[procedure]?.(this));
    this.constants = constants;
    this.actions = new Actions(this, layout, oracle);
  }

  /** Links the sections of a program. `labels` are in section order. */
  load(labels: readonly string[], initCalled: readonly Initialisation[]): void {
    this.labels = labels;
    this.initCalled = initCalled;
  }

  /** Sets the processes. Call it before reading per-process variables. */
  populate(processes: readonly ProcessPlace[], procSet: Value): void {
    this.procSet = procSet;
    this.owned = this.layout.variables.map((variable) => ownedVariable(variable, processes));
  }

  // --- state queries ---

  /** Evaluates code on a state or a step. Throws TlaEvaluationError for errors in the spec. */
  evaluate<T>(code: (machine: Machine) => T, state: readonly Value[], next: readonly Value[]): T {
    const { state: stateBefore, next: nextBefore } = this;
    this.state = state;
    this.next = next as Value[];
    try {
      return code(this);
    } catch (error) {
      throw asEvaluationError(error);
    } finally {
      this.state = stateBefore;
      this.next = nextBefore;
    }
  }

  /** A per-process variable as formulas see it: a function of process identities. */
  whole(variable: number): Value {
    return this.functionIn(this.state, variable);
  }

  wholeNext(variable: number): Value {
    return this.functionIn(this.next, variable);
  }

  /** The value of a per-process variable for one process. */
  at(variable: number, key: Value, site?: Site): Value {
    return this.elementIn(this.state, variable, key, site);
  }

  atNext(variable: number, key: Value, site?: Site): Value {
    return this.elementIn(this.next, variable, key, site);
  }

  /** All variables of the algorithm, in the order pcal.trans declares them. */
  vars(): Value {
    const ofAlgorithm = this.layout.variables.filter(({ isBeside }) => !isBeside);
    return makeTupleFrom(ofAlgorithm.map((variable) => this.variableIn(this.state, variable)));
  }

  /** The value of a slot, also in a state that an action is still building. */
  slotIn(state: PartialState, slot: number, site?: Site): Value {
    return state[slot] ?? this.actions.resolve(state, slot, site);
  }

  variableIn(state: readonly Value[], variable: ModelVariable): Value {
    return variable.place.kind === 'shared'
      ? this.slotIn(state, variable.place.slot)
      : this.functionIn(state, variable.index);
  }

  private functionIn(state: readonly Value[], variable: number): Value {
    const { keys, slots } = this.owners(variable);
    const values = slots.map((slot) => this.slotIn(state, slot));
    if (keys.every((key, position) => key === position + 1)) return makeTupleFrom(values);
    return makeFunctionFromEntries(keys.map((key, position) => [key, values[position] as Value] as const));
  }

  private elementIn(state: readonly Value[], variable: number, key: Value, site: Site | undefined): Value {
    const slot = this.owners(variable).slotOfKey.get(keyFor(key));
    if (slot !== undefined) return state[slot] ?? this.actions.resolve(state, slot, site);
    return applyFunction(this.functionIn(state, variable), key, site);
  }

  /** The owners and slots of a per-process variable. Undefined for a shared one. */
  ownersOf(variable: ModelVariable): OwnedVariable | undefined {
    return variable.place.kind === 'shared' ? undefined : this.owners(variable.index);
  }

  private owners(variable: number): OwnedVariable {
    const owned = this.owned[variable];
    if (owned === undefined) throw new Error('model: nobody has this variable yet');
    return owned;
  }

  // --- step queries ---

  /** The value of an expression in the second state. */
  primed(evaluate: () => Value): Value {
    const { state, next } = this;
    this.state = next;
    this.primes += 1;
    try {
      return underSwitch(
        // Lazy parts would otherwise be evaluated in the first state.
        () => this.computed(evaluate()),
        (outside) => this.unprimed(outside, state, next),
      );
    } finally {
      this.primes -= 1;
      this.state = state;
    }
  }

  /** Evaluates outside the innermost prime, where the states are these. */
  private unprimed<T>(code: () => T, state: readonly Value[], next: readonly Value[]): T {
    this.primes -= 1;
    try {
      return this.evaluate(code, state, next);
    } finally {
      this.primes += 1;
    }
  }

  isSame(evaluate: () => Value): boolean {
    const before = evaluate();
    force(before);
    return sameValue(before, this.primed(evaluate));
  }

  /** Forces the lazy parts of a value and returns it. */
  computed(value: Value): Value {
    force(value);
    return value;
  }

  /** Computes the lazy parts of a next value now. Later they would read other states. */
  finish(value: Value): void {
    force(value);
  }

  isUnchanged(variable: number, site?: Site): boolean {
    const { place } = this.layout.variables[variable] as ModelVariable;
    if (place.kind === 'shared') return this.isSlotUnchanged(place.slot, site);
    return this.owners(variable).slots.every((slot) => this.isSlotUnchanged(slot, site));
  }

  /** Compares only the variables of the algorithm. */
  nothingChanged(): boolean {
    const { state, layout } = this;
    for (let slot = 0; slot < state.length; slot += 1)
      if (!isSlotBeside(layout, slot) && !this.isSlotUnchanged(slot)) return false;
    return true;
  }

  private isSlotUnchanged(slot: number, site?: Site): boolean {
    const before = this.slotIn(this.state, slot, site);
    const after = this.slotIn(this.next, slot, site);
    return before === after || (typeof before === 'object' && sameValue(before, after));
  }

  /** True if the step satisfies the formula that pcal.trans calls `name`. */
  isStep(name: string, self?: Value): boolean {
    return this.oracle().holds(
      name,
      self,
      this.actions.filled(this.state),
      name === 'Init' ? [] : this.actions.filled(this.next),
    );
  }

  // --- parts of variables ---

  /** The element at `key` in a slot, including the step's writes so far. */
  part(slot: number, key: Value): Value {
    return applyFunction(this.next[slot] as Value, key);
  }

  /** Writes into the value of a slot at a path of nested indices. */
  setPath(slot: number, path: readonly Value[], value: Value, site: Site | undefined): void {
    const old = this.next[slot] as Value;
    const [only] = path;
    this.next[slot] =
      path.length === 1 && only !== undefined
        ? except(old, only, value, site)
        : exceptPath(old, path, () => value, site);
  }

  // --- references ---

  /** Generated code accesses annotated parameters through these. */
  typeChecks(code: TypeSets): TypeChecks {
    return this.checks?.code === code ? this.checks : (this.checks = new TypeChecks(this, code));
  }

  read(reference: Reference): Value | undefined {
    return reference.read(this, []);
  }

  readAt(reference: Reference, index: Value): Value | undefined {
    return reference.read(this, [index]);
  }

  readPath(reference: Reference, indices: readonly Value[]): Value | undefined {
    return reference.read(this, indices);
  }

  write(reference: Reference, value: Value): boolean {
    return reference.write(this, [], value);
  }

  writeAt(reference: Reference, index: Value, value: Value, site?: Site): boolean {
    return reference.write(this, [index], value, site);
  }

  writePath(reference: Reference, indices: readonly Value[], value: Value, site?: Site): boolean {
    return reference.write(this, indices, value, site);
  }

  /**
   * A read inside an expression. In an initial value, a mapping macro that blocks means that there is no initial state,
   * or that the call of a procedure blocks.
   * Elsewhere the variable is unmapped and indexed by a bound name, so the read cannot block.
   */
  readNested(reference: Reference, indices: readonly Value[]): Value {
    const value = reference.read(this, indices);
    if (value === undefined) throw noInitialState;
    return value;
  }

  /** Called by lazy values. See runtime/tla/late-reads.ts. */
  noteLateRead(at: Site, hasCopy: boolean): void {
    if (this.lateReads !== undefined) addLateRead(this.lateReads, placeOfSite(at), hasCopy);
  }

  passedThrough(parameter: string, argument: Value): Value {
    return passedThrough(parameter, argument);
  }

  /** The argument passed for a procedure's ref parameter. */
  private argumentFor(variable: number): Value {
    return this.next[slotOf(this.layout.variables[variable] as ModelVariable, this.base)] as Value;
  }

  /** The target of a procedure's ref parameter. */
  reference(variable: number): Reference {
    const { target, through } = partsOfArgument(this.argumentFor(variable));
    const found = this.referenceTo(target);
    return through.length === 0 ? found : Object.assign(Object.create(found) as Reference, { through });
  }

  protected referenceTo(value: Value): Reference {
    const known = this.referencesByName.get(value);
    if (known !== undefined) return known;
    if (value instanceof TlaTuple) return this.calls.frameVariable(value, this.layout);
    const message = `A process passes the global variable ${String(value)} by ref, which the checker cannot follow. Let the procedure use that variable by its name.`;
    throw new TlaEvaluationError('unknown-variable', message, []);
  }

  frameReference(variable: number, procedure: number): Value {
    return this.calls.frameReference(this, variable, procedure);
  }

  // --- calls ---

  call(procedure: number, args: readonly Value[], returnTo: number): number {
    const label = returnTo === DONE ? 'Done' : (this.labels[returnTo] as string);
    return movedUnlessBlocked(() => this.calls.call(this, procedure, args, label));
  }

  tailCall(procedure: number, args: readonly Value[]): number {
    return movedUnlessBlocked(() => this.calls.tailCall(this, procedure, args));
  }

  return(): number {
    this.calls.return(this);
    return MOVED;
  }

  // --- choices ---

  choose(_site: number, ceiling: number): number {
    return this.choices.choose(ceiling);
  }

  /** `first` is the number of the statement's first branch. */
  noteBranch(first: number, position: number): number {
    this.branches = withBranch(this.branches, this.firstBranch + first + position);
    return position;
  }

  noteCondition(first: number, holds: boolean): boolean {
    return this.noteBranch(first, holds ? 0 : 1) === 0;
  }

  /** Recording code calls this with the outcome of choice `number`. */
  noteChoice<T extends Value>(number: number, value: T): T {
    this.noted.push({ number, value });
    return value;
  }

  /** Recording code calls this when it blocks at wait `number`. */
  noteWait(number: number, values: readonly unknown[]): void {
    this.onWait?.(number, values);
  }

  noteRefusal(number: number): void {
    this.onRefusal?.(number);
  }

  chooseInitial(set: Value, site: Site): Value {
    const count = elementCount(set, site);
    if (count === 0) throw noInitialState;
    return elementAt(set, this.choices.choose(count), site);
  }

  print(value: Value): void {
    this.runtime.printValue(value);
  }
}

/** Evaluates the lazy parts of a value. */
export function force(value: Value): void {
  if (typeof value === 'object') hashOf(value);
}

/** A Map key that is identical for equal identities. */
function keyFor(key: Value): Value {
  return typeof key === 'object' && key.kind !== 0 ? `\u0000${toTlaString(key)}` : key;
}

/** The processes that own a per-process variable, each with its slot. */
export function ownersAmong(
  { owners, place }: ModelVariable,
  processes: readonly ProcessPlace[],
): readonly { readonly process: number; readonly self: Value | undefined; readonly slot: number }[] {
  if (place.kind === 'shared') return [];
  return processes.flatMap(({ declaration, base, self }, process) =>
    owners?.includes(declaration) === true ? [{ process, self, slot: base + place.offset }] : [],
  );
}

function ownedVariable(
  variable: ModelVariable,
  processes: readonly ProcessPlace[],
): OwnedVariable | undefined {
  if (variable.owners === undefined || variable.place.kind === 'shared') return undefined;
  const entries = ownersAmong(variable, processes)
    .map(({ self, slot }) => ({ key: self as Value, slot }))
    .sort((a, b) => compare(a.key, b.key));
  return {
    keys: entries.map(({ key }) => key),
    slots: entries.map(({ slot }) => slot),
    slotOfKey: new Map(entries.map(({ key, slot }) => [keyFor(key), slot])),
  };
}
