import { addressExpectation, parseAddress } from '../../shared/address.ts';
import { RaftkvsError } from '../errors.ts';
import type { ServerAddresses } from './config.ts';

/** Encodes a server's addresses for the membership record, separated by a space. */
export function serverAddressesText({ mailboxAddr, monitorAddr }: ServerAddresses): string {
  for (const address of [mailboxAddr, monitorAddr]) {
    if (typeof address !== 'string' || parseAddress(address) === undefined) {
      const message = `a server needs ${addressExpectation}, but got ${JSON.stringify(address)}`;
      throw new RaftkvsError('RAFTKVS_BAD_REQUEST', message);
    }
  }
  return `${mailboxAddr} ${monitorAddr}`;
}

/** The inverse of `serverAddressesText`. Returns undefined for invalid text. */
export function readServerAddresses(text: string): ServerAddresses | undefined {
  const [mailboxAddr = '', monitorAddr = '', ...rest] = text.split(' ');
  const areAddresses = [mailboxAddr, monitorAddr].every((address) => parseAddress(address) !== undefined);
  return areAddresses && rest.length === 0 ? { mailboxAddr, monitorAddr } : undefined;
}
