import type { Buffer } from 'node:buffer';
import {
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { decodeText, encodeText } from '../compiler/source/index.ts';
import type { DecodedText, TextEncoding } from '../compiler/source/index.ts';
import { causeOf, InputProblem } from './failures.ts';

/** Larger files are rejected, because parsing them would run out of memory. */
const largestTextBytes = 16 * 1024 * 1024;

/** A snapshot of a file, used to detect concurrent changes before rewriting it. */
export interface ReadText {
  /** The path shown in messages. */
  readonly path: string;
  readonly text: string;
  readonly encoding: TextEncoding;
  readonly bytes: Buffer;
}

/** Reads a file in UTF-8, or in UTF-16 with a byte order mark. Throws InputProblem if it is unreadable or too large. */
export function readText(path: string): string {
  return decoded(path, readBytes(path)).text;
}

/** Like `readText`, but keeps the bytes and the encoding for `rewrite`. */
export function readForRewriting(path: string): ReadText {
  const bytes = readBytes(path);
  return { path, bytes, ...decoded(path, bytes) };
}

function decoded(path: string, bytes: Buffer): DecodedText {
  const result = decodeText(bytes);
  if ('problem' in result) throw new InputProblem(`cannot read ${path}: ${result.problem}`);
  return result;
}

function readBytes(path: string): Buffer {
  let size: number;
  try {
    const found = statSync(path);
    if (found.isDirectory()) throw new Error('it is a folder');
    size = found.size;
    if (size <= largestTextBytes) return readFileSync(path);
  } catch (error) {
    throw new InputProblem(`cannot read ${path}: ${causeOf(error)}`, { cause: error });
  }
  const megabytes = (bytes: number): number => Math.round(bytes / 1024 / 1024);
  throw new InputProblem(
    `cannot read ${path}: it is ${megabytes(size)} MB, and the limit is ${megabytes(largestTextBytes)} MB`,
  );
}

export function readTextIfThere(path: string): string | undefined {
  return existsSync(path) ? readText(path) : undefined;
}

export function isFolder(path: string): boolean {
  // `existsSync` does not throw when a path component is a file.
  return existsSync(path) && statSync(path).isDirectory();
}

/**
 * Readers see either the old text or the new one, and a failure keeps the old. Creates missing folders. Throws
 * InputProblem.
 */
export function writeAtomically(path: string, text: string): void {
  replaceWhole(path, path, text);
}

/**
 * Atomically replaces a file in its original encoding, following symbolic links. Throws InputProblem if the file is
 * read-only or has changed since it was read.
 */
export function rewrite({ path, bytes, encoding }: ReadText, text: string): void {
  let target = path;
  let mode = 0;
  try {
    target = realpathSync(path);
    ({ mode } = statSync(target));
  } catch (error) {
    throw new InputProblem(`cannot write ${path}: ${causeOf(error)}`, { cause: error });
  }
  if ((mode & 0o222) === 0) throw new InputProblem(`cannot write ${path}: the file is read-only`);
  const check = (): void => {
    if (!readFileSync(target).equals(bytes))
      throw new InputProblem(`${path} has changed since it was read, so it was not written. Try again.`);
  };
  replaceWhole(path, target, encodeText(text, encoding), { mode, check });
}

/**
 * Replaces `target` through a temporary file. `check` can abort just before the rename by throwing. Messages show
 * `path`.
 */
function replaceWhole(
  path: string,
  target: string,
  content: string | Uint8Array,
  options: { readonly mode?: number; readonly check?: () => void } = {},
): void {
  const temporary = join(dirname(target), `.${basename(target)}.${process.pid}.tmp`);
  try {
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(temporary, content, options.mode === undefined ? {} : { mode: options.mode });
    options.check?.();
    renameSync(temporary, target);
  } catch (error) {
    removeIfPossible(temporary);
    if (error instanceof InputProblem) throw error;
    throw new InputProblem(`cannot write ${path}: ${causeOf(error)}`, { cause: error });
  }
}

/** Cleans up after a failure without masking the original error. */
export function removeIfPossible(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // If the write failed for the same reason, there is nothing to remove.
  }
}

/** Returns a module loader that finds `Name.tla` in the first folder that has it. */
export function moduleFinder<T>(
  folders: readonly string[],
  makeSource: (path: string, text: string) => T,
): (name: string) => T | undefined {
  return (name) => {
    for (const folder of folders) {
      const path = join(folder, `${name}.tla`);
      const text = readTextIfThere(path);
      if (text !== undefined) return makeSource(path, text);
    }
    return undefined;
  };
}
