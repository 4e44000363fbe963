import { addressExpectation, parseAddress } from '../../shared/address.ts';
import { showValue } from '../../shared/text.ts';
import { RaftkvsError } from '../errors.ts';
import type { RaftkvsConfig } from './config.ts';
import { configSchema } from './schema.ts';

/** Server addresses for a client without a configuration file. */
export interface ClusterAddresses {
  /**
   * The addresses of one or more servers, in any order. A string is a `mailboxAddr`. With `monitorAddr`, the client
   * detects a failed server sooner. Servers without `quotaBytes` in their status must be listed in id order.
   */
  readonly servers: readonly (string | { readonly mailboxAddr: string; readonly monitorAddr?: string })[];
}

/** These timeouts suit both nearby and distant servers. */
const settings = {
  fd: { pullInterval: '500ms', timeout: '1s' },
  mailboxes: { dialTimeout: '2s', writeTimeout: '5s' },
};

/**
 * Builds a minimal client configuration. Servers without a monitor get an empty `monitorAddr`. Throws
 * RAFTKVS_CANNOT_START for invalid addresses.
 */
export function configOfAddresses({ servers }: ClusterAddresses): RaftkvsConfig {
  if (servers.length === 0)
    throw new RaftkvsError('RAFTKVS_CANNOT_START', 'servers must list at least one address');
  const addresses = servers.map((entry, index) => {
    const { mailboxAddr, monitorAddr } =
      typeof entry === 'string' ? { mailboxAddr: entry, monitorAddr: undefined } : entry;
    checkAddress(`the address of server ${index + 1}`, mailboxAddr);
    if (monitorAddr !== undefined) checkAddress(`monitorAddr of server ${index + 1}`, monitorAddr);
    return [index + 1, { mailboxAddr, monitorAddr: monitorAddr ?? '' }] as const;
  });
  const byDefault = configSchema.parse({ numServers: servers.length, servers: {}, ...settings });
  return { ...byDefault, servers: new Map(addresses), clients: new Map() };
}

/** Throws RAFTKVS_CANNOT_START unless `text` is an address. */
function checkAddress(subject: string, text: unknown): void {
  if (typeof text === 'string' && parseAddress(text) !== undefined) return;
  const message = `${subject} expects ${addressExpectation}, but got ${showValue(text)}`;
  throw new RaftkvsError('RAFTKVS_CANNOT_START', message);
}
