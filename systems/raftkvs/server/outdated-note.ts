/**
 * Remembers that a server has stopped because its data directory is outdated. A supervisor restarts the server, and it may not
 * meet the evidence again: two outdated directories would then elect each other, or it would drop the writes that only it has.
 */
import { RaftkvsError } from '../errors.ts';
import { notePath } from './note-files.ts';
import type { NoteFiles } from './note-files.ts';

/** The file has the incarnation on its first line, so it says nothing about a later directory. The refusal follows. */
export class OutdatedNote {
  private readonly files: NoteFiles;
  private readonly path: string;
  private readonly firstLine: string;

  constructor(files: NoteFiles, directory: string, incarnation: string) {
    this.files = files;
    this.path = notePath(directory, 'outdated');
    this.firstLine = `${incarnation}\n`;
  }

  write(refusal: string): void {
    this.files.write(this.path, `${this.firstLine}${refusal}\n`);
  }

  /** Throws RAFTKVS_CANNOT_START if this directory has been refused. */
  repeatRefusal(): void {
    const note = this.files.read(this.path);
    if (note?.startsWith(this.firstLine) !== true) return;
    const refusal = note.slice(this.firstLine.length).trimEnd();
    throw new RaftkvsError(
      'RAFTKVS_CANNOT_START',
      `${refusal}. To go back to its data instead, copy it to a safe place, and stop and empty all other servers. ` +
        'Only then delete the file ANCHOR in it, and start it before the others',
    );
  }
}
