import { showDuration } from '../../shared/duration.ts';
import type { BackupOptions } from '../backup/transfer.ts';
import { requestKinds } from '../protocol/request-kinds.ts';
import { runCommand } from './commands.ts';
import type { KeyValueStore } from './commands.ts';
import { commandHelp, parseClientLine } from './lines.ts';
import type { ClientCommand } from './lines.ts';
import { errorData, failureData } from './outcome.ts';
import type { Outcome } from './outcome.ts';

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
  /** Print one line of JSON for each command, also if it fails. */
  readonly isJson?: boolean;
  readonly onProgress?: BackupOptions['onProgress'];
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

const notUtf8: ClientCommand = {
  kind: 'unreadable',
  message: 'the line is not UTF-8; convert it, for example with iconv',
};

/**
 * Runs commands in order until `quit` or the end of the input. Invalid lines and failed requests are reported, never
 * thrown. Undefined stands for a line that is not UTF-8.
 */
export async function runSession(
  lines: AsyncIterable<string | undefined>,
  store: KeyValueStore,
  options: SessionOptions,
): Promise<SessionSummary> {
  let answered = 0;
  let unanswered = 0;
  let unreadable = 0;
  let number = 0;
  const place = (): string => (options.numberLines ? `line ${number}: ` : '');
  const fail = (data: ReturnType<typeof errorData>): void => {
    if (options.isJson === true) options.print(JSON.stringify(data));
    options.complain(`${place()}${data.error.message}`);
  };
  options.prompt?.();
  for await (const line of lines) {
    number += 1;
    const command = line === undefined ? notUtf8 : parseClientLine(line);
    if (command.kind === 'quit') break;
    if (command.kind === 'help') options.complain(commandHelp);
    else if (command.kind === 'unreadable') {
      unreadable += 1;
      fail(errorData('RAFTKVS_BAD_REQUEST', command.message));
    } else if (command.kind !== 'nothing') {
      try {
        const run = (): Promise<Outcome> => runCommand(command, store, { onProgress: options.onProgress });
        // A backup reports its own progress.
        const { text, data } = await (command.kind === 'backup' ? run() : patiently(options, place(), run));
        options.print(options.isJson === true ? JSON.stringify(data) : text);
        answered += 1;
      } catch (error) {
        unanswered += 1;
        fail(failureData(error, requestKinds[command.kind]));
      }
    }
    options.prompt?.();
  }
  return { answered, unanswered, unreadable };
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
