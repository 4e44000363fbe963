/** `raftkvs-client watch`. It runs until a signal ends the process. */
import { once } from 'node:events';
import { FlagError } from '../../shared/flags.ts';
import type { FlagValues } from '../../shared/flags.ts';
import { showValue } from '../../shared/text.ts';
import type { Keys, Pair } from '../client/pairs.ts';
import type { RaftkvsStore } from '../client/store.ts';
import type { WatchedRevision } from '../client/watch.ts';
import { bytesField } from './outcome.ts';
import { quoteBytes } from './words.ts';

export interface WatchCommand {
  readonly keys: Keys;
  readonly start: number | undefined;
  readonly previous: boolean;
}

/** Throws FlagError. */
export function readWatch(
  [key, before, ...rest]: readonly string[],
  { text, isSet }: FlagValues,
): WatchCommand {
  if (key === undefined || rest.length > 0 || (isSet('prefix') && before !== undefined))
    throw new FlagError('expected watch KEY, watch --prefix PREFIX or watch FROM BEFORE');
  const start = text('start');
  if (start !== undefined && !/^[1-9]\d{0,14}$/u.test(start))
    throw new FlagError(`--start expects a revision from 1 on, but got ${showValue(start)}`);
  return {
    keys: isSet('prefix') ? { prefix: key } : before === undefined ? key : { from: key, before },
    start: start === undefined ? undefined : Number(start),
    previous: isSet('previous'),
  };
}

/** Prints the changes until the watch fails, and rejects with that cause. */
export async function runWatch(
  { keys, ...options }: WatchCommand,
  store: RaftkvsStore,
  isJson: boolean,
): Promise<number> {
  const watch = await store.watch(keys, options);
  // A script can wait for this line before it writes.
  process.stderr.write(`watching from revision ${watch.revision + 1}\n`);
  for await (const revision of watch)
    if (!process.stdout.write(isJson ? jsonOf(revision) : linesOf(revision)))
      await once(process.stdout, 'drain');
  return 0;
}

function linesOf({ revision, events }: WatchedRevision): string {
  const lines = events.map(({ type, pair, previous }) => {
    const words = [pair.keyBytes, ...(type === 'put' ? [pair.valueBytes] : [])].map(quoteBytes);
    const was = previous === undefined ? [] : ['was', quoteBytes(previous.valueBytes)];
    return `${[revision, type, ...words, ...was].join(' ')}\n`;
  });
  return lines.join('');
}

function jsonOf({ revision, events }: WatchedRevision): string {
  const shown = events.map(({ type, pair, previous }) => ({
    type,
    ...(type === 'put' ? dataOf(pair) : bytesField('key', pair.keyBytes)),
    previous: previous && dataOf(previous),
  }));
  return `${JSON.stringify({ revision, events: shown })}\n`;
}

function dataOf({ keyBytes, valueBytes, created, modified, version, lease }: Pair): object {
  return {
    ...bytesField('key', keyBytes),
    ...bytesField('value', valueBytes),
    created,
    modified,
    version,
    lease,
  };
}
