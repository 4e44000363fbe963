import type { NeedsIndex } from '../../kernel/contract/directions.ts';
import { Resource } from '../../kernel/resource.ts';
import type { Attempt } from '../../kernel/resource.ts';
import { MonitorClient, NetworkError, newCounters, transportOf } from '../../net/index.ts';
import type { NetContext, NetTimer, NetworkCounters, TransportOptions } from '../../net/index.ts';
import { rule } from '../../option-faults.ts';
import type { Rules } from '../../option-faults.ts';
import { ValueMap, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { closedError, requireNumber } from '../errors.ts';
import { checkResourceOptions } from '../options.ts';

// prettier-ignore
const optionRules: Rules<FailureDetectorOptions> = {
  pullIntervalMilliseconds: true, timeoutMilliseconds: true, transport: rule.vital,
  tls: { isVital: true, aliases: ['ssl'] },
  environment: rule.required('nodeEnvironment(), or that of a node'),
};

/** The options of `newFailureDetector`. A node has all that they need, so you can pass the node itself. */
export interface FailureDetectorOptions extends TransportOptions {
  /** The time between polls of a monitor. Default: 200. */
  readonly pullIntervalMilliseconds?: number;
  /** The time a monitor has to reply before its nodes are suspected. Default: 100. It adapts to slow links, up to 1,000. */
  readonly timeoutMilliseconds?: number;
}

/** Monitors answer with a few bytes per node. */
const frameLimitBytes = 64 * 1024;

/**
 * A failure detector, indexed by node id. A read returns TRUE if the node's monitor reports it dead, is unreachable, or
 * replies late. A slow node may be suspected wrongly until it replies. Monitoring starts at the first read, and the
 * node counts as alive until the first reply or timeout.
 */
export class FailureDetector extends Resource {
  declare readonly '~read'?: NeedsIndex;
  declare readonly '~write'?: NeedsIndex;
  declare readonly '~index'?: (id: unknown) => Suspicion;
  private readonly monitorAddressOf: (id: Value) => string | undefined;
  private readonly pullIntervalMilliseconds: number;
  private readonly timeoutMilliseconds: number;
  private readonly context: NetContext & { readonly counters: ReturnType<typeof newCounters> };
  private suspicions = new ValueMap<Suspicion>();
  private readonly clients = new Map<string, MonitorClient>();
  private pull: NetTimer | undefined = undefined;
  private timeout: NetTimer | undefined = undefined;
  private closed = false;

  constructor(monitorAddressOf: (id: Value) => string | undefined, options: FailureDetectorOptions) {
    super();
    checkResourceOptions('a failure detector', options, optionRules);
    const { environment } = options;
    const transport = transportOf(options);
    this.monitorAddressOf = monitorAddressOf;
    this.pullIntervalMilliseconds = options.pullIntervalMilliseconds ?? 200;
    this.timeoutMilliseconds = options.timeoutMilliseconds ?? 100;
    requireNumber('pullIntervalMilliseconds', this.pullIntervalMilliseconds, 1, false);
    requireNumber('timeoutMilliseconds', this.timeoutMilliseconds, 1, false);
    this.context = { environment, transport, counters: newCounters(), frameLimitBytes };
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['FailureDetector'];
  }

  get counters(): NetworkCounters {
    return this.context.counters;
  }

  override index(id: Value, _attempt: Attempt): Resource {
    return this.suspicions.get(id) ?? this.watch(id);
  }

  override commit(): void {
    // Each element commits itself.
  }

  override abort(): void {
    // Each element aborts itself.
  }

  override async close(): Promise<void> {
    if (this.closed) return;
    this.closed = true;
    this.stopPolling();
    await Promise.all([...this.suspicions.values()].map((suspicion) => suspicion.close()));
  }

  /**
   * Node only: its known users have ended, and monitoring starts anew at the next read. The node does not know the
   * users of an element of a map, so one of those may still wait.
   */
  onUnused(): void {
    if ([...this.suspicions.values()].some((suspicion) => suspicion.isAwaited)) return;
    this.stopPolling();
    this.suspicions = new ValueMap();
  }

  private stopPolling(): void {
    this.pull?.cancel();
    this.timeout?.cancel();
    this.pull = this.timeout = undefined;
    for (const client of this.clients.values()) client.close();
    this.clients.clear();
  }

  private watch(id: Value): Suspicion {
    if (this.closed) throw closedError('failure detector');
    const address = this.monitorAddressOf(id);
    if (address === undefined) {
      throw new NetworkError('UNKNOWN_MAILBOX', `no monitor is known for node ${toTlaString(id)}`);
    }
    let client = this.clients.get(address);
    if (client === undefined) {
      client = new MonitorClient(this.context, address);
      this.clients.set(address, client);
    }
    const suspicion = new Suspicion();
    this.suspicions.set(id, suspicion);
    client.watch(id, (isAlive) => suspicion.set(!isAlive));
    if (this.pull === undefined) this.pullSoon(0);
    return suspicion;
  }

  /** One timer serves all monitors. */
  private pullSoon(delayMilliseconds: number): void {
    const { clock } = this.context.environment;
    this.pull = clock.setTimer(delayMilliseconds, () => {
      for (const client of this.clients.values()) client.poll(this.patienceMilliseconds);
      this.expireSoon(this.timeoutMilliseconds);
      this.pullSoon(this.pullIntervalMilliseconds);
    });
  }

  private expireSoon(delayMilliseconds: number): void {
    this.timeout ??= this.context.environment.clock.setTimer(delayMilliseconds, () => {
      this.timeout = undefined;
      const clients = [...this.clients.values()];
      const next = Math.min(...clients.map((client) => client.expire(this.timeoutMilliseconds)));
      if (next < Infinity) this.expireSoon(next);
    });
  }

  /** The time a poll may go unanswered before the client reconnects. */
  private get patienceMilliseconds(): number {
    return 5 * Math.max(this.pullIntervalMilliseconds, this.timeoutMilliseconds);
  }
}

/**
 * The detector's current verdict on one node. A write fails, but its type allows one, because specs write their detector
 * in the branches that model a crash.
 */
class Suspicion extends Resource {
  declare readonly '~read'?: () => boolean;
  private isSuspected = false;
  private closed = false;

  get isAwaited(): boolean {
    return this.hasParked;
  }

  set(isSuspected: boolean): void {
    if (this.isSuspected === isSuspected || this.closed) return;
    this.isSuspected = isSuspected;
    this.wake();
  }

  override toLock(): undefined {}

  override commit(): void {
    // Sections only read it.
  }

  override abort(): void {
    // Sections only read it.
  }

  override close(): Promise<void> {
    if (!this.closed) {
      this.closed = true;
      this.wake();
    }
    return Promise.resolve();
  }

  protected override readValue(): Value {
    if (this.closed) throw closedError('failure detector');
    return this.isSuspected;
  }
}

/** A failure detector that asks the monitor at `monitorAddressOf(id)`, `host:port`, for the state of node `id`. */
export function newFailureDetector(
  monitorAddressOf: (id: Value) => string | undefined,
  options: FailureDetectorOptions,
): FailureDetector {
  return new FailureDetector(monitorAddressOf, options);
}
