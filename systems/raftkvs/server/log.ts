import { fieldOf } from 'mpcal-ts/runtime';
import type { NetworkCounters, TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import { showDuration } from '../../shared/duration.ts';
import type { Logger } from '../../shared/log.ts';
import { showSize } from '../../shared/size.ts';
import { codeOf, messageOf } from '../../shared/text.ts';
import { serversOf, votersOf } from '../protocol/members.ts';
import { lastIndexOf, nil } from '../protocol/server-variables.ts';
import type { FollowerStatus } from './status.ts';
import type { ServerStorage } from './storage.ts';

const restoredTwice =
  'Each --restore makes a new cluster: if several servers were restored, keep one, and restart the others with an empty dataDir';

/** Disconnects that are normal during stops, restarts and reconnects, and are not logged. */
const ordinaryCauses: ReadonlySet<string> = new Set(['ended', 'reset', 'local', 'superseded']);

/** A learner explains its wait at the third report, then repeats the explanation at this interval. */
const reportsBetweenReminders = 60;

/** Writes the operator's log, one entry per event. */
export class ServerLog {
  private readonly logger: Logger;
  private readonly storage: ServerStorage;
  private readonly reportedDrops = new Map<string, number>();
  private readonly foreigners = new Set<Value | undefined>();
  private silentFollowers: readonly number[] = [];
  private isVouchedFor = false;
  private reportsAsLearner = 0;
  private reportedMembers = '';
  private wasFull = false;
  private readonly warnings = new Set<string>();

  constructor(logger: Logger, storage: ServerStorage) {
    this.logger = logger;
    this.storage = storage;
  }

  /** Reports the contents of the data directory. */
  recovered(): void {
    const { logger } = this;
    const { directory, incarnation, interrupted, recovered, currentTerm } = this.storage;
    const term = Number(currentTerm.value);
    const entries = lastIndexOf(recovered);
    const fields = { event: 'recovered', directory, term, entries, incarnation };
    if (directory === undefined)
      logger.warn({ event: 'notPersistent' }, 'keeps nothing on disk: a restart forgets everything');
    else if (term === 0 && entries === 0) logger.info(fields, `new data directory ${directory}`);
    else logger.info(fields, `recovered from ${directory}: term ${term}, ${entries} log entries`);
    if (interrupted !== undefined) {
      logger.warn(
        { event: 'repaired' },
        `discarded an unfinished write, which was never acknowledged: ${interrupted}`,
      );
    }
    if (this.storage.exchanges === undefined) {
      logger.warn(
        { event: 'noNote' },
        `cannot write beside ${directory}, and may not notice if it is replaced: make dataDir writable`,
      );
    }
    this.standing();
  }

  /** Call every second. Logs when the server becomes a learner, stays one, or can vote again. */
  standing(): void {
    const { isLearner, incarnation, recovered, snapshot } = this.storage;
    if (isLearner.value === false) {
      if (this.reportsAsLearner > 0)
        this.logger.info({ event: 'accepted' }, 'the cluster has accepted this data directory');
      this.reportsAsLearner = 0;
      return;
    }
    // A restore writes a snapshot that stands for one entry. The first leader adds another.
    const isRestored = lastIndexOf(recovered) === 1 && fieldOf(snapshot.value, 'index') === 1;
    const usualCause = lastIndexOf(recovered) > 0 ? 'may be an outdated copy' : 'is new';
    const cause = isRestored ? 'was restored from a backup' : usualCause;
    this.reportsAsLearner += 1;
    if (this.reportsAsLearner === 1) {
      this.logger.info(
        { event: 'learner' },
        `does not vote until the cluster accepts its data directory, which ${cause}`,
      );
    } else if (this.reportsAsLearner % reportsBetweenReminders === 3 && !this.isVouchedFor) {
      // With --trust-data, each of these servers would continue as a cluster of its own.
      const remedy =
        isRestored || this.foreigners.size > 0
          ? `${isRestored ? 'Start all other servers' : 'Other servers belong to another cluster'}. ${restoredTwice}`
          : 'Start the other servers; a server that is not a member needs add-server. ' +
            `If the others are lost for good, restart with --trust-data ${incarnation}, which may lose acknowledged writes`;
      this.logger.warn(
        { event: 'stillLearner', incarnation },
        `still does not vote: its data directory ${cause}. ${remedy}`,
      );
    }
  }

  members(members: Value, self: number): void {
    const servers = [...serversOf(members).keys()];
    const voters = votersOf(members);
    const outside = servers.includes(self) ? '' : '; this server is not a member';
    const text = `the cluster has servers ${servers.join(', ')}; voters: ${voters.join(', ')}${outside}`;
    if (text !== this.reportedMembers) this.logger.info({ event: 'members', servers, voters }, text);
    this.reportedMembers = text;
  }

  /** Call every second. Logs when a follower falls silent, and when it answers again. */
  followers(followers: readonly FollowerStatus[]): void {
    for (const { id, isReachable, lagEntries } of followers) {
      if (isReachable !== this.silentFollowers.includes(id)) continue;
      const fields = { event: isReachable ? 'followerBack' : 'followerSilent', server: id, lagEntries };
      if (isReachable) this.logger.info(fields, `server ${id} answers again`);
      else this.logger.warn(fields, `server ${id} does not answer. Start it, or remove it from the cluster`);
    }
    this.silentFollowers = followers.filter(({ isReachable }) => !isReachable).map(({ id }) => id);
  }

  /** Warns that `--trust-data` may leave this server as the only voter. */
  vouchedFor(milliseconds: number): void {
    this.isVouchedFor = true;
    this.warnOnce(
      'trusted',
      `trusts its data. Unless another server with data answers within ${showDuration(milliseconds)}, it continues ` +
        'as the only voter of a new cluster. If several survive without a majority, stop all but the one with the largest lastTerm, then logLength, in its status, and then restart that one',
    );
  }

  /** Reports a member that the configuration file lacks, or lists at an address where it is not. */
  unlisted(server: number, address: string): void {
    this.warnOnce(
      'unlisted',
      `server ${server} is at ${address}, but the configuration file does not say so. ` +
        'Update the file, or this server may not find its cluster after losing its disk',
    );
  }

  noteFailed(error: unknown): void {
    // The next write to the database stops the server, and names that cause.
    if (codeOf(error) === 'STORAGE_REMOVED') return;
    this.warnOnce(
      'noNote',
      `cannot write a note beside ${this.storage.directory}: ${messageOf(error)}. Make dataDir writable`,
    );
  }

  /** Reports a configured quota that the heap may not hold. */
  largeQuota(quotaBytes: number, fittingBytes: number): void {
    this.warnOnce(
      'largeQuota',
      `the quota is ${showSize(quotaBytes)}, but the heap safely holds only ${showSize(fittingBytes)}. ` +
        "Lower the quota, or raise Node's --max-old-space-size",
    );
  }

  /** Logs when the data reach the quota, and when there is room again. */
  revisionsStarted(): void {
    this.logger.info(
      { event: 'revisions' },
      'the store has revisions, so versions before 0.2.0 cannot run it',
    );
  }

  usage(usedBytes: number, quotaBytes: number): void {
    const isFull = usedBytes >= quotaBytes;
    if (isFull === this.wasFull) return;
    this.wasFull = isFull;
    const share = `${showSize(usedBytes)} of ${showSize(quotaBytes)}`;
    const fields = { event: isFull ? 'full' : 'hasRoom', usedBytes, quotaBytes };
    if (isFull) this.logger.warn(fields, `the store is full: ${share}. Delete keys, or raise the quota`);
    else this.logger.info(fields, `the store has room again: ${share}`);
  }

  private warnOnce(event: string, text: string): void {
    if (!this.warnings.has(text)) this.logger.warn({ event }, text);
    this.warnings.add(text);
  }

  /** Reports the sender of a message if it belongs to another cluster, once. */
  message(message: TlaFunctionLike): void {
    const theirs = message.get('mcluster') ?? '';
    const own = this.storage.cluster.value;
    if (theirs === own || theirs === '' || own === '') return;
    const server = message.get('msource');
    // Clients report a change of cluster themselves.
    if (this.foreigners.has(server) || message.get('mcmd') !== undefined) return;
    this.foreigners.add(server);
    this.logger.error(
      { event: 'foreignCluster', server },
      `ignores server ${String(server)}: its data belong to cluster ${String(theirs)}, ours to ${String(own)}. ` +
        'Correct the addresses. Or stop all servers of the wrong cluster, move their data directories away, and only then start them again. ' +
        'Beware: the servers that are ready may have founded an empty cluster, and one without a leader shows too few keys in /status. ' +
        restoredTwice,
    );
  }

  role(role: Value): void {
    const term = this.storage.currentTerm.value;
    if (role === 'candidate')
      this.logger.info({ event: 'election', term }, `stands for election in term ${String(term)}`);
    else if (role === 'leader') this.logger.info({ event: 'leader', term }, `leads in term ${String(term)}`);
    else this.logger.info({ event: 'follower', term }, `follows in term ${String(term)}`);
  }

  leader(leader: Value, self: number): void {
    const term = this.storage.currentTerm.value;
    if (leader === nil)
      this.logger.info({ event: 'noLeader', term }, `knows of no leader in term ${String(term)}`);
    else if (leader !== self) {
      this.logger.info(
        { event: 'follows', leader, term },
        `follows server ${String(leader)} in term ${String(term)}`,
      );
    }
  }

  /** Logs connections dropped because of misbehaving peers since the last report. */
  drops(counters: NetworkCounters, port: string): void {
    for (const [cause, count] of Object.entries(counters.droppedConnections)) {
      const key = `${port} ${cause}`;
      const news = count - (this.reportedDrops.get(key) ?? 0);
      if (news === 0 || ordinaryCauses.has(cause)) continue;
      this.reportedDrops.set(key, count);
      this.logger.warn(
        { event: 'droppedConnections', port, cause, count: news },
        `dropped ${news} connection${news === 1 ? '' : 's'} to the ${port} port: ${cause}`,
      );
    }
  }
}
