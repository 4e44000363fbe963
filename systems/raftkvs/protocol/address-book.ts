import { asTuple } from 'mpcal-ts/runtime';
import type { MailboxesOptions, Value } from 'mpcal-ts/runtime';
import type { RaftkvsConfig, ServerAddresses } from '../config/config.ts';
import { readServerAddresses } from '../config/server-addresses.ts';
import { NodeIds } from './node-ids.ts';

/** The addresses known to a process, from its configuration and from the cluster. */
export class AddressBook {
  private readonly config: RaftkvsConfig;
  private readonly onChange: (server: number) => void;
  private readonly learned = new Map<number, string>();

  constructor(config: RaftkvsConfig, onChange: (server: number) => void) {
    this.config = config;
    this.onChange = onChange;
  }

  /** The ids of known servers other than the founders. */
  get addedServers(): number[] {
    return [...this.config.servers.keys(), ...this.learned.keys()].filter(
      (id) => id > this.config.numServers,
    );
  }

  /** Mailbox options for these addresses. Messages to other nodes use the connections that those nodes opened. */
  get mailboxesOptions(): Omit<MailboxesOptions, 'hub' | 'local'> {
    const { receiveChanSize, dialTimeout, writeTimeout } = this.config.mailboxes;
    return {
      addressOf: (node) => this.mailboxOf(node),
      replyRoutes: true,
      receiveChanSize,
      receiveChanBytes: bufferBytes,
      dialTimeoutMilliseconds: dialTimeout,
      writeTimeoutMilliseconds: writeTimeout,
    };
  }

  server(id: number): ServerAddresses | undefined {
    return this.config.servers.get(id) ?? readServerAddresses(this.learned.get(id) ?? '');
  }

  /**
   * Records the cluster's server addresses, a sequence of strings. The configuration file takes precedence, because it
   * may name another route.
   */
  learn(servers: Value): void {
    for (const [position, addresses] of ([...asTuple(servers)] as string[]).entries()) {
      const id = position + 1;
      const isKnown = this.config.servers.has(id) || this.learned.get(id) === addresses;
      if (isKnown || readServerAddresses(addresses) === undefined) continue;
      this.learned.set(id, addresses);
      this.onChange(id);
    }
  }

  private mailboxOf(node: Value): string | undefined {
    if (typeof node !== 'number') return undefined;
    const client = new NodeIds(this.config.numServers).clientOf(node);
    return client > 0 ? this.config.clients.get(client) : this.server(node)?.mailboxAddr;
  }
}

/** Room for a hundred clients that send or get the largest values at the same time. */
const bufferBytes = 160 * 1024 * 1024;
