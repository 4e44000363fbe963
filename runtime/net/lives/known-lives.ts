import type { NetEnvironment } from '../transport.ts';

/** The lives that a hub remembers. Beyond that, it forgets the one that it heard of the longest ago. */
const rememberedLives = 4096;
/** The most lives that a hub passes on at once. It remembers far more, so it knows an id that comes back to it. */
const mostLivesTold = 100;
/** Two machines may measure one duration differently, by up to this share. */
const driftShare = 0.001;

/** A point in this process's history. */
export interface Moment {
  readonly milliseconds: number;
  readonly unixMilliseconds: number;
  /** The value of `KnownLives.count`. */
  readonly lives: number;
}

/** A process's account of itself in a handshake. */
export interface Life {
  readonly id: string;
  /** The time for which it has been listening. */
  readonly ageMilliseconds: number;
  /** Its time of day. Undefined if its clock has none. */
  readonly unixMilliseconds: number | undefined;
}

/** Such an account, and the moment at which it arrived here. */
export interface Sighting {
  readonly life: Life;
  readonly moment: Moment;
}

/**
 * Proves that something happened here after another process had started. A *life* is one run of a hub, with a random id.
 *
 * There are two proofs. Each hub passes on the ids that it has heard of, ahead of its messages. So if a restarted worker
 * writes to a front, and the front to us, we know the worker's new id before we answer. That needs no clock. For causes
 * that no hub carries, such as a user who restarts a node and then calls another, a life reports its age and
 * its time of day.
 */
export class KnownLives {
  /** The id of this life. */
  readonly own: string;
  /** The name that all lives of this process share. Undefined if it has none. */
  name: string | undefined = undefined;
  /** The number of ids heard of so far, including our own once we listen. */
  count = 0;
  private readonly clock: NetEnvironment['clock'];
  /** For each id, the value that it gave `count`. */
  private readonly positions = new Map<string, number>();
  private readonly latest: string[] = [];
  private recent: Moment | undefined = undefined;
  private startMilliseconds: number | undefined = undefined;

  constructor(own: string, { clock }: NetEnvironment) {
    this.own = own;
    this.clock = clock;
  }

  /** Call once the hub listens, and has thus taken the place of any earlier life. */
  start(): void {
    this.startMilliseconds = this.clock.nowMilliseconds();
    this.learn(this.own);
  }

  get ownLife(): Life {
    const now = this.clock.nowMilliseconds();
    return {
      id: this.own,
      ageMilliseconds: Math.floor(now - (this.startMilliseconds ?? now)),
      unixMilliseconds: this.clock.unixMilliseconds?.(),
    };
  }

  learn(id: string): void {
    if (this.positions.has(id)) return;
    this.count += 1;
    this.positions.set(id, this.count);
    if (this.positions.size > rememberedLives)
      this.positions.delete(this.positions.keys().next().value as string);
    this.latest.push(id);
    if (this.latest.length > mostLivesTold) this.latest.shift();
  }

  /** The latest of the ids heard of since `count` had the given value. A first report always has our own. */
  newsSince(count: number): readonly string[] {
    const news = this.latest.slice(Math.max(0, this.latest.length - (this.count - count)));
    if (count > 0 || this.startMilliseconds === undefined) return news;
    // The peer passes on the last ones for the longest time.
    return [...news.filter((id) => id !== this.own), this.own];
  }

  /** A moment up to a millisecond ago, but after all news. Each frame needs one, so most share theirs. */
  recently(): Moment {
    const { recent } = this;
    if (recent?.lives === this.count && this.clock.nowMilliseconds() - recent.milliseconds < 1) return recent;
    return (this.recent = this.now());
  }

  now(): Moment {
    const { clock } = this;
    return {
      milliseconds: clock.nowMilliseconds(),
      unixMilliseconds: clock.unixMilliseconds?.() ?? 0,
      lives: this.count,
    };
  }

  /** True only if `successor`, which has taken the place of `former`, had started at a moment. */
  hadStarted(successor: Sighting, moment: Moment, former: Sighting | undefined): boolean {
    if (this.knewOf(successor, moment)) return true;
    const elapsed = Math.max(elapsedHere(moment, successor), elapsedThere(moment, former, successor));
    return isOlderThan(successor.life, elapsed);
  }

  /** Like `hadStarted`, but it trusts our own clocks. So it is also true if they have stood still for long enough. */
  seemsStarted(successor: Sighting, moment: Moment): boolean {
    return this.knewOf(successor, moment) || isOlderThan(successor.life, elapsedHere(moment, successor));
  }

  private knewOf({ life }: Sighting, moment: Moment): boolean {
    return moment.lives >= (this.positions.get(life.id) ?? Infinity);
  }
}

function isOlderThan(life: Life, elapsedMilliseconds: number): boolean {
  return elapsedMilliseconds < life.ageMilliseconds * (1 - driftShare);
}

/** The time from a moment to a later sighting, by our own clocks. */
function elapsedHere(moment: Moment, { moment: later }: Sighting): number {
  // The monotonic clock may stand still while a machine sleeps, and the time of day may be set back.
  return Math.max(later.milliseconds - moment.milliseconds, later.unixMilliseconds - moment.unixMilliseconds);
}

/**
 * An upper bound on the same time by the peer's clock, which runs on while all of ours stand still, as in a suspended
 * virtual machine. Say the former life reported 12:00, the moment was ten minutes later by our clock, and the successor
 * reports 12:15. Then at most five minutes have passed since the moment, whatever our own time of day is.
 */
function elapsedThere(moment: Moment, former: Sighting | undefined, successor: Sighting): number {
  const later = successor.life.unixMilliseconds;
  if (former?.life.unixMilliseconds === undefined || later === undefined) return Infinity;
  const earliest = former.life.unixMilliseconds + (moment.milliseconds - former.moment.milliseconds);
  // A time of day is rounded down to whole milliseconds.
  return later + 1 - earliest;
}
