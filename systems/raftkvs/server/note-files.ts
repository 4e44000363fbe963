import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { codeOf } from '../../shared/text.ts';

/** The small files that lie beside a data directory, so that they outlive it. */
export interface NoteFiles {
  /** Returns undefined if the file is missing. */
  read(path: string): string | undefined;
  /** Replaces the file atomically, and returns once it is on disk. */
  write(path: string, text: string): void;
}

export const realNoteFiles: NoteFiles = {
  read(path) {
    try {
      return readFileSync(path, 'utf8');
    } catch (error) {
      if (codeOf(error) !== 'ENOENT') throw error;
      return undefined;
    }
  },
  write(path, text) {
    writeFileSync(`${path}.new`, text, { flush: true });
    renameSync(`${path}.new`, path);
  },
};

/** The same files, but each write first calls `check`, which may throw. */
export function checkedNoteFiles(files: NoteFiles, check: () => void): NoteFiles {
  return {
    read: (path) => files.read(path),
    write(path, text) {
      check();
      files.write(path, text);
    },
  };
}

export function notePath(
  directory: string,
  kind: 'last' | 'members' | 'removed' | 'deletes' | 'scale' | 'outdated',
): string {
  return join(dirname(directory), `.${basename(directory)}.${kind}`);
}
