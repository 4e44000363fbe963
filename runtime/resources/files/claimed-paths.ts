/**
 * A write creates its folders before its commit, but its file only afterwards. If one path became both meanwhile, as with
 * `a` and `a/b`, the committed file could not be published, at any start. So the later of two such writes fails.
 *
 * Several file systems may share a directory, so the claims are those of the whole process.
 */
import { realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ResourceError } from '../errors.ts';

/** For each absolute path, the number of unfinished writes that need it as their file, or as one of their folders. */
type Claims = Map<string, number>;

const files: Claims = new Map();
const folders: Claims = new Map();

/**
 * Reserves the path for a file. Throws if another write needs it as a folder, or one of its folders as a file.
 * @returns A function that ends the claim. It may be called more than once.
 */
export function claimPath(path: string): () => void {
  const refusal = (cause: string): ResourceError =>
    new ResourceError('RESOURCE_FILE', `the file ${path} cannot be written: ${cause}`);
  // A symbolic link gives a file a second path. One at its end is replaced, and not followed.
  const names = [path, join(withoutLinks(dirname(path)), basename(path))];
  const above = names.flatMap(foldersAbove);
  if (names.some((name) => folders.has(name))) throw refusal('it is a directory');
  const taken = above.find((folder) => files.has(folder));
  if (taken !== undefined) throw refusal(`${taken} is a file`);

  count(files, names, 1);
  count(folders, above, 1);
  let hasEnded = false;
  return () => {
    if (hasEnded) return;
    hasEnded = true;
    count(files, names, -1);
    count(folders, above, -1);
  };
}

/** Resolves as much of the path as exists. It must not wait, or another claim could come in between. */
function withoutLinks(folder: string): string {
  try {
    return realpathSync.native(folder);
  } catch (error) {
    // The write itself reports any other fault of the path.
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT' && dirname(folder) !== folder;
    return isMissing ? join(withoutLinks(dirname(folder)), basename(folder)) : folder;
  }
}

function foldersAbove(path: string): readonly string[] {
  const above: string[] = [];
  for (let inner = path; dirname(inner) !== inner; inner = dirname(inner)) above.push(dirname(inner));
  return above;
}

function count(claims: Claims, paths: readonly string[], change: 1 | -1): void {
  for (const path of paths) {
    const sum = (claims.get(path) ?? 0) + change;
    if (sum === 0) claims.delete(path);
    else claims.set(path, sum);
  }
}
