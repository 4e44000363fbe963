import { statSync, watch } from 'node:fs';
import type { FSWatcher } from 'node:fs';
import { join } from 'node:path';

/** LevelDB creates this file when it opens a database, and never touches it again. */
export const lockFile = 'LOCK';

/**
 * Detects that the directory of an open database was removed or replaced. LevelDB does not notice, because its files
 * stay open. Anything written to them is lost when the process exits.
 */
export class DirectoryGuard {
  private readonly path: string;
  private readonly inode: number | undefined;
  private watcher: FSWatcher | undefined = undefined;

  /** @param removed Called soon after the database disappears, if the system can watch files. */
  constructor(directory: string, removed: () => void) {
    this.path = join(directory, lockFile);
    this.inode = this.inodeNow();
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
    return this.inodeNow() === this.inode;
  }

  end(): void {
    this.watcher?.close();
    this.watcher = undefined;
  }

  private inodeNow(): number | undefined {
    try {
      return statSync(this.path, { throwIfNoEntry: false })?.ino;
    } catch {
      // An inaccessible path does not mean that the files are gone.
      return this.inode;
    }
  }
}
