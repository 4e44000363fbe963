import { modulo } from '../tla/integers.ts';
import type { Site, Value } from '../tla/index.ts';
import { referencesIn } from './activations.ts';
import type { ArchetypeInterface, Frame } from './archetype.ts';
import { resourceBehind } from './named-resource.ts';
import type { Attempt, Resource } from './resource.ts';

/** A resource whose value is the time in milliseconds. */
export interface TimeSource {
  readonly tickMilliseconds: number;
  now(): number;
}

/**
 * The least and the most that an integer grows per millisecond. If it comes from a quotient, such as `clock \div 1000`,
 * the growth is per step of that quotient.
 */
type Rate = readonly [least: number, most: number, per?: 'step'];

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
  /** Limits the next choice. */
  candidates: Candidates | undefined = undefined;
  private readonly timed: readonly string[];
  private readonly frame: Frame;
  private clock: TimeSource | undefined = undefined;
  /** The resource of `source`: the clock, or a map that contains it. */
  private reference: Resource | undefined = undefined;
  /** The number of reads of any clock that did not come from `source`. */
  private strayReads = 0;
  /** Of all quotients so far, the shortest time until a step and between two steps. */
  private firstStepMilliseconds = Infinity;
  private stepMilliseconds = Infinity;

  constructor(timed: readonly string[], frame: Frame) {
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
    for (let direction = -1; direction <= 1; direction += 2) {
      const speed = direction < 0 ? -least : most;
      if (speed <= 0 || difference * direction > 0) continue;
      const turn = holds(0, 0) === holds(difference, 0) ? direction : 0;
      if (holds(turn, 0) === holds(difference, 0)) continue;
      const count = Math.ceil(Math.abs(turn - difference) / speed);
      const delay =
        per === undefined ? count : this.firstStepMilliseconds + (count - 1) * this.stepMilliseconds;
      this.changesAfter(delay, least === most);
    }
  }

  /** Notes when a dividend that grows at `rate` passes a multiple of the divisor. A remainder jumps then. */
  divided(dividend: number, divisor: number, rate: number, isRemainder: boolean): void {
    const speed = Math.abs(rate);
    if (divisor < speed) {
      // The quotient falls, or takes several steps at once.
      this.changesAfter(1, false);
      return;
    }
    const rest = modulo(dividend, divisor);
    const delay = Math.ceil((rate > 0 ? divisor - rest : rest + 1) / speed);
    if (isRemainder) this.changesAfter(delay, true);
    else {
      this.firstStepMilliseconds = Math.min(this.firstStepMilliseconds, delay);
      this.stepMilliseconds = Math.min(this.stepMilliseconds, Math.floor(divisor / speed));
    }
  }

  /** A time that is not exact could ask for a new look every millisecond, so the section sleeps for at least a tick. */
  private changesAfter(milliseconds: number, isExact: boolean): void {
    const until = this.reading + milliseconds;
    const deadline = Math.max(
      until,
      isExact ? until : this.reading + (this.clock as TimeSource).tickMilliseconds,
    );
    // The time is NaN if it counts the steps of a quotient that was not evaluated.
    if (until < this.outlook.until || deadline < this.outlook.deadline)
      this.outlook = earlier(this.outlook, { until, deadline });
  }

  private follow(clock: TimeSource): boolean {
    if (this.clock === undefined) {
      this.clock = clock;
      this.reading = clock.now();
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
  if (rate !== undefined) iface.forecast?.divided(a as number, b as number, rate[0], operator === modulo);
  return result;
}
