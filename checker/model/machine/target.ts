/**
 * The places that a reference can stand for: a slot, an element inside a slot, or a variable in a stack frame (calls.ts).
 * A target runs no mapping macro. It is the `$variable` on which a macro works.
 */
import type { Site, Value } from '../../../runtime/tla/index.ts';
import { applyFunction, except, exceptPath } from '../../../runtime/tla/index.ts';
import type { RunningStep } from './running-step.ts';

/** A location that can be read and written, as a whole or at nested indices. */
export interface Target {
  get(machine: RunningStep): Value;
  set(machine: RunningStep, value: Value): void;
  getAt(machine: RunningStep, indices: readonly Value[]): Value;
  setAt(machine: RunningStep, indices: readonly Value[], value: Value, site?: Site): void;
}

/** A whole variable in a fixed slot. */
export class SlotTarget implements Target {
  readonly slot: number;

  constructor(slot: number) {
    this.slot = slot;
  }

  get(machine: RunningStep): Value {
    machine.onTouch?.(machine.base, this.slot, undefined);
    return machine.next[this.slot] as Value;
  }

  set(machine: RunningStep, value: Value): void {
    machine.onTouch?.(machine.base, this.slot, undefined);
    machine.next[this.slot] = value;
  }

  getAt(machine: RunningStep, indices: readonly Value[]): Value {
    const [first] = indices;
    if (first === undefined) return this.get(machine);
    machine.onTouch?.(machine.base, this.slot, first);
    const part = machine.part(this.slot, first);
    return indices.length === 1 ? part : valueAt(part, indices.slice(1));
  }

  setAt(machine: RunningStep, indices: readonly Value[], value: Value, site?: Site): void {
    if (indices.length === 0) return this.set(machine, value);
    machine.onTouch?.(machine.base, this.slot, indices[0]);
    machine.setPath(this.slot, indices, value, site);
  }
}

/** A target whose subclass reads and writes only the whole value. */
export abstract class WholeTarget implements Target {
  abstract get(machine: RunningStep): Value;
  abstract set(machine: RunningStep, value: Value): void;

  getAt(machine: RunningStep, indices: readonly Value[]): Value {
    return valueAt(this.get(machine), indices);
  }

  setAt(machine: RunningStep, indices: readonly Value[], value: Value, site?: Site): void {
    this.set(machine, withValueAt(this.get(machine), indices, value, site));
  }
}

/** A part of another target. */
export class PartTarget extends WholeTarget {
  private readonly whole: Target;
  private readonly indices: readonly Value[];
  private readonly site: Site | undefined;

  constructor(whole: Target, indices: readonly Value[], site: Site | undefined) {
    super();
    this.whole = whole;
    this.indices = indices;
    this.site = site;
  }

  get(machine: RunningStep): Value {
    return this.whole.getAt(machine, this.indices);
  }

  set(machine: RunningStep, value: Value): void {
    this.whole.setAt(machine, this.indices, value, this.site);
  }
}

function valueAt(value: Value, indices: readonly Value[]): Value {
  let result = value;
  for (const index of indices) result = applyFunction(result, index);
  return result;
}

function withValueAt(old: Value, indices: readonly Value[], value: Value, site: Site | undefined): Value {
  const [only] = indices;
  if (only === undefined) return value;
  return indices.length === 1 ? except(old, only, value, site) : exceptPath(old, indices, () => value, site);
}
