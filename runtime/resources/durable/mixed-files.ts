/**
 * `cp -a backup/. data/` overwrites the files that the backup has, and leaves the later ones. LevelDB then replays a later
 * log, so the restore has not gone back in time. The files look the same if a backup was made over an earlier backup.
 */
import type { Storage } from '../../kernel/environment.ts';
import { ResourceError } from '../errors.ts';
import { LevelStorage } from './level-storage.ts';

/** A warning if the storage has opened a directory with files from two copies of its database. */
export function mixedFilesWarning(storage: Storage): ResourceError | undefined {
  if (!(storage instanceof LevelStorage && storage.isMixed)) return undefined;
  return new ResourceError(
    'STORAGE_MIXED',
    `openNode: ${storage.directory} has files from two copies of its database. If you have restored a backup over the existing files, the node may still have later writes: stop it, move the directory away, and restore again. If only the backup was made over an earlier one, ignore this.`,
  );
}
