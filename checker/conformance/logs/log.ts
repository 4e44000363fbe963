/**
 * The contents of a log, in one form for all formats.
 *
 * There are two kinds. A *recording* comes from our runtime or from PGo. It has `events`, each with every access of one
 * attempt at a label. A *step log* comes from any program. It has `steps`, each with a label and perhaps some values.
 *
 * Names are still text here, and nothing depends on a spec. docs/testing/recording.md and docs/testing/step-logs.md
 * describe the lines. Users can reach these types through `Log`, so their fields keep their names.
 */
import { adoptedMark } from '../../../runtime/kernel/durable-state/migration.ts';
import type { ResourceDescription } from '../../../runtime/kernel/assumptions/findings.ts';
import type { StoredState } from '../../../runtime/kernel/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import { digestOf, fullDigestOf } from '../../../runtime/tracing/index.ts';
import type { LoggedFailure } from '../../../runtime/tracing/index.ts';
import type { LogPlace } from '../../config/json-fields.ts';
import type { Decimal } from './decimals.ts';

export { LogProblem, placeText } from '../../config/json-fields.ts';
export type { LogPlace };

/** The checksum that a log has in place of a long value. */
export class Digest {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type LoggedValue = Value | Digest;

/** True if a value of the spec equals the logged one, or has its digest. */
export function isLogged(value: Value, logged: LoggedValue): boolean {
  if (!(logged instanceof Digest)) return sameValue(value, logged);
  return (logged.text.startsWith('##') ? fullDigestOf(value) : digestOf(value)) === logged.text;
}

export function loggedText(value: LoggedValue): string {
  return value instanceof Digest ? `a long value (${value.text})` : toTlaString(value);
}

/** `net[1]` */
export function accessName({ variable, indices }: Pick<LoggedAccess, 'variable' | 'indices'>): string {
  return variable + indices.map((index) => `[${toTlaString(index)}]`).join('');
}

/** Splits `AClient.start` into the archetype or procedure and the name. */
export function splitName(qualified: string): readonly [owner: string, name: string] {
  const dot = qualified.lastIndexOf('.');
  return [qualified.slice(0, Math.max(dot, 0)), qualified.slice(dot + 1)];
}

/**
 * A tail call may pass a variable of the procedure that it ends. A stored state does not keep that variable's name, so a
 * resumed context logs it after the parameter that led to it, as `Count.&sum`. Returns that parameter, `Count.sum`, or
 * undefined for any other name.
 */
export function adoptingParameterOf(qualified: string): string | undefined {
  const [owner, name] = splitName(qualified);
  return name.startsWith(adoptedMark) ? `${owner}.${name.slice(adoptedMark.length)}` : undefined;
}

/** A read or a write of one variable or resource. */
export interface LoggedAccess {
  readonly kind: 'read' | 'write';
  /** `AClient.net`, or `.stack`. */
  readonly variable: string;
  readonly indices: readonly Value[];
  readonly value: LoggedValue;
  /** The value that a write replaced, if the log has it. */
  readonly old: Value | undefined;
  /** The read took a message from a mailbox; undefined if the format does not say. */
  readonly isMessage: boolean | undefined;
  /** For a replica of a CRDT: the fields `event` and `seen` that a macro's `_Validate` operator gets. */
  readonly replica?: Readonly<Record<'event' | 'seen', Value>> | undefined;
}

/** One process from its start to its end or crash. A reader makes one object for each, so they compare by identity. */
export interface LoggedContext {
  readonly archetype: string;
  readonly self: Value;
  /** `AClient(1)` */
  readonly name: string;
  /** Shared by the contexts that start and crash together. Empty in PGo's logs. */
  readonly life: string;
  /**
   * Shared by the lives of one scheduler. A scheduler has several lives if it runs a process more than once: `9f2c` and
   * `9f2c_2` both have the boot `9f2c`.
   */
  readonly boot: string;
}

/** Says that the first `count` events of a context came before an event. */
export interface ClockEntry {
  readonly context: LoggedContext;
  readonly count: number;
}

/** One attempt of a process at a label. */
export interface LoggedEvent {
  readonly context: LoggedContext;
  readonly place: LogPlace;
  /** `AClient.start` */
  readonly label: string;
  /** The label after the step. Undefined for an aborted attempt. */
  readonly next: string | undefined;
  /** The attempt was abandoned and changed nothing. */
  readonly isAborted: boolean;
  /** A condition of the section aborted the attempt, so the spec must be blocked too. */
  readonly isWaiting?: boolean;
  /** The aborted attempt has used a replicated variable, so its reads may be stale. */
  readonly isUnconfirmed?: boolean;
  /** The replicated variable, if the attempt was put to the other replicas. A later event logs the outcome. */
  readonly proposes?: string | undefined;
  /** For the first event of a durable archetype: the values of its variables, as reads. */
  readonly locals?: readonly LoggedAccess[] | undefined;
  /** Its messages and outputs wait for a disk. See `LoggedStart.released`. */
  readonly isHeld?: boolean;
  /** The variables that another section has used between this one's read and its commit. */
  readonly overtaken?: readonly unknown[] | undefined;
  readonly accesses: readonly LoggedAccess[];
  /** The event's own number, and its causes. It may omit entries that follow from earlier events. */
  readonly clock: readonly ClockEntry[];
  /** The branches of `either` and the elements of `with`, from 0. Empty if the log does not have them. */
  readonly choices: readonly number[];
  /** The end of the attempt in milliseconds, by the process's own clock. Only a hint for the search. */
  readonly time: number;
}

/**
 * The header of a recorded file, with the facts that its later lines add. The reader sets the mutable fields from
 * those.
 */
export interface LoggedStart {
  readonly context: LoggedContext;
  readonly place: LogPlace;
  readonly time: number;
  readonly constants: ReadonlyMap<string, string>;
  /** The strings of the program that its configuration has as model values. Only a launched program names them. Empty if its settings have replaced them all. */
  readonly standIns?: readonly string[] | undefined;
  /** The spec's records in which a field has one of those names, such as `from,s1`. */
  readonly standInRecords?: readonly string[] | undefined;
  /** The value parameters, by names such as `ADesk.seats`. Older programs do not log them. */
  readonly params?: ReadonlyMap<string, string>;
  /** The spec that the code was compiled from. Older programs do not name it. */
  readonly spec?: { readonly name: string; readonly digest: string } | undefined;
  /** The context stores its label, its local variables and its stack. */
  readonly isDurable?: boolean;
  /** It started from state that an earlier process had stored. */
  readonly isResumed?: boolean;
  /** It is durable, and found no state of its own. */
  readonly isFresh?: boolean;
  /** The name that its node keeps across restarts. Older programs do not log it. */
  readonly node?: string | undefined;
  /** It ran inside a resource. */
  readonly isNested?: boolean;
  /** The parameters whose resources are on disk: `ABroker.jobs`. */
  readonly stored?: readonly string[];
  /** The parameters whose resources are only in memory. */
  readonly volatile?: readonly string[];
  /** The resources of each `ref` parameter, by its short name. Older programs do not log them. */
  resources?: Map<string, readonly ResourceDescription[]>;
  /** The first message that its node has refused, as a clause. */
  loss?: string;
  /** The reads of lines that were undone because the spec fails on them, and the first such failure. */
  skipped?: { readonly count: number; readonly first: string };
  /** The entries of the host's option `waive`. */
  readonly waived?: readonly string[];
  /** The text, the status and the reason of each ASSUME that the program found broken, or could not evaluate. */
  readonly assumptions?: readonly (readonly string[])[];
  /** Those of `stored` that were opened with data. Older programs do not list them. */
  readonly recovered?: readonly string[] | undefined;
  /** Set for a stay of one of a node's instances in memory. */
  readonly stay?: LoggedStay | undefined;
  /** Not in the file. instances/with-entries.ts works it out from the whole run. */
  readonly entry?: Entry | undefined;
  /** The number of the last event whose messages or outputs have left, according to this file. */
  released?: number;
  /** The released writes that had to wait for the host. */
  queued?: (readonly [event: number, access: number])[];
  /** Those of `queued` that the host then took. */
  taken?: LoggedStart['queued'];
  /** The state from which a durable archetype resumed. Older programs do not log it. */
  resumed?: { readonly state: StoredState<Value>; readonly isMigrated: boolean };
  /** `--start-anew` has dropped its stored state, so it begins with its initial values. */
  isAnew?: boolean;
  /** The reads of the initial values of its locals, as an event with the number 0. Older programs do not log them. */
  initial?: LoggedEvent;
  /** The values with which durable resources were opened, as reads. */
  readonly found?: LoggedAccess[];
  /** The numbers of the commits in this file that stored nothing. Only stays log them. */
  readonly unchanged?: number[];
}

/** The header fields of a stay: one period that a stored instance spends in memory. */
export interface LoggedStay {
  /** The name that the host gave to `node.instances`. Older programs do not log it. */
  readonly name?: string | undefined;
  /** The id of the node whose own storage has the instances. Undefined if nodes share that. */
  readonly owner?: string | undefined;
  /**
   * The event that stored the state from which the stay resumed. Undefined if the program that stored it did not
   * record.
   */
  readonly after: { readonly life: string; readonly count: number } | undefined;
  /** The parameters whose resources are older than the stay. */
  readonly shared: readonly string[];
}

/** The way in which a context gets its first state, unless it simply starts or follows a restart of its node. */
export type Entry =
  /** An instance starts, with the value parameters of its header. */
  | { readonly kind: 'started' }
  /** An instance goes on where its previous stay ended. */
  | { readonly kind: 'continued' }
  /** No logged event leads to the state, so it is taken from the log. */
  | { readonly kind: 'assumed' | 'migrated'; readonly state: StoredState<Value> };

/** The last line of a context that did not crash. */
export interface LoggedStop {
  readonly context: LoggedContext;
  readonly place: LogPlace;
  readonly reason: 'end' | 'failure' | 'limit';
  readonly message: string;
  /** Present if the reason is `failure`. */
  readonly failure?: LoggedFailure | undefined;
  /** The limit was the recorder's default, so the user did not ask for it. */
  readonly isDefault?: boolean;
}

/** A line of a step log, which any program can print. Values are JSON. */
export interface LoggedStep {
  readonly place: LogPlace;
  readonly process: unknown;
  readonly label: string | undefined;
  /** The arguments of the action, by position or by name. */
  readonly args?: readonly unknown[] | Readonly<Record<string, unknown>> | undefined;
  /** Values after the step, by variable or element. */
  readonly variables: Readonly<Record<string, unknown>>;
  /** Orders steps across files. */
  readonly sequence: Decimal | undefined;
}

/** A key of a step log that validation ignores. The program may have meant it to be compared. */
export interface OtherKey {
  readonly key: string;
  /** The keys of its value, if that is an object. */
  readonly inner: readonly string[];
  /** If its line is no step: the actions and variables that something like a step in its value names. */
  readonly mentioned: readonly string[];
  /** The action of its line, if that has no `args`. */
  readonly action: string | undefined;
  /** The first such line. */
  readonly place: LogPlace;
}

/** The contents of one file. */
export interface Log {
  readonly file: string;
  readonly events: LoggedEvent[];
  readonly steps: LoggedStep[];
  readonly starts: LoggedStart[];
  readonly stops: LoggedStop[];
  /** The headers that only say that an instance was deleted. */
  deletions?: readonly LoggedStart[];
  /** A simulated fault has set a clock back, so an earlier reading is no fault of the program. */
  readonly isSetBack?: boolean;
  /** The last line, if it was cut off. */
  torn: LogPlace | undefined;
  /** The first line that was not read. */
  unread: LogPlace | undefined;
  /** The user's own limit caused `unread`. */
  isLimited?: boolean;
  /** Reads the steps after `steps`, which did not fit into memory. */
  laterSteps?: () => Iterable<LoggedStep>;
  /** The lines that are not steps. */
  skipped?: { readonly count: number; readonly first: LogPlace } | undefined;
  /** The distinct ways in which a step log uses other keys than ours. */
  readonly otherKeys?: ReadonlyMap<string, OtherKey>;
}

/** All steps of a file. Throws LogProblem. */
export function* stepsOf({ steps, laterSteps }: Log): Generator<LoggedStep> {
  yield* steps;
  if (laterSteps !== undefined) yield* laterSteps();
}
