/** The events that the search orders and the replayer runs. bind-logs.ts makes them from logged events. */
import type { Value } from '../../../runtime/tla/index.ts';
import type { KnownDifference } from '../../config/assumptions.ts';
import type { LoggedAccess, LoggedValue } from '../logs/log.ts';
import type { TimelineEvent } from '../logs/timeline.ts';

/** A read or write through a reference parameter. */
export interface SharedAccess {
  readonly kind: 'read' | 'write';
  /** The archetype's name for the variable: `AClient.net`. */
  readonly variable: string;
  readonly indices: readonly Value[];
  readonly value: LoggedValue;
  /** The part of the state that it uses; see `Parts`. */
  readonly part: number;
  /** A read that may give any value. The replay takes it from the log, and does not run the mapping macro. */
  readonly isInput: boolean;
  /** A read, not of a message, whose value the operator `M_Validate` takes from the log. */
  readonly isModelled?: boolean;
  /** A write that the world outside the spec sees. */
  readonly isOutput: boolean;
  /** A write to a built-in mailbox or output channel. It adds a message, and learns nothing of the others. */
  readonly isSend?: boolean;
  /** It changes the model of its resource, but no later access waits until its step is on disk. */
  readonly passesNothingOn?: boolean;
  /** A write through a macro with the operator `M_Unsent`, which never left its node. */
  readonly isUnsent?: boolean;
  /** See `LoggedAccess.isMessage`. */
  readonly isMessage: boolean | undefined;
  /** Further fields for the operator `M_Validate`. */
  readonly facts?: Readonly<Record<string, Value>> | undefined;
  /** The user's known difference that may excuse this access, if any. */
  readonly known: KnownDifference | undefined;
}

/** A read or write of a local variable. */
export interface LocalAccess extends LoggedAccess {
  readonly slot: number;
}

/** The parts that an event reads or changes, each once. */
export type Touched = readonly { readonly part: number; readonly isWritten: boolean }[];

/** An event whose names have been resolved in the spec. `process` is an index into the spec's population. */
export interface BoundEvent extends TimelineEvent {
  /** The index of the spec's step. Undefined if the process has no such label, and for an assumed step. */
  readonly step: number | undefined;
  readonly label: string;
  /** The label after the step; undefined for an aborted attempt. */
  readonly next: string | undefined;
  /** For the first event of a durable archetype, the values of its variables before the event. */
  readonly locals: readonly LocalAccess[];
  /** The accesses to local variables. Only PGo logs them. */
  readonly localAccesses: readonly LocalAccess[];
  /** The accesses through references, in the logged order. They are the script of the replay. */
  readonly shared: readonly SharedAccess[];
  /**
   * The parts on which this event may conflict with others. `Restarts` sets those of restarts and entries, before the
   * search.
   */
  touched: Touched;
  /** Set if a log ends with this proposal: the slot of the replicated variable, which it may still have changed. */
  readonly slotInDoubt?: number | undefined;
  /** An optional step after the end of a log; see search/assumed-steps.ts. */
  readonly isAssumed: boolean;
  /** The assumed step writes nothing through references. */
  readonly onlyReads: boolean;
}

/** One outcome of an event: the slots that it changes, with their new values in the same order. */
export interface Change {
  readonly slots: readonly number[];
  readonly values: readonly Value[];
  /** The known differences that this outcome relies on. */
  readonly known?: readonly KnownDifference[];
  /** For a restart: the number of durable steps that it undoes. */
  readonly lost?: number;
}

/** True for the start of a process whose initial values have read resources. The reads are in `shared`. */
export function isReadingStart({ entered }: BoundEvent): boolean {
  return entered?.initial !== undefined;
}

/** True if a write of the event never left its node. */
export function hasUnsent({ shared }: BoundEvent): boolean {
  return shared.some(({ isUnsent }) => isUnsent);
}
