import { randomUUID } from 'node:crypto';
import { closeSync, fsyncSync, openSync, renameSync } from 'node:fs';
import type { Stats } from 'node:fs';
import { lstat, mkdir, open, readFile, realpath, rm } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { basename, dirname, join, relative, sep } from 'node:path';
import { reasonOf } from '../../kernel/errors.ts';
import { nodeEnvironment } from '../../kernel/node-environment.ts';
import { ResourceError } from '../errors.ts';
import { claimPath } from './claimed-paths.ts';
import { bytesOfText, textOfBytes } from './file-text.ts';
import { watchFile } from './file-watch.ts';

/** A file's new content, synced to a temporary file next to it. Each must be published or discarded. */
export interface StagedFile {
  /** Replaces the file atomically and durably. */
  publish(): void;
  discard(): Promise<void>;
}

/** The file operations behind the file system resource. A simulation can supply its own. Paths are absolute. */
export interface FileAccess {
  read(path: string): Promise<string>;
  stage(path: string, content: string): Promise<StagedFile>;
  /**
   * Calls `changed` when the file may have changed, and `failed` if watching fails. Returns a function that stops
   * watching.
   */
  watch(path: string, changed: () => void, failed: (error: unknown) => void): () => void;
}

/** A temporary file takes this many characters from its file's name, so that its own name fits in 255 bytes. */
const temporaryNameCharacters = 48;

/**
 * Accesses real files under `root`. A write creates the directories that it needs, `root` included. Symbolic links must
 * not point outside it.
 */
export function nodeFileAccess(root: string): FileAccess {
  let hasWarned = false;

  async function requireInside(path: string): Promise<void> {
    const [realRoot, real] = await Promise.all([realpath(root), realpath(path)]);
    if (real === realRoot || real.startsWith(realRoot + sep)) return;
    throw new ResourceError('RESOURCE_FILE', `${path} leads out of ${root} through a symbolic link`);
  }

  /** Creates one level at a time, so that nothing is made behind a symbolic link. Returns all levels from the root on. */
  async function makeDirectories(directory: string): Promise<readonly string[]> {
    await mkdir(root, { recursive: true });
    const levels = [root];
    for (const name of relative(root, directory).split(sep).filter(Boolean)) {
      const level = join(levels.at(-1) as string, name);
      await mkdir(level).catch((error: unknown) => {
        if (!isSystemError(error, 'EEXIST')) throw error;
      });
      await requireInside(level);
      levels.push(level);
    }
    return levels;
  }

  async function writeTemporary(path: string, content: string): Promise<StagedFile> {
    const directory = dirname(path);
    const levels = await makeDirectories(directory);
    const replaced = await lstat(path).catch(() => undefined);
    // Publishing would fail after the commit, and again at each start.
    if (replaced?.isDirectory() === true)
      throw new ResourceError('RESOURCE_FILE', `the file ${path} cannot be written: it is a directory`);
    const name = [...basename(path)].slice(0, temporaryNameCharacters).join('');
    const temporary = join(directory, `.${name}.${randomUUID()}.tmp`);
    const discard = (): Promise<void> => rm(temporary, { force: true });
    try {
      const file = await open(temporary, 'wx');
      try {
        if (replaced?.isFile() === true) await copyPermissions(replaced, file);
        await file.writeFile(bytesOfText(content));
        await file.sync();
      } finally {
        await file.close();
      }
    } catch (error) {
      await discard();
      throw error;
    }
    return {
      discard,
      publish() {
        renameSync(temporary, path);
        // The new name is durable only once its directory is, and that may be new too.
        for (const level of levels) syncDirectory(level);
      },
    };
  }

  return {
    async read(path) {
      await requireInside(path);
      const text = textOfBytes(await readFile(path));
      if (text !== undefined) return text;
      throw new ResourceError('RESOURCE_FILE', `the file ${path} is not text in UTF-8; convert it first`);
    },

    async stage(path, content) {
      const endClaim = claimPath(path);
      const staged = await writeTemporary(path, content).catch((error: unknown) => {
        endClaim();
        throw error;
      });
      return {
        // The claim can end first, since no other write starts before this synchronous call has renamed the file.
        publish() {
          endClaim();
          staged.publish();
        },
        discard() {
          endClaim();
          return staged.discard();
        },
      };
    },

    watch(path, changed, failed) {
      const missesFolder = (cause: unknown): void => {
        if (hasWarned) return;
        hasWarned = true;
        const message = `a step that waits for ${path} may not notice if a folder on that path is replaced: ${reasonOf(cause)}. Let the program list those folders, or raise the system's limit on watches.`;
        nodeEnvironment().warn?.(new ResourceError('RESOURCE_FILE', message, { cause }));
      };
      try {
        return watchFile(root, path, { changed, failed, missesFolder });
      } catch (error) {
        if (isSystemError(error, 'ENOENT')) changed();
        else failed(error);
        return () => {};
      }
    },
  };
}

/** Under another owner or group, the same permissions could lock out the file's readers. */
async function copyPermissions(from: Stats, to: FileHandle): Promise<void> {
  const { uid, gid, mode } = await to.stat();
  if (uid === from.uid && gid === from.gid && mode !== from.mode) await to.chmod(from.mode & 0o777);
}

function isSystemError(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}

function syncDirectory(directory: string): void {
  // Windows refuses to sync a directory.
  if (process.platform === 'win32') return;
  const handle = openSync(directory, 'r');
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/** Wraps a failed file operation in an error that names the file. */
export function fileError(path: string, attempted: string, error: unknown): ResourceError {
  if (error instanceof ResourceError) return error;
  return new ResourceError('RESOURCE_FILE', `the file ${path} cannot be ${attempted}: ${reasonOf(error)}`, {
    cause: error,
  });
}
