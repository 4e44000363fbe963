import type { SchedulerOptions } from 'mpcal-ts/runtime';

/**
 * A context handles a whole batch of messages before the contexts that watch its variables run. Short slices send the
 * first replies while the others are computed, so that client and server work at the same time.
 */
export const scheduling: SchedulerOptions = { sectionsPerTurn: 32, sliceMilliseconds: 0.5 };
