import { randomBytes } from 'node:crypto';
import { link, lstat, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { codeOf, messageOf } from '../../shared/text.ts';
import { RaftkvsError } from '../errors.ts';

const exists = 'it exists already, and a backup never overwrites a file. Choose another name';

const explanations: Readonly<Record<string, string>> = {
  EEXIST: exists,
  ENOENT: 'its folder does not exist. Create that first',
  ENOTDIR: 'its folder is a file. Choose another path',
  EACCES: 'this user may not write there. Choose another folder',
  EROFS: 'the file system is read-only. Choose another folder',
  ENOSPC: 'the disk is full. Make room, or choose another folder',
};

/**
 * Creates a file that only its owner can read. It gets its name once `fill` has returned and the bytes are on disk, and
 * never replaces another. Problems with the file reject with RAFTKVS_BAD_REQUEST.
 */
export async function writeNewFile<Result>(
  path: string,
  fill: (append: (bytes: Uint8Array) => Promise<void>) => Promise<Result>,
): Promise<Result> {
  const refused = (reason: string, cause?: unknown): RaftkvsError =>
    new RaftkvsError('RAFTKVS_BAD_REQUEST', `cannot write ${path}: ${reason}`, { cause });
  const explained = <T>(work: Promise<T>): Promise<T> =>
    work.catch((cause: unknown) => {
      throw refused(explanations[codeOf(cause) ?? ''] ?? messageOf(cause), cause);
    });
  if (await isTaken(path)) throw refused(exists);
  const partial = `${path}.${randomBytes(4).toString('hex')}.partial`;
  const file = await explained(open(partial, 'wx', 0o600));
  try {
    const result = await fill((bytes) => explained(file.appendFile(bytes)));
    await explained(file.sync());
    await explained(file.close());
    await explained(
      link(partial, path).catch(async () => {
        if (await isTaken(path)) throw new Error(exists);
        // Some file systems have no hard links.
        await rename(partial, path);
      }),
    );
    await explained(syncFolder(dirname(path)));
    return result;
  } finally {
    await file.close();
    await rm(partial, { force: true });
  }
}

function isTaken(path: string): Promise<boolean> {
  return lstat(path).then(
    () => true,
    () => false,
  );
}

/** Makes the names in a folder durable. Windows cannot do that. */
export async function syncFolder(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const folder = await open(path, 'r');
  try {
    await folder.sync();
  } finally {
    await folder.close();
  }
}
