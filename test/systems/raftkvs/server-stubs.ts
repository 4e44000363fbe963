/** The surroundings of one part of a server, without sockets, disks or real time. */
import { emptyTuple, makeRecordFromObject } from '../../../runtime/index.ts';
import type { ChannelOptions, Hub, PeerIdentity, Value } from '../../../runtime/index.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { parseConfig } from '../../../systems/raftkvs/config/config.ts';
import type { RaftkvsConfig, ServerAddresses } from '../../../systems/raftkvs/config/config.ts';

export const addressesOf = (id: number): ServerAddresses => ({
  mailboxAddr: `127.0.0.1:${8000 + id}`,
  monitorAddr: `127.0.0.1:${9000 + id}`,
});

/** Nothing listens at its addresses, and nothing may dial them. */
export function stubConfig(numServers: number): RaftkvsConfig {
  const servers = Object.fromEntries(
    Array.from({ length: numServers }, (_, at) => [at + 1, addressesOf(at + 1)]),
  );
  const leaderElection = { timeout: '400ms', timeoutOffset: '100ms' };
  return parseConfig(JSON.stringify({ numServers, servers, leaderElection }), 'test.yaml');
}

export const logEndingAt = (index: number): Value =>
  makeRecordFromObject({ index, term: 0, entries: emptyTuple });

export const peerOf = (id: number): PeerIdentity => ({
  name: `server-${id}`,
  isToken: false,
  mayActAs: (node) => node === id,
});

/** Holds effects back until `sync`. */
export class StubStore {
  private readonly held: (() => void)[] = [];

  release(effect: () => void): void {
    this.held.push(effect);
  }

  sync(): void {
    for (const effect of this.held.splice(0)) effect();
  }
}

/** Stands in for the hub of a part that has one mailbox, and speaks JSON. */
export class StubNetwork {
  readonly clock = new ManualClock();
  readonly hub: Hub;
  /** The options of the last channel. */
  link: ChannelOptions | undefined;
  private readonly sent: object[] = [];
  private inbox: Parameters<Hub['register']>[1] | undefined;

  constructor() {
    const open = (link: ChannelOptions, to?: string) => {
      this.link = link;
      return {
        reserve: () => true,
        send: (payload: Buffer) => this.sent.push({ to, ...(JSON.parse(payload.toString()) as object) }),
      };
    };
    this.hub = {
      environment: { clock: this.clock },
      register: (_: Value, inbox: StubNetwork['inbox']) => {
        this.inbox = inbox;
        return { end: () => undefined };
      },
      openRouted: (_: Value, link: ChannelOptions) => open(link),
      openRelaxed: (to: string, _: Value, link: ChannelOptions) => open(link, to),
      featuresOf: () => undefined,
      refusalAt: () => undefined,
    } as unknown as Hub;
  }

  deliver(message: object, peer?: PeerIdentity): void {
    this.inbox?.accept(Buffer.from(JSON.stringify(message)), undefined, peer);
  }

  /** The messages since the last call, each with its address as `to`. */
  take(): object[] {
    return this.sent.splice(0);
  }
}
