import { Resource } from '../../kernel/index.ts';
import type { DurableParticipant, DurableStore, Storage, WriteBatch } from '../../kernel/index.ts';
import { encodeVersion } from '../../tla/codec/encode.ts';
import type { EncodedLeaves } from '../../tla/codec/encode.ts';
import { asTuple, fieldOf } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { noteOf, timesOf, withNotes } from './notes.ts';
import type { Times } from './notes.ts';
import type { Program } from './program.ts';
import { stateOf } from './rows.ts';
import type { InstanceRow, InstanceTable } from './table.ts';

/** The part of a row that its state does not determine. */
export type Standing = Pick<InstanceRow, 'status' | 'time' | 'error' | 'program'>;

export const running: Standing = { status: 'running', time: 0, error: undefined, program: undefined };

/**
 * The `program` of an instance that the last one could not resume. It is no digest, so every start tries again. The
 * instance is parked, or keeps its status while it waits for the program that has stored it.
 */
export const unfit = 'unfit';

const leaves: EncodedLeaves = new WeakMap();

export interface RecordHome {
  readonly table: InstanceTable;
  readonly program: Program;
  now(): number;
  /** A row has reached the disk with which the instance does not go on by itself. */
  ended(row: InstanceRow): void;
}

/** The row of one instance while its owner works on it. To the kernel, it is the variable that holds the state. */
export class InstanceRecord extends Resource implements DurableParticipant {
  readonly id: string;
  readonly store: DurableStore;
  override readonly wasOnDisk: boolean;
  /** Undefined if there is no such instance. */
  standing: Standing | undefined;
  private readonly home: RecordHome;
  /** As last read or collected. */
  private stored: InstanceRow | undefined;
  private state: Value | undefined = undefined;
  /** `state` is newer than `stored`. */
  private isChanged = false;
  /** The notes, which are read with the state. */
  private times: Times | undefined = undefined;
  private suspected: Value | undefined = undefined;
  private hasNewSuspicion = false;

  constructor(id: string, home: RecordHome, store: DurableStore, row: InstanceRow | undefined) {
    super();
    this.id = id;
    this.home = home;
    this.store = store;
    this.standing = this.stored = row;
    this.wasOnDisk = row !== undefined;
  }

  /** The state, or FALSE. Throws STORAGE_CORRUPT. */
  get value(): Value {
    this.decode();
    return this.state ?? false;
  }

  /** The note on its part in the ends of processes. */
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

  /** Complete once `synced` has resolved. */
  get row(): InstanceRow | undefined {
    return this.stored;
  }

  override get durableStorage(): Storage {
    return this.store.storage;
  }

  /** Throws STORAGE_CORRUPT. A damaged row may only be deleted. */
  decode(): void {
    if (this.state !== undefined || this.stored === undefined) return;
    this.state = stateOf(this.stored);
    this.times = timesOf(this.state);
    this.suspected = noteOf(this.state, 'suspicion');
  }

  /** Changes the row, or deletes it. Unless the state has changed too, the same standing costs no write. */
  update(standing: Standing | undefined): void {
    const before = this.standing;
    const fields = ['status', 'time', 'error', 'program'] as const;
    if (!this.isChanged && fields.every((field) => before?.[field] === standing?.[field])) return;
    if (standing !== undefined) this.decode();
    this.standing = standing;
    this.store.markDirty(this);
    if (standing !== undefined && hasEnded(standing))
      this.store.release(() => this.stored && hasEnded(this.stored) && this.home.ended(this.stored));
  }

  synced(): Promise<void> {
    return new Promise((resolve, reject) => this.store.release(resolve, reject));
  }

  override commit(): void {
    const state = this.state as Value;
    const isDone = fieldOf(state, 'label') === 'Done' && asTuple(fieldOf(state, 'calls')).length === 0;
    if (isDone) this.suspected = undefined;
    this.update(isDone ? { ...running, status: 'finished', time: this.home.now() } : running);
  }

  override abort(): void {}

  collect(batch: WriteBatch): void | Iterator<void, void> {
    const { id, standing, stored: before } = this;
    const state = this.isChanged ? this.state : undefined;
    this.isChanged = false;
    if (standing === undefined) this.stored = undefined;
    else {
      const { status, time, error, program } = standing;
      const position = state === undefined ? (before as InstanceRow) : this.home.program.positionOf(state);
      const { label } = position;
      // The spec may have been edited since the state was stored.
      const place = this.home.program.places.get(label) ?? position.place;
      const bytes = this.encoded(state !== undefined || isParkedOrRetried(before as InstanceRow, standing));
      this.stored = { id, status, label, place, time, error, program, state: bytes };
    }
    return this.home.table.collect(batch, before, this.stored);
  }

  protected override writeValue(state: Value): boolean {
    this.state = state;
    this.isChanged = true;
    return true;
  }

  private encoded(hasChanged: boolean): Uint8Array {
    if (hasChanged) {
      const now = this.home.now();
      this.times = { startedAt: this.times === undefined ? now : this.times.startedAt, changedAt: now };
    } else if (!this.hasNewSuspicion) return (this.stored as InstanceRow).state;
    this.hasNewSuspicion = false;
    const { startedAt, changedAt } = this.times as Times;
    return encodeVersion(withNotes(this.value, [startedAt, changedAt, this.suspected]), leaves);
  }
}

/** A state that does not fit keeps its very bytes. */
function isParkedOrRetried(before: Standing, after: Standing): boolean {
  return before.status !== after.status && (hasEnded(before) || hasEnded(after)) && after.program !== unfit;
}

export function hasEnded({ status }: Standing): boolean {
  return status !== 'running' && status !== 'waiting';
}
