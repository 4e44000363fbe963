import { constants, existsSync } from 'node:fs';
import { access, mkdir } from 'node:fs/promises';
import { isAbsolute } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Level } from 'level';
import { rule } from '../../option-faults.ts';
import { checkResourceOptions } from '../options.ts';
import { Compactor } from './compaction/compactor.ts';
import { openIterator } from './level-iterator.ts';
import { DirectoryGuard } from './directory-guard.ts';
import type { StoredEntry } from './durable-record.ts';
import { FailureSignal } from '../../kernel/failure-signal.ts';
import type { StorageOperation } from '../../kernel/environment.ts';
import { reasonOf } from '../../kernel/errors.ts';
import { ResourceError } from '../errors.ts';
import type { IdentifiedStorage } from './identified-storage.ts';
import { databaseFailure, readSteadily } from './level-errors.ts';
import { dataPrefix, identify, setOwner } from './level-identity.ts';
import type { Database } from './level-identity.ts';
import { inspectDatabase } from './leveldb/inspection.ts';
import type { Location } from './leveldb/location.ts';
import { SyncMarkWriter } from './leveldb/sync-mark.ts';
import { HeldDirectory } from './held-directory.ts';

const operationsPerTurn = 1_000;
/** The library copies options that lack the encodings. */
const synced = { sync: true, keyEncoding: 'utf8', valueEncoding: 'view' } as const;
/** The library spreads each operation over a copy of these. That is five times as fast if it adds no field. */
const syncedBatch = { ...synced, type: 'del', key: '', value: undefined } as const;
/** By default, a scan makes a trip to LevelDB's thread for each 16 KiB. */
const largeChunks = { highWaterMarkBytes: 1 << 20 };

/** Gets that share one trip to LevelDB's thread, which costs more than a lookup. */
interface Gets {
  readonly keys: string[];
  readonly values: Promise<(Uint8Array | undefined)[]>;
}

/** The options of `openLevelStorage`, which keep a program from using or harming another one's directory. */
export interface LevelStorageOptions {
  /**
   * Names the owner of the data, such as a cluster and server number. A new database stores it. A database with a
   * different identity, or with data but no identity, is rejected.
   */
  readonly identity?: string;
  /** Other identities that are accepted, because `setIdentity` may have stored them. */
  readonly aliases?: readonly string[];
  /**
   * Keeps all files in the directory that was opened, even if another one is mounted or renamed over it. In return, LevelDB
   * no longer refuses other code in this process that opens the directory with `level`. It has an effect only on Linux, in
   * the main thread. Default: false.
   */
  readonly pin?: boolean | undefined;
}

/** Durable storage in a LevelDB database. Every batch is atomic and synced before its promise resolves. */
export class LevelStorage implements IdentifiedStorage {
  readonly incarnation: string;
  readonly origin: IdentifiedStorage['origin'];
  /** The identity that it had on opening. */
  readonly identity: string | undefined;
  /** Describes a write that a crash interrupted before its sync, and that was discarded on opening. */
  readonly interrupted: string | undefined;
  /** True if a copy was written over existing files since the last opening. After a restore, later writes may have stayed. */
  readonly isMixed: boolean;
  /** Node only. */
  readonly directory: string;
  private readonly database: Database;
  private readonly held: HeldDirectory;
  private readonly guard: DirectoryGuard;
  private readonly location: Location;
  private readonly syncMark: SyncMarkWriter;
  private readonly compactor: Compactor;
  private readonly scans = new Set<Promise<unknown>>();
  /** The gets in progress. Each has a snapshot, which must overlap at most one write. level-iterator.ts says why. */
  private readonly gets = new Set<Promise<unknown>>();
  private readonly signal = new FailureSignal<ResourceError>();
  /** Each write is chained to the last one, because LevelDB could otherwise reorder them. */
  private last: Promise<void> = Promise.resolve();
  private wanted: Gets | undefined = undefined;
  private closing: Promise<void> | undefined = undefined;

  constructor(
    database: Database,
    held: HeldDirectory,
    found: Pick<LevelStorage, 'incarnation' | 'origin' | 'interrupted'> & {
      readonly location: Location;
      readonly identity?: string | undefined;
    },
  ) {
    this.database = database;
    this.held = held;
    this.directory = held.name;
    this.incarnation = found.incarnation;
    this.identity = found.identity;
    this.origin = found.origin;
    this.interrupted = found.interrupted;
    this.location = found.location;
    this.isMixed = found.location.isMixed;
    this.syncMark = new SyncMarkWriter(held.path);
    this.guard = new DirectoryGuard(held, () => void this.signal.fail(this.removed()));
    this.compactor = new Compactor(database, {
      deleteKeys: (keys) => this.enqueue(() => this.deleteSynced(keys)),
      scansEnded: () => Promise.allSettled(this.scans),
      fail: (error) => void this.signal.fail(this.failure('compacted', error)),
    });
  }

  onFailure(listener: (error: Error) => void): () => void {
    return this.signal.onFailure(listener);
  }

  entries(prefix: string): Promise<readonly StoredEntry[]> {
    return this.scan(prefix, true);
  }

  async keys(prefix: string): Promise<readonly string[]> {
    return (await this.scan(prefix, false)).map(([key]) => key);
  }

  page(prefix: string, after: string, limit: number): Promise<readonly StoredEntry[]> {
    // The upper bound keeps LevelDB from stepping over the deleted entries of later prefixes.
    const range = { ...(after < prefix ? { gte: dataPrefix + prefix } : { gt: dataPrefix + after }), limit };
    return this.scan(prefix, true, { ...range, lt: endOf(dataPrefix + prefix) });
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    const { keys, values } = (this.wanted ??= this.readSoon());
    const position = keys.push(dataPrefix + key) - 1;
    try {
      // Damage must fail only the keys that it affects.
      return await values.then(
        (all) => all[position],
        () => whileIn(this.gets, this.database.get(dataPrefix + key)),
      );
    } catch (error) {
      throw this.failure('read', error);
    }
  }

  write(batch: readonly StorageOperation[]): Promise<void> {
    return this.enqueueIfOpen(async () => {
      await this.writeSynced(batch);
      this.compactor.noteWrite(batch);
    });
  }

  /** Stores another identity before any later write, so that programs which do not know it refuse the directory. */
  setIdentity(identity: string): Promise<void> {
    return this.enqueueIfOpen(() => setOwner(this.database, identity));
  }

  /** Node only. Throws STORAGE_REMOVED unless `directory` still leads to this database. */
  requireInPlace(): void {
    if (!this.guard.isInPlace()) throw this.removed();
  }

  close(): Promise<void> {
    this.closing ??= this.last
      .then(() => this.compactor.finish())
      .then(() => this.last)
      .then(() => this.closeNow());
    return this.closing;
  }

  private readSoon(): Gets {
    this.refuseHarmfulRead();
    const keys: string[] = [];
    const values = new Promise((resolve) => process.nextTick(resolve)).then(() => {
      this.wanted = undefined;
      return whileIn(this.gets, this.database.getMany(keys));
    });
    return { keys, values };
  }

  private scan(prefix: string, values: boolean, range?: object): Promise<readonly StoredEntry[]> {
    return whileIn(this.scans, this.scanNow(prefix, values, range));
  }

  private async scanNow(prefix: string, values: boolean, range?: object): Promise<readonly StoredEntry[]> {
    this.refuseHarmfulRead();
    const wanted = dataPrefix + prefix;
    const found: StoredEntry[] = [];
    const bounds = range ?? { gte: wanted, lt: endOf(wanted) };
    const iterator = await openIterator<string>(this.database, { ...bounds, values, ...largeChunks });
    try {
      for (;;) {
        const chunk = await iterator.nextv(operationsPerTurn);
        for (const [key, value] of chunk) {
          if (!key.startsWith(wanted)) return inKeyOrder(found);
          found.push([key.slice(dataPrefix.length), value]);
        }
        if (chunk.length === 0) return inKeyOrder(found);
      }
    } catch (error) {
      throw this.failure('read', error);
    } finally {
      await iterator.close();
    }
  }

  private async closeNow(): Promise<void> {
    const isInPlace = this.guard.isInPlace();
    this.guard.end();
    try {
      if (isInPlace && this.signal.failure === undefined) this.location.renameStamp();
    } catch (error) {
      throw this.held.withName(error);
    } finally {
      await this.database.close();
      this.held.close();
      this.syncMark.close();
    }
    if (!isInPlace) throw this.signal.fail(this.removed());
  }

  /** The compactor may still write while the storage closes, but nobody else. */
  private enqueueIfOpen(write: () => Promise<void>): Promise<void> {
    if (this.closing === undefined) return this.enqueue(write);
    const closed = new ResourceError('STORAGE_WRITE_FAILED', `the database in ${this.directory} is closed`);
    return Promise.reject(this.signal.failure ?? closed);
  }

  private enqueue(write: () => Promise<void>): Promise<void> {
    const written = this.last.then(() => this.writeNow(write));
    this.last = written.catch(() => undefined);
    return written;
  }

  private async writeNow(write: () => Promise<void>): Promise<void> {
    if (this.gets.size > 0) await Promise.allSettled(this.gets);
    if (this.signal.failure !== undefined) throw this.signal.failure;
    // A write may make LevelDB create and delete files, which would now be those of another directory.
    if (!this.held.isPinned && !this.guard.isInPlace()) throw this.signal.fail(this.removed());
    let isInPlace: boolean;
    try {
      await write();
      isInPlace = this.guard.isInPlace();
      if (isInPlace) {
        this.syncMark.update();
        this.location.noteWrite();
      }
    } catch (error) {
      // After a failed sync, the OS may have dropped the dirty pages. A retry could then succeed without storing them.
      throw this.signal.fail(
        new ResourceError(
          'STORAGE_WRITE_FAILED',
          `a write to the database in ${this.directory} failed: ${reasonOf(this.held.withName(error))}`,
          { cause: error },
        ),
      );
    }
    // Writes to deleted files succeed, but are lost when the process exits.
    if (!isInPlace) throw this.signal.fail(this.removed());
  }

  /**
   * Reads start a compaction once they have often searched a table in vain. That would delete the files of a database which has
   * taken the place of this one. A name that leads nowhere, as after a `chdir`, puts no files at risk.
   */
  private refuseHarmfulRead(): void {
    if (this.database.status === 'open' && !this.guard.isInPlace() && existsSync(this.directory))
      throw this.removed();
  }

  private failure(attempted: 'read' | 'compacted', error: unknown): ResourceError {
    return databaseFailure(this.directory, attempted, this.held.withName(error));
  }

  private removed(): ResourceError {
    const otherCause = isAbsolute(this.directory)
      ? ''
      : '; if the process has only changed its working directory, the data are intact, and need an absolute path';
    return new ResourceError(
      'STORAGE_REMOVED',
      `the database in ${this.directory} was removed or replaced while it was in use; put it back, restore it from a copy, or start with an empty one${otherCause}`,
    );
  }

  private writeSynced(batch: readonly StorageOperation[]): Promise<void> {
    const [first] = batch;
    // A lightly loaded server writes one record at a time, and `put` costs half as much as a batch of one.
    if (batch.length === 1 && first?.kind === 'put')
      return this.database.put(dataPrefix + first.key, first.value, synced);
    if (batch.length > operationsPerTurn) return this.writeMany(batch);
    // LevelDB's copy of this batch is freed at once. That of a chained batch stays until a full garbage collection.
    return this.database.batch(
      batch.map((operation) =>
        operation.kind === 'put'
          ? { type: 'put', key: dataPrefix + operation.key, value: operation.value }
          : { type: 'del', key: dataPrefix + operation.key },
      ),
      syncedBatch,
    );
  }

  private deleteSynced(keys: readonly Buffer[]): Promise<void> {
    const deletions = keys.map((key) => ({ type: 'del', key }) as const);
    return this.database.batch<Buffer, Uint8Array>(deletions, { ...synced, keyEncoding: 'buffer' });
  }

  /** Yields to the event loop while passing a large batch to LevelDB. The write is still atomic. */
  private async writeMany(batch: readonly StorageOperation[]): Promise<void> {
    const chained = this.database.batch();
    for (const operation of batch) {
      const key = dataPrefix + operation.key;
      if (operation.kind === 'put') chained.put(key, operation.value);
      else chained.del(key);
      if (chained.length % operationsPerTurn === 0) await setImmediate();
    }
    await chained.write(synced);
  }
}

/** The least text whose UTF-8 bytes come after those of all keys with the prefix. */
function endOf(prefix: string): string {
  return prefix.replace(/([^\u{10FFFF}])\u{10FFFF}*$/u, (_, last: string) =>
    last === '\uD7FF' ? '\uE000' : String.fromCodePoint((last.codePointAt(0) as number) + 1),
  );
}

/** LevelDB sorts by UTF-8 bytes, but `Storage` promises UTF-16 order. */
function inKeyOrder(entries: StoredEntry[]): StoredEntry[] {
  return entries.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
}

/**
 * Opens or creates the LevelDB database in `directory`. Rejects with:
 * - STORAGE_UNUSABLE if the directory cannot be used;
 * - STORAGE_LOCKED if this process or another one has it open;
 * - STORAGE_CORRUPT if stored data is missing or damaged;
 * - STORAGE_IDENTITY_MISMATCH if it has a different owner.
 */
export async function openLevelStorage(
  directory: string,
  options: LevelStorageOptions = {},
): Promise<LevelStorage> {
  checkResourceOptions('openLevelStorage', options, {
    identity: rule.vital,
    aliases: rule.vital,
    pin: rule.flag,
  });
  const held = await prepareDirectory(directory, options.pin === true);
  try {
    return await openHeld(held, options);
  } catch (error) {
    held.close();
    throw held.withName(error);
  }
}

/** Closes the database if it rejects. Its errors name `held.path`. */
async function openHeld(held: HeldDirectory, options: LevelStorageOptions): Promise<LevelStorage> {
  const directory = held.path;
  const { interrupted } = await readSteadily(directory, () => inspectDatabase(directory));
  const LevelDatabase = await loadLevel();
  const database: Database = new LevelDatabase(directory, {
    keyEncoding: 'utf8',
    valueEncoding: 'view',
    // LevelDB maps each open table, and would keep up to 2 GB resident. These are its smallest limits: 64 tables of 1 MB.
    maxOpenFiles: 74,
    maxFileSize: 2 ** 20,
  });
  try {
    await database.open();
  } catch (error) {
    throw databaseFailure(directory, 'opened', error);
  }
  held.noteLocked();
  try {
    const identity = await identify(database, directory, options.identity, options.aliases);
    return new LevelStorage(database, held, { ...identity, interrupted });
  } catch (error) {
    await database.close();
    throw databaseFailure(directory, 'opened', error);
  }
}

/** Loads LevelDB lazily, so that programs and bundles without durable resources do not need its native code. */
export async function loadLevel(): Promise<typeof Level> {
  try {
    return (await import('level')).Level;
  } catch (error) {
    throw new ResourceError(
      'STORAGE_UNUSABLE',
      `LevelDB cannot be loaded: ${reasonOf(error).split('\n')[0]}; a bundled program needs the package level beside it: bundle with --external:level`,
      { cause: error },
    );
  }
}

async function prepareDirectory(directory: string, wantsPin: boolean): Promise<HeldDirectory> {
  try {
    await mkdir(directory, { recursive: true });
    await access(directory, constants.R_OK | constants.W_OK | constants.X_OK);
    return new HeldDirectory(directory, wantsPin);
  } catch (error) {
    if (error instanceof ResourceError) throw error;
    throw new ResourceError(
      'STORAGE_UNUSABLE',
      `the data directory ${directory} cannot be used: ${reasonOf(error)}`,
      { cause: error },
    );
  }
}

/** Keeps a promise in a set until it settles. */
function whileIn<T>(pending: Set<Promise<unknown>>, work: Promise<T>): Promise<T> {
  const tracked = work.finally(() => pending.delete(tracked));
  pending.add(tracked);
  return tracked;
}
