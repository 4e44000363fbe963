import { asFunction, asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { Clock, TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import { nil } from '../protocol/server-variables.ts';
import type { ServerMetrics } from './metrics.ts';

/** Clients come and go without a word. */
const mostClients = 65_536;

interface LastRequest {
  /** Undefined once the request has its response. */
  type: string | undefined;
  /** The names of a batch's operations. The batch itself may be large, and may never be answered. */
  operations: readonly Value[] | undefined;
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
    const operations = asFunction(command).get('ops');
    request.type = fieldOf(command, 'type') as string;
    request.operations =
      operations === undefined
        ? undefined
        : asTuple(operations)
            .toArray()
            .map((operation) => fieldOf(operation, 'op'));
    request.arrivalMilliseconds = this.clock.nowMilliseconds();
  }

  sent(message: Value): void {
    const request = this.clients.get(fieldOf(message, 'mdest'));
    if (request?.type === undefined) return;
    const { type, operations, arrivalMilliseconds } = request;
    request.type = request.operations = undefined;
    // A watch waits until something changes, and repeats itself for as long as its client lives.
    if (type === 'watch') return;
    if (fieldOf(message, 'msuccess') !== true) {
      this.metrics.requestUnserved(fieldOf(message, 'mleaderHint') === nil ? 'refused' : 'redirected');
      return;
    }
    this.metrics.requestServed(type, this.clock.nowMilliseconds() - arrivalMilliseconds);
    if (operations === undefined) {
      if (type !== 'open') this.metrics.operationServed(type);
      return;
    }
    // The client sends those without a result again.
    const results = asFunction(fieldOf(message, 'mresponse')).get('results');
    const count = results === undefined ? 0 : asTuple(results).length;
    for (const name of operations.slice(0, count)) this.metrics.operationServed(name as string);
  }

  countWatches(): number {
    return [...this.clients.values()].filter(({ type }) => type === 'watch').length;
  }

  private add(client: Value): LastRequest {
    if (this.clients.size >= mostClients) this.clients.clear();
    const request = { type: undefined, operations: undefined, arrivalMilliseconds: NaN };
    this.clients.set(client, request);
    return request;
  }
}
