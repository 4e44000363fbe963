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

/**
 * - `possible`: the step may need the task, but lacks something else too, such as a second task. Or it rightly rests at a guard.
 * - `blocked`: only the task rules out a step.
 * - `endless`: no other process, call or time can give it another step.
 */
type Wait = 'finished' | 'none' | 'possible' | 'blocked' | 'endless';

/** The process that waits for a task in some state. */
export interface Waiter {
  readonly process: Process;
  /** With `hung`, each user has finished or waits for ever. */
  readonly kind: 'possible' | 'blocked' | 'hung';
}

/** Undefined if no user of the task waits for it. `owner` is the one that was migrated. */
export function waiterIn(
  values: SlotValues,
  owner: Process,
  task: Task,
  users: readonly User[],
): Waiter | undefined {
  const waits = users.map((user) => waitOf(user, values));
  const firstWith = (...wanted: readonly Wait[]): Process | undefined =>
    users[waits.findIndex((wait) => wanted.includes(wait))]?.process;

  const blocked = firstWith('blocked', 'endless');
  if (blocked === undefined) {
    const process = firstWith('possible');
    return process && { process, kind: 'possible' };
  }
  const isHung =
    waits.every((wait) => wait === 'finished' || wait === 'endless') && !dependsOnOthers(owner, task, users);
  return { process: blocked, kind: isHung ? 'hung' : 'blocked' };
}

function waitOf(user: User, values: SlotValues): Wait {
  const { process, name } = user;
  if (process.labelIn(values) === 'Done') return 'finished';
  if (process.stepsBlockedBy(name, values) === 0)
    return hasBlockedUse(user, values) && isStopped(process, values) ? 'possible' : 'none';
  return hasNoOtherWay(user, values) && isStopped(process, values) ? 'endless' : 'blocked';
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
  if (dependsOnlyOnLocals(user, values)) return true;
  // In a map of tasks, another way may use another element.
  return name === parameter && alwaysReaches(process.nextStatementsIn(values), firstUsesOf(user, values));
}

/** A read blocks while the task is idle, and a start while it is under way. */
function blockedKindOf({ process, name }: User, values: SlotValues): 'read' | 'write' {
  return process.tasksUnderWay(values).includes(name) ? 'write' : 'read';
}

function hasBlockedUse(user: User, values: SlotValues): boolean {
  const blockedKind = blockedKindOf(user, values);
  return usesOf(user, values).some(({ kind }) => kind === blockedKind);
}

/** The blocked uses before the first of the other kind. A read frees a later start, and a start frees a later read. */
function firstUsesOf(user: User, values: SlotValues): readonly Step[] {
  const blockedKind = blockedKindOf(user, values);
  const uses = usesOf(user, values);
  const firstOther = uses.findIndex(({ kind }) => kind !== blockedKind);
  return firstOther < 0 ? uses : uses.slice(0, firstOther);
}

function usesOf(user: User, values: SlotValues): readonly Step[] {
  return stepsWithin(user.process.nextStatementsIn(values)).filter((step) => isUse(step, user, values));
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
