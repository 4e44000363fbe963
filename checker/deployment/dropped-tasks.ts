/** A read of an idle task blocks. So if `migrate` drops a running task, its process may wait for ever. */
import type { SlotValues } from '../model/internals.ts';
import { WrongMigration } from './failures.ts';
import type { Departure, DeploymentStep, Resumed } from './step.ts';

/** Finds a process that has lost a task, and has no step in the state `arrival` for want of its result. */
export function droppedTaskOf(
  step: DeploymentStep,
  departure: Departure,
  resumed: Resumed,
  arrival: SlotValues,
): WrongMigration | undefined {
  for (const [from, to] of step.pairs) {
    const fitting = resumed.get(to);
    if (fitting?.isMigrated !== true || !to.hasTasks) continue;
    const { tasks } = fitting.state;
    const hasDropped = from.tasksUnderWay(departure.values).length > tasks.length;
    if (!hasDropped || to.successorsIn(arrival).length > 0) continue;
    const dropped = [...to.tasksIn(arrival).keys()].find(
      (name) => !tasks.includes(name) && to.stepsBlockedBy(name, arrival) > 0,
    );
    if (dropped !== undefined)
      return new WrongMigration(
        to,
        `migrate has dropped the running task ${dropped}, but the label ${to.labelIn(arrival)} waits for its result.\nKeep the task, or move the process to another label.`,
      );
  }
  return undefined;
}
