/**
 * Keeps an archetype from taking an input that it would fail on. The launcher uses this for the lines that it reads.
 *
 * An archetype may take an input in one step, and fail on it in a later one:
 *
 *     take: c := api;
 *     add:  total := total + c.request.amount;
 *
 * Once `take` has committed, nothing can give the input back, and a durable archetype fails at `add` after every
 * restart. So before `take` commits, the context runs the following steps on a copy of its variables. If one fails,
 * `take` is undone like a vetoed section, and the input is refused. No log or store ever has it.
 *
 * The look-ahead must never invent a failure. So its steps are a behaviour of the spec in which no other process moves.
 * It stops where it would have to guess: at a read of a message, and at a write that may wait, such as one to a full
 * channel. It also takes only one choice of several. It can therefore miss a failure.
 */
import { unlessItWritesFiles, withoutOutput, withoutWarnings } from '../../tla/hooks.ts';
import { toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { afterReturnFrom, calledBy, copyOf, inPlaceOf, valuesIn } from '../evaluation/activations.ts';
import { BLOCKED, DONE } from '../archetype.ts';
import type { ArchetypeInterface, Frame, MPCalArchetype, MPCalCriticalSection } from '../archetype.ts';
import { ArchetypeError } from '../errors.ts';
import { resourceBehind } from '../recording/named-resource.ts';
import type { Resource } from '../resource.ts';
import { blockedRead, DryRun } from './dry-run.ts';
import { FrameVariable, frameVariable } from '../contract/variable-resource.ts';

/** A resource as the look-ahead sees it. The look-ahead writes to none. */
export interface ResourceView {
  /** The name of the variable behind the resource. Two parameters with the same name see each other's writes. */
  readonly name: string;
  /**
   * - A `variable` takes any write at once, and gives back what was written.
   * - A `state`, such as a clock, can only be read.
   * - A `sink`, such as an output channel, can only be written, and never makes the spec wait.
   * - An `opaque` resource, such as a mailbox, ends the look-ahead, because nothing is known of it.
   */
  readonly kind: 'variable' | 'state' | 'sink' | 'opaque';
  /** Throws the error with which the resource would fail the write of this value, such as a reply of the wrong type. */
  readonly checkWrite?: ((value: Value) => void) | undefined;
}

/** The launcher's side of the look-ahead. It knows which resources deliver inputs, and can discard those. */
export interface InputScreen {
  /** True if the current attempt has taken an input. */
  hasTakenInput(): boolean;
  viewOf(resource: Resource): ResourceView;
  /**
   * Discards the inputs that the current attempt has taken. Returns false if they cannot be the cause of the failure.
   */
  refuse(failure: ArchetypeError): boolean;
}

/** An attempt whose body has returned, and which has not yet committed. */
export interface FinishedAttempt {
  readonly label: number;
  readonly nextLabel: number;
  readonly nextFrame: Frame;
  readonly touched: readonly Resource[];
  /** See `Attempt.evaluation`. */
  readonly evaluation: number;
}

/** Ends a loop that spins until another process or the clock has moved. */
const mostAttempts = 1000;

/** The failure that follows the attempt, if the look-ahead finds one. */
export function failureAfter(
  context: ArchetypeInterface & { readonly archetype: MPCalArchetype },
  attempt: FinishedAttempt,
  screen: InputScreen,
): ArchetypeError | undefined {
  if (attempt.nextLabel === DONE) return undefined;
  const lookAhead = new LookAhead(context, attempt, screen);
  try {
    const run = (): ArchetypeError | undefined => lookAhead.run(context.archetype.jumpTable);
    return unlessItWritesFiles(() => withoutOutput(() => withoutWarnings(run)));
  } finally {
    lookAhead.release();
  }
}

/** The writes to one variable. */
interface Writes {
  /** The number of indices of each. The look-ahead ends at an access with another number. */
  readonly arity: number;
  readonly values: Map<string, Value>;
}

class LookAhead extends DryRun {
  /** That of the context's attempt. A clock therefore gives the same reading, and does not forget it. */
  readonly evaluation: number;
  private readonly start: FinishedAttempt;
  private readonly screen: InputScreen;
  /**
   * Maps each of the context's frames, which must not change, to its copy. A frame that the look-ahead has created maps
   * to itself.
   */
  private readonly copies = new Map<Frame, Frame>();
  /** The writes so far, by the name of their variable. They never reach a resource. */
  private readonly writes = new Map<string, Writes>();
  private frame: Frame;
  private nextFrame: Frame;
  private attempts = 0;
  /** True if an attempt at the current section has written. */
  private hasWritten = false;

  constructor(context: ArchetypeInterface, start: FinishedAttempt, screen: InputScreen) {
    super(context);
    this.start = start;
    this.evaluation = start.evaluation;
    this.screen = screen;
    this.frame = this.copyStack(start.nextFrame);
    this.nextFrame = this.frame;
    for (const resource of start.touched)
      if (resource instanceof FrameVariable) this.variablesOf(resource)[resource.field] = resource.current;
  }

  /**
   * Runs until the label that took the input comes up for the second time. A server may only queue the input in its
   * first round, and use it in the next.
   */
  run(sections: readonly MPCalCriticalSection[]): ArchetypeError | undefined {
    let label = this.start.nextLabel;
    let rounds = 0;
    while (label !== DONE && label !== BLOCKED) {
      if (label === this.start.label) rounds += 1;
      if (rounds === 2) break;
      const section = sections[label] as MPCalCriticalSection;
      try {
        label = this.step(section, label);
      } catch (error) {
        return new ArchetypeError(section.name, this.self, error);
      }
    }
    return undefined;
  }

  /** Aborts the look-ahead's reads, except on resources that the context's own attempt has touched and still needs. */
  release(): void {
    for (const resource of this.touched)
      if (resource.owner === undefined && !this.start.touched.includes(resource)) resource.abort();
  }

  readPath(reference: Resource, indices: readonly Value[]): Value | undefined {
    const resource = resourceBehind(reference);
    if (resource instanceof FrameVariable)
      return indices.length === 0 ? this.variablesOf(resource)[resource.field] : undefined;
    const { name, kind } = this.screen.viewOf(resource);
    if (kind !== 'variable' && kind !== 'state') return undefined;
    const writes = this.writes.get(name);
    if (writes !== undefined && writes.arity !== indices.length) return undefined;
    return writes?.values.get(keyOf(indices)) ?? this.readFrom(resource, indices);
  }

  writePath(reference: Resource, indices: readonly Value[], value: Value): boolean {
    const resource = resourceBehind(reference);
    this.hasWritten = true;
    if (resource instanceof FrameVariable) {
      if (indices.length === 0) this.variablesOf(resource)[resource.field] = value;
      return indices.length === 0;
    }
    const { name, kind, checkWrite } = this.screen.viewOf(resource);
    checkWrite?.(value);
    if (kind !== 'variable') return kind === 'sink';
    const writes = this.writes.get(name) ?? { arity: indices.length, values: new Map() };
    if (writes.arity !== indices.length) return false;
    if (this.hasElement(resource, indices)) writes.values.set(keyOf(indices), value);
    this.writes.set(name, writes);
    return true;
  }

  localRef(frame: Frame, name: string): Resource {
    this.copies.set(frame, frame);
    return frameVariable(frame, name);
  }

  call(callee: Frame, entry: number, returnLabel: number): number {
    this.nextFrame = calledBy(this.frame, callee, returnLabel);
    return entry;
  }

  tailCall(callee: Frame, entry: number): number {
    this.nextFrame = inPlaceOf(this.frame, callee);
    return entry;
  }

  return(): number {
    this.nextFrame = afterReturnFrom(this.frame);
    return this.frame.returnLabel;
  }

  /** Takes the first choice that is not blocked. Returns the next label, or BLOCKED if the look-ahead ends here. */
  private step(section: MPCalCriticalSection, label: number): number {
    const saved = copyOf(this.frame);
    this.chooser.beginEvaluation(label);
    this.hasWritten = false;
    while (this.attempts < mostAttempts) {
      const next = this.attempt(section);
      if (next !== BLOCKED) {
        this.frame = this.nextFrame;
        return next;
      }
      // Another choice would need the writes of the blocked attempt undone, and there is no record for that.
      if ((this.hasWritten as boolean) || !this.chooser.advance()) break;
      Object.assign(this.frame, saved);
    }
    return BLOCKED;
  }

  private attempt(section: MPCalCriticalSection): number {
    this.attempts += 1;
    this.nextFrame = this.frame;
    this.chooser.beginAttempt();
    try {
      return section.body(this, this.frame as never);
    } catch (error) {
      if (error === blockedRead) return BLOCKED;
      throw error;
    }
  }

  private copyStack(top: Frame): Frame {
    const copy = this.ownFrameFor(top);
    for (let frame = copy; frame.caller !== undefined; frame = frame.caller)
      frame.caller = this.ownFrameFor(frame.caller);
    return copy;
  }

  private ownFrameFor(frame: Frame): Frame {
    const copy = this.copies.get(frame) ?? copyOf(frame);
    this.copies.set(frame, copy);
    return copy;
  }

  /** The variables among which a procedure's `ref` parameter has its value. */
  private variablesOf({ frame }: FrameVariable): Record<string, Value> {
    return valuesIn(this.ownFrameFor(frame));
  }

  /** False if the variable has no such element. In TLA+, a write to it then changes nothing. */
  private hasElement(resource: Resource, indices: readonly Value[]): boolean {
    try {
      this.readFrom(resource, indices);
      return true;
    } catch {
      return false;
    }
  }
}

function keyOf(indices: readonly Value[]): string {
  return indices.map((index) => toTlaString(index)).join();
}
