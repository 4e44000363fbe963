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

/** One of those. */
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
  private readonly files: readonly GuardedFile[];
  private watcher: FSWatcher | undefined = undefined;

  /** @param removed Called soon after the database disappears, if the system can watch files. */
  constructor(directory: HeldDirectory, removed: () => void) {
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

  /** Takes a few microseconds, so it is cheap enough to call for each write and each batch of reads. */
  isInPlace(): boolean {
    return this.files.every(({ path, original }) => {
      const found = statusOf(path, original);
      // Another volume may use the same inode number.
      return found?.ino === original?.ino && found?.dev === original?.dev;
    });
  }

  end(): void {
    this.watcher?.close();
    this.watcher = undefined;
  }
}

/** An inaccessible path does not mean that the file is gone, so it gives `otherwise`. */
function statusOf(path: string, otherwise: Stats | undefined): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return otherwise;
  }
}
