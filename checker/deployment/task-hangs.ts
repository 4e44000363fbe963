/**
 * A read of an idle task blocks, and so does a start of one whose result is unread. So if the label and the tasks that
 * `migrate` returns do not agree, their process may wait for ever.
 */
import type { Value } from '../../runtime/tla/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { WrongMigration } from './failures.ts';
import type { Process } from './processes.ts';
import type { Departure, DeploymentStep, Resumed } from './step.ts';

/** Finds a process that has no step in the state `arrival`, but would have one with other tasks under way. */
export function hangAtTask(
  step: DeploymentStep,
  departure: Departure,
  resumed: Resumed,
  arrival: SlotValues,
): WrongMigration | undefined {
  for (const [from, to] of step.pairs) {
    const fitting = resumed.get(to);
    if (fitting?.isMigrated !== true || !to.hasTasks || to.successorsIn(arrival).length > 0) continue;
    const { tasks } = fitting.state;
    const hasDropped = from.tasksUnderWay(departure.values).length > tasks.length;
    const dropped = hasDropped
      ? awaitedAmong([...to.tasksIn(arrival).keys()], to, arrival, tasks)
      : undefined;
    if (dropped !== undefined)
      return new WrongMigration(
        to,
        `migrate has dropped the running task ${dropped}, but the label ${to.labelIn(arrival)} waits for its result.\nKeep the task, or move the process to another label.`,
      );
    // Another branch may only lack a call that the model has used up. And a process that was blocked before is no fault
    // of `migrate`.
    if (to.hasBranchesIn(arrival) || from.successorsIn(departure.values).length === 0) continue;
    const problem = mismatchOf(to, arrival, tasks);
    if (problem !== undefined) return new WrongMigration(to, problem);
  }
  return undefined;
}

/** Describes a task that blocks the process, and that no other process could start or read. */
function mismatchOf(process: Process, arrival: SlotValues, tasks: readonly string[]): string | undefined {
  const label = process.labelIn(arrival);
  const own = process.unsharedTasksIn(arrival);
  const kept = tasks.filter((name) => own.includes(name));
  const others = tasks.filter((name) => !own.includes(name));
  if (kept.length > 0 && hasStepWith(others, process, arrival))
    return `migrate has kept ${kept.join(', ')} in tasks, but the label ${label} starts a task whose result is unread, and blocks for ever.\nDrop that task, or move the process to the label that reads it.`;
  const awaited = awaitedAmong(own, process, arrival, tasks);
  if (awaited === undefined) return undefined;
  return `After migrate, the label ${label} waits for the result of ${awaited}, which is not under way.\nMove the process to the label that starts it, or add it to tasks.`;
}

/** The first of the candidates whose result would give the process a step. */
function awaitedAmong(
  candidates: readonly string[],
  process: Process,
  arrival: SlotValues,
  tasks: readonly string[],
): string | undefined {
  return candidates.find((name) => hasStepWith([...tasks, name], process, arrival));
}

function hasStepWith(tasks: readonly string[], process: Process, arrival: SlotValues): boolean {
  const state: Value[] = arrival.slice();
  process.setTasks(state, tasks);
  return process.successorsIn(state).length > 0;
}
