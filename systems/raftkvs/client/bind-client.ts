import {
  ensureArchetypeRefParam,
  mailboxLength,
  newInputChannel,
  newMPCalContext,
  newOutputChannel,
  withScheduler,
} from 'mpcal-ts/runtime';
import type {
  Environment,
  Mailboxes,
  MPCalContext,
  MPCalContextConfig,
  Resource,
  Scheduler,
  Value,
} from 'mpcal-ts/runtime';
import { AClient } from '../../../generated/raftkvs/raftkvs.ts';
import { Gauge } from '../../shared/gauge.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { RaftkvsError } from '../errors.ts';
import type { Interpose } from '../protocol/bind-server.ts';
import { decodeAnswer, encodeRequest } from '../protocol/requests.ts';
import type { Answer, Failure, Request } from '../protocol/requests.ts';
import type { Start } from '../protocol/sessions.ts';
import type { Lane } from './request-pool.ts';
import { RequestTimer } from './request-timer.ts';
import type { Backlog } from './request-timer.ts';
import type { Standing } from './standing.ts';

export interface ClientIdentity {
  /** Its node id. */
  readonly node: number;
  readonly start: Start;
}

/** Resources shared by the clients of one process. */
export interface ClientResources {
  readonly config: RaftkvsConfig;
  /** Contains the client's mailbox. */
  readonly net: Mailboxes;
  readonly failureDetector: Resource;
  readonly servers: Resource & { readonly standing: Standing };
  readonly constants: MPCalContextConfig;
  readonly backlog: Backlog;
  readonly environment: Environment;
  readonly scheduler: Scheduler;
  readonly interpose?: Interpose | undefined;
}

interface Pending {
  readonly request: Request;
  readonly resolve: (answer: Answer | Failure) => void;
  readonly reject: (error: unknown) => void;
  /** Set when the request is abandoned because the cluster would not allow it. */
  denial?: RaftkvsError | undefined;
}

/** One client of the cluster: an `AClient` with its channels. */
export class ClientLane implements Lane<Request, Answer | Failure> {
  private readonly context: MPCalContext;
  private readonly identity: ClientIdentity;
  private readonly backlog: Backlog;
  private readonly standing: Standing;
  private readonly requests = newInputChannel({ capacity: 1 });
  private readonly timer: RequestTimer;
  private readonly isAbandoned = new Gauge();
  private pending: Pending | undefined = undefined;
  private broken: RaftkvsError | undefined = undefined;

  constructor(identity: ClientIdentity, resources: ClientResources) {
    const { config, net, failureDetector, servers, constants, backlog, environment, scheduler } = resources;
    const { interpose = (_name, resource) => resource } = resources;
    const bind = (name: string, resource: Resource): MPCalContextConfig =>
      ensureArchetypeRefParam(name, interpose(name, resource));
    this.identity = identity;
    this.backlog = backlog;
    this.standing = servers.standing;
    this.timer = new RequestTimer(config.clientRequestTimeout, backlog, environment);
    this.context = newMPCalContext(
      identity.node,
      AClient,
      constants,
      withScheduler(scheduler),
      bind('net', net),
      bind('netLen', mailboxLength(net)),
      bind('fd', failureDetector),
      bind('servers', servers),
      bind('isAbandoned', this.isAbandoned),
      bind('reqCh', this.requests),
      bind('respCh', newOutputChannel({ consumer: (value) => this.answer(value) })),
      bind('timeout', this.timer),
    );
  }

  /** Runs the client until it is stopped. Calls `onFailure` on a fatal error. */
  start(onFailure: (error: RaftkvsError) => void): void {
    this.context.run().catch((cause: unknown) => {
      this.broken = new RaftkvsError('RAFTKVS_FAILED', 'a client failed', { cause });
      this.pending?.reject(this.broken);
      onFailure(this.broken);
    });
  }

  send(request: Request): Promise<Answer | Failure> {
    const denial = this.standing.errorFor(request.type);
    if (denial !== undefined) return Promise.resolve({ failure: 'abandoned', isInDoubt: false, denial });
    this.isAbandoned.show(false);
    return new Promise((resolve, reject) => {
      if (this.broken === undefined) this.ask({ request, resolve, reject });
      else reject(this.broken);
    });
  }

  abandon(): void {
    this.isAbandoned.show(true);
  }

  /** Abandons the current request if the cluster would no longer allow it. */
  review(): void {
    if (this.pending === undefined) return;
    this.pending.denial ??= this.standing.errorFor(this.pending.request.type);
    if (this.pending.denial !== undefined) this.abandon();
  }

  async stop(): Promise<void> {
    await this.context.stop();
    // A running timer would keep the process alive.
    await this.timer.close();
  }

  private ask(pending: Pending): void {
    this.pending = pending;
    this.backlog.bytes += sizeOf(pending.request);
    this.requests.push(encodeRequest(this.identity.start, pending.request));
  }

  private answer(value: Value): void {
    const pending = this.pending;
    this.pending = undefined;
    if (pending === undefined) return;
    this.backlog.bytes -= sizeOf(pending.request);
    const answer = decodeAnswer(value);
    // The request had no effect in the expired session, so the next one may repeat it.
    if ('failure' in answer && answer.failure === 'ended' && !answer.isInDoubt) this.ask(pending);
    else if ('failure' in answer && answer.failure === 'abandoned')
      pending.resolve({ ...answer, denial: pending.denial });
    else pending.resolve(answer);
  }
}

function sizeOf(request: Request): number {
  return request.key.length + ('value' in request ? request.value.length : 0);
}
