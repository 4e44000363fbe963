/**
 * Serializable reads come from the server's own state. etcd's callers also see their own writes in them, because a member
 * answers a write only after it has applied it. Here a follower applies later. So while it is behind one of its own
 * responses, it asks the leader, for as long as it knows one.
 */
import { fieldOf } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import { codeOf } from '../../shared/text.ts';
import { isRefusal } from '../client/pager.ts';
import type { Operation, Result } from '../protocol/operations.ts';
import { revisionOf } from '../protocol/server-variables.ts';
import type { LocalReads } from '../server/local-reads.ts';
import type { TxnRequest } from './messages.ts';
import type { Backend, Call } from './service.ts';

/** True if a transaction has ranges, all of them serializable, and no other operations. */
export function isSerializable({ success, failure }: TxnRequest): boolean {
  const operations = [...success, ...failure];
  return operations.length > 0 && operations.every(({ requestRange }) => requestRange?.serializable === true);
}

/** The backend of one serializable call. Its operations go to one state machine until the call waits, or to the leader. */
export class SerializableBackend implements Backend {
  readonly server: Backend['server'];
  readonly gateway: Backend['gateway'];
  private readonly cluster: Backend;
  private readonly reads: LocalReads;
  /** The call must see these. */
  private readonly least: { readonly revision: number; readonly compacted: number };
  private machine: Value | undefined = undefined;
  private hasLeaderAnswered = false;

  /** @param compacted The latest revision up to which this server has acknowledged a compaction. */
  constructor(cluster: Backend, compacted: number) {
    this.cluster = cluster;
    this.server = cluster.server;
    this.gateway = cluster.gateway;
    this.reads = cluster.server.localReads();
    this.least = { revision: cluster.revision, compacted };
  }

  get revision(): number {
    return this.cluster.revision;
  }

  header(revision: number): ReturnType<Backend['header']> {
    return this.cluster.header(revision);
  }

  /**
   * Runs a read of several operations. An old state machine keeps all data alive that were overwritten since. So the call
   * gives it up when it waits for room, and reads its further pages from the history.
   */
  async during<T>({ claim }: Call, read: () => Promise<T>): Promise<T> {
    claim.onWait = () => (this.machine = undefined);
    try {
      return await read();
    } finally {
      claim.onWait = undefined;
    }
  }

  async execute(operation: Operation): Promise<Result> {
    if (this.hasLeaderAnswered || this.reads.missingOperators.length > 0)
      return await this.cluster.execute(operation);
    if (this.machine === undefined && !this.isLocal(operation)) {
      const result = await this.askLeader(operation);
      this.hasLeaderAnswered = result !== undefined;
      if (result !== undefined) return result;
    }
    this.machine ??= await this.reads.latest();
    if (this.machine !== undefined) {
      const result = await this.reads.execute(operation, this.machine);
      if (!isRefusal(result, 'future')) return result;
    }
    // Only a leader can answer: a recovery is giving out new revisions, or the read names one that may be committed.
    this.hasLeaderAnswered = true;
    return await this.cluster.execute(operation);
  }

  /** The leader also serves the distant past, because it keeps its index of the history from one write to the next. */
  private isLocal(operation: Operation): boolean {
    if (this.server.glance().leader === null) return true;
    const machine = this.reads.present;
    return machine !== undefined && this.isCurrent(machine) && !this.reads.isDistant(operation, machine);
  }

  private isCurrent(machine: Value): boolean {
    const revision = revisionOf(machine);
    if (revision === undefined || revision < this.least.revision) return false;
    return (fieldOf(fieldOf(machine, 'history'), 'compacted') as number) >= this.least.compacted;
  }

  /** Resolves to undefined if the leader does not answer, or as soon as the server can do without it. */
  private async askLeader(operation: Operation): Promise<Result | undefined> {
    let review = (): void => undefined;
    const needless = new Promise<undefined>((resolve) => {
      review = () => void (this.isLocal(operation) && resolve(undefined));
    });
    this.reads.listeners.add(review);
    try {
      return await Promise.race([this.cluster.execute(operation), needless]);
    } catch (error) {
      if (codeOf(error) !== 'RAFTKVS_NO_ANSWER') throw error;
      return undefined;
    } finally {
      this.reads.listeners.delete(review);
    }
  }
}
