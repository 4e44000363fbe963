/**
 * A crash may lose any combination of the messages that the logs cannot tell apart. The search keeps those outcomes in
 * memory, for every restart on its path. So it gives up before they fill the heap.
 */
import { withEnumerationMeter } from '../../../runtime/tla/enumeration-meter.ts';
import type { BoundEvent } from '../binding/bound-event.ts';
import type { RestartState } from './restart-model.ts';

/** For all restarts of a run together. With `USUAL_SLOTS`, this many take about three gigabytes. */
const MOST_STATES = 1_000_000;
const USUAL_SLOTS = 100;
/** An outcome has a copy of each slot, and its other parts take as much memory as this many. */
const OVERHEAD_SLOTS = 260;
const TOO_MANY = new Error('conformance: too many states after a restart');

export class RestartBudget {
  /** The most outcomes. */
  limit: number;
  /** A restart that had too many outcomes to list. It got none, so a failed search then proves nothing. */
  exceededAt: BoundEvent | undefined = undefined;
  /** The length of each restart's latest list. A path has at most one list of each. */
  private readonly lengths = new Map<BoundEvent, number>();
  private total = 0;

  /** @param slots The number of values in a state. */
  constructor(slots: number) {
    const share = (OVERHEAD_SLOTS + USUAL_SLOTS) / (OVERHEAD_SLOTS + Math.max(USUAL_SLOTS, slots));
    this.limit = Math.floor(share * MOST_STATES);
  }

  /** A user who allows more attempts than that has the patience, and must have the memory. */
  allow(attempts: number): void {
    this.limit = Math.max(this.limit, attempts);
  }

  /** Returns the result of `list`, or no states if those do not fit. */
  statesOf(restart: BoundEvent, list: () => readonly RestartState[]): readonly RestartState[] {
    const ofOthers = this.total - (this.lengths.get(restart) ?? 0);
    const meter = (size: number, combinations = 0): void => {
      if (ofOthers + Math.max(size, combinations) > this.limit) throw TOO_MANY;
    };
    try {
      const states = withEnumerationMeter(meter, list);
      this.lengths.set(restart, states.length);
      this.total = ofOthers + states.length;
      return states;
    } catch (error) {
      if (error !== TOO_MANY) throw error;
      this.exceededAt = restart;
      return [];
    }
  }
}
