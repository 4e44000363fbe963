import { asFunction, fieldOf } from 'mpcal-ts/runtime';
import type { Clock, TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import { nil } from '../protocol/server-variables.ts';
import type { ServerMetrics } from './metrics.ts';

/** Some requests get no response, and their clients never return. */
const mostPending = 65_536;

/** Times each client request, from its arrival until its response leaves. A client has one request at a time. */
export class RequestTimes {
  private readonly metrics: ServerMetrics;
  private readonly clock: Clock;
  private readonly pending = new Map<
    Value | undefined,
    { readonly type: string; readonly milliseconds: number }
  >();

  constructor(metrics: ServerMetrics, clock: Clock) {
    this.metrics = metrics;
    this.clock = clock;
  }

  received(message: TlaFunctionLike): void {
    const command = message.get('mcmd');
    if (command === undefined) return;
    if (this.pending.size >= mostPending) this.pending.clear();
    const type = fieldOf(command, 'type') as string;
    this.pending.set(message.get('msource'), { type, milliseconds: this.clock.nowMilliseconds() });
  }

  sent(message: Value): void {
    const fields = asFunction(message);
    const client = fields.get('mdest');
    const request = this.pending.get(client);
    if (request === undefined) return;
    this.pending.delete(client);
    if (fields.get('msuccess') === true)
      this.metrics.requestServed(request.type, (this.clock.nowMilliseconds() - request.milliseconds) / 1000);
    else this.metrics.requestUnserved(fields.get('mleaderHint') === nil ? 'refused' : 'redirected');
  }
}
