import { fieldOf } from 'mpcal-ts/runtime';
import type { Clock, TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import { nil } from '../protocol/server-variables.ts';
import type { ServerMetrics } from './metrics.ts';

/** Clients come and go without a word. */
const mostClients = 65_536;

interface LastRequest {
  /** Undefined once the request has its response. */
  type: string | undefined;
  arrivalMilliseconds: number;
}

/** Times each client request, from its arrival until its response leaves. A client has one request at a time. */
export class RequestTimes {
  private readonly metrics: ServerMetrics;
  private readonly clock: Clock;
  /** Entries are reused, because a map that changes with every request is slow. */
  private readonly clients = new Map<Value, LastRequest>();

  constructor(metrics: ServerMetrics, clock: Clock) {
    this.metrics = metrics;
    this.clock = clock;
  }

  received(message: TlaFunctionLike): void {
    const command = message.get('mcmd');
    if (command === undefined) return;
    const client = fieldOf(message, 'msource');
    const request = this.clients.get(client) ?? this.add(client);
    request.type = fieldOf(command, 'type') as string;
    request.arrivalMilliseconds = this.clock.nowMilliseconds();
  }

  sent(message: Value): void {
    const request = this.clients.get(fieldOf(message, 'mdest'));
    if (request?.type === undefined) return;
    if (fieldOf(message, 'msuccess') === true)
      this.metrics.requestServed(request.type, this.clock.nowMilliseconds() - request.arrivalMilliseconds);
    else this.metrics.requestUnserved(fieldOf(message, 'mleaderHint') === nil ? 'refused' : 'redirected');
    request.type = undefined;
  }

  private add(client: Value): LastRequest {
    if (this.clients.size >= mostClients) this.clients.clear();
    const request = { type: undefined, arrivalMilliseconds: NaN };
    this.clients.set(client, request);
    return request;
  }
}
