import { currentAsyncContext } from '../../async-context.ts';
import { Interruptible } from '../../kernel/durable-state/tasks.ts';
import type { Environment, Timer } from '../../kernel/environment.ts';
import { reasonOf, reasonWithCauses } from '../../kernel/errors.ts';
import { nodeEnvironment } from '../../kernel/node-environment.ts';
import type { Waiter } from '../../kernel/contract/bookkeeping.ts';
import type { Outlet } from '../../kernel/contract/outlet.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import { watchful } from '../../option-faults.ts';
import type { Rules } from '../../option-faults.ts';
import { anyValue } from '../../schema/index.ts';
import type { Schema } from '../../schema/index.ts';
import { setLongTimer } from '../../timers.ts';
import { recordMaker } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { closedError, requireNumber, ResourceError } from '../errors.ts';
import { checkResourceOptions } from '../options.ts';
import { groupOf, TaskQueue } from './task-queue.ts';
import type { Place } from './task-queue.ts';

/** The host's side of a task. `signal` aborts when the call times out or the task closes. */
export type TaskFunction<Input, Output> = (input: Input, signal: AbortSignal) => Output | PromiseLike<Output>;

/** The types and the limits of a task. */
export interface TaskOptions<Input, Output> {
  /** The type of the values that the spec writes. Default: any plain data. */
  readonly input?: Schema<Input>;
  /** The type of the function's results. Default: any plain data, with TRUE for `undefined`. */
  readonly output?: Schema<Output>;
  /** After this time, a call's signal aborts, and its result is `Failed("timeout")`. Default: no limit. */
  readonly timeoutMilliseconds?: number | undefined;
  /** The most calls of its group that run at once in this process. The others wait, in order. Default: no limit. */
  readonly concurrency?: number | undefined;
  /** Names the tasks that share the limit. Default: those of one parameter, in all instances and all elements of a map. */
  readonly group?: string | undefined;
  /** Supplies the time, and receives warnings. Default: Node's. */
  readonly environment?: Environment;
}

export type AnyTask = Pick<Task, 'stage'>;

/** Decides on the calls of a context that is about to stop. */
export interface Grace {
  /** False blocks the section that would start a call. */
  admits(task: AnyTask): boolean;
  /** Called when a call has ended or was taken, and when the context has parked on a task. */
  review(): void;
}

/** By context. */
export const graces = new WeakMap<object, Grace>();

/** One run of the function. */
interface Call {
  readonly controller: AbortController;
  timer: Timer | undefined;
  onEnd: (() => void)[] | undefined;
}

const optionRules: Rules<TaskOptions<unknown, unknown>> = {
  input: true,
  output: true,
  timeoutMilliseconds: true,
  concurrency: true,
  group: true,
  environment: true,
};
const successRecord = recordMaker(['ok', 'value']);
const failureRecord = recordMaker(['ok', 'error']);

/**
 * Lets the spec call an async function. A write starts it once the step's changes are on disk. A read waits for the
 * result and takes it: `[ok |-> TRUE, value |-> v]` or `[ok |-> FALSE, error |-> "text"]`. A write blocks until the last
 * result has been taken.
 * @example
 * ```ts
 * import { openNode } from 'mpcal-ts/runtime';
 * import { newAFetch } from './demo.js';
 *
 * const node = await openNode({ self: 5 });
 * const lookup = node.task(async (name: string) => name.length, { timeoutMilliseconds: 60_000 });
 * const out = (result: unknown) => console.log(JSON.stringify(result));
 * await node.run(newAFetch, { params: { lookup, out } }); // => {"ok":true,"value":3}
 * await node.close();
 * ```
 */
export class Task<Input = Plain, Output = Plain> extends Interruptible {
  declare readonly '~read'?: () => { ok: true; value: Output } | { ok: false; error: string };
  declare readonly '~write'?: (input: Input) => void;
  declare readonly '~index'?: ['a task has no index: wrap it in newHashMap'];
  override readonly readsFromHost = true;
  /** Node only: the context that wrote last. */
  caller: Attempt | undefined = undefined;
  private readonly work: TaskFunction<Input, Output>;
  override readonly inputType: Schema<Input>;
  private readonly outputs: Schema<Output> | undefined;
  private readonly environment: Environment;
  private readonly timeoutMilliseconds: number;
  private readonly concurrency: number;
  private group: string | undefined;
  /** Set from the commit of a call to its end, if there is a limit. */
  private place: Place | undefined = undefined;
  private readonly inHostContext = currentAsyncContext();
  private isBusy = false;
  private result: Value | undefined = undefined;
  /** Set until the function ends or is given up. */
  private running: Call | undefined = undefined;
  private isTaken = false;
  private written: { readonly input: Input } | undefined = undefined;
  private takenListeners: Set<(taker: CommitScope) => void> | undefined = undefined;
  private closed = false;
  /** An archetype that ends does not abandon its last call. */
  private readonly outlet: Outlet = {
    onFailure: () => () => undefined,
    whenIdle: () =>
      new Promise((resolve) => {
        if (this.running === undefined) resolve();
        else (this.running.onEnd ??= []).push(resolve);
      }),
  };

  constructor(work: TaskFunction<Input, Output>, options: TaskOptions<Input, Output>) {
    super();
    if (typeof work !== 'function')
      throw new ResourceError('RESOURCE_BAD_OPTION', 'the first argument of a task must be a function');
    const { input, output, timeoutMilliseconds = Infinity, environment = nodeEnvironment() } = options;
    requireNumber('timeoutMilliseconds of a task', timeoutMilliseconds, 1, false);
    const { concurrency = Infinity, group } = options;
    if (concurrency !== Infinity) requireNumber('concurrency of a task', concurrency, 1, true);
    if (group !== undefined && (typeof group !== 'string' || options.concurrency === undefined))
      throw new ResourceError(
        'RESOURCE_BAD_OPTION',
        'group of a task must be a string, and needs the option concurrency',
      );
    checkResourceOptions('a task', options, optionRules, watchful);
    this.work = work;
    this.inputType = input ?? (anyValue as Schema<Input>);
    this.outputs = output;
    this.timeoutMilliseconds = timeoutMilliseconds;
    this.concurrency = concurrency;
    this.group = group;
    this.environment = environment;
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['Task'];
  }

  /** Node only: the progress of the last call. One that waits for its commit or for the disk counts as running. */
  get stage(): 'idle' | 'running' | 'ended' {
    if (this.closed || (!this.isBusy && this.written === undefined)) return 'idle';
    return this.result === undefined ? 'running' : 'ended';
  }

  override get isUnderWay(): boolean {
    return this.isBusy;
  }

  override interrupt(): void {
    if (this.isBusy) return;
    this.isBusy = true;
    this.result = failureRecord([false, 'interrupted']);
  }

  override onceTaken(listener: (taker: CommitScope) => void): void {
    (this.takenListeners ??= new Set()).add(listener);
  }

  override commit(scope: CommitScope): void {
    const { isTaken, written } = this;
    this.abort();
    if (isTaken) this.result = undefined;
    if (isTaken || written !== undefined) this.isBusy = written !== undefined;
    if (isTaken) {
      const listeners = this.takenListeners;
      this.takenListeners = undefined;
      listeners?.forEach((listener) => listener(scope));
      this.announce();
    }
    if (written === undefined) return;
    scope.follow?.(this.outlet);
    if (this.group !== undefined) {
      this.place = { concurrency: this.concurrency, start: () => this.startInTurn(written.input) };
      this.caller?.supervisor?.noteQueued(this.group, this.queue.isFull);
      this.queue.reserve(this.place);
    }
    scope.release(
      () => this.begin(written.input),
      () => this.end(failureRecord([false, 'interrupted'])),
    );
  }

  override abort(): void {
    this.isTaken = false;
    this.written = undefined;
  }

  /** Aborts the signal of a running call, and does not wait for the function. */
  override close(): Promise<void> {
    this.closed = true;
    const { running } = this;
    this.end(undefined);
    if (running !== undefined) this.inHostContext(() => running.controller.abort(closedError('task')));
    return Promise.resolve();
  }

  override park(waiter: Waiter): void {
    super.park(waiter);
    graces.get(waiter)?.review();
  }

  protected override readValue(): Value | undefined {
    if (this.closed) throw closedError('task');
    if (this.written !== undefined) throw needsLabel('reads the result of a task that it starts');
    if (this.isTaken || this.result === undefined) return undefined;
    this.isTaken = true;
    return this.result;
  }

  protected override writeValue(value: Value, attempt: Attempt): boolean {
    if (this.closed) throw closedError('task');
    if (this.written !== undefined) throw needsLabel('starts a task twice');
    if (this.isBusy && !this.isTaken) return false;
    if (graces.get(attempt)?.admits(this) === false) return false;
    if (this.concurrency !== Infinity && this.waitsForRoom(attempt)) return false;
    this.caller = attempt;
    try {
      this.written = { input: this.inputType.fromValue(value, 'the input of a task') };
    } catch (cause) {
      throw new ResourceError('RESOURCE_BAD_VALUE', reasonOf(cause), { cause });
    }
    return true;
  }

  private get queue(): TaskQueue {
    return TaskQueue.of(this.environment.clock, this.group as string);
  }

  private waitsForRoom(attempt: Attempt): boolean {
    const { clock } = this.environment;
    const group = (this.group ??= groupOf(this, attempt));
    if (TaskQueue.find(clock, group)?.isFull !== true) return false;
    return (
      attempt.supervisor?.waitsFor((bringBack) => TaskQueue.of(clock, group).whenRoom(bringBack), group) ===
      true
    );
  }

  private begin(input: Input): void {
    if (this.closed) return;
    this.running = { controller: new AbortController(), timer: undefined, onEnd: undefined };
    if (this.place === undefined) this.start(input);
    else this.queue.ready(this.place);
  }

  /** The process may have lost the instance while the call waited. */
  private startInTurn(input: Input): void {
    const interrupt = (): void => this.end(failureRecord([false, 'interrupted']));
    const unsure = this.caller?.dependsOnStores?.find(({ storage }) => storage.isLeased?.() === false);
    if (this.caller?.supervisor?.leaving !== undefined) interrupt();
    else if (unsure === undefined) this.start(input);
    else unsure.release(() => this.start(input), interrupt);
  }

  private start(input: Input): void {
    const call = this.running;
    if (call === undefined) return;
    this.inHostContext(() => {
      if (this.timeoutMilliseconds !== Infinity)
        call.timer = setLongTimer(this.environment.clock, this.timeoutMilliseconds, () => this.timeOut(call));
      void this.perform(call, input);
    });
  }

  private async perform(call: Call, input: Input): Promise<void> {
    // The host's code must not run inside a commit.
    await Promise.resolve();
    if (this.running !== call) return;
    let outcome: () => Value;
    try {
      const { signal } = call.controller;
      const faults = this.environment.simulation?.tasks;
      const simulated = faults && {
        signal,
        hasTimeLimit: call.timer !== undefined,
        perform: (own: AbortSignal) => this.work(input, own),
      };
      const output = await ((simulated && faults.beforeCall(simulated)) ?? this.callWork(input, signal));
      const lost = simulated && faults.afterCall(simulated);
      if (lost !== undefined) await lost;
      outcome = () => this.resultOf(output);
    } catch (error) {
      // A spec may well let the empty text stand for no error.
      outcome = () => failureRecord([false, reasonWithCauses(error) || 'Error']);
    }
    // The task may have given up this call, and started another.
    if (this.running === call) this.end(outcome());
  }

  private callWork(input: Input, signal: AbortSignal): Output | PromiseLike<Output> {
    const supervisor = this.caller?.supervisor;
    return supervisor === undefined
      ? this.work(input, signal)
      : supervisor.perform(() => this.work(input, signal), signal);
  }

  private timeOut({ controller }: Call): void {
    this.end(failureRecord([false, 'timeout']));
    const message = `the call of a task has not ended within ${this.timeoutMilliseconds} ms`;
    controller.abort(new ResourceError('TASK_TIMED_OUT', message));
  }

  private end(result: Value | undefined): void {
    const { running: call, place } = this;
    this.running = this.place = undefined;
    this.result = result;
    call?.timer?.cancel();
    if (place !== undefined) this.queue.release(place);
    if (call?.onEnd !== undefined) for (const listener of call.onEnd) listener();
    this.announce();
  }

  private announce(): void {
    this.wake();
    if (this.caller !== undefined) graces.get(this.caller)?.review();
  }

  private resultOf(output: Output): Value {
    try {
      const place = 'the result of a task';
      const value =
        this.outputs?.toValue(output, place) ??
        anyValue.toValue(output === undefined ? true : (output as Plain), place);
      return successRecord([true, value]);
    } catch (cause) {
      // The call has had its effects, and the spec may now repeat it.
      const message = `a task has succeeded, but the spec reads a failure: ${reasonOf(cause)}`;
      this.environment.warn?.(new ResourceError('RESOURCE_BAD_VALUE', message, { cause }));
      return failureRecord([false, reasonOf(cause)]);
    }
  }
}

function needsLabel(mistake: string): ResourceError {
  const message = `one section ${mistake}. A task starts when its section commits, so put a label in between.`;
  return new ResourceError('RESOURCE_CAPACITY_EXCEEDED', message);
}

/** Creates a task. Bind it to one archetype. For several calls at a time, run several instances, each with its own. */
export function newTask<Input = Plain, Output = Plain>(
  work: TaskFunction<Input, Output>,
  options: TaskOptions<Input, Output> = {},
): Task<Input, Output> {
  return new Task(work, options);
}
