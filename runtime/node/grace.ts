/** The grace period of contexts that are about to stop: their tasks end, and no others start. */
import type { Clock, Environment, MPCalContext, Resource } from '../kernel/index.ts';
import { partsOf } from '../kernel/owned-resources.ts';
import { closedFault, numberFault } from '../option-faults.ts';
import { graces, Task } from '../resources/calls/task.ts';
import type { AnyTask, Grace } from '../resources/calls/task.ts';
import { ResourceError } from '../resources/errors.ts';
import { setLongTimer } from '../timers.ts';

export interface CloseOptions {
  /** The longest wait for running tasks to end, and for the archetypes to take their results. Default: 0. */
  readonly graceMilliseconds?: number | undefined;
}

/** The grace period in milliseconds. `close` may be the listener of an event, so other arguments do not refuse it. */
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
 */
export function drain(contexts: Iterable<MPCalContext>, clock: Clock, milliseconds: number): Promise<void> {
  const held = new Map<object | undefined, ContextGrace>();
  const bound = new Set<Resource>();
  for (const context of contexts) {
    const grace = (graces.get(context) as ContextGrace | undefined) ?? new ContextGrace(context);
    graces.set(context, grace);
    held.set(context, grace);
    for (const resource of context.refParams.values()) bound.add(resource);
  }
  for (const part of [...bound].flatMap(partsOf))
    if (part instanceof Task) held.get(part.caller)?.calls.add(part);
  const busy = [...held.values()].filter((grace) => grace.begin());
  if (busy.length === 0) return Promise.resolve();
  const timer = setLongTimer(clock, milliseconds, () => {
    for (const grace of busy) grace.end();
  });
  return Promise.all(busy.map(({ ended }) => ended)).then(() => timer.cancel());
}

/**
 * A context that cannot reach a result without starting another call would lose that result if it were held back. So
 * once it has parked for that reason, one section may start calls, and the grace period covers those too.
 */
class ContextGrace implements Grace {
  /** The tasks whose results the context may still take. */
  readonly calls = new Set<AnyTask>();
  private resolve = (): void => undefined;
  readonly ended = new Promise<void>((resolve) => (this.resolve = resolve));
  private readonly context: MPCalContext;
  /** The current section was kept from starting a task. */
  private isRefused = false;
  private isExcused = false;
  private isOver = false;

  constructor(context: MPCalContext) {
    this.context = context;
  }

  /** Returns false if there is nothing to wait for. */
  begin(): boolean {
    this.review();
    const isRunning = !this.isOver && this.context.currentLabel !== undefined;
    if (isRunning) this.context.afterSection(() => this.nextSection());
    return !this.isOver;
  }

  admits(task: AnyTask): boolean {
    if (this.isExcused) this.calls.add(task);
    else this.isRefused = true;
    return this.isExcused;
  }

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
    else if (hasResult && this.isRefused && !this.isExcused) {
      this.isExcused = true;
      // The refused task could not wake it, since the context may be parking on another task first.
      this.context.wake();
    }
  }

  end(): void {
    this.isOver = true;
    this.isExcused = false;
    this.resolve();
  }

  private nextSection(): void {
    this.isRefused = false;
    this.isExcused = false;
    this.begin();
  }
}
