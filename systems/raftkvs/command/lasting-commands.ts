/** The commands of raftkvs-client that take over the process until it ends. They exist only on its command line. */
import { FlagError } from '../../shared/flags.ts';
import type { Flag, FlagValues } from '../../shared/flags.ts';
import type { RaftkvsStore } from '../client/store.ts';
import { readLock, runLock } from './lock-command.ts';
import { readWatch, runWatch } from './watch-command.ts';

/** Resolves to the exit code. */
type Run = (store: RaftkvsStore) => Promise<number>;

interface LastingCommand {
  readonly words: readonly string[];
  readonly help: string;
  /** Its own flags, each with the name of its value, or with '' if it is a switch. */
  readonly flags: Readonly<Record<string, string>>;
  /** Throws FlagError. */
  readonly read: (words: readonly string[], values: FlagValues) => Run;
}

export const lastingCommands: ReadonlyMap<string, LastingCommand> = new Map(
  Object.entries<LastingCommand>({
    watch: {
      words: ['KEY', '[BEFORE]'],
      help: 'prints each change of a key, or of a range',
      flags: { prefix: '', start: 'REVISION', previous: '' },
      read: (words, values) => {
        const command = readWatch(words, values);
        return (store) => runWatch(command, store, values.isSet('json'));
      },
    },
    lock: {
      words: ['NAME', '[-- PROGRAM...]'],
      help: 'holds a lock while the program runs',
      flags: { ttl: 'TIME', wait: 'TIME' },
      read: (words, values) => {
        const command = readLock(words, values);
        return (store) => runLock(command, store);
      },
    },
  }),
);

export const lastingFlags: readonly Flag[] = [...lastingCommands.values()].flatMap(({ flags }) =>
  Object.entries(flags).map(([name, value]): Flag => ({
    name,
    aliases: [],
    kind: value === '' ? 'switch' : 'text',
  })),
);

/** Returns undefined if the arguments have another command, or none. Throws FlagError. */
export function lastingCommandOf(values: FlagValues): Run | undefined {
  const [verb = '', ...words] = [...values.words, ...values.literalWords];
  const kind = verb.toLowerCase();
  for (const [owner, { flags }] of lastingCommands) {
    const given = Object.keys(flags).find((name) => values.isSet(name) || values.text(name) !== undefined);
    if (owner !== kind && given !== undefined) throw new FlagError(`--${given} is for ${owner}`);
  }
  const command = lastingCommands.get(kind);
  if (command === undefined) return undefined;
  if (words.some((word) => word.includes('\uFFFD')))
    throw new FlagError('an argument is not UTF-8, or contains U+FFFD');
  if (values.text('idempotency-key') !== undefined)
    throw new FlagError(`--idempotency-key is not for ${kind}`);
  return command.read(words, values);
}
