import { showDuration } from '../../shared/duration.ts';
import { messageOf } from '../../shared/text.ts';
import type { RaftkvsClient } from './connect.ts';
import { commandHelp, parseClientLine, quoteWord } from './lines.ts';
import type { StoreCommand } from './lines.ts';

/** The operations that a session needs. */
export type KeyValueStore = Pick<
  RaftkvsClient,
  'get' | 'put' | 'delete' | 'compareAndSet' | 'list' | 'addServer' | 'removeServer'
>;

export interface SessionOptions {
  /** Prints results. */
  readonly print: (line: string) => void;
  /** Prints errors and notices about slow requests. */
  readonly complain: (line: string) => void;
  /** The interval between notices that a request is still unanswered. */
  readonly patienceMilliseconds: number;
  /** Starts a repeating timer and returns a function that stops it. */
  readonly every: (milliseconds: number, action: () => void) => () => void;
  /** Prefix messages with the line number. */
  readonly numberLines: boolean;
  /** Called when the session is ready for the next line. */
  readonly prompt?: () => void;
}

export interface SessionSummary {
  readonly answered: number;
  /** Requests that got no answer. */
  readonly unanswered: number;
  /** Lines that could not be parsed. */
  readonly unreadable: number;
}

/**
 * Runs commands in order until `quit` or the end of the input. Invalid lines and failed requests are reported, never
 * thrown.
 */
export async function runSession(
  lines: AsyncIterable<string>,
  store: KeyValueStore,
  options: SessionOptions,
): Promise<SessionSummary> {
  let [answered, unanswered, unreadable, number] = [0, 0, 0, 0];
  const place = (): string => (options.numberLines ? `line ${number}: ` : '');
  options.prompt?.();
  for await (const line of lines) {
    number += 1;
    const command = parseClientLine(line);
    if (command.kind === 'quit') break;
    if (command.kind === 'help') options.complain(commandHelp);
    else if (command.kind === 'unreadable') {
      unreadable += 1;
      options.complain(`${place()}${command.message}`);
    } else if (command.kind !== 'nothing') {
      try {
        options.print(await patiently(options, place(), () => answerTo(command, store)));
        answered += 1;
      } catch (error) {
        unanswered += 1;
        options.complain(`${place()}${messageOf(error)}`);
      }
    }
    options.prompt?.();
  }
  return { answered, unanswered, unreadable };
}

/** Runs a command and returns its output lines. */
async function answerTo(command: StoreCommand, store: KeyValueStore): Promise<string> {
  switch (command.kind) {
    case 'get': {
      const value = await store.get(command.key);
      return value === undefined ? notFound : pairLine(command.key, value);
    }
    case 'put':
      await store.put(command.key, command.value);
      return pairLine(command.key, command.value);
    case 'delete':
      return (await store.delete(command.key)) ? 'key deleted' : notFound;
    case 'cas': {
      const { key, expected, value } = command;
      return (await store.compareAndSet(key, expected, value))
        ? pairLine(key, value)
        : 'value not as expected';
    }
    case 'list': {
      const { prefix, limit, from } = command;
      const pairs = await store.list({ prefix, limit, from });
      return pairs.length === 0
        ? 'no keys found'
        : pairs.map(([key, value]) => pairLine(key, value)).join('\n');
    }
    case 'add-server':
      await store.addServer(command.id, command.addresses);
      return `server ${command.id} added`;
    case 'remove-server':
      await store.removeServer(command.id);
      return `server ${command.id} removed`;
  }
}

const notFound = 'key not found';

function pairLine(key: string, value: string): string {
  return `${quoteWord(key)} ${quoteWord(value)}`;
}

/** Prints a periodic notice while `work` is pending. */
async function patiently<T>(options: SessionOptions, place: string, work: () => Promise<T>): Promise<T> {
  let waited = 0;
  const stop = options.every(options.patienceMilliseconds, () => {
    waited += options.patienceMilliseconds;
    options.complain(
      `${place}no answer for ${showDuration(waited)}: a majority of the servers cannot be reached; still trying`,
    );
  });
  try {
    return await work();
  } finally {
    stop();
  }
}
