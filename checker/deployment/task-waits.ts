/** Tells from one state whether processes wait for a task, and whether anything could end that wait. */
import {
  alwaysReaches,
  hasNestedRead,
  makesChoice,
  stepExpressions,
  stepsWithin,
} from '../../compiler/internals.ts';
import type { Step } from '../../compiler/internals.ts';
import type { SlotValues } from '../model/internals.ts';
import type { Process, Task } from './processes.ts';
import type { Release } from './release.ts';
import { placeOf } from './task-uses.ts';

/** A process that uses a task, with its own name for that, and the archetype's parameter through which it does. */
export interface User {
  readonly process: Process;
  readonly name: string;
  readonly parameter: string;
}

export function usersOf({ processes, initial }: Release, task: Task): readonly User[] {
  return processes.flatMap((process) =>
    [...process.tasksIn(initial[0] as SlotValues)]
      .filter(([, own]) => placeOf(own) === placeOf(task))
      .map(([name, { parameter }]) => ({ process, name, parameter })),
  );
}

export function isStopped(process: Process, values: SlotValues): boolean {
  return process.successorsIn(values).length === 0;
}

export function isBlocked({ process, name }: User, values: SlotValues): boolean {
  return process.stepsBlockedBy(name, values) > 0;
}

/** True if each user of a task has finished, or waits for that task whatever other processes, calls or the time may do. */
export function isHung(owner: Process, task: Task, users: readonly User[], values: SlotValues): boolean {
  const waitsOrIsDone = (user: User): boolean => {
    if (user.process.labelIn(values) === 'Done') return true;
    return isStopped(user.process, values) && isBlocked(user, values) && hasNoOtherWay(user, values);
  };
  return users.every(waitsOrIsDone) && !dependsOnOthers(owner, task, users);
}

/** If one process starts a task and another reads it, either may well outlast the other. */
function dependsOnOthers(owner: Process, task: Task, users: readonly User[]): boolean {
  return (
    users.some(({ process }) => process !== owner) &&
    owner.mappings().some(({ parameter, mapping }) => parameter === task.parameter && mapping.uses !== 'rw')
  );
}

/**
 * Judges a step that the task blocks. Only the text counts, since the model may lack the call or the time that opens another way:
 *
 *     a: await ~paused; result := pay;            \* each way reads the task
 *     b: if (isUnpaid) { result := pay };         \* a local decides, and that cannot change
 *     c: while (clock < due) { result := pay };   \* this wait may end
 */
function hasNoOtherWay({ process, name, parameter }: User, values: SlotValues): boolean {
  const statements = process.nextStatementsIn(values);
  const isUse = (step: Step): boolean =>
    (step.kind === 'read' || step.kind === 'write') &&
    process.parameterBehind(step.parameter.name, values) === parameter;

  const readsOthers = stepsWithin(statements).some(
    (step) => (step.kind === 'read' && !isUse(step)) || stepExpressions(step).some(hasNestedRead),
  );
  if (!readsOthers && !makesChoice(statements)) return true;

  // A read frees a later start, and a start frees a later read.
  const blockedKind = process.tasksUnderWay(values).includes(name) ? 'write' : 'read';
  const uses = stepsWithin(statements).filter(isUse);
  const firstOther = uses.findIndex(({ kind }) => kind !== blockedKind);
  return alwaysReaches(statements, firstOther < 0 ? uses : uses.slice(0, firstOther));
}
