import { Interruptible, withDurability, withScheduler } from '../../kernel/index.ts';
import type { MPCalContext, MPCalContextConfig, Resource, Scheduler } from '../../kernel/index.ts';
import type { Supervisor } from '../../kernel/resource.ts';
import { FrameVariable } from '../../kernel/variable-resource.ts';
import { withStateHome } from '../../resources/durable/durable-state.ts';
import { ResourceError } from '../../resources/errors.ts';
import { ClockResource, Endpoint, OutputChannel } from '../../resources/index.ts';
import type { Value } from '../../tla/index.ts';
import type { Probation } from './crashes/suspects.ts';
import { discard } from './program.ts';
import type { Bound, Program } from './program.ts';
import { running } from './record.ts';
import type { InstanceRecord } from './record.ts';
import type { InstanceId } from './rows.ts';

export type WhenRoom = Parameters<Supervisor['waitsFor']>[0];

export interface StayHome {
  readonly name: string;
  readonly owner?: string | undefined;
  readonly program: Program;
  readonly scheduler: Scheduler;
  /** Keeps a resource open until the node closes. */
  keep(resource: Resource): void;
  /** The stay may have become idle. */
  rested(stay: Stay): void;
  /** The stay waits for room in a queue of calls, and would lose nothing by leaving. */
  postpone(stay: Stay, whenRoom: WhenRoom): void;
}

/**
 * The `program` of a wait that has read a setting. `params` may give each instance another, so no digest can cover them,
 * and every start looks at the instance again.
 */
const withSettings = 'settings';

/** One period that an instance spends in memory: a context, its own resources, and its row. */
export class Stay implements Supervisor {
  readonly self: InstanceId;
  readonly record: InstanceRecord;
  readonly context: MPCalContext;
  /** Set once it has begun to leave. Never rejects. */
  leaving: Promise<void> | undefined = undefined;
  private readonly home: StayHome;
  private readonly bound: Bound;
  /** Its own, as of its last wait. */
  private readonly outputs: OutputChannel[] = [];
  /** Of the current section. */
  private hasReadSetting = false;
  /** A constant operator may close over a setting, and a definition keeps its result for the whole stay. */
  private hasCalledOperator = false;
  private probation: Probation | undefined = undefined;
  /** Set if a full queue has blocked the current section. */
  private whenRoom: WhenRoom | undefined = undefined;
  /** Set if it has waited for room already. */
  private onTried: (() => void) | undefined = undefined;

  /** Throws if the bindings are wrong, or the stored state does not fit. */
  constructor(
    self: InstanceId,
    input: Record<string, Value>,
    record: InstanceRecord,
    home: StayHome,
    ...configs: MPCalContextConfig[]
  ) {
    const { program } = home;
    const { version = 1, migrate } = program.options;
    this.self = self;
    this.record = record;
    this.home = home;
    this.bound = program.bind(self);
    for (const resource of this.bound.shared) home.keep(resource);
    const instance = {
      name: home.name,
      owner: home.owner,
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
        withScheduler(home.scheduler),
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
    return this.home.name;
  }

  get hasCalls(): boolean {
    for (const endpoint of this.bound.endpoints.values()) if (endpoint.pending > 0) return true;
    return false;
  }

  /** True if it would lose nothing by leaving. */
  get isIdle(): boolean {
    return (
      this.leaving === undefined &&
      this.record.standing?.status === 'waiting' &&
      !this.hasCalls &&
      this.outputs.every(({ isDrained }) => isDrained)
    );
  }

  /** Only a suspect's sections pay for being watched. */
  putOn(probation: Probation): void {
    const runSection = this.context.runSection.bind(this.context);
    this.context.runSection = () => probation.run(runSection);
    this.probation = probation;
  }

  perform<Result>(
    work: () => Result | PromiseLike<Result>,
    signal: AbortSignal,
  ): Result | PromiseLike<Result> {
    return this.probation === undefined ? work() : this.probation.perform(work, signal);
  }

  waitsFor(whenRoom: WhenRoom): boolean {
    if (this.onTried !== undefined || this.hasCalls || !this.isRenewable()) return false;
    if (!this.outputs.every(({ isDrained }) => isDrained)) return false;
    if (this.whenRoom === undefined) this.context.afterSection(() => (this.whenRoom = undefined));
    this.whenRoom = whenRoom;
    return true;
  }

  /** Lets it join full queues. Resolves once its next section has committed or blocked. */
  admit(): Promise<void> {
    return new Promise((resolve) => {
      this.onTried = resolve;
      if (this.context.currentLabel === undefined) resolve();
      else this.context.afterSection(resolve);
    });
  }

  call(name: string, request: Value, signal: AbortSignal | undefined): Promise<unknown> {
    const endpoint = this.bound.endpoints.get(name);
    if (endpoint === undefined) throw this.home.program.noEndpoint(name, this.bound.endpoints);
    return endpoint.call(request, signal && { signal }).finally(() => this.home.rested(this));
  }

  /** Rejects the calls without an answer. Those that the spec has not read get `unread`. */
  rejectCalls(error: Error, unread = error): void {
    for (const endpoint of this.bound.endpoints.values()) endpoint.rejectCalls(error, unread);
  }

  /** Closes its own resources, also those that no parameter leads to. */
  async close(): Promise<void> {
    this.probation?.end();
    const bound = new Set<Resource>();
    this.everyOwnPart((part) => bound.add(part).has(part));
    try {
      await this.context.close();
    } finally {
      discard(this.bound.created.filter((resource) => !bound.has(resource)));
    }
  }

  /** A map may grow, and the new elements of a shared one are shared too. */
  private everyOwnPart(
    holds: (part: Resource) => boolean,
    parts: Iterable<Resource> = Object.values(this.bound.params),
  ): boolean {
    for (const part of parts)
      if (!this.bound.shared.has(part) && !(holds(part) && this.everyOwnPart(holds, part.innerResources())))
        return false;
    return true;
  }

  private onSetting(): void {
    if (!this.hasReadSetting) this.context.afterSection(() => (this.hasReadSetting = false));
    this.hasReadSetting = true;
  }

  private onParked(resources: readonly Resource[]): void {
    const { whenRoom } = this;
    this.whenRoom = undefined;
    this.onTried?.();
    if (whenRoom !== undefined) {
      // A call may have come since an earlier attempt was blocked.
      if (this.hasCalls) this.context.wake();
      else this.home.postpone(this, whenRoom);
      return;
    }
    // Reading the row takes longer than an exact time lasts.
    const deadline = this.context.forecast?.isFleeting === true ? undefined : this.deadlineOf(resources);
    if (deadline === undefined) {
      this.record.update(running);
      return;
    }
    const time = deadline > Number.MAX_SAFE_INTEGER ? undefined : Math.max(0, Math.ceil(deadline));
    const hasSettings =
      this.hasReadSetting || this.hasCalledOperator || resources.some(({ isStateless }) => isStateless);
    const program = hasSettings ? withSettings : this.home.program.digest;
    this.record.update({ status: 'waiting', time, error: undefined, program });
    this.probation?.rested();
    this.home.rested(this);
  }

  /** Undefined if anything but a call or a deadline could wake the section, or if new resources would differ from its own. */
  private deadlineOf(parkedOn: readonly Resource[]): number | undefined {
    const endpoints: Resource[] = [...this.bound.endpoints.values()];
    let deadline = Infinity;
    for (const resource of parkedOn) {
      // An idle task is not among them: it blocks a section only during a grace period.
      const isPatient =
        resource.isStateless === true || resource instanceof FrameVariable || endpoints.includes(resource);
      if (isPatient) continue;
      const bound = resource instanceof ClockResource ? resource.deadlineOf(this.context) : undefined;
      if (bound === undefined) return undefined;
      deadline = Math.min(deadline, bound);
    }
    if (this.isRenewable()) return deadline;
    for (const [name, resource] of Object.entries(this.bound.params))
      if (
        !this.everyOwnPart((part) => part instanceof Interruptible || this.forgetsNothing(part), [resource])
      )
        this.warnOf(name);
    return undefined;
  }

  private isRenewable(): boolean {
    this.outputs.length = 0;
    return this.everyOwnPart((part) => this.forgetsNothing(part));
  }

  private forgetsNothing(part: Resource): boolean {
    if (part instanceof Interruptible) return !part.isUnderWay;
    if (part instanceof Endpoint) return [...this.bound.endpoints.values()].includes(part);
    if (part instanceof OutputChannel) return this.follows(part);
    return part instanceof ClockResource || part.isStateless === true;
  }

  /** False if the host holds the channel to receive from it. A consumer may call its instance, so it finishes first. */
  private follows(output: OutputChannel): boolean {
    output.onDrained ??= () => this.home.rested(this);
    this.outputs.push(output);
    return output.hasConsumer;
  }

  private warnOf(parameter: string): void {
    const {
      program: { warnedOf, archetype },
      scheduler,
    } = this.home;
    if (warnedOf.size === warnedOf.add(parameter).size) return;
    const message = `idle instances of ${archetype.name} stay in memory as "running", because their own resource ${parameter} would lose its state. Create it outside params, keep the state in a variable of the archetype, or give an output channel a consumer.`;
    scheduler.environment.warn?.(new ResourceError('INSTANCE_STAYS', message));
  }
}
