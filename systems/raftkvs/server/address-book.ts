import type { Hub, Value } from 'mpcal-ts/runtime';
import type { RaftkvsConfig, ServerAddresses } from '../config/config.ts';
import { NodeIds } from '../config/node-ids.ts';
import type { Description } from '../protocol/descriptions.ts';
import { Inquirer } from '../protocol/inquirer.ts';

/**
 * - `answers`: it has described itself lately, or is too old for that.
 * - `silent`: an inquiry is overdue, or another server answers at its address.
 * - `unknown`: it is too early to say.
 */
export type Presence = 'answers' | 'silent' | 'unknown';

/**
 * The addresses that a server knows, from its configuration file and from the membership.
 *
 * If the two differ, either may be right: the file may name another route or a server that has moved, and the id may
 * have been removed and added elsewhere. So we ask both addresses, and prefer the file if it leads to the same server.
 */
export class AddressBook {
  private readonly config: RaftkvsConfig;
  private readonly self: number;
  private readonly cluster: () => string;
  private readonly onChange: (server: number) => void;
  private readonly inquirer: Inquirer;
  private readonly learned = new Map<number, ServerAddresses>();
  private readonly chosen: Map<number, ServerAddresses>;
  /** The addresses of the servers on which the file and the membership disagree. */
  private disputed: ReadonlySet<string> = new Set();
  private askedServers: readonly number[] = [];
  private readonly listeners: (() => void)[] = [];

  /** `cluster` returns the name of this server's cluster, which is empty at first. */
  constructor(
    config: RaftkvsConfig,
    self: number,
    hub: Hub,
    cluster: () => string,
    onChange: (server: number) => void,
  ) {
    this.cluster = cluster;
    this.config = config;
    this.self = self;
    this.onChange = onChange;
    this.chosen = new Map(config.servers);
    this.inquirer = new Inquirer(hub, config, self, () => {
      this.choose();
      for (const listener of this.listeners) listener();
    });
  }

  server(id: number): ServerAddresses | undefined {
    return this.chosen.get(id);
  }

  /** Those of these servers whose addresses are known. */
  locate(ids: readonly number[]): Description['members'] {
    return ids.flatMap((id) => {
      const addresses = this.server(id);
      return addresses === undefined ? [] : [{ id, ...addresses }];
    });
  }

  mailboxOf(node: Value): string | undefined {
    if (typeof node !== 'number') return undefined;
    const client = new NodeIds(this.config.numServers).clientOf(node);
    return client > 0 ? this.config.clients.get(client) : this.server(node)?.mailboxAddr;
  }

  /** Records the addresses at which servers were added. */
  learn(servers: ReadonlyMap<number, ServerAddresses>): void {
    const disputed = new Set<string>();
    for (const [id, addresses] of servers) {
      if (id === this.self) continue;
      this.learned.set(id, addresses);
      const { mailboxAddr } = this.config.servers.get(id) ?? addresses;
      if (mailboxAddr !== addresses.mailboxAddr) disputed.add(mailboxAddr).add(addresses.mailboxAddr);
    }
    this.disputed = disputed;
    this.choose();
    this.watch();
  }

  /** Keeps asking these servers for their descriptions, instead of those of the last call. */
  askServers(ids: Iterable<number>): void {
    this.askedServers = [...ids];
    this.watch();
  }

  /** Calls `listener` after each description, and after each round of inquiries. */
  onNews(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** The last description from the address at which we reach a server. That server may be gone. */
  descriptionOf(id: number): Description | undefined {
    const addresses = this.server(id);
    const description = addresses && this.inquirer.at(addresses.mailboxAddr).description;
    return description?.id === id ? description : undefined;
  }

  /** False until a connection to this server has succeeded, once it has been lost for a while, or if another answers there. */
  canReach(id: number): boolean {
    const addresses = this.server(id);
    if (addresses === undefined) return false;
    const { version, isCutOff, description } = this.inquirer.at(addresses.mailboxAddr);
    return version !== undefined && isCutOff !== true && (description?.id ?? id) === id;
  }

  /** The situation of a server that we keep asking. */
  presenceOf(id: number): Presence {
    const addresses = this.server(id);
    if (addresses === undefined) return 'silent';
    const { description, isCurrent, isOverdue } = this.inquirer.at(addresses.mailboxAddr);
    if (isCurrent) return (description?.id ?? id) === id ? 'answers' : 'silent';
    return isOverdue === true ? 'silent' : 'unknown';
  }

  /**
   * True if a server accepts our connection, but does not answer. It may be loading its data, or hang. Or it sends its
   * answers to another address, as it does once another machine has taken our id.
   */
  isMute(id: number): boolean {
    return this.canReach(id) && this.presenceOf(id) === 'silent';
  }

  close(): void {
    this.inquirer.close();
  }

  private choose(): void {
    for (const [id, learned] of this.learned) {
      const listed = this.config.servers.get(id) ?? learned;
      const atListed = this.incarnationAt(listed, id);
      const atLearned = this.incarnationAt(learned, id);
      const best = atLearned === undefined || atLearned === atListed ? listed : learned;
      const before = this.chosen.get(id);
      if (before?.mailboxAddr === best.mailboxAddr && before.monitorAddr === best.monitorAddr) continue;
      this.chosen.set(id, best);
      this.onChange(id);
    }
  }

  private watch(): void {
    const asked = this.askedServers.flatMap((id) => this.server(id)?.mailboxAddr ?? []);
    this.inquirer.watch(new Set([...this.disputed, ...asked]));
  }

  /** Undefined unless server `id` answers there, and not as a member of another cluster. */
  private incarnationAt({ mailboxAddr }: ServerAddresses, id: number): string | undefined {
    const { description, isCurrent } = this.inquirer.at(mailboxAddr);
    if (!isCurrent || description?.id !== id) return undefined;
    const names = [this.cluster(), description.cluster];
    return names.includes('') || names[0] === names[1] ? description.incarnation : undefined;
  }
}
