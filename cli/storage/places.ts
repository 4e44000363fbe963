import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { causeOf } from '../failures.ts';

export function isDatabaseUrl(text: string): boolean {
  return /^(postgres(ql)?:\/\/|socket:)/.test(text);
}

/** Throws unless `path` is a data directory, which may be damaged. */
export function requireDataDirectory(path: string, shown: string): void {
  let names: string[];
  try {
    names = readdirSync(path);
  } catch (cause) {
    const isFile = (cause as NodeJS.ErrnoException).code === 'ENOTDIR';
    throw new Error(
      `${shown} cannot be read: ${isFile ? 'it is a file, not a data directory' : causeOf(cause)}`,
      { cause },
    );
  }
  // With any of these, a missing file is damage.
  if (names.some((name) => /^(CURRENT|MANIFEST-\d+|\d{6,}\.(log|ldb))$/.test(name))) return;
  const inside = names.filter((name) => existsSync(join(path, name, 'CURRENT'))).sort();
  const choice = inside.slice(0, 5).map((name) => join(shown, name));
  const remedy =
    inside.length > 0 ? `Try ${choice.join(' or ')}.` : 'Name the directory that was given to openNode.';
  throw new Error(`${shown} is not a data directory. ${remedy}`);
}
