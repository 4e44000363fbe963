import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { nodeEnvironment } from '../../../../runtime/kernel/node-environment.ts';
import { newTlsTransport, startHub } from '../../../../runtime/net/index.ts';
import type { Hub, HubOptions, TlsOptions, TlsTransport } from '../../../../runtime/net/index.ts';
import { Authority } from '../../../certificates.ts';
import { eventually } from '../../../waiting.ts';
import { channelOptions, sendText, TextInbox } from '../hub-world.ts';

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-tls-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

export function newAuthority(name?: string): Authority {
  return new Authority(temporaryFolder(), name);
}

export interface Party {
  readonly hub: Hub;
  readonly address: string;
  readonly transport: TlsTransport;
  /** Mailbox 1, if the hub listens. */
  readonly inbox: TextInbox;
  readonly warnings: string[];
  /** Added to this process's time of day, and to its monotonic clock. OpenSSL keeps to the real one. */
  readonly skew: { milliseconds: number; elapsedMilliseconds: number };
}

/** A hub on loopback that closes with the test. By default it listens if it has a certificate, or no TLS. */
export async function party(
  tls: TlsOptions | undefined,
  {
    skewMilliseconds = 0,
    listens = tls === undefined || tls.cert !== undefined,
    ...options
  }: Partial<HubOptions> & { readonly skewMilliseconds?: number; readonly listens?: boolean } = {},
): Promise<Party> {
  const warnings: string[] = [];
  const skew = { milliseconds: skewMilliseconds, elapsedMilliseconds: 0 };
  const real = nodeEnvironment();
  const clock = {
    ...real.clock,
    nowMilliseconds: () => real.clock.nowMilliseconds() + skew.elapsedMilliseconds,
    unixMilliseconds: () => Date.now() + skew.milliseconds,
  };
  const environment = { ...real, clock, warn: ({ message }: Error) => void warnings.push(message) };
  const transport = (tls && newTlsTransport(tls, environment)) as TlsTransport;
  const place = listens ? { listenAddress: '127.0.0.1:0' } : {};
  const hub = await startHub({ ...place, environment, transport, lingerMilliseconds: 0, ...options });
  onTestFinished(() => hub.close());
  const inbox = new TextInbox();
  if (hub.address !== undefined) hub.register(1, inbox);
  return { hub, address: hub.address ?? '', transport, inbox, warnings, skew };
}

export { eventually };

/** Resolves when a message has arrived. It is sent again until then, since the connection may be new. */
export async function deliver(from: Party, to: Party, text: string): Promise<void> {
  const channel = from.hub.openRelaxed(to.address, 1, channelOptions);
  await eventually(() => to.inbox.texts.includes(text) || void sendText(channel, text));
}

/** Resolves to the reason that the sender is given. */
export function refusal(from: Party, to: Party): Promise<string> {
  const channel = from.hub.openRelaxed(to.address, 1, channelOptions);
  return eventually(() => from.hub.refusalAt(to.address) ?? void sendText(channel, 'refused'));
}
