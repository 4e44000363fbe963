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
}

/**
 * Proves that something happened here after another process had started. A *life* is one run of a hub, with a random id.
 *
 * There are two proofs. Each hub passes on the ids that it has heard of, ahead of its messages. So if a restarted worker
 * writes to a front, and the front to us, we know the worker's new id before we answer. That needs no clock. For causes
 * that no hub carries, such as a user who restarts a node and then calls another, a life reports its age.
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
    return { id: this.own, ageMilliseconds: Math.floor(now - (this.startMilliseconds ?? now)) };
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

  /** Returns a test that is true only if `life`, which has just reported its age, had started at a moment. */
  startOf(life: Life): (moment: Moment) => boolean {
    const now = this.now();
    const position = this.positions.get(life.id) ?? Infinity;
    return (moment) => {
      if (moment.lives >= position) return true;
      // The monotonic clock may stand still while a machine sleeps, and the time of day may be set back.
      const elapsed = Math.max(
        now.milliseconds - moment.milliseconds,
        now.unixMilliseconds - moment.unixMilliseconds,
      );
      return elapsed < life.ageMilliseconds * (1 - driftShare);
    };
  }
}
