/**
 * `Machine` hands the accesses of generated code to references, targets and the call stack, and those work on its state in
 * turn. They see only this part of it, so each of them can be read without machine.ts.
 */
import type { ModelLayout } from '../../../compiler/internals.ts';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import type { Odometer } from './odometer.ts';

/** The step that a process is taking. `Machine` is the only implementation. */
export interface RunningStep {
  readonly layout: ModelLayout;
  /** The successor, with the step's writes so far. */
  readonly next: Value[];
  /** The first slot of the process. */
  readonly base: number;
  readonly self: Value;
  readonly choices: Odometer;
  /** Whoever reads or writes a slot through a reference must call this. `key` is the element, if only one is accessed. */
  readonly onTouch: ((base: number, slot: number, key: Value | undefined) => void) | undefined;
  /** The element at `key` in a slot of `next`. */
  part(slot: number, key: Value): Value;
  /** Writes into a slot of `next`, at a path of nested indices. */
  setPath(slot: number, path: readonly Value[], value: Value, site: Site | undefined): void;
}
