/** The folders that a run creates. A node may still refuse to start, and the next run must not resume from them. */
import { accessSync, constants, existsSync, lstatSync, mkdirSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

export class NewFolders {
  private readonly missing = new Set<string>();
  private readonly claimed = new Set<string>();

  /** Call it before the folder is created. */
  expect(folder: string): void {
    for (let path = resolve(folder); !existsSync(path) && !this.missing.has(path); path = dirname(path))
      this.missing.add(path);
  }

  create(folder: string): void {
    this.expect(folder);
    mkdirSync(folder, { recursive: true });
    accessSync(folder, constants.W_OK);
  }

  /** A node of this run has the lock of the folder, so its contents are not those of another command. */
  claim(folder: string | undefined): void {
    if (folder !== undefined) this.claimed.add(resolve(folder));
  }

  /** Removes the new folders that are claimed or empty. */
  remove(): void {
    for (const path of [...this.missing].sort((a, b) => b.length - a.length))
      try {
        if (this.claimed.has(path) && lstatSync(path).isDirectory()) rmSync(path, { recursive: true });
        else rmdirSync(path);
      } catch {
        // It was never created, or has other files.
      }
  }
}
