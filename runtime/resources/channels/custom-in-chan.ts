import { nodeEnvironment } from '../../kernel/node-environment.ts';
import { Resource } from '../../kernel/resource.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import type { Environment } from '../../kernel/environment.ts';
import type { Rules } from '../../option-faults.ts';
import { toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { checkResourceOptions } from '../options.ts';
import { Alarm } from './alarm.ts';
import { closedError, requireNumber } from '../errors.ts';

const optionRules: Rules<CustomInChanOptions> = {
  environment: true,
  defaultValue: true,
  signalsRestartInterval: true,
};

/** The options of `newCustomInChan`. */
export interface CustomInChanOptions {
  /** Supplies the clock. Default: Node's. */
  readonly environment?: Environment;
  /** The value read when the interval passes without a signal. Default: TRUE. */
  readonly defaultValue?: Plain;
  /**
   * If true (the default), every read restarts the interval. If false, the default value arrives once per interval,
   * ahead of any queued signals.
   */
  readonly signalsRestartInterval?: boolean;
}

/**
 * An input channel for work that runs periodically and also on demand. A read takes the oldest signal. If there is none
 * and the interval has passed since the last read, it returns a default value (see `signalsRestartInterval`). Otherwise
 * it blocks until either happens.
 */
export class CustomInChan extends Resource {
  declare readonly '~write'?: [
    'the spec writes this parameter, but a custom input channel cannot be written',
  ];
  declare readonly '~index'?: ['a custom input channel has no index: wrap it in newHashMap'];
  private readonly channel: Resource;
  private readonly timeoutMilliseconds: number;
  private readonly environment: Environment;
  private readonly defaultValue: Value;
  private readonly signalsRestartInterval: boolean;
  private readonly alarm: Alarm;
  private lastReadMilliseconds: number;
  /** The current section has read a value that restarts the interval. */
  private restartsInterval = false;
  /** A read has blocked since the last park or commit, so the next section to park needs the alarm. */
  private wasEmpty = false;
  private closed = false;

  constructor(channel: Resource, timeoutMilliseconds: number, options: CustomInChanOptions = {}) {
    super();
    checkResourceOptions('a custom input channel', options, optionRules);
    requireNumber('the interval of a custom input channel', timeoutMilliseconds, 0, false);
    this.channel = channel;
    this.timeoutMilliseconds = timeoutMilliseconds;
    this.environment = options.environment ?? nodeEnvironment();
    const { defaultValue = true } = options;
    this.defaultValue = toValue(defaultValue, 'the option defaultValue');
    this.signalsRestartInterval = options.signalsRestartInterval ?? true;
    this.alarm = new Alarm(this.environment.clock, () => this.ring());
    this.lastReadMilliseconds = this.environment.clock.nowMilliseconds();
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['IntervalChannel'];
  }

  override innerResources(): readonly Resource[] {
    return [this.channel];
  }

  override get mayVeto(): boolean {
    return this.channel.mayVeto;
  }

  override commit(_scope: CommitScope): void {
    this.wasEmpty = false;
    if (!this.restartsInterval) return;
    this.restartsInterval = false;
    this.lastReadMilliseconds = this.environment.clock.nowMilliseconds();
  }

  override abort(): void {
    this.restartsInterval = false;
  }

  /** Leaves the wrapped channel open, because the caller owns it. */
  override close(): Promise<void> {
    if (!this.closed) {
      this.closed = true;
      this.alarm.disarm();
      this.wake();
    }
    return Promise.resolve();
  }

  /**
   * Node only: its known users have ended, so its alarm must not keep it in memory. The next wait sets the alarm again.
   * The node does not know the users of an element of a map, so one of those may still wait.
   */
  onUnused(): void {
    if (!this.hasParked) this.alarm.disarm();
  }

  protected override readValue(attempt: Attempt): Value | undefined {
    if (this.closed) throw closedError('custom input channel');
    if (!this.signalsRestartInterval && !this.restartsInterval && this.isDue()) return this.takeDefault();
    const value = this.channel.read(attempt);
    if (value !== undefined) {
      this.restartsInterval ||= this.signalsRestartInterval;
      return value;
    }
    if (this.signalsRestartInterval && this.isDue()) return this.takeDefault();
    this.wasEmpty = true;
    return undefined;
  }

  private takeDefault(): Value {
    this.restartsInterval = true;
    return this.defaultValue;
  }

  protected override onParked(): void {
    if (!this.wasEmpty) return;
    this.wasEmpty = false;
    this.ring();
  }

  private ring(): void {
    if (this.closed || !this.hasParked) return;
    if (this.isDue()) this.wake();
    else this.alarm.arm(this.dueMilliseconds);
  }

  private get dueMilliseconds(): number {
    return this.lastReadMilliseconds + this.timeoutMilliseconds;
  }

  private isDue(): boolean {
    return this.environment.clock.nowMilliseconds() >= this.dueMilliseconds;
  }
}

/**
 * Creates a channel for periodic work. A read takes a signal from `channel`, or gives a default value when the interval
 * has passed without one.
 * @param channel The source of signals: a channel or an input channel.
 * @param timeoutMilliseconds The interval.
 */
export function newCustomInChan(
  channel: Resource,
  timeoutMilliseconds: number,
  options: CustomInChanOptions = {},
): CustomInChan {
  return new CustomInChan(channel, timeoutMilliseconds, options);
}
