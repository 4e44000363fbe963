import { messageOf } from '../../shared/text.ts';
import { openConnection } from '../client/connect.ts';
import type { Connection, InnerOptions, RaftkvsClient } from '../client/connect.ts';
import type { Feed } from '../client/feed.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { isDenial, RaftkvsError } from '../errors.ts';
import type { Description } from '../protocol/descriptions.ts';
import type { Interest, Operation, Operations, Result } from '../protocol/operations.ts';

const connecting = 'it is connecting';

/**
 * A server's connection to its own cluster. It is an ordinary guest, so the HTTP API is as linearizable as any client,
 * and needs no protocol of its own.
 */
export class Gateway {
  private readonly open: () => Promise<Connection>;
  private opening: Promise<Connection>;
  /** The open connection, or the reason why there is none. */
  private state: Connection | string = connecting;
  private isClosed = false;
  private isWithdrawing = false;

  constructor(config: RaftkvsConfig, id: number, options: InnerOptions) {
    // Starting from this server alone finds its cluster, whatever listens at the file's other addresses.
    const servers = new Map([...config.servers].filter(([other]) => other === id));
    this.open = () => openConnection({ ...config, servers }, { ...options, clientIds: [] });
    this.opening = this.watch(this.open());
  }

  /** Says why requests would get no answer now, if that is known. */
  obstacle(): string | undefined {
    const { state } = this;
    // A load balancer sends no request to a server that is not ready, so the probe must start the repair.
    this.repair();
    if (typeof state === 'string') return state;
    return state.ended.aborted ? messageOf(state.ended.reason) : state.obstacle();
  }

  async run<T>(
    request: (store: RaftkvsClient, operations: Operations, feed: Feed) => Promise<T>,
  ): Promise<T> {
    this.repair();
    const { store, operations, feed } = await this.opening;
    try {
      return await request(store, operations, feed);
    } catch (error) {
      return rethrow(error);
    }
  }

  execute(operation: Operation, interest?: Interest): Promise<Result> {
    const { state } = this;
    return typeof state === 'string' || state.ended.aborted
      ? this.run((_store, operations) => operations.execute(operation, undefined, undefined, interest))
      : state.operations.execute(operation, undefined, undefined, interest).catch(rethrow);
  }

  /** Stops sending the operations whose callers have gone. */
  withdraw(): void {
    if (this.isWithdrawing) return;
    this.isWithdrawing = true;
    queueMicrotask(() => {
      this.isWithdrawing = false;
      if (typeof this.state !== 'string') this.state.withdraw();
    });
  }

  /** The latest accounts that the cluster's servers have given of themselves. */
  async descriptions(): Promise<readonly Description[]> {
    this.repair();
    return (await this.opening).descriptions();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.opening.then(
      ({ store }) => store.close(),
      () => undefined,
    );
  }

  /** Replaces a connection that has failed for good, or that could not be opened. */
  private repair(): void {
    const { state } = this;
    if (this.isClosed || state === connecting) return;
    if (typeof state === 'string') this.opening = this.watch(this.open());
    else if (state.ended.aborted) this.opening = this.watch(state.store.close().then(this.open));
  }

  private watch(opening: Promise<Connection>): Promise<Connection> {
    this.state = connecting;
    opening.then(
      (connection) => (this.state = connection),
      (error: unknown) => (this.state = messageOf(error)),
    );
    return opening;
  }
}

/** A refusal of the server's own certificate is not the caller's mistake. */
function rethrow(error: unknown): never {
  throw isDenial(error)
    ? new RaftkvsError('RAFTKVS_NO_ANSWER', `the cluster refuses this server: ${messageOf(error)}`)
    : error;
}
