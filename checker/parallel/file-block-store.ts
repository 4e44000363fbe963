import { randomUUID } from 'node:crypto';
import { closeSync, mkdirSync, openSync, readSync, unlinkSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { CheckerError } from '../errors.ts';
import type { BlockStore } from '../search/index.ts';

/** States could not be spilled, because the disk is full or not writable. */
export class BlockStoreFailure extends CheckerError {
  constructor(path: string, cause: unknown) {
    super(
      'SPILL_FAILED',
      `waiting states cannot be kept in ${path}: ${cause instanceof Error ? cause.message : String(cause)}`,
      {
        cause,
      },
    );
  }
}

/** A block takes whole pages, so that any freed page fits any later block. */
const PAGE_BYTES = 1 << 13;

interface StoredBlock {
  readonly pages: readonly number[];
  readonly length: number;
}

/**
 * Stores blocks in one file and reuses freed space. The file is unlinked at once if the system allows it, so nothing is
 * left behind.
 */
export class FileBlockStore implements BlockStore {
  readonly #path: string;
  readonly #file: number;
  readonly #blocks = new Map<number, StoredBlock>();
  readonly #freePages: number[] = [];
  #pageCount = 0;
  #last = 0;

  /** @throws BlockStoreFailure */
  constructor(directory: string, name: string) {
    this.#path = join(directory, `${name}-${randomUUID()}.states`);
    try {
      mkdirSync(directory, { recursive: true });
      this.#file = openSync(this.#path, 'wx+');
    } catch (error) {
      throw new BlockStoreFailure(this.#path, error);
    }
    try {
      unlinkSync(this.#path);
    } catch {
      // Some systems cannot unlink an open file. It then stays in the temporary folder.
    }
  }

  /** True if a block of this length would not make the file longer. */
  canReuse(length: number): boolean {
    return length <= this.#freePages.length * PAGE_BYTES;
  }

  /** @throws BlockStoreFailure */
  write(bytes: Uint8Array): number {
    const length = bytes.byteLength;
    const pages = Array.from(
      { length: Math.ceil(length / PAGE_BYTES) },
      () => this.#freePages.pop() ?? this.#pageCount++,
    );
    this.#transfer(writeSync, bytes, pages);
    this.#blocks.set(++this.#last, { pages, length });
    return this.#last;
  }

  /** @throws BlockStoreFailure */
  take(handle: number): Uint8Array {
    const block = this.#blocks.get(handle);
    if (block === undefined) throw new Error(`there is no block ${handle}`);
    const bytes = new Uint8Array(block.length);
    this.#transfer(readSync, bytes, block.pages);
    this.#blocks.delete(handle);
    for (const page of block.pages.toReversed()) this.#freePages.push(page);
    return bytes;
  }

  close(): void {
    closeSync(this.#file);
  }

  #transfer(
    move: (file: number, bytes: Uint8Array, start: number, length: number, position: number) => number,
    bytes: Uint8Array,
    pages: readonly number[],
  ): void {
    try {
      for (let done = 0; done < bytes.byteLength;) {
        const inPage = done % PAGE_BYTES;
        const position = (pages[Math.floor(done / PAGE_BYTES)] as number) * PAGE_BYTES + inPage;
        const count = move(
          this.#file,
          bytes,
          done,
          Math.min(PAGE_BYTES - inPage, bytes.byteLength - done),
          position,
        );
        if (count === 0) throw new Error('the file was cut off');
        done += count;
      }
    } catch (error) {
      throw new BlockStoreFailure(this.#path, error);
    }
  }
}
