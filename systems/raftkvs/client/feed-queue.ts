/** The changes that watchers have not taken yet, and their memory. */
import { firstPosition } from '../protocol/key-order.ts';
import type { Change } from '../protocol/operations.ts';

/** Weights estimate this client's memory in bytes. They need not match those of the servers' history. */
const changeWeight = 500;
const placeWeight = 16;

/** The changes that one answer has for one range. All watchers of that range share it. */
export class Parcel {
  readonly changes: Change[] = [];
  weight = 0;
  holders = 0;

  add(change: Change): void {
    const { pair, before } = change;
    this.changes.push(change);
    this.weight += changeWeight + pair.key.length + pair.value.length + before.value.length;
  }

  /** The position of the first change of this revision or a later one. */
  positionOf(revision: number): number {
    const { changes } = this;
    if ((changes[0] as Change).revision >= revision) return 0;
    return firstPosition(changes.length, (position) => (changes[position] as Change).revision >= revision);
  }
}

/** The weight of all queues of a feed. A parcel counts once. */
export interface Load {
  weight: number;
}

export class ChangeQueue {
  /** The weight of its parcels, shared or not. */
  weight = 0;
  private readonly load: Load;
  private parcels: (Parcel | undefined)[] = [];
  /** The first parcel, and its first change that is left. */
  private head = 0;
  private offset = 0;

  constructor(load: Load) {
    this.load = load;
  }

  get firstRevision(): number | undefined {
    return this.parcels[this.head]?.changes[this.offset]?.revision;
  }

  get firstWeight(): number {
    return this.parcels[this.head]?.weight ?? 0;
  }

  /** Adds the changes from the revision `from` on. Returns true if there are any. */
  push(parcel: Parcel, from: number): boolean {
    const offset = parcel.positionOf(from);
    if (offset === parcel.changes.length) return false;
    // Only the first parcel has an offset.
    if (offset > 0 && this.parcels.length > 0) {
      const rest = new Parcel();
      for (const change of parcel.changes.slice(offset)) rest.add(change);
      return this.push(rest, from);
    }
    if (this.parcels.push(parcel) === 1) this.offset = offset;
    this.weight += parcel.weight;
    this.load.weight += placeWeight + (parcel.holders++ === 0 ? parcel.weight : 0);
    return true;
  }

  /** Takes the first parcel, as far as the revision `last`. Watchers that take all of it get the same array. */
  take(last: number): readonly Change[] | undefined {
    const parcel = this.parcels[this.head];
    if (parcel === undefined) return undefined;
    const { changes } = parcel;
    const start = this.offset;
    const end = last === Infinity ? changes.length : parcel.positionOf(last + 1);
    if (end <= start) return undefined;
    if (end < changes.length) this.offset = end;
    else this.shift(parcel);
    return end - start === changes.length ? changes : changes.slice(start, end);
  }

  clear(): void {
    while (this.parcels.length > 0) this.shift(this.parcels[this.head] as Parcel);
  }

  private shift(parcel: Parcel): void {
    this.weight -= parcel.weight;
    this.load.weight -= placeWeight + (--parcel.holders === 0 ? parcel.weight : 0);
    this.parcels[this.head++] = undefined;
    this.offset = 0;
    if (2 * this.head < this.parcels.length) return;
    this.parcels = this.parcels.slice(this.head);
    this.head = 0;
  }
}
