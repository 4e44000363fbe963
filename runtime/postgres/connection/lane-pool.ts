/**
 * The host's SQL may wait for a lock, or end its session. It must not do either on the session that holds our locks, so
 * it runs on a further one, a *lane*.
 *
 * The names of a storage take turns on one lane. Another opens only if a name has had to wait, and soon closes again.
 * So a name whose statement is stuck does not hold up the others, and an ordinary load takes no connection that a
 * starting process needs.
 */
import { reasonOf } from '../../kernel/errors.ts';
import type { Warn } from './database.ts';
import type { Session } from './session.ts';

/** Lends out the sessions on which the host's statements run. */
export interface Lanes {
  /** Never rejects. Once the session with the locks is lost, it resolves with a lost session. */
  take(): Promise<Session>;
  /** @param stalledMilliseconds The time for which the lane was stuck in a statement that then failed. */
  giveBack(lane: Session, stalledMilliseconds: number): void;
  /** The sum of those times. */
  readonly stalledMilliseconds: number;
}

/** With the three other sessions, a storage thus takes at most ten connections for its instances. */
const mostLanes = 7;
/** A further lane opens once a name has waited this long. It is also the pause after the server has refused one. */
const waitMilliseconds = 200;
/** A lane closes after it was idle for this long, unless it is the last. */
const spareMilliseconds = 2000;

interface Waiter {
  readonly resolve: (lane: Session) => void;
  isOverdue: boolean;
}

export class LanePool implements Lanes {
  stalledMilliseconds = 0;
  private readonly locking: Session;
  private readonly reader: Session;
  private readonly warn: Warn;
  /** All open lanes, whether idle or lent out. */
  private readonly lanes = new Set<Session>();
  /** The last one is lent out first, so the others reach the timers that close them. */
  private readonly idle: { readonly lane: Session; readonly timer: NodeJS.Timeout }[] = [];
  private readonly waiters: Waiter[] = [];
  private isOpening = false;
  /** The reason why the latest attempt to open a lane has not succeeded. */
  private refusal: string | undefined = undefined;
  private isReaderLent = false;
  private hasWarned = false;

  /**
   * @param locking The lanes end with this session.
   * @param reader Serves as the lane while the server grants no other.
   */
  constructor(locking: Session, reader: Session, warn: Warn) {
    this.locking = locking;
    this.reader = reader;
    this.warn = warn;
    locking.lost.onFailure(() => this.serve());
  }

  take(): Promise<Session> {
    let timer: NodeJS.Timeout | undefined;
    return new Promise<Session>((resolve) => {
      const waiter = { resolve, isOverdue: false };
      this.waiters.push(waiter);
      this.serve();
      if (!this.waiters.includes(waiter)) return;
      timer = setTimeout(() => {
        waiter.isOverdue = true;
        this.serve();
      }, waitMilliseconds);
    }).finally(() => clearTimeout(timer));
  }

  giveBack(lane: Session, stalledMilliseconds: number): void {
    this.stalledMilliseconds += stalledMilliseconds;
    if (lane === this.reader) this.isReaderLent = false;
    else if (this.lanes.has(lane)) {
      const timer = setTimeout(() => this.closeSpare(lane), spareMilliseconds).unref();
      this.idle.push({ lane, timer });
    }
    this.serve();
  }

  private serve(): void {
    if (this.locking.lost.failure !== undefined) {
      for (const { resolve } of this.waiters.splice(0)) resolve(this.locking);
      return;
    }
    const needsFirstLane = this.lanes.size === 0 && this.waiters.length > 0;
    while (this.waiters.length > 0) {
      const lane = this.takeIdle() ?? this.takeReader();
      if (lane === undefined) break;
      this.waiters.shift()?.resolve(lane);
    }
    const needsFurtherLane = this.waiters[0]?.isOverdue === true && this.lanes.size < mostLanes;
    if ((needsFirstLane || needsFurtherLane) && !this.isOpening) void this.open();
  }

  private takeIdle(): Session | undefined {
    const last = this.idle.pop();
    clearTimeout(last?.timer);
    return last?.lane;
  }

  private takeReader(): Session | undefined {
    if (this.lanes.size > 0 || this.refusal === undefined || this.isReaderLent) return undefined;
    if (!this.hasWarned) {
      const problem = `grants no further connection, so reads and statements share one for now. Raise its limit (${this.refusal})`;
      this.warn(this.locking.database.error('STORAGE_UNUSABLE', problem));
    }
    this.hasWarned = true;
    this.isReaderLent = true;
    return this.reader;
  }

  private async open(): Promise<void> {
    this.isOpening = true;
    // A full pooler accepts the connection, and lets it wait.
    const late = setTimeout(() => {
      this.refusal = 'no answer';
      this.serve();
    }, this.locking.database.timeoutMilliseconds / 2).unref();
    try {
      const lane = await this.locking.openDependent();
      this.refusal = undefined;
      this.isOpening = false;
      this.lanes.add(lane);
      lane.lost.onFailure(() => this.forget(lane));
      this.giveBack(lane, 0);
    } catch (error) {
      this.refusal = reasonOf(error);
      setTimeout(() => {
        this.isOpening = false;
        this.serve();
      }, waitMilliseconds).unref();
      this.serve();
    } finally {
      clearTimeout(late);
    }
  }

  private closeSpare(lane: Session): void {
    if (this.lanes.size === 1) return;
    this.forget(lane);
    void lane.close();
  }

  private forget(lane: Session): void {
    this.lanes.delete(lane);
    const index = this.idle.findIndex((each) => each.lane === lane);
    if (index >= 0) clearTimeout(this.idle.splice(index, 1)[0]?.timer);
    this.serve();
  }
}
