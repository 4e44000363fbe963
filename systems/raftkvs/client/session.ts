import { showDuration } from '../../shared/duration.ts';
import { messageOf } from '../../shared/text.ts';
import type { RaftkvsClient } from './connect.ts';
import { commandHelp, parseClientLine, quoteWord } from './lines.ts';
import type { StoreCommand } from './lines.ts';

/** What a session asks a cluster. */
export type KeyValueStore = Omit<RaftkvsClient, 'close'>;

export interface SessionOptions {
  /** Answers. */
  readonly print: (line: string) => void;
  /** Everything else: messages about lines that are no commands, and about waiting. */
  readonly complain: (line: string) => void;
  /** After so long without an answer, and each time as long again, the session says that it waits. */
  readonly patienceMilliseconds: number;
  /** Sets a repeated timer; answers how to stop it. */
  readonly every: (milliseconds: number, action: () => void) => () => void;
  /** Whether messages name the number of the line, as for a file. */
  readonly numberLines: boolean;
  /** Called when the session is ready for the next line. */
  readonly prompt?: () => void;
}

export interface SessionSummary {
  readonly answered: number;
  /** Requests that got no answer. */
  readonly unanswered: number;
  /** Lines that were no commands. */
  readonly unreadable: number;
}

/** Obeys commands, one after the other, until the lines end or one says `quit`. Never throws for what a line says or a store answers. */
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

/** The lines that answer a command. */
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

/** Says from time to time that there is no answer yet. */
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
