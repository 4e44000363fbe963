import { codeOf } from '../../shared/text.ts';
import { notePath } from './note-files.ts';
import type { NoteFiles } from './note-files.ts';

/**
 * Counts replacements of a server's data directory in a file beside it. The directory alone cannot reveal that it is
 * not the first, or that an older one was moved back. Returns undefined if the parent directory is not writable.
 */
export function countExchanges(files: NoteFiles, directory: string, incarnation: string): number | undefined {
  const path = notePath(directory, 'last');
  const note = files.read(path);
  const [, last, count = '0'] = /^(\w+) (\d{1,9})\n$/u.exec(note ?? '') ?? [];
  if (last === incarnation) return Number(count);
  const exchanges = note === undefined ? 0 : Number(count) + 1;
  try {
    files.write(path, `${incarnation} ${exchanges}\n`);
  } catch (error) {
    if (note === undefined && ['EACCES', 'EROFS'].includes(codeOf(error) ?? '')) return undefined;
    throw error;
  }
  return exchanges;
}
