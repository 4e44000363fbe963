/**
 * Watches a path, and not only the file that it leads to now. The system's watch follows that file, so it stays silent when a
 * deployment points the link `current` in `current/flags.txt` at another folder.
 */
import { existsSync, lstatSync, readlinkSync, realpathSync, watch } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';

interface FileListeners {
  readonly changed: () => void;
  readonly failed: (error: unknown) => void;
  /** A folder on the path cannot be watched. The watch on the file must then do. */
  readonly missesFolder: (error: unknown) => void;
}

/** Returns a function that stops watching. Throws if the file cannot be watched. */
export function watchFile(
  root: string,
  path: string,
  { changed, failed, missesFolder }: FileListeners,
): () => void {
  const watchers = [watch(path, { persistent: false }, changed).on('error', failed)];
  try {
    for (const entry of entriesOnWayTo(path, realpathSync(root))) {
      const onEvent = (event: string, name: string | null): void => {
        // Between `mv current old` and `mv new current`, a woken step would fail on the missing file.
        if (event === 'rename' && name === basename(entry) && existsSync(path)) changed();
      };
      watchers.push(watch(dirname(entry), { persistent: false }, onEvent).on('error', failed));
    }
  } catch (error) {
    missesFolder(error);
  }
  return () => watchers.forEach((watcher) => watcher.close());
}

/** The folders and symbolic links inside the root through which the path leads. */
function entriesOnWayTo(path: string, realRoot: string): readonly string[] {
  const entries = new Set<string>();
  // Iterating over a Set also visits the elements added on the way.
  const paths = new Set([path]);
  for (const one of paths) {
    const folder = realpathSync(dirname(one));
    if (!join(folder, sep).startsWith(join(realRoot, sep))) continue;
    const entry = join(folder, basename(one));
    const stats = lstatSync(entry);
    if (!stats.isFile()) entries.add(entry);
    if (stats.isSymbolicLink()) paths.add(resolve(folder, readlinkSync(entry)));
    paths.add(dirname(one));
  }
  return [...entries];
}
