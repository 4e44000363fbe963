/**
 * LevelDB creates and deletes its files by path. If a volume is mounted over the directory of an open database, or another
 * directory is renamed to it, LevelDB would destroy the files that appear there, and leave its own incomplete.
 *
 * On Linux, the path `/proc/self/fd/N` leads to the directory that descriptor N has opened, whatever happens to its name.
 * So the storage uses that path. Other systems have no such path, and use the name. So does a worker thread, because its
 * end may close the descriptor while LevelDB still works, or leave it open for ever.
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

  /** Throws STORAGE_LOCKED if this process has opened the database already. */
  constructor(name: string) {
    this.name = name;
    this.descriptor = canListDescriptors() ? pin(name) : undefined;
    this.path = this.descriptor !== undefined && isMainThread ? pathOfDescriptor(this.descriptor) : name;
  }

  /** Call when LevelDB holds its lock. A worker thread has needed its pin only to keep other threads out until then. */
  noteLocked(): void {
    if (!isMainThread) this.close();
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

/** True if `path` leads to a pinned directory, and is not the path of a pin. */
export function isNameOfPinnedDirectory(path: string): boolean {
  try {
    const pins = descriptorsOf(path).filter(isPin);
    return pins.length > 0 && !pins.some(({ number }) => pathOfDescriptor(number) === path);
  } catch {
    // LevelDB has its own errors for a path that cannot be used.
    return false;
  }
}

/**
 * Within one process, LevelDB's lock only compares paths, and each pin has its own. A table in this module would miss worker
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
