import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The size of MANIFEST and LOG. LevelDB adds to both for each table, and begins new ones only when it opens a database. */
export function journalBytes(directory: string): number {
  return readdirSync(directory)
    .filter((name) => /^(?:MANIFEST-\d+|LOG)$/u.test(name))
    .reduce((sum, name) => sum + (statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0), 0);
}
