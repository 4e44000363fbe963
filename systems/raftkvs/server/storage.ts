import { join } from 'node:path';
import {
  fieldOf,
  makeRecordFromObject,
  newMemoryStorage,
  newPersistentLog,
  newPersistentStructure,
  newPersistentValue,
  openLevelStorage,
} from 'mpcal-ts/runtime';
import type {
  DurableStore,
  Environment,
  IdentifiedStorage,
  LevelStorage,
  PersistentLog,
  PersistentStructure,
  PersistentValue,
  SystemNode,
  Value,
} from 'mpcal-ts/runtime';
import { codeOf, messageOf } from '../../shared/text.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { NodeIds } from '../config/node-ids.ts';
import { RaftkvsError } from '../errors.ts';
import { logConcat, logDrop, logPop, logReset } from '../protocol/constants.ts';
import { emptySnapshot } from '../protocol/members.ts';
import { loggedLevel } from '../protocol/peer-versions.ts';
import { nil } from '../protocol/server-variables.ts';
import { startFailure } from '../start-failure.ts';
import { CommittedAcceptances } from './acceptances.ts';
import { countExchanges } from './directory-note.ts';
import { MemberNote } from './member-note.ts';
import { checkedNoteFiles, realNoteFiles } from './note-files.ts';
import type { NoteFiles } from './note-files.ts';
import { OutdatedNote } from './outdated-note.ts';
import { Remembered } from './remembered.ts';
import { RemovalNote } from './removal-note.ts';
import { marks, RevisionsMark } from './revisions-mark.ts';
import { ScaleNote } from './scale-note.ts';
import { StoredRules } from './stored-rules.ts';

/** The durable state from which a server recovers after a crash. */
export interface ServerStorage {
  readonly store: DurableStore;
  readonly currentTerm: PersistentValue;
  readonly votedFor: PersistentValue;
  readonly log: PersistentLog;
  /** The log at start-up in the spec's representation: its entries and their starting index. */
  readonly recovered: Value;
  readonly snapshot: PersistentStructure;
  /** The name of the cluster; empty until it is known. */
  readonly cluster: PersistentValue;
  /** TRUE in a new or copied directory, until the cluster has accepted it. */
  readonly isLearner: PersistentValue;
  /** Distinguishes this data directory from the server's earlier and later ones. */
  readonly incarnation: string;
  /** The number of times the directory was replaced on this machine. Undefined if that cannot be recorded. */
  readonly exchanges: number | undefined;
  /** Describes a write that was torn by a power failure and discarded. */
  readonly interrupted: string | undefined;
  /** Undefined if persistence is off. */
  readonly directory: string | undefined;
  /**
   * Throws STORAGE_REMOVED if another directory has taken the place of ours, as after a mount. Call it before writing a file
   * in `directory` or beside it, because those files then belong to other data.
   */
  readonly requireInPlace: () => void;
  readonly memberNote: MemberNote | undefined;
  readonly removalNote: RemovalNote | undefined;
  readonly scaleNote: ScaleNote | undefined;
  readonly outdatedNote: OutdatedNote | undefined;
  readonly remembered: Remembered;
  readonly revisionsMark: RevisionsMark;
  readonly rules: StoredRules;
  readonly acceptances: CommittedAcceptances;
  /** The time that it took to open all this. */
  readonly loadingMilliseconds: number;
}

/** `ServerOptions` explains these. */
interface DirectoryOptions {
  readonly noteFiles?: NoteFiles;
  readonly pinDirectory?: boolean;
}

export function dataDirectory(config: RaftkvsConfig, server: number): string {
  return join(config.dataDir, `server-${server}`);
}

/**
 * Opens a server's data directory, lets `open` make a node on it, and recovers what is in it. Rejects with
 * RAFTKVS_CANNOT_START when the directory cannot be used, belongs to another server or holds data that is damaged.
 */
export async function openServerNode(
  config: RaftkvsConfig,
  server: number,
  environment: Environment,
  open: (storage: IdentifiedStorage, hasData: boolean) => Promise<SystemNode<number>>,
  { noteFiles = realNoteFiles, pinDirectory }: DirectoryOptions = {},
): Promise<{ readonly node: SystemNode<number>; readonly storage: ServerStorage }> {
  const directory = config.persist ? dataDirectory(config, server) : undefined;
  const identity = `raftkvs server ${server} of ${config.numServers}`;
  const begin = environment.clock.nowMilliseconds();
  let node: SystemNode<number> | undefined;
  try {
    const disk: OpenStorage =
      directory === undefined
        ? newMemoryStorage()
        : await (environment.simulation?.openStorage(directory) ??
            openLevelStorage(directory, {
              identity,
              aliases: marks.map((mark) => identity + mark),
              pin: pinDirectory,
            }));
    node = await open(disk, await hasRecords(disk));
    const requireInPlace = (): void => disk.requireInPlace?.();
    const notes = checkedNoteFiles(noteFiles, requireInPlace);
    const exchanges = directory === undefined ? 0 : countExchanges(notes, directory, disk.incarnation);
    const memberNote = directory === undefined ? undefined : new MemberNote(notes, directory);
    const removalNote = directory === undefined ? undefined : new RemovalNote(notes, directory);
    const revisionsMark = new RevisionsMark(disk, identity);
    const store = node.store as DurableStore;
    const snapshot = newPersistentStructure('snapshot', store, emptySnapshot(config.numServers), {
      backgroundWriter: new NodeIds(config.numServers).takeSnapshot(server),
      allowsPages: (value) => allowPages(value, revisionsMark),
    });
    const recovered = await recover(disk, exchanges, store, snapshot);
    const outdatedNote =
      directory === undefined ? undefined : new OutdatedNote(notes, directory, recovered.incarnation);
    outdatedNote?.repeatRefusal();
    const scaleNote =
      directory === undefined ? undefined : new ScaleNote(notes, directory, recovered.incarnation);
    const machine = fieldOf(recovered.snapshot.value, 'sm');
    scaleNote?.reconcile(machine, recovered.recovered, memberNote?.hasLastLine === true);
    const remembered = await Remembered.read(store, scaleNote?.isShort === true);
    const loadingMilliseconds = environment.clock.nowMilliseconds() - begin;
    return {
      node,
      storage: {
        directory,
        requireInPlace,
        memberNote,
        removalNote,
        scaleNote,
        outdatedNote,
        remembered,
        revisionsMark,
        loadingMilliseconds,
        ...recovered,
      },
    };
  } catch (error) {
    await node?.close();
    if (codeOf(error) === 'STORAGE_IDENTITY_MISMATCH') {
      const remedy = 'If you changed numServers, change it back, and list new servers under addedServers';
      // The mark's remedy is meant for earlier releases.
      const problem = marks.reduce((text: string, mark) => text.replace(mark, ''), messageOf(error));
      throw new RaftkvsError('RAFTKVS_CANNOT_START', `${problem}. ${remedy}`, { cause: error });
    }
    throw startFailure(error, `the data directory ${directory ?? ''}`);
  }
}

/** Closes the disk if it cannot be read, because no node owns it yet. */
async function hasRecords(disk: OpenStorage): Promise<boolean> {
  try {
    return (await disk.page?.('', '', 1))?.length === 1;
  } catch (error) {
    await disk.close();
    throw error;
  }
}

const pagesLevel = 6;

/** A server can be rolled back until all members are upgraded. A restored snapshot, at index 1, has no level yet. */
function allowPages(snapshot: Value, mark: RevisionsMark): boolean {
  if (loggedLevel(fieldOf(snapshot, 'sm')) < pagesLevel && fieldOf(snapshot, 'index') !== 1) return false;
  mark.set(pagesLevel);
  return true;
}

type OpenStorage = IdentifiedStorage & Partial<Pick<LevelStorage, 'interrupted' | 'requireInPlace'>>;

async function recover(
  storage: OpenStorage,
  exchanges: number | undefined,
  store: DurableStore,
  openingSnapshot: Promise<PersistentStructure>,
): Promise<
  Omit<
    ServerStorage,
    | 'directory'
    | 'requireInPlace'
    | 'memberNote'
    | 'removalNote'
    | 'scaleNote'
    | 'outdatedNote'
    | 'remembered'
    | 'revisionsMark'
    | 'loadingMilliseconds'
  >
> {
  const { origin, interrupted } = storage;
  const isExchanged = (exchanges ?? 0) > 0;
  const incarnation = isExchanged ? `${storage.incarnation}-${exchanges}` : storage.incarnation;
  const [currentTerm, votedFor, log, snapshot, cluster, isLearner, rules, acceptances] = await Promise.all([
    newPersistentValue('currentTerm', store, 0),
    newPersistentValue('votedFor', store, nil),
    newPersistentLog('plog', store, { concat: logConcat, pop: logPop, drop: logDrop, reset: logReset }),
    openingSnapshot,
    newPersistentValue('cluster', store, ''),
    // Each incarnation has a value of its own, so that a copy does not inherit the trust in its original.
    newPersistentValue(`isLearner-${incarnation}`, store, isExchanged || origin !== 'upgrade'),
    StoredRules.read(store),
    CommittedAcceptances.read(store),
  ]);
  const start = fieldOf(snapshot.value, 'start');
  const recovered = makeRecordFromObject({
    index: log.dropped,
    term: fieldOf(start, 'term'),
    entries: log.value,
  });
  return {
    store,
    currentTerm,
    votedFor,
    log,
    recovered,
    snapshot,
    cluster,
    isLearner,
    rules,
    acceptances,
    incarnation,
    exchanges,
    interrupted,
  };
}
