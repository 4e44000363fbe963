import { statSync, watch } from 'node:fs';
import type { FSWatcher, Stats } from 'node:fs';
import { join } from 'node:path';
import { lockFile } from './held-directory.ts';
import type { HeldDirectory } from './held-directory.ts';

/**
 * The files that stay the same while a database is open. LevelDB holds the first open, so no new file gets its inode number.
 * It replaces the second whenever it opens the database, as other code in this process can do under another path.
 */
const lastingFiles = [lockFile, 'CURRENT'];

/** One of those, or their directory. */
interface GuardedFile {
  /** Its path under the user's name of the directory. */
  readonly path: string;
  readonly original: Stats | undefined;
}

/**
 * Detects that the directory of an open database was removed or replaced. LevelDB does not notice, because its files
 * stay open. Anything written to them is lost when the process exits.
 */
export class DirectoryGuard {
  private readonly directory: GuardedFile;
  private readonly files: readonly GuardedFile[];
  private watcher: FSWatcher | undefined = undefined;

  /** @param removed Called soon after the database disappears, if the system can watch files. */
  constructor(directory: HeldDirectory, removed: () => void) {
    this.directory = { path: directory.name, original: statusOf(directory.path, undefined) };
    this.files = lastingFiles.map((name) => ({
      path: join(directory.name, name),
      original: statusOf(join(directory.path, name), undefined),
    }));
    try {
      this.watcher = watch(join(directory.name, lockFile), { persistent: false }, () => {
        if (this.isInPlace()) return;
        this.end();
        removed();
      });
      this.watcher.on('error', () => this.end());
    } catch {
      // On systems that cannot watch files, the next write notices through `isInPlace`.
      this.watcher = undefined;
    }
  }

  /** Takes a few microseconds, so it is cheap enough to call for each write. */
  isInPlace(): boolean {
    return this.files.every(({ path, original }) => isSameFile(statusOf(path, original), original));
  }

  /** True if the name now leads to another directory. False if it leads nowhere. */
  isReplaced(): boolean {
    const { path, original } = this.directory;
    const found = statusOf(path, original);
    return found !== undefined && !isSameFile(found, original);
  }

  end(): void {
    this.watcher?.close();
    this.watcher = undefined;
  }
}

/** Another volume may use the same inode number. */
function isSameFile(one: Stats | undefined, other: Stats | undefined): boolean {
  return one?.ino === other?.ino && one?.dev === other?.dev;
}

/** An inaccessible path does not mean that the file is gone, so it gives `otherwise`. */
function statusOf(path: string, otherwise: Stats | undefined): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return otherwise;
  }
}
