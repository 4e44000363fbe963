import type { Clock, Environment } from '../../kernel/environment.ts';
import { nodeEnvironment } from '../../kernel/node-environment.ts';
import { Resource } from '../../kernel/resource.ts';
import { closedError, requireNumber } from '../errors.ts';
import { Alarm } from './alarm.ts';

export interface ClockOptions {
  /** The interval at which a blocked section reads the clock again. Default: 20. */
  readonly tickMilliseconds?: number;
  /** Default: Node's. */
  readonly environment?: Environment;
}

/** The Unix time in milliseconds. It is constant within a section, and never goes back while the process lives. */
export class ClockResource extends Resource {
  declare readonly '~read'?: () => number;
  declare readonly '~write'?: ['the spec writes this parameter, but a clock cannot be written'];
  declare readonly '~index'?: ['a clock has no index'];
  private readonly clock: Clock;
  private readonly tickMilliseconds: number;
  private readonly alarm: Alarm;
  /** The largest lead that the time of day has had over the monotonic clock. Setting the time back then stops nothing. */
  private offsetMilliseconds = -Infinity;
  private reading: number | undefined = undefined;
  private closed = false;

  constructor({ tickMilliseconds = 20, environment = nodeEnvironment() }: ClockOptions) {
    super();
    requireNumber('the tick of a clock', tickMilliseconds, 1, false);
    this.clock = environment.clock;
    this.tickMilliseconds = tickMilliseconds;
    this.alarm = new Alarm(this.clock, () => this.wake());
  }

  override commit(): void {
    this.reading = undefined;
  }

  override abort(): void {
    this.reading = undefined;
  }

  override close(): Promise<void> {
    this.closed = true;
    this.alarm.disarm();
    this.wake();
    return Promise.resolve();
  }

  protected override readValue(): number {
    if (this.closed) throw closedError('clock');
    if (this.reading !== undefined) return this.reading;
    // In this order, a pause between the two readings cannot enlarge the offset.
    const timeOfDay = this.clock.unixMilliseconds?.();
    const monotonic = this.clock.nowMilliseconds();
    this.offsetMilliseconds = Math.max(this.offsetMilliseconds, (timeOfDay ?? monotonic) - monotonic);
    return (this.reading = Math.floor(monotonic + this.offsetMilliseconds));
  }

  protected override onParked(): void {
    this.alarm.arm(this.clock.nowMilliseconds() + this.tickMilliseconds);
  }
}

export function newClock(options: ClockOptions = {}): ClockResource {
  return new ClockResource(options);
}
