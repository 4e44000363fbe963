/**
 * On Linux, a storage keeps a descriptor of its directory open. We call that its claim. It has two uses.
 *
 * It keeps out the other storages of this process. LevelDB's lock is too weak for that: within a process it only compares
 * paths, and a directory has many.
 *
 * And it can pin the database. LevelDB creates and deletes its files by path. If another directory is mounted or renamed over
 * an open database, LevelDB may destroy the files that appear there, and leave its own incomplete. The path `/proc/self/fd/N`
 * of the claim always leads to the original directory. But a database with that path does not refuse the host's own
 * `new Level(name)`, so it is used only on request.
 *
 * A worker thread cannot pin, because its end may close the descriptor while LevelDB still works, or leave it open for ever.
 */
import { closeSync, constants, openSync } from 'node:fs';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { ResourceError } from '../errors.ts';
import { canListDescriptors, descriptorsOf, pathOfDescriptor } from './own-descriptors.ts';
import type { OwnDescriptor } from './own-descriptors.ts';

/** LevelDB creates this file when it opens a database, and never touches it again. */
export const lockFile = 'LOCK';

/** These flags mean nothing for a directory, so they tell a claim from the host's own descriptors. */
const markOfClaim = constants.O_APPEND | constants.O_SYNC;

/** A directory that one storage holds open. */
export class HeldDirectory {
  /** The path that the user gave. Messages show this one. */
  readonly name: string;
  /** The path for all files. After `close`, it may lead to any other directory. */
  readonly path: string;
  private descriptor: number | undefined;

  /** Throws STORAGE_LOCKED if this process has opened the database already. */
  constructor(name: string, wantsPin: boolean) {
    this.name = name;
    this.descriptor = canListDescriptors() ? claim(name) : undefined;
    this.path =
      this.descriptor !== undefined && wantsPin && isMainThread ? pathOfDescriptor(this.descriptor) : name;
  }

  /** False if the files go to whatever directory has the name at that moment. */
  get isPinned(): boolean {
    return this.path !== this.name;
  }

  /** Call when LevelDB holds its lock. From then on, a worker thread relies on that lock to keep other storages out. */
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

/**
 * A table in this module would miss worker threads and other copies of the package, but they all share the descriptors. So
 * this looks for another claim, and then for a lock that LevelDB holds under any name. It makes its own claim first, so that of
 * two threads at least one sees the other.
 */
function claim(name: string): number {
  const own = openSync(name, constants.O_RDONLY | constants.O_DIRECTORY | markOfClaim);
  try {
    if (
      descriptorsOf(name).some((other) => other.number !== own && isClaim(other)) ||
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

function isClaim({ flags }: OwnDescriptor): boolean {
  return (flags & markOfClaim) === markOfClaim;
}
