/** The spec's `remembered`: the notes that a server keeps for a later recovery. See RaftSkips.tla. */
import { makeRecordFromObject } from 'mpcal-ts/runtime';
import type { DurableStore, Value } from 'mpcal-ts/runtime';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import type { CompiledSpec } from '../module/compiled-spec.ts';
import { revisionOf, withoutTables } from '../protocol/server-variables.ts';

const { SureRevision } = model().operators;

/** Releases up to 0.3.0 neither read nor write this key. */
const revisionKey = 'raftkvs:sure-revision';

/** The features that a server announces for these notes. A module from the spec of 0.3.0 stays at level 6. */
export function renumberingFeatures(spec: CompiledSpec): readonly string[] {
  const readsNotes = spec.AServerBecomeLeader.requiredRefParams.includes('AServerBecomeLeader.remembered');
  return readsNotes ? ['raftkvs/7'] : [];
}

export class Remembered {
  /** The notes as they were at start-up. */
  readonly value: Value;
  private readonly store: DurableStore;
  private revision: number;

  private constructor(store: DurableStore, revision: number, isShort: boolean) {
    this.store = store;
    this.revision = revision;
    this.value = makeRecordFromObject({ revision, isShort });
  }

  static async read(store: DurableStore, isShort: boolean): Promise<Remembered> {
    const [entry] = await store.storage.entries(revisionKey);
    const revision = entry === undefined ? 0 : Number(Buffer.from(entry[1]).toString());
    return new Remembered(store, revision, isShort);
  }

  /**
   * Stores the last revision that is known to be committed. It is inside the directory, so that a copy has its own.
   * It may lag: a recovery then gives more pairs a new revision than it must.
   */
  noteRevision(stateMachine: Value): void {
    if (revisionOf(stateMachine) === undefined) return;
    const revision = SureRevision(withoutTables(stateMachine), this.value) as number;
    if (revision <= this.revision) return;
    this.revision = revision;
    this.store.markDirty({ collect: (batch) => batch.put(revisionKey, Buffer.from(String(revision))) });
  }
}
