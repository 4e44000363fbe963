/**
 * Records which processes use which parts of a state, and which parts the shortcuts rely on. All threads of a search
 * share one ledger. Its accesses only grow, so a step that is no shortcut never becomes one.
 */
import type { SymmetricImage } from '../machine/symmetry.ts';
import type { SearchLedger } from '../model.ts';
import type { RowLayout } from '../rows/index.ts';
import { Memory } from '../shared-memory.ts';

/** The flags at the start of the table. */
const IS_CONTRADICTED = 0;
const FORBIDS_ALL = 1;
const HAS_CLAIMS = 2;
const FLAGS = 3;

/** The entries of a part. Each holds NOBODY, SEVERAL, or a process plus one. */
export const READ = 0;
export const WRITE = 1;
const CLAIMED = 2;
const ENTRIES = 4;
export type Access = typeof READ | typeof WRITE;

const NOBODY = 0;
const SEVERAL = -1;

/** The symmetry of a model, and the slots by which it moves processes. */
export interface Symmetries {
  readonly images: readonly SymmetricImage[];
  readonly pcSlots: readonly number[];
}

export class Ledger implements SearchLedger {
  readonly memory: SharedArrayBuffer;
  private readonly table: Int32Array;
  private readonly rows: RowLayout;
  private readonly symmetries: Symmetries;

  constructor(rows: RowLayout, symmetries: Symmetries, memory?: SharedArrayBuffer) {
    this.memory = memory ?? new Memory((FLAGS + rows.size * ENTRIES) * Int32Array.BYTES_PER_ELEMENT);
    this.table = new Int32Array(this.memory);
    this.rows = rows;
    this.symmetries = symmetries;
  }

  get isContradicted(): boolean {
    return Atomics.load(this.table, IS_CONTRADICTED) === 1;
  }

  get hasClaims(): boolean {
    return Atomics.load(this.table, HAS_CLAIMS) === 1;
  }

  get forbidsAll(): boolean {
    return Atomics.load(this.table, FORBIDS_ALL) === 1;
  }

  forbidAll(): void {
    Atomics.store(this.table, FORBIDS_ALL, 1);
    if (this.hasClaims) this.contradict();
  }

  /** The search sees one state of each symmetric class, so an access stands for its images too. */
  note(process: number, part: number, access: Access): void {
    if (!this.add(process, part, access) || this.symmetries.images.length === 0) return;
    const { rows } = this;
    const { images, pcSlots } = this.symmetries;
    let source = 0;
    while (rows.firstPart(source + 1) <= part) source += 1;
    const key = rows.keysOf(source)[part - rows.firstPart(source) - 1];
    for (const { permutation, sources } of images) {
      const image = pcSlots.indexOf(sources.indexOf(pcSlots[process] as number));
      for (const each of rows.partsAt(sources.indexOf(source), key === undefined ? key : permutation.of(key)))
        this.add(image, each, access);
    }
  }

  /** True if no other process is known to make an access that conflicts with this one. */
  isPrivate(process: number, part: number, access: Access): boolean {
    return !this.conflicts(process, part, access, 0);
  }

  /** Records that a shortcut relies on `isPrivate`. Another thread may have refuted that meanwhile. */
  claim(process: number, part: number, access: Access): void {
    Atomics.store(this.table, HAS_CLAIMS, 1);
    this.note(process, part, access);
    this.join(entryOf(part, CLAIMED + access), process);
    if (this.forbidsAll || !this.isPrivate(process, part, access)) this.contradict();
  }

  /** Forgets the claims, and keeps the accesses. No other thread may be searching. */
  restart(): void {
    this.table[IS_CONTRADICTED] = this.table[HAS_CLAIMS] = 0;
    for (let part = 0; part < this.rows.size; part += 1)
      this.table.fill(NOBODY, entryOf(part, CLAIMED), entryOf(part, ENTRIES));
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
    if (!this.join(entryOf(part, access), process)) return false;
    if (this.conflicts(process, part, access, CLAIMED)) this.contradict();
    return true;
  }

  private conflicts(process: number, part: number, access: Access, offset: number): boolean {
    const hasOther = (kind: Access): boolean => {
      const entry = Atomics.load(this.table, entryOf(part, offset + kind));
      return entry !== NOBODY && entry !== process + 1;
    };
    return hasOther(WRITE) || (access === WRITE && hasOther(READ));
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
}

function entryOf(part: number, entry: number): number {
  return FLAGS + part * ENTRIES + entry;
}
