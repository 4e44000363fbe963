import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Storage } from '../../kernel/environment.ts';

/** A database has a file for each megabyte. Asynchronous calls for all of them would queue in front of its writes. */
const filesPerTurn = 200;

/** Undefined for a storage that has no directory. */
export function directoryOf(storage: Storage): string | undefined {
  return 'directory' in storage && typeof storage.directory === 'string' ? storage.directory : undefined;
}

/** The total size of the files in a directory, which may change meanwhile. */
export async function directoryBytes(directory: string): Promise<number> {
  let bytes = 0;
  for (const [position, name] of readdirSync(directory).entries()) {
    bytes += statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0;
    if ((position + 1) % filesPerTurn === 0) await setImmediate();
  }
  return bytes;
}
