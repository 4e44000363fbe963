import { NetworkError } from 'mpcal-ts/runtime';
import { addressExpectation, parseAddress } from '../shared/address.ts';
import { FlagError, requiredFlag } from '../shared/flags.ts';
import type { Flag, FlagValues } from '../shared/flags.ts';

export const nodesFlag: Flag = { name: 'nodes', aliases: [], kind: 'text' };

export function nodeAddresses(values: FlagValues): readonly string[] {
  const addresses = requiredFlag(values, 'nodes', '--nodes SERVER,CLIENT,...').split(',');
  const wrong = addresses.find((address) => parseAddress(address) === undefined);
  if (wrong !== undefined) throw new FlagError(`--nodes: "${wrong}" is not ${addressExpectation}`);
  return addresses;
}

export function explain(error: unknown, program: string): string | undefined {
  return error instanceof NetworkError ? `${program}: ${error.message}` : undefined;
}
