/** The ways in which a deployment fails in one state. */
import { TlaEvaluationError, asEvaluationError } from '../../runtime/tla/index.ts';
import { StepFailure } from '../model/index.ts';
import type { Process } from './processes.ts';

/** A program would not resume a process. */
export class Refusal extends Error {
  readonly process: Process;
  /** One sentence for each way in which the stored state does not fit. */
  readonly differences: readonly string[];

  constructor(process: Process, heading: string, differences: readonly string[], remedy: readonly string[]) {
    super([heading, ...differences.map((difference) => `  - ${difference}`), ...remedy].join('\n'));
    this.process = process;
    this.differences = differences;
  }
}

/** A program would resume a process, but from a state that `migrate` has converted wrongly. */
export class WrongMigration extends Error {
  readonly process: Process;

  constructor(process: Process, message: string) {
    super(message);
    this.process = process;
  }
}

/** Returns a failure of the spec or of `migrate`, and throws any other error. */
export function failureOf(thrown: unknown): Error {
  const error = asEvaluationError(thrown);
  if (error instanceof Refusal || error instanceof WrongMigration) return error;
  if (error instanceof StepFailure || error instanceof TlaEvaluationError) return error;
  throw error;
}
