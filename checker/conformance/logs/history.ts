/**
 * A file is not the unit of a run: a context may fill several files, and a file may have several contexts. A `History`
 * is one context's part of the run. histories.ts builds them.
 */
import type { LogPlace, LoggedContext, LoggedEvent, LoggedStart, LoggedStop } from './log.ts';

/** The events of one context from all files, in order. */
export interface History {
  readonly context: LoggedContext;
  readonly place: LogPlace;
  readonly time: number;
  readonly events: LoggedEvent[];
  /** One of its headers. PGo writes none. */
  start: LoggedStart | undefined;
  /** The headers of all its files. */
  readonly starts: LoggedStart[];
  /** See `LoggedStart.initial`. */
  initial: LoggedEvent | undefined;
  stop: LoggedStop | undefined;
  /** The number of the last event whose messages or outputs are known to have left, or 0. */
  released: number;
  /** The index of the first event that follows a missing one. */
  gap: number | undefined;
  /** A number that all lives of one node share. Undefined if the log does not name its node. */
  node: number | undefined;
}

/** The number of an event in its context, from 1; undefined if its clock does not say. */
export function ownCount({ clock, context }: LoggedEvent): number | undefined {
  return clock.find((entry) => entry.context === context)?.count;
}
