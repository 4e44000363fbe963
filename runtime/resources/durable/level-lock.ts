import { existsSync } from 'node:fs';
import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { reasonOf } from '../../kernel/errors.ts';
import { hasCode, ResourceError } from '../errors.ts';
import { lockFile } from './held-directory.ts';
import { databaseFailure } from './level-errors.ts';
import { loadLevel } from './level-storage.ts';

export interface DirectoryLock {
  /** Throws STORAGE_LOCKED if a node has opened the directory meanwhile. That is possible if it had no lock file. */
  confirm(): void;
  release(): Promise<void>;
}

/**
 * Keeps other processes from opening a data directory, and changes none of its files. Node cannot lock a file, and
 * LevelDB rewrites what it opens. So it opens an empty database, whose lock file is a link to the directory's.
 */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const path = resolve(directory, lockFile);
  const inUse = new ResourceError(
    'STORAGE_LOCKED',
    `${directory} is in use by another process. Stop that process first.`,
  );
  if (!existsSync(path)) {
    const confirm = (): void => {
      if (existsSync(path)) throw inUse;
    };
    return { confirm, release: () => Promise.resolve() };
  }
  const Level = await loadLevel();
  const folder = await mkdtemp(join(tmpdir(), 'mpcal-ts-lock-'));
  const remove = (): Promise<void> => rm(folder, { recursive: true, force: true });
  try {
    await symlink(path, join(folder, lockFile));
    const database = new Level(folder);
    await database.open();
    return { confirm: () => undefined, release: () => database.close().then(remove) };
  } catch (cause) {
    if (hasCode(databaseFailure(directory, 'opened', cause), 'STORAGE_LOCKED')) throw inUse;
    const reason = reasonOf((cause as Error).cause ?? cause).replace(folder, () => directory);
    throw new ResourceError(
      'STORAGE_UNUSABLE',
      `${directory} cannot be locked, so it may be in use: ${reason}. Run this as a user who may write its file ${lockFile}.`,
      { cause },
    );
  } finally {
    // A kill then leaves nothing behind, on systems that can remove open files.
    await remove().catch(() => undefined);
  }
}
