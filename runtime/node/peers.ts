import { NetworkError, parseAddress } from '../net/index.ts';
import { fromValue, toTlaString, toValue, ValueMap } from '../tla/index.ts';
import type { Plain, Value } from '../tla/index.ts';

/** The `host:port` of each other node, by its id in the spec. The keys of an object or array also stand for integers. */
export type Peers =
  | Readonly<Record<string, string>>
  | readonly string[]
  | ReadonlyMap<Plain, string>
  | ((id: Plain) => string | undefined);

export type AddressBook = (id: Value) => string | undefined;

/** Without `peers`, an id that is an address names the node that listens there. Throws ADDRESS_INVALID. */
export function addressBookOf(peers: Peers | undefined): AddressBook {
  if (peers === undefined) return (id) => (typeof id === 'string' && isAddress(id) ? id : undefined);
  if (typeof peers === 'function') return (id) => peers(fromValue(id));
  const isMap = peers instanceof Map;
  const addresses = new ValueMap<string>();
  for (const [key, address] of isMap ? (peers as ReadonlyMap<Plain, string>) : Object.entries(peers)) {
    const id = toValue(key, 'the id of a peer');
    if (typeof address !== 'string' || !isAddress(address)) {
      const message = `the peer ${toTlaString(id)} has the address ${JSON.stringify(address)}: expected host:port, such as 127.0.0.1:8001`;
      throw new NetworkError('ADDRESS_INVALID', message);
    }
    addresses.set(id, address);
  }
  return (id) => addresses.get(!isMap && typeof id === 'number' ? String(id) : id);
}

function isAddress(text: string): boolean {
  try {
    parseAddress(text);
    return true;
  } catch {
    return false;
  }
}
