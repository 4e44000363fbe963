/**
 * The clock that a message or a shared resource carries: the event that sent or last used it. Each event logs only these direct causes. Readers
 * rebuild the full vector clock by transitivity, so recording costs the same for any number of processes.
 */
export interface Clock {
  /** `AClient(1)@life`; see `lifeOf`. */
  readonly context: string;
  /** The number of the event in its context, from 1. */
  readonly count: number;
}

let lastMicroseconds = 0;

/** Microseconds since the program started. Strictly increasing, so that times order the events of one program. */
export function nowMicroseconds(): number {
  lastMicroseconds = Math.max(lastMicroseconds + 1, Math.round(performance.now() * 1000));
  return lastMicroseconds;
}
