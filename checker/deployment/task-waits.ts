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

/** A process that uses a task. */
export interface User {
  readonly process: Process;
  /** Its own name for the task, such as `pay[1]`. */
  readonly name: string;
  /** The archetype's parameter, such as `pay`. */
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

/** True if only the task rules out a step of the user. */
export function isBlocked({ process, name }: User, values: SlotValues): boolean {
  return process.stepsBlockedBy(name, values) > 0;
}

/** Also true if the step lacks something else, such as a second task's result. That may be a guard, at which it rightly rests. */
export function mayBeBlocked(user: User, values: SlotValues): boolean {
  return isBlocked(user, values) || (mustUse(user, values) && isStopped(user.process, values));
}

/** True if each user of a task has finished, or waits for that task whatever other processes, calls or the time may do. */
export function isHung(owner: Process, task: Task, users: readonly User[], values: SlotValues): boolean {
  const isDone = ({ process }: User): boolean => process.labelIn(values) === 'Done';
  return (
    users.every((user) => isDone(user) || hasNoOtherWay(user, values)) && !dependsOnOthers(owner, task, users)
  );
}

/** If one process starts a task and another reads it, either may well outlast the other. */
function dependsOnOthers(owner: Process, task: Task, users: readonly User[]): boolean {
  return (
    users.some(({ process }) => process !== owner) &&
    owner.mappings().some(({ parameter, mapping }) => parameter === task.parameter && mapping.uses !== 'rw')
  );
}

/**
 * The model may lack the call or the time that opens another way, so the text of the step must rule that out:
 *
 *     a: await ~paused; result := pay;            \* each way reads the task
 *     b: if (isUnpaid) { result := pay };         \* a local decides, and that cannot change
 *     c: while (clock < due) { result := pay };   \* this wait may end
 */
function hasNoOtherWay(user: User, values: SlotValues): boolean {
  const { process, name, parameter } = user;
  if (!isStopped(process, values) || !isBlocked(user, values)) return false;
  // In a map of tasks, another way may use another element.
  return dependsOnlyOnLocals(user, values) || (name === parameter && mustUse(user, values));
}

/** True if each way through the next step begins its use of the parameter in the way that the task's status blocks. */
function mustUse(user: User, values: SlotValues): boolean {
  const { process, name } = user;
  const statements = process.nextStatementsIn(values);
  const uses = stepsWithin(statements).filter((step) => isUse(step, user, values));
  const blockedKind = process.tasksUnderWay(values).includes(name) ? 'write' : 'read';
  // A read frees a later start, and a start frees a later read. So no use counts that follows one of the other kind.
  const firstOther = uses.findIndex(({ kind }) => kind !== blockedKind);
  return alwaysReaches(statements, firstOther < 0 ? uses : uses.slice(0, firstOther));
}

/** True if the next step makes no choice, and reads no parameter but the task. A call may read one in an initial value. */
function dependsOnlyOnLocals(user: User, values: SlotValues): boolean {
  const statements = user.process.nextStatementsIn(values);
  const mayReadOther = (step: Step): boolean =>
    step.kind === 'call' ||
    (step.kind === 'read' && !isUse(step, user, values)) ||
    stepExpressions(step).some(hasNestedRead);
  return !makesChoice(statements) && !stepsWithin(statements).some(mayReadOther);
}

function isUse(step: Step, { process, parameter }: User, values: SlotValues): boolean {
  if (step.kind !== 'read' && step.kind !== 'write') return false;
  return process.parameterBehind(step.parameter.name, values) === parameter;
}
