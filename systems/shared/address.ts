import type { Address } from 'mpcal-ts/runtime';
import { readAddress } from '../../runtime/net/address.ts';

export const addressExpectation = 'an address host:port with a port from 1 to 65535, such as 127.0.0.1:8001';

const hostName = /^[a-zA-Z0-9]([a-zA-Z0-9._-]*[a-zA-Z0-9])?$/u;

/** Parses `host:port` or `[ipv6]:port`. Unlike the runtime, it needs a well-formed host and a port that peers can dial. */
export function parseAddress(text: string): Address | undefined {
  const address = readAddress(text);
  if (address === undefined || address.port === 0) return undefined;
  return (text.startsWith('[') ? address.host.includes(':') : isHost(address.host)) ? address : undefined;
}

/** Normalises an address for comparison, without a DNS lookup. */
export function canonicalAddress({ host, port }: Address): string {
  const name = host.toLowerCase();
  return `${name === 'localhost' || name === '::1' ? '127.0.0.1' : name}:${port}`;
}

function isHost(host: string): boolean {
  if (/^[\d.]+$/u.test(host)) {
    const octets = host.split('.');
    return octets.length === 4 && octets.every((octet) => octet !== '' && Number(octet) <= 255);
  }
  return hostName.test(host);
}
