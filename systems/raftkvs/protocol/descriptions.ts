import { makeTuple } from 'mpcal-ts/runtime';
import type { Hub, OutgoingChannel, PeerIdentity, Registration, Value } from 'mpcal-ts/runtime';
import { z } from 'zod';
import { parseAddress } from '../../shared/address.ts';
import { roles } from '../config/roles.ts';

/**
 * The messages by which a process finds out which server listens at an address. The spec knows only ids, so these use
 * mailboxes of their own. They are JSON, and readers ignore unknown fields.
 */

/** Announced by servers that describe themselves, and that accept requests with the name of a cluster. */
export const descriptionFeature = 'raftkvs/3';

const address = z.string().refine((text) => text.length <= 300 && parseAddress(text) !== undefined);
const id = z.int().positive();

/** Node `node` asks the server at `address`. */
export const inquirySchema = z.object({ node: id, address });

export type Inquiry = z.infer<typeof inquirySchema>;

/** The part of a server's status that a client can ask for. */
const progressSchema = z.object({
  version: z.string().max(100).optional(),
  module: z.string().max(100).optional(),
  rules: z.string().max(100).optional(),
  /** A leader that can commit nothing says `candidate`, so that clients of every release report the outage. */
  role: z.enum(['follower', 'candidate', 'leader']),
  isLearner: z.boolean(),
  term: z.int(),
  commitIndex: z.int(),
  keys: z.int(),
  /** That of the applied state. Absent until the store has revisions. */
  revision: z.int().optional(),
  followers: z.array(z.object({ id, isReachable: z.boolean(), lagEntries: z.int() })).max(1_000),
});

const descriptionSchema = z.object({
  id,
  incarnation: z.string(),
  /** Empty until the cluster has committed its name. */
  cluster: z.string(),
  hasLeader: z.boolean(),
  /** The role that the server gives the inquirer. */
  access: z.enum(roles).optional(),
  /** The log index of the membership. */
  index: z.int(),
  /** The last entry in the server's log that accepted a directory for its id, or 0. Absent while its directory is a learner's. */
  acceptanceIndex: z.int().optional(),
  members: z.array(z.object({ id, mailboxAddr: address, monitorAddr: address })).max(1_000),
  /** The ids that the membership has removed. Releases up to 0.3.0 omit this field and the next four. */
  removed: z.array(id).max(1_000).optional(),
  /** The servers whose votes this one needs in a recovery. */
  electorate: z.array(id).max(1_000).optional(),
  logEnd: z.object({ term: z.int(), index: z.int() }).optional(),
  /** True if the server is no member as far as it knows, and does not stand for election. */
  isRetired: z.boolean().optional(),
  /** The committed acceptances, if they rule out the earlier directories of those servers. */
  accepted: z
    .array(z.object({ id, name: z.string(), index: z.int() }))
    .max(1_000)
    .optional(),
  /** The URL of the server's etcd API, if it has one. */
  etcdUrl: z.string().max(400).optional(),
  /** A server that reports this also supplies backups. */
  progress: progressSchema.optional(),
});

/** A server's account of itself and its cluster. */
export type Description = z.infer<typeof descriptionSchema>;

/** True if the server leads in `term`, but can commit nothing. Unlike a real candidate, it lists followers. */
export function isStalledLeader({ progress }: Description, term: number): boolean {
  return progress?.term === term && progress.role === 'candidate' && progress.followers.length > 0;
}

/** The reply repeats the address of the inquiry, which the server itself may not know. */
export const replySchema = z.object({ address, description: descriptionSchema });

export const inquiryMailbox: Value = 'inquiries';

export function replyMailbox(node: number): Value {
  return makeTuple('descriptions', node);
}

export function sendJson(channel: OutgoingChannel, message: object): void {
  const payload = Buffer.from(JSON.stringify(message));
  channel.reserve(payload.length);
  channel.send(payload);
}

/** Passes each message for `mailbox` to `receive`. The hub counts and reports those that do not fit `schema`. */
export function receiveJson<Message>(
  hub: Hub,
  mailbox: Value,
  schema: z.ZodType<Message>,
  receive: (message: Message, peer: PeerIdentity | undefined) => void,
  longestMessageBytes = 1024 * 1024,
): Registration {
  return hub.register(mailbox, {
    capacityMessages: 1,
    capacityBytes: longestMessageBytes,
    accept: (payload, origin, peer) => {
      if (origin !== undefined || payload.length > longestMessageBytes) return 'invalid';
      const { success, data } = schema.safeParse(JSON.parse(new TextDecoder().decode(payload)));
      if (success) receive(data, peer);
      return success ? 'taken' : 'invalid';
    },
  });
}
