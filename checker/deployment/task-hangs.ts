/**
 * A read of an idle task blocks, and so does a start of one whose result is unread. So if the label and the tasks that
 * `migrate` returns do not agree, a process may wait for ever, at once or some steps later:
 *
 *     prepare: order := Next;      \* `migrate` moves the process back here, and keeps `pay` in its tasks
 *     start:   pay := order;       \* this blocks
 *     wait:    result := pay;      \* it was stored here
 *
 * That is no deadlock while any other process runs. So each such task is followed through the new model, to the states in
 * which it may never change again (frozen-task.ts). A process that it blocks there is a hang if nothing can end its wait
 * (task-waits.ts). Any other such wait gets a note, because the model's bounds may hide its end.
 */
import type { FittingState } from '../../runtime/kernel/durable-state/migration.ts';
import { hasMoved, mayRead } from '../../runtime/kernel/durable-state/unread-tasks.ts';
import type { Work } from '../liveness/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { WrongMigration } from './failures.ts';
import { frozenStates } from './frozen-task.ts';
import { ownStatesOf } from './moves.ts';
import type { Process, Task } from './processes.ts';
import type { Release } from './release.ts';
import type { Departure, DeploymentStep, Resumed } from './step.ts';
import { isStopped, usersOf, waiterIn } from './task-waits.ts';

/** `Legs` describes the way to a deployment. */
export interface FoundHangs<Legs> {
  /** The first hang that no larger model would end. The search stops there. */
  readonly certain: { readonly legs: Legs; readonly error: Error } | undefined;
  /** A sentence for each hang that the new spec may have by itself, and for each blocked start that a further call may free. */
  readonly possible: readonly string[];
  /** A sentence for each remaining wait. A right spec may have such a one. */
  readonly undecided: readonly string[];
  /** The tasks that were not followed to the end. */
  readonly cutShort: readonly string[];
}

/** A state after the deployment, for one migrated process. */
interface Start<Legs> {
  readonly values: SlotValues;
  /** False if `migrate` has left its position and its tasks as they were. */
  readonly isEdited: boolean;
  readonly legs: () => Legs;
}

/** One task of one migrated process, with the states in which it has this status after the deployment. */
interface Suspect<Legs> {
  readonly owner: Process;
  readonly name: string;
  readonly task: Task;
  readonly isUnderWay: boolean;
  readonly starts: Start<Legs>[];
}

export class TaskHangs<Legs> {
  private readonly later: Release;
  private readonly suspects = new Map<string, Suspect<Legs>>();

  constructor(later: Release) {
    this.later = later;
  }

  /** Notes the tasks that may block a process after the deployment from `departure` to `arrival`. */
  add(
    step: DeploymentStep,
    departure: Departure,
    resumed: Resumed,
    arrival: SlotValues,
    legs: () => Legs,
  ): void {
    for (const [from, to] of step.pairs) {
      const fitting = resumed.get(to);
      if (fitting?.isMigrated !== true || !to.hasTasks) continue;
      const { state } = fitting;
      const before = departure.values;
      const hasSameTasks = from.tasksUnderWay(before).toSorted().join() === state.tasks.toSorted().join();
      const isEdited = !hasSameTasks || hasMoved(from.framesIn(before), state);
      // A process that stays as it was counts only if the new code of its label has stopped it.
      if (isEdited || (isStopped(to, arrival) && !isStopped(from, before)))
        this.addProcess(to, state, { values: arrival, isEdited, legs });
    }
  }

  private addProcess(owner: Process, migrated: FittingState['state'], start: Start<Legs>): void {
    const { values } = start;
    const underWay = owner.tasksUnderWay(values);
    const mappings = owner.mappings();
    for (const [name, task] of owner.tasksIn(values)) {
      const isUnderWay = underWay.includes(name);
      if (!isUnderWay && !mayRead(migrated, task.parameter, mappings)) continue;
      const key = [owner.number, name, isUnderWay].join();
      const suspect = this.suspects.get(key) ?? { owner, name, task, isUnderWay, starts: [] };
      this.suspects.set(key, suspect);
      suspect.starts.push(start);
    }
  }

  *search(): Work<FoundHangs<Legs>> {
    const possible = new Set<string>();
    const undecided = new Set<string>();
    const cutShort = new Set<string>();
    for (const suspect of this.suspects.values()) {
      const { owner, name, task, isUnderWay, starts } = suspect;
      const users = usersOf(this.later, task);
      const { states, fullyExplored, isWhole } = yield* frozenStates(this.later, owner, task, starts);
      if (!isWhole) cutShort.add(name);
      let ownEnds: ReadonlySet<string> | undefined;
      for (const state of states) {
        yield;
        const { values, start } = state;
        const waiter = waiterIn(values, owner, task, users);
        if (waiter === undefined) continue;
        const step = stepOf(waiter.process, owner, values);
        if (waiter.kind !== 'hung') {
          const isDoubtful =
            waiter.kind === 'blocked' && isUnderWay && start.isEdited && fullyExplored.has(state);
          if (isDoubtful) possible.add(doubtfulStart(owner, name, step));
          else undecided.add(undecidedWait(task.parameter, step));
          continue;
        }
        ownEnds ??= yield* ownEndsOf(this.later, suspect);
        if (ownEnds.has(step)) {
          possible.add(doubtfulEnd(name, step));
          continue;
        }
        const error = new WrongMigration(
          owner,
          isUnderWay ? blockedStart(name, step) : blockedRead(name, step),
        );
        return { certain: { legs: start.legs(), error }, possible: [], undecided: [], cutShort: [] };
      }
    }
    return {
      certain: undefined,
      possible: [...possible],
      undecided: [...undecided],
      cutShort: [...cutShort],
    };
  }
}

/**
 * The steps at which a spec hangs without any deployment. It may well be meant to end there, so `migrate` may be innocent.
 * The model's bounds and the search's limit can hide such a step.
 */
function* ownEndsOf(release: Release, { owner, task }: Suspect<unknown>): Work<ReadonlySet<string>> {
  const users = usersOf(release, task);
  const steps = new Set<string>();
  for (const values of ownStatesOf(release)) {
    yield;
    const waiter = waiterIn(values, owner, task, users);
    if (waiter?.kind === 'hung') steps.add(stepOf(waiter.process, owner, values));
  }
  return steps;
}

function stepOf(process: Process, owner: Process, values: SlotValues): string {
  return `the label ${process.labelIn(values)}${process === owner ? '' : ` of ${process.name}`}`;
}

function blockedStart(task: string, step: string): string {
  return `migrate has kept ${task} in tasks, but ${step} starts a task whose result is unread, and blocks for ever.\nDrop that task, or move the process to the label that reads it.`;
}

function blockedRead(task: string, step: string): string {
  return `After migrate, ${step} waits for the result of ${task}, which is not under way.\nMove the process to the label that starts it, or add it to tasks.`;
}

function doubtfulStart(owner: Process, task: string, step: string): string {
  return `migrate moves ${owner.name} and keeps ${task} in its tasks. Then the model may never read that result, and ${step} cannot start the task. Drop the task, or move the process to the label that reads it. If the read only lacks a call or time, allow more in the new spec`;
}

function doubtfulEnd(task: string, step: string): string {
  return `After migrate, ${step} waits for the task ${task} for ever. The new spec can end there by itself too, so migrate may be right. Let the process finish instead, and the check can tell`;
}

function undecidedWait(task: string, step: string): string {
  return `After migrate, ${step} may wait for the task ${task} for ever. That is normal if the model has used up its calls or its time, or if something else ends the wait. Add a liveness property to decide`;
}
