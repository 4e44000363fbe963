/**
 * LevelDB creates and deletes its files by path. If a volume is mounted over the directory of an open database, or another
 * directory is renamed to it, LevelDB would destroy the files that appear there, and leave its own incomplete.
 *
 * On Linux, the path `/proc/self/fd/N` leads to the directory that descriptor N has opened, whatever happens to its name.
 * We call such a descriptor a pin. A storage with the option `pin` gives LevelDB that path. The price is that LevelDB's lock,
 * which compares paths within a process, no longer keeps out the host's own `new Level(name)`. So the name is the default.
 *
 * Other systems have no such path, and always use the name. So does a worker thread, because its end may close the
 * descriptor while LevelDB still works, or leave it open for ever.
 */
import { closeSync, constants, openSync } from 'node:fs';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { ResourceError } from '../errors.ts';
import { canListDescriptors, descriptorsOf, pathOfDescriptor } from './own-descriptors.ts';
import type { OwnDescriptor } from './own-descriptors.ts';

/** LevelDB creates this file when it opens a database, and never touches it again. */
export const lockFile = 'LOCK';

/** These flags mean nothing for a directory, so they tell a pin from the host's own descriptors. */
const markOfPin = constants.O_APPEND | constants.O_SYNC;

/** A directory that one storage holds open. */
export class PinnedDirectory {
  /** The path that the user gave. Messages show this one. */
  readonly name: string;
  /** The path for all files. After `close`, it may lead to any other directory. */
  readonly path: string;
  private descriptor: number | undefined;

  /**
   * Throws STORAGE_LOCKED if this process has opened the database already.
   * @param staysPinned Makes `path` that of the pin, where that is possible.
   */
  constructor(name: string, staysPinned: boolean) {
    this.name = name;
    this.descriptor = canListDescriptors() ? pin(name) : undefined;
    this.path =
      this.descriptor !== undefined && staysPinned && isMainThread ? pathOfDescriptor(this.descriptor) : name;
  }

  /** True if the files go to whatever directory has the name at that moment. */
  get followsName(): boolean {
    return this.path === this.name;
  }

  /** Call when LevelDB holds its lock. If the files follow the name, the pin has only kept other storages out until then. */
  noteLocked(): void {
    if (this.followsName) this.close();
  }

  /** Replaces `path` by `name` in an error and its causes, and returns that error. */
  withName(error: unknown): unknown {
    for (let link = error; link instanceof Error; link = link.cause)
      for (const field of ['stack', 'message', 'path', 'dest']) {
        const text: unknown = Reflect.get(link, field);
        if (typeof text === 'string' && text.includes(this.path))
          Reflect.set(
            link,
            field,
            text.replaceAll(this.path, () => this.name),
          );
      }
    return error;
  }

  /** Call when LevelDB has closed the database. */
  close(): void {
    if (this.descriptor !== undefined) closeSync(this.descriptor);
    this.descriptor = undefined;
  }
}

/**
 * Within one process, LevelDB's lock only compares paths, and a directory has many. A table in this module would miss worker
 * threads and other copies of the package, but they all share the descriptors. So this looks for another pin, and then for a
 * lock that LevelDB holds under any name. It pins first, so that of two threads at least one sees the other.
 */
function pin(name: string): number {
  const own = openSync(name, constants.O_RDONLY | constants.O_DIRECTORY | markOfPin);
  try {
    if (
      descriptorsOf(name).some((other) => other.number !== own && isPin(other)) ||
      descriptorsOf(join(name, lockFile)).some(({ holdsLock }) => holdsLock)
    )
      throw new ResourceError(
        'STORAGE_LOCKED',
        `the database in ${name} is in use by this process already; close it first, or choose another data directory`,
      );
    return own;
  } catch (error) {
    closeSync(own);
    throw error;
  }
}

function isPin({ flags }: OwnDescriptor): boolean {
  return (flags & markOfPin) === markOfPin;
}
