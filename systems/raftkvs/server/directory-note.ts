import { readFile, rename, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { codeOf } from '../../shared/text.ts';

/**
 * Counts replacements of a server's data directory in a file beside it. The directory alone cannot reveal that it is
 * not the first, or that an older one was moved back. Returns undefined if the parent directory is not writable.
 */
export async function countExchanges(directory: string, incarnation: string): Promise<number | undefined> {
  const path = join(dirname(directory), `.${basename(directory)}.last`);
  const note = await readFile(path, 'utf8').catch((error: unknown) => {
    if (codeOf(error) !== 'ENOENT') throw error;
    return undefined;
  });
  const [, last, count = '0'] = /^(\w+) (\d{1,9})\n$/u.exec(note ?? '') ?? [];
  if (last === incarnation) return Number(count);
  const exchanges = note === undefined ? 0 : Number(count) + 1;
  try {
    await writeFile(`${path}.new`, `${incarnation} ${exchanges}\n`, { flush: true });
    await rename(`${path}.new`, path);
  } catch (error) {
    if (note === undefined && ['EACCES', 'EROFS'].includes(codeOf(error) ?? '')) return undefined;
    throw error;
  }
  return exchanges;
}
