import type { Environment } from 'mpcal-ts/runtime';
import type { RaftkvsError } from '../errors.ts';
import type { KeyRange, ResultOf } from '../protocol/operations.ts';
import type { Answer, Failure, Request } from '../protocol/requests.ts';
import { requireAnswer } from './failures.ts';
import { mostFeedRequests } from './feed.ts';
import type { ClientLanes } from './lanes.ts';
import { RequestPool } from './request-pool.ts';
import type { UpgradeGate } from './upgrade-gate.ts';

/** An abandoned poll keeps its lane for a moment. */
const mostLanes = 2 * mostFeedRequests;

/** Sends the spec's watch requests. Each occupies a lane until something changes, so they have lanes of their own, and no time limit. */
export class LongPolls {
  laneCount = 0;
  private readonly pool: RequestPool<Request, Answer | Failure>;
  private readonly gate: UpgradeGate;

  constructor(lanes: ClientLanes, gate: UpgradeGate, environment: Environment, ended: AbortSignal) {
    this.gate = gate;
    this.pool = new RequestPool<Request, Answer | Failure>([], { environment }, () => {
      if (this.laneCount === mostLanes) return undefined;
      this.laneCount += 1;
      return lanes.startGuest();
    });
    ended.addEventListener('abort', () => this.pool.close(ended.reason as RaftkvsError));
  }

  /** See `Operations.changes`. */
  async changes(
    { key, end }: KeyRange,
    start: number,
    signal: AbortSignal,
    isUrgent = false,
    isLean = false,
  ): Promise<ResultOf<'changes' | 'history'>> {
    const held = isLean ? 'lean' : '';
    const request = { type: 'watch', key, end, start, value: isUrgent ? 'urgent' : held } as const;
    const answer = await this.gate.pass(request, (sent) => this.pool.submit(sent, signal));
    return requireAnswer(request, answer).results[0] as ResultOf<'changes' | 'history'>;
  }
}
