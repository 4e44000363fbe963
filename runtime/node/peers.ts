/**
 * A spec sends to ids, but the network needs addresses. The host gives the mapping as an object, an array, a `Map` or a
 * function, and this file turns each form into one lookup. It discovers nothing: an id that the host has not covered
 * has no address.
 */
import { NetworkError, parseAddress } from '../net/index.ts';
import { fromValue, toTlaString, toValue, ValueMap } from '../tla/index.ts';
import type { Plain, Value } from '../tla/index.ts';

/** The `host:port` of each other node, by its id in the spec. The keys of an object or array also stand for integers. */
export type Peers =
  | Readonly<Record<string, string>>
  | readonly string[]
  | ReadonlyMap<Plain, string>
  | ((id: Plain) => string | undefined);

/** Returns the `host:port` of an id, or undefined if it has none. */
export type AddressBook = (id: Value) => string | undefined;

/**
 * Throws ADDRESS_INVALID if a listed address is malformed. A function is not held to that: it may be called with any id
 * that a peer makes up, so a result that is no address counts as none.
 */
export function addressBookOf(peers: Peers): AddressBook {
  if (typeof peers === 'function') {
    return (id) => {
      const address = peers(fromValue(id));
      return isAddress(address) ? address : undefined;
    };
  }
  const isMap = peers instanceof Map;
  const addresses = new ValueMap<string>();
  for (const [key, address] of isMap ? (peers as ReadonlyMap<Plain, string>) : Object.entries(peers)) {
    const id = toValue(key, 'the id of a peer');
    if (!isAddress(address)) {
      const message = `the peer ${toTlaString(id)} has the address ${JSON.stringify(address)}: expected host:port, such as 127.0.0.1:8001`;
      throw new NetworkError('ADDRESS_INVALID', message);
    }
    addresses.set(id, address);
  }
  // The keys of an object or an array are strings, so the id 1 is found under "1".
  return (id) => addresses.get(!isMap && typeof id === 'number' ? String(id) : id);
}

export function isAddress(text: unknown): text is string {
  try {
    return typeof text === 'string' && parseAddress(text).port > 0;
  } catch {
    return false;
  }
}
