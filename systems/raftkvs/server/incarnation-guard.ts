/**
 * Keeps a replaced data directory from counting towards a majority. The spec assumes that a server never returns to an
 * earlier directory, unless as a learner. But a whole `dataDir` may come back, or a machine whose id was used again. Its
 * files say that it votes, although it lacks the votes and the writes of its successor.
 *
 * A directory is *replaced* if the cluster has committed the acceptance of another, and its own log lacks that entry.
 * A different name alone proves nothing: a learner that wins an election or is trusted votes without being accepted.
 * Such a server has the entry, though. Three checks work together:
 *
 * - A voter stops when it is offered such an entry, before it stores it. So a replaced directory never gets the entry.
 * - Each connection announces its server's directory. If that is not the accepted one, the receiver drops the votes and
 *   acknowledgements until the sender's description shows that it has the entry. Nor does a voter follow such a sender,
 *   which leads only if a majority has come back with replaced directories.
 * - Such a majority needs no leader that has the entry. So a voter also stops when a member with a later log describes it.
 *
 * They only drop messages and stop servers, which Raft tolerates. An acceptance that may be uncommitted is no evidence,
 * because its directory may never have voted. Servers up to release 0.3.0 announce nothing, and pass.
 */
import { asFunction, asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import type { Logger } from '../../shared/log.ts';
import { messageOf } from '../../shared/text.ts';
import type { Description } from '../protocol/descriptions.ts';
import { endOfLog, isLater } from '../protocol/log-ends.ts';
import { serversOf } from '../protocol/members.ts';
import { isFromLeader } from '../protocol/message-senders.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';
import { acceptanceOf, needsOwnMemory } from './acceptances.ts';
import type { Acceptance } from './acceptances.ts';
import type { AddressBook } from './address-book.ts';
import { isForeign, isIgnoredRequest } from './ignored-messages.ts';
import { contradictsCommitted } from './lost-entries.ts';
import type { ServerStorage } from './storage.ts';

const featurePrefix = 'directory/';

/** @param directory The incarnation of the storage, which lacks the number of exchanges. */
export function directoryFeature(directory: string): string {
  return featurePrefix + directory;
}

/** A directory that was moved away and back has another incarnation, such as `5f3a-2`, but has forgotten nothing. */
function directoryOf(incarnation: string): string {
  return incarnation.replace(/-\d+$/u, '');
}

function remedy(id: number, { name }: Acceptance): string {
  return (
    `If server ${id} runs elsewhere, keep this copy stopped. Otherwise start it with the dataDir of ${name}, ` +
    `or move the directory server-${id} away so that it rejoins empty`
  );
}

function replacement(id: number, successor: Acceptance): string {
  return `the cluster has since accepted ${successor.name} as that of server ${id}. ${remedy(id, successor)}. Keep the directory, because it may have writes that a recovery has lost`;
}

export interface IncarnationGuardParts {
  readonly id: number;
  readonly storage: ServerStorage;
  readonly variables: Pick<ServerVariables, 'members' | 'commitIndex' | 'log'>;
  readonly addresses: Pick<AddressBook, 'descriptionOf' | 'presenceOf' | 'onNews'>;
  readonly logger: Logger;
  /** Called when `doubtedNonMembers` has changed. */
  readonly onDoubtsChanged: () => void;
  /** Stops the server. */
  readonly refuse: (message: string) => void;
}

/** Checks the directory of a running server, and those of its peers. */
export class IncarnationGuard {
  /**
   * The senders that have announced another directory than the accepted one, and are no members as far as we know. The
   * server must ask them for their descriptions, as it asks all members.
   */
  readonly doubtedNonMembers = new Set<number>();
  private readonly parts: IncarnationGuardParts;
  /** The reports about the directories of peers that have been logged. */
  private readonly reported = new Set<string>();

  constructor(parts: IncarnationGuardParts) {
    this.parts = parts;
    this.observe();
    parts.addresses.onNews(() => this.readDescriptions());
  }

  /** Call whenever the membership or the commit index has changed. */
  observe(): void {
    const { storage, variables, onDoubtsChanged } = this.parts;
    storage.acceptances.observe(variables.members.value, variables.commitIndex.value as number);
    if (this.doubtedNonMembers.size === 0) return;
    this.doubtedNonMembers.clear();
    onDoubtsChanged();
  }

  /** False if a message must not reach the archetypes. Stops the server if the message shows that it is replaced. */
  admits(message: TlaFunctionLike, features: readonly string[] | undefined): boolean {
    // Only the messages between servers have a term.
    if (message.get('mterm') === undefined) return true;
    // The sender comes first, because the word of a replaced leader is no evidence against this server.
    if (!this.admitsSender(message, features ?? [])) return false;
    const defect = this.defectShownBy(message);
    if (defect !== undefined) this.stopForGood(defect);
    return defect === undefined;
  }

  /** Stops the server if the description of a member shows that it is replaced. */
  readDescriptions(): void {
    const { id, storage, variables, addresses } = this.parts;
    if (storage.isLearner.value === true) return;
    for (const member of serversOf(variables.members.value).keys()) {
      const description = addresses.descriptionOf(member);
      const accepted = description?.accepted?.find((one) => one.id === id);
      if (description === undefined || accepted === undefined || !this.isSuccessor(accepted)) continue;
      if (addresses.presenceOf(member) !== 'answers' || !this.isWitness(description)) continue;
      return this.stopForGood(replacement(id, accepted));
    }
  }

  /**
   * A directory from before a recovery also names acceptances that this log lacks, because the recovery has lost them. But
   * its log is earlier, unless it has been part of a majority of replaced directories since.
   */
  private isWitness({ id, cluster, logEnd, incarnation, acceptanceIndex }: Description): boolean {
    const { storage, variables } = this.parts;
    if (cluster !== storage.cluster.value || logEnd === undefined) return false;
    const accepted = acceptanceOf(variables.members.value, id);
    const isAccepted = accepted.index === 0 || directoryOf(incarnation) === directoryOf(accepted.name);
    const isReplaced = !isAccepted && (acceptanceIndex ?? Infinity) < accepted.index;
    return !isReplaced && isLater(logEnd, endOfLog(variables.log.value));
  }

  /** True for the acceptance of another directory for this server, if its log lacks that. */
  private isSuccessor(accepted: Acceptance): boolean {
    const { id, storage, variables } = this.parts;
    const isNews = accepted.index > acceptanceOf(variables.members.value, id).index;
    return isNews && accepted.name !== storage.incarnation;
  }

  private stopForGood(defect: string): void {
    const { storage, logger, refuse } = this.parts;
    const refusal = `the data directory ${storage.directory ?? 'in memory'} is outdated: ${defect}`;
    try {
      storage.outdatedNote?.write(refusal);
    } catch (error) {
      logger.warn({ event: 'note' }, `cannot record its refusal, so do not restart it: ${messageOf(error)}`);
    }
    refuse(refusal);
  }

  /** The cause and the remedy, if the message shows that this server must not continue with its directory. */
  private defectShownBy(message: TlaFunctionLike): string | undefined {
    const { id, storage, variables } = this.parts;
    const successor = this.successorIn(message);
    if (successor !== undefined) return replacement(id, successor);
    if (message.get('mentries') === undefined || isIgnoredRequest(message, storage)) return undefined;
    return contradictsCommitted(message, variables.log.value, variables.commitIndex.value as number)
      ? `it has writes that the cluster lost in a recovery. Keep it if you need those, and move the directory server-${id} away so that the server rejoins empty`
      : undefined;
  }

  /** The last committed acceptance of another directory for this voter, if a leader offers one that its log lacks. */
  private successorIn(message: TlaFunctionLike): Acceptance | undefined {
    const { id, storage } = this.parts;
    if (storage.isLearner.value === true || isIgnoredRequest(message, storage)) return undefined;
    // A snapshot has only committed entries.
    const commitIndex = (message.get('mcommitIndex') ?? Infinity) as number;
    for (const members of membershipsIn(message).filter(needsOwnMemory).toReversed()) {
      const accepted = acceptanceOf(members, id);
      if (this.isSuccessor(accepted) && accepted.index <= commitIndex) return accepted;
    }
    return undefined;
  }

  private admitsSender(message: TlaFunctionLike, features: readonly string[]): boolean {
    const { storage, variables } = this.parts;
    const members = variables.members.value;
    const sender = message.get('msource') as number;
    const accepted = acceptanceOf(members, sender);
    if (accepted.index === 0 || accepted.index > storage.acceptances.index) return true;
    const directory = features.find((one) => one.startsWith(featurePrefix))?.slice(featurePrefix.length);
    if (directory === undefined || directory === directoryOf(accepted.name)) return true;
    const isLearner = (message.get('mlearner') ?? '') !== '';
    if (isLearner || isForeign(message, storage)) return true;
    // One of two members can lead without the entry only with votes from the time when the cluster was larger.
    if (!needsOwnMemory(members) && !this.isLeaderToResist(message)) return true;
    return this.hasEntry(message, directory, accepted) || !this.mustDrop(message, accepted);
  }

  /** True if the sender has shown that it has the entry of this acceptance, or is a learner that an operator trusts. */
  private hasEntry(message: TlaFunctionLike, directory: string, accepted: Acceptance): boolean {
    const { addresses } = this.parts;
    const sender = message.get('msource') as number;
    this.doubt(sender);
    const description = addresses.descriptionOf(sender);
    if (description === undefined || directoryOf(description.incarnation) !== directory) {
      if (this.isLeaderToResist(message)) this.reportUnknownLeader(sender, directory);
      return false;
    }
    const { acceptanceIndex = accepted.index } = description;
    // A server with a later acceptance has a later log, and would refuse us its vote, unless a recovery has lost that entry.
    const mayBeLater = message.get('mvoteGranted') !== true;
    if (acceptanceIndex === accepted.index || (acceptanceIndex > accepted.index && mayBeLater)) return true;
    this.report(message, directory, accepted);
    return false;
  }

  private doubt(sender: number): void {
    const { variables, onDoubtsChanged } = this.parts;
    if (serversOf(variables.members.value).has(sender) || this.doubtedNonMembers.has(sender)) return;
    this.doubtedNonMembers.add(sender);
    onDoubtsChanged();
  }

  /** The description usually comes at once. But it never does if the leader has moved, and this server has missed that. */
  private reportUnknownLeader(leader: number, directory: string): void {
    const report =
      `hears server ${leader} lead with the unknown data directory ${directory}, and asks it about that. ` +
      `If this server stays without a leader, check the address of server ${leader} in the configuration file`;
    if (!this.reported.has(report))
      this.parts.logger.info({ event: 'unknownDirectory', server: leader }, report);
    this.reported.add(report);
  }

  private report(message: TlaFunctionLike, directory: string, accepted: Acceptance): void {
    const { id, logger } = this.parts;
    const sender = message.get('msource') as number;
    const finding = `its data directory ${directory} is outdated, because the cluster has since accepted ${accepted.name}`;
    const report = this.isLeaderToResist(message)
      ? `does not follow server ${sender}: ${finding}. Only this server may have the writes since then. Stop the others, ` +
        'and start them with their later directories or with empty ones. But if you have recovered from an older copy on ' +
        `purpose, move the directory server-${id} away so that this server rejoins empty`
      : `does not count server ${sender}: ${finding}. ${remedy(sender, accepted)}`;
    if (!this.reported.has(report)) logger.error({ event: 'outdatedDirectory', server: sender }, report);
    this.reported.add(report);
  }

  /** A learner follows any leader, because its own log counts for nothing. */
  private isLeaderToResist(message: TlaFunctionLike): boolean {
    return isFromLeader(message) && this.parts.storage.isLearner.value !== true;
  }

  /** The requests of a candidate pass, because the entry gives this server the later log. */
  private mustDrop(message: TlaFunctionLike, accepted: Acceptance): boolean {
    if (this.isLeaderToResist(message)) return true;
    if (message.get('mvoteGranted') === true || message.get('mtype') === 'rip') return true;
    if (message.get('mtype') !== 'app') return false;
    // Other answers lead the leader to the entry, which stops the sender once the leader calls it committed. They can
    // commit nothing then, because all that they acknowledge is committed already.
    const reachesEntry =
      message.get('msuccess') === true && (message.get('mmatchIndex') as number) >= accepted.index;
    const commitIndex = this.parts.variables.commitIndex.value as number;
    return reachesEntry || commitIndex < accepted.index;
  }
}

/** The memberships in the entries or the snapshot that a leader sends. */
function membershipsIn(message: TlaFunctionLike): readonly Value[] {
  const entries = message.get('mentries');
  const found =
    entries === undefined
      ? [message.get('mmembers')]
      : [...asTuple(entries)].map((entry) => asFunction(fieldOf(entry, 'cmd')).get('members'));
  return found.filter((members) => members !== undefined);
}
