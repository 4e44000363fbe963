/** The data that a campaign and its runs of vitest exchange. */

export interface Task {
  /** The test files in the order in which they run. Default: all those of `make test`. */
  readonly testFiles?: readonly string[];
  /** The number of the mutation that is switched on. Default: none. */
  readonly active?: number;
  /** Gets a `Visit` for each test file, as a line of JSON. */
  readonly visitsFile?: string;
}

export interface Visit {
  readonly testFile: string;
  /** The numbers of the mutations whose code has run. */
  readonly reached: readonly number[];
}

export const taskVariable = 'MPCAL_MUTATION_TASK';

export function taskOfThisRun(): Task {
  return JSON.parse(process.env[taskVariable] ?? '{}') as Task;
}
