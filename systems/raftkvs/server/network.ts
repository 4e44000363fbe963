import { asFunction, fieldOf, mailboxLength, newRelaxedMailboxes } from 'mpcal-ts/runtime';
import type { Environment, Hub, Mailboxes, Value } from 'mpcal-ts/runtime';
import type { RaftkvsConfig } from '../config/config.ts';
import { AddressBook } from '../protocol/address-book.ts';
import { serverMessageCheck } from '../protocol/messages.ts';
import { PeerVersions } from '../protocol/peer-versions.ts';
import { ServerDetectors } from '../protocol/server-detectors.ts';
import type { ServerLog } from './log.ts';
import type { ServerResources } from './parameters.ts';
import type { ServerStorage } from './storage.ts';

/** A server stops its pulses when its disk hangs for this long, so that another can lead. */
const hungDiskMilliseconds = 5_000;

interface NetworkParts {
  readonly hub: Hub;
  readonly environment: Environment;
  readonly storage: ServerStorage;
}

/** A server's resources for talking to peers and clients. */
export class ServerNetwork {
  readonly addresses: AddressBook;
  private readonly net: Mailboxes;
  private readonly fd: ServerDetectors;
  private readonly versions: PeerVersions;

  constructor(
    config: RaftkvsConfig,
    id: number,
    { hub, environment, storage }: NetworkParts,
    log: ServerLog,
  ) {
    const isMessage = serverMessageCheck(config, id);
    this.addresses = new AddressBook(config, (server) => {
      this.net.readdress(server);
      this.fd.readdress(server);
    });
    this.net = newRelaxedMailboxes({
      ...this.addresses.mailboxesOptions,
      hub,
      local: [id],
      isAcceptable: (message) => {
        if (!isMessage(message)) return false;
        log.message(asFunction(message));
        return true;
      },
      isUrgent: (message) => asFunction(message).get('mround') === 0,
      urgentSkipsDisk: () => storage.store.writingMilliseconds < hungDiskMilliseconds,
    });
    this.fd = new ServerDetectors(config, this.addresses, environment);
    this.versions = new PeerVersions(this.net, config.numServers, environment.clock);
  }

  get resources(): Pick<ServerResources, 'net' | 'netLen' | 'fd' | 'versions'> {
    const { net, fd, versions } = this;
    return { net, netLen: mailboxLength(net), fd, versions };
  }

  /** Records the addresses of added servers from a membership. */
  learn(members: Value): void {
    this.addresses.learn(fieldOf(members, 'servers'));
  }

  async close(): Promise<void> {
    await Promise.all([this.versions.close(), this.net.close(), this.fd.close()]);
  }
}
