/**
 * Forces a running section to make exactly the accesses of one logged event.
 *
 * Each read and write through a `ref` parameter comes here first. The script finds the next logged access to that
 * element, lets the mapping macro run, and compares the values. At the first deviation it records a `Mismatch` and
 * blocks the access, which ends the run as a false `await` would.
 *
 * Accesses to one element must come in the logged order. Different variables and elements may be accessed in any order.
 *
 * The script also tells the search why an event failed. A read of a wrong value *blames* the part of the state that it
 * read, because another order of the earlier events may change that part. A write of a wrong value blames nothing: the
 * section has computed it from reads that all matched. But a message that has matched only a digest may be the wrong one,
 * so its mailbox shares the blame for any failure.
 */
import { firstWhere } from '../../../compiler/internals.ts';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import { compare, elementAt, elementCount, sameValue } from '../../../runtime/tla/index.ts';
import type { Machine, Odometer, Reference } from '../../model/internals.ts';
import type { KnownDifference } from '../../config/assumptions.ts';
import type { BoundEvent, SharedAccess } from '../binding/bound-event.ts';
import { Digest, adoptingParameterOf, isLogged } from '../logs/log.ts';
import type { Mismatch } from './mismatch.ts';

/** One run of a section, with one combination of choices. */
interface Run {
  /** The choices that the log left open, outside the macros of logged accesses, such as `0,1,`. */
  path: string;
  /** The number of logged accesses that it made. */
  progress: number;
  /** The part whose contents ended it. */
  blamed: number | undefined;
}

/** Call `begin` for each event, and `beginRun` for each combination of choices. */
export class Script {
  /** The deviation that ended the current run, if any. */
  mismatch: Mismatch | undefined = undefined;
  /** The known differences that the current run has used. */
  known: KnownDifference[] = [];
  /** Undefined while initial values are computed whose reads are not in the log. Reads then pass unchecked. */
  private event: BoundEvent | undefined = undefined;
  private accesses: readonly SharedAccess[] = [];
  private isLenient = false;
  /** For each of `accesses`, true once the current run has made it. */
  private readonly isDone: boolean[] = [];
  /** The number of logged choices that the current run has used. */
  private choiceCount = 0;
  /** All runs of the current event. `run` is the last of them. */
  private runs: Run[] = [];
  private run: Run = { path: '', progress: 0, blamed: undefined };
  /** The parts from which some run has taken a message by its digest, or a copy that differs from the log. */
  private guessedParts: number[] = [];
  /** A mapping macro is running, possibly for a read that the log lacks. The log never has a macro's choices. */
  private isMapping = false;
  /** The logged access whose mapping macro is running. */
  private mapped: SharedAccess | undefined = undefined;
  /** The only alternatives of the macro's next choice that can match. */
  private narrowed: readonly number[] | undefined = undefined;

  /** A lenient script accepts known differences. */
  begin(event: BoundEvent | undefined, isLenient = false): void {
    this.event = event;
    this.accesses = event?.shared ?? [];
    this.isLenient = isLenient;
    this.runs = [];
    this.guessedParts = [];
  }

  beginRun(): void {
    this.run = { path: '', progress: 0, blamed: undefined };
    this.runs.push(this.run);
    this.choiceCount = 0;
    for (let at = 0; at < this.accesses.length; at += 1) this.isDone[at] = false;
    this.mismatch = undefined;
    this.known = [];
  }

  /** Records the error that ended the run. */
  failed(error: Error): void {
    this.run.blamed = this.mapped?.part;
    this.leaveMacro();
    this.mismatch = { kind: 'failure', error };
  }

  /**
   * The parts whose contents ruled the event out. An access is not to blame if another run got past it on the same
   * path: a macro that yields a wrong value with one choice and the right one with another is not the obstacle.
   */
  get blamed(): ReadonlySet<number> {
    const furthest = new Map<string, number>();
    for (const { path, progress } of this.runs)
      furthest.set(path, Math.max(progress, furthest.get(path) ?? 0));
    const parts = new Set(this.guessedParts);
    for (const { path, progress, blamed } of this.runs)
      if (
        blamed !== undefined &&
        !parts.has(blamed) &&
        ![...furthest].some(([other, most]) => most > progress && other.startsWith(path))
      )
        parts.add(blamed);
    return parts;
  }

  get progress(): number {
    return this.run.progress;
  }

  /** The logged access whose mapping macro is running. */
  get running(): SharedAccess | undefined {
    return this.mapped;
  }

  get isComplete(): boolean {
    return this.run.progress === this.accesses.length;
  }

  /** The first logged access that the run has not made. */
  get missing(): SharedAccess | undefined {
    return this.accesses.find((_, at) => this.isDone[at] === false);
  }

  /** Takes the logged choice if there is one, and otherwise the odometer's. */
  choose(ceiling: number, odometer: Odometer): number {
    const { narrowed } = this;
    this.narrowed = undefined;
    if (narrowed !== undefined) return narrowed[odometer.choose(narrowed.length)] as number;
    if (this.mapped !== undefined || this.event === undefined) return odometer.choose(ceiling);
    if (!this.isMapping) {
      const logged = this.event.logged.choices[this.choiceCount];
      this.choiceCount += 1;
      if (logged !== undefined && logged < ceiling) return logged;
    }
    const chosen = odometer.choose(ceiling);
    this.run.path += `${chosen},`;
    return chosen;
  }

  /**
   * Restricts the running macro's next choice from `set` to the logged value. Returns false if the set lacks it. See
   * macro-hooks.ts.
   */
  narrow(set: Value): boolean {
    if (this.mapped === undefined || this.isLenient) return true;
    const { value } = this.mapped;
    const size = elementCount(set);
    const candidates =
      value instanceof Digest
        ? Array.from({ length: size }, (_, at) => at)
        : [firstWhere(0, size, (at) => compare(elementAt(set, at), value) >= 0)];
    this.narrowed = candidates.filter((at) => at < size && isLogged(elementAt(set, at), value));
    return this.narrowed.length > 0;
  }

  /**
   * Returns the value that was read, or undefined to block the section. `hasEffects` is true if a read changes the
   * variable, as taking a message does.
   */
  read(
    machine: Machine,
    reference: Reference,
    variable: string,
    indices: readonly Value[],
    hasEffects: boolean,
  ): Value | undefined {
    if (this.event === undefined || this.event.isAssumed) return reference.read(machine, indices);
    const at = this.find(variable, indices);
    const access = this.accesses[at]?.kind === 'read' ? this.accesses[at] : undefined;
    if (access?.isInput === true) return this.done(at, access.value as Value);
    // A known difference may leave the variable alone, like a duplicate, or change it, like a corrupted message.
    if (this.isExcused(access) && hasEffects && machine.choices.choose(2) === 1)
      return this.done(at, this.excuse(access));
    this.enterMacro(access);
    const value = reference.read(machine, indices);
    this.leaveMacro();
    if (access === undefined) {
      // A program may skip a read whose value cannot matter.
      if (!hasEffects && value !== undefined) return value;
      this.mismatch = { kind: 'unlogged', access: { kind: 'read', variable, indices }, value };
      return undefined;
    }
    if (value !== undefined && isLogged(value, access.value)) {
      if (access.isMessage === true && access.value instanceof Digest) this.guessedParts.push(access.part);
      return this.done(at, value);
    }
    if (this.isExcused(access) && (value !== undefined || !hasEffects))
      return this.done(at, this.excuse(access));
    this.run.blamed = access.part;
    this.mismatch = { kind: 'value', access, found: value };
    return undefined;
  }

  /**
   * A lazy value has taken `value` from its copy of a variable. A program with a map of resources has no copy, and logs a
   * read. Another logged value is no mismatch yet, because a program with a copy may have read the element later.
   */
  noteReadOfCopy(variable: string, indices: readonly Value[], value: Value): void {
    const at = this.find(variable, indices);
    const access = this.accesses[at];
    if (access?.kind !== 'read') return;
    if (isLogged(value, access.value)) this.done(at, value);
    else this.guessedParts.push(access.part);
  }

  /** Returns false to block the section. */
  write(
    machine: Machine,
    reference: Reference,
    variable: string,
    indices: readonly Value[],
    value: Value,
    site: Site | undefined,
  ): boolean {
    if (this.event?.isAssumed === true)
      return !this.event.onlyReads && reference.write(machine, indices, value, site);
    const at = this.find(variable, indices);
    const access = this.accesses[at];
    if (access?.kind !== 'write') {
      this.mismatch = { kind: 'unlogged', access: { kind: 'write', variable, indices }, value };
      return false;
    }
    let written = value;
    if (!isLogged(value, access.value)) {
      if (!this.isExcused(access)) {
        this.mismatch = { kind: 'value', access, found: value };
        return false;
      }
      written = this.excuse(access);
    }
    this.enterMacro(access);
    const isWritten = reference.write(machine, indices, written, site);
    this.leaveMacro();
    if (isWritten) return this.done(at, true);
    this.run.blamed = access.part;
    this.mismatch = { kind: 'value', access, found: undefined };
    return false;
  }

  /**
   * The name under which the log has the next access to a variable that a tail call has left behind. After a restart, that
   * is not the variable's own name, and only the order of the accesses tells two such variables apart.
   */
  nameOfAdopted(variable: string): string {
    const next = this.accesses.find(
      (access, at) =>
        this.isDone[at] === false &&
        (access.variable === variable || adoptingParameterOf(access.variable) !== undefined),
    );
    return next?.variable ?? variable;
  }

  /** The index of the next logged access to an element, or -1 if there is none. */
  private find(variable: string, indices: readonly Value[]): number {
    return this.accesses.findIndex(
      (access, at) =>
        this.isDone[at] === false &&
        access.variable === variable &&
        access.indices.length === indices.length &&
        access.indices.every((index, position) => sameValue(index, indices[position] as Value)),
    );
  }

  /** Marks a logged access as made, and passes `result` on. */
  private done<T>(at: number, result: T): T {
    this.isDone[at] = true;
    this.run.progress += 1;
    return result;
  }

  /**
   * True if a known difference allows the logged value. A digest cannot be excused, since the spec needs the value
   * itself.
   */
  private isExcused(access: SharedAccess | undefined): access is ExcusedAccess {
    return this.isLenient && access?.known !== undefined && !(access.value instanceof Digest);
  }

  private excuse({ known, value }: ExcusedAccess): Value {
    this.known.push(known);
    return value;
  }

  private enterMacro(access: SharedAccess | undefined): void {
    this.isMapping = true;
    this.mapped = access;
  }

  private leaveMacro(): void {
    this.isMapping = false;
    this.mapped = undefined;
    this.narrowed = undefined;
  }
}

type ExcusedAccess = SharedAccess & { readonly known: KnownDifference; readonly value: Value };
