import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { reasonOf } from '../../kernel/errors.ts';
import { ResourceError } from '../errors.ts';
import { Damage } from './leveldb/damage.ts';

/** Advice for recovering from lost data. */
const wayBack =
  'move the directory away, and restore it from a copy, or, if other processes hold the same data, start again without it';

/** @param damage Names the file and the cause. */
export function corruptDatabase(directory: string, damage: Error): ResourceError {
  return new ResourceError(
    'STORAGE_CORRUPT',
    `the database in ${directory} is corrupt: ${damage.message}; ${wayBack}`,
    { cause: damage },
  );
}

function lockedDatabase(directory: string, reason: string, cause: unknown): ResourceError {
  return new ResourceError(
    'STORAGE_LOCKED',
    `the database in ${directory} is in use by another process (${reason}); stop that process, or choose another data directory`,
    { cause },
  );
}

/** The `level` package puts LevelDB's own error in `cause`. */
export function databaseFailure(
  directory: string,
  attempted: 'opened' | 'read' | 'compacted',
  error: unknown,
): ResourceError {
  if (error instanceof ResourceError) return error;
  const inner = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  const code = inner instanceof Error && 'code' in inner ? inner.code : undefined;
  const reason = reasonOf(inner);
  if (code === 'LEVEL_LOCKED') return lockedDatabase(directory, reason, error);
  // LevelDB reports a missing file as an I/O error, even though the disk and permissions are fine.
  if (code === 'LEVEL_CORRUPTION' || /no such file/i.test(reason)) {
    return corruptDatabase(directory, inner instanceof Error ? inner : new Error(reason));
  }
  return new ResourceError(
    'STORAGE_UNUSABLE',
    `the database in ${directory} cannot be ${attempted}: ${reason}`,
    { cause: error },
  );
}

/** Reads the files. Another process's writes can look like damage, so it counts only if the files stay unchanged. */
export async function readSteadily<T>(directory: string, read: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    const before = await stateOfFiles(directory);
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof Damage)) throw databaseFailure(directory, 'read', error);
      await setTimeout(20);
      if (before === (await stateOfFiles(directory))) throw corruptDatabase(directory, error);
      if (attempt === 5) throw lockedDatabase(directory, 'its files change', error);
    }
  }
}

async function stateOfFiles(directory: string): Promise<string> {
  const states: string[] = [];
  for (const name of (await readdir(directory)).sort()) {
    const state = await stat(join(directory, name)).catch(() => undefined);
    states.push(`${name} ${state?.size} ${state?.mtimeMs}`);
  }
  return states.join('\n');
}
