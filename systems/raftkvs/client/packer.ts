import type { Environment, Timer } from 'mpcal-ts/runtime';
import { RaftkvsError } from '../errors.ts';
import { sizeOfOperation } from '../protocol/operation-checks.ts';
import type { Interest, Operation, Result } from '../protocol/operations.ts';
import { charactersOf, isKeyed, isRenewal, isUnwanted } from '../protocol/requests.ts';
import type { Answer, Failure, Request } from '../protocol/requests.ts';
import { answerOf, operationOf } from './older-commands.ts';
import { longestQueue } from './request-pool.ts';

/** Several smaller packs are faster than one: the client handles one answer while the leader computes the next. */
const mostOperations = 64;
/** A longer request gains nothing from packing. */
const mostCharacters = 64 * 1024;
/** Behind so many unanswered requests, writes gather. Sent one by one, they would slow a busy leader further. */
const mostWritesUnderWay = 2;
/** Those requests may be lost. */
const longestGatheringMilliseconds = 100;
/** Each request with scans may fill a long step of every server, and all later entries of the log wait for that. */
const mostScansUnderWay = 2;

export interface PackerOptions {
  readonly environment: Environment;
  /** Multiplies the size of a pack, and the writes under way. */
  readonly scale?: number | undefined;
  /** An answer restarts the time limit of the rest of its pack. An answer to scans also does so for those that wait. */
  readonly isPatient?: boolean | undefined;
  /** @param sinceMilliseconds When the request was first sent, if this is a repeat. */
  readonly send: (request: Request, sinceMilliseconds?: number) => Promise<Answer | Failure>;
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
  /** The answer for the last of the callers. */
  lastAnswer?: Promise<Answer | Failure> | undefined;
}

/** A pack of writes that scan ranges. Its time limit begins when its last caller joins. */
interface ScanPack extends Pack {
  sinceMilliseconds: number;
}

class JointInterest implements Interest {
  readonly caller = this;
  readonly goesAlone = false;
  private readonly callers: readonly Caller[];

  constructor(callers: readonly Caller[]) {
    this.callers = callers;
  }

  get isOver(): boolean {
    return this.callers.every(({ request }) => isUnwanted(request));
  }
}

/**
 * Packs the requests of one turn of the event loop into batches and queries. Only writes behind unanswered ones wait
 * beyond that turn. Each request gets the answer that it would have got alone.
 */
export class Packer {
  private readonly options: PackerOptions;
  private readonly writes: Pack = { type: 'batch', callers: [], characters: 0 };
  private readonly reads: Pack = { type: 'query', callers: [], characters: 0 };
  /** These may overtake other requests, so that a busy connection keeps its leases. */
  private readonly renewals: Pack = { type: 'batch', callers: [], characters: 0 };
  /** These take turns, so that other writes pass between them. */
  private readonly scans: ScanPack[] = [];
  private scansUnderWay = 0;
  /** The time limit of a waiting scan begins no earlier than this. */
  private scanProgressMilliseconds = -Infinity;
  private isScheduled = false;
  /** The callers of the packs that await an answer or a turn. The pool counts each pack as one request. */
  private unanswered = 0;
  private writesUnderWay = 0;
  private gathering: Timer | undefined = undefined;

  constructor(options: PackerOptions) {
    this.options = options;
  }

  submit(request: Request): Promise<Answer | Failure> {
    const isUrgent = isRenewal(request);
    if (this.unanswered >= longestQueue && !isUrgent)
      return Promise.reject(new RaftkvsError('RAFTKVS_BUSY', `${longestQueue} requests are waiting already`));
    const operation = this.operationOf(request);
    // A transaction may have thousands of parts without any text.
    const characters = operation?.op === 'txn' ? sizeOfOperation(operation) : charactersOf(request);
    if (operation === undefined) return this.options.send(request);
    const isRead = request.type === 'get' || request.type === 'query';
    const goesAlone = characters > mostCharacters || maySweep(operation);
    if (!isRead && mayScan(operation))
      return this.join(this.nextScanPack(goesAlone), request, operation, goesAlone ? Infinity : characters);
    if (goesAlone) return this.options.send(request);
    const pack = isRead ? this.reads : isUrgent ? this.renewals : this.writes;
    if (this.isFull(pack)) this.seal(pack);
    return this.join(pack, request, operation, characters);
  }

  private isFull({ callers, characters }: Pack): boolean {
    const { scale = 1 } = this.options;
    return callers.length >= scale * mostOperations || characters >= scale * mostCharacters;
  }

  private join(
    pack: Pack,
    request: Request,
    operation: Operation,
    characters: number,
  ): Promise<Answer | Failure> {
    this.schedule();
    pack.characters += characters;
    pack.lastAnswer = new Promise((resolve, reject) =>
      pack.callers.push({ request, operation, resolve, reject }),
    );
    return pack.lastAnswer;
  }

  /** Reserves a place for one caller. */
  private nextScanPack(mustBeEmpty: boolean): ScanPack {
    let pack = this.scans.at(-1);
    if (pack === undefined || mustBeEmpty || this.isFull(pack))
      this.scans.push((pack = { type: 'batch', callers: [], characters: 0, sinceMilliseconds: 0 }));
    pack.sinceMilliseconds = this.options.environment.clock.nowMilliseconds();
    this.unanswered += 1;
    return pack;
  }

  /** Undefined if the request must go alone. */
  private operationOf(request: Request): Operation | undefined {
    // Alone, the pool drops it. In a pack, it would take effect however long ago its caller gave up.
    if (isUnwanted(request)) return undefined;
    if ('ops' in request)
      return request.once === undefined && request.ops.length === 1 && request.interest?.goesAlone !== true
        ? request.ops[0]
        : undefined;
    if (isKeyed(request) || !this.options.hasRevisions()) return undefined;
    const { type } = request;
    return type === 'put' || type === 'get' || type === 'delete' ? operationOf(request) : undefined;
  }

  private schedule(): void {
    if (!this.isScheduled) this.options.environment.defer(this.sealAll);
    this.isScheduled = true;
  }

  private readonly sealAll = (): void => {
    const { environment, scale = 1 } = this.options;
    this.isScheduled = false;
    this.seal(this.renewals);
    if (this.writesUnderWay < scale * mostWritesUnderWay) this.seal(this.writes);
    else if (this.writes.callers.length > 0)
      this.gathering ??= environment.clock.setTimer(longestGatheringMilliseconds, () =>
        this.seal(this.writes),
      );
    this.seal(this.reads);
    for (const pack of this.scans.splice(0, mostScansUnderWay - this.scansUnderWay)) {
      this.scansUnderWay += 1;
      this.unanswered -= pack.callers.length;
      pack.lastAnswer?.then(this.endAnsweredScan, this.endScan);
      this.send(pack.type, pack.callers, Math.max(pack.sinceMilliseconds, this.scanProgressMilliseconds));
    }
  };

  private seal(pack: Pack): void {
    const { type, callers } = pack;
    if (callers.length === 0) return;
    pack.callers = [];
    pack.characters = 0;
    if (pack === this.writes) {
      this.gathering?.cancel();
      this.gathering = undefined;
      this.writesUnderWay += 1;
      pack.lastAnswer?.then(this.endWrite, this.endWrite);
    }
    pack.lastAnswer = undefined;
    this.send(type, callers, this.options.environment.clock.nowMilliseconds());
  }

  private readonly endWrite = (): void => {
    this.writesUnderWay -= 1;
    if (this.gathering !== undefined) this.schedule();
  };

  private readonly endAnsweredScan = (): void => {
    const { isPatient, environment } = this.options;
    if (isPatient) this.scanProgressMilliseconds = environment.clock.nowMilliseconds();
    this.endScan();
  };

  private readonly endScan = (): void => {
    this.scansUnderWay -= 1;
    if (this.scans.length > 0) this.schedule();
  };

  private send(type: Pack['type'], callers: readonly Caller[], sinceMilliseconds: number): void {
    if (callers.length <= 1) return this.sendEach(callers, sinceMilliseconds);
    this.unanswered += callers.length;
    this.options
      .send(
        {
          type,
          key: '',
          ops: callers.map(({ operation }) => operation),
          interest: new JointInterest(callers),
        },
        sinceMilliseconds,
      )
      .then(
        (answer) => {
          this.unanswered -= callers.length;
          // The operations without a result were not executed.
          if (!('failure' in answer)) {
            const { isPatient, environment } = this.options;
            const since =
              isPatient && answer.results.length > 0
                ? environment.clock.nowMilliseconds()
                : sinceMilliseconds;
            this.send(type, answered(callers, answer.results), since);
          }
          // A refusal may be due to another caller's operation, as in a full store.
          else if (type === 'query' || !answer.isInDoubt) this.sendEach(callers, sinceMilliseconds);
          else for (const { resolve } of callers) resolve(answer);
        },
        (error: unknown) => {
          this.unanswered -= callers.length;
          for (const { reject } of callers) reject(error);
        },
      );
  }

  private sendEach(callers: readonly Caller[], sinceMilliseconds: number): void {
    for (const { request, resolve, reject } of callers)
      this.options.send(request, sinceMilliseconds).then(resolve, reject);
  }
}

/** Such a delete may outweigh the history. Watchers would then miss the other callers' writes in the same entry. */
function maySweep(operation: Operation): boolean {
  if (operation.op === 'txn') return operation.success.some(maySweep) || operation.failure.some(maySweep);
  return operation.op === 'revoke' || (operation.op === 'delete' && operation.end.length > 0);
}

/** The work of such an operation depends on the store, and not on the size of its request. */
function mayScan(operation: Operation): boolean {
  if (operation.op === 'range')
    return operation.revision > 0 || (operation.end.length > 0 && operation.shows !== 'count');
  if (operation.op !== 'txn') return false;
  const { compare, success, failure } = operation;
  return compare.some(({ end }) => end.length > 0) || success.some(mayScan) || failure.some(mayScan);
}

/** Gives the first callers their results, and returns the others. */
function answered(callers: readonly Caller[], results: readonly Result[]): readonly Caller[] {
  for (const [position, result] of results.entries()) {
    const caller = callers[position];
    caller?.resolve(answerTo(caller.request, result));
  }
  return callers.slice(results.length);
}

const none: readonly never[] = [];

function answerTo({ type }: Request, result: Result): Answer {
  if (type === 'batch' || type === 'query') return { ok: true, value: '', found: none, results: [result] };
  return answerOf(result);
}
