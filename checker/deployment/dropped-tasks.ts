/** A read of an idle task blocks. So if `migrate` drops a task that is under way, its process may wait for ever. */
import type { Value } from '../../runtime/tla/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { WrongMigration } from './failures.ts';
import type { Departure, DeploymentStep, Resumed } from './step.ts';

/** Finds a process that has no step in the state `arrival`, but would have one if its dropped task were back. */
export function abandonedRead(
  step: DeploymentStep,
  departure: Departure,
  resumed: Resumed,
  arrival: SlotValues,
): WrongMigration | undefined {
  for (const [from, to] of step.pairs) {
    const fitting = resumed.get(to);
    if (fitting?.isMigrated !== true) continue;
    const { tasks } = fitting.state;
    if (from.tasksUnderWay(departure.values).length <= tasks.length) continue;
    if (to.successorsIn(arrival).length > 0) continue;
    const awaited = [...to.tasksIn(arrival).keys()].find((name) => {
      const withTask: Value[] = arrival.slice();
      to.setTasks(withTask, [...tasks, name]);
      return to.successorsIn(withTask).length > 0;
    });
    if (awaited !== undefined)
      return new WrongMigration(
        to,
        `migrate has dropped the running task ${awaited}, but the label ${to.labelIn(arrival)} waits for its result.\nKeep the task, or move the process to another label.`,
      );
  }
  return undefined;
}
