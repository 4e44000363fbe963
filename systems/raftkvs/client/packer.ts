import type { Environment } from 'mpcal-ts/runtime';
import { RaftkvsError } from '../errors.ts';
import { plainPut } from '../protocol/operations.ts';
import type { Operation, Result } from '../protocol/operations.ts';
import { charactersOf, isKeyed } from '../protocol/requests.ts';
import type { Answer, Failure, Request } from '../protocol/requests.ts';
import { longestQueue } from './request-pool.ts';

/** Several smaller packs are faster than one: the client handles one answer while the leader computes the next. */
const mostOperations = 32;
/** A longer request gains nothing from company. */
const mostCharacters = 64 * 1024;

export interface PackerOptions {
  readonly environment: Environment;
  readonly send: (request: Request) => Promise<Answer | Failure>;
  /** A batch would start the cluster's revisions, which ends its option to roll back. */
  readonly hasRevisions: () => boolean;
}

interface Caller {
  readonly request: Request;
  readonly operation: Operation;
  readonly resolve: (answer: Answer | Failure) => void;
  readonly reject: (error: unknown) => void;
}

interface Pack {
  readonly type: 'batch' | 'query';
  callers: Caller[];
  characters: number;
}

/**
 * Packs the requests of one turn of the event loop into batches and queries. No request waits for company beyond that
 * turn, and each gets the answer that it would have got alone.
 */
export class Packer {
  private readonly options: PackerOptions;
  private readonly writes: Pack = { type: 'batch', callers: [], characters: 0 };
  private readonly reads: Pack = { type: 'query', callers: [], characters: 0 };
  private isScheduled = false;
  /** The callers of the packs that await an answer. The pool counts each pack as one request. */
  private unanswered = 0;

  constructor(options: PackerOptions) {
    this.options = options;
  }

  submit(request: Request): Promise<Answer | Failure> {
    if (this.unanswered >= longestQueue)
      return Promise.reject(new RaftkvsError('RAFTKVS_BUSY', `${longestQueue} requests are waiting already`));
    const [operation, characters] = [this.operationOf(request), charactersOf(request)];
    if (operation === undefined || characters > mostCharacters) return this.options.send(request);
    const pack = request.type === 'get' || request.type === 'query' ? this.reads : this.writes;
    if (pack.callers.length >= mostOperations || pack.characters >= mostCharacters) this.seal(pack);
    if (!this.isScheduled) this.options.environment.defer(this.sealBoth);
    this.isScheduled = true;
    pack.characters += characters;
    return new Promise((resolve, reject) => pack.callers.push({ request, operation, resolve, reject }));
  }

  /** Undefined if the request must go alone. */
  private operationOf(request: Request): Operation | undefined {
    if ('ops' in request)
      return request.once === undefined && request.ops.length === 1 ? request.ops[0] : undefined;
    if (isKeyed(request) || !this.options.hasRevisions()) return undefined;
    const { type, key } = request;
    if (type === 'put') return plainPut(key, request.value);
    if (type === 'delete') return { op: 'delete', key, end: [], withPairs: false };
    return type === 'get' ? { op: 'get', key } : undefined;
  }

  private readonly sealBoth = (): void => {
    this.isScheduled = false;
    this.seal(this.writes);
    this.seal(this.reads);
  };

  private seal(pack: Pack): void {
    const { type, callers } = pack;
    [pack.callers, pack.characters] = [[], 0];
    this.send(type, callers);
  }

  private send(type: Pack['type'], callers: readonly Caller[]): void {
    if (callers.length <= 1) return this.sendEach(callers);
    this.unanswered += callers.length;
    this.options.send({ type, key: '', ops: callers.map(({ operation }) => operation) }).then(
      (answer) => {
        this.unanswered -= callers.length;
        if ('failure' in answer) this.fail(type, callers, answer);
        else this.answer(type, callers, answer.results);
      },
      (error: unknown) => {
        this.unanswered -= callers.length;
        for (const { reject } of callers) reject(error);
      },
    );
  }

  private sendEach(callers: readonly Caller[]): void {
    for (const { request, resolve, reject } of callers) this.options.send(request).then(resolve, reject);
  }

  /** The operations without a result were not executed. */
  private answer(type: Pack['type'], callers: readonly Caller[], results: readonly Result[]): void {
    for (const [position, result] of results.entries()) {
      const caller = callers[position];
      caller?.resolve(answerTo(caller.request, result));
    }
    this.send(type, callers.slice(results.length));
  }

  /** A refusal may be due to another caller's operation, as in a full store. A write in doubt must not be sent again. */
  private fail(type: Pack['type'], callers: readonly Caller[], failure: Failure): void {
    if (type === 'query' || !failure.isInDoubt) this.sendEach(callers);
    else for (const { resolve } of callers) resolve(failure);
  }
}

const none: readonly never[] = [];

function answerTo({ type }: Request, result: Result): Answer {
  if (type === 'batch' || type === 'query') return { ok: true, value: '', found: none, results: [result] };
  if (result.kind !== 'pairs') return { ok: true, value: '', found: none, results: none };
  return { ok: result.count > 0, value: result.pairs[0]?.value ?? '', found: none, results: none };
}
