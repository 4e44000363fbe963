/** A command on the command line of raftkvs-client. */
import { FlagError } from '../../shared/flags.ts';
import type { FlagValues } from '../../shared/flags.ts';
import { exitCodes, stopSignal } from '../../shared/program.ts';
import { isDenial, RaftkvsError } from '../errors.ts';
import { explain } from '../explain.ts';
import { changesData, requestKinds } from '../protocol/request-kinds.ts';
import { runCommand } from './commands.ts';
import type { KeyValueStore, StoreCommand } from './commands.ts';
import { readCommand } from './lines.ts';
import { failureData } from './outcome.ts';
import { progressReporter, readValue } from './terminal.ts';

/** These follow the exit codes that all programs share. */
const ownCodes = { notFound: 3, unexpected: 4, noAnswer: 5, noLeader: 5, denied: 6 } as const;

const writeNames = Object.entries(requestKinds).flatMap(([name, entry]) =>
  changesData(entry) ? [name] : [],
);

/** Returns the command in the arguments, with its value from standard input if it asks for that. Throws FlagError. */
export async function commandOf({ words, literalWords, text }: FlagValues): Promise<StoreCommand> {
  const all = [...words, ...literalWords];
  if (all.some((word) => word.includes('\uFFFD')))
    throw new FlagError(
      'an argument is not UTF-8, or contains U+FFFD; convert it, or send the command as a line',
    );
  const lacksValue = all[0] === 'put' && all.length === 2 && !process.stdin.isTTY;
  const command = readCommand(lacksValue ? [...all, ''] : all);
  if (typeof command === 'string') throw new FlagError(command);
  if (text('idempotency-key') !== undefined && !changesData(requestKinds[command.kind]))
    throw new FlagError(
      `--idempotency-key is for ${writeNames.slice(0, -1).join(', ')} and ${writeNames.at(-1)}`,
    );
  const readsInput = lacksValue || (literalWords.length === 0 && words.at(-1) === '-');
  return 'value' in command && readsInput ? { ...command, value: await readValue() } : command;
}

/** Runs a command, prints its answer, and returns the exit code. */
export async function runOneShot(
  command: StoreCommand,
  store: KeyValueStore,
  values: FlagValues,
): Promise<number> {
  const isJson = values.isSet('json');
  const interruption = new AbortController();
  // An interrupted backup removes its partial file.
  if (command.kind === 'backup')
    void stopSignal().then(() =>
      interruption.abort(new RaftkvsError('RAFTKVS_CLOSED', 'the backup was interrupted')),
    );
  try {
    const { text, bare, data, miss } = await runCommand(command, store, {
      idempotencyKey: values.text('idempotency-key'),
      onProgress: progressReporter(),
      signal: interruption.signal,
    });
    // A pipe or a file gets a value unchanged. On a terminal, the prompt needs a line of its own.
    const end = process.stdout.isTTY && /[^\n]$/u.test(String(bare)) ? '\n' : '';
    for (const part of isJson ? [`${JSON.stringify(data)}\n`] : [bare, end]) process.stdout.write(part);
    if (miss !== undefined && bare === '' && !isJson) process.stderr.write(`raftkvs-client: ${text}\n`);
    return miss === undefined ? exitCodes.ok : ownCodes[miss];
  } catch (error) {
    return reportFailure(error, values, command);
  }
}

/** Prints an error of the configuration or the store, and returns the exit code. Throws any other error again. */
export function reportFailure(error: unknown, values: FlagValues, command?: StoreCommand): number {
  const message = explain(error, 'raftkvs-client');
  if (message === undefined) throw error;
  const data = failureData(error, command && requestKinds[command.kind]);
  if (values.isSet('json')) process.stdout.write(`${JSON.stringify(data)}\n`);
  process.stderr.write(`${message}\n`);
  if (data.error.mayHaveTakenEffect || data.error.code === 'RAFTKVS_NO_ANSWER') return ownCodes.noAnswer;
  return isDenial(error) ? ownCodes.denied : exitCodes.problem;
}
