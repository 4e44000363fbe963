/** Finds the inputs that steps give to tasks, directly or through `Retry`. */
import type { StoredCall } from '../../runtime/kernel/index.ts';
import { toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { SlotValues } from '../model/internals.ts';
import type { Frames } from '../model/machine/frames.ts';
import { inputOf } from './processes.ts';
import type { Process, Task } from './processes.ts';

/** An input that a step gives to a task, or to a call of `Retry` for that task. */
export interface Use {
  readonly kind: 'task' | 'call';
  readonly task: Task;
  readonly input: Value;
}

/** The uses that one step of the process has made. */
export function usesBetween(process: Process, before: SlotValues, after: SlotValues): readonly Use[] {
  const earlier = process.tasksIn(before);
  const tasks = process.tasksIn(after);
  const uses: Use[] = [];
  for (const [name, task] of tasks) {
    const input = inputOf(task.value);
    const previous = inputOf(earlier.get(name)?.value);
    if (input !== undefined && (previous === undefined || !isSame(previous, input)))
      uses.push({ kind: 'task', task, input });
  }
  const call = retryIn(process.framesIn(after));
  const task = tasks.get(call?.references['work'] ?? '');
  if (call?.label === 'retryStart' && task !== undefined)
    uses.push({ kind: 'call', task, input: call.variables['input'] as Value });
  return uses;
}

/** `Retry` calls nothing, so it can only be the innermost call. */
export function retryIn({ calls }: Frames): StoredCall<Value> | undefined {
  const call = calls.at(-1);
  return call?.procedure === 'Retry' && 'input' in call.variables ? call : undefined;
}

/** Unlike `sameValue`, it takes values that TLA+ cannot compare. */
export function isSame(one: Value, other: Value): boolean {
  return toTlaString(one) === toTlaString(other);
}

export function textsOf(values: readonly Value[]): string {
  return values.map((value) => toTlaString(value)).join();
}

/** Identifies a task in the states of one model. */
export function placeOf({ slot, indices }: Task): string {
  return `${slot} ${textsOf(indices)}`;
}
