import type { SlotValues } from '../../model/internals.ts';
import type { BoundEvent } from '../binding/bound-event.ts';

/** A possible state after a restart. */
export interface RestartState {
  readonly state: SlotValues;
  /** See `Change.lost`. */
  readonly lost: number;
  /** The processes that have yet to get their initial values. */
  readonly starting: readonly number[];
  /** The processes whose initial values only stand in for those of a later start. */
  readonly deferred?: ReadonlySet<number>;
  /** The slots of the value parameters that they have from the host, and not from the spec. */
  readonly given?: ReadonlySet<number>;
  /** An event that shows the initial values which they chose. */
  readonly next?: BoundEvent | undefined;
}

export interface RestartModel {
  /** The replayer calls this with the state in which it is about to try an event. */
  note(event: BoundEvent, state: SlotValues): void;
  /** The possible states after a restart or an entry, those that lose the fewest steps first. */
  statesAfter(restart: BoundEvent, present: SlotValues, initial: SlotValues): readonly RestartState[];
}
