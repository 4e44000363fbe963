/**
 * Records which processes use which parts of a state, and which parts the shortcuts rely on. All threads of a search
 * share one ledger. Its accesses only grow, so a step that is no shortcut never becomes one.
 */
import type { SearchLedger } from '../model.ts';
import { Memory } from '../shared-memory.ts';

/** The last four are the writes and reads of a queue, and of a pool. See mailboxes.ts. */
export const Access = { read: 0, write: 1, enqueue: 2, dequeue: 3, post: 4, pick: 5 } as const;
export type Access = (typeof Access)[keyof typeof Access];
const accesses = Object.values(Access);

/** By the access of a shortcut: those of other processes that it cannot come before without changing them, or itself. */
const rivals: Readonly<Record<Access, readonly Access[]>> = {
  [Access.read]: accesses.filter((access) => access !== Access.read),
  [Access.write]: accesses,
  [Access.enqueue]: [Access.read, Access.write, Access.enqueue],
  [Access.dequeue]: [Access.read, Access.write, Access.dequeue],
  [Access.post]: [Access.read, Access.write],
  [Access.pick]: accesses,
};

/** The flags at the start of the table. An entry for each step follows, and then the entries of the parts. */
const IS_CONTRADICTED = 0;
const FORBIDS_ALL = 1;
const SHOWS_ALL = 2;
const FLAGS = 3;

/** The entry of a step. */
const UNDECIDED = 0;
const MERGED = 1;
const ABANDONED = 2;

/** A part has an entry for each access, and one for each claim. It holds NOBODY, SEVERAL, or a process plus one. */
const CLAIMED = accesses.length;
const ENTRIES = 2 * accesses.length;
const NOBODY = 0;
const SEVERAL = -1;

export interface LedgerShape {
  readonly steps: number;
  readonly parts: number;
  /** By process: the part of its label. */
  readonly pcs: readonly number[];
  /** By permutation of the SYMMETRY and by part: the part that it moves to. */
  readonly images: readonly Int32Array[];
}

export class Ledger implements SearchLedger {
  readonly memory: SharedArrayBuffer;
  private readonly table: Int32Array;
  private readonly shape: LedgerShape;
  private readonly firstPart: number;

  constructor(shape: LedgerShape, memory?: SharedArrayBuffer) {
    this.shape = shape;
    this.firstPart = FLAGS + shape.steps;
    this.memory = memory ?? new Memory(this.entryOf(shape.parts, 0) * Int32Array.BYTES_PER_ELEMENT);
    this.table = new Int32Array(this.memory);
  }

  get isContradicted(): boolean {
    return Atomics.load(this.table, IS_CONTRADICTED) === 1;
  }

  get hasClaims(): boolean {
    return this.table.subarray(FLAGS, this.firstPart).includes(MERGED);
  }

  /** True if no step may be merged. */
  get forbidsAll(): boolean {
    return Atomics.load(this.table, FORBIDS_ALL) === 1;
  }

  forbidAll(): void {
    if (Atomics.exchange(this.table, FORBIDS_ALL, 1) === 0 && this.hasClaims) this.contradict();
  }

  /** True if no value may be hidden from an invariant. */
  get showsAll(): boolean {
    return this.table[SHOWS_ALL] === 1;
  }

  showAll(): void {
    this.contradict();
    Atomics.store(this.table, SHOWS_ALL, 1);
  }

  isAbandoned(step: number): boolean {
    return this.table[FLAGS + step] === ABANDONED;
  }

  /** Gives a step up, unless it has been a shortcut. */
  abandon(step: number): void {
    Atomics.compareExchange(this.table, FLAGS + step, UNDECIDED, ABANDONED);
  }

  /** Call this before the claims of a step. False if another thread has abandoned it. */
  adopt(step: number): boolean {
    return Atomics.compareExchange(this.table, FLAGS + step, UNDECIDED, MERGED) !== ABANDONED;
  }

  /** The search sees one state of each symmetric class, so an access stands for its images too. */
  note(process: number, part: number, access: Access): void {
    if (!this.add(process, part, access)) return;
    const { images, pcs } = this.shape;
    for (const targets of images)
      this.add(pcs.indexOf(targets[pcs[process] as number] as number), targets[part] as number, access);
  }

  /** True if no other process is known to make an access that conflicts with this one. */
  isPrivate(process: number, part: number, access: Access): boolean {
    return !rivals[access].some((rival) => this.hasOther(this.entryOf(part, rival), process));
  }

  /** Records that a shortcut relies on `isPrivate`. Another thread may have refuted that meanwhile. */
  claim(process: number, part: number, access: Access): void {
    this.join(this.entryOf(part, CLAIMED + access), process);
    if (this.forbidsAll || !this.isPrivate(process, part, access)) this.contradict();
  }

  /** Forgets the claims, and keeps the accesses. No other thread may be searching. */
  restart(): void {
    const { table, shape } = this;
    table[IS_CONTRADICTED] = 0;
    for (let index = FLAGS; index < this.firstPart; index += 1)
      if (table[index] === MERGED) table[index] = UNDECIDED;
    for (let part = 0; part < shape.parts; part += 1)
      table.fill(NOBODY, this.entryOf(part, CLAIMED), this.entryOf(part, ENTRIES));
  }

  saved(): readonly number[] {
    return [...this.table];
  }

  /** Takes the table of a saved search of the same model. */
  resume(saved: readonly number[]): void {
    this.table.set(saved.slice(0, this.table.length));
  }

  /** Returns false if the access adds nothing. */
  private add(process: number, part: number, access: Access): boolean {
    if (!this.join(this.entryOf(part, access), process)) return false;
    for (const claim of accesses)
      if (rivals[claim].includes(access) && this.hasOther(this.entryOf(part, CLAIMED + claim), process))
        this.contradict();
    return true;
  }

  private hasOther(index: number, process: number): boolean {
    const entry = Atomics.load(this.table, index);
    return entry !== NOBODY && entry !== process + 1;
  }

  private join(index: number, process: number): boolean {
    const { table } = this;
    const entry = table[index];
    if (entry === SEVERAL || entry === process + 1) return false;
    const before = Atomics.compareExchange(table, index, NOBODY, process + 1);
    if (before !== NOBODY && before !== process + 1) Atomics.store(table, index, SEVERAL);
    return true;
  }

  private contradict(): void {
    Atomics.store(this.table, IS_CONTRADICTED, 1);
  }

  private entryOf(part: number, entry: number): number {
    return this.firstPart + part * ENTRIES + entry;
  }
}
