/** `list` and `listPage`. They send the older command, so that they do not start the revisions of an upgraded cluster. */
import { textOf } from '../protocol/bytes.ts';
import { firstKey, notTextRemedy, pairsPerAnswer } from '../protocol/listing.ts';
import type { ListOptions, Page } from '../protocol/listing.ts';
import { wholeRange } from '../protocol/operations.ts';
import type { StoredPair } from '../protocol/operations.ts';
import { checkRequest } from '../protocol/requests.ts';
import type { KeyValue, Request } from '../protocol/requests.ts';
import { runAsCommand } from './older-commands.ts';
import type { Ask } from './older-commands.ts';
import { readPages } from './pager.ts';
import { requireResult } from './pairs.ts';

/** Lists pairs in key order, using as many requests as needed. */
export async function list(options: ListOptions, ask: Ask): Promise<KeyValue[]> {
  const command = commandOf(options);
  const found: KeyValue[] = [];
  if (command.limit === 0) return found;
  await readPages(
    ({ key, limit }) => runAsCommand(ask, { ...command, from: key, limit }),
    { ...wholeRange({ key: command.from, end: [''] }), limit: command.limit },
    (pairs) => found.push(...pairs.map(textsOf)),
    pairsPerAnswer,
  );
  return found;
}

/** Lists the pairs that fit into one response. */
export async function listPage(options: ListOptions, ask: Ask): Promise<Page> {
  const command = commandOf(options);
  if (command.limit === 0) return { pairs: [], next: undefined };
  const { pairs, more } = requireResult(await runAsCommand(ask, command), 'pairs');
  return { pairs: pairs.map(textsOf), next: more ? pairs.at(-1)?.key : undefined };
}

/** Throws RAFTKVS_BAD_REQUEST for invalid options. */
function commandOf(options: ListOptions): Extract<Request, { type: 'list' }> {
  const { prefix = '', limit = Infinity, after } = options;
  const command = { type: 'list', key: prefix, from: firstKey(options), limit } as const;
  checkRequest({ ...command, from: after ?? command.from });
  return command;
}

function textsOf(pair: StoredPair): KeyValue {
  return [textOf(pair, 'key', notTextRemedy), textOf(pair, 'value', notTextRemedy)];
}
