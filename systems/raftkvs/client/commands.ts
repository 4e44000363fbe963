import { showSize } from '../../shared/size.ts';
import { codeOf, messageOf, showValue } from '../../shared/text.ts';
import type { BackupOptions } from '../backup/transfer.ts';
import type { WriteOptions } from '../protocol/requests.ts';
import type { RaftkvsClient } from './connect.ts';
import { quoteWord } from './lines.ts';
import type { StoreCommand } from './lines.ts';
import { statusTable } from './status-table.ts';

/** The operations that the commands need. */
export type KeyValueStore = Omit<RaftkvsClient, 'listPage' | 'close'>;

/** The answer to a command, in each form that raftkvs-client prints. */
export interface Outcome {
  /** For the prompt and for workloads. */
  readonly text: string;
  /** For a command on the command line, where the exit code tells the rest. */
  readonly bare: string;
  /** For `--json`. It has the same form as in the HTTP API. */
  readonly data: object;
  /** Set if the answer is a no. */
  readonly miss?: 'notFound' | 'unexpected' | 'noLeader' | undefined;
}

const notFound = 'key not found';

/** Sends a command to the cluster. Rejects like the store's methods. */
export async function runCommand(
  command: StoreCommand,
  store: KeyValueStore,
  options: WriteOptions & BackupOptions = {},
): Promise<Outcome> {
  switch (command.kind) {
    case 'get': {
      const { key } = command;
      const value = await store.get(key);
      if (value !== undefined) return { text: pairLine(key, value), bare: value, data: { key, value } };
      const data = errorData('RAFTKVS_KEY_NOT_FOUND', `key ${showValue(key)} not found`);
      return { text: notFound, bare: '', data, miss: 'notFound' };
    }
    case 'put':
      await store.put(command.key, command.value, options);
      return stored(command);
    case 'delete': {
      const data = { key: command.key, deleted: await store.delete(command.key, options) };
      return data.deleted
        ? { text: 'key deleted', bare: '', data }
        : { text: notFound, bare: '', data, miss: 'notFound' };
    }
    case 'cas': {
      const { key, expected, value } = command;
      if (await store.compareAndSet(key, expected, value, options)) return stored(command);
      const data = errorData('RAFTKVS_UNEXPECTED_VALUE', `the value of ${showValue(key)} is not as expected`);
      return { text: 'value not as expected', bare: '', data, miss: 'unexpected' };
    }
    case 'list': {
      const { prefix, limit, from } = command;
      const pairs = await store.list({ prefix, limit, from });
      const data = { pairs: pairs.map(([key, value]) => ({ key, value })) };
      if (pairs.length === 0) return { text: 'no keys found', bare: '', data };
      return report(pairs.map(([key, value]) => pairLine(key, value)).join('\n'), data);
    }
    case 'status': {
      const status = await store.status();
      return {
        ...report(statusTable(status), status),
        miss: status.leader === null ? 'noLeader' : undefined,
      };
    }
    case 'backup': {
      const summary = await store.backup(command.path, options);
      const text = `wrote ${command.path}: ${summary.keys} keys, ${showSize(summary.bytes)}, log index ${summary.index}`;
      return report(text, summary);
    }
    case 'add-server':
      await store.addServer(command.id, command.addresses);
      return report(`server ${command.id} added`, { id: command.id });
    case 'remove-server':
      await store.removeServer(command.id);
      return report(`server ${command.id} removed`, { id: command.id });
  }
}

function isWrite({ kind }: StoreCommand): boolean {
  return !['get', 'list', 'status', 'backup'].includes(kind);
}

/** These errors end the wait for an answer. After any other, a write has had no effect. */
const doubtfulCodes = ['RAFTKVS_NO_ANSWER', 'RAFTKVS_CLOSED', 'RAFTKVS_WRONG_CLUSTER', 'RAFTKVS_FAILED'];

/** The JSON form of a command's failure. */
export function failureData(error: unknown, command: StoreCommand | undefined): ReturnType<typeof errorData> {
  const code = codeOf(error) ?? 'RAFTKVS_FAILED';
  return errorData(
    code,
    messageOf(error),
    command !== undefined && isWrite(command) && doubtfulCodes.includes(code),
  );
}

export function errorData(code: string, message: string, mayHaveTakenEffect = false) {
  return { error: { code, message, mayHaveTakenEffect } };
}

function stored({ key, value }: { readonly key: string; readonly value: string }): Outcome {
  return { text: pairLine(key, value), bare: '', data: { key } };
}

function report(text: string, data: object): Outcome {
  return { text, bare: `${text}\n`, data };
}

function pairLine(key: string, value: string): string {
  return `${quoteWord(key)} ${quoteWord(value)}`;
}
