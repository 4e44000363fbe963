/**
 * LevelDB creates and deletes its files by path. If a volume is mounted over the directory of an open database, or another
 * directory is renamed to it, LevelDB would destroy the files that appear there, and leave its own incomplete.
 *
 * On Linux, the path `/proc/self/fd/N` leads to the directory that descriptor N has opened, whatever happens to its name.
 * So the storage uses that path. Other systems have no such path, and use the name. So does a worker thread, because its
 * end may close the descriptor while LevelDB still works, or leave it open for ever.
 */
import { closeSync, constants, fstatSync, openSync, readdirSync, readFileSync, statSync } from 'node:fs';
import type { BigIntStats } from 'node:fs';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { ResourceError } from '../errors.ts';

/** LevelDB creates this file when it opens a database, and never touches it again. */
export const lockFile = 'LOCK';

const descriptorsFolder = '/proc/self/fd';

/** These flags mean nothing for a directory, so they tell a pin from the host's own descriptors. */
const markOfPin = constants.O_APPEND | constants.O_SYNC;

/** A directory that one storage holds open. */
export class PinnedDirectory {
  /** The path that the user gave. Messages show this one. */
  readonly name: string;
  /** The path for all files. After `close`, it may lead to any other directory. */
  readonly path: string;
  private readonly descriptor: number | undefined;

  /** Throws STORAGE_LOCKED if this process has opened the database already. */
  constructor(name: string) {
    const hasPaths = hasPathsForDescriptors();
    if (hasPaths && isOpenInProcess(name))
      throw new ResourceError(
        'STORAGE_LOCKED',
        `the database in ${name} is in use by this process already; close it first, or choose another data directory`,
      );
    this.name = name;
    this.descriptor =
      hasPaths && isMainThread
        ? openSync(name, constants.O_RDONLY | constants.O_DIRECTORY | markOfPin)
        : undefined;
    this.path = this.descriptor === undefined ? name : `${descriptorsFolder}/${this.descriptor}`;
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

  /** Call once, when LevelDB has closed the database. */
  close(): void {
    if (this.descriptor !== undefined) closeSync(this.descriptor);
  }
}

/** False if `/proc` is not mounted, or may not be read. */
function hasPathsForDescriptors(): boolean {
  if (process.platform !== 'linux') return false;
  try {
    return readdirSync(descriptorsFolder).length > 0;
  } catch {
    return false;
  }
}

/**
 * Within one process, LevelDB's lock only compares paths, and each pin has its own. A table in this module would miss worker
 * threads and other copies of the package, but they all share the descriptors. So this looks for another pin, and for a
 * lock that LevelDB holds under any name.
 */
function isOpenInProcess(name: string): boolean {
  const directory = statSync(name, { bigint: true });
  const lock = statSync(join(name, lockFile), { bigint: true, throwIfNoEntry: false });
  return readdirSync(descriptorsFolder)
    .map(Number)
    .some((descriptor) => {
      try {
        const file = fstatSync(descriptor, { bigint: true });
        if (isSameFile(file, directory)) return isPin(detailsOf(descriptor));
        return isSameFile(file, lock) && /^lock:/mu.test(detailsOf(descriptor));
      } catch {
        // It was closed since the listing.
        return false;
      }
    });
}

// cspell:ignore fdinfo
function detailsOf(descriptor: number): string {
  return readFileSync(`/proc/self/fdinfo/${descriptor}`, 'utf8');
}

function isPin(details: string): boolean {
  const octalFlags = /^flags:\s*(\d+)$/mu.exec(details)?.[1] ?? '0';
  return (parseInt(octalFlags, 8) & markOfPin) === markOfPin;
}

function isSameFile(one: BigIntStats, other: BigIntStats | undefined): boolean {
  return one.dev === other?.dev && one.ino === other.ino;
}
