import { closeSync, constants, fstatSync, fsyncSync, openSync } from 'node:fs';
import type { BigIntStats } from 'node:fs';
import { join } from 'node:path';
import { syncMarkFile } from './sync-mark.ts';

/** An empty file that is never written again. */
const anchorFile = 'ANCHOR';

/**
 * A text that changes when the files of a database are replaced by copies, but not when its directory is renamed. No tool can set the time at which a
 * file's status last changed. Tools that copy only what differs, such as rsync, replace the sync mark by a file with another inode.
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
