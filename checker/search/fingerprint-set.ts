import { Memory } from '../model/shared-memory.ts';
import { OutOfMemory } from './memory.ts';
import { nextPiece, numbersOf } from './pieces.ts';

/**
 * The visited set: a hash table of 64-bit fingerprints in one block of shared memory, with open addressing, linear
 * probing and eight bytes per slot.
 *
 * A fingerprint's home slot is its high word scaled to the number of homes, and probes never wrap around. Runs of
 * occupied slots are therefore sorted by home, so the table can grow in place: entries are reinserted from last to
 * first. No growth factor needs a second table.
 *
 * Threads may share the table. A writer claims a slot with a compare-exchange on its first word, then writes the
 * second. A reader that matches the first word spins until the second appears. Growing needs exclusive access (see
 * Exclusion). A `numbered` set also stores a state id in each slot, which then takes twelve bytes.
 */

/** Runs an action while no other thread uses the set. Another thread may have done the same work during the wait. */
export interface Exclusion {
  exclusively(action: () => void): void;
}

export class FingerprintSetFull extends OutOfMemory {
  constructor(bytes: number, cause: unknown) {
    super(`the set of visited states cannot grow beyond ${bytes} bytes`, { cause });
    this.name = 'FingerprintSetFull';
  }
}

/** The parts of a set that threads share. */
export interface FingerprintMemory {
  readonly table: SharedArrayBuffer;
  readonly header: SharedArrayBuffer;
}

interface GrowableBuffer extends SharedArrayBuffer {
  /** The equivalent of `grow` for unshared memory. */
  resize?(bytes: number): void;
}

const HEADER_COUNT = 0;
const HEADER_HOMES = 1;
/** The least difference between fingerprints with the same high word, up to NEAR. */
const HEADER_GAP = 2;
const HEADER_WORDS = 3;

/** Most pairs that are this near have the same high word. A hundred thousand fingerprints usually include one. */
const NEAR = 2 ** 31 - 1;

const FIRST_HOMES = 1 << 14;
/** Extra slots after the last home, for probes that run past it. */
const OVERFLOW_PLACES = 1 << 10;
const HIGHEST_LOAD = 0.75;
const LOAD_BEFORE_GROWTH = 0.73;
/** The hard limit for a shared set. Workers normally grow it earlier, between two expansions, once it `isCrowded`. */
const HIGHEST_SHARED_LOAD = 0.9;
/** Most duplicates were seen a moment ago. A cache of this size stays in the CPU's, unlike the table. */
const RECENT_WORDS = 1 << 15;
const GROWTH = 1.4;
/** Threads that counted every insertion would contend for the counter. */
const PUBLISHED_AT_ONCE = 64;
const PAGE_WORDS = 1 << 10;
const WORD_BYTES = 4;
const TWO_TO_32 = 2 ** 32;
const PIECE_BYTES = 1 << 22;
const LARGEST_RESERVATION_BYTES = 2 ** 35;
const SMALLEST_RESERVATION_BYTES = 2 ** 28;

/** Reserves address space. Memory is committed only as the set grows. */
function reserve(bytes: number, mostBytes: number): GrowableBuffer {
  for (let reservation = LARGEST_RESERVATION_BYTES; ; reservation /= 2) {
    if (reservation > Math.max(mostBytes, SMALLEST_RESERVATION_BYTES)) continue;
    try {
      return new Memory(bytes, { maxByteLength: reservation });
    } catch (error) {
      if (reservation <= SMALLEST_RESERVATION_BYTES) throw new FingerprintSetFull(bytes, error);
    }
  }
}

const wordsPerPlace = (numbered: boolean): 2 | 3 => (numbered ? 3 : 2);

const homeOf = (first: number, homesPerHash: number): number => ((first >>> 0) * homesPerHash) >>> 0;

/** Stores an entry in the first free place from `home` on. Returns false if there is none. */
function put(
  words: Int32Array,
  home: number,
  stride: number,
  first: number,
  second: number,
  last: number,
): boolean {
  for (let at = home; at < words.length; at += stride) {
    if (words[at] !== 0) continue;
    words[at] = first;
    words[at + 1] = second;
    words[at + stride - 1] = last;
    return true;
  }
  return false;
}

/** `mostBytes` limits the address space that the table reserves for its growth. */
export function newFingerprintMemory(
  numbered: boolean,
  { homes = FIRST_HOMES, overflowPlaces = OVERFLOW_PLACES, mostBytes = Infinity } = {},
): FingerprintMemory {
  const table = reserve((homes + overflowPlaces) * wordsPerPlace(numbered) * WORD_BYTES, mostBytes);
  const header = new Memory(HEADER_WORDS * WORD_BYTES);
  new Int32Array(header)[HEADER_HOMES] = homes;
  new Int32Array(header)[HEADER_GAP] = NEAR;
  return { table, header };
}

export class FingerprintSet {
  readonly memory: FingerprintMemory;
  readonly #table: GrowableBuffer;
  readonly #header: Int32Array;
  readonly #stride: 2 | 3;
  readonly #exclusion: Exclusion | undefined;
  readonly #highestLoad: number;
  /** Fingerprints that are known to be in the set, as pairs of words. */
  readonly #recent = new Int32Array(RECENT_WORDS);
  #words: Int32Array;
  #homes = 0;
  #homesPerHash = 0;
  /** The size as this thread last saw it. Reading the shared counter each time would contend with threads that insert. */
  #count = 0;
  #unpublished = 0;
  /** Index of the first word of the slot at which the last `locate` stopped. */
  #at = 0;
  #first = 0;
  #second = 0;
  /** The distance from that fingerprint to the nearest one with its high word, up to NEAR. */
  #gap = NEAR;
  /** The least `#gap` among this thread's insertions. */
  #leastGap = NEAR;

  /** With an `exclusion` the memory is shared with other threads. */
  constructor(
    options: {
      readonly numbered?: boolean;
      readonly memory?: FingerprintMemory;
      readonly exclusion?: Exclusion;
    } = {},
  ) {
    const numbered = options.numbered ?? false;
    this.memory = options.memory ?? newFingerprintMemory(numbered);
    this.#table = this.memory.table;
    this.#header = new Int32Array(this.memory.header);
    this.#stride = wordsPerPlace(numbered);
    this.#exclusion = options.exclusion;
    this.#highestLoad = this.#exclusion === undefined ? HIGHEST_LOAD : HIGHEST_SHARED_LOAD;
    this.#words = new Int32Array(0);
    this.refresh();
  }

  /** The number of fingerprints. */
  get size(): number {
    return Atomics.load(this.#header, HEADER_COUNT) + this.#unpublished;
  }

  /** The current memory use. */
  get bytes(): number {
    return this.#table.byteLength;
  }

  /** The memory that the set is about to need, or 0 if it will not grow soon. Infinity if it cannot grow. */
  get growthBytes(): number {
    if (this.#count < this.#homes * LOAD_BEFORE_GROWTH) return 0;
    const bytes = this.#words.byteLength;
    return bytes * this.#growth > this.#table.maxByteLength ? Infinity : bytes * (this.#growth - 1);
  }

  /** A set grows faster while it takes less memory than a thread does. All threads wait while a shared one grows. */
  get #growth(): number {
    const isShared = this.#exclusion !== undefined;
    if (this.#homes <= 1 << 20) return isShared ? 4 : 2;
    return isShared && this.#homes <= 1 << 22 ? 2 : GROWTH;
  }

  /** Must be called whenever another thread may have grown the set. */
  refresh(): void {
    this.#homes = Atomics.load(this.#header, HEADER_HOMES);
    this.#homesPerHash = this.#homes / TWO_TO_32;
    this.#count = this.size;
    // Use a fixed-length view, because length-tracking views are slow.
    this.#words = new Int32Array(this.#table, 0, Math.floor(this.#table.byteLength / WORD_BYTES));
  }

  /** Returns true if the fingerprint is in the set. `insert` and `numberFound` act on the last fingerprint located. */
  locate(low: number, high: number): boolean {
    const first = high | 0 || 1;
    const second = low | 0 || 1;
    const recent = first & (RECENT_WORDS - 2);
    if (this.#recent[recent] === first && this.#recent[recent + 1] === second) return true;
    this.#first = first;
    this.#second = second;
    const isKnown = this.#probe();
    if (isKnown) this.#noteRecent();
    return isKnown;
  }

  #noteRecent(): void {
    // A numbered set must find the place, to read the number.
    if (this.#stride === 3) return;
    const recent = this.#first & (RECENT_WORDS - 2);
    this.#recent[recent] = this.#first;
    this.#recent[recent + 1] = this.#second;
  }

  #probe(): boolean {
    const words = this.#words;
    const stride = this.#stride;
    const first = this.#first;
    const second = this.#second;
    const end = words.length;
    this.#gap = NEAR;
    let at = homeOf(first, this.#homesPerHash) * stride;
    for (; at < end; at += stride) {
      const word = words[at];
      if (word === 0) break;
      if (word === first) {
        let other = words[at + 1];
        while (other === 0) other = Atomics.load(words, at + 1);
        this.#gap = Math.min(this.#gap, Math.abs(((other as number) >>> 0) - (second >>> 0))) | 0;
        if (other === second) {
          this.#at = at;
          return true;
        }
      }
    }
    this.#at = at;
    return false;
  }

  /** The number given to the fingerprint that the last `locate` found. */
  numberFound(): number {
    // This load pairs with the writer's store.
    if (this.#exclusion !== undefined) Atomics.load(this.#words, this.#at + 1);
    return (this.#words[this.#at + 2] ?? 0) >>> 0;
  }

  /** Adds this thread's latest insertions to the `size` that other threads see. */
  publish(): void {
    this.#count = Atomics.add(this.#header, HEADER_COUNT, this.#unpublished) + this.#unpublished;
    this.#unpublished = 0;
  }

  /**
   * Adds the fingerprint that the last `locate` did not find. False if another thread has added it meanwhile.
   * @throws FingerprintSetFull
   */
  insert(number = 0): boolean {
    for (;;) {
      const isFull = this.#count >= this.#homes * this.#highestLoad;
      if (!isFull && this.#at < this.#words.length) break;
      this.#makeRoom(isFull);
      if (this.#probe()) return false;
    }
    this.#noteRecent();
    if (this.#exclusion !== undefined) return this.#insertShared(number);
    const words = this.#words;
    words[this.#at] = this.#first;
    words[this.#at + 1] = this.#second;
    if (this.#stride === 3) words[this.#at + 2] = number | 0;
    this.#header[HEADER_COUNT] = ++this.#count;
    this.#leastGap = Math.min(this.#leastGap, this.#gap);
    return true;
  }

  #insertShared(number: number): boolean {
    while (Atomics.compareExchange(this.#words, this.#at, 0, this.#first) !== 0) {
      if (this.#probe()) return false;
      if (this.#at >= this.#words.length) return this.insert(number);
    }
    if (this.#stride === 2) this.#words[this.#at + 1] = this.#second;
    else {
      // A reader that sees the second word must see the number too.
      this.#words[this.#at + 2] = number | 0;
      Atomics.store(this.#words, this.#at + 1, this.#second);
    }
    this.#count++;
    this.#leastGap = Math.min(this.#leastGap, this.#gap);
    if (++this.#unpublished === PUBLISHED_AT_ONCE) this.publish();
    return true;
  }

  /**
   * True if `relieve` should be called, to avoid growing in the middle of an expansion. May be stale after another
   * thread grows the set.
   */
  get isCrowded(): boolean {
    return this.#count >= this.#homes * HIGHEST_LOAD;
  }

  /**
   * Grows the set if it is crowded. Needs exclusive access.
   * @throws FingerprintSetFull
   */
  relieve(): void {
    this.refresh();
    if (!this.isCrowded) return;
    this.#grow();
    this.refresh();
  }

  /** Adds homes if the set is full, and overflow slots otherwise. Does nothing if another thread has already made room. */
  #makeRoom(isFull: boolean): void {
    const bytesBefore = this.#words.byteLength;
    const change = (): void => {
      this.refresh();
      if (this.#words.byteLength !== bytesBefore) return;
      if (isFull) this.#grow();
      else
        this.#extend((bytesBefore / (this.#stride * WORD_BYTES) - this.#homes) * this.#stride * WORD_BYTES);
    };
    if (this.#exclusion === undefined) change();
    else this.#exclusion.exclusively(change);
    this.refresh();
  }

  #extend(bytes: number): Int32Array {
    try {
      (this.#table.resize ?? this.#table.grow).call(this.#table, this.#table.byteLength + bytes);
    } catch (error) {
      throw new FingerprintSetFull(this.#table.byteLength, error);
    }
    return new Int32Array(this.#table, 0, Math.floor(this.#table.byteLength / WORD_BYTES));
  }

  #grow(): void {
    const stride = this.#stride;
    const oldEnd = this.#words.length;
    const overflowPlaces = oldEnd / stride - this.#homes;
    const homes = Math.ceil(this.#homes * this.#growth);
    const bytes = (homes + overflowPlaces) * stride * WORD_BYTES;
    let words = this.#extend(bytes - this.#table.byteLength);
    // A page that is read before it is written faults twice.
    for (let at = oldEnd; at < words.length; at += PAGE_WORDS) words[at] = 0;
    const homesPerHash = homes / TWO_TO_32;
    // Entries move towards the end, into places that were cleared already. The few that would not are added last.
    const postponed: number[] = [];
    for (let from = oldEnd - stride; from >= 0; from -= stride) {
      const first = words[from] as number;
      if (first === 0) continue;
      const second = words[from + 1] as number;
      const last = words[from + stride - 1] as number;
      words[from] = words[from + 1] = 0;
      const home = homeOf(first, homesPerHash) * stride;
      if (home < from || !put(words, home, stride, first, second, last)) postponed.push(first, second, last);
    }
    for (let index = 0; index < postponed.length; index += 3) {
      const [first = 0, second = 0, last = 0] = postponed.slice(index, index + 3);
      while (!put(words, homeOf(first, homesPerHash) * stride, stride, first, second, last))
        words = this.#extend(overflowPlaces * stride * WORD_BYTES);
    }
    Atomics.store(this.#header, HEADER_HOMES, homes);
  }

  /** Each thread calls this after its last insertion, for `smallestGap`. Returns the least gap that any has published. */
  publishGap(): number {
    let least = Atomics.load(this.#header, HEADER_GAP);
    while (this.#leastGap < least)
      least = Atomics.compareExchange(this.#header, HEADER_GAP, least, this.#leastGap);
    return least;
  }

  /**
   * The least difference between two fingerprints, as 64-bit numbers. If insertions met a near pair, the table is not
   * scanned for a nearer one with different high words. No other thread may add meanwhile.
   */
  smallestGap(): number {
    const met = this.publishGap();
    if (met < NEAR) return met;
    const words = this.#words;
    const stride = this.#stride;
    let smallest = Infinity;
    // Entries are nearly sorted. Only the latest ones, up to a whole run, have to be kept in order.
    const sorted: number[] = [];
    let count = 0;
    for (let at = 0; at < words.length; at += stride) {
      if (words[at] === 0) {
        if (count > 1) sorted[0] = sorted[count - 1] as number;
        count = Math.min(count, 1);
        continue;
      }
      let index = count++;
      for (; index > 0; index--) {
        const other = sorted[index - 1] as number;
        const gap =
          (((words[at] as number) >>> 0) - ((words[other] as number) >>> 0)) * TWO_TO_32 +
          (((words[at + 1] as number) >>> 0) - ((words[other + 1] as number) >>> 0));
        if (Math.abs(gap) < smallest) smallest = Math.abs(gap);
        if (gap > 0) break;
        sorted[index] = other;
      }
      sorted[index] = at;
    }
    return smallest;
  }

  /** Serialises the table for `restore`, with its ids renumbered. No other thread may insert meanwhile. */
  *pieces(renumber?: (id: number) => number): Generator<Uint8Array> {
    yield new Uint8Array(
      Float64Array.of(this.#homes, this.size, this.#words.byteLength, this.publishGap()).buffer,
    );
    const words = this.#words;
    for (let start = 0; start < words.length; start += PIECE_BYTES / WORD_BYTES) {
      const piece = words.slice(start, start + PIECE_BYTES / WORD_BYTES);
      if (renumber !== undefined && this.#stride === 3)
        for (let at = 2 - (start % 3); at < piece.length; at += 3)
          if (words[start + at - 2] !== 0) piece[at] = renumber((piece[at] as number) >>> 0);
      yield new Uint8Array(piece.buffer);
    }
  }

  /** Replaces the contents with the output of `pieces`. Both sets must agree on `numbered`. */
  restore(pieces: Iterator<Uint8Array>): void {
    const [homes = 0, count = 0, bytes = 0, gap = NEAR] = numbersOf(nextPiece(pieces));
    if (bytes > this.#table.byteLength) this.#extend(bytes - this.#table.byteLength);
    this.#recent.fill(0);
    this.#leastGap = NEAR;
    const table = new Uint8Array(this.#table, 0, this.#table.byteLength).fill(0);
    for (let start = 0; start < bytes; start += PIECE_BYTES) table.set(nextPiece(pieces), start);
    Atomics.store(this.#header, HEADER_HOMES, homes);
    Atomics.store(this.#header, HEADER_COUNT, count);
    Atomics.store(this.#header, HEADER_GAP, gap);
    this.refresh();
  }
}
