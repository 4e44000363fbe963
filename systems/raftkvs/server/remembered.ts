/** The spec's `remembered`: the notes that a server keeps for a later recovery. See RaftSkips.tla. */
import { makeRecordFromObject } from 'mpcal-ts/runtime';
import type { DurableStore, Value } from 'mpcal-ts/runtime';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import type { CompiledSpec } from '../module/compiled-spec.ts';
import { revisionOf } from '../protocol/server-variables.ts';
import { notePath } from './note-files.ts';
import type { NoteFiles } from './note-files.ts';

const { HasShortScale, SureRevision } = model().operators;

/** Releases up to 0.3.0 neither read nor write this key. */
const revisionKey = 'raftkvs:sure-revision';

const shortScale = 'short\n';
const longScale = 'long\n';

/** The features that a server announces for these notes. A module from the spec of 0.3.0 stays at level 6. */
export function renumberingFeatures(spec: CompiledSpec): readonly string[] {
  const readsNotes = spec.AServerBecomeLeader.requiredRefParams.includes('AServerBecomeLeader.remembered');
  return readsNotes ? ['raftkvs/7'] : [];
}

export class Remembered {
  /** The notes as they were at start-up. */
  readonly value: Value;
  private readonly store: DurableStore;
  private readonly files: NoteFiles;
  /** Undefined if persistence is off. */
  private readonly scalePath: string | undefined;
  private revision: number;
  private scale: string | undefined;

  private constructor(
    store: DurableStore,
    files: NoteFiles,
    directory: string | undefined,
    revision: number,
  ) {
    this.store = store;
    this.files = files;
    this.scalePath = directory === undefined ? undefined : notePath(directory, 'scale');
    this.revision = revision;
    this.scale = this.scalePath === undefined ? undefined : files.read(this.scalePath);
    this.value = makeRecordFromObject({ revision, isShort: this.scale === shortScale });
  }

  static async read(
    store: DurableStore,
    files: NoteFiles,
    directory: string | undefined,
  ): Promise<Remembered> {
    const [entry] = await store.storage.entries(revisionKey);
    const revision = entry === undefined ? 0 : Number(Buffer.from(entry[1]).toString());
    return new Remembered(store, files, directory, revision);
  }

  /**
   * Stores the last revision that is known to be committed. It is inside the directory, so that a copy has its own.
   * It may lag: a recovery then gives more pairs a new revision than it must.
   */
  noteRevision(stateMachine: Value): void {
    if (revisionOf(stateMachine) === undefined) return;
    const revision = SureRevision(stateMachine, this.value) as number;
    if (revision <= this.revision) return;
    this.revision = revision;
    this.store.markDirty({ collect: (batch) => batch.put(revisionKey, Buffer.from(String(revision))) });
  }

  /** Stores the scale of the revisions beside the directory, for a cluster that loses all directories. */
  noteScale(stateMachine: Value): void {
    if (this.scalePath === undefined || revisionOf(stateMachine) === undefined) return;
    const scale = HasShortScale(stateMachine) === true ? shortScale : longScale;
    if (scale === this.scale) return;
    // A disk that refuses the note is not asked again at every write.
    this.scale = scale;
    this.files.write(this.scalePath, scale);
  }
}
