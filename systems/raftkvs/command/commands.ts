/** The words, help and output of each command of raftkvs-client. */
import { addressExpectation, parseAddress } from '../../shared/address.ts';
import { showSize } from '../../shared/size.ts';
import { codeOf, showValue } from '../../shared/text.ts';
import type { BackupOptions } from '../backup/transfer.ts';
import type { RaftkvsClient } from '../client/connect.ts';
import { faultOfLeaseId } from '../client/leases.ts';
import type { RaftkvsStore } from '../client/store.ts';
import type { CommandName } from '../protocol/request-kinds.ts';
import type { WriteOptions } from '../protocol/requests.ts';
import { errorData, pairLine, report, shownPair, stored } from './outcome.ts';
import type { Outcome } from './outcome.ts';
import { statusTable } from './status-table.ts';
import { shorten } from './words.ts';

/** The operations that the commands need. */
export type KeyValueStore = Omit<RaftkvsClient, 'listPage' | 'close'> &
  Pick<RaftkvsStore, 'read' | 'leases' | 'revoke'>;

export interface Command<Args extends object = object> {
  /** Its arguments in raftkvs-client. Optional ones are in brackets. */
  readonly words: readonly string[];
  readonly help: string;
  /** Returns the arguments, or an error message. */
  readonly read: (words: readonly string[]) => Args | string;
  /** Sends it to the cluster. Rejects like the store's methods. */
  run(store: KeyValueStore, args: Args, options: WriteOptions & BackupOptions): Promise<Outcome>;
}

/** Infers the type of an entry's arguments. */
const command = <Args extends object>(entry: Command<Args>): Command<Args> => entry;

const notFound = { text: 'key not found', bare: '', miss: 'notFound' } as const;

export const commands = {
  get: command({
    words: ['KEY'],
    help: 'prints the value',
    read: ([key = '']) => ({ key }),
    run: async (store, { key }) => {
      const value = await store.get(key).catch(ifNotText(async () => (await store.read(key)).pairs[0]));
      if (typeof value === 'string') return { text: pairLine(key, value), bare: value, data: { key, value } };
      if (value !== undefined) return { ...shownPair(value), bare: value.valueBytes };
      return { ...notFound, data: errorData('RAFTKVS_KEY_NOT_FOUND', `key ${showValue(key)} not found`) };
    },
  }),
  put: command({
    words: ['KEY', 'VALUE'],
    help: 'stores a value',
    read: ([key = '', value = '']) => ({ key, value }),
    run: (store, { key, value }, options) => store.put(key, value, options).then(() => stored(key, value)),
  }),
  delete: command({
    words: ['KEY'],
    help: 'removes the key',
    read: ([key = '']) => ({ key }),
    run: async (store, { key }, options) => {
      const data = { key, deleted: await store.delete(key, options) };
      return data.deleted ? { text: 'key deleted', bare: '', data } : { ...notFound, data };
    },
  }),
  cas: command({
    words: ['KEY', '[OLD]', 'NEW'],
    help: 'stores NEW if the value is OLD (no OLD: absent)',
    read: ([key = '', first = '', second]) => ({
      key,
      expected: second === undefined ? undefined : first,
      value: second ?? first,
    }),
    run: async (store, { key, expected, value }, options) => {
      if (await store.compareAndSet(key, expected, value, options)) return stored(key, value);
      const data = errorData('RAFTKVS_UNEXPECTED_VALUE', `the value of ${showValue(key)} is not as expected`);
      return { text: 'value not as expected', bare: '', data, miss: 'unexpected' };
    },
  }),
  list: command({
    words: ['[PREFIX]', '[LIMIT]', '[FROM]'],
    help: 'prints pairs in key order, from the key FROM on',
    read: ([prefix = '', limit, from]) =>
      limit === undefined || /^\d{1,15}$/u.test(limit)
        ? { prefix, limit: limit === undefined ? undefined : Number(limit), from }
        : `the limit is not a whole number: ${shorten(limit)}`,
    run: async (store, { prefix, limit, from }) => {
      const pairs = await store.list({ prefix, limit, from }).then(
        (found) => found.map(([key, value]) => ({ text: pairLine(key, value), data: { key, value } })),
        ifNotText(async () => (await store.read({ prefix }, { limit, from })).pairs.map(shownPair)),
      );
      const data = { pairs: pairs.map((pair) => pair.data) };
      if (pairs.length === 0) return { text: 'no keys found', bare: '', data };
      return report(pairs.map(({ text }) => text).join('\n'), data);
    },
  }),
  leases: command({
    words: [],
    help: 'prints each lease: id, seconds left, time to live',
    read: () => ({}),
    run: async (store) => {
      const data = { leases: await store.leases() };
      const lines = data.leases.map(
        ({ id, remainingSeconds, ttlSeconds }) => `${id} ${remainingSeconds} ${ttlSeconds}`,
      );
      return lines.length === 0
        ? { text: 'no leases found', bare: '', data }
        : report(lines.join('\n'), data);
    },
  }),
  revoke: command({
    words: ['LEASE'],
    help: 'ends a lease, and removes its keys',
    read: ([id = '']) => faultOfLeaseId(id) ?? { id },
    run: async (store, { id }) => {
      const data = { id, revoked: await store.revoke(id) };
      return data.revoked
        ? { text: 'lease revoked', bare: '', data }
        : { ...notFound, text: 'lease not found', data };
    },
  }),
  status: command({
    words: [],
    help: 'prints all members with their roles and lag',
    read: () => ({}),
    run: async (store) => {
      const data = await store.status();
      return { ...report(statusTable(data), data), miss: data.leader === null ? 'noLeader' : undefined };
    },
  }),
  backup: command({
    words: ['FILE'],
    help: 'saves all data into a new file',
    read: ([path = '']) =>
      path === '-' ? 'a backup cannot go to standard output; name a new file' : { path },
    run: async (store, { path }, options) => {
      const data = await store.backup(path, options);
      return report(
        `wrote ${path}: ${data.keys} keys, ${showSize(data.bytes)}, log index ${data.index}`,
        data,
      );
    },
  }),
  'add-server': command({
    words: ['ID', 'MAILBOX-ADDRESS', 'MONITOR-ADDRESS'],
    help: 'adds a server to the cluster',
    read: ([id = '', mailboxAddr = '', monitorAddr = '']) => {
      const wrong = [mailboxAddr, monitorAddr].find((address) => parseAddress(address) === undefined);
      if (wrong !== undefined) return `expected ${addressExpectation}, but found ${shorten(wrong)}`;
      return faultOfId(id) ?? { id: Number(id), addresses: { mailboxAddr, monitorAddr } };
    },
    run: (store, { id, addresses }) =>
      store.addServer(id, addresses).then(() => report(`server ${id} added`, { id })),
  }),
  'remove-server': command({
    words: ['ID'],
    help: 'removes a server from the cluster',
    read: ([id = '']) => faultOfId(id) ?? { id: Number(id) },
    run: (store, { id }) => store.removeServer(id).then(() => report(`server ${id} removed`, { id })),
  }),
} satisfies Record<CommandName, unknown>;

/** A command with its arguments. */
export type StoreCommand = {
  [Kind in CommandName]: { readonly kind: Kind } & Parameters<(typeof commands)[Kind]['run']>[1];
}[CommandName];

export function commandNamed(name: string): Command | undefined {
  return Object.hasOwn(commands, name) ? commands[name as CommandName] : undefined;
}

export function runCommand(
  args: StoreCommand,
  store: KeyValueStore,
  options: WriteOptions & BackupOptions,
): Promise<Outcome> {
  return (commands[args.kind] as Command).run(store, args, options);
}

/** `read` starts the revisions of an upgraded cluster, so it is the second choice. Other bytes exist only after that start. */
function ifNotText<Result>(read: () => Promise<Result>): (error: unknown) => Promise<Result> {
  return (error) => (codeOf(error) === 'RAFTKVS_NOT_TEXT' ? read() : Promise.reject(error as Error));
}

function faultOfId(text: string): string | undefined {
  if (/^[1-9]\d{0,6}$/u.test(text)) return undefined;
  return `expected the id of a server, a positive integer, but found ${shorten(text)}`;
}
