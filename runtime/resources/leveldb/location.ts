import { closeSync, constants, fstatSync, fsyncSync, openSync } from 'node:fs';
import type { BigIntStats } from 'node:fs';
import { join } from 'node:path';
import { syncMarkFile } from './sync-mark.ts';

/** An empty file that is never written again. */
const anchorFile = 'ANCHOR';

/**
 * Returns a string that changes when the database files are replaced by copies, but not when the directory is renamed.
 * It uses the ctime, which no tool can set. Incremental tools such as rsync skip the anchor, but give the sync mark a
 * new inode.
 */
export function locationOf(directory: string): string {
  const anchor = durableStatus(join(directory, anchorFile));
  const mark = durableStatus(join(directory, syncMarkFile));
  return `${anchor.ino} ${anchor.ctimeNs} ${mark.ino}`;
}

/** Creates the file if it is missing. */
function durableStatus(path: string): BigIntStats {
  const file = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o644);
  try {
    fsyncSync(file);
    return fstatSync(file, { bigint: true });
  } finally {
    closeSync(file);
  }
}
