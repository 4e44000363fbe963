import type { Environment, Timer } from 'mpcal-ts/runtime';
import { RaftkvsError } from '../errors.ts';

/** A client of the cluster, which handles one request at a time. */
export interface Lane<Request, Answer> {
  /** Sends a request and waits indefinitely for the response. Rejects if the lane has failed permanently. */
  send(request: Request): Promise<Answer>;
  /** Stops sending the current request. Its promise then settles soon. */
  abandon(): void;
}

export interface RequestPoolOptions<Request = unknown> {
  readonly environment: Environment;
  /** Unanswered requests are abandoned after this time. By default they wait indefinitely. */
  readonly requestTimeoutMilliseconds?: number | undefined;
  /** The time limit of a request under way begins again with each answer to an earlier one. */
  readonly isPatient?: boolean | undefined;
  /** True if the request changes nothing. By default any request may. */
  readonly isRead?: (request: Request) => boolean;
  /** True if the request must overtake the queue, however long that is. */
  readonly isUrgent?: (request: Request) => boolean;
  /** True once the request's caller has gone. It is then not sent, and `withdraw` ends it. */
  readonly isUnwanted?: (request: Request) => boolean;
  /** Returns possible causes of a timeout. */
  readonly troubles?: () => readonly string[];
  /** The maximum number of requests waiting for a free lane. Further ones are rejected. */
  readonly longestQueue?: number;
}

export const longestQueue = 100_000;

/** Creates a lane when all are busy. Returns undefined once the limit is reached. */
export type NewLane<Request, Answer> = () => Lane<Request, Answer> | undefined;

interface Waiting<Request, Answer> {
  readonly request: Request;
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: unknown) => void;
  /** Counts the requests in the order of their arrival. */
  readonly number: number;
  /** When the cluster last answered an earlier request, if that was after the timer was set. */
  progressMilliseconds: number | undefined;
  timer: Timer | undefined;
  /** Undefined while the request is in the queue. */
  lane: Lane<Request, Answer> | undefined;
  settled: boolean;
}

/** Assigns requests to free lanes in order of arrival. A request that was reported as failed is not sent again. */
export class RequestPool<Request, Answer> {
  private readonly free: Lane<Request, Answer>[];
  private readonly newLane: NewLane<Request, Answer>;
  private queue: Waiting<Request, Answer>[] = [];
  private queueHead = 0;
  private arrivals = 0;
  private readonly urgent = new Set<Waiting<Request, Answer>>();
  private readonly underWay = new Map<Lane<Request, Answer>, Waiting<Request, Answer> | undefined>();
  private readonly options: RequestPoolOptions<Request>;
  private readonly longestQueue: number;
  private closedBy: RaftkvsError | undefined = undefined;

  constructor(
    lanes: readonly Lane<Request, Answer>[],
    options: RequestPoolOptions<Request>,
    newLane: NewLane<Request, Answer> = () => undefined,
  ) {
    this.free = [...lanes];
    this.newLane = newLane;
    this.options = options;
    this.longestQueue = options.longestQueue ?? longestQueue;
  }

  /**
   * Resolves with the response. Rejects with a RaftkvsError on a timeout, a full queue or a closed pool.
   * @param sinceMilliseconds When the time limit began, if that was earlier.
   */
  submit(request: Request, signal?: AbortSignal, sinceMilliseconds?: number): Promise<Answer> {
    let abort: (() => void) | undefined;
    const answer = new Promise<Answer>((resolve, reject) => {
      signal?.throwIfAborted();
      if (this.closedBy !== undefined) {
        reject(this.closedBy);
        return;
      }
      this.arrivals += 1;
      const waiting = {
        request,
        resolve,
        reject,
        number: this.arrivals,
        progressMilliseconds: undefined,
        timer: undefined,
        lane: undefined,
        settled: false,
      };
      if (this.dropIfUnwanted(waiting)) return;
      const lane = this.free.pop() ?? this.newLane();
      const isUrgent = lane === undefined && this.options.isUrgent?.(request) === true;
      if (lane === undefined && (isUrgent ? this.urgent.size : this.queueLength) >= this.longestQueue) {
        reject(new RaftkvsError('RAFTKVS_BUSY', `${this.longestQueue} requests are waiting already`));
        return;
      }
      this.setTimer(waiting, sinceMilliseconds);
      signal?.addEventListener('abort', (abort = () => this.fail(waiting, signal.reason)));
      if (lane !== undefined) this.start(lane, waiting);
      else if (isUrgent) this.urgent.add(waiting);
      else this.queue.push(waiting);
    });
    return signal === undefined
      ? answer
      : answer.finally(() => abort && signal.removeEventListener('abort', abort));
  }

  /** Rejects all pending and future requests. */
  close(error = new RaftkvsError('RAFTKVS_CLOSED', 'the connection was closed')): void {
    if (this.closedBy !== undefined) return;
    this.closedBy = error;
    for (const waiting of [...this.urgent, ...this.queue.slice(this.queueHead), ...this.underWay.values()]) {
      if (waiting !== undefined) this.fail(waiting, error);
    }
    this.queue = [];
    this.queueHead = 0;
    this.underWay.clear();
  }

  /** Abandons the unwanted requests that are under way. */
  withdraw(): void {
    for (const waiting of this.underWay.values()) if (waiting !== undefined) this.dropIfUnwanted(waiting);
  }

  /** Returns true if the request has ended, now or earlier. */
  private dropIfUnwanted(waiting: Waiting<Request, Answer>): boolean {
    if (!waiting.settled && this.options.isUnwanted?.(waiting.request) === true)
      this.fail(waiting, new RaftkvsError('RAFTKVS_NO_ANSWER', 'the caller has gone'));
    return waiting.settled;
  }

  private get queueLength(): number {
    return this.queue.length - this.queueHead;
  }

  private setTimer(waiting: Waiting<Request, Answer>, sinceMilliseconds: number | undefined): void {
    const limit = this.options.requestTimeoutMilliseconds;
    if (limit === undefined) return;
    const { clock } = this.options.environment;
    const spent = sinceMilliseconds === undefined ? 0 : clock.nowMilliseconds() - sinceMilliseconds;
    waiting.timer = clock.setTimer(Math.max(0, limit - spent), () => {
      const { progressMilliseconds } = waiting;
      waiting.progressMilliseconds = undefined;
      if (progressMilliseconds !== undefined) return this.setTimer(waiting, progressMilliseconds);
      const doubt = this.options.isRead?.(waiting.request) ? '' : ' (a change may still take effect)';
      const outcome =
        waiting.lane === undefined ? ' (it was not sent, because all clients were busy)' : doubt;
      const message = `no answer in ${limit} ms: a majority of the servers cannot be reached${outcome}`;
      this.fail(
        waiting,
        new RaftkvsError('RAFTKVS_NO_ANSWER', [message, ...(this.options.troubles?.() ?? [])].join('; ')),
      );
    });
  }

  private start(lane: Lane<Request, Answer>, waiting: Waiting<Request, Answer>): void {
    waiting.lane = lane;
    this.underWay.set(lane, waiting);
    lane.send(waiting.request).then(
      (answer) => {
        this.underWay.set(lane, undefined);
        if (!waiting.settled) {
          waiting.settled = true;
          waiting.timer?.cancel();
          waiting.resolve(answer);
          if (this.options.isPatient) this.noteProgress(waiting);
        }
        this.serveNext(lane);
      },
      (error: unknown) => {
        this.underWay.set(lane, undefined);
        this.fail(waiting, error);
      },
    );
  }

  private noteProgress(answered: Waiting<Request, Answer>): void {
    const now = this.options.environment.clock.nowMilliseconds();
    for (const other of this.underWay.values())
      if (other !== undefined && other.number > answered.number) other.progressMilliseconds = now;
  }

  private serveNext(lane: Lane<Request, Answer>): void {
    for (let next = this.takeFromQueue(); next !== undefined; next = this.takeFromQueue()) {
      if (this.dropIfUnwanted(next)) continue;
      this.start(lane, next);
      return;
    }
    this.free.push(lane);
  }

  private takeFromQueue(): Waiting<Request, Answer> | undefined {
    for (const first of this.urgent) if (this.urgent.delete(first)) return first;
    const next = this.queue[this.queueHead];
    if (next === undefined) return undefined;
    this.queueHead += 1;
    if (this.queueHead === this.queue.length || this.queueHead >= 1024) {
      this.queue = this.queue.slice(this.queueHead);
      this.queueHead = 0;
    }
    return next;
  }

  private fail(waiting: Waiting<Request, Answer>, error: unknown): void {
    if (waiting.settled) return;
    waiting.settled = true;
    this.urgent.delete(waiting);
    waiting.timer?.cancel();
    waiting.lane?.abandon();
    waiting.reject(error);
  }
}
