/**
 * The effects of a task have happened outside the program, so they outlast every deployment. But a model keeps them in the
 * task. If `charge` becomes `charge[1]`, the new model starts with no effects, and a second charge would pass for the first.
 */
import type { TlaRecord } from '../../runtime/tla/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { DeploymentProblem } from './processes.ts';
import type { Process, Task } from './processes.ts';
import type { Release } from './release.ts';
import type { DeploymentStep } from './step.ts';
import { placeOf } from './task-uses.ts';

/**
 * Throws DeploymentProblem if `migrate` renames a running task, but the model does not carry its effects there.
 * @param before The tasks that `migrate` got.
 * @param after Those that it returned.
 */
export function confirmRenaming(
  step: DeploymentStep,
  [from, to]: readonly [Process, Process],
  before: readonly string[],
  after: readonly string[],
): void {
  const added = after.filter((name) => !before.includes(name));
  if (added.length === 0) return;
  const successors = successorsOf(step, from, to);
  const unexplained = added.find((name) => before.every((old) => successors.get(old) !== name));
  if (unexplained === undefined) return;

  const oldTasks = tasksOf(step.earlier, from);
  const newTasks = tasksOf(step.later, to);
  // If a map keeps the old element beside the new one, a claim can count the effects of both.
  const slotOf = (name: string | undefined): number | undefined => newTasks.get(name ?? '')?.slot;
  const lost = before
    .filter((name) => !after.includes(name) && hasEffects(oldTasks.get(name)))
    .find((name) => added.every((other) => slotOf(other) !== slotOf(successors.get(name))));
  if (lost === undefined) return;
  throw new DeploymentProblem(
    to.declaration.span,
    `migrate renames the task ${lost} to ${unexplained}, but the model would not carry its effects there.`,
    'Keep a renamed parameter in its position. Or give the task its new name and indices in your copy of the earlier spec.',
  );
}

/** The sentences for the verdict, on the effects that the new model no longer knows. */
export function lostEffectCaveats(step: DeploymentStep): readonly string[] {
  const newTasks = allTasksOf(step.later).map(([, task]) => task);
  if (!newTasks.some(hasEffects)) return [];
  const places = new Set<string | undefined>(newTasks.map(placeOf));
  return allTasksOf(step.earlier)
    .filter(([, task]) => hasEffects(task) && !places.has(placeAfter(step, task)))
    .map(
      ([name]) =>
        `The new model has no place for the task ${name}, and forgets its effects. It assumes that no other task repeats them`,
    );
}

/** By the name of an earlier task, that of the new one which carries it on. */
function successorsOf(step: DeploymentStep, from: Process, to: Process): ReadonlyMap<string, string> {
  const byPlace = new Map([...tasksOf(step.later, to)].map(([name, task]) => [placeOf(task), name]));
  const successors = new Map<string, string>();
  for (const [name, task] of tasksOf(step.earlier, from)) {
    const successor = byPlace.get(placeAfter(step, task) ?? '');
    if (successor !== undefined) successors.set(name, successor);
  }
  return successors;
}

function placeAfter({ environment }: DeploymentStep, task: Task): string | undefined {
  const slot = environment.slotAfter(task.slot);
  return slot === undefined ? undefined : placeOf({ ...task, slot });
}

function allTasksOf(release: Release): readonly (readonly [name: string, task: Task])[] {
  return release.processes.flatMap((process) => [...tasksOf(release, process)]);
}

export function tasksOf({ initial }: Release, process: Process): ReadonlyMap<string, Task> {
  return process.tasksIn(initial[0] as SlotValues);
}

export function hasEffects(task: Task | undefined): boolean {
  return (task?.value as TlaRecord | undefined)?.get('effects') !== undefined;
}
