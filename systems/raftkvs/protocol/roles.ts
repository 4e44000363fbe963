import { commandsByType } from '../commands.ts';
import { RaftkvsError } from '../errors.ts';

/** Each role includes those before it. */
export const roles = ['read', 'write', 'admin'] as const;

export type Role = (typeof roles)[number];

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

/** Every message needs this several times. An authority has signed each name, so there are few. */
const parsedNames = new Map<string, { readonly kind: string | undefined; readonly id: number }>();

/** The id in a certificate's name such as `server-2` or `client-1`. Undefined for any other name. */
export function idInName(kind: 'server' | 'client', name: string): number | undefined {
  let parsed = parsedNames.get(name);
  if (parsed === undefined) {
    const [, word, digits] = /^(server|client)-([1-9]\d{0,8})$/u.exec(name) ?? [];
    parsed = { kind: word, id: Number(digits) };
    parsedNames.set(name, parsed);
  }
  return parsed.kind === kind ? parsed.id : undefined;
}
