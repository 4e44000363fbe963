import { statSync, watch } from 'node:fs';
import type { FSWatcher, Stats } from 'node:fs';
import { join } from 'node:path';
import type { PinnedDirectory } from './pinned-directory.ts';

/** LevelDB creates this file when it opens a database, and never touches it again. */
export const lockFile = 'LOCK';

/**
 * Detects that the directory of an open database was removed or replaced. LevelDB does not notice, because its files
 * stay open. Anything written to them is lost when the process exits.
 */
export class DirectoryGuard {
  private readonly path: string;
  /** The lock file of the open database. */
  private readonly lock: Stats | undefined;
  private watcher: FSWatcher | undefined = undefined;

  /** @param removed Called soon after the database disappears, if the system can watch files. */
  constructor(directory: PinnedDirectory, removed: () => void) {
    this.path = join(directory.name, lockFile);
    this.lock = this.statusOf(join(directory.path, lockFile));
    try {
      this.watcher = watch(this.path, { persistent: false }, () => {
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

  /** Takes two microseconds, so it is cheap enough to call after each write. */
  isInPlace(): boolean {
    const found = this.statusOf(this.path);
    // Another volume may use the same inode number.
    return found?.ino === this.lock?.ino && found?.dev === this.lock?.dev;
  }

  end(): void {
    this.watcher?.close();
    this.watcher = undefined;
  }

  private statusOf(path: string): Stats | undefined {
    try {
      return statSync(path, { throwIfNoEntry: false });
    } catch {
      // An inaccessible path does not mean that the files are gone.
      return this.lock;
    }
  }
}
