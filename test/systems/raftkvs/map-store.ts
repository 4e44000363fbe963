import type { KeyValueStore } from '../../../systems/raftkvs/command/commands.ts';

/** An in-memory reference implementation of the store. Assumes that keys have no characters above U+FFFF. */
export class MapStore implements KeyValueStore {
  readonly data = new Map<string, string>();
  /** Addresses by server. */
  readonly servers = new Map<number, string>();

  get(key: string): Promise<string | undefined> {
    return Promise.resolve(this.data.get(key));
  }

  put(key: string, value: string): Promise<void> {
    this.data.set(key, value);
    return Promise.resolve();
  }

  delete(key: string): Promise<boolean> {
    return Promise.resolve(this.data.delete(key));
  }

  compareAndSet(key: string, expected: string | undefined, value: string): Promise<boolean> {
    const isExpected = this.data.get(key) === expected;
    if (isExpected) this.data.set(key, value);
    return Promise.resolve(isExpected);
  }

  list({ prefix = '', from = '', after, limit = Infinity }: Parameters<KeyValueStore['list']>[0] = {}) {
    const pairs = [...this.data].filter(
      ([key]) => key.startsWith(prefix) && key >= from && (after === undefined || key > after),
    );
    return Promise.resolve(pairs.sort(([a], [b]) => (a < b ? -1 : 1)).slice(0, limit));
  }

  read(): Promise<never> {
    return Promise.reject(new Error('the commands need revisions only for bytes that are not text'));
  }

  leases(): ReturnType<KeyValueStore['leases']> {
    return Promise.resolve([]);
  }

  revoke(): Promise<boolean> {
    return Promise.resolve(false);
  }

  status(): ReturnType<KeyValueStore['status']> {
    return Promise.resolve({ cluster: 'map', leader: null, members: [] });
  }

  backup(): ReturnType<KeyValueStore['backup']> {
    return Promise.resolve({ cluster: 'map', index: 7, keys: this.data.size, bytes: 2048, sha256: '' });
  }

  addServer(id: number, { mailboxAddr }: { readonly mailboxAddr: string }): Promise<void> {
    this.servers.set(id, mailboxAddr);
    return Promise.resolve();
  }

  removeServer(id: number): Promise<void> {
    this.servers.delete(id);
    return Promise.resolve();
  }
}
