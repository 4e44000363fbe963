import { roles } from '../config/roles.ts';
import type { Role } from '../config/roles.ts';
import { RaftkvsError } from '../errors.ts';
import { commandsByType } from './request-kinds.ts';

/** An operation is the `type` of a command, or `open`, which opens the session that every client needs. */
function roleNeeded(operation: string): Role {
  return operation === 'open' ? 'read' : (commandsByType.get(operation)?.role ?? 'admin');
}

export function permits(role: Role | undefined, operation: string): boolean {
  return role !== undefined && roles.indexOf(role) >= roles.indexOf(roleNeeded(operation));
}

/** The commands that users do not know by their names. */
const operationsInWords: ReadonlyMap<string, string> = new Map([
  ['server', 'a change of membership'],
  ['batch', 'a write, a lease or a lock'],
  ['query', 'a read'],
]);

/** @param caller Such as `the token "backups"`. */
export function forbidden(caller: string, role: Role | undefined, operation: string): RaftkvsError {
  const what = operationsInWords.get(operation) ?? operation;
  const has = role === undefined ? 'has none' : `has the role ${role}`;
  return new RaftkvsError(
    'RAFTKVS_FORBIDDEN',
    `${what} needs the role ${roleNeeded(operation)}, but ${caller} ${has}. The servers' access section sets it`,
  );
}
