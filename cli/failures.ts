/** A problem that the user can fix, such as an unreadable file. It is reported without a stack trace. */
export class InputProblem extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'InputProblem';
  }
}

/** An invalid command line. */
export class UsageError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'UsageError';
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file or folder',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EROFS: 'the file system is read-only',
  ENOTDIR: 'part of the path is a file, not a folder',
  EISDIR: 'it is a folder',
  EEXIST: 'part of the path is a file, not a folder',
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is used up',
  ELOOP: 'its symbolic links form a loop',
  ENAMETOOLONG: 'the name is too long',
};

/**
 * Describes an error in plain words. The operating system's own message names the system call and the file, which may
 * be a temporary one.
 */
export function causeOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const code = 'code' in error && 'syscall' in error ? String(error.code) : '';
  return reasons[code] ?? error.message;
}

/** Hides the password of a URL or a connection string that a message repeats, even if that is malformed. */
export function withoutPasswords(text: string): string {
  return text
    .replace(/(:\/+[^\s:]*|^[^\s:]+(?!:[/\s])):.*@/su, '$1:***@')
    .replace(/(password\s*=).*/isu, '$1***');
}
