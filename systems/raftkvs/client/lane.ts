import { mailboxLength, newInputChannel, newOutputChannel } from 'mpcal-ts/runtime';
import type { Environment, Mailboxes, Resource, Value } from 'mpcal-ts/runtime';
import type { AClientBindings, MessageToClient } from '../../../generated/raftkvs/raftkvs.ts';
import { Gauge } from '../../shared/gauge.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import type { RaftkvsError } from '../errors.ts';
import { interposed } from '../protocol/interpose.ts';
import type { Interpose } from '../protocol/interpose.ts';
import { charactersOf, decodeAnswer, encodeRequest, isRenewal } from '../protocol/requests.ts';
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
interface ClientResources {
  readonly config: RaftkvsConfig;
  /** Contains the client's mailbox. */
  readonly net: Mailboxes<MessageToClient>;
  readonly fd: Resource;
  readonly servers: Resource & { readonly standing: Standing };
  readonly backlog: Backlog;
  readonly environment: Environment;
  readonly interpose?: Interpose | undefined;
}

interface Pending {
  readonly request: Request;
  readonly resolve: (answer: Answer | Failure) => void;
  /** Set when the request is abandoned because the cluster would not allow it. */
  denial?: RaftkvsError | undefined;
}

/** One client of the cluster: the channels of an `AClient`. */
export class ClientLane implements Lane<Request, Answer | Failure> {
  readonly params: AClientBindings['params'];
  private readonly identity: ClientIdentity;
  private readonly backlog: Backlog;
  private readonly standing: Standing;
  private readonly requests = newInputChannel({ capacity: 1 });
  private readonly isAbandoned = new Gauge();
  private pending: Pending | undefined = undefined;

  constructor(identity: ClientIdentity, resources: ClientResources) {
    const { config, net, fd, servers, backlog, environment, interpose } = resources;
    this.identity = identity;
    this.backlog = backlog;
    this.standing = servers.standing;
    const params = {
      net,
      netLen: mailboxLength(net),
      fd,
      servers,
      isAbandoned: this.isAbandoned,
      reqCh: this.requests,
      respCh: newOutputChannel({ consumer: (value) => this.answer(value) }),
      timeout: new RequestTimer(config.clientRequestTimeout, () => this.bytesAhead(), environment),
    };
    this.params = interposed(params, interpose);
  }

  send(request: Request): Promise<Answer | Failure> {
    const denial = this.standing.errorFor(request.type);
    if (denial !== undefined) return Promise.resolve({ failure: 'abandoned', isInDoubt: false, denial });
    this.isAbandoned.show(false);
    return new Promise((resolve) => this.ask({ request, resolve }));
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

  /** A renewal or a watch is cheap to repeat, and would lose its lease or its position while it waits. */
  private bytesAhead(): number {
    const request = this.pending?.request;
    return request === undefined || request.type === 'watch' || isRenewal(request) ? 0 : this.backlog.bytes;
  }

  private ask(pending: Pending): void {
    this.pending = pending;
    this.backlog.bytes += charactersOf(pending.request);
    this.requests.push(encodeRequest(this.identity.start, pending.request));
  }

  private answer(value: Value): void {
    const pending = this.pending;
    this.pending = undefined;
    if (pending === undefined) return;
    this.backlog.bytes -= charactersOf(pending.request);
    const answer = decodeAnswer(value);
    // The request had no effect in the expired session, so the next one may repeat it.
    if ('failure' in answer && answer.failure === 'ended' && !answer.isInDoubt) this.ask(pending);
    else if ('failure' in answer && answer.failure === 'abandoned')
      pending.resolve({ ...answer, denial: pending.denial });
    else pending.resolve(answer);
  }
}
