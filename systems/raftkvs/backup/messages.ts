import { makeTuple } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import { z } from 'zod';
import { requestLimitBytes } from '../protocol/requests.ts';
import { leaseSchema } from './format.ts';

/**
 * The messages by which a client fetches a backup. They change no state of the protocol, so they are not in the spec.
 *
 * The client first opens a session as a new guest, `node`. That entry follows every write that was acknowledged before.
 * So any state that has the session has those writes too, and any server may supply it.
 */

/** `begin` holds the server's current data, `read` fetches them from position `from` on, and `end` releases them. */
export const backupRequestSchema = z.object({
  action: z.enum(['begin', 'read', 'end']),
  node: z.int().positive(),
  from: z.int().nonnegative(),
  /** The latest version of the file that the client can write. Earlier clients know only 1. */
  version: z.int().optional(),
});

export type BackupRequest = z.infer<typeof backupRequestSchema>;

const server = z.int();

export const backupReplySchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('begun'),
    server,
    cluster: z.string(),
    index: z.int(),
    keys: z.int(),
    level: z.int().optional(),
    revision: z.int().optional(),
    leases: z.int().optional(),
    rules: z.string().optional(),
  }),
  z.object({
    kind: z.literal('pairs'),
    server,
    from: z.int(),
    /** The rows of the file: first the leases, if `begun` has announced any. */
    pairs: z
      .array(z.union([z.tuple([z.string(), z.string()], z.union([z.int(), z.string()])), leaseSchema]))
      .min(1),
  }),
  /** The server lacks the session or a format for this client, serves other backups, or does not hold data for this one. */
  z.object({ kind: z.enum(['behind', 'busy', 'unknown']), server }),
]);

export type BackupReply = z.infer<typeof backupReplySchema>;

/** A reply ends with the pair that reaches this size. Small replies keep the server's pauses short. */
export const partCharacters = 256 * 1024;

/** JSON takes up to six bytes for a character. */
export const longestReplyBytes = 6 * (partCharacters + requestLimitBytes) + 1024;

export const backupMailbox: Value = 'backups';

export function backupReplyMailbox(node: number): Value {
  return makeTuple('backup', node);
}
