import { randomUUID } from 'node:crypto';
import { open, statfs, unlink } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';

/** Each file has a descriptor, and its response keeps one slice in memory. */
const mostFiles = 256;
const mostBytes = 4 * 1024 ** 3;

/** A full disk stops the server, and a response may grow when it is translated to JSON. */
const shareOfFreeSpace = 1 / 8;

export interface SpoolFile {
  readonly handle: FileHandle;
  /** Frees the file. It never rejects. */
  close(): Promise<void>;
}

/** The disk space for responses that their clients take slowly. Its files have no names, so a crash leaves no data behind. */
export class Spool {
  /** Reports that a file could not be used. */
  readonly onFailure: (error: unknown) => void;
  private readonly directory: string;
  private files = 0;
  private usedBytes = 0;

  constructor(directory: string, onFailure: (error: unknown) => void) {
    this.directory = directory;
    this.onFailure = onFailure;
  }

  get isEmpty(): boolean {
    return this.files === 0;
  }

  /** Creates a file for a response of about this size. Resolves to undefined if there is no space for it. */
  async create(bytes: number): Promise<SpoolFile | undefined> {
    const { bavail, bsize } = await statfs(this.directory);
    const limitBytes = Math.min(mostBytes, bavail * bsize * shareOfFreeSpace);
    if (this.files >= mostFiles || this.usedBytes + bytes > limitBytes) return undefined;
    this.files += 1;
    this.usedBytes += bytes;
    let handle: FileHandle | undefined;
    const close = async (): Promise<void> => {
      await handle?.close().catch(this.onFailure);
      this.files -= 1;
      this.usedBytes -= bytes;
    };
    try {
      const path = join(this.directory, `.response-${randomUUID()}`);
      handle = await open(path, 'ax+', 0o600);
      await unlink(path);
      return { handle, close };
    } catch (error) {
      await close();
      throw error;
    }
  }
}
