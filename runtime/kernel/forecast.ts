import { equals } from '../tla/equality.ts';
import { modulo } from '../tla/integers.ts';
import type { Site, Value } from '../tla/index.ts';
import { referencesIn } from './activations.ts';
import type { ArchetypeInterface, Frame } from './archetype.ts';
import { resourceBehind } from './named-resource.ts';
import type { Attempt, Resource } from './resource.ts';

/** A resource whose value is the time in milliseconds. */
export interface TimeSource {
  readonly tickMilliseconds: number;
  readingIn(evaluation: number): number;
}

/**
 * The least and the most that an integer grows per millisecond. If it comes from a quotient, such as `clock \div 1000`,
 * the growth is per step of the quotient with the number `per`. 0 stands for any, as does `step` in older modules.
 * A quotient `gives` its steps to its own number. If it is `held`, each step may unblock the section.
 */
type Rate = readonly [
  least: number,
  most: number,
  per?: number | 'step' | undefined,
  gives?: number | 'held',
];

/** In milliseconds, the shortest time until a step, and between two steps. */
type Pace = readonly [first: number, later: number];

const ofClock: Pace = [1, 1];

/** The rate of an expression for each parameter that may be a clock, by its field in the frame. */
export type Rates = Readonly<Record<string, Rate>>;

/** The elements that a `with` need try. */
export interface Candidates {
  /** The number of positions from this one to the next candidate, going round at the end. `Infinity` if there is none. */
  distanceFrom(position: number): number;
}

/** How long some results hold. */
export interface Outlook {
  /** The earliest reading at which one of them may change. */
  readonly until: number;
  /** The reading at which a blocked section looks again. It is later by less than a tick. */
  readonly deadline: number;
}

export const forever: Outlook = { until: Infinity, deadline: Infinity };

export function earlier(a: Outlook, b: Outlook): Outlook {
  if (a.until <= b.until && a.deadline <= b.deadline) return a;
  return { until: Math.min(a.until, b.until), deadline: Math.min(a.deadline, b.deadline) };
}

/**
 * Finds out how long a blocked section stays blocked while only time passes. It lasts for all attempts of one
 * evaluation, and they share one reading.
 *
 * The compiler lists a parameter as `timed` if its value can affect blocking only through operators that report here.
 * Until one of those changes its result, each attempt takes the same path. Any other use of a clock leaves it unknown.
 */
export class Forecast {
  /** The field of the parameter through which the clock was read. */
  source: string | undefined = undefined;
  reading = NaN;
  /** Of the results that were reported. */
  outlook = forever;
  /** True if an equality holds only for a millisecond, which the section may miss. */
  isFleeting = false;
  /** Limits the next choice. */
  candidates: Candidates | undefined = undefined;
  private readonly timed: readonly string[];
  private readonly frame: Frame;
  private readonly evaluation: number;
  private clock: TimeSource | undefined = undefined;
  /** The resource of `source`: the clock, or a map that contains it. */
  private reference: Resource | undefined = undefined;
  /** The number of reads of any clock that did not come from `source`. */
  private strayReads = 0;
  /** Of the quotients so far, by number. */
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

  /** A clock calls this at each read. It gets undefined if another one came first. */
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

  /** True if the parameter is the clock. One that the section has yet to read is looked at without a trace. */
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
    // Those that are tried may block before they read the clock, but the others wait for it.
    attempt.touch(this.clock as Resource & TimeSource);
    return candidates.distanceFrom(chosen);
  }

  /** Notes when a comparison may change. `difference` is its first operand minus the second. */
  compared(holds: (a: Value, b: Value) => boolean, difference: number, [least, most, per]: Rate): void {
    const pace = this.paceOf(per);
    if (pace === undefined) return;
    if (holds === equals && pace === ofClock && least === most && difference !== 0) this.isFleeting = true;
    for (let direction = -1; direction <= 1; direction += 2) {
      const speed = direction < 0 ? -least : most;
      if (speed <= 0 || difference * direction > 0) continue;
      const turn = holds(0, 0) === holds(difference, 0) ? direction : 0;
      if (holds(turn, 0) === holds(difference, 0)) continue;
      const count = Math.ceil(Math.abs(turn - difference) / speed);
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

  /** Undefined if the quotient was not evaluated, or has asked for a new look itself. */
  private paceOf(per: Rate[2]): Pace | undefined {
    return per === undefined ? ofClock : this.paces?.[per === 'step' ? 0 : per];
  }

  /** A time that is not exact could ask for a new look every millisecond, so the section sleeps for at least a tick. */
  private changesAfter(milliseconds: number, isExact: boolean): void {
    const until = this.reading + milliseconds;
    const deadline = Math.max(
      until,
      isExact ? until : this.reading + (this.clock as TimeSource).tickMilliseconds,
    );
    if (until < this.outlook.until || deadline < this.outlook.deadline)
      this.outlook = earlier(this.outlook, { until, deadline });
  }

  private follow(clock: TimeSource): boolean {
    if (this.clock === undefined) {
      this.clock = clock;
      this.reading = clock.readingIn(this.evaluation);
    }
    return this.clock === clock;
  }

  /** The compiler takes all other parameters to stand still, so only one may lead to a clock. */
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
