import { newTlsTransport } from 'mpcal-ts/runtime';
import type { HubOptions, TlsOptions, TlsTransport } from 'mpcal-ts/runtime';
import { codeOf, messageOf } from '../shared/text.ts';
import { RaftkvsError } from './errors.ts';

/** The cause and remedy for each error code. Each completes a sentence that starts with the address or path. */
const explanations: Readonly<Record<string, string>> = {
  EADDRINUSE: 'is in use by another process: stop that process, or configure another address',
  ADDRESS_IN_USE: 'is in use by another process: stop that process, or configure another address',
  EADDRNOTAVAIL: 'is not an address of this machine: configure one that is',
  ADDRESS_NOT_AVAILABLE: 'is not an address of this machine: configure one that is',
  EACCES: 'may not be used by this user: grant the permission, or configure another one',
  ADDRESS_FORBIDDEN: 'may not be used by this user: configure a port above 1023, or grant the permission',
  ENOTFOUND: 'has a host name that cannot be resolved: correct the name, or configure an address',
  EROFS: 'is on a read-only file system: configure a writable directory',
  ENOTDIR: 'has a file where a directory is needed: configure another path',
  ENOSPC: 'is on a full disk: make room, or configure another path',
};

/** Throws RAFTKVS_CANNOT_START if the credentials are unusable. Returns undefined in a simulation. */
export function openTls(
  environment: HubOptions['environment'],
  options: TlsOptions,
): TlsTransport | undefined {
  try {
    return newTlsTransport(options, environment);
  } catch (cause) {
    throw new RaftkvsError('RAFTKVS_CANNOT_START', messageOf(cause), { cause });
  }
}

/** Wraps a start-up error with its cause and remedy. `subject` names the unusable address or path. */
export function startFailure(error: unknown, subject: string): RaftkvsError {
  if (error instanceof RaftkvsError) return error;
  const code = codeOf(error) ?? '';
  // Storage errors already state the cause and remedy.
  if (code.startsWith('STORAGE_'))
    return new RaftkvsError('RAFTKVS_CANNOT_START', messageOf(error), { cause: error });
  const explanation = explanations[code];
  const message = explanation === undefined ? `${subject}: ${messageOf(error)}` : `${subject} ${explanation}`;
  return new RaftkvsError('RAFTKVS_CANNOT_START', message, { cause: error });
}
