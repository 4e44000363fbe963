/** Guests draw random node ids from a range far above configured ids, and large enough to make collisions negligible. */
export const lowestGuest = 2 ** 40;

/**
 * The spec's process ids for a cluster of n servers. Server i has id i. The helpers follow in blocks of n, then the
 * crashers, then the clients.
 */
export class NodeIds {
  private readonly servers: number;

  constructor(numServers: number) {
    this.servers = numServers;
  }

  requestVote(server: number): number {
    return this.servers + server;
  }

  appendEntries(server: number): number {
    return 2 * this.servers + server;
  }

  advanceCommitIndex(server: number): number {
    return 3 * this.servers + server;
  }

  becomeLeader(server: number): number {
    return 4 * this.servers + server;
  }

  reconfigure(server: number): number {
    return -server;
  }

  takeSnapshot(server: number): number {
    return -this.servers - server;
  }

  join(server: number): number {
    return -2 * this.servers - server;
  }

  expireLeases(server: number): number {
    return -3 * this.servers - server;
  }

  /** The largest id that an added server can have. */
  get lastServer(): number {
    return this.client(0);
  }

  client(client: number): number {
    return 6 * this.servers + client;
  }

  /** Converts a node id to a client id. The result is 0 or less for other nodes. */
  clientOf(node: number): number {
    return node - 6 * this.servers;
  }
}
