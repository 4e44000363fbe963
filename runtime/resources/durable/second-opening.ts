/**
 * Within one process, LevelDB's lock only compares paths. The storage opens a database under the path of its pin, so the lock
 * would let other code open it again under its name. Two databases would then overwrite each other's files.
 *
 * Node cannot take a stronger lock, and `level` has no hook that runs before each opening. So this wraps its method. That
 * reaches the code which imports the same copy of `level` in this thread.
 */
import type { Level, OpenOptions } from 'level';
import { isNameOfPinnedDirectory } from './pinned-directory.ts';

/** abstract-level's method for implementations. The public `open` turns its failure into LEVEL_DATABASE_NOT_OPEN. */
interface NativeOpening {
  readonly location: string;
  _open: (this: NativeOpening, options: OpenOptions) => Promise<void>;
}

let isWrapped = false;

/** Makes `level` refuse a pinned directory with LEVEL_LOCKED, as it does any database that is open. Others open as before. */
export function refuseSecondOpenings(library: typeof Level): void {
  if (isWrapped) return;
  isWrapped = true;
  const prototype = library.prototype as unknown as NativeOpening;
  const open = prototype._open;
  prototype._open = async function (options) {
    if (isNameOfPinnedDirectory(this.location)) {
      const message = `the database in ${this.location} is in use by mpcal-ts in this process`;
      throw Object.assign(new Error(message), { code: 'LEVEL_LOCKED' });
    }
    await open.call(this, options);
  };
}
