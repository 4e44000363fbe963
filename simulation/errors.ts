import type { ConformanceReport } from '../checker/index.ts';
import { optionCheck } from '../runtime/option-faults.ts';
import type { OptionCheck } from '../runtime/option-faults.ts';

/** A problem that belongs to no single seed, a call to a node that crashed, or a history that does not pass. */
export class SimulationError extends Error {
  readonly code:
    | 'SIMULATION_BAD_OPTION'
    | 'SIMULATION_UNSUPPORTED'
    | 'NO_FAULT_STRUCK'
    | 'NEVER_HAPPENED'
    | 'NODE_CRASHED'
    | 'NOT_LINEARIZABLE'
    | 'LINEARIZABILITY_UNKNOWN';

  constructor(code: SimulationError['code'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'SimulationError';
    this.code = code;
  }
}

/** The reason why a run failed. */
export interface Problem {
  readonly code: SimulationFailure['code'];
  readonly message: string;
  readonly cause?: unknown;
  readonly report?: ConformanceReport;
}

/** A run has failed. The message has the problem and all the fields. */
export class SimulationFailure extends Error {
  readonly code:
    'SCENARIO_FAILED' | 'NODE_FAILED' | 'NO_PROGRESS' | 'SPEC_VIOLATED' | 'NOT_DETERMINISTIC' | 'REAL_WORLD';
  readonly seed: number;
  /** The faults that the failure needs, one per line. */
  readonly schedule: readonly string[];
  /** The path of the HTML page, beside the logs. Undefined if there are no events, or if it cannot be written. */
  readonly page: string | undefined;

  constructor(
    { code, message, cause }: Problem,
    found: Pick<SimulationFailure, 'seed' | 'schedule' | 'page'>,
  ) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = 'SimulationFailure';
    this.code = code;
    this.seed = found.seed;
    this.schedule = found.schedule;
    this.page = found.page;
  }
}

/** Throws SIMULATION_BAD_OPTION if there is a fault. */
export function refuse(fault: string | false | undefined): void {
  if (typeof fault === 'string') throw new SimulationError('SIMULATION_BAD_OPTION', fault);
}

export const checkOptions: OptionCheck = optionCheck(
  (message) => new SimulationError('SIMULATION_BAD_OPTION', message),
);

/** For values from a fixed list, such as the kinds of faults. */
export function refuseUnknown(what: string, given: readonly string[], known: readonly string[]): void {
  const unknown = given.find((name) => !known.includes(name));
  refuse(unknown !== undefined && `${unknown} is not ${what}. Use ${known.join(', ')}.`);
}
