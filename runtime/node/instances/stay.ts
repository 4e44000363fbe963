/**
 * A *stay* is one period that an instance spends in memory. It is an ordinary durable context, with new resources and
 * with the instance's row as its state variable (record.ts).
 *
 * The hard question is when a stay may end. Dropping the context is safe only if a later one would be woken by the same
 * events. So whenever a section parks, the stay looks at the resources on which it has parked:
 *
 *     take: either with (c = api) { ... } or { await clock >= deadline; goto Done; };
 *
 * Only a call or the deadline can wake this section, and both work without a context. The row becomes `waiting` with
 * that deadline, usually in the same batch as the previous section, and the stay may end. A section that waits for a
 * task or a mailbox leaves the row `running`, and stays in memory. So does an instance with a resource that would lose
 * its state.
 *
 * The stay only reports that it is idle. stay-manager.ts decides when it ends.
 */
import { Interruptible, withDurability, withScheduler } from '../../kernel/index.ts';
import type { MPCalContext, MPCalContextConfig, Resource, Scheduler } from '../../kernel/index.ts';
import type { Supervisor } from '../../kernel/contract/supervisor.ts';
import { FrameVariable } from '../../kernel/contract/variable-resource.ts';
import type { CarriedWaits } from '../../kernel/evaluation/starvation-guard.ts';
import { withStateHome } from '../../resources/durable/durable-state.ts';
import { ResourceError } from '../../resources/errors.ts';
import { ClockResource, Endpoint, OutputChannel } from '../../resources/index.ts';
import { sameValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { Admission } from './admission.ts';
import type { SuspectTracker } from './crashes/tracker.ts';
import type { LastingWaits } from './lasting-waits.ts';
import type { AttemptedCall, OvertakenCalls } from './overtaken-calls.ts';
import { discard } from './program.ts';
import type { StayResources, Program } from './program.ts';
import { running } from './record.ts';
import type { InstanceRecord } from './record.ts';
import type { InstanceId } from './rows.ts';

/** Registers a callback for the time when a full queue of calls has room. */
export type WhenRoom = Parameters<Supervisor['waitsFor']>[0];

export interface StayServices {
  readonly name: string;
  readonly owner?: string | undefined;
  readonly program: Program;
  readonly scheduler: Scheduler;
  readonly lastingWaits: LastingWaits;
  readonly overtakenCalls: OvertakenCalls;
  /** Keeps a resource open until the node closes. */
  keep(resource: Resource): void;
  /** The stay may have become idle. */
  noteIdle(stay: Stay): void;
  /** The stay waits for room in a queue of calls, and would lose nothing by leaving. */
  postpone(stay: Stay, whenRoom: WhenRoom): void;
}

/**
 * The `program` of a row whose wait has read a setting, such as the duration of a timer. `params` may give each
 * instance another value, so no digest can cover it. This word equals no digest, so every start looks at the instance
 * again.
 */
const withSettings = 'settings';

/** A context, its own resources, and its row. As the context's `Supervisor`, it has a say in the tasks that start. */
export class Stay implements Supervisor {
  readonly self: InstanceId;
  readonly record: InstanceRecord;
  readonly context: MPCalContext;
  /** Undefined in the first stay of an instance. */
  readonly waits: CarriedWaits | undefined;
  /** Set by `StayManager.leave` once the stay has begun to end. Never rejects. */
  leaving: Promise<void> | undefined = undefined;
  private readonly services: StayServices;
  private readonly bound: StayResources;
  /** Its own output channels, as `canRecreateResources` last found them. */
  private readonly outputs: OutputChannel[] = [];
  /** True if the current section has read a setting. */
  private hasReadSetting = false;
  /**
   * True once any section has called a constant operator, which may close over a setting. It is never reset, because a
   * definition keeps its result for the whole stay.
   */
  private hasCalledOperator = false;
  /** Set if the instance is suspected of crashing the process. */
  private tracker: SuspectTracker | undefined = undefined;
  /** Set if a full queue of calls has blocked the current section. */
  private whenRoom: WhenRoom | undefined = undefined;
  /** The calls that full queues have blocked, since the current section last parked. */
  private readonly blockedCalls: (AttemptedCall & { readonly isFair: boolean })[] = [];
  /** Set by `admit`, for example if the instance has been postponed once already. It then waits for room in memory. */
  private admission: Admission | undefined = undefined;
  /** True once the current section has used the admission. It may start several calls, which count as one. */
  private hasUsedAdmission = false;

  /** Throws if the bindings are wrong, or the stored state does not fit. */
  constructor(
    self: InstanceId,
    input: Record<string, Value>,
    record: InstanceRecord,
    services: StayServices,
    ...configs: MPCalContextConfig[]
  ) {
    const { program } = services;
    const { version = 1, migrate } = program.options;
    this.self = self;
    this.record = record;
    this.services = services;
    this.waits = record.lifecycle && services.lastingWaits.of(record.id);
    this.bound = program.bind(self, (resource) => services.keep(resource));
    const instance = {
      name: services.name,
      owner: services.owner,
      waits: this.waits,
      storedTurns: record.turns,
      noteTurns: (turns: Value | undefined) => record.noteTurns(turns),
      onParked: (resources: readonly Resource[]) => this.onParked(resources),
      onSetting: () => this.onSetting(),
      watching: (operators: MPCalContext['constantOperators']) =>
        operators.map((operator) => (...args: Value[]): Value => {
          this.hasCalledOperator = true;
          return operator(...args);
        }),
    };
    try {
      this.context = program.newContext(
        self,
        { ...this.bound.params, ...input },
        withScheduler(services.scheduler),
        withDurability(record.store),
        withStateHome({ version, ...(migrate && { migrate }), variable: record, instance }),
        ...configs,
      );
    } catch (error) {
      discard(this.bound.created);
      throw error;
    }
    this.context.supervisor = this;
  }

  get name(): string {
    return this.services.name;
  }

  get hasCalls(): boolean {
    for (const endpoint of this.bound.endpoints.values()) if (endpoint.pending > 0) return true;
    return false;
  }

  /** The output channels that belong to this stay, by their parameter. */
  ownOutputs(): ReadonlyMap<string, readonly OutputChannel[]> {
    const outputs = new Map<string, OutputChannel[]>();
    for (const [parameter, resource] of Object.entries(this.bound.params)) {
      const found: OutputChannel[] = [];
      const collect = (part: Resource): boolean => {
        if (part instanceof OutputChannel) found.push(part);
        return true;
      };
      this.everyOwnPart(collect, [resource]);
      if (found.length > 0) outputs.set(parameter, found);
    }
    return outputs;
  }

  /** Visits the stay's own output channels under a parameter, also those that a map creates later. */
  followOutputs(parameter: string, visit: (output: OutputChannel) => void): void {
    const follow = (part: Resource | undefined): void => {
      if (part === undefined || this.bound.shared.has(part)) return;
      if (part instanceof OutputChannel) visit(part);
      else part.followElements?.('outputs', follow);
    };
    follow(this.bound.params[parameter]);
  }

  /** True if it would lose nothing by leaving. */
  get isIdle(): boolean {
    return (
      this.leaving === undefined &&
      this.record.lifecycle?.status === 'waiting' &&
      !this.hasCalls &&
      this.outputs.every(({ isDrained }) => isDrained)
    );
  }

  /**
   * Runs all sections through the tracker. The method is replaced on this context alone, so other instances pay
   * nothing.
   */
  trackWith(tracker: SuspectTracker): void {
    const runSection = this.context.runSection.bind(this.context);
    this.context.runSection = () => tracker.run(runSection);
    this.tracker = tracker;
  }

  perform<Result>(
    work: () => Result | PromiseLike<Result>,
    signal: AbortSignal,
  ): Result | PromiseLike<Result> {
    return this.tracker === undefined ? work() : this.tracker.perform(work, signal);
  }

  /**
   * A task has found its queue full. Returns true if the instance can wait for room on disk, which blocks the section.
   */
  waitsFor(whenRoom: WhenRoom, group: string): boolean {
    const call = this.callOf(group);
    if (!this.mayBePostponed || this.services.overtakenCalls.has(this.record.id, call)) return false;
    if (!this.canRecreateResources() || !this.outputs.every(({ isDrained }) => isDrained)) return false;
    const before = this.record.value;
    if (this.whenRoom === undefined) this.context.afterSection(() => this.afterFullQueue(before));
    this.whenRoom = whenRoom;
    this.blockedCalls.push({ ...call, isFair: this.context.isInFairBranch });
    return true;
  }

  noteQueued(group: string, isQueueFull: boolean): void {
    const call = this.callOf(group);
    this.services.overtakenCalls.noteMade(this.record.id, call);
    if (!isQueueFull || this.admission === undefined || this.hasUsedAdmission) return;
    this.admission.use(call.label, this.record.value);
    this.hasUsedAdmission = true;
    this.context.afterSection(() => (this.hasUsedAdmission = false));
  }

  /** Lets the instance join full queues. Resolves once its next section has committed or blocked. */
  admit(): Promise<void> {
    return new Promise((resolve) => {
      this.admission = new Admission(resolve);
      if (this.context.currentLabel === undefined) resolve();
      else this.context.afterSection(resolve);
    });
  }

  call(name: string, request: Value, signal: AbortSignal | undefined): Promise<unknown> {
    const endpoint = this.bound.endpoints.get(name);
    if (endpoint === undefined) throw this.services.program.noEndpoint(name, this.bound.endpoints);
    return endpoint.call(request, signal && { signal }).finally(() => this.services.noteIdle(this));
  }

  /** Rejects the calls without an answer. Those that the spec has not read get `unread`. */
  rejectCalls(error: Error, unread = error): void {
    for (const endpoint of this.bound.endpoints.values()) endpoint.rejectCalls(error, unread);
  }

  /** Closes the context and the stay's own resources, including those that `params` created but did not return. */
  async close(): Promise<void> {
    this.tracker?.end();
    const bound = new Set<Resource>();
    this.everyOwnPart((part) => {
      bound.add(part);
      return true;
    });
    try {
      await this.context.close();
    } finally {
      discard(this.bound.created.filter((resource) => !bound.has(resource)));
    }
  }

  /**
   * True if `holds` is true of all the stay's own resources and their elements. It walks them each time, because a map
   * may grow. It skips a shared map entirely, since the new elements of that are shared too.
   */
  private everyOwnPart(
    holds: (part: Resource) => boolean,
    parts: Iterable<Resource> = Object.values(this.bound.params),
  ): boolean {
    for (const part of parts)
      if (!this.bound.shared.has(part) && !(holds(part) && this.everyOwnPart(holds, part.innerResources())))
        return false;
    return true;
  }

  private get mayBePostponed(): boolean {
    return this.admission?.isValid !== true && !this.hasCalls;
  }

  private callOf(group: string): AttemptedCall {
    return { label: this.context.currentLabel ?? '', group, choices: this.context.choicesOfAttempt() };
  }

  /**
   * A section that has met a full queue has ended. Unless it has parked since, it has made another choice. The call is owed a
   * turn if its branch is fair, or if that choice has changed nothing, since the model's fairness then forces the call.
   * @param before The state before that section.
   */
  private afterFullQueue(before: Value): void {
    const { record, services } = this;
    const calls = this.blockedCalls.splice(0);
    this.whenRoom = undefined;
    if (calls.length === 0 || this.context.currentLabel === undefined) return;
    const hasIdled = sameValue(before, record.value);
    for (const call of calls) if (call.isFair || hasIdled) services.overtakenCalls.add(record.id, call);
  }

  private hasDeadlineOn(resource: Resource): boolean {
    return resource instanceof ClockResource && (resource.deadlineOf(this.context) ?? Infinity) < Infinity;
  }

  private onSetting(): void {
    if (!this.hasReadSetting) this.context.afterSection(() => (this.hasReadSetting = false));
    this.hasReadSetting = true;
  }

  /** The current section has blocked on these resources. Decides whether the row is `running` or `waiting`. */
  private onParked(resources: readonly Resource[]): void {
    const { whenRoom } = this;
    this.whenRoom = undefined;
    this.blockedCalls.length = 0;
    this.admission?.onTried();
    if (whenRoom !== undefined) {
      // Only room in the queue would bring a postponed instance back, so it would miss a deadline of another branch.
      if (resources.some((resource) => this.hasDeadlineOn(resource))) void this.admit();
      // A call may have come since an earlier attempt was blocked.
      if (this.mayBePostponed) this.services.postpone(this, whenRoom);
      else this.context.wake();
      return;
    }
    // A test such as `clock = t` holds for one millisecond, and reading the row takes longer. So that instance stays.
    const deadline = this.context.forecast?.isFleeting === true ? undefined : this.deadlineOf(resources);
    if (deadline === undefined) {
      this.record.update(running);
      return;
    }
    const time = deadline > Number.MAX_SAFE_INTEGER ? undefined : Math.max(0, Math.ceil(deadline));
    const hasSettings =
      this.hasReadSetting || this.hasCalledOperator || resources.some(({ isStateless }) => isStateless);
    const program = hasSettings ? withSettings : this.services.program.digest;
    this.record.update({ status: 'waiting', time, error: undefined, program });
    this.tracker?.noteIdle();
    this.services.noteIdle(this);
  }

  /**
   * The time at which the parked section must run again, or Infinity if only a call can wake it. Undefined if the
   * instance must stay in memory: something else could wake it, or its resources would lose their state.
   */
  private deadlineOf(parkedOn: readonly Resource[]): number | undefined {
    const endpoints: Resource[] = [...this.bound.endpoints.values()];
    let deadline = Infinity;
    for (const resource of parkedOn) {
      // An idle task does not count here. It blocks a section only during a grace period, which the next stay will not
      // have.
      const survivesLeaving =
        resource.isStateless === true || resource instanceof FrameVariable || endpoints.includes(resource);
      if (survivesLeaving) continue;
      const bound = resource instanceof ClockResource ? resource.deadlineOf(this.context) : undefined;
      if (bound === undefined) return undefined;
      deadline = Math.min(deadline, bound);
    }
    if (this.canRecreateResources()) return deadline;
    // A running task ends by itself. Any other obstacle is permanent, so the host should hear of it.
    const isNoObstacle = (part: Resource): boolean => part instanceof Interruptible || this.canRecreate(part);
    for (const [name, resource] of Object.entries(this.bound.params))
      if (!this.everyOwnPart(isNoObstacle, [resource])) this.warnOf(name);
    return undefined;
  }

  /** True if calling `params` again would give resources that are as good as the present ones. */
  private canRecreateResources(): boolean {
    this.outputs.length = 0;
    return this.everyOwnPart((part) => this.canRecreate(part));
  }

  private canRecreate(part: Resource): boolean {
    if (part instanceof Interruptible) return !part.isUnderWay;
    if (part instanceof Endpoint) return [...this.bound.endpoints.values()].includes(part);
    if (part instanceof OutputChannel) return this.trackOutput(part);
    return part instanceof ClockResource || part.isStateless === true;
  }

  /**
   * Makes `isIdle` wait until the channel is drained, since a consumer may call its instance. Returns false if there is
   * no consumer: the host then holds this very channel to receive from it.
   */
  private trackOutput(output: OutputChannel): boolean {
    output.onDrained ??= () => this.services.noteIdle(this);
    this.outputs.push(output);
    return output.hasConsumer;
  }

  private warnOf(parameter: string): void {
    const {
      program: { warnedOf, archetype },
      scheduler,
    } = this.services;
    if (warnedOf.has(parameter)) return;
    warnedOf.add(parameter);
    const message = `idle instances of ${archetype.name} stay in memory as "running", because their own resource ${parameter} would lose its state. Create it outside params, keep the state in a variable of the archetype, or give an output channel a consumer.`;
    scheduler.environment.warn?.(new ResourceError('INSTANCE_STAYS', message));
  }
}
