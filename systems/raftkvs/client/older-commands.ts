/** Translates between operations and the commands from before revisions, which stay in the log and on the wire. */
import { compare } from 'mpcal-ts/runtime';
import type { Clock } from 'mpcal-ts/runtime';
import { codeOf } from '../../shared/text.ts';
import { longAnswerCharacters, pairsPerAnswer } from '../protocol/listing.ts';
import { noLease, plainPut, wholeRange } from '../protocol/operations.ts';
import type { KeyOperation, Result, ResultOf, StoredPair } from '../protocol/operations.ts';
import type { Answer, KeyValue, OlderCommand, Request } from '../protocol/requests.ts';
import { prefixRange } from './pairs.ts';

/** Checks a request, and sends it. Rejects like the methods of a client. */
export type Ask = (request: Request) => Promise<Answer>;

const none: readonly never[] = [];

/** The operation has the same receipt as the command, so either can repeat the other. */
export function operationOf(command: OlderCommand): KeyOperation {
  const { key } = command;
  switch (command.type) {
    case 'get':
      return { op: 'get', key };
    case 'put':
      return plainPut(key, command.value);
    case 'delete':
      return { op: 'delete', key, end: [], withPairs: false };
    case 'cas': {
      const { expected, value } = command;
      const test =
        expected === undefined
          ? ({ field: 'modified', operand: 0 } as const)
          : ({ field: 'value', operand: expected } as const);
      return {
        op: 'txn',
        compare: [{ key, end: [], relation: '=', ...test }],
        success: [plainPut(key, value)],
        failure: [],
      };
    }
    case 'list': {
      const { from, limit } = command;
      return {
        ...wholeRange(prefixRange(key)),
        key: compare(from, key) > 0 ? from : key,
        shows: 'page',
        limit,
      };
    }
  }
}

/** The answer to a get or a write, from the result of its operation. */
export function answerOf(result: Result): Answer {
  if (result.kind !== 'pairs')
    return { ok: !('ok' in result) || result.ok, value: '', found: none, results: none };
  return { ok: result.count > 0, value: result.pairs[0]?.value ?? '', found: none, results: none };
}

/** Sends the command itself, and returns the result of its operation, in which all revisions are 0. */
export async function runAsCommand(ask: Ask, command: OlderCommand): Promise<Result> {
  if (command.type === 'list') {
    // One more pair shows whether another page follows.
    const limit = Math.min(pairsPerAnswer, command.limit + 1);
    const { found } = await ask({ ...command, limit });
    const characters = found.reduce((sum, [key, value]) => sum + key.length + value.length, 0);
    return pageOf(
      found.slice(0, command.limit),
      found.length === limit || characters >= longAnswerCharacters,
    );
  }
  const { ok, value } = await ask(command);
  if (command.type === 'put') return { kind: 'done', revision: 0 };
  if (command.type === 'cas') return { kind: 'txn', revision: 0, ok, results: none };
  return {
    ...pageOf(ok && command.type === 'get' ? [[command.key, value]] : none, false),
    count: ok ? 1 : 0,
  };
}

function pageOf(found: readonly KeyValue[], more: boolean): ResultOf<'pairs'> {
  const pairs = found.map(([key, value]): StoredPair => ({
    key,
    value,
    created: 0,
    modified: 0,
    version: 1,
    lease: noLease,
  }));
  return { kind: 'pairs', revision: 0, count: pairs.length, pairs, more };
}

/** A refusal waits for members that are down. The pause after it keeps that wait a small part of the time. */
const pauseFactor = 10;
const longestPauseMilliseconds = 2_000;

/** Sends commands in place of operations until the cluster is upgraded. A refused operation never takes effect. */
export class Fallback {
  private readonly ask: Ask;
  private readonly clock: Clock;
  private readonly hasRevisions: () => boolean;
  private pausedUntil = -Infinity;

  constructor(ask: Ask, clock: Clock, hasRevisions: () => boolean) {
    this.ask = ask;
    this.clock = clock;
    this.hasRevisions = hasRevisions;
  }

  async run(execute: () => Promise<Result>, older: OlderCommand): Promise<Result> {
    const start = this.clock.nowMilliseconds();
    try {
      if (start >= this.pausedUntil || this.hasRevisions()) return await execute();
    } catch (error) {
      if (codeOf(error) !== 'RAFTKVS_NOT_UPGRADED') throw error;
      const now = this.clock.nowMilliseconds();
      this.pausedUntil = now + Math.min(pauseFactor * (now - start), longestPauseMilliseconds);
    }
    return await runAsCommand(this.ask, older);
  }
}
