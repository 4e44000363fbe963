/**
 * Checks the input that a stored call of `Retry` will send to its task.
 *
 * The library's procedure `Retry` takes any input, so its stored call always fits. But it writes that input to its task
 * again, and the archetype fails then if a release has changed the task's type. So a migration checks the input early.
 */
import type { Schema } from '../../schema/index.ts';
import type { Value } from '../../tla/index.ts';
import type { StoredCall } from './stored-state.ts';

export interface PendingInput<Data> {
  /** The `ref` parameter of the archetype that holds the task. */
  readonly task: string;
  readonly input: Data;
}

/** Undefined unless the innermost call is one of `Retry` that may make another attempt. */
export function pendingInputIn<Data>(calls: readonly StoredCall<Data>[]): PendingInput<Data> | undefined {
  const call = calls.at(-1);
  if (call?.procedure !== 'Retry') return undefined;
  const { input, attempts } = call.variables;
  const isLastAttempt = call.label === 'retryResult' && attempts === 1;
  if (input === undefined || isLastAttempt) return undefined;
  return { task: call.references['work'] ?? '', input };
}

/** A clause that says why the task would refuse the input, if it would. */
export function refusalOfInput(
  { task, input }: PendingInput<Value>,
  type: Schema<unknown> | undefined,
): string | undefined {
  const error = type?.problemWith(input, 'input');
  return (
    error && `the input${error.path} of its call of Retry for ${task} ${error.problem.replace(/\.$/, '')}`
  );
}
