import type { ChannelOptions, Hub, Registration } from 'mpcal-ts/runtime';
import { showDuration } from '../../shared/duration.ts';
import { pause } from '../../shared/pause.ts';
import { RaftkvsError } from '../errors.ts';
import { receiveJson, sendJson } from '../protocol/descriptions.ts';
import { BackupEncoder, latestVersion } from './format.ts';
import { backupMailbox, backupReplyMailbox, backupReplySchema, longestReplyBytes } from './messages.ts';
import type { BackupReply, BackupRequest } from './messages.ts';

/** The progress of a backup, as `onProgress` receives it. */
export interface BackupProgress {
  /** The pairs written so far, and the number that the backup will have. */
  readonly keys: number;
  readonly totalKeys: number;
  readonly bytes: number;
}

/** The options of `client.backup`. */
export interface BackupOptions {
  /** Called at the start, and then after about every 256 KB. */
  readonly onProgress?: ((progress: BackupProgress) => void) | undefined;
  /** Abandons the backup, which then rejects with the signal's reason and leaves no file. */
  readonly signal?: AbortSignal | undefined;
}

/** Describes the file that `client.backup` has written. */
export interface BackupSummary {
  /** The name of the cluster, and the log index of the state that the file holds. */
  readonly cluster: string;
  readonly index: number;
  readonly keys: number;
  /** The revision of that state, and the number of its leases. Both are absent if the store has no revisions. */
  readonly revision?: number | undefined;
  readonly leases?: number | undefined;
  /** The size of the file. */
  readonly bytes: number;
  /** The checksum in the file's last line. It covers all other lines. */
  readonly sha256: string;
}

/** A server that can supply a backup. */
export interface Supplier {
  readonly id: number;
  readonly mailboxAddr: string;
  readonly isLeader: boolean;
}

export interface TransferParts {
  readonly hub: Hub;
  readonly link: ChannelOptions;
  /** A guest that has opened its session since the backup began. */
  readonly node: number;
  readonly suppliers: () => readonly Supplier[];
  /** True if a running member is of a release without backups. */
  readonly hasOldMember: () => boolean;
  /** The longest wait for a server, or for one part. */
  readonly patienceMilliseconds: number;
  readonly signal: AbortSignal;
}

/** A follower applies the session at the next heartbeat. After this time, the leader may supply the backup instead. */
const followersFirstMilliseconds = 1_000;
const pollMilliseconds = 20;
const beginTimeoutMilliseconds = 500;
/** Long enough for a part on a slow link, which a second copy would clog. */
const resendMilliseconds = 5_000;

type Reply<Kind> = BackupReply & { readonly kind: Kind };

/** A client's side of one backup. It holds one part in memory at a time. */
export class BackupTransfer {
  private readonly parts: TransferParts;
  private readonly registration: Registration;
  /** The servers that may hold data for this backup. */
  private readonly asked = new Map<number, Supplier>();
  private onReply: ((reply: BackupReply) => void) | undefined = undefined;

  constructor(parts: TransferParts) {
    const mailbox = backupReplyMailbox(parts.node);
    this.parts = parts;
    const receive = (reply: BackupReply): void => this.onReply?.(reply);
    this.registration = receiveJson(parts.hub, mailbox, backupReplySchema, receive, longestReplyBytes);
  }

  /** Passes the bytes of the file to `append`. Call it once. */
  async run(
    append: (bytes: Uint8Array) => Promise<void>,
    onProgress: BackupOptions['onProgress'],
  ): Promise<BackupSummary> {
    try {
      const [supplier, begun] = await this.begin();
      const encoder = new BackupEncoder();
      const { cluster, index, keys, revision, leases = 0 } = begun;
      let rows = 0;
      let bytes = 0;
      let part = encoder.header(begun);
      for (;;) {
        await append(part);
        bytes += part.length;
        onProgress?.({ keys: Math.max(0, rows - leases), totalKeys: keys, bytes });
        if (rows >= leases + keys) break;
        const { pairs } = await this.read(supplier, rows);
        rows += pairs.length;
        part = encoder.rows(pairs);
      }
      this.parts.signal.throwIfAborted();
      const { sha256, bytes: last } = encoder.end();
      await append(last);
      const revised = revision === undefined ? {} : { revision, leases };
      return { cluster, index, keys, ...revised, bytes: bytes + last.length, sha256 };
    } finally {
      for (const supplier of this.asked.values()) this.send(supplier, 'end', 0);
      this.registration.end();
    }
  }

  private async begin(): Promise<readonly [Supplier, Reply<'begun'>]> {
    const { hub, suppliers, hasOldMember, patienceMilliseconds, signal } = this.parts;
    const start = this.now();
    let isBusy = false;
    do {
      const all = suppliers();
      const followers = all.filter(({ isLeader }) => !isLeader);
      const isEarly = this.now() < start + followersFirstMilliseconds;
      if (all.length === 0 && !isEarly && hasOldMember())
        throw new RaftkvsError(
          'RAFTKVS_BAD_REQUEST',
          'the running servers are too old to supply a backup: upgrade one',
        );
      for (const supplier of isEarly && followers.length > 0 ? followers : all) {
        this.asked.set(supplier.id, supplier);
        const reply = await this.ask(supplier, 'begin', 0, beginTimeoutMilliseconds);
        if (reply?.kind === 'begun') return [supplier, reply];
        isBusy ||= reply?.kind === 'busy';
      }
      await pause(hub.environment.clock, pollMilliseconds, signal);
    } while (this.now() < start + patienceMilliseconds);
    throw isBusy
      ? new RaftkvsError('RAFTKVS_BUSY', 'the servers are busy with other backups. Try again later')
      : new RaftkvsError(
          'RAFTKVS_NO_ANSWER',
          `no server began the backup in ${showDuration(patienceMilliseconds)}`,
        );
  }

  private async read(supplier: Supplier, from: number): Promise<Reply<'pairs'>> {
    const end = this.now() + this.parts.patienceMilliseconds;
    let reply: BackupReply | undefined;
    while (reply === undefined && this.now() < end)
      reply = await this.ask(supplier, 'read', from, Math.min(resendMilliseconds, end - this.now()));
    if (reply?.kind === 'pairs') return reply;
    const cause = reply === undefined ? 'stopped answering' : 'restarted, or dropped the backup as idle,';
    const message = `server ${supplier.id} ${cause} after ${from} pairs. No file was written; try again`;
    throw new RaftkvsError('RAFTKVS_NO_ANSWER', message);
  }

  /** Resolves to undefined if there is no reply in time. Ignores late replies to earlier requests. */
  private async ask(
    supplier: Supplier,
    action: 'begin' | 'read',
    from: number,
    milliseconds: number,
  ): Promise<BackupReply | undefined> {
    const { hub, signal } = this.parts;
    let answer: BackupReply | undefined;
    await pause(hub.environment.clock, milliseconds, signal, (finish) => {
      this.onReply = (reply) => {
        const fits =
          reply.kind === 'pairs' ? reply.from === from : action === 'begin' || reply.kind === 'unknown';
        if (reply.server !== supplier.id || !fits) return;
        answer = reply;
        finish();
      };
      this.send(supplier, action, from);
    });
    return answer;
  }

  private send({ mailboxAddr }: Supplier, action: BackupRequest['action'], from: number): void {
    const { hub, link, node } = this.parts;
    if (!hub.isClosed)
      sendJson(hub.openRelaxed(mailboxAddr, backupMailbox, link), {
        action,
        node,
        from,
        version: latestVersion,
      });
  }

  private now(): number {
    return this.parts.hub.environment.clock.nowMilliseconds();
  }
}
