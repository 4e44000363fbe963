import { nodeEnvironment } from '../../kernel/node-environment.ts';
import { Resource } from '../../kernel/resource.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import type { Environment } from '../../kernel/environment.ts';
import type { Value } from '../../tla/index.ts';
import { Alarm } from './alarm.ts';
import { closedError, requireNumber, ResourceError } from '../errors.ts';

/** A shorter timer loses little at a restart. */
const shortestWarnedMilliseconds = 1000;
/** The durable archetypes whose timers have caused a warning. */
const warned = new WeakMap<Environment, Set<string>>();

/** The write of a section whose commit is under way. */
class PendingRestart extends Resource {
  override readonly commit: () => void;

  constructor(restart: () => void) {
    super();
    this.commit = restart;
  }

  override abort(): void {}
}

/**
 * A randomised timer. Each reset draws a delay from [timeout, timeout + offset). A read
 * returns TRUE once that delay has passed, and repeated reads in a step agree. Writing any value resets the timer on
 * commit. Steps that blocked after reading FALSE wake when it expires.
 */
export class TimerResource extends Resource {
  declare readonly '~read'?: () => boolean;
  declare readonly '~index'?: ['a timer has no index: wrap it in newHashMap'];
  /** If true, a step that read TRUE also resets the timer when it commits. */
  protected readonly restartsOnRead: boolean = false;
  private readonly timeoutMilliseconds: number;
  private readonly offsetMilliseconds: number;
  private readonly environment: Environment;
  private readonly alarm: Alarm;
  private dueMilliseconds = 0;
  private resetWritten = false;
  private reading: boolean | undefined = undefined;
  /** A read has returned FALSE since the last park or commit, so the next section to park needs the alarm. */
  private readFalse = false;
  private closed = false;

  constructor(
    timeoutMilliseconds: number,
    offsetMilliseconds: number,
    environment: Environment = nodeEnvironment(),
  ) {
    super();
    requireNumber('the time-out of a timer', timeoutMilliseconds, 0, false);
    requireNumber('the offset of a timer', offsetMilliseconds, 0, false);
    this.timeoutMilliseconds = timeoutMilliseconds;
    this.offsetMilliseconds = offsetMilliseconds;
    this.environment = environment;
    this.alarm = new Alarm(environment.clock, () => this.ring());
    this.reset(environment.clock.nowMilliseconds());
  }

  /** An election timer may expire again at once, so its model allows staying expired. */
  override satisfiedModels(): readonly string[] | undefined {
    return ['Timer', 'ElectionTimer'];
  }

  override onStarting({ durableArchetype }: CommitScope): void {
    const { environment, timeoutMilliseconds } = this;
    const names = warned.get(environment) ?? new Set();
    if (durableArchetype === undefined || names.has(durableArchetype)) return;
    if (timeoutMilliseconds < shortestWarnedMilliseconds) return;
    warned.set(environment, names.add(durableArchetype));
    const message = `${durableArchetype} is durable, but its timer of ${timeoutMilliseconds} ms starts again with the process, so frequent restarts keep it from expiring. Keep a deadline in a variable, and await node.clock.`;
    environment.warn?.(new ResourceError('TIMER_NOT_DURABLE', message));
  }

  override commit(_scope: CommitScope): void {
    const restarts = this.resetWritten || (this.reading === true && this.restartsOnRead);
    this.reading = undefined;
    this.readFalse = false;
    if (!restarts) return;
    this.resetWritten = false;
    this.restart();
  }

  /** Only a step that uses up an expiry keeps others out. A subclass with its own `commit` may have more state. */
  override toLock(): Resource | undefined {
    const { resetWritten } = this;
    const usesExpiry = this.reading === true && (resetWritten || this.restartsOnRead);
    if (usesExpiry || this.commit !== TimerResource.prototype.commit) return this;
    this.abort();
    return resetWritten ? new PendingRestart(() => this.restart()) : undefined;
  }

  private restart(): void {
    const now = this.environment.clock.nowMilliseconds();
    const wasDue = now >= this.dueMilliseconds;
    this.reset(now);
    if (!this.hasParked) return;
    if (wasDue) this.wake();
    else this.arm();
  }

  override abort(): void {
    this.reading = undefined;
    this.resetWritten = false;
  }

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

  protected override readValue(_attempt: Attempt): Value {
    if (this.closed) throw closedError('timer');
    if (this.resetWritten) return false;
    this.reading ??= this.isDue();
    if (!this.reading) this.readFalse = true;
    return this.reading;
  }

  protected override writeValue(_value: Value, _attempt: Attempt): boolean {
    if (this.closed) throw closedError('timer');
    this.resetWritten = true;
    return true;
  }

  protected override onParked(): void {
    if (!this.readFalse) return;
    this.readFalse = false;
    this.ring();
  }

  /** The time from a reset until the timer is due. */
  protected drawMilliseconds(): number {
    // The offset may be Infinity, and 0 * Infinity is NaN.
    return this.timeoutMilliseconds + (this.environment.random() * this.offsetMilliseconds || 0);
  }

  /** Restarts the timer from outside any step. An expired timer stays expired, because a step may have seen that. */
  protected postpone(): void {
    const now = this.environment.clock.nowMilliseconds();
    if (now < this.dueMilliseconds) this.reset(now);
  }

  private ring(): void {
    if (this.closed || !this.hasParked) return;
    if (this.isDue()) this.wake();
    else this.arm();
  }

  private arm(): void {
    const { clock, simulation } = this.environment;
    simulation?.expectWait(this.dueMilliseconds - clock.nowMilliseconds());
    this.alarm.arm(this.dueMilliseconds);
  }

  private isDue(): boolean {
    return this.environment.clock.nowMilliseconds() >= this.dueMilliseconds;
  }

  private reset(nowMilliseconds: number): void {
    this.dueMilliseconds = nowMilliseconds + this.drawMilliseconds();
  }
}

/**
 * Creates and starts a randomised timer that stays expired until it is written.
 * @param timeoutMilliseconds The minimum delay after a reset.
 * @param offsetMilliseconds The maximum random delay added to that.
 * @param environment Supplies the clock and the random numbers. Default: Node's.
 */
export function newTimerResource(
  timeoutMilliseconds: number,
  offsetMilliseconds: number,
  environment?: Environment,
): TimerResource {
  return new TimerResource(timeoutMilliseconds, offsetMilliseconds, environment);
}

class ElectionTimer extends TimerResource {
  protected override readonly restartsOnRead = true;

  override satisfiedModels(): readonly string[] | undefined {
    return ['ElectionTimer'];
  }
}

/**
 * Like `newTimerResource`, but each expiry is read only once: the timer restarts when a step that read TRUE commits.
 * A spec can therefore say `await leaderTimeout` and never write it, as with PGo's `raftkvs.NewTimerResource`.
 */
export function newElectionTimer(
  timeoutMilliseconds: number,
  offsetMilliseconds: number,
  environment?: Environment,
): TimerResource {
  return new ElectionTimer(timeoutMilliseconds, offsetMilliseconds, environment);
}
