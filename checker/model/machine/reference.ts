import { resourceStates } from '../../../compiler/internals.ts';
import type { LoweredMappingMacro } from '../../../compiler/internals.ts';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import {
  TlaEvaluationError,
  TlaRecord,
  TlaTuple,
  applyFunction,
  domain,
  elements,
  except,
  fail,
  fieldOf,
  isFunctionLike,
  makeRecordFromObject,
  makeSet,
  sameValue,
  toTlaString,
} from '../../../runtime/tla/index.ts';
import { isTimer } from '../plan/timer-uses.ts';
import { isBuiltInMacro, isOutputChannel } from '../plan/built-in.ts';
import { staysUnsent } from './crash-history.ts';
import type { NamedValue } from './explanation.ts';
import type { RunningStep } from './running-step.ts';
import type { SlotTarget, Target } from './target.ts';
import { PartTarget } from './target.ts';

/**
 * The part of `Machine` that references use: the running step, and those who listen to its accesses. `Machine` documents
 * each member. A reference also passes the machine on to the generated code of a macro, which uses all of it.
 */
export interface ReferenceMachine extends RunningStep {
  readonly onAccess: AccessListener | undefined;
  readonly onMapped: ((access: MappedAccess) => (isDone: boolean) => void) | undefined;
  readonly onBlocked: ((variable: NamedValue) => void) | undefined;
  readonly commits: Map<string, () => void>;
  readonly bounds: Map<string, () => readonly [part: Target, bound: Value]> | undefined;
  readonly waits: WaitRecorder | undefined;
}

/** Called before a mapping macro runs. Its result is called with the value read or written, unless the macro blocks. */
export type AccessListener = (
  name: string,
  part: Target,
  reference: MappedReference,
  isWrite: boolean,
) => ((value: Value) => void) | undefined;

/** Follows the accesses of a step, to find the outcomes that its guards refuse. `Waits` implements and explains it. */
export interface WaitRecorder {
  readonly isDeciding: boolean;
  readonly detectors: { reading(state: Value, indices: readonly Value[]): boolean | undefined };
  watch(
    reference: MappedReference,
    indices: readonly Value[],
    part: Target,
    kind: 'read' | 'write',
  ): (value: Value) => void;
  noteBlockedMacro(): void;
}

/** The target of a ref parameter in a model. Reads see the step's earlier writes. */
export interface Reference {
  /** The name under which annotations know it, such as `ABroker.net`. */
  parameter?: string;
  /** The annotated parameters of procedures that have passed it on. */
  through?: readonly string[] | undefined;
  /** Returns undefined if the read blocks. */
  read(machine: ReferenceMachine, indices: readonly Value[]): Value | undefined;
  /** Returns false if the write blocks. A warning about an index outside the domain points to `site`. */
  write(machine: ReferenceMachine, indices: readonly Value[], value: Value, site?: Site): boolean;
  /** The value of the variable behind it. This is no access: it runs no mapping macro. */
  whole(machine: ReferenceMachine): Value;
}

/**
 * The argument for a procedure's annotated ref parameter that is passed on. It carries the parameter's name, because that
 * type still applies, also after a tail call.
 */
export function passedThrough(parameter: string, argument: Value): Value {
  const { target, through } = partsOfArgument(argument);
  return makeRecordFromObject({ target, through: makeSet([...through, parameter]) });
}

/** The same argument, for a variable that has moved. */
export function withTarget(argument: Value, target: TlaTuple): Value {
  return argument instanceof TlaTuple ? target : except(argument, 'target', target);
}

const direct: readonly string[] = [];

/** `target` is a name in the archetype, or the tuple of `Calls.frameReference`. */
export function partsOfArgument(argument: Value): {
  readonly target: Value;
  readonly through: readonly string[];
} {
  if (typeof argument !== 'object' || argument instanceof TlaTuple)
    return { target: argument, through: direct };
  return { target: fieldOf(argument, 'target'), through: elements(fieldOf(argument, 'through')).map(String) };
}

/** A variable that no mapping macro applies to. */
export class PlainReference implements Reference {
  private readonly target: Target;

  constructor(target: Target) {
    this.target = target;
  }

  read(machine: ReferenceMachine, indices: readonly Value[]): Value {
    return this.target.getAt(machine, indices);
  }

  write(machine: ReferenceMachine, indices: readonly Value[], value: Value, site?: Site): boolean {
    this.target.setAt(machine, indices, value, site);
    return true;
  }

  whole(machine: ReferenceMachine): Value {
    return this.target.get(machine);
  }
}

/** An operator of a mapping macro, applied to the target's value and to `argument`. */
type MacroOperator = (machine: ReferenceMachine, target: Pick<Target, 'get'>, argument?: Value) => Value;

/** The read and the write body of a mapping macro, and its operators. */
export type MappingBodies = readonly [
  read: (machine: ReferenceMachine, target: Target) => Value | undefined,
  write: (machine: ReferenceMachine, target: Target, value: Value) => boolean,
  commit: MacroOperator | undefined,
  restart: MacroOperator | undefined,
  validate: MacroOperator | undefined,
  fair: MacroOperator | undefined,
  unsent: MacroOperator | undefined,
  bound: MacroOperator | undefined,
  refused: MacroOperator | undefined,
];

/** A read or write that a mapping macro is about to make. */
export interface MappedAccess {
  readonly machine: ReferenceMachine;
  readonly macro: string;
  readonly slot: number;
  readonly indices: readonly Value[];
  /** `$variable`. */
  readonly target: Target;
  readonly isWrite: boolean;
}

/** A variable that is read and written by a mapping macro, at the indices of the access. */
export class MappedReference implements Reference {
  private readonly target: SlotTarget;
  readonly bodies: MappingBodies;
  /** The name of the variable in traces. */
  readonly name: string;
  /** The id of the process, if each process has a variable of this name. */
  private readonly owner: Value | undefined;
  readonly macro: string;
  /** The name of the macro, if it is from the module Resources and has `M_Refused`. */
  readonly builtIn: string | undefined;
  /** Most built-in macros need only the reads. */
  private readonly watchesWrites: boolean;
  /** See `staysUnsent`. */
  private readonly hasOwnQueue: boolean;

  constructor(
    target: SlotTarget,
    bodies: MappingBodies,
    name: string,
    owner: Value | undefined,
    definition: LoweredMappingMacro | undefined,
  ) {
    const macro = definition?.name ?? '';
    const isBuiltIn = isBuiltInMacro(definition);
    this.hasOwnQueue = isOutputChannel(definition);
    this.builtIn = isBuiltIn ? macro : undefined;
    this.watchesWrites = isBuiltIn
      ? macro === 'Crdt' || macro === 'Nested' || isTimer(macro)
      : bodies[8] !== undefined;
    this.macro = macro;
    this.target = target;
    this.bodies = bodies;
    this.name = name;
    this.owner = owner;
  }

  read(machine: ReferenceMachine, indices: readonly Value[]): Value | undefined {
    const part = this.part(machine, indices);
    const onDone = machine.onAccess?.(this.resourceAt(indices), part, this, false);
    this.noteDeciding(machine, indices);
    const onEnd = this.announce(machine, indices, part, false);
    let value: Value | undefined;
    try {
      const onRead = this.bodies[8] && machine.waits?.watch(this, indices, part, 'read');
      if (this.builtIn === 'FailureDetector')
        value = machine.waits?.detectors.reading(part.get(machine), indices);
      value ??= this.bodies[0](machine, part);
      if (value !== undefined) onRead?.(value);
    } catch (error) {
      this.rethrow(error, machine, indices);
    }
    onEnd?.(value !== undefined);
    if (value === undefined) this.noteBlocked(machine, indices);
    else onDone?.(value);
    return value;
  }

  write(machine: ReferenceMachine, indices: readonly Value[], value: Value, site?: Site): boolean {
    const part = this.part(machine, indices, site);
    const onDone = machine.onAccess?.(this.resourceAt(indices), part, this, true);
    // Reads of a built-in mailbox are never merged ahead of a write.
    if (this.builtIn === undefined) this.noteDeciding(machine, indices);
    const onEnd = this.announce(machine, indices, part, true);
    let isWritten: boolean;
    try {
      const onWritten = this.watchesWrites ? machine.waits?.watch(this, indices, part, 'write') : undefined;
      isWritten = this.send(machine, part, indices, value);
      if (isWritten) onWritten?.(value);
    } catch (error) {
      this.rethrow(error, machine, indices, site);
    }
    onEnd?.(isWritten);
    if (isWritten) onDone?.(value);
    else this.noteBlocked(machine, indices);
    return isWritten;
  }

  whole(machine: ReferenceMachine): Value {
    return this.target.get(machine);
  }

  get slot(): number {
    return this.target.slot;
  }

  /** Evaluates `M_Refused`, which the macro must have. */
  refused(machine: ReferenceMachine, value: Value, accesses: Value): Value {
    return this.bodies[8]?.(machine, { get: () => value }, accesses) as Value;
  }

  /** Uses `$variable` outside the macro. To a reduction, that is part of a read. */
  asReader<T>(machine: ReferenceMachine, indices: readonly Value[], use: (part: Target) => T): T {
    const part = new PartTarget(this.target, indices, undefined);
    const onEnd = this.announce(machine, indices, part, false);
    const result = use(part);
    onEnd?.(true);
    return result;
  }

  /** An access that may end a wait does not commute with others. A touch outside the macro tells a reduction so. */
  private noteDeciding(machine: ReferenceMachine, indices: readonly Value[]): void {
    if (machine.onTouch !== undefined && machine.waits?.isDeciding === true)
      machine.onTouch(machine.base, this.slot, indices[0]);
  }

  /** True if the macro has a bound, and its variable is in one of `slots`. */
  hasBoundIn(slots: readonly number[]): boolean {
    return this.bodies[7] !== undefined && slots.includes(this.target.slot);
  }

  private announce(
    machine: ReferenceMachine,
    indices: readonly Value[],
    target: Target,
    isWrite: boolean,
  ): ((isDone: boolean) => void) | undefined {
    return machine.onMapped?.({
      machine,
      macro: this.macro,
      slot: this.target.slot,
      indices,
      target,
      isWrite,
    });
  }

  /** A built-in macro fails deep inside its module if the index is wrong, or the initial value of its variable. */
  private rethrow(error: unknown, machine: ReferenceMachine, indices: readonly Value[], site?: Site): never {
    const [field, initial] = resourceStates[this.macro] ?? [];
    if (field === undefined || !(error instanceof TlaEvaluationError)) throw error;
    const refuse = (problem: string, values: readonly Value[]): never =>
      fail('not-in-domain', `${problem}\n  Initialise ${this.name} with ${initial}.`, values, site);
    let value = this.whole(machine);
    for (const [depth, index] of indices.entries()) {
      const name = this.nameAt(indices.slice(0, depth));
      const part = isFunctionLike(value) ? value.get(index) : undefined;
      if (part === undefined && hasStates(value, indices.length - depth, field))
        fail(
          'not-in-domain',
          `${name} has no ${this.macro} for {0}, but only for {1}.\n  Correct the id, or add it to the initial value of ${this.name}.`,
          [index, domain(value)],
          site,
        );
      value = part ?? refuse(`${name} is {0}, which has no ${this.macro} for {1}.`, [value, index]);
    }
    if (hasStates(value, 0, field)) throw error;
    return refuse(`${this.nameAt(indices)} is {0}, which ${this.macro} cannot use.`, [value]);
  }

  /** A write blocks or fails in the same cases, whether or not a crash will lose it. */
  private send(machine: ReferenceMachine, part: Target, indices: readonly Value[], value: Value): boolean {
    const { bodies } = this;
    const { historySlot } = machine.layout;
    const unsent = bodies[6];
    if (unsent === undefined || historySlot === undefined) return bodies[1](machine, part, value);
    const before = part.get(machine);
    if (!bodies[1](machine, part, value)) return false;
    if (staysUnsent(machine, historySlot, this.name, this.withOwner(indices), this.hasOwnQueue))
      part.set(machine, unsent(machine, { get: () => before }, value));
    return true;
  }

  /** Reports `$variable` to the listener, if any, when the macro blocks. */
  private noteBlocked(machine: ReferenceMachine, indices: readonly Value[]): void {
    machine.waits?.noteBlockedMacro();
    if (machine.onBlocked === undefined) return;
    machine.onBlocked({ name: this.nameAt(indices), value: this.target.getAt(machine, indices) });
  }

  /** The accessed part. If the macro has a commit operator, the step will end by applying it to that part, once. */
  private part(machine: ReferenceMachine, indices: readonly Value[], site?: Site): Target {
    const part = indices.length === 0 ? this.target : new PartTarget(this.target, indices, site);
    const { 2: commit, 7: bound } = this.bodies;
    if (bound !== undefined) machine.bounds?.set(this.nameAt(indices), () => [part, bound(machine, part)]);
    if (commit !== undefined)
      machine.commits.set(this.nameAt(indices), () => {
        part.set(machine, commit(machine, part));
      });
    return part;
  }

  /** Tells the resources of all processes apart: `timer[2]` is the timer of process 2. */
  private resourceAt(indices: readonly Value[]): string {
    return this.nameAt(this.withOwner(indices));
  }

  private withOwner(indices: readonly Value[]): readonly Value[] {
    return this.owner === undefined ? indices : [this.owner, ...indices];
  }

  private nameAt(indices: readonly Value[]): string {
    return this.name + indices.map((value) => `[${toTlaString(value)}]`).join('');
  }
}

/** A mapped variable, or the element of it that `indices` select. */
export interface MappedElement {
  readonly reference: MappedReference;
  readonly indices: readonly Value[];
}

/** True if the two are the same, or one lies inside the other, as `net[1]` lies inside `net`. */
export function overlaps(one: MappedElement, other: MappedElement): boolean {
  return (
    one.reference.slot === other.reference.slot &&
    one.indices.every((index, at) => sameValue(index, other.indices[at] ?? index))
  );
}

/** True if `value` has the state of a built-in macro after `depth` indices: a record with `field`, or else a sequence. */
function hasStates(value: Value, depth: number, field: string): boolean {
  if (depth === 0)
    return value instanceof TlaRecord
      ? value.get(field) !== undefined
      : field === '' && value instanceof TlaTuple;
  if (!isFunctionLike(value)) return false;
  const [index] = elements(domain(value));
  return index !== undefined && hasStates(applyFunction(value, index), depth - 1, field);
}
