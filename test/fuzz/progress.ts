/** The index in shared memory at which the worker publishes its current seed for the watchdog. */
export const currentSeed = 0;

/** A worker's range of seeds: [first, end). */
export interface Task {
  readonly first: number;
  readonly end: number;
  readonly memory: SharedArrayBuffer;
}

/** A failure, posted as soon as it is found. The worker posts null when it is done. */
export interface Found {
  readonly seed: number;
  readonly what: string;
}
