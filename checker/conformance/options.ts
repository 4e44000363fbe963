import type { Assumptions } from '../config/assumptions.ts';
import { LogProblem } from './logs/log.ts';

export interface ValidationOptions extends Assumptions {
  /** The search gives up after trying this many steps. Default: 500,000, plus 50 for each event. */
  readonly maxAttempts?: number | undefined;
  /** For step logs: the most unlogged steps before each event. Default: 4. */
  readonly maxUnlogged?: number | undefined;
  /** For step logs: labels that the program logs only sometimes. */
  readonly unlogged?: readonly string[] | undefined;
}

export function attemptLimit({ maxAttempts }: ValidationOptions, events: number): number {
  return atLeast(1, 'maxAttempts', maxAttempts ?? 500_000 + 50 * events);
}

export function unloggedLimit({ maxUnlogged = 4 }: ValidationOptions): number {
  return atLeast(0, 'maxUnlogged', maxUnlogged);
}

function atLeast(minimum: number, option: string, limit: number): number {
  if (limit >= minimum) return limit;
  throw new LogProblem(option, `The limit must be at least ${minimum}, but it is ${limit}.`);
}
