/**
 * The winner of a recovery needs the votes of all servers that may have data, as far as its own log and its own
 * configuration file show: its `Electorate`. Both may be outdated. An *outsider* is a server that the candidate does not
 * ask, and it may have later writes. For example, it was added, or added again, while the candidate was down.
 *
 * So every server that takes part in a recovery looks for outsiders among the servers that it knows. It objects to the
 * candidate while an outsider has a later log, or might have one and has not answered. An objection only drops messages
 * or delays a timer, which Raft tolerates. An ordinary election needs no learner, so it never waits for an objection.
 */
import { asFunction } from 'mpcal-ts/runtime';
import type { TlaFunctionLike } from 'mpcal-ts/runtime';
import type { Logger } from '../../shared/log.ts';
import { endOfCandidate, isLater } from '../protocol/log-ends.ts';
import type { LogEnd } from '../protocol/log-ends.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';
import type { AddressBook } from './address-book.ts';
import { candidacyOf } from './candidacy.ts';
import type { ElectionHold } from './election-timer.ts';
import type { Removals } from './removal-note.ts';
import type { ServerStorage } from './storage.ts';

const preVoteRequest = 'pvq';

interface SurvivorGuardParts {
  readonly id: number;
  /** The spec's `Contacts`. */
  readonly contacts: readonly number[];
  /** Those of them that are in the configuration file. The others come from the note of members. */
  readonly listed: ReadonlySet<number>;
  readonly isVouchedFor: boolean;
  readonly variables: Pick<ServerVariables, 'members' | 'log' | 'origins'>;
  readonly storage: Pick<ServerStorage, 'cluster' | 'isLearner' | 'removalNote'>;
  readonly addresses: Pick<AddressBook, 'server' | 'descriptionOf' | 'presenceOf' | 'onNews'>;
  readonly logger: Logger;
}

/** A log, and the name of the cluster that it belongs to. The name is empty until the cluster has committed it. */
interface NamedLog {
  readonly cluster: string;
  readonly end: LogEnd;
}

interface Candidate extends NamedLog {
  readonly id: number;
  /** The servers whose votes it is known to need. */
  readonly electorate: readonly number[];
  /** Undefined if it has not described itself. */
  readonly membership: Omit<Removals, 'cluster'> | undefined;
}

/** Keeps a candidate from winning a recovery without the writes of a server that it does not ask. */
export class LaterSurvivorGuard implements ElectionHold {
  private readonly parts: SurvivorGuardParts;
  /** The logs of the servers that have asked for a vote. It covers those that cannot be asked for a description. */
  private readonly candidateLogs = new Map<number, NamedLog>();
  private readonly reported = new Set<string>();

  constructor(parts: SurvivorGuardParts) {
    this.parts = parts;
  }

  /** False if a message must not reach the archetypes. */
  admits(message: TlaFunctionLike): boolean {
    const end = endOfCandidate(message);
    if (end !== undefined) return this.admitsRequest(message, end);
    if (message.get('mvoteGranted') !== true) return true;
    const needsLearner = this.isLearner || (message.get('mlearner') ?? '') !== '';
    return !needsLearner || this.supports(this.ownCandidacy());
  }

  /** False if the election timer must wait. A learner that asks nobody would win with its own vote alone. */
  mayStand(): boolean {
    if (!this.isLearner) return true;
    const candidacy = this.ownCandidacy();
    return candidacy.electorate.some((id) => id !== candidacy.id) || this.supports(candidacy);
  }

  onChange(listener: () => void): void {
    this.parts.addresses.onNews(listener);
  }

  private get isLearner(): boolean {
    return this.parts.storage.isLearner.value === true;
  }

  private admitsRequest(request: TlaFunctionLike, end: LogEnd): boolean {
    const id = request.get('msource') as number;
    const log = { cluster: (request.get('mcluster') ?? '') as string, end };
    this.candidateLogs.set(id, log);
    if (!this.isLearner) return true;
    // The spec must learn that the sender has data, or it could found a second cluster. A PreVote elects nobody.
    const isNews = asFunction(this.parts.variables.origins.value).get(id) !== 'data';
    if (isNews && request.get('mtype') === preVoteRequest) return true;
    return this.supports(this.describedCandidate(id, log));
  }

  private ownCandidacy(): Candidate {
    const { id, cluster, logEnd, electorate, index, removed } = candidacyOf(this.parts);
    return { id, cluster, end: logEnd, electorate, membership: { index, removed } };
  }

  private describedCandidate(id: number, log: NamedLog): Candidate {
    const description = this.parts.addresses.descriptionOf(id);
    if (description?.cluster !== log.cluster) return { id, ...log, electorate: [], membership: undefined };
    const members = description.members.map((member) => member.id);
    // Releases up to 0.3.0 describe only their members.
    const { electorate = members, removed = this.parts.contacts.filter((one) => !members.includes(one)) } =
      description;
    return { id, ...log, electorate, membership: { index: description.index, removed } };
  }

  private supports(candidate: Candidate): boolean {
    const { id: self, contacts, isVouchedFor } = this.parts;
    // A cluster without a name has never changed its members. An operator's trust accepts the loss of writes.
    if (candidate.cluster === '' || (isVouchedFor && this.isLearner)) return true;
    const known = new Set([...contacts, ...this.candidateLogs.keys()]);
    const outsiders = known.difference(new Set([self, candidate.id, ...candidate.electorate]));
    // It tests them all, so that the log names every server that the operator must start.
    return [...outsiders].filter((outsider) => this.mayBeLater(outsider, candidate)).length === 0;
  }

  /** Logs the cause, if an operator has to act. */
  private mayBeLater(outsider: number, candidate: Candidate): boolean {
    const { addresses, contacts } = this.parts;
    if (this.hasLaterWrites(outsider, candidate)) {
      this.report(
        'laterSurvivor',
        outsider,
        `leaves a recovery to server ${outsider}, which has later entries, but is no member as far as server ${candidate.id} knows. ` +
          `To go on without those entries, start server ${outsider} with an empty directory, and restart this one`,
      );
      return true;
    }
    if (!contacts.includes(outsider)) return false;
    const presence = addresses.presenceOf(outsider);
    if (presence === 'answers') return false;
    if (presence === 'unknown') return true;
    if (this.countsAsRemoved(outsider, candidate)) return false;
    this.report(
      'awaitsSurvivor',
      outsider,
      `waits for server ${outsider} at ${addresses.server(outsider)?.mailboxAddr}, which may have later entries than server ${candidate.id}. ` +
        'Start it with the current configuration file, and with an empty directory if its own is lost. ' +
        this.remedyIfNoMember(candidate),
    );
    return true;
  }

  /** Only a candidate's description shows whom it has removed, and this server needs its address to ask for that. */
  private remedyIfNoMember(candidate: Candidate): string {
    const { id, addresses } = this.parts;
    return addresses.server(candidate.id) === undefined
      ? `If it was removed, list server ${candidate.id} under addedServers, so that this server can ask it about that, and restart this server`
      : `If it is no member, delete it from addedServers and from .server-${id}.members, and restart this server`;
  }

  /** Judges by the last news of a server, which may have stopped since. */
  private hasLaterWrites(id: number, { cluster, end, membership }: Candidate): boolean {
    const description = this.parts.addresses.descriptionOf(id);
    if (description?.logEnd === undefined) {
      const log = this.candidateLogs.get(id);
      return log?.cluster === cluster && isLater(log.end, end);
    }
    if (description.cluster !== cluster || !isLater(description.logEnd, end)) return false;
    // A removed leader may step down with a few uncommitted entries. Those are no reason to wait, since it never stands again.
    const hasOnlyTail =
      description.isRetired === true &&
      membership?.removed.includes(id) === true &&
      description.logEnd.term === end.term &&
      (description.progress?.commitIndex ?? 0) <= end.index;
    return !hasOnlyTail;
  }

  /** The later of two memberships decides: the candidate's, or the one that this server knew before it lost its data. */
  private countsAsRemoved(outsider: number, { id, cluster, membership }: Candidate): boolean {
    const { storage, addresses, listed } = this.parts;
    const noted = this.isLearner ? storage.removalNote?.remembered : undefined;
    // A restored backup is another cluster, which the members of the former one have no part in.
    if (noted !== undefined && noted.cluster !== cluster && !listed.has(outsider)) return true;
    const isNoteLater = noted?.cluster === cluster && noted.index > (membership?.index ?? 0);
    const latest = isNoteLater ? noted : membership;
    if (latest !== undefined) return latest.removed.includes(outsider);
    // A candidate that answers without a description is of a release that cannot say whom it has removed.
    return addresses.presenceOf(id) === 'answers' && addresses.descriptionOf(id) === undefined;
  }

  private report(event: string, server: number, text: string): void {
    if (!this.reported.has(text)) this.parts.logger.warn({ event, server }, text);
    this.reported.add(text);
  }
}
