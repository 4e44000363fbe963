import type { Assumptions } from './assumptions.ts';

export interface ValidationOptions extends Assumptions {
  /** The search gives up after trying this many steps. Default: 500,000, plus 50 for each event. */
  readonly maxAttempts?: number | undefined;
  /** For step logs: the most unlogged steps before each event. Default: 4. */
  readonly maxUnlogged?: number | undefined;
  /** For step logs: labels that the program logs only sometimes. */
  readonly unlogged?: readonly string[] | undefined;
}

export function attemptLimit({ maxAttempts }: ValidationOptions, events: number): number {
  return maxAttempts ?? 500_000 + 50 * events;
}
