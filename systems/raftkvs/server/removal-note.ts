/**
 * Remembers which servers were removed, in a file that outlives the data directory. A survivor that was down may call a
 * server removed although it has been added again. An emptied server then knows better.
 */
import { z } from 'zod';
import { notePath } from './note-files.ts';
import type { NoteFiles } from './note-files.ts';

const removalsSchema = z.object({ cluster: z.string(), index: z.int(), removed: z.array(z.int()) });

/** The ids that the membership at this `index` of this `cluster` has removed. */
export type Removals = z.infer<typeof removalsSchema>;

/** The file is one line of JSON. Releases up to 0.3.0 leave it alone, so it may lag, but its index shows that. */
export class RemovalNote {
  private readonly files: NoteFiles;
  private readonly path: string;
  /** The contents at start-up. Undefined if the file was missing or damaged. */
  readonly remembered: Removals | undefined;
  private text: string | undefined;

  constructor(files: NoteFiles, directory: string) {
    this.files = files;
    this.path = notePath(directory, 'removed');
    this.text = files.read(this.path);
    this.remembered = this.text === undefined ? undefined : parse(this.text);
  }

  /** Writes synchronously, because the note must be there before an added server can become a voter. */
  write(removals: Removals): void {
    const text = `${JSON.stringify(removals)}\n`;
    if (text === this.text) return;
    this.files.write(this.path, text);
    this.text = text;
  }
}

function parse(text: string): Removals | undefined {
  try {
    return removalsSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}
