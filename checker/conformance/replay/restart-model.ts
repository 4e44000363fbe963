/**
 * All that the replayer needs to know about restarts. The folder restarts/ implements it, and builds on the replayer.
 */
import type { SlotValues } from '../../model/internals.ts';
import type { BoundEvent } from '../binding/bound-event.ts';

/** A possible state after a restart. */
export interface RestartState {
  readonly state: SlotValues;
  /** The number of durable steps that the restart undoes. */
  readonly lost: number;
  /** The processes that have yet to get their initial values. */
  readonly starting: readonly number[];
  /** The processes that get provisional initial values here, because a later event has their real start. */
  readonly deferred?: ReadonlySet<number>;
  /** The slots of the value parameters that the starting processes have from the host, and not from the spec. */
  readonly given?: ReadonlySet<number>;
  /** The first event of the starting process, which shows the initial values that it chose. */
  readonly next?: BoundEvent | undefined;
}

export interface RestartModel {
  /** The replayer calls this with the state in which it is about to try an event. */
  note(event: BoundEvent, state: SlotValues): void;
  /** The possible states after a restart or an entry, those that lose the fewest steps first. */
  statesAfter(restart: BoundEvent, present: SlotValues, initial: SlotValues): readonly RestartState[];
  /**
   * The earlier states of the current path to which a restart that is still to come may return.
   * @param explained By process, the number of events on that path.
   */
  restorableStates(explained: ArrayLike<number>): readonly SlotValues[];
}
