/**
 * LevelDB creates and deletes its files by path. If a volume is mounted over the directory of an open database, or another
 * directory is renamed to it, LevelDB would destroy the files that appear there, and leave its own incomplete.
 *
 * On Linux, the path `/proc/self/fd/N` leads to the directory that descriptor N has opened, whatever happens to its name.
 * So the storage uses that path. Other systems have no such path, and use the name.
 */
import { closeSync, constants, fstatSync, openSync, readdirSync, readFileSync, statSync } from 'node:fs';
import type { BigIntStats } from 'node:fs';
import { lockedDatabase } from './level-errors.ts';

const descriptorsFolder = '/proc/self/fd';

/** A directory that one storage holds open. */
export class PinnedDirectory {
  /** The path that the user gave. Messages show this one. */
  readonly name: string;
  /** The path for all files. After `close`, it may lead to any other directory. */
  readonly path: string;
  private readonly descriptor: number | undefined;

  /** Throws STORAGE_LOCKED if this process has pinned the directory already. */
  constructor(name: string) {
    this.name = name;
    this.descriptor = pin(name);
    this.path = this.descriptor === undefined ? name : `${descriptorsFolder}/${this.descriptor}`;
  }

  /** Replaces `path` by `name` in an error and its causes, and returns that error. */
  withName(error: unknown): unknown {
    for (let link = error; link instanceof Error; link = link.cause) {
      if (!link.message.includes(this.path)) continue;
      link.stack = link.stack?.replaceAll(this.path, () => this.name) ?? '';
      link.message = link.message.replaceAll(this.path, () => this.name);
    }
    return error;
  }

  /** Call once, when LevelDB has closed the database. */
  close(): void {
    if (this.descriptor !== undefined) closeSync(this.descriptor);
  }
}

/** Returns undefined if the system has no path for a descriptor. */
function pin(name: string): number | undefined {
  if (process.platform !== 'linux') return undefined;
  const descriptor = openSync(name, constants.O_RDONLY | constants.O_DIRECTORY);
  let isPinned = false;
  try {
    if (!hasPath(descriptor)) return undefined;
    if (hasTwin(descriptor)) throw lockedDatabase(name, 'this process has opened it already', undefined);
    isPinned = true;
    return descriptor;
  } finally {
    if (!isPinned) closeSync(descriptor);
  }
}

/** False if `/proc` is not mounted, or may not be read. */
function hasPath(descriptor: number): boolean {
  try {
    const reached = statSync(`${descriptorsFolder}/${descriptor}`, { bigint: true });
    return isSameFile(reached, fstatSync(descriptor, { bigint: true })) && flagsOf(descriptor) !== undefined;
  } catch {
    return false;
  }
}

/**
 * True if another descriptor pins the same directory. Within one process, LevelDB's lock only compares paths, and each
 * pin has its own. A table in this module would miss worker threads and other copies of the package, but they all share the
 * descriptors. Those that list or sync the directory have other flags.
 */
function hasTwin(own: number): boolean {
  const directory = fstatSync(own, { bigint: true });
  const others = readdirSync(descriptorsFolder)
    .map(Number)
    .filter((descriptor) => descriptor !== own);
  return others.some((other) => {
    const isSameDirectory = (): boolean => isSameFile(fstatSync(other, { bigint: true }), directory);
    try {
      // Another thread may close the descriptor between two calls, and its number may be used again.
      return isSameDirectory() && flagsOf(other) === flagsOf(own) && isSameDirectory();
    } catch {
      // It was closed since the listing.
      return false;
    }
  });
}

// cspell:ignore fdinfo
function flagsOf(descriptor: number): string | undefined {
  return /^flags:\s*(\d+)$/mu.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, 'utf8'))?.[1];
}

function isSameFile(one: BigIntStats, other: BigIntStats): boolean {
  return one.dev === other.dev && one.ino === other.ino;
}
