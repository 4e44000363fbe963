import { codeOf, messageOf } from '../../shared/text.ts';
import { connect } from '../client/connect.ts';
import type { ConnectOptions, RaftkvsClient } from '../client/connect.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { isDenial, RaftkvsError } from '../errors.ts';

/**
 * A server's connection to its own cluster. It is an ordinary guest, so the HTTP API is as linearizable as any client,
 * and needs no protocol of its own.
 */
export class Gateway {
  private readonly open: () => Promise<RaftkvsClient>;
  private store: Promise<RaftkvsClient>;
  private isClosed = false;

  constructor(config: RaftkvsConfig, id: number, options: ConnectOptions) {
    // Starting from this server alone finds its cluster, whatever listens at the file's other addresses.
    const servers = new Map([...config.servers].filter(([other]) => other === id));
    this.open = () => connect({ ...config, servers }, { ...options, clientIds: [] });
    this.store = this.open();
  }

  /** Runs a request. A connection that has failed for good is replaced for the next one. */
  async run<T>(request: (store: RaftkvsClient) => Promise<T>): Promise<T> {
    const opened = this.store;
    const store = await opened;
    try {
      return await request(store);
    } catch (error) {
      if (fatalCodes.has(codeOf(error)) && this.store === opened && !this.isClosed)
        this.store = store.close().then(this.open);
      // A refusal of the server's own certificate is not the caller's mistake.
      throw isDenial(error)
        ? new RaftkvsError('RAFTKVS_NO_ANSWER', `the cluster refuses this server: ${messageOf(error)}`)
        : error;
    }
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await (await this.store).close();
  }
}

const fatalCodes = new Set<string | undefined>(['RAFTKVS_WRONG_CLUSTER', 'RAFTKVS_FAILED']);
