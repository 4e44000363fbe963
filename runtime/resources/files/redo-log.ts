import { statSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { DurableStore } from '../../kernel/durability/durable-store.ts';
import type { DurableParticipant, WriteBatch } from '../../kernel/durability/write-batch.ts';
import { makeTupleFrom } from '../../tla/index.ts';
import type { TlaTuple } from '../../tla/index.ts';
import {
  escapedName,
  keyPrefixes,
  openRecord,
  sealRecord,
  storedEntries,
} from '../durable/durable-record.ts';
import { ResourceError } from '../errors.ts';
import { fileError, nodeFileAccess } from './file-access.ts';
import type { FileAccess } from './file-access.ts';

/** The directory of a file system. */
export interface FileHome {
  /** As the host gave it. A relative one still fits after the program has moved with its data. */
  readonly directory: string;
  /** False if the host supplies its own `FileAccess`. */
  readonly isReal: boolean;
}

interface LoggedWrite extends FileHome {
  /** Relative to the directory. */
  readonly path: string;
  readonly content: string;
  /** The absolute path of the node's data directory at the time. Empty if that was unknown. */
  readonly dataDirectory: string;
  /** The way from there to the directory of the files. */
  readonly offset: string;
}

/** The directory that gets a left write, and the way to it. */
interface Destination {
  readonly root: string;
  readonly access: FileAccess;
}

const logs = new WeakMap<DurableStore, RedoLog>();

/**
 * The committed writes to files that have not replaced their files yet. A write joins the batch of its section, and is
 * deleted once the file has it. So after a crash, the log has what the files lack of the stored sections.
 */
export class RedoLog implements DurableParticipant {
  private readonly store: DurableStore;
  private dataDirectory = '';
  /** The records for the next batch. Undefined deletes one. */
  private readonly changes = new Map<string, LoggedWrite | undefined>();
  /** The latest write to each file that is still waiting for its sync. */
  private readonly waiting = new Map<string, LoggedWrite>();
  /** The writes that an earlier process has left. */
  private readonly left: Promise<Map<string, LoggedWrite>>;
  private redoing: Promise<unknown> = Promise.resolve();

  private constructor(store: DurableStore) {
    this.store = store;
    this.left = storedEntries(store, keyPrefixes.file).then(
      (entries) => new Map(entries.map(([key, record]) => [key, writeIn(key, record)])),
    );
  }

  static of(store: DurableStore): RedoLog {
    const log = logs.get(store) ?? new RedoLog(store);
    logs.set(store, log);
    return log;
  }

  /** Logs a write to an absolute path. Call the result once the file has the content. */
  add(home: FileHome, path: string, content: string): () => void {
    const key = keyPrefixes.file + escapedName(path);
    const { dataDirectory } = this;
    const offset = relative(dataDirectory, home.directory);
    const write = {
      ...home,
      path: relative(home.directory, path),
      content,
      dataDirectory,
      offset,
    };
    this.waiting.set(key, write);
    this.change(key, write);
    // `redo` reports a log that cannot be read.
    this.left.then((left) => left.delete(key)).catch(() => undefined);
    return () => {
      if (this.waiting.get(key) !== write) return;
      this.waiting.delete(key);
      this.change(key, undefined);
    };
  }

  /**
   * Completes the writes to real files, also those of a file system that the host does not create again. A data directory
   * that was moved or copied must not write to the files of the original, so its writes wait for a file system. So do those
   * whose relative path now means another place.
   * @param warn Gets each of those.
   */
  redoAtStart(dataDirectory: string | undefined, warn: (problem: Error) => void): Promise<void> {
    this.dataDirectory = dataDirectory === undefined ? '' : resolve(dataDirectory);
    return this.redo((write) => {
      const root = resolve(write.directory);
      if (!write.isReal) return undefined;
      const move = this.moveSince(write);
      if (move === undefined) return { root, access: nodeFileAccess(root) };
      const roots = [...new Set([this.movedRoot(write), root])].join(' or ');
      const message =
        `a committed write to ${write.path} in ${write.directory} is not complete, and ${move}. ` +
        `It is redone once an archetype starts with a file system on ${roots}.`;
      warn(new ResourceError('RESOURCE_FILE', message));
      return undefined;
    });
  }

  /** Completes the writes of the file system on `root`, which may have moved along with the data directory. */
  redoIn(root: string, access: FileAccess): Promise<void> {
    return this.redo((write) => {
      const possibleRoots = [resolve(write.directory), this.movedRoot(write)];
      return possibleRoots.some((other) => isSameFolder(other, root)) ? { root, access } : undefined;
    });
  }

  /** Why the write's directory may not be the right one any more, in words for the user. Undefined if nothing has moved. */
  private moveSince(write: LoggedWrite): string | undefined {
    if (write.dataDirectory === this.dataDirectory)
      return this.movedRoot(write) === resolve(write.directory)
        ? undefined
        : 'the working directory has changed';
    return write.dataDirectory === ''
      ? 'the data directory may have moved'
      : `the data directory has moved from ${write.dataDirectory}`;
  }

  private movedRoot({ directory, dataDirectory, offset }: LoggedWrite): string {
    return dataDirectory === '' || this.dataDirectory === ''
      ? resolve(directory)
      : resolve(this.dataDirectory, offset);
  }

  /** Repeats the left writes that have a destination. Rejects with RESOURCE_FILE or STORAGE_CORRUPT. */
  private redo(destinationOf: (write: LoggedWrite) => Destination | undefined): Promise<void> {
    const done = this.redoing.then(async () => {
      const left = await this.left;
      for (const [key, write] of left) {
        const destination = destinationOf(write);
        if (destination === undefined) continue;
        const path = resolve(destination.root, write.path);
        try {
          const staged = await destination.access.stage(path, write.content);
          // A newer write may have come meanwhile.
          if (left.has(key)) staged.publish();
          else await staged.discard();
        } catch (error) {
          throw fileError(path, 'given the content that was committed before the last stop', error);
        }
        if (left.delete(key)) this.change(key, undefined);
      }
    });
    this.redoing = done.catch(() => undefined);
    return done;
  }

  collect(batch: WriteBatch): void {
    for (const [key, write] of this.changes) {
      if (write === undefined) batch.delete(key);
      else
        batch.put(
          key,
          sealRecord(
            key,
            makeTupleFrom([
              write.directory,
              write.isReal,
              write.path,
              write.content,
              write.dataDirectory,
              write.offset,
            ]),
          ),
        );
    }
    this.changes.clear();
  }

  private change(key: string, write: LoggedWrite | undefined): void {
    this.changes.set(key, write);
    this.store.markDirty(this);
  }
}

/** A folder may have several paths. A write that missed its file system would stay, and later overwrite newer content. */
function isSameFolder(one: string, other: string): boolean {
  if (one === other) return true;
  try {
    const first = statSync(one, { bigint: true });
    const second = statSync(other, { bigint: true });
    return first.ino === second.ino && first.dev === second.dev;
  } catch {
    // A path that leads nowhere is no other name of a folder.
    return false;
  }
}

function writeIn(key: string, record: Uint8Array): LoggedWrite {
  const [directory, isReal, path, content, dataDirectory, offset] = openRecord(key, record) as TlaTuple;
  return {
    directory: directory as string,
    isReal: isReal === true,
    path: path as string,
    content: content as string,
    dataDirectory: dataDirectory as string,
    offset: offset as string,
  };
}
