/**
 * Stopping an archetype while one of its tasks runs throws the task's result away. If that task charges a card, the
 * next start cannot tell whether the charge happened. A *grace period* avoids this: running tasks may end, and their
 * archetypes take the results, but no new task starts.
 *
 *     start: work := "job";     \* in a grace period, this section blocks
 *     collect: out := work;     \* but a context that is here already gets to commit
 *
 * `node.close({ graceMilliseconds })` uses it, and so does the hand-over of instances to another process. The period
 * has a time limit, and this file stops nothing. The caller stops the contexts afterwards.
 */
import type { Clock, Environment, MPCalContext, Resource } from '../kernel/index.ts';
import { partsOf } from '../kernel/ending/owned-resources.ts';
import { closedFault, numberFault } from '../option-faults.ts';
import { graces, Task } from '../resources/calls/task.ts';
import type { AnyTask, Grace } from '../resources/calls/task.ts';
import { ResourceError } from '../resources/errors.ts';
import { setLongTimer } from '../timers.ts';

/** The options of `node.close`. */
export interface CloseOptions {
  /** The longest wait for running tasks to end, and for the archetypes to take their results. Default: 0. */
  readonly graceMilliseconds?: number | undefined;
}

/**
 * Returns the grace period in milliseconds, or the error with which `close` should reject. A host may register `close`
 * as the listener of an event, so an argument such as "SIGTERM" means 0 and is no error.
 */
export function graceOf(options: CloseOptions | undefined, environment: Environment): number | Error {
  const problem = (fault: string): Error => new ResourceError('RESOURCE_BAD_OPTION', `close: ${fault}`);
  if (typeof options === 'number')
    return problem(`the argument is a number. Write { graceMilliseconds: ${String(options)} }.`);
  if (typeof options !== 'object' || options === null) return 0;
  const unknown = closedFault(options, { graceMilliseconds: true });
  if (unknown !== undefined) environment.warn?.(problem(`${unknown} It is ignored.`));
  const { graceMilliseconds = 0 } = options;
  const fault = numberFault('graceMilliseconds', graceMilliseconds, 0, false);
  return fault === undefined ? graceMilliseconds : problem(`${fault}. The node stays open.`);
}

/**
 * Resolves once the contexts have taken the results of all their calls, or after `milliseconds`. From now on, their
 * sections block where they would start a call, so the caller must stop them afterwards. Other contexts go on, even
 * if they share a map of tasks with these.
 * @param afterwards Starts a further wait for the rest of the period.
 */
export function drain(
  contexts: Iterable<MPCalContext>,
  clock: Clock,
  milliseconds: number,
  afterwards?: () => Promise<unknown>,
): Promise<void> {
  const graceByContext = new Map<object | undefined, ContextGrace>();
  const bound = new Set<Resource>();
  for (const context of contexts) {
    const grace = (graces.get(context) as ContextGrace | undefined) ?? new ContextGrace(context);
    graces.set(context, grace);
    graceByContext.set(context, grace);
    for (const resource of context.refParams.values()) bound.add(resource);
  }
  for (const part of [...bound].flatMap(partsOf))
    if (part instanceof Task) graceByContext.get(part.caller)?.calls.add(part);
  const busy = [...graceByContext.values()].filter((grace) => grace.begin());
  if (busy.length === 0 && afterwards === undefined) return Promise.resolve();
  return new Promise((resolve) => {
    const timer = setLongTimer(clock, milliseconds, () => {
      for (const grace of busy) grace.end();
      resolve();
    });
    void Promise.all(busy.map(({ ended }) => ended))
      .then(afterwards)
      .then(() => {
        timer.cancel();
        resolve();
      });
  });
}

/**
 * The grace period of one context. `Task` asks it before each call, and tells it when a call ends.
 *
 * There is one exception to the rule that no task starts. A context may be unable to reach a finished result without
 * starting another call first, and blocking it would lose that result. So once it has parked for that reason, one
 * section may start calls, and the grace period covers those too.
 */
class ContextGrace implements Grace {
  /** The tasks whose results the context may still take. */
  readonly calls = new Set<AnyTask>();
  private resolve = (): void => undefined;
  /** Resolves when no result is outstanding, or the time is up. */
  readonly ended = new Promise<void>((resolve) => (this.resolve = resolve));
  private readonly context: MPCalContext;
  /** True if the current section has been kept from starting a task. */
  private wasTaskRefused = false;
  /** True while the current section is the exception that may start tasks. Never true once `isOver`. */
  private mayStartTasks = false;
  private isOver = false;

  constructor(context: MPCalContext) {
    this.context = context;
  }

  /** Looks at the tasks now, and again after the next section. Returns false if there is nothing to wait for. */
  begin(): boolean {
    this.review();
    const isRunning = !this.isOver && this.context.currentLabel !== undefined;
    if (isRunning) this.context.afterSection(() => this.nextSection());
    return !this.isOver;
  }

  /** True if the current section may start this task. */
  admits(task: AnyTask): boolean {
    if (this.mayStartTasks) this.calls.add(task);
    else this.wasTaskRefused = true;
    return this.mayStartTasks;
  }

  /**
   * Ends the period if no result is outstanding, or grants the exception if a result is stuck behind a refused call.
   */
  review(): void {
    if (this.isOver) return;
    const canTake = this.context.currentLabel !== undefined;
    let hasResult = false;
    let isRunning = false;
    for (const task of this.calls) {
      if (task.stage === 'running') isRunning = true;
      else if (task.stage === 'ended' && canTake) hasResult = true;
    }
    if (!hasResult && !isRunning) this.end();
    else if (hasResult && this.wasTaskRefused && !this.mayStartTasks) {
      this.mayStartTasks = true;
      // The refused task could not wake it, since the context may be parking on another task first.
      this.context.wake();
    }
  }

  end(): void {
    this.isOver = true;
    this.mayStartTasks = false;
    this.resolve();
  }

  private nextSection(): void {
    this.wasTaskRefused = false;
    this.mayStartTasks = false;
    this.begin();
  }
}
