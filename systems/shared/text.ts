/** Helpers for error messages. */

export { nearestWord } from '../../runtime/option-faults.ts';

/** Formats a value for a message, truncated to fit on one line. */
export function showValue(value: unknown): string {
  // JSON has no NaN and no infinity, which YAML has.
  const text = typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? String(value));
  return text.length <= 80 ? text : `${text.slice(0, 77)}...`;
}

/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns an error's code, such as Node's `EADDRINUSE` or one of ours, if it has one. */
export function codeOf(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null || !('code' in error)) return undefined;
  return typeof error.code === 'string' ? error.code : undefined;
}

/** True if the error comes from a disk that is full, has failed, or has lost the data directory. */
export function isStorageFailure(error: unknown): boolean {
  if (codeOf(error)?.startsWith('STORAGE_') === true) return true;
  return error instanceof Error && isStorageFailure(error.cause);
}
