import { asTuple } from 'mpcal-ts/runtime';
import type { MailboxesOptions, Value } from 'mpcal-ts/runtime';
import type { RaftkvsConfig, ServerAddresses } from '../config/config.ts';
import { readServerAddresses } from '../config/server-addresses.ts';
import { NodeIds } from './node-ids.ts';

/** The addresses that a process knows: those of its configuration, and those that the cluster has told it of other servers. */
export class AddressBook {
  private readonly config: RaftkvsConfig;
  private readonly onChange: (server: number) => void;
  private readonly learned = new Map<number, string>();

  constructor(config: RaftkvsConfig, onChange: (server: number) => void) {
    this.config = config;
    this.onChange = onChange;
  }

  /** The ids of the known servers that are no founders. */
  get addedServers(): number[] {
    return [...this.config.servers.keys(), ...this.learned.keys()].filter(
      (id) => id > this.config.numServers,
    );
  }

  /** The options of mailboxes that send to these addresses. Messages to other nodes return on those nodes' own connections. */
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

  /** Notes the addresses that the cluster has for its servers, a sequence of texts. The file wins: it may name another route to a server. */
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
