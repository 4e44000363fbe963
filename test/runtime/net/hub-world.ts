import { parseAddress } from '../../../runtime/net/address.ts';
import { Hub } from '../../../runtime/net/hub.ts';
import type { ChannelOptions, HubOptions } from '../../../runtime/net/hub.ts';
import type { Inbox, Letter, MessageOrigin, OutgoingChannel } from '../../../runtime/net/mail.ts';
import type { Connection, Transport } from '../../../runtime/net/transport.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { ScriptedNetwork, ScriptedTime } from './scripted-network.ts';

export const channelOptions: ChannelOptions = {
  bufferMessages: 64,
  bufferBytes: 1024 * 1024,
  dialTimeoutMilliseconds: 500,
  writeTimeoutMilliseconds: 2_000,
};

/** A mailbox of strings. The test controls when they are consumed. */
export class TextInbox implements Inbox {
  readonly capacityMessages: number;
  readonly capacityBytes: number;
  readonly texts: string[] = [];
  private readonly waiting: { readonly bytes: number; readonly origin: MessageOrigin | undefined }[] = [];
  private readonly consumesAtOnce: boolean;

  constructor(options: { capacityMessages?: number; capacityBytes?: number; consumesAtOnce?: boolean } = {}) {
    this.capacityMessages = options.capacityMessages ?? 16;
    this.capacityBytes = options.capacityBytes ?? 1024 * 1024;
    this.consumesAtOnce = options.consumesAtOnce ?? true;
  }

  get unconsumed(): number {
    return this.waiting.length;
  }

  accept(payload: Uint8Array, origin: MessageOrigin | undefined): 'taken' | 'full' | 'invalid' {
    if (origin === undefined && this.waiting.length >= this.capacityMessages) return 'full';
    const text = Buffer.from(payload).toString('utf8');
    if (text === 'invalid') return 'invalid';
    this.texts.push(text);
    this.waiting.push({ bytes: payload.length, origin });
    if (this.consumesAtOnce) this.consume(1);
    return 'taken';
  }

  /** Closes the mailbox and returns its unread messages. */
  leave(): Letter[] {
    const unread = this.texts.slice(this.texts.length - this.waiting.length);
    return this.waiting.splice(0).map(({ origin }, index) => ({
      payload: Buffer.from(unread[index] ?? ''),
      origin: origin ?? { consumed: () => undefined },
    }));
  }

  consume(count: number): void {
    for (const message of this.waiting.splice(0, count)) message.origin?.consumed(message.bytes);
  }
}

/** A mailbox that passes each string to `take` at once. */
export function inboxCalling(take: (text: string) => void): Inbox {
  return {
    capacityMessages: 16,
    capacityBytes: 1024 * 1024,
    accept(payload, origin) {
      origin?.consumed(payload.length);
      take(Buffer.from(payload).toString('utf8'));
      return 'taken';
    },
  };
}

/** Hubs on a simulated network. */
export class HubWorld {
  readonly time: ScriptedTime;
  readonly network: ScriptedNetwork;

  constructor(seed = 1) {
    this.time = new ScriptedTime(seed);
    this.network = new ScriptedNetwork(this.time);
  }

  async hub(listenAddress: string, options: Partial<HubOptions> = {}): Promise<Hub> {
    const { host } = parseAddress(listenAddress);
    const hub = this.newHub({ listenAddress, transport: this.network.from(host), ...options });
    await hub.listen();
    return hub;
  }

  /** A hub that does not listen yet. */
  newHub(options: Partial<HubOptions> = {}): Hub {
    return new Hub({ environment: this.time.environment, transport: this.network, ...options });
  }

  /** One process's view of the network. After `die`, its leftover connection attempts fail. */
  processTransport(host: string): { readonly transport: Transport; die(address: string): void } {
    const { network } = this;
    let isDead = false;
    const dialled: Connection[] = [];
    return {
      transport: {
        listen: (address, onConnection) => network.listen(address, onConnection),
        connect: (address) => {
          if (isDead) return network.connect({ host: 'grave', port: 1 }, host);
          const connection = network.connect(address, host);
          dialled.push(connection);
          return connection;
        },
      },
      die(address) {
        isDead = true;
        network.kill(address);
        network.cutAll();
        // A cut spares the connections that are still being made.
        for (const connection of dialled) connection.destroy();
      },
    };
  }

  reliable(from: Hub, to: string, id: Value, options: Partial<ChannelOptions> = {}): OutgoingChannel {
    return from.openReliable(to, id, { ...channelOptions, ...options });
  }

  relaxed(from: Hub, to: string, id: Value, options: Partial<ChannelOptions> = {}): OutgoingChannel {
    return from.openRelaxed(to, id, { ...channelOptions, ...options });
  }
}

/** Sends a string without checking for room. */
export function sendText(channel: OutgoingChannel, text: string): void {
  const payload = Buffer.from(text, 'utf8');
  channel.reserve(payload.length);
  channel.send(payload);
}

/** `prefix0`, `prefix1`, ... */
export function texts(count: number, prefix = ''): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${index}`);
}
