/**
 * Divides the state into *parts*, the units on which events conflict and which a dead end blames.
 *
 * A network is usually one variable with a mailbox for each process. If that were one part, all sends would conflict
 * with each other. So a variable that the logs always index has a part for each first index: `net[1]` and `net[2]` are
 * independent. A single access without an index makes the whole variable one part.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { StatePart } from '../../model/internals.ts';
import { partIn, setPart } from '../../model/internals.ts';

/** Numbers the parts from 0, in the order of their first use. */
export class Parts {
  /** The slots that events use through references. */
  private readonly slots = new Set<number>();
  /** Those of `slots` that some access uses without an index. */
  private readonly whole = new Set<number>();
  private readonly numbers = new Map<string, number>();
  private readonly places: StatePart[] = [];

  /** Call this for every access before the first call of `numberOf`. */
  note(slot: number, indices: readonly Value[]): void {
    this.slots.add(slot);
    if (indices.length === 0) this.whole.add(slot);
  }

  numberOf(slot: number, indices: readonly Value[]): number {
    const known = this.find(slot, indices);
    if (known !== undefined) return known;
    const number = this.places.push({ slot, index: this.whole.has(slot) ? undefined : indices[0] }) - 1;
    this.numbers.set(this.keyOf(slot, indices), number);
    return number;
  }

  /** Undefined if no event uses the element. */
  find(slot: number, indices: readonly Value[]): number | undefined {
    return this.numbers.get(this.keyOf(slot, indices));
  }

  private keyOf(slot: number, [index]: readonly Value[]): string {
    return index === undefined || this.whole.has(slot) ? `${slot}` : `${slot} ${toTlaString(index)}`;
  }

  /** The parts of a variable that events use. */
  partsOf(slot: number): readonly number[] {
    return this.places.flatMap((place, number) => (place.slot === slot ? [number] : []));
  }

  /** True if events use a slot through references. */
  isPart(slot: number): boolean {
    return this.slots.has(slot);
  }

  placeOf(part: number): StatePart {
    return this.places[part] as StatePart;
  }

  /** The contents of a part in a state; undefined if there is no such element. */
  valueOf(part: number, state: readonly Value[]): Value | undefined {
    return partIn(state, this.placeOf(part));
  }

  slotOf(part: number): number {
    return this.placeOf(part).slot;
  }

  /** Copies a part from one state to another. */
  copy(part: number, from: readonly Value[], to: Value[]): void {
    setPart(to, this.placeOf(part), this.valueOf(part, from));
  }
}
