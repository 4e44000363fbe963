import type { Exclusion } from '../search/index.ts';

const LOCK = 0;
/** Incremented on every change that a worker may be waiting for. */
const CHANGES = 1;
/** Non-zero if workers must check for requests before they expand another state. */
const ATTENTION = 2;
/** The number of workers that may be using the visited set. */
const ACTIVE = 3;
/** One plus the index of the worker that is growing the set, or 0. */
const GROWER = 4;
const STOPPED = 5;
const LEVEL = 6;
const HUNGRY = 7;
const FINISHED = 8;
/** The number of workers that have joined. */
const JOINED = 9;
/** The start of the per-worker words: the worker's state, and its number of states on the next level. */
const OF_WORKERS = 10;
const WORDS_PER_WORKER = 2;

/** Most waits end within some 100 microseconds, which is about what it takes to sleep and wake up. */
const SPINS = 10_000;

const FREE = 0;
const HELD = 1;
const HELD_AND_WANTED = 2;

/** The states of a worker. See the table above `Control`. */
const ABSENT = 0;
const BUSY = 1;
const WAITING = 2;
const PROMISED = 3;
const GIVEN = 4;

/** Each worker publishes its generated count and its frontier size. */
const COUNTERS_PER_WORKER = 2;

/** The memory that search threads share, apart from the visited set. */
export interface ControlMemory {
  readonly words: SharedArrayBuffer;
  readonly counters: SharedArrayBuffer;
  readonly workers: number;
}

/** `level` is the depth at which the search starts. */
export function newControlMemory(workers: number, level = 1): ControlMemory {
  const words = new SharedArrayBuffer((OF_WORKERS + WORDS_PER_WORKER * workers) * 4);
  const view = new Int32Array(words);
  view[LEVEL] = level;
  return { words, counters: new SharedArrayBuffer(COUNTERS_PER_WORKER * workers * 8), workers };
}

function spin(words: Int32Array, changes: number): void {
  for (let spins = 0; spins < SPINS && Atomics.load(words, CHANGES) === changes; spins++);
}

/** A worker's next move after a wait: keep expanding, start the next level, receive donated states, or end. */
export type NextMove = 'expand' | 'level' | 'take' | 'end';

/** A condition that a worker waits for. Both methods are called with the lock held. */
export interface Awaited {
  /** True once the wait is over. */
  isOver(): boolean;
  /** Called once after the wait, to put the worker back to work. */
  finish(): NextMove;
}

/**
 * Synchronises the workers of a search through a monitor (one lock, one condition) in shared memory. Each thread has
 * its own Control, created with its worker index.
 *
 * All workers finish a level before any starts the next. A worker that runs out of states waits until another donates
 * some, or the level ends. Workers may join at any time.
 *
 *     from      to        moved by             in              when
 *     ABSENT    BUSY      the worker           join            its model is ready
 *     BUSY      WAITING   the worker           waitingForWork  it has no states left on this level
 *     WAITING   PROMISED  a donor              promise         the donor has states to spare
 *     PROMISED  GIVEN     the same donor       fulfil          the states are in the worker's port
 *     GIVEN     BUSY      the worker           finish          it wakes up to take them
 *     WAITING   BUSY      the last to run out  #endLevel       all joined workers are waiting
 *     WAITING   BUSY      the worker           finish          the search is over
 *
 * HUNGRY counts the WAITING workers. Growing the visited set changes no worker's state: the grower sets GROWER and
 * waits until it is the only ACTIVE worker, while the others wait in `standingAside`.
 */
export class Control implements Exclusion {
  /** The maximum number of workers. */
  readonly workers: number;
  readonly #words: Int32Array;
  readonly #counters: Float64Array;
  readonly #worker: number;

  constructor(memory: ControlMemory, worker: number) {
    this.workers = memory.workers;
    this.#words = new Int32Array(memory.words);
    this.#counters = new Float64Array(memory.counters);
    this.#worker = worker;
  }

  /** Adds this worker to the search. */
  join(): void {
    this.#lock();
    this.#words[this.#stateOf(this.#worker)] = BUSY;
    this.#change(JOINED, 1);
    this.#change(ACTIVE, 1);
    this.#unlock();
  }

  /** The number of workers that have joined. */
  get joined(): number {
    return Atomics.load(this.#words, JOINED);
  }

  hasJoined(worker: number): boolean {
    return Atomics.load(this.#words, this.#stateOf(worker)) !== ABSENT;
  }

  get level(): number {
    return Atomics.load(this.#words, LEVEL);
  }

  get isStopped(): boolean {
    return Atomics.load(this.#words, STOPPED) !== 0;
  }

  /** True if the search is stopped, the set is about to grow, or a worker needs states. */
  get wantsAttention(): boolean {
    // This is read for every state. A stale answer only delays the request, so it need not be atomic.
    return this.#words[ATTENTION] !== 0;
  }

  /** Stops all workers. Any thread may call it. */
  stop(): void {
    Atomics.store(this.#words, STOPPED, 1);
    Atomics.store(this.#words, ATTENTION, 1);
    this.#announce();
  }

  /**
   * Undoes a stop, once `ended` workers have ended. They are busy again, on the same level. Returns false if more
   * workers than that have joined by now.
   */
  restart(ended: number): boolean {
    const words = this.#words;
    this.#lock();
    const haveAllEnded = words[JOINED] === ended;
    if (haveAllEnded) {
      for (const word of [STOPPED, FINISHED, HUNGRY, ATTENTION]) Atomics.store(words, word, 0);
      words[ACTIVE] = ended;
      for (let worker = 0; worker < this.workers; worker++)
        if (this.hasJoined(worker)) words[this.#stateOf(worker)] = BUSY;
    }
    this.#unlock();
    return haveAllEnded;
  }

  /** Publishes this worker's counts for progress reports. */
  publish(generated: number, queued: number): void {
    this.#counters[this.#worker * COUNTERS_PER_WORKER] = generated;
    this.#counters[this.#worker * COUNTERS_PER_WORKER + 1] = queued;
  }

  /** Sums the counts that the workers last published. */
  published(): { readonly generated: number; readonly queued: number } {
    let generated = 0;
    let queued = 0;
    for (let worker = 0; worker < this.workers; worker++) {
      generated += this.#counters[worker * COUNTERS_PER_WORKER] ?? 0;
      queued += this.#counters[worker * COUNTERS_PER_WORKER + 1] ?? 0;
    }
    return { generated, queued };
  }

  /** True if another worker is waiting for exclusive access to the visited set. */
  get isSetWanted(): boolean {
    return Atomics.load(this.#words, GROWER) !== 0;
  }

  /** Declares that this worker no longer uses the visited set. */
  leave(): void {
    this.#lock();
    this.#change(ACTIVE, -1);
    this.#announce();
    this.#unlock();
  }

  /**
   * Blocks until `awaited` is over and returns the next move. With finite patience, it blocks only once, for at most
   * that long, and returns undefined if the wait is not over.
   */
  waitFor(awaited: Awaited, patienceMilliseconds: number): NextMove | undefined {
    this.#lock();
    try {
      for (let hasWaited = false; ; hasWaited = true) {
        // Read the counter before testing the condition, so that no wake-up is lost.
        const changes = Atomics.load(this.#words, CHANGES);
        if (awaited.isOver()) return awaited.finish();
        if (hasWaited && patienceMilliseconds < Infinity) return undefined;
        this.#unlock();
        spin(this.#words, changes);
        Atomics.wait(this.#words, CHANGES, changes, patienceMilliseconds);
        this.#lock();
      }
    } finally {
      this.#unlock();
    }
  }

  /** Releases the visited set until no worker wants exclusive access. */
  standingAside(): Awaited {
    this.#lock();
    const awaited = this.#aside();
    this.#unlock();
    return awaited;
  }

  /**
   * Runs the action once no other worker uses the set. If another worker asked first, the action is skipped and the
   * caller must retry.
   */
  haveSetAlone(action: () => void): Awaited {
    this.#lock();
    try {
      if (this.#words[GROWER] !== 0) return this.#aside();
      this.#words[GROWER] = this.#worker + 1;
      this.#setAttention();
      return {
        isOver: () => this.#words[ACTIVE] === 1,
        finish: () => {
          try {
            action();
          } finally {
            this.#words[GROWER] = 0;
            this.#setAttention();
            this.#announce();
          }
          return 'expand';
        },
      };
    } finally {
      this.#unlock();
    }
  }

  exclusively(action: () => void): void {
    for (let isDone = false; !isDone;)
      this.waitFor(
        this.haveSetAlone(() => {
          isDone = true;
          action();
        }),
        Infinity,
      );
  }

  /** Reserves a waiting worker for a donation and returns its index, or -1 if none is waiting. */
  promise(): number {
    this.#lock();
    let receiver = -1;
    for (let worker = 0; worker < this.workers && receiver < 0; worker++)
      if (this.#words[this.#stateOf(worker)] === WAITING) receiver = worker;
    if (receiver >= 0) {
      this.#words[this.#stateOf(receiver)] = PROMISED;
      this.#change(HUNGRY, -1);
      this.#setAttention();
    }
    this.#unlock();
    return receiver;
  }

  /** Signals that the promised states are in the receiver's port. */
  fulfil(receiver: number): void {
    this.#lock();
    this.#words[this.#stateOf(receiver)] = GIVEN;
    this.#announce();
    this.#unlock();
  }

  /** The number of workers waiting for states. */
  get hungry(): number {
    return Atomics.load(this.#words, HUNGRY);
  }

  /** Declares that this worker has no states left on the current level. */
  waitingForWork(statesOfNextLevel: number): Awaited {
    this.#lock();
    const mine = this.#stateOf(this.#worker);
    this.#words[mine] = WAITING;
    this.#words[mine + 1] = statesOfNextLevel;
    this.#change(ACTIVE, -1);
    this.#change(HUNGRY, 1);
    this.#setAttention();
    if (this.#words[HUNGRY] === this.#words[JOINED] && !this.#isOver()) this.#endLevel();
    this.#announce();
    this.#unlock();
    return {
      isOver: () =>
        this.#words[GROWER] === 0 &&
        // Promised states arrive even after a stop, and must not be lost.
        this.#words[mine] !== PROMISED &&
        (this.#isOver() || this.#words[mine] !== WAITING),
      finish: () => {
        const state = this.#words[mine];
        this.#words[mine] = BUSY;
        this.#change(ACTIVE, 1);
        if (state === GIVEN) return 'take';
        // If the level ended before the stop, every worker must still move to the next one.
        return state === WAITING || this.#words[FINISHED] !== 0 ? 'end' : 'level';
      },
    };
  }

  /**
   * Starts the next level without waking anyone, if all other workers wait and have no states on it. The caller must have
   * finished its level. Returns false otherwise, or if the next level is the last.
   */
  descendAlone(lastLevel: number): boolean {
    const words = this.#words;
    this.#lock();
    const next = (words[LEVEL] as number) + 1;
    let isAlone = next < lastLevel && words[HUNGRY] === (words[JOINED] as number) - 1;
    for (let worker = 0; worker < this.workers; worker++)
      if (worker !== this.#worker && words[this.#stateOf(worker) + 1] !== 0) isAlone = false;
    if (isAlone) words[LEVEL] = next;
    this.#unlock();
    return isAlone;
  }

  #isOver(): boolean {
    return this.isStopped || this.#words[FINISHED] !== 0;
  }

  #endLevel(): void {
    let waiting = 0;
    for (let worker = 0; worker < this.workers; worker++) {
      if (this.#words[this.#stateOf(worker)] === ABSENT) continue;
      this.#words[this.#stateOf(worker)] = BUSY;
      waiting += this.#words[this.#stateOf(worker) + 1] ?? 0;
    }
    this.#words[HUNGRY] = 0;
    if (waiting === 0) this.#words[FINISHED] = 1;
    else this.#change(LEVEL, 1);
    this.#setAttention();
  }

  #stateOf(worker: number): number {
    return OF_WORKERS + WORDS_PER_WORKER * worker;
  }

  #change(word: number, by: number): void {
    Atomics.add(this.#words, word, by);
  }

  #setAttention(): void {
    const isWanted = this.isStopped || this.#words[GROWER] !== 0 || (this.#words[HUNGRY] ?? 0) > 0;
    Atomics.store(this.#words, ATTENTION, isWanted ? 1 : 0);
    // Do not lose a stop that arrived between the read and the store.
    if (this.isStopped) Atomics.store(this.#words, ATTENTION, 1);
  }

  /** The caller must hold the lock. */
  #aside(): Awaited {
    this.#change(ACTIVE, -1);
    this.#announce();
    return {
      isOver: () => this.#words[GROWER] === 0,
      finish: () => {
        this.#change(ACTIVE, 1);
        return 'expand';
      },
    };
  }

  #announce(): void {
    Atomics.add(this.#words, CHANGES, 1);
    Atomics.notify(this.#words, CHANGES);
  }

  #lock(): void {
    if (Atomics.compareExchange(this.#words, LOCK, FREE, HELD) === FREE) return;
    while (Atomics.exchange(this.#words, LOCK, HELD_AND_WANTED) !== FREE)
      Atomics.wait(this.#words, LOCK, HELD_AND_WANTED);
  }

  #unlock(): void {
    if (Atomics.exchange(this.#words, LOCK, FREE) === HELD_AND_WANTED) Atomics.notify(this.#words, LOCK, 1);
  }
}
