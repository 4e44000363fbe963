import { asFunction, fieldOf } from 'mpcal-ts/runtime';
import type { ChannelOptions, Hub, PeerName, Registration, Timer } from 'mpcal-ts/runtime';
import type { Logger } from '../../shared/log.ts';
import type { BackupRow } from '../backup/format.ts';
import {
  backupMailbox,
  backupReplyMailbox,
  backupRequestSchema,
  partCharacters,
} from '../backup/messages.ts';
import type { BackupReply, BackupRequest } from '../backup/messages.ts';
import { SavedState } from '../backup/saved-state.ts';
import { receiveJson, sendJson } from '../protocol/descriptions.ts';
import { shippedName } from '../protocol/rules-names.ts';
import { countLeasedKeys, revisionOf } from '../protocol/server-variables.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';
import { inWords } from './access.ts';
import type { Rules } from './rules-guard.ts';
import type { ServerSecurity } from './security.ts';
import type { ServerStorage } from './storage.ts';

/** A backup keeps the values alive that are overwritten while it runs. At worst, that is a copy of the data. */
const mostBackups = 2;
/** The data of a backup are released when its client has been silent for this long. */
const leaseMilliseconds = 60_000;
/** The punctuation and the numbers of a row. */
const rowOverheadCharacters = 24;

const upgrade = 'upgrade raftkvs-client to 0.2.0';

interface Held {
  readonly state: SavedState;
  readonly index: number;
  lease: Timer | undefined;
}

export interface BackupSourceParts {
  readonly rules: Rules;
  readonly hub: Hub;
  readonly link: ChannelOptions;
  readonly security: ServerSecurity;
  readonly storage: ServerStorage;
  readonly variables: ServerVariables;
  readonly logger: Logger;
}

/** A server's side of backups. Values are immutable, so holding a state copies nothing and delays no write. */
export class BackupSource {
  private readonly server: number;
  private readonly parts: BackupSourceParts;
  private readonly registration: Registration;
  private readonly held = new Map<number, Held>();
  /** The clients whose reply waits for the disk. */
  private readonly pending = new Set<number>();
  /** A refused client asks again and again. */
  private lastRefused: number | undefined = undefined;

  constructor(server: number, parts: BackupSourceParts) {
    this.server = server;
    this.parts = parts;
    this.registration = receiveJson(parts.hub, backupMailbox, backupRequestSchema, (request, peer) => {
      const denial = parts.security.denial(peer, 'backup');
      if (denial !== undefined) throw denial;
      this.handle(request, peer);
    });
  }

  close(): void {
    this.registration.end();
    for (const node of this.held.keys()) this.release(node);
  }

  private handle({ action, node, from, version = 1 }: BackupRequest, peer: PeerName | undefined): void {
    if (action === 'end') this.release(node);
    else if (action === 'read') this.send(node, this.read(node, from));
    else if (!this.pending.has(node)) {
      const reply = this.begin(node, version, peer);
      if (reply.kind !== 'begun') {
        this.send(node, reply);
        return;
      }
      // A leader counts its own copy of an entry before that is synced, so a crash could still undo the state.
      this.pending.add(node);
      this.parts.storage.store.release(() => {
        this.pending.delete(node);
        this.send(node, reply);
      });
    }
  }

  private begin(node: number, version: number, peer: PeerName | undefined): BackupReply {
    const { server } = this;
    const { rules, variables, storage, logger } = this.parts;
    const cluster = storage.cluster.value as string;
    let held = this.held.get(node);
    if (held === undefined) {
      const machine = variables.sm.value;
      if (cluster === '' || asFunction(fieldOf(machine, 'sessions')).get(node) === undefined)
        return { kind: 'behind', server };
      if (this.held.size >= mostBackups) return { kind: 'busy', server };
      const taker = peer === undefined ? 'a client without credentials' : inWords(peer);
      if (version < 2 && countLeasedKeys(machine) > 0) {
        const message = `refuses a backup to ${taker}, whose version would make keys with a lease permanent: ${upgrade}`;
        if (this.lastRefused !== node) logger.warn({ event: 'backupRefused', client: peer?.name }, message);
        this.lastRefused = node;
        return { kind: 'behind', server };
      }
      const index = variables.commitIndex.value as number;
      held = { state: new SavedState(machine, version), index, lease: undefined };
      this.held.set(node, held);
      logger.info(
        { event: 'backup', index, keys: held.state.counts.keys, client: peer?.name },
        `supplies a backup at index ${index} to ${taker}`,
      );
      if (version < 2 && revisionOf(machine) !== undefined)
        logger.warn(
          { event: 'backupWithoutRevisions' },
          `that client's version saves no revisions: ${upgrade}`,
        );
    }
    this.renew(node, held);
    const editedRules = rules.name === shippedName ? undefined : rules.name;
    return { kind: 'begun', server, cluster, index: held.index, rules: editedRules, ...held.state.counts };
  }

  private read(node: number, from: number): BackupReply {
    const { server } = this;
    const held = this.held.get(node);
    if (held === undefined || from >= held.state.size) return { kind: 'unknown', server };
    this.renew(node, held);
    const pairs: BackupRow[] = [];
    for (let characters = 0; from + pairs.length < held.state.size && characters < partCharacters;) {
      const row = held.state.rowAt(from + pairs.length);
      characters +=
        rowOverheadCharacters + ('lease' in row ? row.lease.length : row[0].length + row[1].length);
      pairs.push(row);
    }
    return { kind: 'pairs', server, from, pairs };
  }

  private renew(node: number, held: Held): void {
    held.lease?.cancel();
    held.lease = this.parts.hub.environment.clock.setTimer(leaseMilliseconds, () => this.release(node));
  }

  private release(node: number): void {
    this.held.get(node)?.lease?.cancel();
    this.held.delete(node);
  }

  private send(node: number, reply: BackupReply): void {
    const { hub, security } = this.parts;
    const link: ChannelOptions = { ...this.parts.link, admits: (peer) => !security.denial(peer, 'backup') };
    if (!hub.isClosed) sendJson(hub.openRouted(backupReplyMailbox(node), link), reply);
  }
}
