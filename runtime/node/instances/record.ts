/**
 * An instance's row must change atomically with the section that changes it. The kernel already does that for a durable
 * archetype: after each section, it writes the label and the variables to a durable variable, which joins the section's
 * batch. So an `InstanceRecord` poses as that variable, and turns the writes into changes of the row.
 *
 *     a section commits  -> writeValue(state), commit()   the lifecycle becomes running or finished
 *     the next one parks -> update({ status: 'waiting' }) called by the stay
 *     the batch is built -> collect(batch)                one write of the row, with the latest of both
 *
 * A record knows nothing of other records for its id. share.ts ensures that only one at a time changes the row.
 */
import { Resource } from '../../kernel/index.ts';
import type { DurableParticipant, DurableStore, Storage, WriteBatch } from '../../kernel/index.ts';
import { encodeVersion } from '../../tla/codec/encode.ts';
import type { EncodedLeaves } from '../../tla/codec/encode.ts';
import { asTuple, fieldOf, sameValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { metadataField, timesOf, withMetadata } from './metadata.ts';
import type { Times } from './metadata.ts';
import type { Program } from './program.ts';
import { stateOf } from './rows.ts';
import type { InstanceRow, InstanceTable } from './table.ts';

/** The fields of a row that say whether and when the instance goes on. Its state does not determine them. */
export type Lifecycle = Pick<InstanceRow, 'status' | 'time' | 'error' | 'program'>;

/** The time 0 is always due, so the sweep of the next owner resumes a running instance at once. */
export const running: Lifecycle = { status: 'running', time: 0, error: undefined, program: undefined };

/**
 * The `program` of a row that its last owner could not resume. It equals no digest, so every start tries again. The
 * instance is either parked, or keeps its status while it waits for the program that stored it.
 */
export const unfit = 'unfit';

/** The encodings of the parts of large states, so that unchanged parts are not encoded again. */
const leaves: EncodedLeaves = new WeakMap();

export interface RecordServices {
  readonly table: InstanceTable;
  readonly program: Program;
  now(): number;
  /** A row has reached the disk that says finished, failed or stopped. */
  onEnded(row: InstanceRow): void;
}

/** The row of one instance while its owner works on it. To the kernel, it is the variable that holds the state. */
export class InstanceRecord extends Resource implements DurableParticipant {
  readonly id: string;
  readonly store: DurableStore;
  override readonly wasOnDisk: boolean;
  /** The latest one, which may not be on disk yet. Undefined if there is no such instance. Change it with `update`. */
  lifecycle: Lifecycle | undefined;
  private readonly services: RecordServices;
  /** The row as it was last read, or last added to a batch. */
  private stored: InstanceRow | undefined;
  /** The latest state. Undefined until `decode` or the first commit. */
  private state: Value | undefined = undefined;
  /** True if `state` is newer than `stored`. */
  private isChanged = false;
  /** This field and the next two are the metadata of the state. `decode` reads them with it. */
  private times: Times | undefined = undefined;
  private suspected: Value | undefined = undefined;
  private fairTurns: Value | undefined = undefined;
  /** True if `suspected` is newer than `stored`. */
  private hasNewSuspicion = false;
  /** The turns that `stored` has. */
  private storedTurns: Value | undefined = undefined;

  constructor(id: string, services: RecordServices, store: DurableStore, row: InstanceRow | undefined) {
    super();
    this.id = id;
    this.services = services;
    this.store = store;
    this.lifecycle = row;
    this.stored = row;
    this.wasOnDisk = row !== undefined;
  }

  /** The state, or FALSE. Throws STORAGE_CORRUPT. */
  get value(): Value {
    this.decode();
    return this.state ?? false;
  }

  /** The evidence that this instance crashes its process, if any. See crashes/detector.ts. */
  get suspicion(): Value | undefined {
    this.decode();
    return this.suspected;
  }

  set suspicion(note: Value | undefined) {
    if (note === this.suspicion) return;
    this.suspected = note;
    this.hasNewSuspicion = true;
    this.store.markDirty(this);
  }

  /** The order in which its fair branches are due. See kernel/durable-state/stored-turns.ts. */
  get turns(): Value | undefined {
    this.decode();
    return this.fairTurns;
  }

  /** New turns only join the next write of the row, so that a call which changes nothing else need not wait for the disk. */
  noteTurns(turns: Value | undefined): void {
    this.decode();
    this.fairTurns = turns;
  }

  /** Called when the instance leaves memory. Writes the row if it still lacks the latest turns. */
  storeTurns(): void {
    if (this.hasNewTurns && this.lifecycle !== undefined) this.store.markDirty(this);
  }

  /** The row as it was last added to a batch. It has all changes once `synced` has resolved. */
  get row(): InstanceRow | undefined {
    return this.stored;
  }

  override get durableStorage(): Storage {
    return this.store.storage;
  }

  /**
   * Decodes the stored state, unless that has been done. Throws STORAGE_CORRUPT, and the row may then only be deleted.
   */
  decode(): void {
    if (this.state !== undefined || this.stored === undefined) return;
    this.state = stateOf(this.stored);
    this.times = timesOf(this.state);
    this.suspected = metadataField(this.state, 'suspicion');
    this.storedTurns = metadataField(this.state, 'turns');
    this.fairTurns = this.storedTurns;
  }

  /**
   * Changes the row with the next batch, or deletes it if `lifecycle` is undefined. If neither the lifecycle nor the
   * state has changed, nothing is written.
   */
  update(lifecycle: Lifecycle | undefined): void {
    const before = this.lifecycle;
    const fields = ['status', 'time', 'error', 'program'] as const;
    if (!this.isChanged && fields.every((field) => before?.[field] === lifecycle?.[field])) return;
    if (lifecycle !== undefined) this.decode();
    this.lifecycle = lifecycle;
    this.store.markDirty(this);
    if (lifecycle !== undefined && hasEnded(lifecycle))
      this.store.release(() => this.stored && hasEnded(this.stored) && this.services.onEnded(this.stored));
  }

  /** Resolves once all changes so far are on disk. Rejects if they are lost. */
  synced(): Promise<void> {
    return new Promise((resolve, reject) => this.store.release(resolve, reject));
  }

  override commit(): void {
    const state = this.state as Value;
    const isDone = fieldOf(state, 'label') === 'Done' && asTuple(fieldOf(state, 'calls')).length === 0;
    if (isDone) this.suspected = undefined;
    this.update(isDone ? { ...running, status: 'finished', time: this.services.now() } : running);
  }

  override abort(): void {}

  collect(batch: WriteBatch): void | Iterator<void, void> {
    const { id, lifecycle, stored: before } = this;
    const state = this.isChanged ? this.state : undefined;
    this.isChanged = false;
    if (lifecycle === undefined) this.stored = undefined;
    else {
      const { status, time, error, program } = lifecycle;
      const position =
        state === undefined ? (before as InstanceRow) : this.services.program.positionOf(state);
      const { label } = position;
      // The spec may have been edited since the state was stored.
      const place = this.services.program.places.get(label) ?? position.place;
      const bytes = this.encoded(state !== undefined || isParkedOrRetried(before as InstanceRow, lifecycle));
      this.stored = { id, status, label, place, time, error, program, state: bytes };
    }
    return this.services.table.collect(batch, before, this.stored);
  }

  protected override writeValue(state: Value): boolean {
    this.state = state;
    this.isChanged = true;
    return true;
  }

  private get hasNewTurns(): boolean {
    return !sameValue(this.fairTurns ?? false, this.storedTurns ?? false);
  }

  /** The bytes of the state with its metadata. `hasChanged` sets the time of the last change to now. */
  private encoded(hasChanged: boolean): Uint8Array {
    if (hasChanged) {
      const now = this.services.now();
      this.times = { startedAt: this.times === undefined ? now : this.times.startedAt, changedAt: now };
    } else if (!this.hasNewSuspicion && !this.hasNewTurns) return (this.stored as InstanceRow).state;
    this.hasNewSuspicion = false;
    this.storedTurns = this.fairTurns;
    const { startedAt, changedAt } = this.times as Times;
    return encodeVersion(
      withMetadata(this.value, [startedAt, changedAt, this.suspected, this.fairTurns]),
      leaves,
    );
  }
}

/**
 * True if this change of status counts for `changedAt`. Marking a row as unfit does not, because a state that this
 * program cannot read must keep its exact bytes.
 */
function isParkedOrRetried(before: Lifecycle, after: Lifecycle): boolean {
  return before.status !== after.status && (hasEnded(before) || hasEnded(after)) && after.program !== unfit;
}

/** True if the instance does not go on by itself: it has finished, has failed or was stopped. */
export function hasEnded({ status }: Lifecycle): boolean {
  return status !== 'running' && status !== 'waiting';
}
