/** The kinds of request. Roles, the quota and the encoding read this table, and each command and HTTP route names its entry. */
import { asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import type { Role } from '../config/roles.ts';

/** One `type` of the spec's requests. */
export interface RequestKind {
  /** The `type` of its request in the spec. Default: its name. */
  readonly type?: string;
  readonly role: Role;
  /** The fields that the request has besides `key` and `value`. */
  readonly fields?: readonly ('expected' | 'from' | 'limit' | 'server' | 'ops' | 'end' | 'start')[];
  /** Undefined for a read. A command that `stores` needs room. It and one that `removes` take an idempotency key. */
  readonly effect?: 'stores' | 'removes' | 'reconfigures' | 'operates';
  /** False if a logged request would leave its key, which has the value `before`, as it is. Default: true. */
  applies?(request: Value, before: Value | undefined): boolean;
}

const changeOfMembers = {
  role: 'admin',
  type: 'server',
  fields: ['server'],
  effect: 'reconfigures',
} as const;

const table = {
  get: { role: 'read' },
  put: { role: 'write', effect: 'stores' },
  delete: { role: 'write', effect: 'removes' },
  cas: {
    role: 'write',
    fields: ['expected'],
    effect: 'stores',
    applies: (request, before) => asTuple(fieldOf(request, 'expected')).at(0) === before,
  },
  list: { role: 'read', fields: ['from', 'limit'] },
  leases: { role: 'read', type: 'query', fields: ['ops'] },
  revoke: { role: 'write', type: 'batch', fields: ['ops'], effect: 'operates' },
  status: { role: 'read' },
  backup: { role: 'admin' },
  'add-server': changeOfMembers,
  'remove-server': changeOfMembers,
} satisfies Record<string, RequestKind>;

export type CommandName = keyof typeof table;

export const requestKinds: Readonly<Record<CommandName, RequestKind>> = table;

/** The commands by the `type` of their requests. */
export const commandsByType: ReadonlyMap<Value, RequestKind> = new Map<Value, RequestKind>([
  ...Object.entries(requestKinds).map(([name, entry]) => [entry.type ?? name, entry] as const),
  ['watch', { role: 'read', fields: ['end', 'start'] }],
]);

export function changesData({ effect }: RequestKind): boolean {
  return effect === 'stores' || effect === 'removes';
}
