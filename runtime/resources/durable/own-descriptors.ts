/** The files that this process has open, in any thread and through any library. Only Linux lists them. */
import { fstatSync, readdirSync, readFileSync, statSync } from 'node:fs';

const descriptorsFolder = '/proc/self/fd';

export interface OwnDescriptor {
  readonly number: number;
  /** The flags with which the file was opened. */
  readonly flags: number;
  readonly holdsLock: boolean;
}

/** False on other systems, and if `/proc` is not mounted or may not be read. */
export function canListDescriptors(): boolean {
  if (process.platform !== 'linux') return false;
  try {
    return readdirSync(descriptorsFolder).length > 0;
  } catch {
    return false;
  }
}

/** A path that leads to the file which the descriptor has opened, whatever happens to its name. */
export function pathOfDescriptor(number: number): string {
  return `${descriptorsFolder}/${number}`;
}

/** The descriptors that this process has of the file at `path`. It looks at all others too, so call it seldom. */
export function descriptorsOf(path: string): readonly OwnDescriptor[] {
  const file = statSync(path, { bigint: true, throwIfNoEntry: false });
  if (file === undefined) return [];
  return readdirSync(descriptorsFolder)
    .map(Number)
    .flatMap((number) => {
      try {
        const { dev, ino } = fstatSync(number, { bigint: true });
        return dev === file.dev && ino === file.ino ? describe(number) : [];
      } catch {
        // It was closed since the listing.
        return [];
      }
    });
}

function describe(number: number): OwnDescriptor {
  // cspell:ignore fdinfo
  const description = readFileSync(`/proc/self/fdinfo/${number}`, 'utf8');
  const octalFlags = /^flags:\s*(\d+)$/mu.exec(description)?.[1] ?? '0';
  return { number, flags: parseInt(octalFlags, 8), holdsLock: /^lock:/mu.test(description) };
}
