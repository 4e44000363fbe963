import type { Clock } from 'mpcal-ts/runtime';
import { Gauge } from '../../shared/gauge.ts';
import { showDuration } from '../../shared/duration.ts';
import type { Logger } from '../../shared/log.ts';
import { pause } from '../../shared/pause.ts';
import { votersOf } from '../protocol/members.ts';
import { nil } from '../protocol/server-variables.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';

/** The time in which a former leader redirects the requests that it held back, and those still on their way. */
const redirectMilliseconds = 20;

export interface HandOverParts {
  readonly variables: Pick<ServerVariables, 'state' | 'leader' | 'members'>;
  /** True if a server understands TimeoutNow. */
  readonly isCurrent: (server: number) => boolean;
  /** Thesis 3.10: a leader gives up after an election timeout, and serves again. */
  readonly timeoutMilliseconds: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The spec's `isHandingOver[srvId]`. It is TRUE until another server leads, or the time is up. */
export class HandOver extends Gauge {
  private readonly id: number;
  private readonly parts: HandOverParts;
  private running: Promise<boolean> | undefined = undefined;
  private endWait: (() => void) | undefined = undefined;

  constructor(id: number, parts: HandOverParts) {
    super();
    this.id = id;
    this.parts = parts;
    this.show(false);
  }

  get isRunning(): boolean {
    return this.running !== undefined;
  }

  /** Implements `RunningServer.handOver`. */
  run(): Promise<boolean> {
    return (this.running ??= this.attempt().finally(() => (this.running = undefined)));
  }

  /** Call when the server has learned of a leader. */
  leaderChanged(): void {
    if (this.hasSuccessor) this.endWait?.();
  }

  override close(): Promise<void> {
    this.endWait?.();
    return Promise.resolve();
  }

  private get hasSuccessor(): boolean {
    return ![nil, this.id].includes(this.parts.variables.leader.value as number);
  }

  private async attempt(): Promise<boolean> {
    const { variables, isCurrent, timeoutMilliseconds, clock, logger } = this.parts;
    const others = votersOf(variables.members.value).filter((id) => id !== this.id);
    if (variables.state.value !== 'leader' || others.length === 0) return false;
    if (!others.some(isCurrent)) {
      logger.info({ event: 'noHandOver' }, 'cannot hand over: the other voters run an older version');
      return false;
    }
    this.show(true);
    await pause(clock, timeoutMilliseconds, undefined, (finish) => (this.endWait = finish));
    this.show(false);
    if (!this.hasSuccessor) {
      logger.warn(
        { event: 'noHandOver' },
        `no other server took over in ${showDuration(timeoutMilliseconds)}`,
      );
      return false;
    }
    const successor = variables.leader.value as number;
    logger.info({ event: 'handedOver', successor }, `handed over to server ${successor}`);
    await pause(clock, redirectMilliseconds);
    return true;
  }
}
