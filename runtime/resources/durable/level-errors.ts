import { reasonOf } from '../../kernel/errors.ts';
import { ResourceError } from '../errors.ts';

/** Advice for recovering from lost data. */
const wayBack =
  'restore the directory from a copy, or, if other processes hold the same data, move it away and start again without it';

/** @param damage Names the file and the cause. */
export function corruptDatabase(directory: string, damage: Error): ResourceError {
  return new ResourceError(
    'STORAGE_CORRUPT',
    `the database in ${directory} is corrupt: ${damage.message}; ${wayBack}`,
    { cause: damage },
  );
}

export function lockedDatabase(directory: string, reason: string, cause: unknown): ResourceError {
  return new ResourceError(
    'STORAGE_LOCKED',
    `the database in ${directory} is in use by another process (${reason}); stop that process, or choose another data directory`,
    { cause },
  );
}

/** The `level` package puts LevelDB's own error in `cause`. */
export function databaseFailure(
  directory: string,
  attempted: 'opened' | 'read',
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
