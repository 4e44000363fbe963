import { asFunction, fieldOf } from 'mpcal-ts/runtime';
import type { Mailboxes, SystemNode, TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import type { MessageToServer } from '../../../generated/raftkvs/raftkvs.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import type { CompiledSpec } from '../module/compiled-spec.ts';
import { descriptionFeature } from '../protocol/descriptions.ts';
import type { Description } from '../protocol/descriptions.ts';
import { linkOptions, mailboxesOptions } from '../protocol/links.ts';
import { senderOf, serverMessageSchema, suitsServer } from '../protocol/messages.ts';
import { currentFeature, PeerVersions } from '../protocol/peer-versions.ts';
import { ServerDetectors } from '../protocol/server-detectors.ts';
import { AddressBook } from './address-book.ts';
import { Describer } from './describer.ts';
import { hungDiskMilliseconds } from './health.ts';
import type { MemoryBudget } from './memory.ts';
import type { ServerSecurity } from './security.ts';
import type { ServerStorage } from './storage.ts';

interface NetworkParts {
  readonly spec: CompiledSpec;
  readonly node: SystemNode<number>;
  readonly security: ServerSecurity;
  readonly storage: ServerStorage;
  readonly budget: MemoryBudget;
  /** Sees each valid message before the archetypes do. */
  readonly onMessage: (message: TlaFunctionLike) => void;
  /** Throws for a message that the sender's features rule out. */
  readonly checkSender: (message: TlaFunctionLike, features: readonly string[] | undefined) => void;
  /** False for a valid message that is to be lost. A refusal could end the connection on which better ones follow. */
  readonly admits: (message: TlaFunctionLike, features: readonly string[] | undefined) => boolean;
  readonly onSent: (message: Value) => void;
  readonly describe: () => Description;
}

/** A server's resources for talking to peers and clients. */
export class ServerNetwork {
  readonly addresses: AddressBook;
  readonly describer: Describer;
  readonly net: Mailboxes<MessageToServer>;
  readonly fd: ServerDetectors;
  readonly versions: PeerVersions;

  constructor(
    config: RaftkvsConfig,
    { spec, node, security, storage, budget, onMessage, checkSender, admits, onSent, describe }: NetworkParts,
  ) {
    const { self: id, hub, environment } = node;
    const cluster = (): string => storage.cluster.value as string;
    this.addresses = new AddressBook(config, id, hub, cluster, (server) => {
      this.net.readdress(server);
      this.fd.readdress(server);
    });
    const addressOf = this.addresses.mailboxOf.bind(this.addresses);
    this.describer = new Describer({
      hub,
      link: linkOptions(config),
      store: storage.store,
      addressOf,
      describe,
      roleOf: (peer) => security.roleOf(peer),
    });
    this.net = node.relaxedMailboxes(serverMessageSchema(config.numServers, spec), {
      ...mailboxesOptions(config),
      receiveChanBytes: budget.mailboxBytes,
      addressOf,
      senderOf,
      isAcceptable: (message, peer, features) => {
        if (!suitsServer(id, message)) return false;
        const command = peer && asFunction(message).get('mcmd');
        const denial = command && security.denial(peer, fieldOf(command, 'type') as string);
        if (denial) throw denial;
        checkSender(asFunction(message), features);
        return admits(asFunction(message), features) || 'ignore';
      },
      onReceived: (message) => onMessage(asFunction(message)),
      onSent,
      isUrgent: (message) => asFunction(message).get('mround') === 0,
      urgentSkipsDisk: () => storage.store.writingMilliseconds < hungDiskMilliseconds,
    });
    this.fd = new ServerDetectors(config, this.addresses, security.network);
    this.versions = new PeerVersions(this.net, config.numServers, environment.clock);
  }

  isCurrent(server: number): boolean {
    return this.net.featuresOf(server)?.includes(currentFeature) === true;
  }

  /** Keeps asking these servers for their descriptions, except those that are known to be too old for that. */
  askServers(ids: readonly number[]): void {
    const mayDescribe = (id: number): boolean =>
      this.net.featuresOf(id)?.includes(descriptionFeature) !== false;
    this.addresses.askServers(ids.filter(mayDescribe));
  }

  /** Call when a server has become leader. Its detector may not have polled since it restarted. */
  trust(server: number): void {
    this.fd.readdress(server);
  }

  close(): void {
    this.describer.close();
    this.addresses.close();
    // The node closes these too, unless a test has bound others in their place.
    void Promise.all([this.versions.close(), this.fd.close()]);
  }
}
