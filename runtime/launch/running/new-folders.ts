/**
 * A node creates its directory before it binds its resources, and may still refuse to start after that. The next run
 * would take the leftover directory for stored data. So the supervisor notes which folders were missing, and removes
 * them again if nothing has run.
 *
 * Another command may have created the same folder meanwhile. A folder with contents is therefore removed only if a
 * node of this run has held its lock.
 */
import { accessSync, constants, existsSync, lstatSync, mkdirSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

export class NewFolders {
  /** The absolute paths that did not exist before the run, including missing parents. */
  private readonly missing = new Set<string>();
  /** The absolute paths that a node of this run has locked. */
  private readonly locked = new Set<string>();

  /** Notes a folder that a node may create. Call it before that happens. */
  expect(folder: string): void {
    for (let path = resolve(folder); !existsSync(path) && !this.missing.has(path); path = dirname(path))
      this.missing.add(path);
  }

  create(folder: string): void {
    this.expect(folder);
    mkdirSync(folder, { recursive: true });
    accessSync(folder, constants.W_OK);
  }

  /** Notes that a node of this run has locked the folder, so its contents are not those of another command. */
  markLocked(folder: string | undefined): void {
    if (folder !== undefined) this.locked.add(resolve(folder));
  }

  /**
   * Removes the new folders that were locked or are empty. Longer paths go first, so that their parents become empty.
   */
  remove(): void {
    for (const path of [...this.missing].sort((a, b) => b.length - a.length))
      try {
        if (this.locked.has(path) && lstatSync(path).isDirectory()) rmSync(path, { recursive: true });
        else rmdirSync(path);
      } catch {
        // It was never created, or has other files.
      }
  }
}
