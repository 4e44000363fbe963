/**
 * Lets a section that waits for a clock sleep until its deadline.
 *
 *     wait: await clock >= deadline;
 *
 * A clock changes all the time, so a section that is parked on it would have to run at every tick. Instead, the
 * compiler works out how fast each operand of a comparison grows with the clock, and emits `timedComparison` with that
 * *rate*. If `clock` reads 1000 and `deadline` is 1500, the difference is -500 and grows by 1 per millisecond. So the
 * result holds until 1500. The forecast keeps the earliest such time of all attempts, and the clock sets one timer for
 * it.
 *
 * This is sound if the clock affects blocking only through operators that report here. Until one of them changes its
 * result, each attempt takes the same path. The compiler lists the parameters for which that holds as `timed`. After
 * any other use of a clock, or with a second clock, the deadline is unknown and the section polls.
 */
import { equals } from '../../tla/equality.ts';
import { modulo } from '../../tla/integers.ts';
import type { Site, Value } from '../../tla/index.ts';
import { referencesIn } from '../evaluation/activations.ts';
import type { ArchetypeInterface, Frame } from '../archetype.ts';
import { resourceBehind } from '../recording/named-resource.ts';
import type { Attempt, Resource } from '../resource.ts';

/** A resource whose value is the time in milliseconds. */
export interface TimeSource {
  readonly tickMilliseconds: number;
  readingIn(evaluation: number): number;
}

/**
 * The least and the most that an integer grows per millisecond.
 *
 * A quotient such as `clock \div 1000` grows in steps, and the compiler numbers such quotients. If an integer comes
 * from one, its growth is per step of the quotient with the number `per`. 0 stands for any quotient, as does `step` in
 * older modules. In the rate of a division, `gives` is the number of the resulting quotient. It is `held` if each step
 * of that quotient may unblock the section.
 */
type Rate = readonly [
  least: number,
  most: number,
  per?: number | 'step' | undefined,
  gives?: number | 'held',
];

/** The timing of a quotient's steps, in milliseconds: the shortest time until the next, and between two later ones. */
type Pace = readonly [first: number, later: number];

/** The clock itself steps every millisecond. */
const ofClock: Pace = [1, 1];

/** The rate of an expression for each parameter that may be a clock, by its field in the frame. */
export type Rates = Readonly<Record<string, Rate>>;

/** The elements of a `with` that may pass its condition. The chooser skips the others. */
export interface Candidates {
  /**
   * The number of positions from this one to the next candidate, going round at the end. `Infinity` if there is none.
   */
  distanceFrom(position: number): number;
}

/** The time for which some results of comparisons stay as they are. */
export interface Outlook {
  /** The earliest reading at which one of them may change. */
  readonly until: number;
  /** The reading at which a blocked section runs again. It is `until`, or later by less than a tick. */
  readonly deadline: number;
}

export const forever: Outlook = { until: Infinity, deadline: Infinity };

export function earlier(a: Outlook, b: Outlook): Outlook {
  if (a.until <= b.until && a.deadline <= b.deadline) return a;
  return { until: Math.min(a.until, b.until), deadline: Math.min(a.deadline, b.deadline) };
}

/**
 * Finds out how long a blocked section stays blocked while only time passes. One forecast lasts for all attempts of an
 * evaluation, and they share one reading of the clock.
 */
export class Forecast {
  /** The field of the parameter through which the clock was read. */
  source: string | undefined = undefined;
  /** The time of this evaluation, or NaN until a clock is known. */
  reading = NaN;
  /** Covers all results that were reported so far. */
  outlook = forever;
  /** True if an equality holds only for a millisecond, which the section may miss. */
  isFleeting = false;
  /** Set by `narrowChoice` for the next choice, which consumes it. */
  candidates: Candidates | undefined = undefined;
  private readonly timed: readonly string[];
  private readonly frame: Frame;
  private readonly evaluation: number;
  /** The first clock that the evaluation has met. The forecast follows no other. */
  private clock: TimeSource | undefined = undefined;
  /** The resource of `source`: the clock, or a map that contains it. */
  private reference: Resource | undefined = undefined;
  /** The number of reads of any clock that did not come through `source`. The deadline is known only if it is 0. */
  private strayReads = 0;
  /** The pace of each quotient that was evaluated so far, by its number. */
  private paces: Pace[] | undefined = undefined;

  constructor(timed: readonly string[], frame: Frame, evaluation: number) {
    this.evaluation = evaluation;
    this.timed = timed;
    this.frame = frame;
  }

  /** The earliest reading of `clock` that could unblock the section, or undefined if that is unknown. */
  deadlineOn(clock: TimeSource): number | undefined {
    return clock === this.clock && this.strayReads === 0 ? this.outlook.deadline : undefined;
  }

  /**
   * A clock calls this at each read. Returns undefined if the forecast follows another clock. The read counts as stray
   * until `read` finds that it came through a timed parameter.
   */
  readingOf(clock: TimeSource): number | undefined {
    this.strayReads += 1;
    return this.follow(clock) ? this.reading : undefined;
  }

  /** Reads a parameter for the section. */
  read(attempt: Attempt, resource: Resource, index?: Value): Value | undefined {
    const before = this.strayReads;
    const value = index === undefined ? resource.read(attempt) : resource.readAt(attempt, index);
    if (this.strayReads === before + 1 && value === this.reading && this.adopt(resource))
      this.strayReads = before;
    return value;
  }

  /** True if the parameter is the clock. If the section has not read it yet, this looks at it without touching it. */
  isClock(field: string): boolean {
    if (this.source !== undefined) return this.source === field;
    const resource = resourceBehind(referencesIn(this.frame)[field] as Resource);
    return (
      resource.deadlineOf !== undefined &&
      this.follow(resource as Resource & TimeSource) &&
      this.adopt(resource)
    );
  }

  /** The number of alternatives of this choice that are known to block, from the chosen one on. */
  blockedFrom(chosen: number, attempt: Attempt): number {
    const { candidates } = this;
    if (candidates === undefined) return 0;
    this.candidates = undefined;
    // The section must park on the clock for the skipped elements, even if those that it tries block before a read.
    attempt.touch(this.clock as Resource & TimeSource);
    return candidates.distanceFrom(chosen);
  }

  /** Notes when a comparison may change. `difference` is its first operand minus the second. */
  compared(holds: (a: Value, b: Value) => boolean, difference: number, [least, most, per]: Rate): void {
    const pace = this.paceOf(per);
    if (pace === undefined) return;
    if (holds === equals && pace === ofClock && least === most && difference !== 0) this.isFleeting = true;
    // The difference may fall or rise. Only a movement towards zero, or away from exactly zero, can change the result.
    for (let direction = -1; direction <= 1; direction += 2) {
      const speed = direction < 0 ? -least : most;
      if (speed <= 0 || difference * direction > 0) continue;
      // The result flips when the difference reaches zero, as for `>=`, or one step beyond it, as for `>`.
      const flipsAt = holds(0, 0) === holds(difference, 0) ? direction : 0;
      if (holds(flipsAt, 0) === holds(difference, 0)) continue;
      const count = Math.ceil(Math.abs(flipsAt - difference) / speed);
      this.changesAfter(pace[0] + (count - 1) * pace[1], least === most);
    }
  }

  /** Notes when a dividend that grows at `rate` passes a multiple of the divisor. A remainder jumps then. */
  divided(dividend: number, divisor: number, [rate, , per, gives = 0]: Rate, isRemainder: boolean): void {
    const pace = this.paceOf(per);
    if (pace === undefined) return;
    const speed = Math.abs(rate);
    if (divisor < speed) {
      // The quotient falls, or takes several steps at once.
      this.changesAfter(pace[0], false);
      return;
    }
    const rest = modulo(dividend, divisor);
    const delay = pace[0] + (Math.ceil((rate > 0 ? divisor - rest : rest + 1) / speed) - 1) * pace[1];
    const period = Math.floor(divisor / speed) * pace[1];
    if (isRemainder) this.changesAfter(delay, true);
    else if (gives === 'held')
      this.changesAfter(delay, period >= (this.clock as TimeSource).tickMilliseconds);
    else
      for (const number of [0, gives]) {
        const [first, later] = this.paceOf(number) ?? [Infinity, Infinity];
        (this.paces ??= [])[number] = [Math.min(first, delay), Math.min(later, period)];
      }
  }

  /** Undefined if the quotient was not evaluated, or has already limited the outlook to its own next step. */
  private paceOf(per: Rate[2]): Pace | undefined {
    return per === undefined ? ofClock : this.paces?.[per === 'step' ? 0 : per];
  }

  /**
   * Limits the outlook. An estimate that is not exact could wake the section every millisecond, so the section then
   * sleeps for at least a tick.
   */
  private changesAfter(milliseconds: number, isExact: boolean): void {
    const until = this.reading + milliseconds;
    const deadline = Math.max(
      until,
      isExact ? until : this.reading + (this.clock as TimeSource).tickMilliseconds,
    );
    if (until < this.outlook.until || deadline < this.outlook.deadline)
      this.outlook = earlier(this.outlook, { until, deadline });
  }

  /** Follows the clock if it is the first. Returns false if the forecast follows another. */
  private follow(clock: TimeSource): boolean {
    if (this.clock === undefined) {
      this.clock = clock;
      this.reading = clock.readingIn(this.evaluation);
    }
    return this.clock === clock;
  }

  /**
   * Makes `resource` the source of the time, if exactly one parameter holds it and that one is timed. The compiler's
   * rates assume that all other parameters stand still, so a second way to a clock would make them wrong.
   */
  private adopt(resource: Resource): boolean {
    if (this.reference !== undefined) return this.reference === resource;
    const references = referencesIn(this.frame);
    const fields = Object.keys(references).filter(
      (field) => resourceBehind(references[field] as Resource) === resource,
    );
    if (fields.length !== 1 || !this.timed.includes(fields[0] as string)) return false;
    this.reference = resource;
    this.source = fields[0];
    return true;
  }
}

function rateIn({ forecast }: ArchetypeInterface, rates: Rates): Rate | undefined {
  const source = forecast?.source;
  return source !== undefined && Object.hasOwn(rates, source) ? rates[source] : undefined;
}

/** `a >= b` or another comparison, where `a - b` changes with the time. */
export function timedComparison(
  iface: ArchetypeInterface,
  rates: Rates,
  holds: (a: Value, b: Value, at?: Site) => boolean,
  a: Value,
  b: Value,
  at?: Site,
): boolean {
  const rate = rateIn(iface, rates);
  if (rate !== undefined && typeof a === 'number' && typeof b === 'number')
    iface.forecast?.compared(holds, a - b, rate);
  return holds(a, b, at);
}

/** `a \div b` or `a % b`, where `a` changes with the time. */
export function timedDivision(
  iface: ArchetypeInterface,
  rates: Rates,
  operator: (a: Value, b: Value, at?: Site) => number,
  a: Value,
  b: Value,
  at?: Site,
): number {
  const result = operator(a, b, at);
  const rate = rateIn(iface, rates);
  if (rate !== undefined) iface.forecast?.divided(a as number, b as number, rate, operator === modulo);
  return result;
}
