import { Buffer } from 'node:buffer';
import {
  closeSync,
  existsSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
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
 * A file that is being written. Readers see either the old content or the new one, and a failure keeps the old.
 * Symbolic links are followed, and missing folders are created. A pipe or a device is written directly. The methods
 * throw the system's errors.
 */
export class OutputFile {
  /** Undefined if the file is written directly. */
  readonly #renaming: { readonly from: string; readonly to: string } | undefined;
  #descriptor: number | undefined;

  constructor(path: string) {
    if (isStream(path)) {
      this.#descriptor = openSync(path, 'a');
      return;
    }
    const to = linkTarget(path);
    mkdirSync(dirname(to), { recursive: true });
    this.#renaming = { from: temporaryIn(dirname(to)), to };
    this.#descriptor = openSync(this.#renaming.from, 'w', statSync(to, { throwIfNoEntry: false })?.mode);
  }

  write(content: string | Uint8Array): void {
    writeFileSync(this.#descriptor as number, content);
  }

  /** Waits until the content would survive a power failure. */
  sync(): void {
    if (this.#renaming !== undefined) fsyncSync(this.#descriptor as number);
  }

  /** Replaces the old content. */
  commit(): void {
    this.#close();
    if (this.#renaming !== undefined) renameSync(this.#renaming.from, this.#renaming.to);
  }

  /** Cleans up. Call it whether or not the content was committed. */
  end(): void {
    this.#close();
    if (this.#renaming !== undefined) removeIfPossible(this.#renaming.from);
  }

  #close(): void {
    const descriptor = this.#descriptor;
    this.#descriptor = undefined;
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** True for a pipe or a device. `/dev/stdout` counts even if the shell has redirected it to a file. */
export function isStream(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined || stats.isDirectory()) return false;
  return !stats.isFile() || /^\/dev\/(?:stdout$|stderr$|fd\/)/.test(path);
}

/** Follows symbolic links, even to a file that does not exist yet. `isStream` has already thrown if they form a loop. */
function linkTarget(path: string): string {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
  return linkTarget(resolve(realpathSync(dirname(path)), readlinkSync(path)));
}

function temporaryIn(folder: string): string {
  return join(folder, `.mpcal-ts.${process.pid}.tmp`);
}

/**
 * Tests whether an `OutputFile` could be written, so that a long run does not fail at its end. Leaves nothing behind.
 * Throws the system's errors.
 */
export function probeOutput(path: string): void {
  if (isStream(path)) return;
  if (isFolder(path)) throw new Error('it is a folder');
  let folder = dirname(linkTarget(path));
  while (!existsSync(folder) && dirname(folder) !== folder) folder = dirname(folder);
  try {
    writeFileSync(temporaryIn(folder), 'probe');
  } finally {
    removeIfPossible(temporaryIn(folder));
  }
}

/** Throws InputProblem if `writeAtomically` would fail, or would replace a spec or a configuration. */
export function refuseOutput(path: string, shown: string): void {
  if (/\.(?:tla|cfg)$/.test(path) && existsSync(path))
    throw new InputProblem(`will not overwrite ${shown}. Choose another name.`);
  writing(shown, () => probeOutput(path));
}

/** Runs an action that writes a file, and turns its errors into InputProblem. */
export function writing<T>(shown: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (error instanceof InputProblem) throw error;
    throw new InputProblem(`cannot write ${shown}: ${causeOf(error)}`, { cause: error });
  }
}

/** Writes an `OutputFile`. `check` can still keep the old content by throwing. Throws InputProblem. */
export function writeAtomically(path: string, content: string | Uint8Array, check?: () => void): void {
  writing(path, () => {
    const file = new OutputFile(path);
    try {
      file.write(content);
      check?.();
      file.commit();
    } finally {
      file.end();
    }
  });
}

/**
 * Replaces a file in its original encoding. Throws InputProblem if the file is read-only or has changed since it was
 * read.
 */
export function rewrite({ path, bytes, encoding }: ReadText, text: string): void {
  const { mode } = writing(path, () => statSync(path));
  if ((mode & 0o222) === 0) throw new InputProblem(`cannot write ${path}: the file is read-only`);
  writeAtomically(path, encodeText(text, encoding), () => {
    if (!readFileSync(path).equals(bytes))
      throw new InputProblem(`${path} has changed since it was read, so it was not written. Try again.`);
  });
}

/** True if the file is missing, empty, or begins with `mark`. Throws the system's errors. */
export function isAbsentOrMarked(path: string, mark: string): boolean {
  if (isStream(path) || !existsSync(path)) return true;
  const start = Buffer.alloc(mark.length);
  const descriptor = openSync(path, 'r');
  try {
    return readSync(descriptor, start) === 0 || start.toString() === mark;
  } finally {
    closeSync(descriptor);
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
